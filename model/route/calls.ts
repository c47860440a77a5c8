/** Calls from a manager to a node about its reverse proxy. model/volume/calls/calls.ts describes their transport. */
import type { RequestTally } from '../usage/requests.js';

export interface RequestTotals extends Pick<RequestTally, 'requests' | 'errors'> {
  /** Counted since swarmd started. Nodes before 0.17.0 omit it. */
  disrupted?: DisruptionCounts;
}
/** Requests that arrived while a service had no task, as in the message Disruption (route.proto). */
export interface DisruptionCounts {
  /** Requests that waited for a task, and were then answered. */
  held: number;
  lost: number;
  /** Nodes before 0.21.0 omit it. */
  waiting?: number;
}

export interface ProxyNodeCalls {
  /**
   * Returns each service's request counts for the last 10 to 20 seconds, in the order of `serviceIds`. Returns no
   * counts if the node has no proxy.
   */
  'route-answers': { request: { serviceIds: string[] }; result: { counts: RequestTotals[] } };
}
