/** The calls to a node's proxy. model/volume/calls/calls.ts describes their transport. */
import type { Tally } from '../usage/requests.js';

export interface RequestTotals extends Pick<Tally, 'requests' | 'errors'> {
  /** Since swarmd started. Nodes before 0.17.0 leave it out. */
  disrupted?: DisruptionCounts;
}
/** As in the message Disruption. */
export interface DisruptionCounts {
  held: number;
  lost: number;
  /** Nodes before 0.21.0 leave it out. */
  waiting?: number;
}

export interface RouteCalls {
  /** The requests of the last 10 to 20 seconds, up to this moment, in the order of the ids. None without a proxy. */
  'route-answers': { request: { serviceIds: string[] }; result: { counts: RequestTotals[] } };
}
