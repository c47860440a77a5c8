/** Builds the messages that tell an agent about its session, the managers and its own node. Pure. */
import { must } from '../../../lib/assert.js';
import { millisToNanos, type Millis } from '../../../lib/clock.js';
import { isReader } from '../../../model/node/readers.js';
import { nodeReason } from '../../../model/reasons.js';
import type { ManagerMessageInput } from '../../../proto/gen/swarm/v1/ManagerMessage.js';
import type { Node } from '../../../proto/types.js';
import { rootsOf } from '../../access/ca/cluster.js';
import { roleOf } from '../../rules/objects/role.js';
import type { StoreView } from '../../store/types.js';
import { connectPatience, heartbeatPeriod, returnWithin } from './timing.js';

/**
 * When the root is rotated, renewals are spread over this time per node. A certificate takes 7 ms of processor time,
 * and the node's new session some more.
 */
const RENEWAL_MS: Millis = 20;
/** Capabilities that managers of earlier versions lack. */
const ABILITIES = { answers_heartbeats: true, confirms_withdrawals: true, takes_samples: true };

export const welcome = (sessionId: string, view: StoreView): ManagerMessageInput => ({
  welcome: {
    session_id: sessionId,
    heartbeat_period: millisToNanos(heartbeatPeriod(view)),
    connect_patience: connectPatience(view),
    return_within: returnWithin(view),
    ...ABILITIES,
  },
});

export function managerList(nodeId: string, addrs: string[], view: StoreView): ManagerMessageInput {
  const node = must(view.nodes.get(nodeId), nodeId);
  const cluster = view.cluster();
  const roots = Buffer.from(cluster ? rootsOf(cluster) : '');
  const roots_within = view.nodes.size * RENEWAL_MS;
  const own = { role: roleOf(node), notice: noticeFor(node), may_read: isReader(node) };
  return { managers: { addrs, ...own, roots, roots_within } };
}

/** Whether a change of a node affects the message that `buildManagerListMessage` builds for it. */
export const changesList = (before: Node, now: Node): boolean =>
  roleOf(before) !== roleOf(now) || noticeFor(before) !== noticeFor(now) || isReader(before) !== isReader(now);

/**
 * Returns the status message that the node's administrator should see although the node works. The node shows it too.
 */
const noticeFor = ({ status }: Node): string => (nodeReason(status) === 'copied' ? status.message : '');
