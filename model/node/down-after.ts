/** How long a node may be unreachable before it is marked down, and its tasks move. */
import { nanosToMillis, type Millis, type Nanos } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { formatDuration, formatMillis } from '../../lib/units.js';
import type { Cluster, Node } from '../../proto/types.js';

/** Returns the node's own setting, or else the swarm's. With 0, the node is down as soon as it has failed. */
export const resolveDownAfter = (node: Node, cluster: Cluster | undefined): Millis =>
  nanosToMillis(node.spec.down_after || cluster?.spec.down_after || 0);

export function validateDownAfter(duration: Nanos = 0): void {
  const max = limits.node_down_after_max_ms;
  if (duration >= 0 && nanosToMillis(duration) <= max) return;
  const value = formatDuration(duration);
  throw swarmError('INVALID_FIELD', { field: 'down-after', value, expected: `0 to ${formatMillis(max)}` });
}
