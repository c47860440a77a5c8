/**
 * Finds a container's cgroups, and reads their usage counters. Supports cgroup v1 and v2, with any cgroup driver of the
 * engine (cgroups(7)).
 */
import { known, numberOf, rowsOf, total, type KernelFiles } from './kernel-files.js';
import type { Totals } from '../../model/usage/use.js';

/** Where a cgroup hierarchy is mounted. */
export interface Mount {
  /** For v1: the hierarchy's controllers, among other mount options. For v2: only "", as in /proc/PID/cgroup. */
  controllers: readonly string[];
  /** The cgroup that is mounted there. */
  root: string;
  folder: string;
}

/** The cgroup folders of one container. The folder of a missing controller is undefined. */
export type Cgroups =
  | { version: 1; cpuacct: string; memory: string | undefined; blkio: string | undefined }
  | { version: 2; folder: string };

/** `mountinfo` is the content of /proc/self/mountinfo. See proc_pid_mountinfo(5). */
export function cgroupMounts(mountinfo: string | undefined): Mount[] {
  return rowsOf(mountinfo).flatMap((row) => {
    const [, , , root = '', folder = ''] = row;
    const [type, , options = ''] = row.slice(row.indexOf('-') + 1);
    if (type !== 'cgroup' && type !== 'cgroup2') return [];
    return [{ controllers: type === 'cgroup' ? options.split(',') : [''], root: root.replace(/\/$/, ''), folder }];
  });
}

/**
 * `membership` is the content of /proc/PID/cgroup for the container's first process. Every driver puts the container's
 * id into the name of its cgroup. So a path without the id belongs to another process, and anything after the id was
 * created inside the container, for example by systemd.
 */
export function cgroupsOf(id: string, membership: string | undefined, mounts: readonly Mount[]): Cgroups | undefined {
  const lines = (membership ?? '').split('\n').flatMap((line) => {
    const [, controllers = '', path] = /^\d+:([^:]*):(.*)$/.exec(line) ?? [];
    return path === undefined ? [] : [{ controllers: controllers.split(','), parts: path.split('/') }];
  });
  const folderOf = (controller: string): string | undefined => {
    const parts = lines.find(({ controllers }) => controllers.includes(controller))?.parts ?? [];
    const own = parts.findIndex((part) => part.includes(id));
    if (own < 0 || parts.includes('..')) return undefined; // ".." is outside our cgroup namespace
    const path = parts.slice(0, own + 1).join('/');
    const mount = mounts.find(
      ({ controllers, root }) => controllers.includes(controller) && path.startsWith(`${root}/`),
    );
    return mount && mount.folder + path.slice(mount.root.length);
  };
  // A host with both versions has its controllers in v1.
  const cpuacct = folderOf('cpuacct');
  if (cpuacct !== undefined) return { version: 1, cpuacct, memory: folderOf('memory'), blkio: folderOf('blkio') };
  const folder = folderOf('');
  return folder === undefined ? undefined : { version: 2, folder };
}

/** The bytes read from and written to one block device, such as "8:0". */
interface Moved {
  device: string;
  read: number;
  written: number;
}

/**
 * Returns CPU time, memory as `docker stats` counts it, and the bytes read from and written to disks. Returns undefined
 * if the cgroup is gone. `disks` has the device numbers of the host's physical disks.
 */
export async function readCgroups(
  files: KernelFiles,
  cgroups: Cgroups,
  disks: ReadonlySet<string>,
): Promise<Totals | undefined> {
  const text = async (folder: string | undefined, name: string): Promise<string | undefined> =>
    folder === undefined ? undefined : files.text(`${folder}/${name}`);
  const { cpu, usage, cache, moved } = await (cgroups.version === 1 ? readV1(text, cgroups) : readV2(text, cgroups));
  if (Number.isNaN(cpu)) return undefined;
  // Bytes that pass through LVM or RAID are listed for that device, and again for the disk below it.
  const counted = moved?.some(({ device }) => disks.has(device))
    ? moved.filter(({ device }) => disks.has(device))
    : moved;
  return known({
    cpu,
    memory: Math.max(0, usage - cache),
    read: counted ? total(counted, ({ read }) => read) : NaN,
    written: counted ? total(counted, ({ written }) => written) : NaN,
  });
}

type Text = (folder: string | undefined, name: string) => Promise<string | undefined>;
interface Counts {
  cpu: number;
  usage: number;
  cache: number;
  moved: Moved[] | undefined;
}

async function readV1(text: Text, { cpuacct, memory, blkio }: Cgroups & { version: 1 }): Promise<Counts> {
  const io = await text(blkio, 'blkio.throttle.io_service_bytes_recursive');
  const moved = rowsOf(io).map(([device = '', kind, bytes]) => ({
    device,
    read: kind === 'Read' ? Number(bytes) : 0,
    written: kind === 'Write' ? Number(bytes) : 0,
  }));
  return {
    moved: io === undefined ? undefined : moved,
    usage: parseFloat((await text(memory, 'memory.usage_in_bytes')) ?? ''),
    cache: numberOf(await text(memory, 'memory.stat'), 'total_inactive_file'),
    cpu: parseFloat((await text(cpuacct, 'cpuacct.usage')) ?? '') / 1e9,
  };
}

async function readV2(text: Text, { folder }: Cgroups & { version: 2 }): Promise<Counts> {
  const io = await text(folder, 'io.stat');
  const moved = rowsOf(io).map(([device = '', ...pairs]) => {
    const bytes = (key: string): number => Number(pairs.find((pair) => pair.startsWith(key))?.slice(key.length) ?? 0);
    return { device, read: bytes('rbytes='), written: bytes('wbytes=') };
  });
  return {
    moved: io === undefined ? undefined : moved,
    usage: parseFloat((await text(folder, 'memory.current')) ?? ''),
    cache: numberOf(await text(folder, 'memory.stat'), 'inactive_file'),
    cpu: numberOf(await text(folder, 'cpu.stat'), 'usage_usec') / 1e6,
  };
}
