/** The names of the local volumes that the store keeps records of. */
import { SwarmError } from '../../lib/errors.js';
import type { Task, Volume } from '../../proto/types.js';
import { localVolumes } from '../service/local-volumes.js';
import { templateContext } from '../template/context.js';
import { expandTemplate } from '../template/template.js';

/** Returns how a program names one record in a request, whatever other records have its name. */
export const exactRef = ({ id }: Pick<Volume, 'id'>): string => `:${id}`;

/** The parts of a task that a name may depend on. */
export type Mounter = Pick<Task, 'service_id' | 'service_name' | 'service_labels' | 'slot' | 'spec'>;

/**
 * Returns the name that a mount's source has for the task. Undefined if the name depends on the node or on the task's
 * id: on another node, or for the next task, that is another volume anyway.
 */
export function lastingName(source: string, task: Mounter): string | undefined {
  if (!source.includes('{{')) return source;
  const [one, other] = ['a', 'b'].map((id) => expanded(source, task, id));
  return one === other ? one : undefined;
}

/** Returns the lasting names of the task's local volumes. */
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

/** `id` stands for everything that differs between nodes and between the tasks of a slot. */
function expanded(source: string, task: Mounter, id: string): string | undefined {
  try {
    return expandTemplate(
      source,
      templateContext({ ...task, id, node_id: id }, { id, hostname: id, architecture: id, os: id }),
    );
  } catch (error) {
    if (error instanceof SwarmError) return undefined; // the node refuses the task with the reason
    throw error;
  }
}
