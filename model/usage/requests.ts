/**
 * Counts of the HTTP requests that the nodes' reverse proxies have served, in a form that can be summed over nodes,
 * services and time. Each node reports its counts periodically, in a "sample".
 */
import type { Millis } from '../../lib/clock.js';
import type { RequestSample } from '../../proto/gen/swarm/v1/RequestSample.js';

export interface RequestTally {
  readonly requests: number;
  /** Responses with a 5xx status. */
  readonly errors: number;
  /** The number of requests whose latency is known. */
  readonly timed: number;
  /** The sum of these latencies, in seconds. */
  readonly waited: number;
}

/** The requests of one service, split by whether stable tasks or canaries served them. */
export interface TalliesByVersion {
  readonly stable: RequestTally;
  readonly canary: RequestTally;
}

/** The requests of one service on all nodes, between two samples. */
export interface RequestPeriod extends TalliesByVersion {
  /** The end of the period, accurate to one sample interval. */
  readonly at: Millis;
}

/** The time span in which requests were answered. */
export interface RequestTimeSpan {
  readonly from: Millis;
  readonly until: Millis;
}

/** Nodes take their samples at different times, so the spans of adjacent periods may overlap. */
export type TimedPeriod = RequestPeriod & RequestTimeSpan;

export const NO_REQUESTS: RequestTally = { requests: 0, errors: 0, timed: 0, waited: 0 };
export const NO_TALLIES: TalliesByVersion = { stable: NO_REQUESTS, canary: NO_REQUESTS };

export function toRequestTally({ requests: counted, errors, latency }: RequestSample): RequestTally {
  // A request may begin in one sample and fail in the next, so `errors` can exceed `requests`.
  const requests = Math.max(counted, errors);
  const timed = latency === undefined ? 0 : requests;
  return { requests, errors, timed, waited: timed * (latency ?? 0) };
}

export const addTallies = (a: RequestTally, b: RequestTally): RequestTally => ({
  requests: a.requests + b.requests,
  errors: a.errors + b.errors,
  timed: a.timed + b.timed,
  waited: a.waited + b.waited,
});

export const scaleTally = ({ requests, errors, timed, waited }: RequestTally, factor: number): RequestTally => ({
  requests: requests * factor,
  errors: errors * factor,
  timed: timed * factor,
  waited: waited * factor,
});

export const addByVersion = (a: TalliesByVersion, b: TalliesByVersion): TalliesByVersion => ({
  stable: addTallies(a.stable, b.stable),
  canary: addTallies(a.canary, b.canary),
});
export const sumByVersion = (all: readonly TalliesByVersion[]): TalliesByVersion =>
  all.reduce(addByVersion, NO_TALLIES);
export const combineVersions = ({ stable, canary }: TalliesByVersion): RequestTally => addTallies(stable, canary);

/** From 0 to 1, or NaN if there were no requests. */
export const computeErrorRate = ({ requests, errors }: RequestTally): number => errors / requests;

/** Returns the mean latency in seconds, or undefined if no task has responded. */
export const computeMeanLatency = ({ timed, waited }: RequestTally): number | undefined =>
  timed > 0 ? waited / timed : undefined;

/** The recent request counts of all proxies. They exist only in the leader's memory. */
export interface RouteResponseStats {
  /** Returns the service's periods of the last minutes, oldest first. */
  listPeriods(serviceId: string): readonly TimedPeriod[];
  /** Returns the time up to which the samples of all connected nodes have arrived. */
  getCompleteUntil(): Millis;
}
