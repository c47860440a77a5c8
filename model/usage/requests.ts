/** What the proxies have answered, in a form that adds up over nodes, services and time. */
import type { Millis } from '../../lib/clock.js';
import type { RequestSample } from '../../proto/gen/swarm/v1/RequestSample.js';

export interface Tally {
  readonly requests: number;
  /** Answers 500 to 599. */
  readonly errors: number;
  /** The requests whose time to an answer is known. */
  readonly timed: number;
  /** The sum of these times, in seconds. */
  readonly waited: number;
}

/** The requests of one service, by the tasks that got them. */
export interface Sides {
  readonly stable: Tally;
  readonly canary: Tally;
}

/** The requests of one service on all nodes, between two samples. */
export interface Period extends Sides {
  /** Its end, give or take a sample. */
  readonly at: Millis;
}

/** The time in which requests were answered. */
export interface Span {
  readonly from: Millis;
  readonly until: Millis;
}

/** Nodes take their samples at different times, so the spans of neighbours may overlap. */
export type TimedPeriod = Period & Span;

export const NO_REQUESTS: Tally = { requests: 0, errors: 0, timed: 0, waited: 0 };
export const NO_SIDES: Sides = { stable: NO_REQUESTS, canary: NO_REQUESTS };

export function tallyOf({ requests: counted, errors, latency }: RequestSample): Tally {
  // A request may begin before a sample, and fail after it.
  const requests = Math.max(counted, errors);
  const timed = latency === undefined ? 0 : requests;
  return { requests, errors, timed, waited: timed * (latency ?? 0) };
}

export const addTallies = (a: Tally, b: Tally): Tally => ({
  requests: a.requests + b.requests,
  errors: a.errors + b.errors,
  timed: a.timed + b.timed,
  waited: a.waited + b.waited,
});

export const scaled = ({ requests, errors, timed, waited }: Tally, factor: number): Tally => ({
  requests: requests * factor,
  errors: errors * factor,
  timed: timed * factor,
  waited: waited * factor,
});

export const addSides = (a: Sides, b: Sides): Sides => ({
  stable: addTallies(a.stable, b.stable),
  canary: addTallies(a.canary, b.canary),
});
export const sumOfSides = (all: readonly Sides[]): Sides => all.reduce(addSides, NO_SIDES);
export const bothSides = ({ stable, canary }: Sides): Tally => addTallies(stable, canary);

/** From 0 to 1. NaN: there were no requests. */
export const errorShare = ({ requests, errors }: Tally): number => errors / requests;

/** The mean seconds until a task's answer. Undefined: none has answered. */
export const latencyOf = ({ timed, waited }: Tally): number | undefined => (timed > 0 ? waited / timed : undefined);

/** What the proxies have answered. It is only in the leader's memory. */
export interface RouteAnswers {
  /** Returns the periods of the last minutes, the oldest first. */
  ofService(serviceId: string): readonly TimedPeriod[];
  /** Returns the time up to which the samples of all connected nodes have arrived. */
  knownUntil(): Millis;
}
