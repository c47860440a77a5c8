/**
 * The three-way merge of a project's files (a local folder that a deploy has uploaded) into a volume that tasks may
 * have written to. As with dpkg's conffiles, a changed file is applied only where the volume still has what the project
 * last put there. What a task has written is kept, and reported as a conflict. The three sides are `base`, `desired`
 * and `found`. A manifest (`FilesetManifest`) lists files, folders and links by path, and a "leaf" is a file or a link.
 * Pure.
 */
import type { MergeConflict } from '../../proto/gen/swarm/v1/MergeConflict.js';
import {
  listChangedPaths,
  isInsideFolder,
  isLeaf,
  getParentPath,
  hasSameContent,
  type ManifestEntry,
  type FilesetManifest,
} from './manifest.js';

/** What the volume has at a path. `other` is a socket, a pipe or a device. */
export type FoundEntry = ManifestEntry | { kind: 'other' };

/** Records which contents of the volume came from the project. */
export interface MergeBase {
  /** What the project last had at each path of the volume. */
  base: FilesetManifest;
  /**
   * The files and links of `base` whose content a task wrote first. They belong to the task, although the project has
   * them too.
   */
  taskPaths: ReadonlySet<string>;
}

export interface MergeInput extends MergeBase {
  /** What the project has now. */
  desired: FilesetManifest;
  /** False if no rollback could bring a deleted file back. */
  mayDelete: boolean;
  /** What the volume has at the paths from `listPathsToRead`. */
  found: ReadonlyMap<string, FoundEntry>;
  /** The folders from `listChangedBinaryFolders` in which tasks have written a binary file. */
  dataFolders: readonly string[];
  /** What `base` had before the last merge, at the paths which that merge changed. Null if the path did not exist. */
  replaced?: readonly (readonly [string, ManifestEntry | null])[];
}

/** `put` replaces what is there. `remove` skips a folder that is not empty. */
export type MergeStep = { path: string } & (
  | { do: 'remove' }
  | { do: 'put'; entry: ManifestEntry }
  | { do: 'chmod'; mode: number }
);

/**
 * In the next `base`, a path with a conflict keeps its old entry, so the change is applied once the conflict is
 * resolved.
 */
export interface MergePlan extends MergeBase {
  /** In the order in which they must be carried out. */
  steps: MergeStep[];
  conflicts: MergeConflict[];
}

/** Returns the changed paths, and the folders that lead to them. */
export function listPathsToRead(base: FilesetManifest, desired: FilesetManifest): string[] {
  const paths = new Set(listChangedPaths(base, desired));
  for (const path of paths) paths.add(getParentPath(path));
  return [...paths].sort();
}

/**
 * Returns the folders in which the project has changed a binary file. If tasks have also written binary files there,
 * the folder holds a program's state, and files from two different states must never be mixed.
 */
export function listChangedBinaryFolders(base: FilesetManifest, desired: FilesetManifest): string[] {
  const isBinary = (entry: ManifestEntry | undefined): boolean => entry?.kind === 'file' && entry.isBinary;
  const binary = listChangedPaths(base, desired).filter(
    (path) => isBinary(base.get(path)) || isBinary(desired.get(path)),
  );
  return [...new Set(binary.map(getParentPath))];
}

export function planMerge({
  base,
  taskPaths,
  desired,
  mayDelete,
  found,
  dataFolders,
  replaced = [],
}: MergeInput): MergePlan {
  // The paths at which the project undoes the last merge, as a rollback does. Such a change is applied even in
  // `dataFolders`. Otherwise, one binary file that a task has stored in such a folder would block the rollback.
  const revertedPaths = new Set(
    replaced.flatMap(([path, entry]) => (hasSameContent(desired.get(path), entry ?? undefined) ? path : [])),
  );
  const [nextBase, taskOwned] = [new Map(base), new Set(taskPaths)];
  const [removals, writes, conflicts]: [MergeStep[], MergeStep[], MergeConflict[]] = [[], [], []];
  /** The folders that the volume has after the steps so far. */
  const folders = new Set([...found].flatMap(([path, { kind }]) => (kind === 'folder' ? [path] : [])));
  for (const path of listChangedPaths(base, desired)) {
    const [baseEntry, entry, actual] = [base.get(path), desired.get(path), found.get(path)];
    const matchesActual = (expected: ManifestEntry | undefined): boolean =>
      actual?.kind !== 'other' && hasSameContent(actual, expected);
    const isUpToDate = matchesActual(entry);
    const cause = isUpToDate ? undefined : findConflictCause(path, matchesActual(baseEntry) && !taskPaths.has(path));
    if (cause) {
      if (entry?.kind !== 'folder' || actual) conflicts.push({ path, cause });
      if (!entry && cause !== 'data') nextBase.delete(path); // it now belongs to the task
      continue;
    }
    if (entry) nextBase.set(path, entry);
    else nextBase.delete(path);
    if (isUpToDate && isLeaf(entry) && !hasSameContent(baseEntry, entry)) taskOwned.add(path);
    if (actual && !isUpToDate && (!entry || entry.kind === 'folder' || actual.kind === 'folder'))
      removals.unshift({ do: 'remove', path });
    if (entry && !isUpToDate) writes.push({ do: 'put', path, entry });
    else if (entry && entry.kind !== 'link' && hasSameContent(baseEntry, entry) && !taskOwned.has(path))
      writes.push({ do: 'chmod', path, mode: entry.mode });
    if (entry?.kind === 'folder') folders.add(path);
  }
  const prunedBase = withoutOrphans(nextBase);
  const keptTaskPaths = [...taskOwned].filter((path) => isLeaf(prunedBase.get(path)));
  return { steps: [...removals, ...writes], conflicts, base: prunedBase, taskPaths: new Set(keptTaskPaths) };

  /**
   * Returns why a change cannot be applied: a task has `written` or `deleted` the path or its folder, the folder holds
   * a program's `data`, or the change would be an `irreversible` deletion.
   */
  function findConflictCause(path: string, isUntouched: boolean): MergeConflict['cause'] | undefined {
    const [entry, actual] = [desired.get(path), found.get(path)];
    if (!isUntouched) return actual ? 'written' : 'deleted';
    if (!revertedPaths.has(path) && dataFolders.some((folder) => isInsideFolder(path, folder))) return 'data';
    if (!mayDelete && actual && (entry ? entry.kind !== actual.kind : actual.kind !== 'folder')) return 'irreversible';
    if (entry && !folders.has(getParentPath(path))) return found.has(getParentPath(path)) ? 'written' : 'deleted';
    return undefined;
  }
}

/**
 * Removes entries whose folder is not in the manifest. A conflict may keep an entry whose folder the project has
 * removed. That entry then belongs to the task.
 */
export function withoutOrphans(manifest: FilesetManifest): FilesetManifest {
  const pruned = new Map<string, ManifestEntry>();
  for (const [path, entry] of [...manifest].sort(([a], [b]) => (a < b ? -1 : 1)))
    if (path === '' || pruned.get(getParentPath(path))?.kind === 'folder') pruned.set(path, entry);
  return pruned;
}
