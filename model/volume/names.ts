/**
 * Resolves the names of the local volumes that the store tracks. A mount's source may be a template. Its name is
 * "stable" if it is the same on every node, and for every task of a slot.
 */
import { SwarmError } from '../../lib/errors.js';
import type { Task, Volume } from '../../proto/types.js';
import { localVolumes } from '../service/local-volumes.js';
import { templateContext } from '../template/context.js';
import { expandTemplate } from '../template/template.js';

/** Returns a reference for requests that selects exactly this record, even if other records have the same name. */
export const exactRef = ({ id }: Pick<Volume, 'id'>): string => `:${id}`;

/** The fields of a task that a volume's name may depend on. */
export type Mounter = Pick<Task, 'service_id' | 'service_name' | 'service_labels' | 'slot' | 'spec'>;

/**
 * Returns the volume name that a mount's source expands to for the task. Returns undefined if the name depends on the
 * node or on the task's id: another node, or the next task, would get a different volume anyway.
 */
export function lastingName(source: string, task: Mounter): string | undefined {
  if (!source.includes('{{')) return source;
  const [one, other] = ['a', 'b'].map((id) => expanded(source, task, id));
  return one === other ? one : undefined;
}

/** Returns the stable names of the task's local volumes. */
export function volumeNamesOf(task: Mounter): string[] {
  if (task.spec.container_spec.mounts.length === 0) return [];
  return [...new Set(localVolumes(task.spec).flatMap((source) => lastingName(source, task) ?? []))];
}

/** Whether the task mounts the volume for writing. */
export const writesTo = (task: Mounter, name: string): boolean =>
  task.spec.container_spec.mounts.some(
    ({ type, source, read_only }) => type === 'volume' && !read_only && lastingName(source, task) === name,
  );

/** Whether each slot of a replicated service has another name for the source, as with "data-{{.Task.Slot}}". */
export function isNamedBySlot(source: string, task: Mounter): boolean {
  const [one, other] = [1, 2].map((slot) => lastingName(source, { ...task, slot }));
  return one !== undefined && other !== undefined && one !== other;
}

/** `id` is used for every value that differs between nodes, or between the tasks of a slot. */
function expanded(source: string, task: Mounter, id: string): string | undefined {
  try {
    return expandTemplate(
      source,
      templateContext({ ...task, id, node_id: id }, { id, hostname: id, architecture: id, os: id }),
    );
  } catch (error) {
    if (error instanceof SwarmError) return undefined; // the node rejects the task with the reason
    throw error;
  }
}
