/** Converts timeline events to marks on a time axis, and clusters the marks that would overlap. Pure. */
import type { Millis } from '../../../lib/clock.js';
import type { Happening, Kind } from '../../protocol/timeline.js';
import type { Period } from './period.js';

/** `to` is Infinity for an event that has not ended. */
export interface Mark extends Period {
  id: string;
  /** The timeline event that the mark stands for. */
  happening: Happening;
  /** The ids of the timeline rows that show the event: its own row or that of its deploy, and the row of its end. */
  rows: string[];
}

/**
 * `events` must be ordered newest first. Failures within a deploy get their own marks. An event that begins a
 * condition, such as a node being down, and the event that ends it become one mark.
 */
export function marksOf(happenings: readonly Happening[]): Mark[] {
  const marks: Mark[] = [];
  const open = new Map<string, Mark>();
  for (const row of happenings.toReversed()) {
    for (const happening of [row, ...row.parts.filter(({ kind }) => kind !== row.kind)]) {
      const { id, time, until, edge } = happening;
      const begun = edge?.is === 'end' ? open.get(edge.of) : undefined;
      if (edge && begun) {
        begun.to = time;
        begun.rows.push(row.id);
        open.delete(edge.of);
        continue;
      }
      const mark = { id, happening, rows: [row.id], from: time, to: edge?.is === 'begin' ? Infinity : until };
      if (edge?.is === 'begin') open.set(edge.of, mark);
      marks.push(mark);
    }
  }
  return marks;
}

/** Marks that would overlap on the screen. */
export interface Cluster extends Period {
  /** Failures first, then the newest. */
  marks: [Mark, ...Mark[]];
}

const MARK_PIXELS = 12;

/**
 * Clusters the marks that begin within a few pixels of each other, so the number of clusters is bounded by the width. A
 * long mark does not absorb the marks that begin during it.
 */
export function clustersOf(marks: readonly Mark[], period: Period, width: number): Cluster[] {
  const near = (MARK_PIXELS * (period.to - period.from)) / Math.max(1, width);
  const clusters: Cluster[] = [];
  // The period advances in steps, so the newest marks may be slightly past its end.
  const shown = marks.filter(({ from, to }) => to >= period.from && from <= period.to + near);
  for (const mark of shown.sort((a, b) => a.from - b.from)) {
    const [from, to] = [Math.max(mark.from, period.from), Math.max(mark.from, Math.min(mark.to, period.to))];
    const last = clusters.at(-1);
    if (last && from - last.from < near) {
      last.marks.push(mark);
      last.to = Math.max(last.to, to);
    } else clusters.push({ from, to, marks: [mark] });
  }
  const isBad = ({ happening }: Mark): number => Number(happening.tone === 'bad');
  for (const { marks: joined } of clusters) joined.sort((a, b) => isBad(b) - isBad(a) || b.from - a.from);
  return clusters;
}

/** Returns the cluster that begins under the pointer, or else a cluster that spans the pointer's time. */
export function nearest(
  clusters: readonly Cluster[],
  { at, pixel }: { at: Millis; pixel: Millis },
): Cluster | undefined {
  const distance = ({ from }: Cluster): number => Math.abs(from - at);
  const [closest] = clusters.toSorted((a, b) => distance(a) - distance(b));
  if (closest && distance(closest) <= MARK_PIXELS * pixel) return closest;
  return clusters.findLast(({ from, to }) => from <= at && at <= to);
}

/** Returns the marks of one kind, each reduced to its start time. */
export const momentsOf = (marks: readonly Mark[], kind: Kind): Mark[] =>
  marks.filter(({ happening }) => happening.kind === kind).map((mark) => ({ ...mark, to: mark.from }));
