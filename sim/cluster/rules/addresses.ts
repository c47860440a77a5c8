/** No address, subnet, VXLAN identifier or published port is given twice. Checked at every commit. */
import { blocksOverlap, parseSubnet } from '../../../lib/ip.js';
import { must } from '../../../lib/assert.js';
import type { Commit, StoreEvent, StoreView } from '../../../manager/store/types.js';
import { isAtLeast, isTerminal, isDesiredToRun } from '../../../model/task/state.js';
import type { Task } from '../../../proto/types.js';
import { rule } from '../../context.js';

export const plain = (address: string): string => address.split('/', 1)[0] ?? '';
export const addressesOf = ({ networks }: Task): string[] => networks.flatMap(({ addresses }) => addresses.map(plain));

/** A task that is unwanted before it was sent to a node has no use for its addresses. */
const holdsAddresses = (task: Task): boolean =>
  !isTerminal(task.status.state) && (isDesiredToRun(task) || isAtLeast(task.status.state, 'assigned'));

export function checkAddresses({ events }: Commit, view: StoreView): void {
  if (!events.some(mayGive)) return;
  const holders = new Map<string, string>();
  const claim = (what: string, holder: string): void => {
    const other = holders.get(what);
    rule(other === undefined, 'no address twice', () => `${what} belongs to ${String(other)} and to ${holder}`);
    holders.set(what, holder);
  };
  const subnets = [...view.networks.values()].flatMap(({ spec: { name }, state }) => {
    if (state) claim(`VXLAN ${state.vni}`, name);
    for (const { gateway } of state?.ipam ?? []) claim(gateway, name);
    return (state?.ipam ?? []).map(({ subnet }) => ({ name, block: must(parseSubnet(subnet), 'a subnet') }));
  });
  for (const { id, attachments } of view.nodes.values()) {
    for (const address of attachments.flatMap(({ addresses }) => addresses)) claim(plain(address), id);
  }
  for (const { spec, endpoint } of view.services.values()) {
    for (const { addr } of endpoint?.virtual_ips ?? []) claim(plain(addr), spec.name);
    for (const { protocol, published_port: port, publish_mode } of endpoint?.ports ?? [])
      if (publish_mode === 'ingress' && port !== 0) claim(`port ${protocol}/${port}`, spec.name);
  }
  for (const task of view.tasks.values())
    if (holdsAddresses(task)) for (const address of addressesOf(task)) claim(address, `task ${task.id}`);
  for (const one of subnets) {
    const other = subnets.find((each) => each !== one && blocksOverlap(each.block, one.block));
    rule(!other, 'no address twice', () => `the subnets of ${one.name} and ${String(other?.name)} overlap`);
  }
}

/** Most commits only change the status of tasks. */
function mayGive(event: StoreEvent): boolean {
  if (event.action === 'remove') return false;
  if (event.kind !== 'task') return ['network', 'node', 'service'].includes(event.kind);
  const assigned = (task: Task): string => (holdsAddresses(task) ? addressesOf(task).join() : '');
  const now = assigned(event.object);
  return now !== '' && (event.action === 'create' || now !== assigned(event.old));
}
