/** Answers a query from the archive, one block after the other. */
import { nextTurn, rfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { KeptMeasure, Usage, UsageLine, UsageSeries } from '../../../model/usage/history.js';
import type { UsagePlace } from '../../../proto/gen/swarm/v1/UsagePlace.js';
import type { StoreView } from '../../store/types.js';
import type { Archive } from './archive.js';
import { COARSE, FINE, Pace, type Block } from './block.js';
import { Buckets, columnsOf, sumOfPoints } from './point.js';
import { select, stepsOf, type Query, type Steps } from './query.js';

/** Throws HISTORY_UNAVAILABLE, NOT_FOUND, AMBIGUOUS, and the reason of `signal`. */
export async function answer(archive: Archive, view: StoreView, query: Query, signal: AbortSignal): Promise<Usage> {
  const { since, until, measures } = query;
  const [hours, days] = [await archive.places(FINE), await archive.places(COARSE)];
  const stored = new Map<string, string>();
  for (const { start } of within(days, since, until))
    for (const [key, stack] of await archive.names(start)) stored.set(key, stack);
  const selected = select(query, stored, view);

  const fitting = Math.floor(limits.usage_answer_points_max / (selected.length * measures.length));
  const points = Math.max(1, Math.min(query.points, fitting));
  const minutesLack = knowsAny(days, since, hours[0]?.start ?? Infinity);
  const steps = stepsOf({ since, until, points }, minutesLack ? COARSE.step : FINE.step);
  const [tier, places] = steps.step % COARSE.step === 0 ? [COARSE, days] : [FINE, hours];

  const pace = new Pace();
  const wanted = new Set(selected.flatMap(({ keys }) => keys));
  const sums = selected.map((series) => ({ ...series, buckets: new Buckets(steps.count) }));
  for (const { start } of within(places, steps.start, until)) {
    signal.throwIfAborted();
    const block = await archive.read(tier, start, (key) => wanted.has(key));
    for (const { keys, buckets } of sums) {
      addBlock(buckets, block, keys, steps, until);
      if (pace.isDue(keys.length * block.steps)) await nextTurn();
    }
  }
  const series: UsageSeries[] = [];
  for (const { kind, name, stack, buckets } of sums) {
    const lines = measures.flatMap((measure) => lineOf(buckets, steps, measure) ?? []);
    series.push({ kind, name, stack, lines });
    if (pace.isDue(steps.count * measures.length)) await nextTurn();
  }
  const measured = series.filter(({ lines }) => lines.length > 0);
  return {
    start: rfc3339(steps.start),
    step_seconds: steps.step / 1000,
    points: steps.count,
    series: measured.length > 0 || query.ref === '' ? measured : series,
  };
}

const within = (places: readonly UsagePlace[], from: Millis, until: Millis): UsagePlace[] =>
  places.filter(({ start, step, covered }) => start < until && start + covered.length * step > from);

const knowsAny = (places: readonly UsagePlace[], from: Millis, until: Millis): boolean =>
  places.some(({ start, step, covered }) =>
    covered.some((minutes, i) => minutes > 0 && start + i * step < until && start + (i + 1) * step > from),
  );

function addBlock(buckets: Buckets, block: Block, keys: string[], { start: from, step }: Steps, until: Millis): void {
  const parts = keys.flatMap((key) => block.chunks.get(key)?.points ?? []);
  const points = parts.length > 1 ? sumOfPoints(parts, block.steps) : parts[0];
  if (!points) return;
  for (let i = 0, at = block.start; i < block.steps && at < until; i++, at += block.step)
    if (at >= from) buckets.add(Math.floor((at - from) / step), points, i);
}

function lineOf(buckets: Buckets, { count }: Steps, measure: KeptMeasure): UsageLine | undefined {
  if (measure === 'requests' || measure === 'errors' || measure === 'latency') return undefined;
  const columns = columnsOf(measure);
  const valuesOf = (column: number): number[] => Array.from({ length: count }, (_, i) => buckets.value(i, column));
  const [means, peaks] = [valuesOf(columns.mean), valuesOf(columns.peak)];
  let [sum, minutes, peak] = [0, 0, 0];
  means.forEach((mean, i) => {
    if (Number.isNaN(mean)) return;
    sum += mean * buckets.minutes(i, columns.mean);
    minutes += buckets.minutes(i, columns.mean);
    peak = Math.max(peak, peaks[i] ?? 0);
  });
  if (minutes === 0) return undefined;
  const limits = columns.limit === undefined ? [] : valuesOf(columns.limit);
  return { measure, means, peaks, limits: limits.every(Number.isNaN) ? [] : limits, mean: sum / minutes, peak };
}
