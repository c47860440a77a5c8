/** Converts events of the timeline to marks on a time axis, and groups the marks that would overlap. Pure. */
import type { Millis } from '../../../lib/clock.js';
import type { TimelineEvent } from '../../protocol/timeline.js';
import type { TimelineEntryKind } from '../../../model/timeline/kinds.js';
import type { AxisPeriod } from './period.js';

/** `to` is Infinity for an event that has not ended. */
export interface TimelineMark extends AxisPeriod {
  id: string;
  /** The timeline event that the mark stands for. */
  event: TimelineEvent;
  /** The ids of the timeline rows that show the event: its own row or that of its deploy, and the row of its end. */
  rows: string[];
}

/**
 * `events` must be ordered newest first. Failures within a deploy (among the sub-events in its `parts`) get their own
 * marks. An event that begins a condition, such as a node being down, and the event that ends it become one mark: both
 * have an `edge`, whose `of` names the condition.
 */
export function buildMarks(events: readonly TimelineEvent[]): TimelineMark[] {
  const marks: TimelineMark[] = [];
  const openMarks = new Map<string, TimelineMark>();
  for (const row of events.toReversed()) {
    for (const event of [row, ...row.parts.filter(({ kind }) => kind !== row.kind)]) {
      const { id, time, until, edge } = event;
      const openMark = edge?.is === 'end' ? openMarks.get(edge.of) : undefined;
      if (edge && openMark) {
        openMark.to = time;
        openMark.rows.push(row.id);
        openMarks.delete(edge.of);
        continue;
      }
      const mark = { id, event, rows: [row.id], from: time, to: edge?.is === 'begin' ? Infinity : until };
      if (edge?.is === 'begin') openMarks.set(edge.of, mark);
      marks.push(mark);
    }
  }
  return marks;
}

/** Marks that would overlap on the screen. */
export interface MarkGroup extends AxisPeriod {
  /** Failures first, then the newest. */
  marks: [TimelineMark, ...TimelineMark[]];
}

const MARK_PIXELS = 12;

/**
 * Groups the marks that begin within a few pixels of each other, so the number of groups is bounded by the width. A
 * long mark does not absorb the marks that begin during it.
 */
export function groupOverlappingMarks(marks: readonly TimelineMark[], period: AxisPeriod, width: number): MarkGroup[] {
  const minDistance = (MARK_PIXELS * (period.to - period.from)) / Math.max(1, width);
  const groups: MarkGroup[] = [];
  // The displayed period advances in steps, so the newest marks may be slightly past its end.
  const visibleMarks = marks.filter(({ from, to }) => to >= period.from && from <= period.to + minDistance);
  for (const mark of visibleMarks.sort((a, b) => a.from - b.from)) {
    const [from, to] = [Math.max(mark.from, period.from), Math.max(mark.from, Math.min(mark.to, period.to))];
    const last = groups.at(-1);
    if (last && from - last.from < minDistance) {
      last.marks.push(mark);
      last.to = Math.max(last.to, to);
    } else groups.push({ from, to, marks: [mark] });
  }
  const isBad = ({ event }: TimelineMark): number => Number(event.tone === 'bad');
  for (const { marks: members } of groups) members.sort((a, b) => isBad(b) - isBad(a) || b.from - a.from);
  return groups;
}

/**
 * Returns the group that begins under the pointer, or else a group that spans the pointer's time. `at` is that time,
 * and `pixel` is the duration that one pixel stands for.
 */
export function findMarkGroupAtPointer(
  groups: readonly MarkGroup[],
  { at, pixel }: { at: Millis; pixel: Millis },
): MarkGroup | undefined {
  const distance = ({ from }: MarkGroup): number => Math.abs(from - at);
  const [closest] = groups.toSorted((a, b) => distance(a) - distance(b));
  if (closest && distance(closest) <= MARK_PIXELS * pixel) return closest;
  return groups.findLast(({ from, to }) => from <= at && at <= to);
}

/** Returns the marks of one kind, each reduced to its start time. */
export const listStartMarks = (marks: readonly TimelineMark[], kind: TimelineEntryKind): TimelineMark[] =>
  marks.filter(({ event }) => event.kind === kind).map((mark) => ({ ...mark, to: mark.from }));
