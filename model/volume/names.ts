/**
 * Resolves the names of the local volumes that the managers track. A mount's source may be a template. The managers can
 * track the volume only if the name that it expands to depends neither on the node nor on the task's id.
 */
import { tryCall } from '../../lib/errors.js';
import type { Task, Volume } from '../../proto/types.js';
import { hasMounts, listAnonymousVolumeNames, listTaskVolumes } from '../service/local-volumes.js';
import { buildTemplateContext } from '../template/context.js';
import { expandTemplate } from '../template/template.js';

/**
 * Returns a reference for API requests that selects exactly this volume record, even if the records of other nodes'
 * volumes have the same name.
 */
export const formatExactVolumeRef = ({ id }: Pick<Volume, 'id'>): string => `:${id}`;

/** The fields of a task that a volume's name may depend on. */
export type MountingTask = Pick<Task, 'service_id' | 'service_name' | 'service_labels' | 'slot' | 'spec'> &
  Partial<Pick<Task, 'anonymous_volumes'>>;

/**
 * Returns the volume name that a mount's source expands to for the task. Returns undefined if the name depends on the
 * node or on the task's id: another node, or the next task, would get a different volume anyway.
 */
export function resolveNodeIndependentVolumeName(source: string, task: MountingTask): string | undefined {
  if (!source.includes('{{')) return source;
  const [first, second] = ['a', 'b'].map((id) => tryExpandSource(source, task, id));
  return first === second ? first : undefined;
}

/** Returns the names of the task's local volumes, except those that depend on the node or on the task's id. */
export function listNodeIndependentVolumeNames(task: MountingTask): string[] {
  if (!hasMounts(task)) return [];
  return [...new Set(listTaskVolumes(task).flatMap((source) => resolveNodeIndependentVolumeName(source, task) ?? []))];
}

/** Whether the task mounts the volume for writing. */
export const writesToVolume = (task: MountingTask, name: string): boolean =>
  listAnonymousVolumeNames(task).includes(name) ||
  task.spec.container_spec.mounts.some(
    ({ type, source, read_only }) =>
      type === 'volume' && !read_only && resolveNodeIndependentVolumeName(source, task) === name,
  );

/** Whether each slot of a replicated service has another name for the source, as with "data-{{.Task.Slot}}". */
export function isNamedBySlot(source: string, task: MountingTask): boolean {
  const [first, second] = [1, 2].map((slot) => resolveNodeIndependentVolumeName(source, { ...task, slot }));
  return first !== undefined && second !== undefined && first !== second;
}

/**
 * Expands the template, or returns undefined if it is invalid. `id` stands in for every value that differs between
 * nodes, or between the tasks of a slot. If two ids give different results, the name depends on such a value.
 */
function tryExpandSource(source: string, task: MountingTask, id: string): string | undefined {
  const node = { id, hostname: id, architecture: id, os: id };
  // If this fails, the node rejects the task with the reason.
  return tryCall(() => expandTemplate(source, buildTemplateContext({ ...task, id, node_id: id }, node)));
}
