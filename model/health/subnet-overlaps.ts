/** The health rule for overlay networks whose subnet overlaps with an IP route of a host. */
import { formatBlock, isBlockWithin, blocksOverlap, parseBlock, type IpBlock } from '../../lib/ip.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { mapInSteps, type PausableWork } from '../../lib/slices.js';
import { formatShortList } from '../../lib/short-list.js';
import type { Network } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import {
  listHostSubnets,
  findConflictingSubnet,
  describeHostRoute,
  conflictsWithOverlay,
  type SharedSubnet,
} from '../network/host-subnets.js';
import { getAddressPools } from '../network/pools.js';
import { getNodeName } from '../node/name.js';
import type { HealthContext, HealthFinding, HealthView } from './problem.js';

export interface HostRouteOverlap {
  network: Network;
  subnet: IpBlock;
  /** The host's IP route, with all nodes whose hosts have it. */
  route: SharedSubnet;
}

/** Returns the worst overlap of each network that has one. */
export function* findSubnetOverlaps(view: HealthView): PausableWork<HostRouteOverlap[]> {
  const nodes = [...view.nodes.values()].filter(({ status }) => !status.has_left);
  /** "contacted" subnets are not routes: a host has only had a connection there, through its default route. */
  const hostRoutes = listHostSubnets(nodes).filter(({ kind }) => kind !== 'contacted');
  const pools = getAddressPools(view.cluster()).pools.flatMap((pool) => parseBlock(pool) ?? []);
  const overlapsByNetwork = yield* mapInSteps(view.networks.values(), (network) => {
    const subnet = parseBlock(network.state?.ipam[0]?.subnet ?? '');
    if (!subnet || network.pending_delete) return [];
    // If the user has chosen an address pool inside a wider route, these addresses count as reserved for the swarm, and
    // the overlap is not reported.
    const isReserved = ({ block }: SharedSubnet): boolean =>
      pools.some((pool) => pool.prefix > block.prefix && isBlockWithin(subnet, pool));
    const overlapping = hostRoutes.filter(({ block }) => blocksOverlap(block, subnet));
    const route =
      overlapping.find((candidate) => conflictsWithOverlay(candidate, subnet)) ??
      overlapping.find((candidate) => !isReserved(candidate));
    return route ? [{ network, subnet, route }] : [];
  });
  return overlapsByNetwork.flat();
}

export function buildOverlapFinding(
  { network, subnet, route }: HostRouteOverlap,
  { now }: HealthContext,
): HealthFinding {
  const { name } = network.spec;
  const nodes = formatShortList(route.nodes.map(getNodeName).sort());
  const isWider = !conflictsWithOverlay(route, subnet);
  const effect = route.nodes.some((node) => findConflictingSubnet(node, subnet))
    ? 'its tasks cannot start there'
    : 'these addresses lead to only one of the two there';
  const reserveAdvice =
    '. If no machine has such an address, reserve a part of that route for the swarm: "swarm update --default-addr-pool"';
  return {
    title: `network ${name} overlaps with a route of ${nodes}`,
    text: `network ${name} (${formatBlock(subnet)}) overlaps with ${describeHostRoute(route)} on ${nodes}: ${effect}`,
    since: now,
    advice: `Remove the route, or ${adviseOnRenumbering(network)}${isWider ? reserveAdvice : ''}`,
  };
}

/**
 * Returns how to give the network another subnet. An `extension` is a network that adds addresses to the ingress
 * network.
 */
function adviseOnRenumbering({ spec }: Network): string {
  const name = shellQuote(spec.name);
  if (spec.extension) return `add another subnet with "swarm network grow", and run "swarm network rm ${name}"`;
  if (spec.ingress)
    return `run "swarm network rm ${name}" and "swarm network create --ingress ${name}" while no service has a port or route`;
  if (!(STACK_LABEL in spec.labels)) return 'move the services to a new network, which gets a free subnet';
  const keys = spec.ipam?.configs.length ? '"name" and "subnet"' : '"name"';
  return `give the network another ${keys} in the stack file, deploy, and run "swarm network rm ${name}"`;
}
