/**
 * Mounts a single file or folder (a subpath) of a volume that holds files uploaded with a stack. Engines before API
 * 1.45 do not support subpaths, so they get a bind mount instead. A task could replace the bind mount's source with a
 * symbolic link to a path on the host, so a file is mounted through a hard link that no container can reach. A folder
 * cannot be hard-linked, so it is only checked just before the container starts. `SafeTree` accesses a volume's files
 * without following symbolic links.
 */
import { createHash } from 'node:crypto';
import { lstat, mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { EngineVolume } from '../../engine/archives/volume-folder.js';
import { generateId } from '../../lib/id.js';
import type { Random } from '../../lib/random.js';
import { getParentPath } from '../../model/project/manifest.js';
import { makeMount } from '../../proto/blank.js';
import type { Mount } from '../../proto/types.js';
import type { SafeTree } from './safe-tree.js';
import { getSiblingPath } from './seed-record.js';

/** The first version of the Engine API with volume subpaths. */
export const SUBPATHS_SINCE = '1.45';

export const getSubpath = ({ volume_options }: Mount): string => volume_options?.subpath ?? '';

/** The link is beside the volume's data folder, where containers cannot see it. */
const getHardLinkPath = (volume: EngineVolume, subpath: string): string =>
  getSiblingPath(volume, `swarm-links/${createHash('sha256').update(subpath).digest('hex')}`);

/** Creates the folder and its parents, as an engine does for the source of a bind mount. */
export async function ensureFolder(tree: SafeTree, path: string): Promise<void> {
  if (path === '' || (await tree.stat(path))) return;
  await ensureFolder(tree, getParentPath(path));
  await tree.put(path, { kind: 'folder', mode: 0o755 });
}

export async function ensureFile(tree: SafeTree, path: string): Promise<void> {
  await ensureFolder(tree, getParentPath(path));
  if (!(await tree.stat(path))) await tree.put(path, { kind: 'file', mode: 0o644, size: 0, hash: '', isBinary: false });
}

/**
 * Returns the bind mount that replaces a subpath mount. For a file, its source is an empty file until
 * `refreshBindSource` replaces that with the hard link.
 */
export async function toBindMount(mount: Mount, volume: EngineVolume, isFile: boolean): Promise<Mount> {
  const source = isFile ? getHardLinkPath(volume, getSubpath(mount)) : join(volume.Mountpoint, getSubpath(mount));
  if (isFile) {
    await mkdir(dirname(source), { recursive: true, mode: 0o700 });
    await writeFile(source, '', { flag: 'a' });
  }
  return makeMount({ type: 'bind', source, target: mount.target, read_only: mount.read_only });
}

/** Returns a mount whose only purpose is to keep `docker volume prune` from treating the volume as unused. */
export const createKeepAliveMount = ({ source, volume_options }: Mount): Mount =>
  makeMount({
    type: 'volume',
    source,
    target: `/dev/.swarm/${source}`,
    read_only: true,
    volume_options: { ...volume_options, subpath: '' },
  });

/**
 * Points the bind mount's source to what the volume now has at `subpath`. Returns false if that is neither a file nor a
 * folder.
 */
export async function refreshBindSource(
  tree: SafeTree,
  volume: EngineVolume,
  subpath: string,
  random: Random,
): Promise<boolean> {
  if ((await tree.stat(subpath))?.isDirectory()) return true;
  const source = getHardLinkPath(volume, subpath);
  const tempPath = `${source}.${generateId(random)}`;
  await mkdir(dirname(source), { recursive: true, mode: 0o700 });
  await tree.link(subpath, tempPath);
  const isFile = (await lstat(tempPath)).isFile();
  if (isFile) await rename(tempPath, source);
  await rm(tempPath, { force: true }); // renaming onto the same inode keeps both names
  return isFile;
}
