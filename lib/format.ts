/**
 * Formats sizes, durations and counts for people. The results are rounded, and are not meant to be parsed again. "Span"
 * in names means a time span, that is, a duration.
 */
import { DAY, HOUR, MINUTE, SECOND, type Millis } from './clock.js';

/** Returns "node" for 1, and "nodes" for any other count. */
export const pluralize = (count: number, noun: string, pluralForm = `${noun}s`): string =>
  count === 1 ? noun : pluralForm;

/** Returns "1 node" or "3 nodes". */
export const formatCount = (count: number, noun: string): string => `${count} ${pluralize(count, noun)}`;

export const formatTwoDecimals = (value: number): string => String(Number(value.toFixed(2)));

interface BytesStyle {
  round?: (value: number, unit: string) => string;
  space?: string;
  /** The value from which the next unit is used. */
  nextFrom?: number;
}

const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

/** Returns "512 MiB" or "1.75 GiB". */
export function formatBytes(bytes: number, style: BytesStyle = {}): string {
  const { round = formatTwoDecimals, space = ' ', nextFrom = 1024 } = style;
  const getUnit = (power: number): string => BYTE_UNITS[power] ?? 'PiB';
  let [value, power] = [bytes, 0];
  for (; Math.abs(value) >= nextFrom && power < BYTE_UNITS.length; power++) value /= 1024;
  return `${round(value, getUnit(power))}${space}${getUnit(power)}`;
}

/**
 * A unit of time. `from` is the smallest count of it that is shown: with 2, one and a half days are shown as "36
 * hours".
 */
type SpanUnit = readonly [name: string, length: Millis, from: number];

interface SpanStyle {
  /** Largest first. A span uses the first unit of which it has at least `from`, or else the last unit. */
  units: readonly SpanUnit[];
  join: (count: number, unit: string) => string;
}

const LONG_STYLE: SpanStyle = {
  units: [
    ['day', DAY, 2],
    ['hour', HOUR, 2],
    ['minute', MINUTE, 2],
    ['second', SECOND, 0],
  ],
  join: (count, unit) => formatCount(Math.max(1, count), unit),
};
const SHORT_STYLE: SpanStyle = {
  units: [
    ['h', HOUR, 2],
    ['min', MINUTE, 2],
    ['s', SECOND, 0],
  ],
  join: (count, unit) => `${count} ${unit}`,
};

/** Returns a span in one unit: "40 seconds", "2 minutes" or "3 days". */
export function formatSpan(span: Millis, { units, join }: SpanStyle = LONG_STYLE): string {
  const [unit, length] = units.reduceRight((smaller, candidate) =>
    span >= candidate[1] * candidate[2] ? candidate : smaller,
  );
  return join(Math.round(span / length), unit);
}

/** Returns "40 s", "5 min" or "2 h" for a time to wait. Seconds are rounded up. */
export const formatWait = (span: Millis): string => formatSpan(Math.ceil(span / SECOND) * SECOND, SHORT_STYLE);
