/**
 * The requests of a service, stored as a separate series in the same format as resource usage (point.ts). So only
 * services with routes need room for them, and managers that do not know these series keep and merge them like all
 * others. Pure.
 *
 * The mean of a latency must be weighted by requests, but points are merged by minutes. So a point holds two rates,
 * whose quotient is the latency.
 */
import { latencyOf } from '../../../../model/usage/requests.js';
import type { RequestMinute } from '../minute.js';
import { MEANS, MINUTES, pack, PEAKS, WIDTH } from './point.js';

/**
 * The columns of the rates per second: requests, errors, requests whose latency is known (`timed`), and the sum of
 * these latencies (`waited`).
 */
export const REQUEST_MEANS = { requests: MEANS, errors: MEANS + 1, timed: MEANS + 2, waited: MEANS + 3 } as const;
export const REQUEST_PEAKS = { requests: PEAKS, errors: PEAKS + 1, latency: PEAKS + 2 } as const;

/**
 * Latencies are stored in microseconds. In seconds, a few fast requests would be below the smallest value that a point
 * can hold.
 */
export const TIME_UNIT = 1e-6;

export function pointOfRequests({ mean, periods }: RequestMinute): Uint16Array {
  const point = new Uint16Array(WIDTH);
  const peak = (values: number[]): number => pack(values.length > 0 ? Math.max(...values) : NaN);
  point[MINUTES] = 1;
  point[REQUEST_MEANS.requests] = pack(mean.requests);
  point[REQUEST_MEANS.errors] = pack(mean.errors);
  point[REQUEST_MEANS.timed] = pack(mean.timed);
  point[REQUEST_MEANS.waited] = pack(mean.waited / TIME_UNIT);
  point[REQUEST_PEAKS.requests] = peak(periods.map(({ requests }) => requests));
  point[REQUEST_PEAKS.errors] = peak(periods.map(({ errors }) => errors));
  point[REQUEST_PEAKS.latency] = peak(periods.flatMap((one) => latencyOf(one) ?? []).map((time) => time / TIME_UNIT));
  return point;
}
