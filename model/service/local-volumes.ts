/** Finds a task's local volumes: named volumes whose data exists only on one node. Pure. */
import { classifyStorage } from '../directories/storage.js';
import { expandForNode } from '../template/context.js';
import type { Node, Task, TaskSpec } from '../../proto/types.js';

/**
 * Returns the named volumes whose data is in the engine's folder on the task's node. The names are those in the
 * specification, and may be templates.
 */
export function listLocalVolumes({ container_spec: { mounts } }: TaskSpec): string[] {
  const local = mounts.filter((mount) => mount.source !== '' && classifyStorage(mount).kind === 'volume');
  return [...new Set(local.map(({ source }) => source))].sort();
}

/** Returns the volume's name on the task's node. A template that cannot be expanded stays as it is. */
export const expandVolumeName = (name: string, task: Task, node: Node | undefined): string =>
  expandForNode(node, task, name) ?? name;

/** Returns the names of the task's local volumes, with templates expanded for the task's node. */
export const listVolumeNamesOnNode = (node: Node | undefined, task: Task): string[] =>
  listLocalVolumes(task.spec).map((name) => expandVolumeName(name, task, node));
