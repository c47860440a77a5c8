/**
 * Renders a table of nodes and services, each with a sparkline, the mean and the peak of its CPU and memory usage. A
 * series is the history of one node or service, and has one `line` of values for each measure. NaN means that nothing
 * was measured.
 */
import type { UsageSeries } from '../../../model/usage/history.js';
import { compareNaturally } from '../../../lib/human.js';
import { escapeToOneLine } from '../escape.js';
import { BARS, computeMax, NO_DATA_SYMBOL, MEASURE_STYLES } from './format.js';

export const SUMMARY_MEASURES = ['cpu', 'memory'] as const;

/** Longer names make the table wider than requested. */
const NAME_WIDTH = 22;
const FIGURE_WIDTH = 7;
const GAP = '  ';

/** Returns how many data points fit into each sparkline of a table of this width. */
export const countSummaryPoints = (width: number): number =>
  Math.max(8, Math.floor((width - NAME_WIDTH) / SUMMARY_MEASURES.length) - GAP.length - 2 * FIGURE_WIDTH);

/**
 * Returns one table for each kind of series, such as nodes or services. A series with more points than `chartWidth` is
 * downsampled to the highest mean of each bucket.
 */
export function renderSummaryTables(allSeries: readonly UsageSeries[], chartWidth: number): string[][] {
  const nameWidth = computeMax(allSeries.flatMap(({ kind, name }) => [kind.length, escapeToOneLine(name).length]));
  const points = computeMax(allSeries.flatMap(({ lines }) => lines.map(({ means }) => means.length)));
  const columns = Math.min(points, chartWidth);
  const formatCells = (chart: string, mean: string, peak: string): string =>
    GAP + chart.padEnd(Math.max(columns, 'MEMORY'.length)) + mean.padStart(FIGURE_WIDTH) + peak.padStart(FIGURE_WIDTH);
  const renderRow = ({ name, lines }: UsageSeries): string =>
    escapeToOneLine(name).padEnd(nameWidth) +
    SUMMARY_MEASURES.map((measure) => {
      const { format, minScale } = MEASURE_STYLES[measure];
      const line = lines.find((candidate) => candidate.measure === measure);
      if (!line) return formatCells(NO_DATA_SYMBOL.repeat(columns), '--', '--');
      return formatCells(
        renderSparkline(downsample(line.means, columns), minScale),
        format(line.mean),
        format(line.peak),
      );
    }).join('');
  const headers = SUMMARY_MEASURES.map((measure) =>
    formatCells(MEASURE_STYLES[measure].title.toUpperCase(), 'MEAN', 'PEAK'),
  );
  return [...Map.groupBy(allSeries, ({ kind }) => kind)].map(([kind, series]) => [
    kind.toUpperCase().padEnd(nameWidth) + headers.join(''),
    ...series.sort((a, b) => compareNaturally(a.name, b.name)).map(renderRow),
  ]);
}

function downsample(values: readonly number[], count: number): number[] {
  const getBucketStart = (i: number): number => Math.floor((i * values.length) / count);
  return Array.from({ length: count }, (_, i) => {
    const bucket = values.slice(getBucketStart(i), getBucketStart(i + 1));
    return bucket.every(Number.isNaN) ? NaN : computeMax(bucket);
  });
}

/** The scale runs from 0 to the highest value, or to `minScale` if that is higher. */
function renderSparkline(values: readonly number[], minScale: number): string {
  const top = Math.max(computeMax(values), minScale);
  return values.map((value) => BARS[Math.round((value / top) * (BARS.length - 1))] ?? NO_DATA_SYMBOL).join('');
}
