/** The moments to which base backups and their log can bring a database back. Pure. */
import { parseTime, rfc3339, SECOND } from '../../lib/clock.js';
import type { ArchiveStatus } from '../../proto/types.js';
import { partsFor } from './archive.js';
import type { ArchivePart } from './calls/archive.js';
import type { Base, StoredBackup } from './calls/backup.js';
import { furtherOf } from './wal.js';

/** Both are in RFC 3339, and belong to it. */
export interface Span {
  from: string;
  until: string;
}

/** Drops the fraction of a time in RFC 3339. */
export const toSecond = (time: string): string => time.replace(/\.\d+/, '');

/** Rounds a time in RFC 3339 up. */
export const nextSecond = (time: string): string => toSecond(rfc3339(Math.ceil(parseTime(time) / SECOND) * SECOND));

/** Either may be "". */
export const later = (a: string, b: string): string => (a === '' || parseTime(b) > parseTime(a) ? b : a);
export const earlier = (a: string, b: string): string => (a === '' || parseTime(b) < parseTime(a) ? b : a);

/** `parts`: all of the archive, oldest first. Without a log, the span is one moment. */
export const spanOf = (base: Base, parts: readonly ArchivePart[]): Span => ({
  from: base.ended,
  until: later(base.ended, archivedUntil(base, parts)),
});

/** Returns up to when the parts that follow a base backup have all commits, or "". */
export function archivedUntil(base: Base, parts: readonly ArchivePart[]): string {
  const end = partsFor(base, parts).at(-1)?.last ?? '';
  // A part that a later one repeats may know a later time.
  const reached = parts.filter(({ chain, last }) => chain === base.chain && last <= end);
  return reached.map(({ until }) => until).reduce(later, '');
}

/** Returns the spans of the good base backups, oldest first. Those that overlap are joined. */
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

/** An idle database gets no new parts. Only the volume's record knows that its last one is still complete. */
export function withStoredUntil(parts: readonly ArchivePart[], archive?: ArchiveStatus | null): ArchivePart[] {
  const last = parts.findLast(({ chain }) => chain === archive?.chain);
  const { stored_until: until = '', stored_position: position = '' } = archive ?? {};
  // With the time comes its position, since the part that had both may have been removed.
  const extended = (part: ArchivePart): ArchivePart => ({
    ...part,
    until: later(until, part.until),
    position: furtherOf(position, part.position ?? ''),
  });
  return parts.map((part) => (part === last && until !== '' ? extended(part) : part));
}

/** Returns "from A to B, and from C to D". Each time is within its span, so that `--at` takes it as it is printed. */
export function spansText(spans: readonly Span[]): string {
  const words = spans.map((span) => {
    const from = nextSecond(span.from);
    return covers(span, from) ? `from ${from} to ${toSecond(span.until)}` : `at ${span.from}`;
  });
  return words.join(', and ');
}
