/** The health rule for networks that run out of addresses. */
import { parseCidr } from '../../lib/ip.js';
import { eachInSteps, type Steps } from '../../lib/slices.js';
import type { Network } from '../../proto/types.js';
import { holdsAddresses, isUsable } from '../network/needs.js';
import { howToMakeRoom } from '../network/room.js';
import { FULL } from '../usage/disks.js';
import { percent } from './nodes.js';
import type { Facts, Finding, HealthView } from './problem.js';

/** The addresses that are never assigned: the first and the last of a subnet, and its gateway. */
const KEPT_BACK = 3;

/** Counts only IPv4 addresses. IPv6 addresses never run out. */
export interface NetworkUse {
  network: Network;
  used: number;
  total: number;
}

/** The ingress network is counted together with its extensions (the networks that add addresses to it). */
export function* networkUses(view: HealthView): Steps<NetworkUse[]> {
  const used = yield* addressesInUse(view);
  const uses = [...view.networks.values()]
    .filter((network) => isUsable(network) && !network.pending_delete)
    .map((network) => ({ network, used: used.get(network.id) ?? 0, total: totalOf(network) }));
  const mesh = uses.filter(({ network }) => network.spec.ingress);
  const sum = (figure: 'used' | 'total'): number => mesh.reduce((all, use) => all + use[figure], 0);
  return uses
    .filter(({ network }) => !network.spec.extension)
    .map((use) => (use.network.spec.ingress ? { ...use, used: sum('used'), total: sum('total') } : use));
}

export function networkFull({ network, used, total }: NetworkUse, { now }: Facts): Finding | undefined {
  const part = Math.min(used / total, 1);
  if (part <= FULL) return undefined;
  const title = `network ${network.spec.name} is ${part < 1 ? 'nearly full' : 'full'}`;
  const text = `${title}: ${percent(part)} of its ${total} addresses are in use`;
  return { title, text, since: now, advice: howToMakeRoom(network) };
}

function* addressesInUse({ tasks, services, nodes, networks }: HealthView): Steps<Map<string, number>> {
  const used = new Map<string, number>();
  const add = (id: string, count: number): void => void used.set(id, (used.get(id) ?? 0) + count);
  yield* eachInSteps(services.values(), ({ id, endpoint }) => {
    for (const { network_id } of endpoint?.virtual_ips ?? []) add(network_id, 1);
    for (const task of tasks.byService(id))
      if (holdsAddresses(task)) for (const { network_id } of task.networks) add(network_id, 1);
  });
  yield* eachInSteps(nodes.values(), ({ attachments }) => {
    for (const { network_id, addresses } of attachments)
      for (const own of addresses.slice(0, 1))
        add(network_id, networks.get(network_id)?.spec.ingress ? 1 : sizeOf(own));
  });
  return used;
}

/** For an IP range, the count includes the gateway if the gateway is inside the range. */
function totalOf({ state }: Network): number {
  const { subnet = '', ip_range: range = '' } = state?.ipam[0] ?? {};
  return Math.min(sizeOf(range || subnet), sizeOf(subnet) - KEPT_BACK);
}

const sizeOf = (block: string): number => 2 ** (32 - (parseCidr(block)?.prefix ?? 32));
