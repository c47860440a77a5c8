/**
 * Mounts a single file or folder (a subpath) of a project's volume. Engines before API 1.45 do not support subpaths, so
 * they get a bind mount instead. A task could replace the bind mount's source with a symbolic link to a path on the
 * host, so a file is mounted through a hard link that no container can reach. A folder can only be checked just before
 * the start.
 */
import { createHash } from 'node:crypto';
import { lstat, mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { EngineVolume } from '../../engine/archives/volume-folder.js';
import { newId } from '../../lib/id.js';
import type { Random } from '../../lib/random.js';
import { parentOf } from '../../model/project/manifest.js';
import { makeMount } from '../../proto/blank.js';
import type { Mount } from '../../proto/types.js';
import type { SafeTree } from './safe-tree.js';
import { besideData } from './seed-record.js';

export const SUBPATHS_SINCE = '1.45';

export const subpathOf = ({ volume_options }: Mount): string => volume_options?.subpath ?? '';

const linkOf = (volume: EngineVolume, subpath: string): string =>
  besideData(volume, `swarm-links/${createHash('sha256').update(subpath).digest('hex')}`);

/** Creates the folder and its parents, as an engine does for the source of a bind mount. */
export async function ensureFolder(tree: SafeTree, path: string): Promise<void> {
  if (path === '' || (await tree.stat(path))) return;
  await ensureFolder(tree, parentOf(path));
  await tree.put(path, { kind: 'folder', mode: 0o755 });
}

export async function ensureFile(tree: SafeTree, path: string): Promise<void> {
  await ensureFolder(tree, parentOf(path));
  if (!(await tree.stat(path))) await tree.put(path, { kind: 'file', mode: 0o644, size: 0, hash: '', isBinary: false });
}

/** Returns the bind mount that replaces a subpath mount. */
export async function asBindMount(mount: Mount, volume: EngineVolume, isFile: boolean): Promise<Mount> {
  const source = isFile ? linkOf(volume, subpathOf(mount)) : join(volume.Mountpoint, subpathOf(mount));
  if (isFile) {
    await mkdir(dirname(source), { recursive: true, mode: 0o700 });
    await writeFile(source, '', { flag: 'a' });
  }
  return makeMount({ type: 'bind', source, target: mount.target, read_only: mount.read_only });
}

/** Returns a mount whose only purpose is to keep `docker volume prune` from treating the volume as unused. */
export const holderOf = ({ source, volume_options }: Mount): Mount =>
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
export async function pinSource(
  tree: SafeTree,
  volume: EngineVolume,
  subpath: string,
  random: Random,
): Promise<boolean> {
  if ((await tree.stat(subpath))?.isDirectory()) return true;
  const source = linkOf(volume, subpath);
  const draft = `${source}.${newId(random)}`;
  await mkdir(dirname(source), { recursive: true, mode: 0o700 });
  await tree.link(subpath, draft);
  const isFile = (await lstat(draft)).isFile();
  if (isFile) await rename(draft, source);
  await rm(draft, { force: true }); // renaming onto the same inode keeps both names
  return isFile;
}
