/**
 * Draws one measure of the resource usage history as a text chart, which needs no colours. A "point" is one time step
 * of the history.
 */
import type { TimeZone } from '../../../lib/time-zone.js';
import type { UsageLine } from '../../../model/usage/history.js';
import type { GetUsageResponse } from '../../../proto/gen/swarm/v1/GetUsageResponse.js';
import { BARS, computeMax, NO_DATA_SYMBOL, formatLocalMinute, getPointTime, type MeasureStyle } from './format.js';

const PEAK_SYMBOL = '░';
const LIMIT_SYMBOL = '╌';
export const LEGEND = `█ mean   ${PEAK_SYMBOL} peak   ${LIMIT_SYMBOL} limit   ${NO_DATA_SYMBOL} not measured`;

/** The width of the y-axis labels, such as "999KiB/s". */
const LABEL_WIDTH = 8;
/** A limit above this multiple of the peak is not drawn, since it would flatten the chart. The title still shows it. */
const LIMIT_FACTOR_MAX = 5;

/** Returns how many points fit into a chart of this width. */
export const countChartPoints = (width: number): number => Math.max(20, width - LABEL_WIDTH - 2);

/**
 * `line` has one measure's mean, peak and limit for each point, with NaN where there is none. `zone` returns the time
 * zone's offset from UTC at an instant.
 */
export function renderChart(
  usage: GetUsageResponse,
  line: UsageLine,
  style: MeasureStyle,
  { width, zone }: { width: number; zone: TimeZone },
) {
  const { rows, format } = style;
  const dataMax = Math.max(line.peak, style.minScale);
  const axisMax = Math.max(dataMax, computeMax(line.limits.filter((limit) => limit <= LIMIT_FACTOR_MAX * dataMax)));
  const columnsPerPoint = Math.max(1, Math.floor(countChartPoints(width) / usage.points));
  const chartRows = Array.from({ length: rows }, (_, fromTop) => {
    const cells = line.means.map((mean, i) => {
      const heights = [mean, line.peaks[i], line.limits[i]].map((value = NaN) => (value / axisMax) * rows);
      return renderCell(rows - 1 - fromTop, rows, heights).repeat(columnsPerPoint);
    });
    const label = fromTop === 0 ? format(axisMax) : fromTop === rows / 2 ? format(axisMax / 2) : '';
    return `${label.padStart(LABEL_WIDTH)} ${label ? '┤' : '│'}${cells.join('')}`;
  });
  return [formatTitle(usage, line, style, zone), ...chartRows, ...renderTimeAxis(usage, columnsPerPoint, zone)].map(
    (text) => text.trimEnd(),
  );
}

/** `row` counts from the bottom, and the heights are in rows. A measured 0 gets the lowest bar. */
function renderCell(row: number, rows: number, [mean = NaN, peak = NaN, limit = NaN]: readonly number[]): string {
  if (Number.isNaN(mean)) return NO_DATA_SYMBOL;
  const bar = Math.max(1, Math.round(mean * BARS.length));
  const eighths = Math.min(bar - row * BARS.length, BARS.length);
  if (eighths > 0) return BARS[eighths - 1] ?? NO_DATA_SYMBOL;
  if (Math.round(peak) > row) return PEAK_SYMBOL;
  return limit <= rows && Math.ceil(limit) - 1 === row ? LIMIT_SYMBOL : ' ';
}

function formatTitle(
  usage: GetUsageResponse,
  line: UsageLine,
  { title: name, format }: MeasureStyle,
  getUtcOffset: TimeZone,
): string {
  const when = formatLocalMinute(getPointTime(usage, line.peaks.indexOf(line.peak)), getUtcOffset).slice(
    '2026-'.length,
  );
  const limit = line.limits.findLast((value) => !Number.isNaN(value));
  const figures = [`mean ${format(line.mean)}`, `peak ${format(line.peak)}${line.peak > 0 ? ` at ${when}` : ''}`];
  return `${name}: ${[...figures, ...(limit === undefined ? [] : [`limit ${format(limit)}`])].join(', ')}`;
}

/** The possible intervals between two ticks of the time axis, in minutes. */
const TICK_INTERVALS = [
  1,
  2,
  5,
  10,
  15,
  30,
  60,
  120,
  180,
  240,
  360,
  720,
  ...[1, 2, 3, 7, 14].map((days) => days * 1440),
];
/** The columns that a tick needs for its label. */
const TICK_WIDTH = 8;

/** A tick is drawn at the point that contains a round time. A tick at midnight shows the date. */
function renderTimeAxis(usage: GetUsageResponse, columnsPerPoint: number, getUtcOffset: TimeZone): string[] {
  const minMinutes = (usage.step_seconds / 60) * (TICK_WIDTH / columnsPerPoint);
  const tickInterval =
    60_000 * (TICK_INTERVALS.find((minutes) => minutes >= minMinutes) ?? Math.ceil(minMinutes / 1440) * 1440);
  let [axisLine, labelLine] = ['', ''];
  for (let point = 0; point < usage.points; point++) {
    const at = getPointTime(usage, point);
    const local = at + getUtcOffset(at);
    const tickTime = Math.ceil(local / tickInterval) * tickInterval;
    const text = formatLocalMinute(tickTime, () => 0);
    const label = text.endsWith('00:00') ? text.slice(5, 10) : text.slice(11);
    const fits =
      labelLine.length <= axisLine.length && axisLine.length + label.length <= usage.points * columnsPerPoint;
    const hasTick = fits && tickTime < local + usage.step_seconds * 1000;
    if (hasTick) labelLine = `${labelLine.padEnd(axisLine.length)}${label} `;
    axisLine += (hasTick ? '┬' : '─').padEnd(columnsPerPoint, '─');
  }
  return [`${'0'.padStart(LABEL_WIDTH)} └${axisLine}`, ' '.repeat(LABEL_WIDTH + 2) + labelLine];
}
