/**
 * Answers a query for resource usage from the history on disk, one block after the other. The fine tier has blocks of
 * an hour in steps of a minute; the coarse tier has blocks of a day in steps of half an hour. A `UsagePlace` is a
 * block's time range, with how many minutes of each step it covers.
 */
import { nextTurn, rfc3339, type Millis } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import {
  isOfRequests,
  type KeptMeasure,
  type Usage,
  type UsageLine,
  type UsageSeries,
} from '../../../../model/usage/history.js';
import type { UsagePlace } from '../../../../proto/gen/swarm/v1/UsagePlace.js';
import type { StoreView } from '../../../store/types.js';
import type { Archive } from './archive.js';
import { COARSE, FINE, Pace, type Block } from './block.js';
import { requestLine, resourceLine } from './lines.js';
import { Buckets, sumOfPoints } from './point.js';
import { requestKeysOf, select, stepsOf, type Query, type Steps } from './query.js';
import { REQUEST_PEAKS } from './request-point.js';

/** The points of the series with these keys, added up. In the column `maxColumn`, the maximum is taken instead. */
interface Sum {
  keys: string[];
  highest: number | undefined;
  buckets: Buckets;
}

/** Throws HISTORY_UNAVAILABLE, NOT_FOUND, AMBIGUOUS, and the reason of `signal`. */
export async function answer(archive: Archive, view: StoreView, query: Query, signal: AbortSignal): Promise<Usage> {
  const { since, until, measures } = query;
  const [hours, days] = [await archive.places(FINE), await archive.places(COARSE)];
  const stored = new Map<string, string>();
  for (const { start } of within(days, since, until))
    for (const [key, stack] of await archive.names(start)) stored.set(key, stack);
  const ofRequests = measures.filter(isOfRequests).length;
  const ofResources = measures.length - ofRequests;
  const selected = select(query, stored, view).map((series) => ({
    ...series,
    requestKeys: ofRequests > 0 ? requestKeysOf(series, stored) : [],
  }));

  const routed = selected.filter(({ requestKeys }) => requestKeys.length > 0);
  const lineCount = selected.length * ofResources + routed.length * ofRequests;
  const fitting = Math.floor(limits.usage_answer_points_max / lineCount);
  const points = Math.max(1, Math.min(query.points, fitting));
  const minutesLack = knowsAny(days, since, hours[0]?.start ?? Infinity);
  const steps = stepsOf({ since, until, points }, minutesLack ? COARSE.step : FINE.step);
  const [tier, places] = steps.step % COARSE.step === 0 ? [COARSE, days] : [FINE, hours];

  const pace = new Pace();
  const sumOf = (keys: string[], highest?: number): Sum | undefined =>
    keys.length > 0 ? { keys, highest, buckets: new Buckets(steps.count) } : undefined;
  const sums = selected.map((series) => ({
    ...series,
    resources: sumOf(ofResources > 0 ? series.keys : []),
    requests: sumOf(series.requestKeys, REQUEST_PEAKS.latency),
  }));
  const all = sums.flatMap(({ resources, requests }) => [resources, requests]).filter((sum) => sum !== undefined);
  const wanted = new Set(all.flatMap(({ keys }) => keys));
  for (const { start } of within(places, steps.start, until)) {
    signal.throwIfAborted();
    const block = await archive.read(tier, start, (key) => wanted.has(key));
    for (const sum of all) {
      addBlock(sum, block, steps, until);
      if (pace.isDue(sum.keys.length * block.steps)) await nextTurn();
    }
  }
  const series: UsageSeries[] = [];
  for (const { kind, name, stack, resources, requests } of sums) {
    const lineOf = (measure: KeptMeasure): UsageLine | undefined =>
      isOfRequests(measure)
        ? requests && requestLine(requests.buckets, measure)
        : resources && resourceLine(resources.buckets, measure);
    series.push({ kind, name, stack, lines: measures.flatMap((measure) => lineOf(measure) ?? []) });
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

function addBlock({ keys, highest, buckets }: Sum, block: Block, { start: from, step }: Steps, until: Millis): void {
  const parts = keys.flatMap((key) => block.chunks.get(key)?.points ?? []);
  const points = parts.length > 1 ? sumOfPoints(parts, block.steps, highest) : parts[0];
  if (!points) return;
  for (let i = 0, at = block.start; i < block.steps && at < until; i++, at += block.step)
    if (at >= from) buckets.add(Math.floor((at - from) / step), points, i);
}
