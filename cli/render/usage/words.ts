/** Formats the amounts and times of the resource usage history, and defines the chart style of each measure. */
import { parseTime, rfc3339, type Millis } from '../../../lib/clock.js';
import { counted, formatBytes } from '../../../lib/format.js';
import { offsetText, type Zone } from '../../../lib/time-zone.js';
import type { KeptMeasure, Usage } from '../../../model/usage/history.js';

export interface Style {
  title: string;
  show: (value: number) => string;
  /** A chart's scale reaches at least this high, so that noise does not look like load. */
  least: number;
  /** The chart's height, in lines. */
  rows: number;
}

const digits = (value: number): string => value.toFixed(value > 0 && value < 9.95 ? 1 : 0);

/** Uses at most three digits, so that the text fits beside a chart. */
const size = (bytes: number): string =>
  formatBytes(bytes, {
    round: (value, unit) => (unit === 'B' ? value.toFixed(0) : digits(value)),
    space: '',
    nextFrom: 999.5,
  });

/** Keeps one significant digit, so that one request per minute is not shown as 0. */
const perSecond = (count: number): string => `${count > 0 && count < 0.095 ? count.toPrecision(1) : digits(count)}/s`;

const time = (seconds: number): string => (seconds < 0.9995 ? `${digits(seconds * 1000)}ms` : `${digits(seconds)}s`);

const rate = (title: string): Style => ({ title, show: (bytes) => `${size(bytes)}/s`, least: 1024, rows: 3 });

export const STYLES: Readonly<Record<KeptMeasure, Style>> = {
  cpu: { title: 'CPU', show: (cpus) => `${digits(cpus * 100)}%`, least: 0.01, rows: 6 },
  memory: { title: 'Memory', show: size, least: 1024, rows: 6 },
  received: rate('Network in'),
  sent: rate('Network out'),
  read: rate('Disk reads'),
  written: rate('Disk writes'),
  disk: { title: 'Fullest disk', show: size, least: 1024, rows: 3 },
  requests: { title: 'Requests', show: perSecond, least: 0.1, rows: 6 },
  errors: { title: 'Errors (500 to 599)', show: perSecond, least: 0.1, rows: 3 },
  latency: { title: 'Time to answer', show: time, least: 0.01, rows: 3 },
};

/** Returns the start time of a data point. */
export const timeOf = ({ start, step_seconds }: Usage, point: number): Millis =>
  parseTime(start) + point * step_seconds * 1000;

/** Returns a time such as "2026-01-31 22:00" in a time zone. */
export const localTime = (at: Millis, zone: Zone): string =>
  rfc3339(at + zone(at))
    .slice(0, 16)
    .replace('T', ' ');

export function spanInWords(usage: Usage, zone: Zone): string {
  const [from, to] = [timeOf(usage, 0), timeOf(usage, usage.points)];
  return `${localTime(from, zone)} to ${localTime(to, zone)} UTC${offsetText(zone(to))}, in steps of ${stepInWords(usage.step_seconds / 60)}`;
}

function stepInWords(minutes: number): string {
  const [count, unit] =
    minutes % 1440 === 0 ? [minutes / 1440, 'day'] : minutes % 60 === 0 ? [minutes / 60, 'hour'] : [minutes, 'minute'];
  return counted(count, unit);
}

export const HOLE = '·';
/** Bars from one eighth of a line's height to its full height. */
export const BARS = [...'▁▂▃▄▅▆▇█'];

export const highest = (values: readonly number[]): number =>
  values.reduce((most, value) => (value > most ? value : most), 0);
