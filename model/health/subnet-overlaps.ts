/** The health rule for overlay networks whose subnet overlaps with an IP route of a host. */
import { formatBlock, isWithin, overlaps, parseBlock, type Block } from '../../lib/ip.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { mapInSteps, type Steps } from '../../lib/slices.js';
import { someOf } from '../../lib/some-of.js';
import type { Network } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { hostSubnetsOf, obstacleOn, routeInWords, rulesOut, type SharedSubnet } from '../network/host-subnets.js';
import { poolsOf } from '../network/pools.js';
import { nodeName } from '../node/name.js';
import type { Facts, Finding, HealthView } from './problem.js';

export interface Overlap {
  network: Network;
  subnet: Block;
  route: SharedSubnet;
}

/** Returns the worst overlap of each network that has one. */
export function* subnetOverlaps(view: HealthView): Steps<Overlap[]> {
  const nodes = [...view.nodes.values()].filter(({ status }) => !status.has_left);
  const routes = hostSubnetsOf(nodes).filter(({ kind }) => kind !== 'contacted');
  const pools = poolsOf(view.cluster()).pools.flatMap((pool) => parseBlock(pool) ?? []);
  const found = yield* mapInSteps(view.networks.values(), (network) => {
    const subnet = parseBlock(network.state?.ipam[0]?.subnet ?? '');
    if (!subnet || network.pending_delete) return [];
    // A user who chooses an address pool inside a wider route has reserved these addresses for the swarm.
    const isReserved = ({ block }: SharedSubnet): boolean =>
      pools.some((pool) => pool.prefix > block.prefix && isWithin(subnet, pool));
    const all = routes.filter(({ block }) => overlaps(block, subnet));
    const route = all.find((each) => rulesOut(each, subnet)) ?? all.find((each) => !isReserved(each));
    return route ? [{ network, subnet, route }] : [];
  });
  return found.flat();
}

export function networkOverlap({ network, subnet, route }: Overlap, { now }: Facts): Finding {
  const { name } = network.spec;
  const nodes = someOf(route.nodes.map(nodeName).sort());
  const isWider = !rulesOut(route, subnet);
  const effect = route.nodes.some((node) => obstacleOn(node, subnet))
    ? 'its tasks cannot start there'
    : 'these addresses lead to only one of the two there';
  const reserve =
    '. If no machine has such an address, reserve a part of that route for the swarm: "swarm update --default-addr-pool"';
  return {
    title: `network ${name} overlaps with a route of ${nodes}`,
    text: `network ${name} (${formatBlock(subnet)}) overlaps with ${routeInWords(route)} on ${nodes}: ${effect}`,
    since: now,
    advice: `Remove the route, or ${howToRenumber(network)}${isWider ? reserve : ''}`,
  };
}

function howToRenumber({ spec }: Network): string {
  const name = shellQuote(spec.name);
  if (spec.extension) return `add another subnet with "swarm network grow", and run "swarm network rm ${name}"`;
  if (spec.ingress)
    return `run "swarm network rm ${name}" and "swarm network create --ingress ${name}" while no service has a port or route`;
  if (!(STACK_LABEL in spec.labels)) return 'move the services to a new network, which gets a free subnet';
  const keys = spec.ipam?.configs.length ? '"name" and "subnet"' : '"name"';
  return `give the network another ${keys} in the stack file, deploy, and run "swarm network rm ${name}"`;
}
