/**
 * Records the state of a volume's files in a manifest, and computes the difference between two manifests. A volume is
 * moved to another node in passes, and each pass sends only that difference.
 */
import type { Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { TransferChanges } from '../../model/volume/calls/transfer.js';
import { PackedList } from './packed-list.js';
import { isBeforeInTree, TreeDigest, type TreeEntry, type TreePath } from './tree.js';

export interface VolumeManifest {
  items: PackedList;
  digest: string;
  hasHardLinks: boolean;
}

/** One file, folder or other entry of the volume. `path` is relative to the volume's root. */
interface ManifestItem {
  path: TreePath;
  kind: 'file' | 'folder' | 'other';
  /**
   * The file's inode, size and times, which stay the same while it is unchanged. RECENTLY_MODIFIED_STAMP means that the
   * times are too recent to reveal a further change.
   */
  stamp: string;
  bytes: number;
  /** The inode of a file that has several hard links. Otherwise "". */
  link: string;
}

/**
 * The changes that turn a copy of one state into a copy of the next. Both lists have file paths, in the order in which
 * the folder tree is walked.
 */
export interface ManifestDiff extends TransferChanges {
  /** These paths are removed first, recursively. */
  removed: PackedList;
  sent: PackedList;
}

const RECENTLY_MODIFIED_STAMP = '?';
/** Units of `Stats.blocks` (stat(2)). */
const BLOCK_BYTES = 512;

/**
 * Lists the files in a manifest. A file that was changed at or after `recentSince` also counts as changed in the next
 * comparison: file times have a coarse resolution, so a second change may leave the same time. Throws
 * MOVE_TOO_MANY_FILES.
 */
export async function buildVolumeManifest(
  entries: AsyncIterable<TreeEntry>,
  recentSince: Millis,
): Promise<VolumeManifest> {
  const items = new PackedList();
  const digest = new TreeDigest();
  let hasHardLinks = false;
  for await (const entry of entries) {
    const { kind, stamp, bytes, link, path } = toManifestItem(entry, recentSince);
    await items.add(`${kind} ${stamp} ${bytes} ${link} ${path}`);
    if (items.bytes > limits.move_manifest_bytes_max) throw swarmError('MOVE_TOO_MANY_FILES', {});
    digest.add(entry);
    hasHardLinks ||= link !== '';
  }
  return { items, digest: digest.end(), hasHardLinks };
}

function toManifestItem({ path, stats }: TreeEntry, recentSince: Millis): ManifestItem {
  if (!stats.isFile()) return { path, kind: stats.isDirectory() ? 'folder' : 'other', stamp: '', bytes: 0, link: '' };
  const { ino, size, mtimeNs, ctimeNs, ctimeMs, blocks, nlink } = stats;
  return {
    path,
    kind: 'file',
    stamp: ctimeMs < recentSince ? `${ino}:${size}:${mtimeNs}:${ctimeNs}` : RECENTLY_MODIFIED_STAMP,
    bytes: Math.min(Number(size), Number(blocks) * BLOCK_BYTES),
    link: nlink > 1 ? String(ino) : '',
  };
}

/**
 * `previous` is the state that was sent last. Only the last pass also sends folders, symbolic links and special files.
 */
export async function diffVolumeManifests(
  previous: VolumeManifest | undefined,
  current: VolumeManifest,
  isLastPass: boolean,
): Promise<ManifestDiff> {
  // An archive can only hard-link names that it contains. So if one name of a file is sent, all its names are.
  const changedInodes = new Set<string>();
  if (previous && current.hasHardLinks)
    for await (const [before, after] of zipManifests(previous, current))
      if (after?.link && !isSameItem(before, after)) changedInodes.add(after.link);

  const diff = { removed: new PackedList(), sent: new PackedList(), bytes: 0, files: 0, others: 0 };
  const countedInodes = new Set<string>();
  for await (const [before, after] of zipManifests(previous, current)) {
    const isUnchanged = after !== undefined && isSameItem(before, after) && !changedInodes.has(after.link);
    if (before && !isUnchanged) await diff.removed.add(before.path);
    if (!after) continue;
    if (after.kind === 'file' ? !isUnchanged : isLastPass) await diff.sent.add(after.path);
    if (after.kind !== 'file') diff.others++;
    else if (!isUnchanged) {
      diff.files++;
      if (!countedInodes.has(after.link)) diff.bytes += after.bytes;
      if (after.link !== '') countedInodes.add(after.link);
    }
  }
  return diff;
}

const isSameItem = (before: ManifestItem | undefined, after: ManifestItem): boolean =>
  before?.kind === after.kind && before.stamp === after.stamp && after.stamp !== RECENTLY_MODIFIED_STAMP;

/** Yields each path of the two manifests once, with its item in each. */
async function* zipManifests(
  previous: VolumeManifest | undefined,
  current: VolumeManifest,
): AsyncGenerator<[ManifestItem | undefined, ManifestItem | undefined]> {
  const previousItems = readItems(previous);
  const nextPrevious = async (): Promise<ManifestItem | undefined> => (await previousItems.next()).value;
  let before = await nextPrevious();
  for await (const after of readItems(current)) {
    for (
      ;
      before && before.path !== after.path && isBeforeInTree(before.path, after.path);
      before = await nextPrevious()
    )
      yield [before, undefined];
    if (before?.path === after.path) {
      yield [before, after];
      before = await nextPrevious();
    } else yield [undefined, after];
  }
  for (; before; before = await nextPrevious()) yield [before, undefined];
}

async function* readItems(manifest: VolumeManifest | undefined): AsyncGenerator<ManifestItem, undefined> {
  for await (const text of manifest?.items ?? []) {
    const [kind, stamp = '', bytes, link = '', ...path] = text.split(' ');
    yield { kind: kind as ManifestItem['kind'], stamp, bytes: Number(bytes), link, path: path.join(' ') };
  }
}
