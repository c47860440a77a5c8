/**
 * Draws one measure of the resource usage history as a text chart, which needs no colours. A "point" is one time step
 * of the history.
 */
import type { Zone } from '../../../lib/time-zone.js';
import type { Usage, UsageLine } from '../../../model/usage/history.js';
import { BARS, highest, HOLE, localTime, timeOf, type Style } from './words.js';

const PEAK = '░';
const LIMIT = '╌';
export const LEGEND = `█ mean   ${PEAK} peak   ${LIMIT} limit   ${HOLE} not measured`;

/** The width of the y-axis labels, such as "999KiB/s". */
const LABEL_WIDTH = 8;
/** A limit above this multiple of the peak is not drawn, since it would flatten the chart. The title still shows it. */
const LIMIT_WITHIN = 5;

/** Returns how many points fit into a chart of this width. */
export const chartPoints = (width: number): number => Math.max(20, width - LABEL_WIDTH - 2);

export function chart(usage: Usage, line: UsageLine, style: Style, { width, zone }: { width: number; zone: Zone }) {
  const { rows, show } = style;
  const reach = Math.max(line.peak, style.least);
  const top = Math.max(reach, highest(line.limits.filter((limit) => limit <= LIMIT_WITHIN * reach)));
  const stretch = Math.max(1, Math.floor(chartPoints(width) / usage.points));
  const drawn = Array.from({ length: rows }, (_, fromTop) => {
    const cells = line.means.map((mean, i) => {
      const heights = [mean, line.peaks[i], line.limits[i]].map((value = NaN) => (value / top) * rows);
      return cell(rows - 1 - fromTop, rows, heights).repeat(stretch);
    });
    const label = fromTop === 0 ? show(top) : fromTop === rows / 2 ? show(top / 2) : '';
    return `${label.padStart(LABEL_WIDTH)} ${label ? '┤' : '│'}${cells.join('')}`;
  });
  return [title(usage, line, style, zone), ...drawn, ...axis(usage, stretch, zone)].map((text) => text.trimEnd());
}

/** `row` counts from the bottom, and the heights are in rows. A measured 0 gets the lowest bar. */
function cell(row: number, rows: number, [mean = NaN, peak = NaN, limit = NaN]: readonly number[]): string {
  if (Number.isNaN(mean)) return HOLE;
  const bar = Math.max(1, Math.round(mean * BARS.length));
  const eighths = Math.min(bar - row * BARS.length, BARS.length);
  if (eighths > 0) return BARS[eighths - 1] ?? HOLE;
  if (Math.round(peak) > row) return PEAK;
  return limit <= rows && Math.ceil(limit) - 1 === row ? LIMIT : ' ';
}

function title(usage: Usage, line: UsageLine, { title: name, show }: Style, zone: Zone): string {
  const when = localTime(timeOf(usage, line.peaks.indexOf(line.peak)), zone).slice('2026-'.length);
  const limit = line.limits.findLast((value) => !Number.isNaN(value));
  const facts = [`mean ${show(line.mean)}`, `peak ${show(line.peak)}${line.peak > 0 ? ` at ${when}` : ''}`];
  return `${name}: ${[...facts, ...(limit === undefined ? [] : [`limit ${show(limit)}`])].join(', ')}`;
}

/** The possible intervals between two ticks of the time axis, in minutes. */
const MARK_EVERY = [1, 2, 5, 10, 15, 30, 60, 120, 180, 240, 360, 720, ...[1, 2, 3, 7, 14].map((days) => days * 1440)];
/** The columns that a tick needs for its label. */
const MARK_WIDTH = 8;

/** A tick is drawn at the point that contains a round time. A tick at midnight shows the date. */
function axis(usage: Usage, stretch: number, zone: Zone): string[] {
  const least = (usage.step_seconds / 60) * (MARK_WIDTH / stretch);
  const every = 60_000 * (MARK_EVERY.find((minutes) => minutes >= least) ?? Math.ceil(least / 1440) * 1440);
  let [marks, times] = ['', ''];
  for (let point = 0; point < usage.points; point++) {
    const at = timeOf(usage, point);
    const local = at + zone(at);
    const round = Math.ceil(local / every) * every;
    const text = localTime(round, () => 0);
    const label = text.endsWith('00:00') ? text.slice(5, 10) : text.slice(11);
    const fits = times.length <= marks.length && marks.length + label.length <= usage.points * stretch;
    const isMarked = fits && round < local + usage.step_seconds * 1000;
    if (isMarked) times = `${times.padEnd(marks.length)}${label} `;
    marks += (isMarked ? '┬' : '─').padEnd(stretch, '─');
  }
  return [`${'0'.padStart(LABEL_WIDTH)} └${marks}`, ' '.repeat(LABEL_WIDTH + 2) + times];
}
