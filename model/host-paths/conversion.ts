/**
 * Rules for a conversion (`swarm stack deploy --convert-folders`): a deploy that copies bind-mounted folders of a host
 * into volumes, and mounts the volumes instead. docs/internals/releases.md has the design.
 */
import { posix } from 'node:path';
import { swarmError } from '../../lib/errors.js';
import { formatBytes } from '../../lib/format.js';
import { formatShortList } from '../../lib/short-list.js';
import type { ConvertedFolder } from '../../proto/gen/swarm/v1/ConvertedFolder.js';
import type { Mount, ServiceSpec, StackRevision } from '../../proto/types.js';
import { findHostFolder } from '../directories/storage.js';
import { isWithin } from './binds.js';
import { cleanPath } from './entries.js';

/** Whether the service mounts the original host folder, or a part of it. */
export const mountsOriginal = (
  { task_template }: Pick<ServiceSpec, 'task_template'>,
  { path }: Pick<ConvertedFolder, 'path'>,
): boolean =>
  task_template.container_spec.mounts
    .flatMap((mount) => findHostFolder(mount) ?? [])
    .some((folder) => isWithin(cleanPath(folder), path));

/**
 * Returns the host folders that the change converts, for a preview, which has only the specifications. A path of the
 * project changes from a bind mount to a volume only by a conversion.
 */
export function listFoldersBecomingVolumes(before: ServiceSpec, after: ServiceSpec): string[] {
  const { mounts, project_mounts } = after.task_template.container_spec;
  return before.task_template.container_spec.mounts.flatMap((old) => {
    const volume = mounts.find(({ type, target }) => type === 'volume' && target === old.target)?.source;
    const projectPath = project_mounts.find((mount) => mount.volume === volume)?.path;
    const folder = findHostFolder(old);
    if (projectPath === undefined || folder === undefined) return [];
    return `${folder}/`.includes(posix.join('/', projectPath, '/')) ? cleanPath(folder) : [];
  });
}

export const listConvertedMounts = ({ task_template }: ServiceSpec, { volume }: ConvertedFolder): Mount[] =>
  task_template.container_spec.mounts.filter(({ type, source }) => type === 'volume' && source === volume);

/**
 * Returns the folders that a deploy (a stack revision) has already converted. The conversion takes effect with the
 * deploy's first step. Until then, the original folders hold the data.
 */
export const listConvertedFolders = ({ conversion, steps_done }: StackRevision): ConvertedFolder[] =>
  conversion && steps_done > 0 ? conversion.folders : [];

/** Throws FOLDER_NO_SPACE unless the copy fits into what the disk can spare beyond its reserve. */
export function checkSpaceForCopy(paths: readonly string[], bytes: number, spare: number): void {
  if (bytes > spare)
    throw swarmError('FOLDER_NO_SPACE', {
      paths: formatShortList(paths),
      needed: formatBytes(bytes),
      spare: formatBytes(spare),
    });
}
