/**
 * The archive of a database's WAL: where it is stored, and which parts a restore needs. Pure.
 *
 * A receiver service streams the WAL segments into its own volume (the spool). That volume is backed up as restic
 * snapshots, which are called parts. A chain is one unbroken history of the database. A restore replays the parts of
 * one chain onto a base backup.
 *
 * `first` and `last` are segment names, which sort in the order of writing. A part has all commits up to the time
 * `until` and the WAL `position`. Its `fingerprint` is a checksum of the WAL near its end, and fingerprints sort by
 * their WAL position.
 */
import { ARCHIVE_LABEL, STACK_LABEL } from '../labels.js';
import type { ArchivePart } from './calls/archive.js';
import type { BaseBackup } from './calls/backup.js';
import type { RepositoryName } from './repository.js';
import { pickFurtherPosition, parseFingerprint } from './wal.js';

/** Cannot collide with a volume, since no volume name begins with "_". */
const REPOSITORY_PREFIX = '_archive.';

/**
 * Returns the restic repository for a volume's WAL. It is separate from that of the volume's backups, so that the lock
 * of a backup never delays archiving.
 */
export const toArchiveRepository = <Name extends RepositoryName>(repository: Name): Name => ({
  ...repository,
  volumeId: `${REPOSITORY_PREFIX}${repository.volumeId}`,
});

/** Whether these are the labels of a WAL receiver's service or secret, which belong to no stack. */
export const isWalReceiver = (labels: Record<string, string>): boolean =>
  labels[ARCHIVE_LABEL] !== undefined && labels[STACK_LABEL] === undefined;

/** Where containers mount the receiver's volume, which has one folder for each chain. */
export const SPOOL_PATH = '/archive';
/**
 * The folder in a part that contains the segments. Files in it that are not segments are stored again in each part of
 * their chain.
 */
export const PART_PATH = `${SPOOL_PATH}/wal`;
/** The suffix of the segment that is still being written. */
export const OPEN_SEGMENT_SUFFIX = '.partial';

/**
 * Returns the parts of the base backup's chain that contain its first segment or later ones, in order. Leaves out parts
 * that a later part repeats. `parts` must be sorted oldest first.
 */
export function listPartsSinceBase(
  base: Pick<BaseBackup, 'chain' | 'first'>,
  parts: readonly ArchivePart[],
): ArchivePart[] {
  // A replaced receiver may deliver late, so the time at which a part was stored only breaks ties.
  const toSortKey = ({ last, until, fingerprint }: ArchivePart): string => `${last} ${until} ${fingerprint}`;
  const candidates = parts
    .filter(({ chain, last }) => chain === base.chain && last >= base.first)
    .sort((a, b) => Number(toSortKey(a) > toSortKey(b)) - Number(toSortKey(a) < toSortKey(b)));
  const needed: ArchivePart[] = [];
  for (const part of candidates.reverse()) {
    const earliestSegment = needed.at(-1)?.first;
    if (earliestSegment === undefined || part.first < earliestSegment) needed.push(part);
  }
  return needed.reverse();
}

/**
 * Returns the parts that can be replayed onto the base backup: those before the first gap. Without a gap, each part
 * begins with the last segment of the previous part.
 */
export function listReplayableParts(
  base: Pick<BaseBackup, 'chain' | 'first'>,
  parts: readonly ArchivePart[],
): ArchivePart[] {
  const all = listPartsSinceBase(base, parts);
  const gapIndex = all.findIndex(({ first }, index) => first > (all[index - 1]?.last ?? base.first));
  return gapIndex < 0 ? all : all.slice(0, gapIndex);
}

export const getLastFingerprint = (parts: readonly Pick<ArchivePart, 'fingerprint'>[]): string =>
  parts.reduce((last, { fingerprint }) => (fingerprint > last ? fingerprint : last), '');

type PartExtent = Pick<ArchivePart, 'until' | 'position' | 'fingerprint'>;

/**
 * Returns the snapshot tags that say how far the WAL of a new part reaches. The new part continues the `stored` parts
 * of its chain. The tags of those parts may be ahead of what the leader has recorded, so the new part's tags are raised
 * to at least theirs. Otherwise a restore would prefer an earlier part with less WAL.
 */
export function computePartExtent(
  part: PartExtent & Pick<ArchivePart, 'first'>,
  stored: readonly ArchivePart[],
): PartExtent {
  const lastFingerprint = getLastFingerprint(stored);
  const isLastFingerprintInPart = (parseFingerprint(lastFingerprint)?.segment ?? '') >= part.first;
  const all = [part, ...stored.filter(({ fingerprint }) => isLastFingerprintInPart && fingerprint === lastFingerprint)];
  return {
    until: all.reduce((last, { until }) => (until > last ? until : last), ''),
    position: all.map(({ position }) => position).reduce(pickFurtherPosition),
    fingerprint: getLastFingerprint(all),
  };
}
