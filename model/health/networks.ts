/**
 * The health rule for networks that run out of addresses. Its findings appear in `swarm status` and in alerts.
 * `PausableWork` is a generator that yields between steps, so that a long computation does not block the event loop.
 */
import { parseCidr } from '../../lib/ip.js';
import { forEachInSteps, type PausableWork } from '../../lib/slices.js';
import type { Network } from '../../proto/types.js';
import { holdsAddresses, isNetworkUsable } from '../network/needs.js';
import { formatAddressShortageAdvice } from '../network/room.js';
import { NEARLY_FULL_RATIO } from '../usage/disks.js';
import { formatPercent } from './nodes.js';
import type { HealthContext, HealthFinding, HealthView } from './problem.js';

/** The addresses that are never assigned: the first and the last of a subnet, and its gateway. */
const RESERVED_ADDRESSES = 3;

/** Counts only IPv4 addresses. IPv6 addresses never run out. */
export interface NetworkAddressUsage {
  network: Network;
  used: number;
  total: number;
}

/** The ingress network is counted together with its extensions (the networks that add addresses to it). */
export function* computeAddressUsage(view: HealthView): PausableWork<NetworkAddressUsage[]> {
  const used = yield* countUsedAddresses(view);
  const usages = [...view.networks.values()]
    .filter((network) => isNetworkUsable(network) && !network.pending_delete)
    .map((network) => ({ network, used: used.get(network.id) ?? 0, total: countAssignableAddresses(network) }));
  const ingressUsages = usages.filter(({ network }) => network.spec.ingress);
  const sum = (field: 'used' | 'total'): number =>
    ingressUsages.reduce((sumSoFar, usage) => sumSoFar + usage[field], 0);
  return usages
    .filter(({ network }) => !network.spec.extension)
    .map((usage) => (usage.network.spec.ingress ? { ...usage, used: sum('used'), total: sum('total') } : usage));
}

export function findFullNetwork(
  { network, used, total }: NetworkAddressUsage,
  { now }: HealthContext,
): HealthFinding | undefined {
  const fraction = Math.min(used / total, 1);
  if (fraction <= NEARLY_FULL_RATIO) return undefined;
  const title = `network ${network.spec.name} is ${fraction < 1 ? 'nearly full' : 'full'}`;
  const text = `${title}: ${formatPercent(fraction)} of its ${total} addresses are in use`;
  return { title, text, since: now, advice: formatAddressShortageAdvice(network) };
}

/**
 * Returns the number of used addresses by network id. A node holds one address in the ingress network, and a whole
 * block of addresses in any other network to which it is attached.
 */
function* countUsedAddresses({ tasks, services, nodes, networks }: HealthView): PausableWork<Map<string, number>> {
  const used = new Map<string, number>();
  const add = (id: string, count: number): void => void used.set(id, (used.get(id) ?? 0) + count);
  yield* forEachInSteps(services.values(), ({ id, endpoint }) => {
    for (const { network_id } of endpoint?.virtual_ips ?? []) add(network_id, 1);
    for (const task of tasks.byService(id))
      if (holdsAddresses(task)) for (const { network_id } of task.networks) add(network_id, 1);
  });
  yield* forEachInSteps(nodes.values(), ({ attachments }) => {
    for (const { network_id, addresses } of attachments)
      for (const address of addresses.slice(0, 1))
        add(network_id, networks.get(network_id)?.spec.ingress ? 1 : computeBlockSize(address));
  });
  return used;
}

/** For an IP range, the count includes the gateway if the gateway is inside the range. */
function countAssignableAddresses({ state }: Network): number {
  const { subnet = '', ip_range: range = '' } = state?.ipam[0] ?? {};
  return Math.min(computeBlockSize(range || subnet), computeBlockSize(subnet) - RESERVED_ADDRESSES);
}

const computeBlockSize = (block: string): number => 2 ** (32 - (parseCidr(block)?.prefix ?? 32));
