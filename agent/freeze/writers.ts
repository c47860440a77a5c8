/** Finds the containers that can write to a volume, and the files that they use. */
import { readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { ContainerInspectInfo, HealthConfig } from 'dockerode';
import type { Clock, Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { isWithin } from '../../model/host-paths/binds.js';
import { explainFreezeRisk } from '../../model/volume/freeze-tolerance.js';
import type { ReadyCheck } from '../../proto/types.js';
import { listStandInPaths } from '../host-folders/stand-in.js';
import { listFolderWriters } from '../host-folders/writable-binds.js';
import { findCgroupFolder, parseCgroupMounts } from '../usage/cgroups.js';
import type { VolumeEngine } from '../volumes/engine.js';
import { findProcessCgroup, Freezer, ignoreGone } from './freezer.js';
import type { OpenFiles } from './plan.js';
import { streamTool } from './tools.js';

export interface WritingContainer {
  id: string;
  name: string;
  /** Tells a container from itself after a restart. */
  startedAt: string;
  healthCheck: HealthConfig | undefined;
  /** Undefined if this process cannot see the container's cgroup. */
  freezer: Freezer | undefined;
}

/** Includes containers that are no tasks. */
export async function listWriters(engine: VolumeEngine, volumes: readonly string[]): Promise<WritingContainer[]> {
  const listed = await Promise.all(volumes.map((volume) => engine.listContainers({ volume })));
  const folderWriters = await listFolderWriters(engine, await listStandInPaths(engine, volumes));
  const inspect = (id: string) => engine.client.find<ContainerInspectInfo>(`/containers/${id}/json`);
  const writers: WritingContainer[] = [];
  for (const id of new Set([...listed.flat(), ...folderWriters].map(({ Id }) => Id))) {
    const container = await inspect(id);
    if (!container?.State.Pid || !(canWrite(container, volumes) || folderWriters.some(({ Id }) => Id === id))) continue;
    const { Name, State, Config } = container;
    const freezer = await findFreezer(id, State.Pid);
    if (!freezer && (await inspect(id))?.State.Pid !== State.Pid) continue; // it has just exited
    writers.push({ id, name: Name.slice(1), startedAt: State.StartedAt, healthCheck: Config.Healthcheck, freezer });
  }
  return writers;
}

/**
 * An engine without subpaths gets a read-only mount of the volume, and a bind mount of a path in or beside its data
 * (project/subpaths.ts).
 */
function canWrite({ Mounts }: ContainerInspectInfo, volumes: readonly string[]): boolean {
  const named = Mounts.filter(({ Name = '' }) => volumes.includes(Name));
  const isInVolume = (path: string): boolean => named.some(({ Source }) => isWithin(path, dirname(Source)));
  return Mounts.some((mount) => mount.RW && (named.includes(mount) || isInVolume(mount.Source)));
}

async function findFreezer(id: string, pid: number): Promise<Freezer | undefined> {
  const membership = await readFile(`/proc/${pid}/cgroup`, 'utf8').catch(ignoreGone);
  const mounts = parseCgroupMounts(await readFile('/proc/self/mountinfo', 'utf8'));
  // A host with both versions has its controllers in v1.
  const v1 = findCgroupFolder(id, membership, mounts, 'freezer');
  const cgroup = v1 ?? findCgroupFolder(id, membership, mounts, '');
  const folder = cgroup && (await findProcessCgroup(cgroup).catch(ignoreGone));
  return folder === undefined ? undefined : new Freezer({ version: v1 === undefined ? 2 : 1, folder });
}

/** Returns the writer's freezer. Throws FREEZE_UNSUPPORTED if a freeze would miss a process, or harm the container. */
export async function checkFreezable(
  { name, healthCheck, freezer }: WritingContainer,
  readyCheck: ReadyCheck | undefined,
  maxFreeze: Millis,
): Promise<Freezer> {
  const refuse = (why: string): Error => swarmError('FREEZE_UNSUPPORTED', { name: `the container ${name}`, why });
  if (!freezer) throw refuse('swarmd cannot find its cgroup');
  if (await freezer.hasNestedCgroups()) throw refuse('it manages cgroups of its own');
  const { Test: test = [], Interval: interval = 0, Timeout: timeout = 0, Retries: retries = 0 } = healthCheck ?? {};
  const risk = explainFreezeRisk({ health: { test, interval, timeout, retries }, ready: readyCheck }, maxFreeze);
  if (risk !== undefined) throw refuse(risk);
  return freezer;
}

/** A shared, writable mapping in /proc/PID/maps, with its inode. */
const SHARED_MAPPING = /^\S+ .w.s \S+ \S+ (\d+)/gm;

/**
 * Has inodes of all file systems. A false match only costs a comparison. The writers are listed anew, since a file that
 * a new one has mapped would otherwise count as settled, and its further changes would never be copied.
 */
export async function listOpenFiles(
  engine: VolumeEngine,
  volumes: readonly string[],
  { clock, signal }: { clock: Clock; signal: AbortSignal },
): Promise<OpenFiles> {
  const at = clock.now();
  const pids: string[] = [];
  for (const { freezer } of await listWriters(engine, volumes))
    pids.push(...((await freezer?.listProcesses().catch(ignoreGone)) ?? []));
  const mapped = new Set<string>();
  for (const pid of pids) {
    const maps = (await readFile(`/proc/${pid}/maps`, 'latin1').catch(ignoreGone)) ?? '';
    for (const [, inode = ''] of maps.matchAll(SHARED_MAPPING)) mapped.add(inode);
  }
  let inodes = '';
  if (pids.length > 0) {
    // A file that cannot be examined, such as one on a FUSE mount, is not in the volume.
    const script = String.raw`find -L "$@" -maxdepth 1 -type f -printf '%i\n' 2>/dev/null; true`;
    const command = ['sh', '-c', script, 'sh', ...pids.map((pid) => `${pid}/fd`)] as const;
    for await (const chunk of streamTool(command, { cwd: '/proc', isLive: false, signal })) inodes += chunk.toString();
  }
  return { at, mapped, open: new Set(inodes.split('\n')) };
}
