/** The calls to a node's proxy. model/volume/calls/calls.ts describes their transport. */
import type { Tally } from '../usage/requests.js';

export type Counted = Pick<Tally, 'requests' | 'errors'>;

export interface RouteCalls {
  /** The requests of the last 10 to 20 seconds, up to this moment, in the order of the ids. None without a proxy. */
  'route-answers': { request: { serviceIds: string[] }; result: { counts: Counted[] } };
}
