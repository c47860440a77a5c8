/**
 * Records the state of a volume's files in a manifest, and computes the difference between two manifests. A move copies
 * a volume in passes, and each pass sends only that difference.
 */
import type { Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Changes } from '../../model/volume/calls/transfer.js';
import { PackedList } from './packed-list.js';
import { isBefore, TreeDigest, type Entry, type Path } from './tree.js';

export interface Manifest {
  items: PackedList;
  digest: string;
  hasHardLinks: boolean;
}

interface Item {
  path: Path;
  kind: 'file' | 'folder' | 'other';
  /** Stays the same while the file is unchanged. UNSETTLED means that the file may change without a new stamp. */
  stamp: string;
  bytes: number;
  /** The inode of a file that has several hard links. Otherwise "". */
  link: string;
}

/** The changes that turn a copy of one state into a copy of the next. Both lists are in tree order. */
export interface Difference extends Changes {
  /** These paths are removed first, recursively. */
  removed: PackedList;
  sent: PackedList;
}

const UNSETTLED = '?';
/** Units of `Stats.blocks` (stat(2)). */
const BLOCK_BYTES = 512;

/**
 * A file that has changed after `settledBefore` counts as changed in the next comparison too: file times have a coarse
 * resolution, so a second change may leave the same time. Throws MOVE_TOO_MANY_FILES.
 */
export async function manifestOf(entries: AsyncIterable<Entry>, settled: Millis): Promise<Manifest> {
  const items = new PackedList();
  const digest = new TreeDigest();
  let hasHardLinks = false;
  for await (const entry of entries) {
    const { kind, stamp, bytes, link, path } = itemOf(entry, settled);
    await items.add(`${kind} ${stamp} ${bytes} ${link} ${path}`);
    if (items.bytes > limits.move_manifest_bytes_max) throw swarmError('MOVE_TOO_MANY_FILES', {});
    digest.add(entry);
    hasHardLinks ||= link !== '';
  }
  return { items, digest: digest.end(), hasHardLinks };
}

function itemOf({ path, stats }: Entry, settled: Millis): Item {
  if (!stats.isFile()) return { path, kind: stats.isDirectory() ? 'folder' : 'other', stamp: '', bytes: 0, link: '' };
  const { ino, size, mtimeNs, ctimeNs, ctimeMs, blocks, nlink } = stats;
  return {
    path,
    kind: 'file',
    stamp: ctimeMs < settled ? `${ino}:${size}:${mtimeNs}:${ctimeNs}` : UNSETTLED,
    bytes: Math.min(Number(size), Number(blocks) * BLOCK_BYTES),
    link: nlink > 1 ? String(ino) : '',
  };
}

/**
 * `previous` is the state that was sent last. Only the last pass also sends folders, symbolic links and special files.
 */
export async function differenceOf(old: Manifest | undefined, now: Manifest, last: boolean): Promise<Difference> {
  // An archive can only hard-link names that it contains. So if one name of a file is sent, all its names are.
  const links = new Set<string>();
  if (old && now.hasHardLinks)
    for await (const [before, after] of pairsOf(old, now))
      if (after?.link && !isSame(before, after)) links.add(after.link);

  const found = { removed: new PackedList(), sent: new PackedList(), bytes: 0, files: 0, others: 0 };
  const counted = new Set<string>();
  for await (const [before, after] of pairsOf(old, now)) {
    const stays = after !== undefined && isSame(before, after) && !links.has(after.link);
    if (before && !stays) await found.removed.add(before.path);
    if (!after) continue;
    if (after.kind === 'file' ? !stays : last) await found.sent.add(after.path);
    if (after.kind !== 'file') found.others++;
    else if (!stays) {
      found.files++;
      if (!counted.has(after.link)) found.bytes += after.bytes;
      if (after.link !== '') counted.add(after.link);
    }
  }
  return found;
}

const isSame = (before: Item | undefined, after: Item): boolean =>
  before?.kind === after.kind && before.stamp === after.stamp && after.stamp !== UNSETTLED;

/** Yields each path of the two manifests once, with its item in each. */
async function* pairsOf(
  old: Manifest | undefined,
  now: Manifest,
): AsyncGenerator<[Item | undefined, Item | undefined]> {
  const olds = itemsOf(old);
  const nextOld = async (): Promise<Item | undefined> => (await olds.next()).value;
  let before = await nextOld();
  for await (const after of itemsOf(now)) {
    for (; before && before.path !== after.path && isBefore(before.path, after.path); before = await nextOld())
      yield [before, undefined];
    if (before?.path === after.path) {
      yield [before, after];
      before = await nextOld();
    } else yield [undefined, after];
  }
  for (; before; before = await nextOld()) yield [before, undefined];
}

async function* itemsOf(manifest: Manifest | undefined): AsyncGenerator<Item, undefined> {
  for await (const text of manifest?.items ?? []) {
    const [kind, stamp = '', bytes, link = '', ...path] = text.split(' ');
    yield { kind: kind as Item['kind'], stamp, bytes: Number(bytes), link, path: path.join(' ') };
  }
}
