/** Renders a table of nodes and services, each with a sparkline, the mean and the peak of its CPU and memory usage. */
import { groupBy } from '../../../lib/group-by.js';
import type { UsageSeries } from '../../../model/usage/history.js';
import { naturalOrder } from '../../../lib/human.js';
import { onOneLine } from '../visible.js';
import { BARS, highest, HOLE, STYLES } from './words.js';

export const SUMMARY_MEASURES = ['cpu', 'memory'] as const;

/** Longer names make the table wider than requested. */
const NAME_WIDTH = 22;
const FIGURE_WIDTH = 7;
const GAP = '  ';

/** Returns how many data points fit into each sparkline of a table of this width. */
export const summaryPoints = (width: number): number =>
  Math.max(8, Math.floor((width - NAME_WIDTH) / SUMMARY_MEASURES.length) - GAP.length - 2 * FIGURE_WIDTH);

/**
 * Returns one table for each kind of series. A series with more points than `chartWidth` is downsampled to the highest
 * mean of each bucket.
 */
export function summaryTables(all: readonly UsageSeries[], room: number): string[][] {
  const nameWidth = highest(all.flatMap(({ kind, name }) => [kind.length, onOneLine(name).length]));
  const points = highest(all.flatMap(({ lines }) => lines.map(({ means }) => means.length)));
  const columns = Math.min(points, room);
  const cells = (chart: string, mean: string, peak: string): string =>
    GAP + chart.padEnd(Math.max(columns, 'MEMORY'.length)) + mean.padStart(FIGURE_WIDTH) + peak.padStart(FIGURE_WIDTH);
  const row = ({ name, lines }: UsageSeries): string =>
    onOneLine(name).padEnd(nameWidth) +
    SUMMARY_MEASURES.map((measure) => {
      const { show, least } = STYLES[measure];
      const line = lines.find((each) => each.measure === measure);
      if (!line) return cells(HOLE.repeat(columns), '--', '--');
      return cells(sparkline(fewer(line.means, columns), least), show(line.mean), show(line.peak));
    }).join('');
  const headers = SUMMARY_MEASURES.map((measure) => cells(STYLES[measure].title.toUpperCase(), 'MEAN', 'PEAK'));
  return [...groupBy(all, ({ kind }) => kind)].map(([kind, series]) => [
    kind.toUpperCase().padEnd(nameWidth) + headers.join(''),
    ...series.sort((a, b) => naturalOrder(a.name, b.name)).map(row),
  ]);
}

function fewer(values: readonly number[], count: number): number[] {
  const border = (i: number): number => Math.floor((i * values.length) / count);
  return Array.from({ length: count }, (_, i) => {
    const part = values.slice(border(i), border(i + 1));
    return part.every(Number.isNaN) ? NaN : highest(part);
  });
}

/** The scale runs from 0 to the highest value, or to `minScale` if that is higher. */
function sparkline(values: readonly number[], least: number): string {
  const top = Math.max(highest(values), least);
  return values.map((value) => BARS[Math.round((value / top) * (BARS.length - 1))] ?? HOLE).join('');
}
