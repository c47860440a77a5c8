import type { Totals, Use } from '../../model/usage/use.js';
import type { HostSample } from '../../proto/gen/swarm/v1/HostSample.js';
import type { RequestSample } from '../../proto/gen/swarm/v1/RequestSample.js';
import type { Task } from '../../proto/types.js';

/** One measurement of this node. */
export interface Measured {
  host: HostSample;
  tasks: readonly { task: Task; use: Use; totals: Totals }[];
  /** What its proxy has answered since the measurement before. Undefined: it cannot have one. */
  requests?: RequestSample[];
}
