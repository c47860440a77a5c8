/**
 * Answers a query for resource usage from the history on disk, one block after the other. The fine tier has blocks of
 * an hour in steps of a minute; the coarse tier has blocks of a day in steps of half an hour. A `UsagePlace` is a
 * block's time range, with how many minutes of each step it covers.
 */
import { nextTurn, formatRfc3339, type Millis } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import {
  isRequestMeasure,
  type StoredMeasure,
  type Usage,
  type UsageLine,
  type UsageSeries,
} from '../../../../model/usage/history.js';
import type { UsagePlace } from '../../../../proto/gen/swarm/v1/UsagePlace.js';
import type { StoreView } from '../../../store/types.js';
import type { UsageArchive } from './archive.js';
import { COARSE_TIER, FINE_TIER, YieldBudget, type UsagePointBlock } from './block.js';
import { buildRequestLine, buildResourceLine } from './lines.js';
import { PointAggregator, sumPoints } from './point.js';
import { listRequestKeys, selectSeries, chooseTimeGrid, type UsageQuery, type TimeGrid } from './query.js';
import { REQUEST_PEAKS } from './request-point.js';

/** The points of the series with these keys, added up. In the column `maxColumn`, the maximum is taken instead. */
interface SeriesSum {
  keys: string[];
  maxColumn: number | undefined;
  buckets: PointAggregator;
}

/** Throws HISTORY_UNAVAILABLE, NOT_FOUND, AMBIGUOUS, and the reason of `signal`. */
export async function runUsageQuery(
  archive: UsageArchive,
  view: StoreView,
  query: UsageQuery,
  signal: AbortSignal,
): Promise<Usage> {
  const { since, until, measures } = query;
  const [fineRanges, coarseRanges] = [await archive.listRanges(FINE_TIER), await archive.listRanges(COARSE_TIER)];
  const storedKeys = new Map<string, string>();
  for (const { start } of filterOverlapping(coarseRanges, since, until))
    for (const [key, stack] of await archive.readNames(start)) storedKeys.set(key, stack);
  const requestMeasureCount = measures.filter(isRequestMeasure).length;
  const resourceMeasureCount = measures.length - requestMeasureCount;
  const selected = selectSeries(query, storedKeys, view).map((series) => ({
    ...series,
    requestKeys: requestMeasureCount > 0 ? listRequestKeys(series, storedKeys) : [],
  }));

  const routed = selected.filter(({ requestKeys }) => requestKeys.length > 0);
  const lineCount = selected.length * resourceMeasureCount + routed.length * requestMeasureCount;
  const pointsPerLineMax = Math.floor(limits.usage_answer_points_max / lineCount);
  const points = Math.max(1, Math.min(query.points, pointsPerLineMax));
  const needsCoarseTier = coversAny(coarseRanges, since, fineRanges[0]?.start ?? Infinity);
  const steps = chooseTimeGrid({ since, until, points }, needsCoarseTier ? COARSE_TIER.step : FINE_TIER.step);
  const [tier, ranges] = steps.step % COARSE_TIER.step === 0 ? [COARSE_TIER, coarseRanges] : [FINE_TIER, fineRanges];

  const yieldBudget = new YieldBudget();
  const createSum = (keys: string[], maxColumn?: number): SeriesSum | undefined =>
    keys.length > 0 ? { keys, maxColumn, buckets: new PointAggregator(steps.count) } : undefined;
  const sums = selected.map((series) => ({
    ...series,
    resources: createSum(resourceMeasureCount > 0 ? series.keys : []),
    requests: createSum(series.requestKeys, REQUEST_PEAKS.latency),
  }));
  const allSums = sums.flatMap(({ resources, requests }) => [resources, requests]).filter((sum) => sum !== undefined);
  const neededKeys = new Set(allSums.flatMap(({ keys }) => keys));
  for (const { start } of filterOverlapping(ranges, steps.start, until)) {
    signal.throwIfAborted();
    const block = await archive.read(tier, start, (key) => neededKeys.has(key));
    for (const sum of allSums) {
      addBlock(sum, block, steps, until);
      if (yieldBudget.shouldYield(sum.keys.length * block.steps)) await nextTurn();
    }
  }
  const series: UsageSeries[] = [];
  for (const { kind, name, stack, resources, requests } of sums) {
    const buildLine = (measure: StoredMeasure): UsageLine | undefined =>
      isRequestMeasure(measure)
        ? requests && buildRequestLine(requests.buckets, measure)
        : resources && buildResourceLine(resources.buckets, measure);
    series.push({ kind, name, stack, lines: measures.flatMap((measure) => buildLine(measure) ?? []) });
    if (yieldBudget.shouldYield(steps.count * measures.length)) await nextTurn();
  }
  const measured = series.filter(({ lines }) => lines.length > 0);
  return {
    start: formatRfc3339(steps.start),
    step_seconds: steps.step / 1000,
    points: steps.count,
    series: measured.length > 0 || query.ref === '' ? measured : series,
  };
}

const filterOverlapping = (ranges: readonly UsagePlace[], from: Millis, until: Millis): UsagePlace[] =>
  ranges.filter(({ start, step, covered }) => start < until && start + covered.length * step > from);

const coversAny = (ranges: readonly UsagePlace[], from: Millis, until: Millis): boolean =>
  ranges.some(({ start, step, covered }) =>
    covered.some((minutes, i) => minutes > 0 && start + i * step < until && start + (i + 1) * step > from),
  );

function addBlock(
  { keys, maxColumn, buckets }: SeriesSum,
  block: UsagePointBlock,
  { start: from, step }: TimeGrid,
  until: Millis,
): void {
  const parts = keys.flatMap((key) => block.chunks.get(key)?.points ?? []);
  const points = parts.length > 1 ? sumPoints(parts, block.steps, maxColumn) : parts[0];
  if (!points) return;
  for (let i = 0, at = block.start; i < block.steps && at < until; i++, at += block.step)
    if (at >= from) buckets.add(Math.floor((at - from) / step), points, i);
}
