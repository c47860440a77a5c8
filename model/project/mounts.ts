/** The project files that a specification mounts. docs/internals/project-files.md has the design. Pure. */
import type { FilesetRef } from '../../proto/gen/swarm/v1/FilesetRef.js';
import type { ProjectMount } from '../../proto/gen/swarm/v1/ProjectMount.js';
import type { ServiceSpec, Task, TaskSpec } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';

/** Returns the filesets that a service or a task with these labels needs. */
export function filesetsOf(labels: Readonly<Record<string, string>>, { container_spec }: TaskSpec): FilesetRef[] {
  const stack = labels[STACK_LABEL] ?? '';
  return container_spec.project_mounts.flatMap(({ digest }) => (digest === '' ? [] : { stack, digest }));
}

export const mayBeReproducible = ({ volume, is_data, is_bound }: ProjectMount): boolean =>
  volume !== '' && !is_data && !is_bound;

/**
 * Whether the volume only counts as data once a task has written to it. Until then any node can make an equal copy from
 * the project's files, so it has no record and binds no task. `spec`: that of the task's service now.
 */
export function isReproducible(task: Pick<Task, 'spec'>, spec: Pick<ServiceSpec, 'volumes'>, name: string): boolean {
  const mount = task.spec.container_spec.project_mounts.find(({ volume }) => volume === name);
  return mount !== undefined && mayBeReproducible(mount) && !spec.volumes.some(({ source }) => source === name);
}
