/**
 * Conflicts between overlay networks and the subnets that hosts use themselves. An overlay's bridge has a route in its
 * host's table, and the longer prefix wins. So an overlay works inside a wider route, and takes over that part of its
 * addresses.
 */
import { isWithin, overlaps, subnetOf, type Block } from '../../lib/ip.js';
import type { HostSubnet } from '../../proto/gen/swarm/v1/HostSubnet.js';
import type { Node } from '../../proto/types.js';

/** Cached, since the scheduler checks the same entries for each kind of task. */
const parsed = new WeakMap<HostSubnet, Block | undefined>();
function blockOf(entry: HostSubnet): Block | undefined {
  if (!parsed.has(entry)) parsed.set(entry, subnetOf(entry.subnet));
  return parsed.get(entry);
}

/**
 * Whether a host must not create an overlay with this subnet. The host could lose its gateway or its neighbours, or its
 * own route would win, and capture the packets of containers.
 */
export function rulesOut(entry: HostSubnet, overlay: Block): boolean {
  const { kind } = entry;
  const own = blockOf(entry);
  if (!own) return false;
  return kind === 'connected' ? overlaps(own, overlay) : kind === 'routed' && isWithin(own, overlay);
}

/**
 * Returns the host subnet that keeps a node from creating an overlay. An overlay that the node already has stays
 * usable.
 */
export function obstacleOn({ description }: Node, overlay: Block): HostSubnet | undefined {
  const all = description?.host_subnets ?? [];
  const isThere = all.some(({ kind, subnet }) => kind === 'overlay' && subnetOf(subnet)?.base === overlay.base);
  return isThere ? undefined : all.find((each) => rulesOut(each, overlay));
}

export const routeInWords = ({ subnet, device }: HostSubnet): string =>
  `the route to ${subnet}${device && ` by ${device}`}`;

export interface SharedSubnet extends HostSubnet {
  block: Block;
  nodes: Node[];
}

/**
 * Returns the subnets that the hosts use outside the swarm. A subnet that several hosts report is listed once, with all
 * their nodes.
 */
export function hostSubnetsOf(nodes: Iterable<Node>): SharedSubnet[] {
  const found = new Map<string, SharedSubnet>();
  for (const node of nodes)
    for (const each of node.description?.host_subnets ?? []) {
      if (each.kind === 'overlay') continue;
      const key = `${each.kind} ${each.subnet} ${each.device}`;
      const known = found.get(key);
      known?.nodes.push(node);
      const block = known ? undefined : subnetOf(each.subnet);
      if (block) found.set(key, { ...each, block, nodes: [node] });
    }
  return [...found.values()];
}
