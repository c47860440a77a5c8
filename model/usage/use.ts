/** The measures of resource use, and their sums. proto/sample.proto has the units. */
import type { Millis } from '../../lib/clock.js';
import type { Use } from '../../proto/gen/swarm/v1/Use.js';

export type { Use };

/** How often agents measure. */
export const SAMPLE_EVERY: Millis = 10_000;
/** Agents keep their samples for this long, and send them again to a new leader. */
export const SAMPLES_KEPT: Millis = 180_000;
/** Time for agents to find a new leader, and to do that. */
export const SAMPLES_RETURN: Millis = 30_000;

export const MEASURES = ['cpu', 'memory', 'received', 'sent', 'read', 'written'] as const satisfies (keyof Use)[];
export type Measure = (typeof MEASURES)[number];

/**
 * What the kernel counts. It has the fields of `Use`, but as totals since the start of the container or the host:
 * seconds of processor time, and bytes. Only `memory` is a present value.
 */
export type Totals = Use;
export interface Counted {
  totals: Totals;
  /** By a monotonic clock. */
  at: Millis;
}

/** Returns the rates between two readings. A counter that has started again, or that one of them lacks, gives none. */
export function useBetween(before: Counted | undefined, { totals, at }: Counted): Use {
  const use: Use = {};
  for (const measure of MEASURES) {
    const [last, present] = [before?.totals[measure], totals[measure]];
    if (present === undefined) continue;
    if (measure === 'memory') use.memory = present;
    else if (before && last !== undefined && last <= present && before.at < at)
      use[measure] = (1000 * (present - last)) / (at - before.at);
  }
  return use;
}

/** Adds `use` to `sum`. A measure stays unknown until a part of the sum has it. */
export function addUse(sum: Use, use: Use): Use {
  for (const measure of MEASURES) {
    const value = use[measure];
    if (value !== undefined) sum[measure] = (sum[measure] ?? 0) + value;
  }
  return sum;
}

export const sumOf = (uses: readonly Use[]): Use => uses.reduce(addUse, {});

/** Each measure's mean, of the uses that have it. */
export const meanOf = (uses: readonly Use[]): Use =>
  combined(uses, (values) => values.reduce((sum, value) => sum + value) / values.length);

/** Each measure's highest value. */
export const peakOf = (uses: readonly Use[]): Use => combined(uses, (values) => Math.max(...values));

function combined(uses: readonly Use[], combine: (values: number[]) => number): Use {
  const result: Use = {};
  for (const measure of MEASURES) {
    const values = uses.map((use) => use[measure]).filter((value) => value !== undefined);
    if (values.length > 0) result[measure] = combine(values);
  }
  return result;
}
