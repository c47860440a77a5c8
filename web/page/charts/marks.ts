/** Happenings as marks on an axis. Pure. */
import type { Millis } from '../../../lib/clock.js';
import type { Happening, Kind } from '../../protocol/timeline.js';
import type { Period } from './period.js';

/** `to` is Infinity for something that has not ended. */
export interface Mark extends Period {
  id: string;
  happening: Happening;
  /** The rows that show it: its own or that of its deploy, and that of its end. */
  rows: string[];
}

/**
 * `happenings`: the newest first. The failures within a deploy get marks of their own. A beginning and its end are one
 * mark.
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

/** Marks that would cover each other. */
export interface Cluster extends Period {
  /** What went wrong comes first, and then the newest. */
  marks: [Mark, ...Mark[]];
}

const MARK_PIXELS = 12;

/**
 * Joins the marks that begin within a few pixels, so their number depends on the width alone. A mark that lasts does not
 * take in those that begin meanwhile.
 */
export function clustersOf(marks: readonly Mark[], period: Period, width: number): Cluster[] {
  const near = (MARK_PIXELS * (period.to - period.from)) / Math.max(1, width);
  const clusters: Cluster[] = [];
  // The period moves in steps, so the newest marks may be a little ahead of it.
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

/** Returns the cluster that begins under the pointer, or else one that lasts there. */
export function nearest(
  clusters: readonly Cluster[],
  { at, pixel }: { at: Millis; pixel: Millis },
): Cluster | undefined {
  const distance = ({ from }: Cluster): number => Math.abs(from - at);
  const [closest] = clusters.toSorted((a, b) => distance(a) - distance(b));
  if (closest && distance(closest) <= MARK_PIXELS * pixel) return closest;
  return clusters.findLast(({ from, to }) => from <= at && at <= to);
}

/** Returns the beginnings of the marks of one kind. */
export const momentsOf = (marks: readonly Mark[], kind: Kind): Mark[] =>
  marks.filter(({ happening }) => happening.kind === kind).map((mark) => ({ ...mark, to: mark.from }));
