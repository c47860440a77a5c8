/**
 * Computes and aggregates resource usage. A `Use` has one optional number for each measure: `cpu` in cores, `memory` in
 * bytes, and network and disk traffic in bytes per second.
 */
import type { Millis } from '../../lib/clock.js';
import type { Use } from '../../proto/gen/swarm/v1/Use.js';

export type { Use };

/** How often agents take a sample. */
export const SAMPLE_INTERVAL: Millis = 10_000;
/** Agents keep their samples for this long, and send them again to a new leader. */
export const SAMPLE_RETENTION: Millis = 180_000;
/** The time that agents need to find a new leader, and to resend their samples. */
export const SAMPLE_RESEND_TIME: Millis = 30_000;

export const MEASURES = ['cpu', 'memory', 'received', 'sent', 'read', 'written'] as const satisfies (keyof Use)[];
export type UsageMeasure = (typeof MEASURES)[number];

/**
 * The kernel's counters. They have the fields of `Use`, but as totals since the start of the container or the host:
 * seconds of processor time, and bytes. Only `memory` is a current value.
 */
export type UsageCounters = Use;
export interface CounterReading {
  totals: UsageCounters;
  /** The time of the reading, by a monotonic clock. */
  at: Millis;
}

/** Returns the rates between two readings. A counter that was reset, or that one reading lacks, gives no rate. */
export function computeUsageRates(before: CounterReading | undefined, { totals, at }: CounterReading): Use {
  const use: Use = {};
  for (const measure of MEASURES) {
    const [last, current] = [before?.totals[measure], totals[measure]];
    if (current === undefined) continue;
    if (measure === 'memory') use.memory = current;
    else if (before && last !== undefined && last <= current && before.at < at)
      use[measure] = (1000 * (current - last)) / (at - before.at);
  }
  return use;
}

/** Adds `use` to `sum` in place. A measure stays undefined until some summand has it. */
export function addUsage(sum: Use, use: Use): Use {
  for (const measure of MEASURES) {
    const value = use[measure];
    if (value !== undefined) sum[measure] = (sum[measure] ?? 0) + value;
  }
  return sum;
}

export const sumUsage = (uses: readonly Use[]): Use => uses.reduce(addUsage, {});

/** Returns the mean of each measure, over the samples that have it. */
export const computeMeanUsage = (uses: readonly Use[]): Use =>
  combineUsage(uses, (values) => values.reduce((sum, value) => sum + value) / values.length);

/** Returns the highest value of each measure. */
export const computePeakUsage = (uses: readonly Use[]): Use => combineUsage(uses, (values) => Math.max(...values));

function combineUsage(uses: readonly Use[], combine: (values: number[]) => number): Use {
  const result: Use = {};
  for (const measure of MEASURES) {
    const values = uses.map((use) => use[measure]).filter((value) => value !== undefined);
    if (values.length > 0) result[measure] = combine(values);
  }
  return result;
}
