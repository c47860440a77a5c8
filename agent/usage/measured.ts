import type { UsageCounters, Use } from '../../model/usage/use.js';
import type { HostSample } from '../../proto/gen/swarm/v1/HostSample.js';
import type { RequestSample } from '../../proto/gen/swarm/v1/RequestSample.js';
import type { Task } from '../../proto/types.js';

/**
 * One measurement of the resource usage of this node and its tasks. For each task, `use` has the current usage, such as
 * CPU and memory, and `totals` the cumulative counters.
 */
export interface NodeUsageSample {
  host: HostSample;
  tasks: readonly { task: Task; use: Use; totals: UsageCounters }[];
  /**
   * The requests that the node's reverse proxy has answered since the previous measurement. Undefined if the node
   * cannot have a proxy.
   */
  requests?: RequestSample[];
}
