/** The steps of a pass. Their paths lead through a mount that follows no symbolic link (safe-mount.ts). */
import { mkdir } from 'node:fs/promises';
import { toAbsolutePath, type TreePath } from '../volumes/tree.js';
import { patchFile } from './patch.js';
import type { PassPlan } from './plan.js';
import { resolveForChild } from './safe-mount.js';
import { runTool, streamTool, type PassOptions } from './tools.js';

export interface PassFolders {
  source: string;
  target: string;
}

const TAR_ARGS = ['-f', '-', '--blocking-factor=256', '--numeric-owner', '--acls', '--xattrs', '--xattrs-include=*'];
const PACK_ARGS = ['--format=pax', '--sparse', '--warning=no-file-ignored', '--no-recursion', '--null', '-T', '-'];
const UNPACK_ARGS = ['--same-owner', '--same-permissions', '--warning=no-timestamp'];
const CP_ARGS = ['--parents', '--no-dereference', '--preserve=mode,ownership,timestamps,xattr'];

const encodePaths = (paths: readonly TreePath[]): Buffer[] => [Buffer.from(`${paths.join('\0')}\0`, 'latin1')];

export async function removePaths(paths: readonly TreePath[], { target }: PassFolders, options: PassOptions) {
  if (paths.length > 0)
    await runTool(['xargs', '-0', 'rm', '-rf'], { ...options, cwd: target, input: encodePaths(paths) });
}

/** Returns how many of the plan's `compared` files have differed. */
export async function writePaths(plan: PassPlan, folders: PassFolders, options: PassOptions): Promise<number> {
  const differing = await patchPaths(plan.compared, folders, options);
  await patchPaths(plan.patched, folders, options);
  await copyAttributes([...plan.patched, ...differing], folders, options);
  await runCp(['--reflink=auto'], plan.cloned, folders, options);
  // Last, since it sets the times of the folders.
  await runTar(plan.archived, folders, options);
  return differing.length;
}

/** Returns the paths that were not the same. */
async function patchPaths(
  paths: readonly TreePath[],
  { source, target }: PassFolders,
  options: PassOptions,
): Promise<TreePath[]> {
  const differing: TreePath[] = [];
  for (const path of paths) {
    await mkdir(toAbsolutePath(target, path.slice(0, path.lastIndexOf('/'))), { recursive: true });
    const result = await patchFile(toAbsolutePath(source, path), toAbsolutePath(target, path), options);
    if (result !== 'same') differing.push(path);
  }
  return differing;
}

async function runCp(
  args: readonly string[],
  paths: readonly TreePath[],
  { source, target }: PassFolders,
  options: PassOptions,
): Promise<void> {
  if (paths.length === 0) return;
  const command = ['xargs', '-0', 'cp', ...CP_ARGS, ...args, '-t', await resolveForChild(source, target)] as const;
  await runTool(command, { ...options, cwd: source, input: encodePaths(paths) });
}

/** Creates empty files with the attributes of `paths`, or sets those of existing files. */
export const copyAttributes = (paths: readonly TreePath[], folders: PassFolders, options: PassOptions): Promise<void> =>
  runCp(['--attributes-only'], paths, folders, options);

/** Yields an archive of the paths, without the content of folders. */
export const packPaths = (paths: readonly TreePath[], cwd: string, options: PassOptions): AsyncIterable<Buffer> =>
  streamTool(['tar', '-c', ...TAR_ARGS, ...PACK_ARGS], { ...options, cwd, input: encodePaths(paths) });

async function runTar(paths: readonly TreePath[], { source, target }: PassFolders, options: PassOptions) {
  if (paths.length === 0) return;
  // Nobody else changes the target, so each error counts. With `--ignore-zeros`, tar reads all of its input.
  const command = ['tar', '-x', ...TAR_ARGS, ...UNPACK_ARGS, '--ignore-zeros'] as const;
  await runTool(command, { ...options, isLive: false, cwd: target, input: packPaths(paths, source, options) });
}
