/** Where the log of a database is stored, and which parts of it a restore needs. Pure. */
import { ARCHIVE_LABEL, STACK_LABEL } from '../labels.js';
import type { ArchivePart } from './calls/archive.js';
import type { Base } from './calls/backup.js';
import type { RepositoryName } from './repository.js';
import { furtherOf, parseFingerprint } from './wal.js';

/** No name of a volume begins with "_". */
const PREFIX = '_archive.';

/** Returns the repository of a volume's log. It has one of its own, so that no lock of a backup holds the log up. */
export const archiveOf = <Name extends RepositoryName>(repository: Name): Name => ({
  ...repository,
  volumeId: `${PREFIX}${repository.volumeId}`,
});

/** Whether these labels are those of a receiver or its secret. They belong to no stack. */
export const isReceiver = (labels: Record<string, string>): boolean =>
  labels[ARCHIVE_LABEL] !== undefined && labels[STACK_LABEL] === undefined;

/** Where containers have the receiver's volume. It has a folder for each chain. */
export const SPOOL = '/archive';
/** The folder of a part with its segments. Files with other names are in each part of their chain. */
export const PART_PATH = `${SPOOL}/wal`;
/** Ends the name of the segment that is still written. */
export const OPEN_SUFFIX = '.partial';

/**
 * Returns the parts of a base backup's chain that reach it or go beyond, in their order, and without those that a later
 * one repeats. `parts`: oldest first.
 */
export function partsSince(base: Pick<Base, 'chain' | 'first'>, parts: readonly ArchivePart[]): ArchivePart[] {
  // A receiver that was replaced may deliver late, so the time of a part decides last.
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

/** Returns those that can be replayed onto it: up to the first hole. Each part begins with the last segment of the one before. */
export function partsFor(base: Pick<Base, 'chain' | 'first'>, parts: readonly ArchivePart[]): ArchivePart[] {
  const all = partsSince(base, parts);
  const hole = all.findIndex(({ first }, at) => first > (all[at - 1]?.last ?? base.first));
  return hole < 0 ? all : all.slice(0, hole);
}

export const lastFingerprint = (parts: readonly Pick<ArchivePart, 'fingerprint'>[]): string =>
  parts.reduce((last, { fingerprint = '' }) => (fingerprint > last ? fingerprint : last), '');

type Reach = Pick<Required<ArchivePart>, 'until' | 'position' | 'fingerprint'>;

/**
 * Returns the tags that say how far a new part reaches. It continues the `stored` ones of its chain, whose tags may be
 * ahead of what the leader has recorded. With lower ones, a restore would prefer an earlier part with less WAL.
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
