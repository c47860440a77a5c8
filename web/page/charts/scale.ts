/** Computes the y-axis range of a chart, and formats its values. Pure. */
import type { UsageChart, ChartValues } from '../../protocol/timeline.js';
import { formatSize, formatRounded } from '../ui/format.js';

type Unit = UsageChart['unit'];

/**
 * A limit that exceeds the usage by more than this factor is left off the axis, since it would flatten the usage line.
 */
const LIMIT_FACTOR_MAX = 20;
/** The allowed factors for the axis maximum, by base. Half of each is a round number too, for the middle grid line. */
const ROUND_FACTORS = {
  10: [1, 2, 3, 4, 5, 6, 8, 10],
  1024: [1, 2, 3, 4, 6, 8, 12, 16, 24, 32, 48, 64, 96, 128, 192, 256, 384, 512, 768, 1024],
};

interface UnitScale {
  format: (value: number) => string;
  /** The axis reaches at least this value, so that noise does not look like load. */
  minTop: number;
  /** The axis maximum is a round multiple of a power of this base. */
  base: keyof typeof ROUND_FACTORS;
}

const SCALES: Record<Unit, UnitScale> = {
  cpus: { format: formatCpuPercent, minTop: 0.01, base: 10 },
  bytes: { format: (value) => formatSize(Math.round(value)), minTop: 2 ** 20, base: 1024 },
  'bytes/s': { format: (value) => `${formatSize(Math.round(value))}/s`, minTop: 1024, base: 1024 },
  'requests/s': { format: (value) => `${formatRounded(value)}/s`, minTop: 1, base: 10 },
  seconds: {
    format: (value) => (value < 1 ? `${formatRounded(value * 1000)}\u00a0ms` : `${formatRounded(value)}\u00a0s`),
    minTop: 0.01,
    base: 10,
  },
};

/** As in `swarm stats`, 100% is one CPU. */
function formatCpuPercent(cpus: number): string {
  return `${Number((cpus * 100).toFixed(cpus < 0.01 ? 2 : cpus < 0.1 ? 1 : 0))}%`;
}

export const formatAmount = (unit: Unit, value: number): string => SCALES[unit].format(value);

const findMaxValue = (values: ChartValues): number => Math.max(0, ...values.map((value) => value ?? 0));

/** Returns the round value at the top of the y-axis. */
export function computeAxisMax({ unit, lines, limit }: UsageChart): number {
  const { minTop, base } = SCALES[unit];
  const used = Math.max(minTop, ...lines.flatMap(({ means, peaks }) => [findMaxValue(means), findMaxValue(peaks)]));
  const maxLimit = findMaxValue(limit?.values ?? []);
  // Values are rounded to four significant digits, so a limit of 512 MiB may arrive as slightly more.
  const needed = 0.999 * Math.max(used, maxLimit <= LIMIT_FACTOR_MAX * used ? maxLimit : 0);
  const power = base ** Math.floor(Math.log(needed) / Math.log(base));
  return power * (ROUND_FACTORS[base].find((factor) => factor * power >= needed) ?? base);
}

/** Returns a text summary of the chart for screen readers. */
export function describeChart({ title, unit, lines, limit }: UsageChart): string {
  const parts = lines.map(({ name, mean, peak }) =>
    `${name} mean ${formatAmount(unit, mean)}, peak ${formatAmount(unit, peak)}`.trim(),
  );
  const last = limit?.values.findLast((value) => value !== null);
  if (limit && typeof last === 'number') parts.push(`${limit.name} ${formatAmount(unit, last)}`);
  return `${title}: ${parts.join('; ') || 'not measured'}`;
}
