/** Finds and opens host paths in which a container may create symbolic links at any moment. */
import { constants } from 'node:fs';
import { lstat, mkdir, open, readlink, type FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { ignoreSystemCodes } from '../../lib/system-errors.js';
import { isWithin } from '../../model/host-paths/binds.js';
import { ignoreVanished } from '../volumes/tree.js';

/** open(2). The descriptor only names the file, so opening a device or a pipe has no effect. */
const O_PATH = 0o10000000;
/** As many as the kernel follows. */
const LINKS_MAX = 40;

export const createPathError = (path: string, why: string): SwarmError =>
  swarmError('SHARED_PATH_UNUSABLE', { path, why });

export const createLinkError = (path: string, link: string): SwarmError =>
  createPathError(path, `${link} is a symbolic link, and the path of a shared folder must have none. Use its target`);

/** A container cannot replace the folder that it mounts, but anything below it. */
export const isBelowAny = (path: string, folders: readonly string[]): boolean =>
  folders.some((folder) => path !== folder && isWithin(path, folder));

/**
 * Opens the file or folder that is at the clean, absolute `path` itself. With `creates`, missing folders are created.
 * Throws SHARED_PATH_UNUSABLE, and the errors of the file system.
 */
export async function openWithoutLinks(path: string, { creates = false } = {}): Promise<FileHandle> {
  let [handle, reached] = [await open('/', O_PATH), '/'];
  for (const name of path.split('/').filter(Boolean)) {
    await using parent = handle;
    reached = join(reached, name);
    // Node.js has no openat(2).
    const entry = `/proc/self/fd/${parent.fd}/${name}`;
    if (creates) await mkdir(entry, 0o755).catch(ignoreSystemCodes('EEXIST'));
    const flags = O_PATH | constants.O_NOFOLLOW;
    // Only O_DIRECTORY makes an automounter mount.
    const opened =
      (await open(entry, flags | constants.O_DIRECTORY).catch(ignoreSystemCodes('ENOTDIR', 'ENOENT'))) ??
      (await open(entry, flags).catch(ignoreSystemCodes('ENOTDIR', 'ENOENT')));
    if (!opened) throw createPathError(path, `${reached} does not exist on its node`);
    const stats = await opened.stat();
    if (!stats.isDirectory() && !stats.isFile()) {
      await opened.close();
      if (stats.isSymbolicLink()) throw createLinkError(path, reached);
      throw createPathError(path, `${reached} is neither a file nor a folder`);
    }
    handle = opened;
  }
  return handle;
}

/**
 * Follows links as the engine does for a mount, and returns undefined for a loop. `links` has each link by its real
 * place, and `spellings` as the path spells it.
 */
export async function followLinks(
  path: string,
): Promise<{ realPath: string; links: string[]; spellings: string[] } | undefined> {
  const links: string[] = [];
  const spellings: string[] = [];
  let [realPath, spelled] = ['/', '/'];
  for (const part of path.split('/')) {
    spelled = join(spelled, part);
    for (const names = [part]; names.length > 0;) {
      const next = join(realPath, names.shift() ?? '');
      if (!(await lstat(next).catch(ignoreVanished))?.isSymbolicLink()) {
        realPath = next;
        continue;
      }
      if (links.push(next) > LINKS_MAX) return undefined;
      spellings.push(spelled);
      const target = await readlink(next);
      if (target.startsWith('/')) realPath = '/';
      names.unshift(...target.split('/'));
    }
  }
  return { realPath, links, spellings };
}
