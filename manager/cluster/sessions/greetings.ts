/** Builds the messages that tell an agent about its session, the managers and its own node. Pure. */
import { must } from '../../../lib/assert.js';
import { millisToNanos, type Millis } from '../../../lib/clock.js';
import { isReaderNode } from '../../../model/node/readers.js';
import { getNodeReason } from '../../../model/reasons.js';
import type { ManagerMessageInput } from '../../../proto/gen/swarm/v1/ManagerMessage.js';
import type { Node } from '../../../proto/types.js';
import { getTrustedRootsPem } from '../../access/ca/cluster.js';
import { getEffectiveRole } from '../../rules/objects/role.js';
import type { StoreView } from '../../store/types.js';
import { computeConnectTimeout, computeHeartbeatPeriod, computeReconnectWindow } from './timing.js';

/**
 * When the root is rotated, renewals are spread over this time per node. A certificate takes 7 ms of processor time,
 * and the node's new session some more.
 */
const RENEWAL_MS_PER_NODE: Millis = 20;
/** Capabilities that managers of earlier versions lack. */
const CAPABILITIES = { answers_heartbeats: true, confirms_withdrawals: true, takes_samples: true };

export const buildWelcomeMessage = (sessionId: string, view: StoreView): ManagerMessageInput => ({
  welcome: {
    session_id: sessionId,
    heartbeat_period: millisToNanos(computeHeartbeatPeriod(view)),
    connect_patience: computeConnectTimeout(view),
    return_within: computeReconnectWindow(view),
    ...CAPABILITIES,
  },
});

export function buildManagerListMessage(nodeId: string, addrs: string[], view: StoreView): ManagerMessageInput {
  const node = must(view.nodes.get(nodeId), nodeId);
  const cluster = view.cluster();
  const roots = Buffer.from(cluster ? getTrustedRootsPem(cluster) : '');
  const roots_within = view.nodes.size * RENEWAL_MS_PER_NODE;
  const nodeFields = { role: getEffectiveRole(node), notice: getNodeNotice(node), may_read: isReaderNode(node) };
  return { managers: { addrs, ...nodeFields, roots, roots_within } };
}

/** Whether a change of a node affects the message that `buildManagerListMessage` builds for it. */
export const affectsManagerList = (before: Node, after: Node): boolean =>
  getEffectiveRole(before) !== getEffectiveRole(after) ||
  getNodeNotice(before) !== getNodeNotice(after) ||
  isReaderNode(before) !== isReaderNode(after);

/**
 * Returns the status message that the node's administrator should see although the node works. The node shows it too.
 */
const getNodeNotice = ({ status }: Node): string => (getNodeReason(status) === 'copied' ? status.message : '');
