/**
 * Computes the time spans to which a database can be restored (point-in-time recovery), from its base backups and the
 * parts of its WAL archive. A part is one stored batch of WAL segments. It ends with the segment `last`, and has all
 * commits up to the time `until`. A chain is one unbroken WAL history. Pure.
 */
import { parseTime, formatRfc3339, SECOND } from '../../lib/clock.js';
import type { ArchiveStatus } from '../../proto/types.js';
import { listReplayableParts } from './archive.js';
import type { ArchivePart } from './calls/archive.js';
import type { BaseBackup, StoredBackup } from './calls/backup.js';
import { pickFurtherPosition } from './wal.js';

/** Both times are in RFC 3339, and inclusive. */
export interface RestorableSpan {
  from: string;
  until: string;
}

/** Drops the fractional seconds of an RFC 3339 time. */
export const truncateToSecond = (time: string): string => time.replace(/\.\d+/, '');

/** Rounds an RFC 3339 time up to a whole second. */
export const roundUpToSecond = (time: string): string =>
  truncateToSecond(formatRfc3339(Math.ceil(parseTime(time) / SECOND) * SECOND));

/** Either time may be "". */
export const pickLaterTime = (a: string, b: string): string => (a === '' || parseTime(b) > parseTime(a) ? b : a);
export const pickEarlierTime = (a: string, b: string): string => (a === '' || parseTime(b) < parseTime(a) ? b : a);

/** `parts` is the whole archive, oldest first. Without archived WAL, the span is a single moment. */
export const computeRestorableSpan = (base: BaseBackup, parts: readonly ArchivePart[]): RestorableSpan => ({
  from: base.ended,
  until: pickLaterTime(base.ended, computeArchivedUntil(base, parts)),
});

/** Returns the time up to which the parts after a base backup contain all commits, or "". */
export function computeArchivedUntil(base: BaseBackup, parts: readonly ArchivePart[]): string {
  const end = listReplayableParts(base, parts).at(-1)?.last ?? '';
  // Also count the parts whose segments a later part repeats: such a part may still have the later `until`.
  const reached = parts.filter(({ chain, last }) => chain === base.chain && last <= end);
  return reached.map(({ until }) => until).reduce(pickLaterTime, '');
}

/** Returns the spans of the base backups that are not `suspect`, oldest first. Overlapping spans are merged. */
export function listRestorableSpans(backups: readonly StoredBackup[], parts: readonly ArchivePart[]): RestorableSpan[] {
  const spans: RestorableSpan[] = [];
  for (const { base, suspect } of backups) {
    if (!base || suspect) continue;
    const [last, span] = [spans.at(-1), computeRestorableSpan(base, parts)];
    if (last && parseTime(span.from) <= parseTime(last.until)) last.until = pickLaterTime(last.until, span.until);
    else spans.push(span);
  }
  return spans;
}

export const spanCovers = ({ from, until }: RestorableSpan, at: string): boolean =>
  parseTime(from) <= parseTime(at) && parseTime(at) <= parseTime(until);

/**
 * Extends the last part up to the time until which the managers have recorded the archive as complete (`stored_until`).
 * An idle database gets no new parts, so only that record shows that the last part is still up to date.
 */
export function withStoredUntil(parts: readonly ArchivePart[], archive?: ArchiveStatus | null): ArchivePart[] {
  const last = parts.findLast(({ chain }) => chain === archive?.chain);
  const { stored_until: until = '', stored_position: position = '' } = archive ?? {};
  // Copy the recorded WAL position along with the time. Both may come from a later part that has since been removed.
  const extendPart = (part: ArchivePart): ArchivePart => ({
    ...part,
    until: pickLaterTime(until, part.until),
    position: pickFurtherPosition(position, part.position),
  });
  return parts.map((part) => (part === last && until !== '' ? extendPart(part) : part));
}

/**
 * Returns "from A to B, and from C to D". Each time is within its span, so that the `--at` flag of a restore accepts it
 * as printed.
 */
export function formatSpans(spans: readonly RestorableSpan[]): string {
  const phrases = spans.map((span) => {
    const from = roundUpToSecond(span.from);
    return spanCovers(span, from) ? `from ${from} to ${truncateToSecond(span.until)}` : `at ${span.from}`;
  });
  return phrases.join(', and ');
}
