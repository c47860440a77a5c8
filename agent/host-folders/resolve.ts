/** Finds the real place of a host folder, and refuses one at which root must not read or replace files. */
import type { Stats } from 'node:fs';
import { lstat, readFile } from 'node:fs/promises';
import { swarmError } from '../../lib/errors.js';
import { isUserPath, isWithin } from '../../model/host-paths/binds.js';
import { createFilesystemCheck } from '../host-paths/calls.js';
import { isOnSharedMount, parseMountInfo } from '../host-paths/mount-table.js';
import { followLinks, isBelowAny } from '../shared-folders/links.js';
import type { VolumeEngine } from '../volumes/engine.js';
import { ignoreVanished, rethrowFileError } from '../volumes/tree.js';
import { listWritableBinds } from './writable-binds.js';

export interface ResolvedFolder {
  /** As the mounts name it. */
  path: string;
  /** Without symbolic links. */
  realPath: string;
  /** Undefined if nothing is there. */
  stats: Stats | undefined;
  isMountPoint: boolean;
}

export const createFolderError = (path: string, why: string): Error =>
  swarmError('HOST_FOLDER_UNUSABLE', { path, why });

/**
 * Follows symbolic links as the engine does for a mount, since users link a folder to a larger disk. But a container
 * that can replace one of those links could have any folder of the host read or replaced. Throws HOST_FOLDER_UNUSABLE.
 */
export async function resolveFolder(engine: VolumeEngine, path: string): Promise<ResolvedFolder> {
  if (!(await createFilesystemCheck(engine.client)()))
    throw createFolderError(path, 'swarmd does not see the files of its engine');
  const { realPath, links } = await resolveTrustedLinks(engine, path);
  for (const { source, container } of links.length > 0 ? await listWritableBinds(engine, { all: true }) : []) {
    const link = links.find((each) => each !== source && isWithin(each, source));
    if (link !== undefined)
      throw createFolderError(path, `the container ${container.name} can change the link ${link}. Mount its target`);
  }
  if (!isUserPath(realPath)) throw createFolderError(path, `it leads to ${realPath}, which belongs to the system`);
  const mounts = parseMountInfo(await readFile('/proc/self/mountinfo', 'utf8'));
  if (isOnSharedMount(realPath, mounts)) throw createFolderError(path, 'it is on a network file system');
  const inner = mounts.find(({ point }) => point !== realPath && isWithin(point, realPath));
  if (inner) throw createFolderError(path, `a file system is mounted at ${inner.point}`);
  const stats = await lstat(realPath).catch(ignoreVanished).catch(rethrowFileError);
  if (stats && !stats.isDirectory() && !stats.isFile())
    throw createFolderError(path, 'it is neither a file nor a folder');
  return { path, realPath, stats, isMountPoint: mounts.some(({ point }) => point === realPath) };
}

/**
 * Refuses a link in a shared folder, whose container may be gone by now. The result has each link in both of the forms
 * that mounts may have. Throws HOST_FOLDER_UNUSABLE.
 */
export async function resolveTrustedLinks(
  engine: VolumeEngine,
  path: string,
): Promise<{ realPath: string; links: string[] }> {
  const found = await followLinks(path).catch(rethrowFileError);
  if (!found) throw createFolderError(path, 'its symbolic links form a loop');
  const planted = found.links.find((link) => isBelowAny(link, engine.listSharedFolders()));
  if (planted !== undefined) throw createFolderError(path, `${planted} is a symbolic link in a shared folder`);
  return { realPath: found.realPath, links: [...found.links, ...found.spellings] };
}

/** Like `resolveFolder`, for a path that must exist. */
export async function resolveExistingFolder(
  engine: VolumeEngine,
  path: string,
): Promise<ResolvedFolder & { stats: Stats }> {
  const { stats, ...folder } = await resolveFolder(engine, path);
  if (!stats) throw createFolderError(path, 'it is missing on its node');
  return { ...folder, stats };
}
