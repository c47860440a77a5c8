/**
 * Finds a container's cgroups, and reads their usage counters. Supports cgroup v1 and v2, with any cgroup driver of the
 * engine (cgroups(7)).
 */
import { omitUnknown, parseNamedNumber, splitRows, sumBy, type KernelFiles } from './kernel-files.js';
import type { UsageCounters } from '../../model/usage/use.js';

/** Where a cgroup hierarchy is mounted. */
export interface CgroupMount {
  /** For v1: the hierarchy's controllers, among other mount options. For v2: only "", as in /proc/PID/cgroup. */
  controllers: readonly string[];
  /** The cgroup that is mounted there. */
  root: string;
  folder: string;
}

/** The cgroup folders of one container. The folder of a missing controller is undefined. */
export type ContainerCgroups =
  | { version: 1; cpuacct: string; memory: string | undefined; blkio: string | undefined }
  | { version: 2; folder: string };

/** `mountinfo` is the content of /proc/self/mountinfo. See proc_pid_mountinfo(5). */
export function parseCgroupMounts(mountinfo: string | undefined): CgroupMount[] {
  return splitRows(mountinfo).flatMap((row) => {
    const [, , , root = '', folder = ''] = row;
    const [type, , options = ''] = row.slice(row.indexOf('-') + 1);
    if (type !== 'cgroup' && type !== 'cgroup2') return [];
    return [{ controllers: type === 'cgroup' ? options.split(',') : [''], root: root.replace(/\/$/, ''), folder }];
  });
}

/**
 * Returns a container's cgroup in the hierarchy of a v1 `controller`, or for "" in that of v2.
 *
 * `membership` is the content of /proc/PID/cgroup for the container's first process. Every driver puts the container's
 * id into the name of its cgroup. So a path without the id belongs to another process, and anything after the id was
 * created inside the container, for example by systemd.
 */
export function findCgroupFolder(
  id: string,
  membership: string | undefined,
  mounts: readonly CgroupMount[],
  controller: string,
): string | undefined {
  const lines = (membership ?? '').split('\n').flatMap((line) => {
    const [, controllers = '', path] = /^\d+:([^:]*):(.*)$/.exec(line) ?? [];
    return path === undefined ? [] : [{ controllers: controllers.split(','), parts: path.split('/') }];
  });
  const parts = lines.find(({ controllers }) => controllers.includes(controller))?.parts ?? [];
  const containerIndex = parts.findIndex((part) => part.includes(id));
  if (containerIndex < 0 || parts.includes('..')) return undefined; // ".." is outside our cgroup namespace
  const path = parts.slice(0, containerIndex + 1).join('/');
  const mount = mounts.find(({ controllers, root }) => controllers.includes(controller) && path.startsWith(`${root}/`));
  return mount && mount.folder + path.slice(mount.root.length);
}

export function findContainerCgroups(
  id: string,
  membership: string | undefined,
  mounts: readonly CgroupMount[],
): ContainerCgroups | undefined {
  const findFolder = (controller: string): string | undefined => findCgroupFolder(id, membership, mounts, controller);
  // A host with both versions has its controllers in v1.
  const cpuacct = findFolder('cpuacct');
  if (cpuacct !== undefined) return { version: 1, cpuacct, memory: findFolder('memory'), blkio: findFolder('blkio') };
  const folder = findFolder('');
  return folder === undefined ? undefined : { version: 2, folder };
}

/** The bytes read from and written to one block device, such as "8:0". */
interface DeviceIo {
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
  cgroups: ContainerCgroups,
  disks: ReadonlySet<string>,
): Promise<UsageCounters | undefined> {
  const readText = async (folder: string | undefined, name: string): Promise<string | undefined> =>
    folder === undefined ? undefined : files.readText(`${folder}/${name}`);
  const { cpu, usage, cache, deviceIo } = await (cgroups.version === 1
    ? readV1(readText, cgroups)
    : readV2(readText, cgroups));
  if (Number.isNaN(cpu)) return undefined;
  // Bytes that pass through LVM or RAID are listed for that device, and again for the disk below it.
  const counted = deviceIo?.some(({ device }) => disks.has(device))
    ? deviceIo.filter(({ device }) => disks.has(device))
    : deviceIo;
  return omitUnknown({
    cpu,
    memory: Math.max(0, usage - cache),
    read: counted ? sumBy(counted, ({ read }) => read) : NaN,
    written: counted ? sumBy(counted, ({ written }) => written) : NaN,
  });
}

type ReadText = (folder: string | undefined, name: string) => Promise<string | undefined>;
interface CgroupCounters {
  cpu: number;
  usage: number;
  cache: number;
  deviceIo: DeviceIo[] | undefined;
}

async function readV1(
  readText: ReadText,
  { cpuacct, memory, blkio }: ContainerCgroups & { version: 1 },
): Promise<CgroupCounters> {
  const io = await readText(blkio, 'blkio.throttle.io_service_bytes_recursive');
  const deviceIo = splitRows(io).map(([device = '', kind, bytes]) => ({
    device,
    read: kind === 'Read' ? Number(bytes) : 0,
    written: kind === 'Write' ? Number(bytes) : 0,
  }));
  return {
    deviceIo: io === undefined ? undefined : deviceIo,
    usage: parseFloat((await readText(memory, 'memory.usage_in_bytes')) ?? ''),
    cache: parseNamedNumber(await readText(memory, 'memory.stat'), 'total_inactive_file'),
    cpu: parseFloat((await readText(cpuacct, 'cpuacct.usage')) ?? '') / 1e9,
  };
}

async function readV2(readText: ReadText, { folder }: ContainerCgroups & { version: 2 }): Promise<CgroupCounters> {
  const io = await readText(folder, 'io.stat');
  const deviceIo = splitRows(io).map(([device = '', ...pairs]) => {
    const getBytes = (key: string): number =>
      Number(pairs.find((pair) => pair.startsWith(key))?.slice(key.length) ?? 0);
    return { device, read: getBytes('rbytes='), written: getBytes('wbytes=') };
  });
  return {
    deviceIo: io === undefined ? undefined : deviceIo,
    usage: parseFloat((await readText(folder, 'memory.current')) ?? ''),
    cache: parseNamedNumber(await readText(folder, 'memory.stat'), 'inactive_file'),
    cpu: parseNamedNumber(await readText(folder, 'cpu.stat'), 'usage_usec') / 1e6,
  };
}
