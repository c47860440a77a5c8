/** Turns the aggregated points of a series into the chart lines of a usage response. Pure. */
import type { RequestMeasure, ResourceMeasure, UsageLine } from '../../../../model/usage/history.js';
import { columnsOf, type Buckets } from './point.js';
import { REQUEST_MEANS, REQUEST_PEAKS, TIME_UNIT } from './request-point.js';

/** Like `buildRequestLine`, returns undefined for a measure without any value. */
export const resourceLine = (buckets: Buckets, measure: ResourceMeasure): UsageLine | undefined =>
  plainLine(buckets, measure, columnsOf(measure));

export const requestLine = (buckets: Buckets, measure: RequestMeasure): UsageLine | undefined =>
  measure === 'latency'
    ? latencyLine(buckets)
    : plainLine(buckets, measure, { mean: REQUEST_MEANS[measure], peak: REQUEST_PEAKS[measure], limit: undefined });

function plainLine(buckets: Buckets, measure: string, columns: ReturnType<typeof columnsOf>): UsageLine | undefined {
  const [means, peaks] = [buckets.values(columns.mean), buckets.values(columns.peak)];
  const limits = columns.limit === undefined ? [] : buckets.values(columns.limit);
  const line = { measure, means, peaks, limits: limits.every(Number.isNaN) ? [] : limits };
  return summedUp(line, (i) => buckets.minutes(i, columns.mean));
}

function latencyLine(buckets: Buckets): UsageLine | undefined {
  const [timed, waited] = [buckets.values(REQUEST_MEANS.timed), buckets.values(REQUEST_MEANS.waited)];
  const means = timed.map((count, i) => (count > 0 ? ((waited[i] ?? NaN) * TIME_UNIT) / count : NaN));
  // Rounding may put a mean above its peak.
  const peaks = buckets.values(REQUEST_PEAKS.latency).map((peak, i) => Math.max(peak * TIME_UNIT, means[i] ?? NaN));
  const line = { measure: 'latency', means, peaks, limits: [] };
  return summedUp(line, (i) => (timed[i] ?? 0) * buckets.minutes(i, REQUEST_MEANS.timed));
}

/** Adds the mean and the peak of the whole time. */
function summedUp(line: Omit<UsageLine, 'mean' | 'peak'>, weightOf: (point: number) => number): UsageLine | undefined {
  let [sum, weight, peak] = [0, 0, 0];
  line.means.forEach((mean, i) => {
    if (Number.isNaN(mean)) return;
    sum += mean * weightOf(i);
    weight += weightOf(i);
    peak = Math.max(peak, line.peaks[i] ?? 0);
  });
  return weight === 0 ? undefined : { ...line, mean: sum / weight, peak };
}
