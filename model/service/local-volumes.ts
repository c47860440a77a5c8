/** Finds a task's local volumes: volumes whose data exists only on one node. Pure. */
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

type TaskVolumes = Pick<Task, 'spec'> & Partial<Pick<Task, 'anonymous_volumes'>>;

export const listAnonymousVolumeNames = ({ anonymous_volumes = [] }: TaskVolumes): string[] =>
  anonymous_volumes.map(({ name }) => name);

/** Like `listLocalVolumes`, with the anonymous volumes that the task's slot keeps. */
export const listTaskVolumes = (task: TaskVolumes): string[] => [
  ...listLocalVolumes(task.spec),
  ...listAnonymousVolumeNames(task),
];

export const hasMounts = ({ spec, anonymous_volumes }: TaskVolumes): boolean =>
  spec.container_spec.mounts.length > 0 || Boolean(anonymous_volumes?.length);

/** Returns the volume's name on the task's node. A template that cannot be expanded stays as it is. */
export const expandVolumeName = (name: string, task: Task, node: Node | undefined): string =>
  expandForNode(node, task, name) ?? name;

/** Returns the names of the task's local volumes, with templates expanded for the task's node. */
export const listVolumeNamesOnNode = (node: Node | undefined, task: Task): string[] =>
  listTaskVolumes(task).map((name) => expandVolumeName(name, task, node));
