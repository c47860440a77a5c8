/**
 * The request and result types of the calls in which a manager asks a node for the HTTP statistics of its reverse
 * proxy.
 */
import type { RequestTally } from '../usage/requests.js';

export interface RequestTotals extends Pick<RequestTally, 'requests' | 'errors'> {
  /** Counted since swarmd started. */
  disrupted?: DisruptionCounts;
  /** Requests that ran out of time at a task that had to stop, counted since swarmd started. Omitted if 0. */
  cut?: number;
}
/** Requests that arrived while a service had no task. The proxy holds (queues) them until a task is back. */
export interface DisruptionCounts {
  /** Requests that waited for a task, and were then answered. */
  held: number;
  /** Requests that the proxy answered with 502, 503 or 504. */
  lost: number;
  /** Held requests that have no answer yet. */
  waiting: number;
  /** Responses of tasks with a 5xx status. */
  errors: number;
  /** By whole seconds: how many held requests got their response after that time. */
  waits: Record<string, number>;
}

export interface ProxyNodeCalls {
  /**
   * Returns each service's request counts for the last 10 to 20 seconds, in the order of `serviceIds`. Returns no
   * counts if the node has no proxy.
   */
  'route-answers': { request: { serviceIds: string[] }; result: { counts: RequestTotals[] } };
}
