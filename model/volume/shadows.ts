/**
 * The engine mounts an anonymous volume at each VOLUME of an image, unless a mount has exactly that target. If the
 * VOLUME lies inside the mount of a named volume, the anonymous volume shadows that folder: what the task writes there
 * never reaches the named volume. Pure.
 */
import type { AnonymousVolume } from '../../proto/gen/swarm/v1/AnonymousVolume.js';
import type { Mount } from '../../proto/types.js';
import { formatCacheAdvice, isLabeledAsCache, normalizeMountTarget } from './anonymous.js';
import { resolveNodeIndependentVolumeName, type MountingTask } from './names.js';

export const isWithinFolder = (path: string, folder: string): boolean =>
  `${normalizeMountTarget(path)}/`.startsWith(`${normalizeMountTarget(folder)}/`);

/**
 * Returns the mount of the named volume that a VOLUME at `path` shadows. A mount that the user has put at `path` is
 * intentional, and does not count.
 */
export function findShadowedMount(mounts: readonly Mount[], path: string): Mount | undefined {
  const [innermost] = mounts
    .filter(({ target }) => isWithinFolder(path, target))
    .sort((a, b) => b.target.length - a.target.length);
  if (innermost?.type !== 'volume' || innermost.source === '' || innermost.read_only) return undefined;
  return normalizeMountTarget(innermost.target) === normalizeMountTarget(path) ? undefined : innermost;
}

/** Whether a label marks the container path as a cache, whose data may be lost. */
export const isTaskCachePath = ({ service_labels, spec }: MountingTask, path: string): boolean =>
  isLabeledAsCache([service_labels, spec.container_spec.labels], path);

/**
 * Whether the task's anonymous volume at `path` shadows a folder of the volume `name`, and is not labeled as a cache.
 */
export function shadowsVolume(task: MountingTask, path: string, name: string): boolean {
  const mount = findShadowedMount(task.spec.container_spec.mounts, path);
  return (
    mount !== undefined && resolveNodeIndependentVolumeName(mount.source, task) === name && !isTaskCachePath(task, path)
  );
}

/** Data that a task has written to an anonymous volume. */
export interface StrayData extends Pick<AnonymousVolume, 'name' | 'service' | 'target'> {
  /** Whether the anonymous volume is below the mount of the named volume. */
  isShadow: boolean;
}

/**
 * Returns the data that tasks have written to anonymous volumes. `tasks` are the tasks on one node that mount the
 * volume `name`. `reported` is what that node has found just now, of which the largest comes first.
 */
export function listStrayData(
  name: string,
  tasks: readonly MountingTask[],
  reported: readonly AnonymousVolume[] = [],
): StrayData[] {
  const written = reported
    .filter((volume) => volume.written_bytes > 0)
    .sort((a, b) => b.written_bytes - a.written_bytes);
  const kept = tasks.flatMap(({ service_name: service, anonymous_volumes = [] }) =>
    anonymous_volumes.map((volume) => ({ ...volume, service })),
  );
  return [...written, ...kept].flatMap((volume) => {
    const task = tasks.find(({ service_name }) => service_name === volume.service);
    if (!task || isTaskCachePath(task, volume.target)) return [];
    return { ...volume, isShadow: shadowsVolume(task, volume.target, name) };
  });
}

export const describeStrayData = ({ service, target, isShadow }: StrayData, name: string): string =>
  `${service} writes to ${target}, which is not in the volume ${name} but in an anonymous one` +
  `${isShadow ? ', since its image has a VOLUME there' : ''}`;

export const formatStrayDataAdvice = (
  { service, target, name: anonymous }: StrayData,
  name: string,
  node: string,
): string =>
  `If that is all of its data, run "swarm service stop ${service}" and "swarm volume cp --replace ${node}:${anonymous} ${node}:${name}", ` +
  `mount ${name} at ${target}, deploy, and run "swarm service start ${service}". ` +
  `Otherwise mount a second named volume there. ${formatCacheAdvice([target])}`;
