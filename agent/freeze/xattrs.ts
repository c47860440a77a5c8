/**
 * Notices that an extended attribute was removed from a folder or a large file. Their copies are updated in place, and
 * neither tar, cp nor Node.js can remove an attribute. So the private copy must then be made anew.
 */
import { mkdir } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { TreePath } from '../volumes/tree.js';
import { copyAttributes, packPaths, type PassFolders } from './copy-files.js';
import { runTool, type PassOptions } from './tools.js';

export interface UpdatedPaths {
  folders: TreePath[];
  files: TreePath[];
}

/** In a pax header. Access lists and capabilities are replaced as a whole. */
const ATTRIBUTE_RECORD = / SCHILY\.xattr\.(user|trusted)\./g;

/** The copy has got each attribute of the volume, so counting them is enough. */
export async function hasStaleXattrs(
  paths: UpdatedPaths,
  folders: PassFolders,
  options: PassOptions,
): Promise<boolean> {
  const scratch = `${folders.target}.xattrs`;
  const countPacked = async (listed: TreePath[], root: string): Promise<number> => {
    if (listed.length === 0) return 0;
    return (await buffer(packPaths(listed, root, options))).toString('latin1').match(ATTRIBUTE_RECORD)?.length ?? 0;
  };
  /** tar would read all of a file, so it gets empty files with the same attributes. */
  const countInFiles = async (source: string): Promise<number> => {
    if (paths.files.length === 0) return 0;
    await runTool(['rm', '-rf', basename(scratch)], { ...options, cwd: dirname(scratch) });
    await mkdir(scratch);
    await copyAttributes(paths.files, { source, target: scratch }, options);
    return countPacked(paths.files, scratch);
  };
  const count = async (root: string): Promise<number> =>
    (await countPacked(paths.folders, root)) + (await countInFiles(root));
  const copiedCount = await count(folders.target);
  return copiedCount > 0 && copiedCount > (await count(folders.source));
}
