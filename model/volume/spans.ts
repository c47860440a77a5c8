/**
 * Computes the time spans to which a database can be restored (point-in-time recovery), from its base backups and the
 * parts of its WAL archive. A chain is one unbroken WAL history. Pure.
 */
import { parseTime, rfc3339, SECOND } from '../../lib/clock.js';
import type { ArchiveStatus } from '../../proto/types.js';
import { partsFor } from './archive.js';
import type { ArchivePart } from './calls/archive.js';
import type { Base, StoredBackup } from './calls/backup.js';
import { furtherOf } from './wal.js';

/** Both times are in RFC 3339, and inclusive. */
export interface Span {
  from: string;
  until: string;
}

/** Drops the fractional seconds of an RFC 3339 time. */
export const toSecond = (time: string): string => time.replace(/\.\d+/, '');

/** Rounds an RFC 3339 time up to a whole second. */
export const nextSecond = (time: string): string => toSecond(rfc3339(Math.ceil(parseTime(time) / SECOND) * SECOND));

/** Either time may be "". */
export const later = (a: string, b: string): string => (a === '' || parseTime(b) > parseTime(a) ? b : a);
export const earlier = (a: string, b: string): string => (a === '' || parseTime(b) < parseTime(a) ? b : a);

/** `parts` is the whole archive, oldest first. Without archived WAL, the span is a single moment. */
export const spanOf = (base: Base, parts: readonly ArchivePart[]): Span => ({
  from: base.ended,
  until: later(base.ended, archivedUntil(base, parts)),
});

/** Returns the time up to which the parts after a base backup contain all commits, or "". */
export function archivedUntil(base: Base, parts: readonly ArchivePart[]): string {
  const end = partsFor(base, parts).at(-1)?.last ?? '';
  // A part that a later part repeats may still have a later `until`.
  const reached = parts.filter(({ chain, last }) => chain === base.chain && last <= end);
  return reached.map(({ until }) => until).reduce(later, '');
}

/** Returns the spans of the good base backups, oldest first. Overlapping spans are merged. */
export function spansOf(backups: readonly StoredBackup[], parts: readonly ArchivePart[]): Span[] {
  const spans: Span[] = [];
  for (const { base, suspect } of backups) {
    if (!base || suspect) continue;
    const [last, span] = [spans.at(-1), spanOf(base, parts)];
    if (last && parseTime(span.from) <= parseTime(last.until)) last.until = later(last.until, span.until);
    else spans.push(span);
  }
  return spans;
}

export const covers = ({ from, until }: Span, at: string): boolean =>
  parseTime(from) <= parseTime(at) && parseTime(at) <= parseTime(until);

/**
 * Extends the last part up to the time in the volume's record. An idle database gets no new parts, so only the record
 * knows that the last part is still up to date.
 */
export function withStoredUntil(parts: readonly ArchivePart[], archive?: ArchiveStatus | null): ArchivePart[] {
  const last = parts.findLast(({ chain }) => chain === archive?.chain);
  const { stored_until: until = '', stored_position: position = '' } = archive ?? {};
  // Copy the position along with the time, since the part that had both may have been removed.
  const extended = (part: ArchivePart): ArchivePart => ({
    ...part,
    until: later(until, part.until),
    position: furtherOf(position, part.position ?? ''),
  });
  return parts.map((part) => (part === last && until !== '' ? extended(part) : part));
}

/** Returns "from A to B, and from C to D". Each time is within its span, so that `--at` accepts it as printed. */
export function spansText(spans: readonly Span[]): string {
  const words = spans.map((span) => {
    const from = nextSecond(span.from);
    return covers(span, from) ? `from ${from} to ${toSecond(span.until)}` : `at ${span.from}`;
  });
  return words.join(', and ');
}
