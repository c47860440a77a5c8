/**
 * Checks what a node reports about itself against the store. The form of the values is already validated
 * (sessions/agent-check.ts). Pure.
 */
import { isLoopback, isOfHost } from '../../../model/network/reach.js';
import type { Fault } from '../../../proto/check.js';
import type { AgentMessage } from '../../../proto/gen/swarm/v1/AgentMessage.js';
import type { Node } from '../../../proto/types.js';
import { attachedFault } from '../../rules/networks/attached.js';
import type { StoreView } from '../../store/types.js';

/** The node that sent a message, and the state to check the message against. */
export interface Speaker {
  node: Node;
  /**
   * Whether the node is on this leader's host. That may be the cluster's only host, so a loopback address may be enough to
   * reach the node.
   */
  isHere: () => boolean;
  view: StoreView;
}

/** Returns the first field that cannot be true, or undefined. */
export function claimFault(said: AgentMessage, speaker: Speaker): Fault | undefined {
  const { data_path_addr: dataPath = '', wireguard_key: key = '' } = said.description ?? {};
  if (dataPath !== '' && !(isOfHost(dataPath) && (!isLoopback(dataPath) || speaker.isHere())))
    return { field: 'data_path_addr', value: dataPath, expected: 'an address at which other nodes reach this one' };
  if (key !== '' && key !== speaker.node.description?.wireguard_key && isOfAnother(key, dataPath, speaker))
    return { field: 'wireguard_key', value: key, expected: 'a key of its own' };
  for (const container of said.attached?.containers ?? []) {
    const found = attachedFault(container, speaker.node, speaker.view);
    if (found) return { ...found, field: `attached.containers.${found.field}` };
  }
  return undefined;
}

/**
 * Whether the WireGuard key belongs to another node. A node that announces it would receive that node's packets. It
 * could not read them, but they would be lost. A host that joins again may still have the key of its earlier node.
 */
function isOfAnother(key: string, addr: string, { node, view }: Speaker): boolean {
  for (const { id, status, description } of view.nodes.values()) {
    const isSame = description?.wireguard_key === key && id !== node.id;
    if (isSame && status.state !== 'down' && (description.data_path_addr || status.addr) !== (addr || node.status.addr))
      return true;
  }
  return false;
}
