/**
 * Answers a query for resource usage from the metrics history on disk. A series is the data of one node or service,
 * with one point (a row of numbers) for each time step. A measure is one quantity, such as CPU or requests per second.
 * The answer has one chart line for each measure of each series.
 *
 * The history is stored in blocks, which are read one after the other. It has two resolutions: the fine tier has blocks
 * of an hour in steps of a minute, and the coarse tier has blocks of a day in steps of half an hour.
 */
import { formatRfc3339, nextTurn, type Millis } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import type {
  RequestMeasure,
  ResourceMeasure,
  StoredMeasure,
  UsageLine,
  UsageSeries,
} from '../../../../model/usage/history.js';
import { isRequestMeasure } from '../../../../model/usage/history.js';
import type { GetUsageResponse } from '../../../../proto/gen/swarm/v1/GetUsageResponse.js';
import type { UsagePlace } from '../../../../proto/gen/swarm/v1/UsagePlace.js';
import type { StoreView } from '../../../store/types.js';
import type { UsageArchive } from './archive.js';
import { COARSE_TIER, FINE_TIER, YieldBudget, type UsagePointBlock } from './block.js';
import { getMeasureColumns, PointAggregator, sumPoints } from './point.js';
import { chooseTimeGrid, listRequestKeys, selectSeries, type TimeGrid, type UsageQuery } from './query.js';
import { REQUEST_MEANS, REQUEST_PEAKS, LATENCY_UNIT_SECONDS } from './request-point.js';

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
): Promise<GetUsageResponse> {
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

  const seriesWithRequests = selected.filter(({ requestKeys }) => requestKeys.length > 0);
  const lineCount = selected.length * resourceMeasureCount + seriesWithRequests.length * requestMeasureCount;
  const pointsPerLineMax = Math.floor(limits.usage_answer_points_max / lineCount);
  const points = Math.max(1, Math.min(query.points, pointsPerLineMax));
  const needsCoarseTier = coversAny(coarseRanges, since, fineRanges[0]?.start ?? Infinity);
  const grid = chooseTimeGrid({ since, until, points }, needsCoarseTier ? COARSE_TIER.step : FINE_TIER.step);
  const [tier, ranges] = grid.step % COARSE_TIER.step === 0 ? [COARSE_TIER, coarseRanges] : [FINE_TIER, fineRanges];

  const yieldBudget = new YieldBudget();
  const createSum = (keys: string[], maxColumn?: number): SeriesSum | undefined =>
    keys.length > 0 ? { keys, maxColumn, buckets: new PointAggregator(grid.count) } : undefined;
  const sums = selected.map((series) => ({
    ...series,
    resources: createSum(resourceMeasureCount > 0 ? series.keys : []),
    requests: createSum(series.requestKeys, REQUEST_PEAKS.latency),
  }));
  const allSums = sums.flatMap(({ resources, requests }) => [resources, requests]).filter((sum) => sum !== undefined);
  const neededKeys = new Set(allSums.flatMap(({ keys }) => keys));
  for (const { start } of filterOverlapping(ranges, grid.start, until)) {
    signal.throwIfAborted();
    const block = await archive.read(tier, start, (key) => neededKeys.has(key));
    for (const sum of allSums) {
      addBlock(sum, block, grid, until);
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
    if (yieldBudget.shouldYield(grid.count * measures.length)) await nextTurn();
  }
  const nonEmptySeries = series.filter(({ lines }) => lines.length > 0);
  return {
    start: formatRfc3339(grid.start),
    step_seconds: grid.step / 1000,
    points: grid.count,
    series: nonEmptySeries.length > 0 || query.ref === '' ? nonEmptySeries : series,
  };
}

/**
 * Returns the blocks that overlap the period. A `UsagePlace` is a block's time range, and its `covered` has the number
 * of measured minutes in each step.
 */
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

/**
 * Turns the aggregated points of a series into a chart line. Like `buildRequestLine`, returns undefined for a measure
 * without any value.
 */
const buildResourceLine = (buckets: PointAggregator, measure: ResourceMeasure): UsageLine | undefined =>
  buildLine(buckets, measure, getMeasureColumns(measure));

const buildRequestLine = (buckets: PointAggregator, measure: RequestMeasure): UsageLine | undefined =>
  measure === 'latency'
    ? buildLatencyLine(buckets)
    : buildLine(buckets, measure, { mean: REQUEST_MEANS[measure], peak: REQUEST_PEAKS[measure], limit: undefined });

function buildLine(
  buckets: PointAggregator,
  measure: string,
  columns: ReturnType<typeof getMeasureColumns>,
): UsageLine | undefined {
  const [means, peaks] = [buckets.listValues(columns.mean), buckets.listValues(columns.peak)];
  const limits = columns.limit === undefined ? [] : buckets.listValues(columns.limit);
  const line = { measure, means, peaks, limits: limits.every(Number.isNaN) ? [] : limits };
  return withOverallStats(line, (i) => buckets.getMinutes(i, columns.mean));
}

/**
 * The mean latency is the quotient of two stored rates: the sum of latencies (`waited`), and the requests whose latency
 * is known (`timed`).
 */
function buildLatencyLine(buckets: PointAggregator): UsageLine | undefined {
  const [timedRate, latencySumRate] = [
    buckets.listValues(REQUEST_MEANS.timed),
    buckets.listValues(REQUEST_MEANS.waited),
  ];
  const means = timedRate.map((count, i) =>
    count > 0 ? ((latencySumRate[i] ?? NaN) * LATENCY_UNIT_SECONDS) / count : NaN,
  );
  // Rounding may put a mean above its peak.
  const peaks = buckets
    .listValues(REQUEST_PEAKS.latency)
    .map((peak, i) => Math.max(peak * LATENCY_UNIT_SECONDS, means[i] ?? NaN));
  const line = { measure: 'latency', means, peaks, limits: [] };
  return withOverallStats(line, (i) => (timedRate[i] ?? 0) * buckets.getMinutes(i, REQUEST_MEANS.timed));
}

/** Adds the mean and the peak over the whole queried period. */
function withOverallStats(
  line: Omit<UsageLine, 'mean' | 'peak'>,
  getWeight: (point: number) => number,
): UsageLine | undefined {
  let [sum, weight, peak] = [0, 0, 0];
  line.means.forEach((mean, i) => {
    if (Number.isNaN(mean)) return;
    sum += mean * getWeight(i);
    weight += getWeight(i);
    peak = Math.max(peak, line.peaks[i] ?? 0);
  });
  return weight === 0 ? undefined : { ...line, mean: sum / weight, peak };
}
