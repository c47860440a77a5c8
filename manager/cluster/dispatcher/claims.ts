/**
 * Checks what a node reports about itself against the store. The form of the values is already validated
 * (sessions/agent-check.ts). Pure.
 */
import { isLoopback, isValidHostAddress } from '../../../model/network/reach.js';
import type { FieldViolation } from '../../../proto/check.js';
import type { AgentMessage } from '../../../proto/gen/swarm/v1/AgentMessage.js';
import type { Node } from '../../../proto/types.js';
import { validateAttachedContainer } from '../../rules/networks/attached-containers.js';
import type { StoreView } from '../../store/types.js';

/** The node that sent a message, and the state to check the message against. */
export interface MessageSender {
  node: Node;
  /**
   * Whether the node is on this leader's host. That may be the cluster's only host, so a loopback address may be enough to
   * reach the node.
   */
  isOnLeaderHost: () => boolean;
  view: StoreView;
}

/** Returns the first field that cannot be true, or undefined. */
export function findImplausibleClaim(message: AgentMessage, sender: MessageSender): FieldViolation | undefined {
  const { data_path_addr: dataPath = '', wireguard_key: key = '' } = message.description ?? {};
  if (dataPath !== '' && !(isValidHostAddress(dataPath) && (!isLoopback(dataPath) || sender.isOnLeaderHost())))
    return { field: 'data_path_addr', value: dataPath, expected: 'an address at which other nodes reach this one' };
  if (key !== '' && key !== sender.node.description?.wireguard_key && isKeyOfOtherNode(key, dataPath, sender))
    return { field: 'wireguard_key', value: key, expected: 'a key of its own' };
  for (const container of message.attached?.containers ?? []) {
    const fault = validateAttachedContainer(container, sender.node, sender.view);
    if (fault) return { ...fault, field: `attached.containers.${fault.field}` };
  }
  return undefined;
}

/**
 * Whether the WireGuard key belongs to another node. A node that announces it would receive that node's packets. It
 * could not read them, but they would be lost. A host that joins again may still have the key of its earlier node.
 */
function isKeyOfOtherNode(key: string, addr: string, { node, view }: MessageSender): boolean {
  for (const { id, status, description } of view.nodes.values()) {
    const hasSameKey = description?.wireguard_key === key && id !== node.id;
    if (
      hasSameKey &&
      status.state !== 'down' &&
      (description.data_path_addr || status.addr) !== (addr || node.status.addr)
    )
      return true;
  }
  return false;
}
