/** The height of a chart, and the words for its values. Pure. */
import type { Chart, Values } from '../../protocol/timeline.js';
import { bytesText } from '../ui/words.js';

type Unit = Chart['unit'];

/** As in `swarm stats`, 100% is one CPU. */
export function amountText(unit: Unit, value: number): string {
  if (unit !== 'cpus') return bytesText(Math.round(value)) + (unit === 'bytes/s' ? '/s' : '');
  return `${Number((value * 100).toFixed(value < 0.01 ? 2 : value < 0.1 ? 1 : 0))}%`;
}

/** A chart reaches at least this high, so that noise does not look like load. */
const LEAST: Record<Unit, number> = { cpus: 0.01, bytes: 2 ** 20, 'bytes/s': 1024 };
/** A limit that is further above the use would press the line flat. */
const LIMIT_FACTOR_MAX = 20;
/** Their halves are round too. */
const ROUND = [1, 2, 3, 4, 5, 6, 8, 10];
const ROUND_BYTES = [1, 2, 3, 4, 6, 8, 12, 16, 24, 32, 48, 64, 96, 128, 192, 256, 384, 512, 768, 1024];

const highest = (values: Values): number => Math.max(0, ...values.map((value) => value ?? 0));

/** Returns the round value at the top of the chart. */
export function topOf({ unit, lines, limit }: Chart): number {
  const used = Math.max(LEAST[unit], ...lines.flatMap(({ means, peaks }) => [highest(means), highest(peaks)]));
  const allowed = highest(limit?.values ?? []);
  // Values have four digits, so a limit of 512 MiB may arrive as a little more.
  const needed = 0.999 * Math.max(used, allowed <= LIMIT_FACTOR_MAX * used ? allowed : 0);
  const [base, factors] = unit === 'cpus' ? [10, ROUND] : [1024, ROUND_BYTES];
  const power = base ** Math.floor(Math.log(needed) / Math.log(base));
  return power * (factors.find((factor) => factor * power >= needed) ?? base);
}

/** Returns the chart in words, for those who do not see it. */
export function summaryOf({ title, unit, lines, limit }: Chart): string {
  const parts = lines.map(({ name, mean, peak }) =>
    `${name} mean ${amountText(unit, mean)}, peak ${amountText(unit, peak)}`.trim(),
  );
  const last = limit?.values.findLast((value) => value !== null);
  if (limit && typeof last === 'number') parts.push(`${limit.name} ${amountText(unit, last)}`);
  return `${title}: ${parts.join('; ') || 'not measured'}`;
}
