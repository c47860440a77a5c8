/** Turns the aggregated points of a series into the chart lines of a usage response. Pure. */
import type { RequestMeasure, ResourceMeasure, UsageLine } from '../../../../model/usage/history.js';
import { getMeasureColumns, type PointAggregator } from './point.js';
import { REQUEST_MEANS, REQUEST_PEAKS, TIME_UNIT } from './request-point.js';

/** Like `buildRequestLine`, returns undefined for a measure without any value. */
export const buildResourceLine = (buckets: PointAggregator, measure: ResourceMeasure): UsageLine | undefined =>
  buildLine(buckets, measure, getMeasureColumns(measure));

export const buildRequestLine = (buckets: PointAggregator, measure: RequestMeasure): UsageLine | undefined =>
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

function buildLatencyLine(buckets: PointAggregator): UsageLine | undefined {
  const [timedRate, latencySumRate] = [
    buckets.listValues(REQUEST_MEANS.timed),
    buckets.listValues(REQUEST_MEANS.waited),
  ];
  const means = timedRate.map((count, i) => (count > 0 ? ((latencySumRate[i] ?? NaN) * TIME_UNIT) / count : NaN));
  // Rounding may put a mean above its peak.
  const peaks = buckets.listValues(REQUEST_PEAKS.latency).map((peak, i) => Math.max(peak * TIME_UNIT, means[i] ?? NaN));
  const line = { measure: 'latency', means, peaks, limits: [] };
  return withOverallStats(line, (i) => (timedRate[i] ?? 0) * buckets.getMinutes(i, REQUEST_MEANS.timed));
}

/** Adds the mean and the peak of the whole time. */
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
