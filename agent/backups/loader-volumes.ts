/**
 * Checks that the restore of a database dump has put the data in the right volume. The dump is loaded by a "loader": a
 * temporary copy of the service's container, which runs the backup policy's `load` command. The loader must write to
 * the staging volume, a new volume that will replace the service's volume. Data in the loader's anonymous volumes would
 * be lost, since they are removed with the container.
 */
import { existsSync } from 'node:fs';
import type { ContainerInspectInfo } from 'dockerode';
import { parseTime, type Millis } from '../../lib/clock.js';
import { formatCacheAdvice } from '../../model/volume/anonymous.js';
import { isWithinFolder, shadowsVolume } from '../../model/volume/shadows.js';
import type { Task } from '../../proto/types.js';
import { walkTree } from '../volumes/tree.js';
import { measureWrites, type ContainerLifetime } from '../volumes/written.js';
import type { BackupDeps } from './deps.js';
import { createNotLoadedError } from './restorer.js';

/** The volumes of a loader, as the engine has mounted them. Folders are paths on this host. */
export interface LoaderVolumes extends ContainerLifetime {
  service: string;
  /** The name of the service's volume that the staging volume will replace. */
  name: string;
  stagingFolder: string;
  anonymous: { target: string; folder: string; isShadow: boolean }[];
}

export async function inspectLoaderVolumes(
  { client }: BackupDeps,
  containerId: string,
  { task, volume: name, staging }: { task: Task; volume: string; staging: string },
): Promise<LoaderVolumes> {
  const { Created, State, Mounts } = await client.get<ContainerInspectInfo>(`/containers/${containerId}/json`);
  return {
    service: task.service_name,
    name,
    createdAt: parseTime(Created),
    startedAt: parseTime(State.StartedAt),
    stagingFolder: Mounts.find(({ Name }) => Name === staging)?.Source ?? '',
    anonymous: Mounts.filter(({ Name }) => Name && Name !== staging).map(({ Destination: target, Source: folder }) => ({
      target,
      folder,
      isShadow: shadowsVolume(task, target, name),
    })),
  };
}

/** Throws BACKUP_NOT_LOADED if an anonymous volume hides the staging volume at this path in the loader. */
export function checkNotShadowed({ volumes }: { volumes: LoaderVolumes }, path: string): void {
  const shadow = volumes.anonymous.find(({ target, isShadow }) => isShadow && isWithinFolder(path, target));
  if (shadow) throw createNotLoadedError(describeShadowing(volumes, shadow.target));
}

/**
 * Checks that a loader that has exited wrote its data to the staging volume. Throws BACKUP_NOT_LOADED. Checks nothing
 * if the daemon cannot access the engine's volume folders.
 */
export async function checkDataLoaded(volumes: LoaderVolumes, signal: AbortSignal): Promise<void> {
  const { service, name, stagingFolder, startedAt } = volumes;
  if (!existsSync(stagingFolder)) return;
  const writtenVolumes: LoaderVolumes['anonymous'] = [];
  for (const volume of volumes.anonymous)
    if ((await measureWrites(volume.folder, volumes, () => signal.aborted)).bytes > 0) writtenVolumes.push(volume);
  signal.throwIfAborted();
  const shadow = writtenVolumes.find(({ isShadow }) => isShadow);
  if (shadow)
    throw createNotLoadedError(`${describeShadowing(volumes, shadow.target)}. ${formatCacheAdvice([shadow.target])}`);
  if (await hasNewData(stagingFolder, startedAt, signal)) return;
  const [otherWrittenVolume] = writtenVolumes;
  const advice = otherWrittenVolume
    ? `${service} has written to ${otherWrittenVolume.target} instead. ${formatRemountAdvice(volumes, otherWrittenVolume.target)}`
    : `Check that it reads the dump from its standard input, and that ${service} mounts the volume where it keeps its data`;
  throw createNotLoadedError(`"load" has written no data to the volume ${name}. ${advice}`);
}

/**
 * Whether a non-empty file has changed since `since`, so that files copied from the image do not count. This check must
 * never miss a file, so it uses ctime, which a program cannot set back as it can mtime.
 */
async function hasNewData(folder: string, since: Millis, signal: AbortSignal): Promise<boolean> {
  for await (const { stats } of walkTree(folder, signal))
    if (stats.isFile() && stats.size > 0 && stats.ctimeMs >= since) return true;
  return false;
}

const describeShadowing = (volumes: LoaderVolumes, target: string): string =>
  `${volumes.service} has its data in ${target}, which is not in the volume ${volumes.name}, since its image has a VOLUME there. ${formatRemountAdvice(volumes, target)}`;

const formatRemountAdvice = ({ service, name }: LoaderVolumes, target: string): string =>
  `Run "swarm service stop ${service}", mount ${name} at ${target}, deploy, restore again, and start the service. ` +
  'Each of its tasks started without data, so use --at with a time before the restart that lost the data';
