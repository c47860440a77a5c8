/**
 * Reads the state of a node's planned reboot (`swarm node reboot`). The leader takes it through three states:
 * `preparing` (the host must stay up), `prepared` (it may reboot) and `booted` (it is back, and its tasks start).
 * `until` is when the reboot is given up, and `waits_for` says what delays the next state.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import type { Reboot } from '../../proto/gen/swarm/v1/Reboot.js';
import type { Node } from '../../proto/types.js';

interface NodeView {
  nodes: { values(): Iterable<Node> };
}

/** Whether the host is about to reboot, or has not returned from its reboot. */
export const isAwayForReboot = ({ reboot }: Node): boolean => reboot !== null && reboot.state !== 'booted';

/** At most one node reboots at a time. */
export function findRebootingNode({ nodes }: NodeView): Node | undefined {
  for (const node of nodes.values()) if (node.reboot) return node;
  return undefined;
}

/**
 * Returns until when the cluster is expected to have no leader because of a planned reboot, or undefined if no such
 * outage is expected. With one or two managers, rebooting any of them loses the quorum.
 */
export function findPlannedLeaderOutageEnd({ nodes }: NodeView): Millis | undefined {
  const managers = [...nodes.values()].filter(({ manager_status }) => manager_status);
  const reboot = managers.length <= 2 ? managers.find(isAwayForReboot)?.reboot : undefined;
  return reboot ? parseTime(reboot.until) : undefined;
}

/** Describes the state of the reboot, such as "reboots, and is awaited until 12:00:00 UTC". */
export function describeReboot({ state, waits_for, until }: Reboot, isUp: boolean): string {
  const end = `until ${until.slice(11, 19)} UTC`;
  if (!isUp) return `reboots, and is awaited ${end}`;
  if (state === 'prepared') return `is kept free for a reboot ${end}`;
  return `${state === 'booted' ? 'has rebooted' : 'is being prepared for a reboot'} (${waits_for})`;
}
