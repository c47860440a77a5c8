/**
 * Formats sizes, durations and counts for people. `units.ts` has the exact notation that can be parsed again, and
 * `human.ts` the formats of Docker's lists.
 */
import { DAY, HOUR, MINUTE, SECOND, type Millis } from './clock.js';

/** Returns "node" for 1, and "nodes" for any other count. */
export const plural = (count: number, noun: string, many = `${noun}s`): string => (count === 1 ? noun : many);

/** Returns "1 node" or "3 nodes". */
export const counted = (count: number, noun: string): string => `${count} ${plural(count, noun)}`;

export const twoDecimals = (value: number): string => String(Number(value.toFixed(2)));

interface BytesStyle {
  round?: (value: number, unit: string) => string;
  space?: string;
  /** The value from which the next unit is used. */
  nextFrom?: number;
}

const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

/** Returns "512 MiB" or "1.75 GiB". */
export function formatBytes(bytes: number, style: BytesStyle = {}): string {
  const { round = twoDecimals, space = ' ', nextFrom = 1024 } = style;
  const unitOf = (power: number): string => BYTE_UNITS[power] ?? 'PiB';
  let [value, power] = [bytes, 0];
  for (; Math.abs(value) >= nextFrom && power < BYTE_UNITS.length; power++) value /= 1024;
  return `${round(value, unitOf(power))}${space}${unitOf(power)}`;
}

type SpanUnit = readonly [name: string, length: Millis, from: number];

interface SpanStyle {
  /** Largest first. A span uses the first unit of which it has at least `from`, or else the last unit. */
  units: readonly SpanUnit[];
  join: (count: number, unit: string) => string;
}

const WORDS: SpanStyle = {
  units: [
    ['day', DAY, 2],
    ['hour', HOUR, 2],
    ['minute', MINUTE, 2],
    ['second', SECOND, 0],
  ],
  join: (count, unit) => counted(Math.max(1, count), unit),
};
const SYMBOLS: SpanStyle = {
  units: [
    ['h', HOUR, 2],
    ['min', MINUTE, 2],
    ['s', SECOND, 0],
  ],
  join: (count, unit) => `${count} ${unit}`,
};

/** Returns a span in one unit: "40 seconds", "2 minutes" or "3 days". */
export function formatSpan(span: Millis, { units, join }: SpanStyle = WORDS): string {
  const [unit, length] = units.reduceRight((smaller, each) => (span >= each[1] * each[2] ? each : smaller));
  return join(Math.round(span / length), unit);
}

/** Returns "40 s", "5 min" or "2 h" for a time to wait. Seconds are rounded up. */
export const formatWait = (span: Millis): string => formatSpan(Math.ceil(span / SECOND) * SECOND, SYMBOLS);
