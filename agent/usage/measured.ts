import type { Use } from '../../model/usage/use.js';
import type { HostSample } from '../../proto/gen/swarm/v1/HostSample.js';
import type { Task } from '../../proto/types.js';

/**
 * What the kernel counts. It has the fields of `Use`, but as totals since the start of the container or the host:
 * seconds of processor time, and bytes. Only `memory` is a present value.
 */
export type Totals = Use;

/** One measurement of this node. */
export interface Measured {
  host: HostSample;
  tasks: readonly { task: Task; use: Use; totals: Totals }[];
}
