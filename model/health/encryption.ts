/**
 * Returns notes for `swarm status` on traffic between nodes that is unencrypted, or takes another route than
 * configured. These are not alerts: the traffic flows, and the swarm's setting allows it.
 */
import { groupBy } from '../../lib/group-by.js';
import { someOf } from '../../lib/some-of.js';
import type { Cluster, Node } from '../../proto/types.js';
import { isPrivateAddress } from '../dns/addresses.js';
import { ENCRYPTION_LEVEL } from '../features/table.js';
import { DATA_PATH_PORT_DEFAULT, encryptionOf, encryptionStateOf, wireguardPortOf } from '../network/encryption.js';
import { nodeName } from '../node/name.js';

export function encryptionNotes(cluster: Cluster | undefined, nodes: readonly Node[]): string[] {
  if (!cluster || nodes.length < 2) return [];
  const mode = encryptionOf(cluster);
  if (mode === 'off') return [...exposure(cluster, nodes), ...detours(cluster, nodes)];
  return [
    ...unableNodes(cluster, nodes),
    ...(mode === 'on' ? plainPairs(cluster, nodes) : []),
    ...detours(cluster, nodes),
  ];
}

/** Warns of unencrypted traffic between public addresses, unless a user has explicitly chosen `off`. */
function exposure({ spec, feature_level }: Cluster, nodes: readonly Node[]): string[] {
  const exposed = nodes.filter(({ description, status }) => {
    const addr = description?.data_path_addr || status.addr;
    return addr !== '' && !isPrivateAddress(addr);
  });
  if (exposed.length === 0 || spec.network_encryption === 'off') return [];
  const run = feature_level < ENCRYPTION_LEVEL ? 'Upgrade all managers, and run' : 'Run';
  return [
    `Traffic between nodes is not encrypted by default, and uses the public addresses of ${namesOf(exposed)}. ${run} "swarm update --encryption on", which restarts no task`,
  ];
}

/** Names the nodes that cannot encrypt, the consequence, and the remedy. */
export function unableNodes(cluster: Cluster, nodes: readonly Node[]): string[] {
  const mode = encryptionOf(cluster);
  if (mode === 'off') return [];
  const unable = nodes.filter((node) => node.status.state !== 'down' && encryptionStateOf(node) === 'unable');
  const effect = mode === 'required' ? 'Overlay networks cannot be used on' : 'Traffic cannot be encrypted on';
  return [...groupBy(unable, causeOf)]
    .slice(0, CAUSES_MAX)
    .map(([cause, all]) => `${effect} ${namesOf(all)}: ${cause}`);
}
const CAUSES_MAX = 5;
const causeOf = ({ description }: Node): string =>
  description?.encryption?.problem ?? 'swarmd is too old for --encryption. Run "swarm upgrade"';

function plainPairs({ data_path_port }: Cluster, nodes: readonly Node[]): string[] {
  const up = new Map(nodes.filter(({ status }) => status.state !== 'down').map((node) => [node.id, node]));
  const pairs = new Set<string>();
  let isBlocked = false;
  for (const node of up.values()) {
    for (const peer of node.description?.encryption?.plain_peers.flatMap((id) => up.get(id) ?? []) ?? []) {
      pairs.add([node, peer].map(nodeName).sort().join(' and '));
      isBlocked ||= [node, peer].every((each) => encryptionStateOf(each) === 'ready');
    }
  }
  if (pairs.size === 0) return [];
  const port = wireguardPortOf(data_path_port || DATA_PATH_PORT_DEFAULT);
  const advice = isBlocked ? `. Open UDP port ${port} between them` : '';
  return [`These nodes have no tunnel yet, and use plain VXLAN: ${someOf([...pairs].sort())}${advice}`];
}

/**
 * Names the WireGuard tunnels that use another address of the peer than its data path address. Addresses that the peer
 * does not have are ignored: behind NAT, a node always answers from such an address.
 */
function detours({ data_path_port }: Cluster, nodes: readonly Node[]): string[] {
  const up = new Map(nodes.filter(({ status }) => status.state !== 'down').map((node) => [node.id, node]));
  const found = [...up.values()]
    .flatMap(({ description }) => description?.encryption?.detours ?? [])
    .flatMap(({ node_id, addr }) => {
      const peer = up.get(node_id);
      if (!peer?.description?.encryption?.addresses.includes(addr)) return [];
      return `${nodeName(peer)} at ${addr} instead of ${peer.description.data_path_addr || peer.status.addr}`;
    });
  if (found.length === 0) return [];
  const port = wireguardPortOf(data_path_port || DATA_PATH_PORT_DEFAULT);
  return [
    `Tunnels have left the data path, and reach ${someOf([...new Set(found)].sort())}. They are still encrypted. To move them back, first make sure that UDP port ${port} is open on the data path, and then close the port at the address in use`,
  ];
}

const namesOf = (nodes: readonly Node[]): string => someOf(nodes.map(nodeName).sort());
