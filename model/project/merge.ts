/**
 * The three-way merge of a project's files into a volume that tasks may have written to. As with dpkg's conffiles, an
 * edit arrives where the volume still has what the project last put there. What a task has written stays. Pure.
 */
import type { MergeConflict } from '../../proto/gen/swarm/v1/MergeConflict.js';
import { changedPaths, isInside, parentOf, sameContent, type Entry, type Manifest } from './manifest.js';

/** `other`: a socket, a pipe or a device. */
export type Found = Entry | { kind: 'other' };

export interface MergeInput {
  /** What the project has last put at each path of the volume. */
  base: Manifest;
  wanted: Manifest;
  /** What the volume has at `pathsToRead`. */
  found: ReadonlyMap<string, Found>;
  /** Those of `binaryFolders` in which tasks have written a binary file. */
  dataFolders: readonly string[];
}

/** `put` replaces what is there. `remove` leaves a folder that is not empty. */
export type MergeStep = { path: string } & (
  | { do: 'remove' }
  | { do: 'put'; entry: Entry }
  | { do: 'chmod'; mode: number }
);

export interface Merge {
  /** In the order in which they must be carried out. */
  steps: MergeStep[];
  conflicts: MergeConflict[];
  /** The next base. A path with a conflict keeps its entry, so the edit arrives once the conflict is resolved. */
  base: Manifest;
}

/** Returns the changed paths, and the folders that lead to them. */
export function pathsToRead(base: Manifest, wanted: Manifest): string[] {
  const paths = new Set(changedPaths(base, wanted));
  for (const path of paths) paths.add(parentOf(path));
  return [...paths].sort();
}

/**
 * Returns the folders in which the project has changed a binary file. If tasks have done so too, a program keeps its
 * state there, and the files of two such states must never be mixed.
 */
export function binaryFolders(base: Manifest, wanted: Manifest): string[] {
  const isBinary = (entry: Entry | undefined): boolean => entry?.kind === 'file' && entry.isBinary;
  const binary = changedPaths(base, wanted).filter((path) => isBinary(base.get(path)) || isBinary(wanted.get(path)));
  return [...new Set(binary.map(parentOf))];
}

export function planMerge({ base, wanted, found, dataFolders }: MergeInput): Merge {
  const next = new Map(base);
  const [removals, writes, conflicts]: [MergeStep[], MergeStep[], MergeConflict[]] = [[], [], []];
  /** The folders that the volume has after the steps so far. */
  const folders = new Set([...found].flatMap(([path, { kind }]) => (kind === 'folder' ? [path] : [])));
  for (const path of changedPaths(base, wanted)) {
    const [old, entry, present] = [base.get(path), wanted.get(path), found.get(path)];
    const has = (one: Entry | undefined): boolean => present?.kind !== 'other' && sameContent(present, one);
    const isDone = has(entry);
    const cause = isDone ? undefined : causeOf(path, has(old));
    if (cause) {
      if (entry?.kind !== 'folder' || present) conflicts.push({ path, cause });
      if (!entry && cause === 'written') next.delete(path); // it is the task's from now on
      continue;
    }
    if (entry) next.set(path, entry);
    else next.delete(path);
    if (present && !isDone && (!entry || entry.kind === 'folder' || present.kind === 'folder'))
      removals.unshift({ do: 'remove', path });
    if (entry && !isDone) writes.push({ do: 'put', path, entry });
    else if (entry && entry.kind !== 'link' && sameContent(old, entry))
      writes.push({ do: 'chmod', path, mode: entry.mode });
    if (entry?.kind === 'folder') folders.add(path);
  }
  return { steps: [...removals, ...writes], conflicts, base: withoutOrphans(next) };

  function causeOf(path: string, isUntouched: boolean): MergeConflict['cause'] | undefined {
    const [entry, present] = [wanted.get(path), found.get(path)];
    if (!isUntouched) return present ? 'written' : 'deleted';
    if (dataFolders.some((folder) => isInside(path, folder))) return 'data';
    if (entry && !folders.has(parentOf(path))) return found.has(parentOf(path)) ? 'written' : 'deleted';
    return undefined;
  }
}

/** A conflict may keep an entry whose folder the project has given up. It is the task's from then on. */
function withoutOrphans(manifest: Manifest): Manifest {
  const whole = new Map<string, Entry>();
  for (const [path, entry] of [...manifest].sort(([a], [b]) => (a < b ? -1 : 1)))
    if (path === '' || whole.get(parentOf(path))?.kind === 'folder') whole.set(path, entry);
  return whole;
}
