/**
 * Formats the amounts and times of the resource usage history, and defines the chart style of each measure (metric),
 * such as CPU or memory.
 */
import { parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { formatCount, formatBytes } from '../../../lib/format.js';
import { formatUtcOffset, type TimeZone } from '../../../lib/time-zone.js';
import type { StoredMeasure } from '../../../model/usage/history.js';
import type { GetUsageResponse } from '../../../proto/gen/swarm/v1/GetUsageResponse.js';

export interface MeasureStyle {
  title: string;
  format: (value: number) => string;
  /** A chart's scale reaches at least this high, so that noise does not look like load. */
  minScale: number;
  /** The chart's height, in lines. */
  rows: number;
}

/**
 * Shows one decimal below 10. Thresholds such as 9.95, here and below, are the values from which rounding reaches the
 * next power of ten.
 */
const formatNumber = (value: number): string => value.toFixed(value > 0 && value < 9.95 ? 1 : 0);

/** Uses at most three digits, so that the text fits beside a chart. */
const formatShortBytes = (bytes: number): string =>
  formatBytes(bytes, {
    round: (value, unit) => (unit === 'B' ? value.toFixed(0) : formatNumber(value)),
    space: '',
    nextFrom: 999.5,
  });

/** Keeps one significant digit, so that one request per minute is not shown as 0. */
const formatPerSecond = (count: number): string =>
  `${count > 0 && count < 0.095 ? count.toPrecision(1) : formatNumber(count)}/s`;

const formatSeconds = (seconds: number): string =>
  seconds < 0.9995 ? `${formatNumber(seconds * 1000)}ms` : `${formatNumber(seconds)}s`;

const createByteRateStyle = (title: string): MeasureStyle => ({
  title,
  format: (bytes) => `${formatShortBytes(bytes)}/s`,
  minScale: 1024,
  rows: 3,
});

export const MEASURE_STYLES: Readonly<Record<StoredMeasure, MeasureStyle>> = {
  cpu: { title: 'CPU', format: (cpus) => `${formatNumber(cpus * 100)}%`, minScale: 0.01, rows: 6 },
  memory: { title: 'Memory', format: formatShortBytes, minScale: 1024, rows: 6 },
  received: createByteRateStyle('Network in'),
  sent: createByteRateStyle('Network out'),
  read: createByteRateStyle('Disk reads'),
  written: createByteRateStyle('Disk writes'),
  disk: { title: 'Fullest disk', format: formatShortBytes, minScale: 1024, rows: 3 },
  requests: { title: 'Requests', format: formatPerSecond, minScale: 0.1, rows: 6 },
  errors: { title: 'Errors (500 to 599)', format: formatPerSecond, minScale: 0.1, rows: 3 },
  latency: { title: 'Time to answer', format: formatSeconds, minScale: 0.01, rows: 3 },
};

/** Returns the start time of a data point. */
export const getPointTime = ({ start, step_seconds }: GetUsageResponse, point: number): Millis =>
  parseTime(start) + point * step_seconds * 1000;

/**
 * Returns a time such as "2026-01-31 22:00" in a time zone. `timeZone` is a function that returns the zone's offset
 * from UTC at an instant.
 */
export const formatLocalMinute = (at: Millis, timeZone: TimeZone): string =>
  formatRfc3339(at + timeZone(at))
    .slice(0, 16)
    .replace('T', ' ');

export function describeUsageRange(usage: GetUsageResponse, timeZone: TimeZone): string {
  const [from, to] = [getPointTime(usage, 0), getPointTime(usage, usage.points)];
  return `${formatLocalMinute(from, timeZone)} to ${formatLocalMinute(to, timeZone)} UTC${formatUtcOffset(timeZone(to))}, in steps of ${formatStep(usage.step_seconds / 60)}`;
}

function formatStep(minutes: number): string {
  const [count, unit] =
    minutes % 1440 === 0 ? [minutes / 1440, 'day'] : minutes % 60 === 0 ? [minutes / 60, 'hour'] : [minutes, 'minute'];
  return formatCount(count, unit);
}

export const NO_DATA_SYMBOL = '·';
/** Bars from one eighth of a line's height to its full height. */
export const BARS = [...'▁▂▃▄▅▆▇█'];

export const computeMax = (values: readonly number[]): number =>
  values.reduce((max, value) => (value > max ? value : max), 0);
