/**
 * The archive of a database's write-ahead log (WAL): where it is stored, and which parts a restore needs. Pure.
 *
 * A receiver service streams the WAL segments into a spool volume, which is stored as restic snapshots, called parts. A
 * chain is one unbroken history of the database. A restore replays the parts of one chain onto a base backup.
 */
import { ARCHIVE_LABEL, STACK_LABEL } from '../labels.js';
import type { ArchivePart } from './calls/archive.js';
import type { Base } from './calls/backup.js';
import type { RepositoryName } from './repository.js';
import { furtherOf, parseFingerprint } from './wal.js';

/** Cannot collide with a volume, since no volume name begins with "_". */
const PREFIX = '_archive.';

/** Returns the repository for a volume's WAL. It is separate, so that the lock of a backup never delays archiving. */
export const archiveOf = <Name extends RepositoryName>(repository: Name): Name => ({
  ...repository,
  volumeId: `${PREFIX}${repository.volumeId}`,
});

/** Whether these are the labels of a WAL receiver's service or secret, which belong to no stack. */
export const isReceiver = (labels: Record<string, string>): boolean =>
  labels[ARCHIVE_LABEL] !== undefined && labels[STACK_LABEL] === undefined;

/** Where containers mount the receiver's volume, which has one folder for each chain. */
export const SPOOL = '/archive';
/**
 * The folder in a part that contains the segments. Files that are not segments are repeated in each part of their
 * chain.
 */
export const PART_PATH = `${SPOOL}/wal`;
/** The suffix of the segment that is still being written. */
export const OPEN_SUFFIX = '.partial';

/**
 * Returns the parts of the base backup's chain that contain its first segment or later ones, in order. Leaves out parts
 * that a later part repeats. `parts` must be sorted oldest first.
 */
export function partsSince(base: Pick<Base, 'chain' | 'first'>, parts: readonly ArchivePart[]): ArchivePart[] {
  // A replaced receiver may deliver late, so the time at which a part was stored only breaks ties.
  const rank = ({ last, until, fingerprint = '' }: ArchivePart): string => `${last} ${until} ${fingerprint}`;
  const own = parts
    .filter(({ chain, last }) => chain === base.chain && last >= base.first)
    .sort((a, b) => Number(rank(a) > rank(b)) - Number(rank(a) < rank(b)));
  const needed: ArchivePart[] = [];
  for (const part of own.reverse()) {
    const reached = needed.at(-1)?.first;
    if (reached === undefined || part.first < reached) needed.push(part);
  }
  return needed.reverse();
}

/**
 * Returns the parts that can be replayed onto the base backup: those before the first gap. Without a gap, each part
 * begins with the last segment of the previous part.
 */
export function partsFor(base: Pick<Base, 'chain' | 'first'>, parts: readonly ArchivePart[]): ArchivePart[] {
  const all = partsSince(base, parts);
  const hole = all.findIndex(({ first }, at) => first > (all[at - 1]?.last ?? base.first));
  return hole < 0 ? all : all.slice(0, hole);
}

export const lastFingerprint = (parts: readonly Pick<ArchivePart, 'fingerprint'>[]): string =>
  parts.reduce((last, { fingerprint = '' }) => (fingerprint > last ? fingerprint : last), '');

type Reach = Pick<Required<ArchivePart>, 'until' | 'position' | 'fingerprint'>;

/**
 * Returns the tags that say how far the WAL of a new part reaches. The part continues the `stored` parts of its chain,
 * whose tags may be ahead of what the leader has recorded. With lower tags than theirs, a restore would prefer an
 * earlier part with less WAL.
 */
export function reachOf(part: Reach & Pick<ArchivePart, 'first'>, stored: readonly ArchivePart[]): Reach {
  const end = lastFingerprint(stored);
  const isContained = (parseFingerprint(end)?.segment ?? '') >= part.first;
  const all = [part, ...stored.filter(({ fingerprint }) => isContained && fingerprint === end)];
  return {
    until: all.reduce((last, { until }) => (until > last ? until : last), ''),
    position: all.map(({ position = '' }) => position).reduce(furtherOf),
    fingerprint: lastFingerprint(all),
  };
}
