/** Decides what a pass must do to make a private copy equal to its volume. Pure. */
import type { Millis } from '../../lib/clock.js';
import type { TreePath } from '../volumes/tree.js';
import { getChangeTime, isSameVersion, type ListedEntry, type TreeListing } from './listing.js';

/**
 * - `settled`: the copy has this version, and each further write will change the ctime.
 * - `unsettled`: the copy had this version, but the content may have changed without the ctime.
 * - `incomplete`: a pass has begun to write or remove it.
 */
export type CopyState = 'settled' | 'unsettled' | 'incomplete';

/** What a private copy contains, as entries of the volume. */
export type CopyRecord = Map<TreePath, { entry: ListedEntry; state: CopyState }>;

/** The inodes that the writers used just before a listing. */
export interface OpenFiles {
  /** When they were looked up, by the clock that also stamps files. */
  at: Millis;
  open: ReadonlySet<string>;
  /** Shared, writable mappings. */
  mapped: ReadonlySet<string>;
}

export interface PassPlan {
  /** Removed first, recursively. */
  removed: TreePath[];
  /** Updated in place, or created, by writing the blocks that differ. */
  patched: TreePath[];
  /** Replaced by reflinks. */
  cloned: TreePath[];
  /** Unsettled files without a visible change. They are patched too, which usually writes nothing. */
  compared: TreePath[];
  /** All else, including the folders whose mtime the pass will change. */
  archived: TreePath[];
}

/** For a smaller file, a comparison saves less time than it takes to open it. */
const LARGE_FILE_BYTES = 2 ** 20;
/** File times come from a clock that advances every 10 ms at worst. */
const TICK_MARGIN: Millis = 50;
/** For file systems that store whole seconds. */
const SECONDS_MARGIN: Millis = 2_000;
/** A write sets the ctime when it begins. Its data lands later, especially with asynchronous I/O on a busy disk. */
const WRITE_MARGIN: Millis = 60_000;

export function isSettled(entry: ListedEntry, { at, open, mapped }: OpenFiles): boolean {
  if (entry.kind === 'folder') return true;
  // Only the first write to a mapped page changes the ctime.
  if (mapped.has(entry.inode)) return false;
  const clockMargin = /\.0*$/.test(entry.ctime) ? SECONDS_MARGIN : TICK_MARGIN;
  return getChangeTime(entry) < at - (open.has(entry.inode) ? WRITE_MARGIN : clockMargin);
}

/** Only tar keeps hard links. */
const isPlainFile = ({ kind, links }: ListedEntry): boolean => kind === 'file' && links === 1;

/** Returns the files that the next pass must read, and that take at most half their size on the disk. */
export function listSparseCandidates(record: CopyRecord, listing: TreeListing): TreePath[] {
  const paths: TreePath[] = [];
  for (const [path, entry] of listing) {
    if (!isPlainFile(entry) || entry.size - entry.bytes < Math.max(entry.bytes, LARGE_FILE_BYTES)) continue;
    const copied = record.get(path);
    if (copied?.state !== 'settled' || !isSameVersion(copied.entry, entry)) paths.push(path);
  }
  return paths;
}

export interface PlanOptions {
  canClone: boolean;
  isLive: boolean;
  /** The files that are mostly holes. Only tar skips those without reading them. */
  sparse: ReadonlySet<TreePath>;
}

export function planPass(
  record: CopyRecord,
  listing: TreeListing,
  { canClone, isLive, sparse }: PlanOptions,
): PassPlan {
  const isPatchable = (path: TreePath, entry: ListedEntry): boolean => isPlainFile(entry) && !sparse.has(path);
  const plan: PassPlan = { removed: [], patched: [], cloned: [], compared: [], archived: [] };
  const changed = new Set<TreePath>();
  const changedInodes = new Set<string>();
  for (const path of record.keys()) if (!listing.has(path)) plan.removed.push(path);
  for (const [path, entry] of listing) {
    const copied = record.get(path);
    const isSame = copied !== undefined && copied.state !== 'incomplete' && isSameVersion(copied.entry, entry);
    if (isSame && copied.state === 'settled') continue;
    // A reflink is quicker, but only a comparison can show that a round needs no freeze.
    if (isSame && isPatchable(path, entry) && (isLive || !canClone)) plan.compared.push(path);
    else changed.add(path);
    if (entry.links > 1) changedInodes.add(entry.inode);
  }
  // An archive can only link the names that it contains.
  if (changedInodes.size > 0) for (const [path, { inode }] of listing) if (changedInodes.has(inode)) changed.add(path);

  const archived = new Set<TreePath>();
  for (const [path, entry] of changed.size > 0 ? listing : []) {
    if (!changed.has(path)) continue;
    const isLarge = isPatchable(path, entry) && entry.size >= LARGE_FILE_BYTES;
    if (isLarge) plan[canClone ? 'cloned' : 'patched'].push(path);
    else archived.add(path);
    const before = record.get(path)?.entry;
    const isUpdatedInPlace =
      entry.kind === 'folder'
        ? before?.kind === 'folder'
        : isLarge && !canClone && before?.kind === 'file' && before.links === 1 && before.inode === entry.inode;
    if (before && !isUpdatedInPlace) plan.removed.push(path);
  }
  for (const path of [...changed, ...plan.removed]) archived.add(getParent(path));
  if (archived.size > 0) for (const path of listing.keys()) if (archived.has(path)) plan.archived.push(path);
  return plan;
}

const getParent = (path: TreePath): TreePath => path.slice(0, Math.max(path.lastIndexOf('/'), 1));

/** The paths that get another version. */
export const listWritten = ({ patched, cloned, archived }: PassPlan): TreePath[] => [
  ...patched,
  ...cloned,
  ...archived,
];
