/**
 * The three-way merge of a project's files into a volume that tasks may have written to. As with dpkg's conffiles, a
 * changed file is applied only where the volume still has what the project last put there. What a task has written is
 * kept. Pure.
 */
import type { MergeConflict } from '../../proto/gen/swarm/v1/MergeConflict.js';
import { changedPaths, isInside, isLeaf, parentOf, sameContent, type Entry, type Manifest } from './manifest.js';

/** What the volume has at a path. `other` is a socket, a pipe or a device. */
export type Found = Entry | { kind: 'other' };

/** Records which contents of the volume came from the project. */
export interface Provenance {
  /** What the project last had at each path of the volume. */
  base: Manifest;
  /**
   * The files and links of `base` whose content a task wrote first. They belong to the task, although the project has
   * them too.
   */
  taskPaths: ReadonlySet<string>;
}

export interface MergeInput extends Provenance {
  wanted: Manifest;
  /** False if no rollback could bring a deleted file back. */
  mayDelete: boolean;
  /** What the volume has at the paths from `listPathsToRead`. */
  found: ReadonlyMap<string, Found>;
  /** The folders from `listChangedBinaryFolders` in which tasks have written a binary file. */
  dataFolders: readonly string[];
  /** What `base` had before the last merge, at the paths which that merge changed. Null if the path did not exist. */
  replaced?: readonly (readonly [string, Entry | null])[];
}

/** `put` replaces what is there. `remove` skips a folder that is not empty. */
export type MergeStep = { path: string } & (
  | { do: 'remove' }
  | { do: 'put'; entry: Entry }
  | { do: 'chmod'; mode: number }
);

/**
 * In the next `base`, a path with a conflict keeps its old entry, so the change is applied once the conflict is
 * resolved.
 */
export interface Merge extends Provenance {
  /** In the order in which they must be carried out. */
  steps: MergeStep[];
  conflicts: MergeConflict[];
}

/** Returns the changed paths, and the folders that lead to them. */
export function pathsToRead(base: Manifest, wanted: Manifest): string[] {
  const paths = new Set(changedPaths(base, wanted));
  for (const path of paths) paths.add(parentOf(path));
  return [...paths].sort();
}

/**
 * Returns the folders in which the project has changed a binary file. If tasks have also written binary files there,
 * the folder holds a program's state, and files from two different states must never be mixed.
 */
export function binaryFolders(base: Manifest, wanted: Manifest): string[] {
  const isBinary = (entry: Entry | undefined): boolean => entry?.kind === 'file' && entry.isBinary;
  const binary = changedPaths(base, wanted).filter((path) => isBinary(base.get(path)) || isBinary(wanted.get(path)));
  return [...new Set(binary.map(parentOf))];
}

export function planMerge({
  base,
  taskPaths,
  wanted,
  mayDelete,
  found,
  dataFolders,
  replaced = [],
}: MergeInput): Merge {
  // The last merge can always be undone, or one upload would block a rollback.
  const undone = new Set(
    replaced.flatMap(([path, entry]) => (sameContent(wanted.get(path), entry ?? undefined) ? path : [])),
  );
  const [next, ofTasks] = [new Map(base), new Set(taskPaths)];
  const [removals, writes, conflicts]: [MergeStep[], MergeStep[], MergeConflict[]] = [[], [], []];
  /** The folders that the volume has after the steps so far. */
  const folders = new Set([...found].flatMap(([path, { kind }]) => (kind === 'folder' ? [path] : [])));
  for (const path of changedPaths(base, wanted)) {
    const [old, entry, present] = [base.get(path), wanted.get(path), found.get(path)];
    const has = (one: Entry | undefined): boolean => present?.kind !== 'other' && sameContent(present, one);
    const isDone = has(entry);
    const cause = isDone ? undefined : causeOf(path, has(old) && !taskPaths.has(path));
    if (cause) {
      if (entry?.kind !== 'folder' || present) conflicts.push({ path, cause });
      if (!entry && cause !== 'data') next.delete(path); // it now belongs to the task
      continue;
    }
    if (entry) next.set(path, entry);
    else next.delete(path);
    if (isDone && isLeaf(entry) && !sameContent(old, entry)) ofTasks.add(path);
    if (present && !isDone && (!entry || entry.kind === 'folder' || present.kind === 'folder'))
      removals.unshift({ do: 'remove', path });
    if (entry && !isDone) writes.push({ do: 'put', path, entry });
    else if (entry && entry.kind !== 'link' && sameContent(old, entry) && !ofTasks.has(path))
      writes.push({ do: 'chmod', path, mode: entry.mode });
    if (entry?.kind === 'folder') folders.add(path);
  }
  const whole = withoutOrphans(next);
  const kept = [...ofTasks].filter((path) => isLeaf(whole.get(path)));
  return { steps: [...removals, ...writes], conflicts, base: whole, taskPaths: new Set(kept) };

  function causeOf(path: string, isUntouched: boolean): MergeConflict['cause'] | undefined {
    const [entry, present] = [wanted.get(path), found.get(path)];
    if (!isUntouched) return present ? 'written' : 'deleted';
    if (!undone.has(path) && dataFolders.some((folder) => isInside(path, folder))) return 'data';
    if (!mayDelete && present && (entry ? entry.kind !== present.kind : present.kind !== 'folder'))
      return 'irreversible';
    if (entry && !folders.has(parentOf(path))) return found.has(parentOf(path)) ? 'written' : 'deleted';
    return undefined;
  }
}

/**
 * Removes entries whose folder is not in the manifest. A conflict may keep an entry whose folder the project has
 * removed. That entry then belongs to the task.
 */
export function withoutOrphans(manifest: Manifest): Manifest {
  const whole = new Map<string, Entry>();
  for (const [path, entry] of [...manifest].sort(([a], [b]) => (a < b ? -1 : 1)))
    if (path === '' || whole.get(parentOf(path))?.kind === 'folder') whole.set(path, entry);
  return whole;
}
