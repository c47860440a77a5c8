/** Computes the y-axis range of a chart, and formats its values. Pure. */
import type { Chart, Values } from '../../protocol/timeline.js';
import { bytesText, rounded } from '../ui/words.js';

type Unit = Chart['unit'];

/**
 * A limit that exceeds the usage by more than this factor is left off the axis, since it would flatten the usage line.
 */
const LIMIT_FACTOR_MAX = 20;
/** The allowed factors for the axis maximum, by base. Half of each is a round number too, for the middle grid line. */
const ROUND = {
  10: [1, 2, 3, 4, 5, 6, 8, 10],
  1024: [1, 2, 3, 4, 6, 8, 12, 16, 24, 32, 48, 64, 96, 128, 192, 256, 384, 512, 768, 1024],
};

interface Scale {
  text: (value: number) => string;
  /** The axis reaches at least this value, so that noise does not look like load. */
  least: number;
  /** The axis maximum is a round multiple of a power of this base. */
  base: keyof typeof ROUND;
}

const SCALES: Record<Unit, Scale> = {
  cpus: { text: percentText, least: 0.01, base: 10 },
  bytes: { text: (value) => bytesText(Math.round(value)), least: 2 ** 20, base: 1024 },
  'bytes/s': { text: (value) => `${bytesText(Math.round(value))}/s`, least: 1024, base: 1024 },
  'requests/s': { text: (value) => `${rounded(value)}/s`, least: 1, base: 10 },
  seconds: {
    text: (value) => (value < 1 ? `${rounded(value * 1000)}\u00a0ms` : `${rounded(value)}\u00a0s`),
    least: 0.01,
    base: 10,
  },
};

/** As in `swarm stats`, 100% is one CPU. */
function percentText(cpus: number): string {
  return `${Number((cpus * 100).toFixed(cpus < 0.01 ? 2 : cpus < 0.1 ? 1 : 0))}%`;
}

export const amountText = (unit: Unit, value: number): string => SCALES[unit].text(value);

const highest = (values: Values): number => Math.max(0, ...values.map((value) => value ?? 0));

/** Returns the round value at the top of the y-axis. */
export function topOf({ unit, lines, limit }: Chart): number {
  const { least, base } = SCALES[unit];
  const used = Math.max(least, ...lines.flatMap(({ means, peaks }) => [highest(means), highest(peaks)]));
  const allowed = highest(limit?.values ?? []);
  // Values are rounded to four significant digits, so a limit of 512 MiB may arrive as slightly more.
  const needed = 0.999 * Math.max(used, allowed <= LIMIT_FACTOR_MAX * used ? allowed : 0);
  const power = base ** Math.floor(Math.log(needed) / Math.log(base));
  return power * (ROUND[base].find((factor) => factor * power >= needed) ?? base);
}

/** Returns a text summary of the chart for screen readers. */
export function summaryOf({ title, unit, lines, limit }: Chart): string {
  const parts = lines.map(({ name, mean, peak }) =>
    `${name} mean ${amountText(unit, mean)}, peak ${amountText(unit, peak)}`.trim(),
  );
  const last = limit?.values.findLast((value) => value !== null);
  if (limit && typeof last === 'number') parts.push(`${limit.name} ${amountText(unit, last)}`);
  return `${title}: ${parts.join('; ') || 'not measured'}`;
}
