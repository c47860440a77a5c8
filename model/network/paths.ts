/**
 * Diagnoses broken network paths between nodes, from the probe results that the nodes report. A path leads from one
 * node to another, and carries overlay traffic as plain VXLAN or through WireGuard. Its `mtu` is the packet size that
 * it must carry, and `carried` the largest size that arrives (0 if nothing does). Pure.
 */
import { formatShortList } from '../../lib/short-list.js';
import type { NetworkPath } from '../../proto/gen/swarm/v1/NetworkPath.js';
import type { Node } from '../../proto/types.js';
import { listNodeFaults } from '../node/faults.js';
import { getNodeName } from '../node/name.js';
import { getNodeReason } from '../reasons.js';
import { isBehindNat, getWireguardPort } from './encryption.js';
import { formatMtuOption } from './facts.js';

interface NodeTable {
  get(id: string): Node | undefined;
  values(): Iterable<Node>;
}

export interface BrokenPath {
  from: Node;
  to: Node;
  path: NetworkPath;
  /** The likely cause. `nat` means that one of the two nodes is behind NAT, and they have no WireGuard tunnel. */
  cause: 'routing' | 'firewall' | 'nat' | 'two_nats' | 'mtu';
}

/**
 * Whether the node answers the managers. If it does not, failed probes of it say nothing about the network, and its own
 * report may be outdated.
 */
export function isResponsive({ status }: Node): boolean {
  const reason = getNodeReason(status);
  return status.state === 'ready' && reason !== 'busy' && reason !== 'restarting' && reason !== 'unreachable';
}

/** `paths` are the probe results of the node `from`. By default, its last reported ones. */
export function listBrokenPaths(
  from: Node,
  nodes: Pick<NodeTable, 'get'>,
  paths: readonly NetworkPath[] = from.description?.paths?.broken ?? [],
): BrokenPath[] {
  return paths.flatMap((path) => {
    const to = nodes.get(path.node_id);
    if (!to || path.carried >= path.mtu || !isResponsive(from) || !isResponsive(to)) return [];
    return { from, to, path, cause: inferPathFailureCause(path, [from, to]) };
  });
}

/**
 * A node reports the problem `route_diverted` if its host's routing rules divert overlay packets. Two nodes with the
 * same address are behind the same NAT, so NAT is not the cause between them.
 */
function inferPathFailureCause({ carried, encrypted }: NetworkPath, [from, to]: [Node, Node]): BrokenPath['cause'] {
  if (carried > 0) return 'mtu';
  if ([from, to].some((end) => listNodeFaults(end, 'route_diverted').length > 0)) return 'routing';
  const behindNatCount = from.status.addr === to.status.addr ? 0 : [from, to].filter(isBehindNat).length;
  if (behindNatCount === 2) return 'two_nats';
  return behindNatCount === 1 && !encrypted ? 'nat' : 'firewall';
}

/** Returns the ids of the nodes that reach no other node, although others are up. */
export function findIsolatedNodes(nodes: NodeTable): Set<string> {
  const isolated = new Set<string>();
  for (const node of nodes.values()) {
    if (!node.description?.paths) continue;
    for (const { from, to } of listBrokenPaths(node, nodes))
      for (const end of [from, to]) if (end.description?.paths?.reaches_nobody) isolated.add(end.id);
  }
  return isolated;
}

export interface PathExplanation {
  title: string;
  /** The title with the port and the likely cause. */
  text: string;
  advice: string;
}

/** Explains the broken paths of one node. Paths with the same port and cause share an explanation. */
export function explainPaths(broken: readonly BrokenPath[]): PathExplanation[] {
  const [first] = broken;
  if (!first) return [];
  const sameCause = broken.filter(({ cause, path }) => cause === first.cause && path.port === first.path.port);
  const narrowest = sameCause.reduce((a, b) => (b.path.carried < a.path.carried ? b : a));
  const peers = formatShortList(sameCause.map(({ to }) => getNodeName(to)).sort(), 4);
  return [explainPath(narrowest, peers), ...explainPaths(broken.filter((entry) => !sameCause.includes(entry)))];
}

/**
 * `peers` names the nodes that `from` cannot reach. `may_lack_icmp` means that blocked ICMP could also explain the lost
 * probes.
 */
function explainPath({ from, to, path, cause }: BrokenPath, peers: string): PathExplanation {
  const { port, encrypted, mtu, carried, may_lack_icmp } = path;
  const title = `node ${getNodeName(from)} ${cause === 'mtu' ? 'loses large packets to' : 'cannot reach'} ${peers}`;
  const titleWithPort = `${title} on UDP port ${port} (${encrypted ? 'WireGuard' : 'VXLAN'})`;
  const tunnelPort = encrypted ? port : getWireguardPort(port);
  const couldAlsoUseWireguard =
    !encrypted && [from, to].every(({ description }) => description?.encryption?.state === 'ready');
  switch (cause) {
    case 'routing':
      return {
        title,
        text: `${title}. Likely cause: a policy rule, such as that of a VPN`,
        advice: 'Use "swarm status" to see the rule and its remedy',
      };
    case 'firewall':
      return {
        title,
        text: `${titleWithPort}. Likely cause: a firewall`,
        advice: `Allow UDP ${couldAlsoUseWireguard ? `ports ${port} and ${tunnelPort}` : `port ${port}`}${may_lack_icmp ? ' and ICMP' : ''} between these nodes in both directions, on the hosts and at their provider`,
      };
    case 'nat':
      return {
        title,
        text: `${titleWithPort}. Likely cause: one side is behind NAT, which only WireGuard can cross`,
        advice: `Use "swarm update --encryption required" after you have installed wireguard-tools on both hosts, and allowed UDP port ${tunnelPort} on the other side`,
      };
    case 'two_nats':
      return {
        title,
        text: `${titleWithPort}. Likely cause: they are behind different NATs, so neither can connect to the other`,
        advice: `Forward UDP port ${tunnelPort} (WireGuard) to the node on one of the routers, or connect the hosts through a VPN`,
      };
    case 'mtu':
      return {
        title,
        text: `${titleWithPort}: packets of ${carried} bytes arrive, but not those of ${mtu}, so large requests hang. Likely cause: a link with a smaller MTU, and blocked ICMP`,
        advice: `Lower the MTU of the interface on each of these hosts by ${mtu - carried} bytes, or create the networks with ${formatMtuOption(carried)}`,
      };
  }
}
