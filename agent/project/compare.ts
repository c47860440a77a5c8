/**
 * Plans how a new version of a stack's project files (local files that a deploy uploads) is merged into a volume that
 * tasks also write to. This is a three-way merge, as in Git. A manifest lists the paths of one version with their
 * hashes. `base` is the manifest of the files that were last written into the volume, and `desired` is that of the new
 * version. `taskPaths` are the paths of `base` whose content a task wrote first. `tree` reads the volume without
 * following symlinks out of it.
 */
import type { Millis } from '../../lib/clock.js';
import { hasSameContent, type ManifestEntry, type FilesetManifest } from '../../model/project/manifest.js';
import {
  listChangedBinaryFolders,
  listPathsToRead,
  planMerge,
  withoutOrphans,
  type FoundEntry,
  type MergePlan,
  type MergeInput,
  type MergeStep,
  type MergeBase,
} from '../../model/project/merge.js';
import type { SafeTree } from './safe-tree.js';

/**
 * File times have a coarse resolution, so a file that changed less than this long ago may change again without a new
 * time.
 */
const FILE_TIME_MARGIN_MS: Millis = 2000;

const listFileSizes = (...entries: (ManifestEntry | undefined)[]): number[] =>
  entries.flatMap((entry) => (entry?.kind === 'file' ? entry.size : []));
const matchesEntry = (found: FoundEntry | undefined, entry: ManifestEntry | undefined): boolean =>
  found?.kind !== 'other' && hasSameContent(found, entry);

/** Remembers the files that matched the project's content, so that the next check only has to stat them. */
export interface VerifiedFileCache {
  /** By path: the file's inode, size, ctime and expected hash when it last matched. */
  stamps: Map<string, string>;
  now: Millis;
}

/**
 * Whether the folder's content differs from `base`. Modes and owners do not count, since many images set them at each
 * start. Nor do new, empty folders, which the engine creates as mount points. `base` also has an entry for the root
 * folder, which the walk does not yield.
 */
export async function hasWrites(tree: SafeTree, base: FilesetManifest, cache?: VerifiedFileCache): Promise<boolean> {
  let matchedCount = 0;
  for await (const { path, stats } of tree.walk()) {
    const entry = base.get(path);
    if (!entry && stats?.isDirectory()) continue;
    if (!entry || !stats) return true;
    matchedCount++;
    const stamp = `${stats.ino} ${stats.size} ${stats.ctimeMs} ${entry.kind === 'file' ? entry.hash : ''}`;
    if (cache?.stamps.get(path) === stamp) continue;
    if (!matchesEntry(await tree.read(path, listFileSizes(entry)), entry)) return true;
    if (cache && stats.ctimeMs < cache.now - FILE_TIME_MARGIN_MS) cache.stamps.set(path, stamp);
  }
  return matchedCount < base.size - 1;
}

/** Returns the steps and conflicts of a merge. Changes nothing. */
export async function planVolumeMerge(
  tree: SafeTree,
  input: Omit<MergeInput, 'found' | 'dataFolders'>,
): Promise<MergePlan> {
  const { base, desired } = input;
  const found = new Map<string, FoundEntry>();
  for (const path of listPathsToRead(base, desired)) {
    const entry = await tree.read(path, listFileSizes(base.get(path), desired.get(path)));
    // Whether the new version has a file where the volume has a folder. The file can replace the folder only if the
    // merge empties it. So a folder with files of a task is recorded as kind 'other', which matches no manifest entry.
    const blocksFile = entry?.kind === 'folder' && (desired.get(path)?.kind ?? 'folder') !== 'folder';
    if (entry) found.set(path, blocksFile && (await hasTaskFiles(tree, input, path)) ? { kind: 'other' } : entry);
  }
  /**
   * Folders in which the new version changes a binary file, and in which a task has also written a binary file. Such a
   * folder holds a program's data, so the merge treats changes in it as conflicts.
   */
  const dataFolders: string[] = [];
  for (const folder of listChangedBinaryFolders(base, desired))
    if (await hasWrittenBinary(tree, folder, base, desired)) dataFolders.push(folder);
  return planMerge({ ...input, found, dataFolders });
}

/**
 * Returns `base` and `taskPaths` updated by the merge steps that have already taken effect in the volume. Otherwise the
 * results of those steps would look like writes of a task.
 */
export async function withCompletedSteps(
  tree: SafeTree,
  before: MergeBase,
  steps: readonly MergeStep[],
): Promise<MergeBase> {
  const [base, taskPaths] = [new Map(before.base), new Set(before.taskPaths)];
  for (const step of steps) {
    const entry = step.do === 'put' ? step.entry : undefined;
    if (step.do === 'chmod' || !matchesEntry(await tree.read(step.path, listFileSizes(entry)), entry)) continue;
    if (entry) base.set(step.path, entry);
    else base.delete(step.path);
    taskPaths.delete(step.path);
  }
  return { base: withoutOrphans(base), taskPaths };
}

/** Whether the folder contains anything that a task has written. */
async function hasTaskFiles(tree: SafeTree, { base, taskPaths }: MergeBase, folder: string): Promise<boolean> {
  for await (const { path } of tree.walk(folder))
    if (taskPaths.has(path) || !matchesEntry(await tree.read(path, listFileSizes(base.get(path))), base.get(path)))
      return true;
  return false;
}

async function hasWrittenBinary(tree: SafeTree, folder: string, ...manifests: FilesetManifest[]): Promise<boolean> {
  for await (const { path, stats } of tree.walk(folder, false)) {
    const known = manifests.map((manifest) => manifest.get(path));
    const found = stats?.isFile() ? await tree.read(path, listFileSizes(...known)) : undefined;
    if (found?.kind === 'file' && found.isBinary && !known.some((entry) => matchesEntry(found, entry))) return true;
  }
  return false;
}
