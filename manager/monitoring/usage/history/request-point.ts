/**
 * Encodes one minute of a service's HTTP request statistics as a point of a time series. Pure.
 *
 * These series have the same format as those of resource usage: each point is a row of 16-bit numbers, with columns for
 * the minutes that it covers, for means and for peaks (point.ts). So they are kept and merged like all others. They are
 * separate series, so that only services with HTTP routes need room for them.
 *
 * When points are merged, their means are weighted by minutes, but a mean latency must be weighted by requests. So a
 * point holds two rates, whose quotient is the latency.
 */
import { computeMeanLatency } from '../../../../model/usage/requests.js';
import type { RequestMinute } from '../minute.js';
import { MEANS_OFFSET, MINUTES_COLUMN, encodeValue, PEAKS_OFFSET, POINT_WIDTH } from './point.js';

/**
 * The columns of the rates per second: requests, errors, requests whose latency is known (`timed`), and the sum of
 * these latencies (`waited`).
 */
export const REQUEST_MEANS = {
  requests: MEANS_OFFSET,
  errors: MEANS_OFFSET + 1,
  timed: MEANS_OFFSET + 2,
  waited: MEANS_OFFSET + 3,
} as const;
export const REQUEST_PEAKS = { requests: PEAKS_OFFSET, errors: PEAKS_OFFSET + 1, latency: PEAKS_OFFSET + 2 } as const;

/**
 * Latencies are stored in microseconds. In seconds, a few fast requests would be below the smallest value that a point
 * can hold.
 */
export const LATENCY_UNIT_SECONDS = 1e-6;

/**
 * `mean` has the rates of the whole minute, and `periods` those of its shorter sampling periods, which give the peaks.
 */
export function buildRequestPoint({ mean, periods }: RequestMinute): Uint16Array {
  const point = new Uint16Array(POINT_WIDTH);
  const encodePeak = (values: number[]): number => encodeValue(values.length > 0 ? Math.max(...values) : NaN);
  point[MINUTES_COLUMN] = 1;
  point[REQUEST_MEANS.requests] = encodeValue(mean.requests);
  point[REQUEST_MEANS.errors] = encodeValue(mean.errors);
  point[REQUEST_MEANS.timed] = encodeValue(mean.timed);
  point[REQUEST_MEANS.waited] = encodeValue(mean.waited / LATENCY_UNIT_SECONDS);
  point[REQUEST_PEAKS.requests] = encodePeak(periods.map(({ requests }) => requests));
  point[REQUEST_PEAKS.errors] = encodePeak(periods.map(({ errors }) => errors));
  point[REQUEST_PEAKS.latency] = encodePeak(
    periods.flatMap((period) => computeMeanLatency(period) ?? []).map((time) => time / LATENCY_UNIT_SECONDS),
  );
  return point;
}
