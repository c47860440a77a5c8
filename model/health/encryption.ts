/**
 * What `swarm status` says about encryption between nodes. A node that lacks the required encryption has a problem.
 * Traffic that has fallen back to plain text is a risk, and another route than configured gets a note. A node's
 * data path address is the one at which other nodes should send it overlay traffic.
 */
import { formatShortList } from '../../lib/short-list.js';
import type { Cluster, Node } from '../../proto/types.js';
import {
  DATA_PATH_PORT_DEFAULT,
  findEncryptionProblem,
  getClusterEncryptionMode,
  getEffectiveEncryptionMode,
  getEncryptionState,
  getWireguardPort,
} from '../network/encryption.js';
import { formatNodePair, listPlainPairs } from '../network/tunnels.js';
import { RUN_CHECK_ADVICE } from '../node/faults.js';
import { getNodeName } from '../node/name.js';
import type { HealthContext, HealthFinding } from './problem.js';

const CAUSES_MAX = 5;

export function findMissingEncryption(node: Node, { view, now }: HealthContext): HealthFinding | undefined {
  const detail = findEncryptionProblem(node);
  if (detail === undefined || node.status.state === 'down') return undefined;
  if (getEffectiveEncryptionMode(view.cluster(), view.nodes.size) !== 'required') return undefined;
  const title = `node ${getNodeName(node)} cannot encrypt`;
  const text = `${title}, so tasks in overlay networks cannot start there`;
  return { title, text, detail, since: now, advice: RUN_CHECK_ADVICE };
}

/** With the setting `off`, plain text is what a user has chosen. With `on`, it is a risk. */
export function describePlainTraffic(cluster: Cluster | undefined, nodes: readonly Node[]): string[] {
  if (!cluster || nodes.length < 2 || getClusterEncryptionMode(cluster) !== 'on') return [];
  return [...describeNodesUnableToEncrypt(cluster, nodes), ...describePlainPairs(cluster, nodes)];
}

/** Names the nodes that cannot encrypt, the consequence, and the remedy. */
export function describeNodesUnableToEncrypt(cluster: Cluster, nodes: readonly Node[]): string[] {
  const mode = getEffectiveEncryptionMode(cluster, nodes.length);
  if (mode === 'off') return [];
  const unable = nodes.filter((node) => node.status.state !== 'down' && getEncryptionState(node) === 'unable');
  const effect = mode === 'required' ? 'Overlay networks cannot be used on' : 'Traffic cannot be encrypted on';
  return [...Map.groupBy(unable, findEncryptionProblem)]
    .slice(0, CAUSES_MAX)
    .map(([cause = '', group]) => `${effect} ${formatNodeNames(group)}: ${cause}`);
}

/** If both nodes of a pair are ready to encrypt, the WireGuard port between them is probably blocked. */
function describePlainPairs({ data_path_port }: Cluster, nodes: readonly Node[]): string[] {
  const pairs = listPlainPairs(nodes);
  if (pairs.length === 0) return [];
  const isBlocked = pairs.some((pair) => pair.every((end) => getEncryptionState(end) === 'ready'));
  const port = getWireguardPort(data_path_port || DATA_PATH_PORT_DEFAULT);
  const advice = isBlocked ? `. Open UDP port ${port} between them` : '';
  const names = formatShortList(pairs.map(formatNodePair).sort());
  return [`These nodes have no tunnel yet, and use plain VXLAN: ${names}${advice}`];
}

/**
 * Names the WireGuard tunnels that use another address of the peer than its data path address. Addresses that the peer
 * does not have are ignored: behind NAT, a node always answers from such an address.
 */
export function describeDetours(cluster: Cluster | undefined, nodes: readonly Node[]): string[] {
  const upNodes = new Map(nodes.filter(({ status }) => status.state !== 'down').map((node) => [node.id, node]));
  const descriptions = [...upNodes.values()]
    .flatMap(({ description }) => description?.encryption?.detours ?? [])
    .flatMap(({ node_id, addr }) => {
      const peer = upNodes.get(node_id);
      if (!peer?.description?.encryption?.addresses.includes(addr)) return [];
      return `${getNodeName(peer)} at ${addr} instead of ${peer.description.data_path_addr || peer.status.addr}`;
    });
  if (descriptions.length === 0) return [];
  const port = getWireguardPort(cluster?.data_path_port || DATA_PATH_PORT_DEFAULT);
  return [
    `Tunnels have left the data path, and reach ${formatShortList([...new Set(descriptions)].sort())}. They are still encrypted. To move them back, first make sure that UDP port ${port} is open on the data path, and then close the port at the address in use`,
  ];
}

const formatNodeNames = (nodes: readonly Node[]): string => formatShortList(nodes.map(getNodeName).sort());
