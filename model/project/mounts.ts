/**
 * Reads and changes the mounts of project files in a specification. Project files are local files and folders that a
 * deploy uploads; each upload (a "fileset") is identified by its `digest`.
 *
 * A read-only mount gets a copy of the files, and its `volume` is "". A writable mount, called a folder here, is backed
 * by the volume in `volume`, into which each deploy merges the files. `is_data` means that this volume began without
 * any uploaded files. Pure.
 */
import type { FilesetRef } from '../../proto/gen/swarm/v1/FilesetRef.js';
import type { FolderVersion } from '../../proto/gen/swarm/v1/FolderVersion.js';
import type { ProjectMount } from '../../proto/gen/swarm/v1/ProjectMount.js';
import type { ContainerSpec, Mount, ServiceSpec, Task, TaskSpec } from '../../proto/types.js';
import { readStackLabel } from '../labels.js';

/** Returns the filesets that a service or a task with these labels needs. */
export function listFilesetRefs(labels: Readonly<Record<string, string>>, { container_spec }: TaskSpec): FilesetRef[] {
  const stack = readStackLabel(labels);
  return container_spec.project_mounts.flatMap(({ digest }) => (digest === '' ? [] : { stack, digest }));
}

/** Returns the project mounts that are merged into volumes. */
export const listFolderMounts = ({ container_spec }: TaskSpec): ProjectMount[] =>
  container_spec.project_mounts.filter(({ volume }) => volume !== '');

export const findFolderMount = (spec: Pick<ServiceSpec, 'task_template'>, volume: string): ProjectMount | undefined =>
  listFolderMounts(spec.task_template).find((mount) => mount.volume === volume);

/** Returns the specification with these versions (digests) of its folders' files. */
export function withFolderVersions(spec: ServiceSpec, versions: readonly FolderVersion[]): ServiceSpec {
  const { container_spec } = spec.task_template;
  const project_mounts = container_spec.project_mounts.map((mount) => {
    const { digest, is_data } = versions.find(({ volume }) => volume === mount.volume) ?? mount;
    return { ...mount, digest, is_data };
  });
  return { ...spec, task_template: { ...spec.task_template, container_spec: { ...container_spec, project_mounts } } };
}

/**
 * Whether a node could recreate the volume from the files of the project alone. `is_bound` means that another service
 * has mounted the volume too, or that it had data before the first deploy.
 */
export const mayBeReproducible = ({ volume, is_data, is_bound }: ProjectMount): boolean =>
  volume !== '' && !is_data && !is_bound;

/**
 * Whether the volume only counts as data once a task has written to it. Until then, any node can create an identical
 * copy from the project's files, so the cluster store does not track the volume, and it ties no task to a node. `spec`
 * is the current spec of the task's service; a volume for which it has a policy always counts as data.
 */
export function isReproducibleVolume(
  task: Pick<Task, 'spec'>,
  spec: Pick<ServiceSpec, 'volumes'>,
  name: string,
): boolean {
  const mount = task.spec.container_spec.project_mounts.find(({ volume }) => volume === name);
  return mount !== undefined && mayBeReproducible(mount) && !spec.volumes.some(({ source }) => source === name);
}

/**
 * Returns the spec for a second container of a database (a PostgreSQL standby server, or a container that loads a
 * backup), which may need configuration from the uploaded project files. The container gets read-only copies of the
 * project files, so that nothing is merged into a real volume. The mount of `keptVolume` is unchanged.
 */
export function withReadOnlyProjectCopies(spec: ContainerSpec, keptVolume: string): ContainerSpec {
  const findProjectMount = ({ type, source }: Mount): ProjectMount | undefined =>
    type === 'volume' && source !== keptVolume
      ? spec.project_mounts.find(({ volume }) => volume === source)
      : undefined;
  const toReadOnlyCopy = (mount: Mount): ProjectMount | undefined => {
    const project = findProjectMount(mount);
    const canCopy = project && !project.is_data && (mount.volume_options?.subpath ?? '') === project.file;
    return canCopy ? { ...project, volume: '', target: mount.target } : undefined;
  };
  return {
    ...spec,
    mounts: spec.mounts.flatMap((mount) => {
      if (toReadOnlyCopy(mount)) return [];
      return findProjectMount(mount) ? { ...mount, volume_options: null } : mount;
    }),
    project_mounts: [
      ...spec.project_mounts.filter(({ volume }) => volume === ''),
      ...spec.mounts.flatMap((mount) => toReadOnlyCopy(mount) ?? []),
    ],
  };
}
