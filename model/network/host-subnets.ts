/**
 * Conflicts between overlay networks and the subnets that hosts use themselves. An overlay's bridge has a route in its
 * host's routing table, and the longer prefix wins. So an overlay works inside a wider route, and takes over that part
 * of its addresses.
 *
 * A host reports each subnet with a kind: `connected` (it has an address there), `routed` (it has a route there),
 * `contacted` (it has only had a connection there), or `overlay` (an overlay network that it already has).
 */
import { isBlockWithin, blocksOverlap, parseSubnet, type IpBlock } from '../../lib/ip.js';
import type { HostSubnet } from '../../proto/gen/swarm/v1/HostSubnet.js';
import type { Node } from '../../proto/types.js';

/** Cached, since the scheduler checks the same entries for each kind of task. */
const blockCache = new WeakMap<HostSubnet, IpBlock | undefined>();
function parseHostSubnet(entry: HostSubnet): IpBlock | undefined {
  if (!blockCache.has(entry)) blockCache.set(entry, parseSubnet(entry.subnet));
  return blockCache.get(entry);
}

/**
 * Whether a host must not create an overlay with this subnet. If the overlay overlaps a `connected` subnet, the host
 * could lose its gateway or its neighbours. If it contains a `routed` subnet, the host's route would win, and capture
 * the packets of containers.
 */
export function conflictsWithOverlay(entry: HostSubnet, overlay: IpBlock): boolean {
  const { kind } = entry;
  const hostBlock = parseHostSubnet(entry);
  if (!hostBlock) return false;
  return kind === 'connected'
    ? blocksOverlap(hostBlock, overlay)
    : kind === 'routed' && isBlockWithin(hostBlock, overlay);
}

/**
 * Returns the host subnet that keeps a node from creating an overlay. An overlay that the node already has stays
 * usable.
 */
export function findConflictingSubnet({ description }: Node, overlay: IpBlock): HostSubnet | undefined {
  const all = description?.host_subnets ?? [];
  const hasOverlay = all.some(({ kind, subnet }) => kind === 'overlay' && parseSubnet(subnet)?.base === overlay.base);
  return hasOverlay ? undefined : all.find((entry) => conflictsWithOverlay(entry, overlay));
}

export const describeHostRoute = ({ subnet, device }: HostSubnet): string =>
  `the route to ${subnet}${device && ` by ${device}`}`;

export interface SharedSubnet extends HostSubnet {
  block: IpBlock;
  nodes: Node[];
}

/**
 * Returns the subnets that the hosts use outside the swarm. A subnet that several hosts report is listed once, with all
 * their nodes.
 */
export function listHostSubnets(nodes: Iterable<Node>): SharedSubnet[] {
  const subnetsByKey = new Map<string, SharedSubnet>();
  for (const node of nodes)
    for (const entry of node.description?.host_subnets ?? []) {
      if (entry.kind === 'overlay') continue;
      const key = `${entry.kind} ${entry.subnet} ${entry.device}`;
      const known = subnetsByKey.get(key);
      known?.nodes.push(node);
      const block = known ? undefined : parseSubnet(entry.subnet);
      if (block) subnetsByKey.set(key, { ...entry, block, nodes: [node] });
    }
  return [...subnetsByKey.values()];
}
