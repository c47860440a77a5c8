/**
 * The engine mounts an anonymous volume at each VOLUME of an image, unless a mount has exactly that target. Below the
 * mount of a named volume, the anonymous volume shadows that folder: what the task writes there never reaches the named
 * volume. Pure.
 */
import type { AnonymousVolume } from '../../proto/gen/swarm/v1/AnonymousVolume.js';
import type { Mount } from '../../proto/types.js';
import { howToMarkCache, isCacheIn, plainTarget } from './anonymous.js';
import { lastingName, type Mounter } from './names.js';

export const isWithin = (path: string, folder: string): boolean =>
  `${plainTarget(path)}/`.startsWith(`${plainTarget(folder)}/`);

/**
 * Returns the mount of the named volume that a VOLUME at `path` shadows. A mount that the user has put at `path` is
 * intentional, and does not count.
 */
export function shadowedMount(mounts: readonly Mount[], path: string): Mount | undefined {
  const [innermost] = mounts
    .filter(({ target }) => isWithin(path, target))
    .sort((a, b) => b.target.length - a.target.length);
  if (innermost?.type !== 'volume' || innermost.source === '' || innermost.read_only) return undefined;
  return plainTarget(innermost.target) === plainTarget(path) ? undefined : innermost;
}

export const isCacheOf = ({ service_labels, spec }: Mounter, path: string): boolean =>
  isCacheIn([service_labels, spec.container_spec.labels], path);

/**
 * Whether the task's anonymous volume at `path` shadows a folder of the volume `name`, and is not labeled as a cache.
 */
export function shadows(task: Mounter, path: string, name: string): boolean {
  const mount = shadowedMount(task.spec.container_spec.mounts, path);
  return mount !== undefined && lastingName(mount.source, task) === name && !isCacheOf(task, path);
}

/** Data that a task has written to an anonymous volume. */
export interface StrayData extends AnonymousVolume {
  /** Whether the anonymous volume is below the mount of the named volume. */
  isShadow: boolean;
}

/**
 * Returns the data that tasks have written to anonymous volumes, the largest first. `tasks` are the tasks on one node
 * that mount the volume `name`, and `anonymous` is what that node reports.
 */
export const strayData = (
  name: string,
  tasks: readonly Mounter[],
  anonymous: readonly AnonymousVolume[],
): StrayData[] =>
  anonymous
    .flatMap((volume) => {
      const task = tasks.find(({ service_name }) => service_name === volume.service);
      if (!task || volume.written_bytes === 0 || isCacheOf(task, volume.target)) return [];
      return { ...volume, isShadow: shadows(task, volume.target, name) };
    })
    .sort((a, b) => b.written_bytes - a.written_bytes);

export const strayText = ({ service, target, isShadow }: StrayData, name: string): string =>
  `${service} writes to ${target}, which is not in the volume ${name} but in an anonymous one` +
  `${isShadow ? ', since its image has a VOLUME there' : ''}. Its next task starts without that data`;

export const strayAdvice = ({ service, target, name: anonymous }: StrayData, name: string, node: string): string =>
  `If that is all of its data, run "swarm service stop ${service}" and "swarm volume cp --replace ${node}:${anonymous} ${node}:${name}", ` +
  `mount ${name} at ${target}, deploy, and run "swarm service start ${service}". ` +
  `Otherwise mount a second named volume there. ${howToMarkCache([target])}`;
