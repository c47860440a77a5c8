/**
 * Returns notes for `swarm status` on traffic between nodes that is unencrypted, or takes another route than
 * configured. These are not alerts: the traffic flows, and the swarm's setting allows it. In the mode "on", nodes
 * encrypt with WireGuard, but two nodes that have never had a tunnel may use plain VXLAN. The mode "required" has no
 * such exception. A node's data path address is the one at which other nodes should send it overlay traffic.
 */
import { formatShortList } from '../../lib/short-list.js';
import type { Cluster, Node } from '../../proto/types.js';
import { isPrivateAddress } from '../dns/addresses.js';
import { ENCRYPTION_LEVEL } from '../features/levels.js';
import {
  DATA_PATH_PORT_DEFAULT,
  getClusterEncryptionMode,
  getEncryptionState,
  getWireguardPort,
} from '../network/encryption.js';
import { getNodeName } from '../node/name.js';

export function buildEncryptionNotes(cluster: Cluster | undefined, nodes: readonly Node[]): string[] {
  if (!cluster || nodes.length < 2) return [];
  const mode = getClusterEncryptionMode(cluster);
  if (mode === 'off') return [...describeExposure(cluster, nodes), ...describeDetours(cluster, nodes)];
  return [
    ...describeNodesUnableToEncrypt(cluster, nodes),
    ...(mode === 'on' ? describeUnencryptedPairs(cluster, nodes) : []),
    ...describeDetours(cluster, nodes),
  ];
}

/** Warns of unencrypted traffic between public addresses, unless a user has explicitly chosen `off`. */
function describeExposure({ spec, feature_level }: Cluster, nodes: readonly Node[]): string[] {
  const exposed = nodes.filter(({ description, status }) => {
    const addr = description?.data_path_addr || status.addr;
    return addr !== '' && !isPrivateAddress(addr);
  });
  if (exposed.length === 0 || spec.network_encryption === 'off') return [];
  const verb = feature_level < ENCRYPTION_LEVEL ? 'Upgrade all managers, and run' : 'Run';
  return [
    `Traffic between nodes is not encrypted by default, and uses the public addresses of ${formatNodeNames(exposed)}. ${verb} "swarm update --encryption on", which restarts no task`,
  ];
}

/** Names the nodes that cannot encrypt (their state is 'unable'), the consequence, and the remedy. */
export function describeNodesUnableToEncrypt(cluster: Cluster, nodes: readonly Node[]): string[] {
  const mode = getClusterEncryptionMode(cluster);
  if (mode === 'off') return [];
  const unable = nodes.filter((node) => node.status.state !== 'down' && getEncryptionState(node) === 'unable');
  const effect = mode === 'required' ? 'Overlay networks cannot be used on' : 'Traffic cannot be encrypted on';
  return [...Map.groupBy(unable, getEncryptionProblem)]
    .slice(0, CAUSES_MAX)
    .map(([cause, group]) => `${effect} ${formatNodeNames(group)}: ${cause}`);
}
const CAUSES_MAX = 5;
const getEncryptionProblem = ({ description }: Node): string =>
  description?.encryption?.problem ?? 'swarmd is too old for --encryption. Run "swarm upgrade"';

/**
 * Names the pairs of nodes that use plain VXLAN (`plain_peers`). If both ends are 'ready' to encrypt, the WireGuard
 * port between them is probably blocked.
 */
function describeUnencryptedPairs({ data_path_port }: Cluster, nodes: readonly Node[]): string[] {
  const upNodes = new Map(nodes.filter(({ status }) => status.state !== 'down').map((node) => [node.id, node]));
  const pairs = new Set<string>();
  let isBlocked = false;
  for (const node of upNodes.values()) {
    for (const peer of node.description?.encryption?.plain_peers.flatMap((id) => upNodes.get(id) ?? []) ?? []) {
      pairs.add([node, peer].map(getNodeName).sort().join(' and '));
      isBlocked ||= [node, peer].every((end) => getEncryptionState(end) === 'ready');
    }
  }
  if (pairs.size === 0) return [];
  const port = getWireguardPort(data_path_port || DATA_PATH_PORT_DEFAULT);
  const advice = isBlocked ? `. Open UDP port ${port} between them` : '';
  return [`These nodes have no tunnel yet, and use plain VXLAN: ${formatShortList([...pairs].sort())}${advice}`];
}

/**
 * Names the WireGuard tunnels that use another address of the peer than its data path address. Addresses that the peer
 * does not have are ignored: behind NAT, a node always answers from such an address.
 */
function describeDetours({ data_path_port }: Cluster, nodes: readonly Node[]): string[] {
  const upNodes = new Map(nodes.filter(({ status }) => status.state !== 'down').map((node) => [node.id, node]));
  const descriptions = [...upNodes.values()]
    .flatMap(({ description }) => description?.encryption?.detours ?? [])
    .flatMap(({ node_id, addr }) => {
      const peer = upNodes.get(node_id);
      if (!peer?.description?.encryption?.addresses.includes(addr)) return [];
      return `${getNodeName(peer)} at ${addr} instead of ${peer.description.data_path_addr || peer.status.addr}`;
    });
  if (descriptions.length === 0) return [];
  const port = getWireguardPort(data_path_port || DATA_PATH_PORT_DEFAULT);
  return [
    `Tunnels have left the data path, and reach ${formatShortList([...new Set(descriptions)].sort())}. They are still encrypted. To move them back, first make sure that UDP port ${port} is open on the data path, and then close the port at the address in use`,
  ];
}

const formatNodeNames = (nodes: readonly Node[]): string => formatShortList(nodes.map(getNodeName).sort());
