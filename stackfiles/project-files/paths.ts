/**
 * Helpers for the local files and folders that the services of a Compose project bind-mount, and that a deploy uploads.
 * A "project path" is such a path, relative to the directory of the stack files (`project.source.folder`). Pure.
 */
import { posix } from 'node:path';
import type { Project } from '../project.js';
import type { MountConfig } from '../schema/mounts.js';

/**
 * Converts an absolute path to a project path such as "./conf", "../shared" or ".", which is the same in every
 * checkout.
 */
export function toProjectPath({ source: { folder } }: Project, absolute: string): string {
  const path = posix.relative(folder, absolute);
  return path === '' ? '.' : path === '..' || path.startsWith('../') ? path : `./${path}`;
}
export const resolveProjectPath = ({ source: { folder } }: Project, path: string): string =>
  posix.resolve(folder, path);

/** Returns `path` relative to `folder`: "" for the folder itself, and undefined if the path is outside it. */
export function getSubpath(folder: string, path: string): string | undefined {
  const relativePath = posix.relative(folder, path);
  return relativePath === '..' || relativePath.startsWith('../') ? undefined : relativePath;
}

/** Returns the absolute source of a mount, if it is a bind mount of a project path. */
export const getProjectSource = (
  { source: { projectPaths } }: Project,
  { type, source = '' }: MountConfig,
): string | undefined => (type === 'bind' && projectPaths.has(source) ? source : undefined);

export interface MountedPath {
  /** The absolute path on this machine. */
  source: string;
  uses: { service: string; target: string; isWritable: boolean }[];
}

/** Lists the project paths that services mount. Each folder comes before the paths in it. */
export function listMountedPaths(project: Project): MountedPath[] {
  const uses = Object.entries(project.services).flatMap(([service, { volumes = [] }]) =>
    volumes.flatMap((mount) => {
      const source = getProjectSource(project, mount);
      return source === undefined ? [] : { source, service, target: mount.target ?? '', isWritable: !mount.read_only };
    }),
  );
  return [...Map.groupBy(uses, ({ source }) => source)]
    .map(([source, pathUses]) => ({ source, uses: pathUses }))
    .sort((a, b) => (a.source < b.source ? -1 : 1));
}

/**
 * Returns the volumes that a stack file fills from a local folder with `x-folder`: a map from the folder's absolute
 * path to the volume's key.
 */
export const getDeclaredFolders = ({ volumes }: Project): Map<string, string> =>
  new Map(
    Object.entries(volumes).flatMap(([key, { 'x-folder': source }]) => (source === undefined ? [] : [[source, key]])),
  );

/** Returns the deepest of `folders` that contains the path, or is that path. */
export function findInnermost<Folder extends { source: string }>(
  folders: readonly Folder[],
  path: string,
): Folder | undefined {
  const containing = folders.filter(({ source }) => getSubpath(source, path) !== undefined);
  return containing.toSorted((a, b) => b.source.length - a.source.length)[0];
}
