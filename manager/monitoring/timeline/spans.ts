/**
 * Operations on ranges ("spans") of raft commits. A manager uses a list of spans (`known`) to record which commits its
 * event history (the timeline) covers. Their ends are positions in the raft log, which sort as text. A span excludes
 * `after` and includes `through`. Each list of spans is sorted, and its spans do not touch. Pure.
 */
import type { TimelineSpan } from '../../../proto/gen/swarm/v1/TimelineSpan.js';

export type CommitSpan = TimelineSpan;

export const spanContains = ({ after, through }: CommitSpan, key: string): boolean => after < key && key <= through;

const isEmpty = ({ after, through }: CommitSpan): boolean => through <= after;
const min = (a: string, b: string): string => (a < b ? a : b);
const max = (a: string, b: string): string => (a > b ? a : b);

/** Returns the parts of `known` that are in `span`. */
export const intersectSpans = (known: readonly CommitSpan[], span: CommitSpan): CommitSpan[] =>
  known
    .map(({ after, through }) => ({ after: max(after, span.after), through: min(through, span.through) }))
    .filter((part) => !isEmpty(part));

/** Returns the parts of `span` that are not known. */
export function findMissingSpans(known: readonly CommitSpan[], span: CommitSpan): CommitSpan[] {
  const parts = intersectSpans(known, span);
  const starts = [span.after, ...parts.map(({ through }) => through)];
  return starts
    .map((after, i) => ({ after, through: parts[i]?.after ?? span.through }))
    .filter((part) => !isEmpty(part));
}

export function addSpan(known: readonly CommitSpan[], span: CommitSpan): CommitSpan[] {
  const before = known.filter(({ through }) => through < span.after);
  const later = known.filter(({ after }) => after > span.through);
  const joined = known
    .slice(before.length, known.length - later.length)
    .reduce((all, next) => ({ after: min(all.after, next.after), through: max(all.through, next.through) }), span);
  return [...before, { after: joined.after, through: joined.through }, ...later];
}

/** Returns what is known after `position`. */
export const trimSpansBefore = (known: readonly CommitSpan[], position: string): CommitSpan[] =>
  intersectSpans(known, { after: position, through: known.at(-1)?.through ?? position });
