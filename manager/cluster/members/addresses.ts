import { canonicalizeAddress } from '../../../lib/ip.js';
import { parseAddr } from '../../../proto/rpc/address.js';
import type { StoreView } from '../../store/types.js';

/**
 * Returns the addresses (host:port) of managers that are members of the raft group, or are joining it. The leader's
 * comes first.
 */
export function listManagerAddrs(view: StoreView, leader: string | undefined): string[] {
  const managers = [...view.nodes.values()].filter(({ manager_status }) => manager_status?.addr);
  managers.sort((a, b) => Number(b.id === leader) - Number(a.id === leader));
  return managers.flatMap(({ manager_status }) => manager_status?.addr ?? []);
}

/** Returns the addresses of the other managers. Unreachable ones come last, since they take long to fail. */
export function listPeerAddrs(view: StoreView, self: string): string[] {
  const others = [...view.nodes.values()].flatMap(({ id, manager_status: status }) =>
    status?.addr && id !== self ? [status] : [],
  );
  others.sort((a, b) => Number(a.reachability === 'unreachable') - Number(b.reachability === 'unreachable'));
  return others.map(({ addr }) => addr);
}

export function findManagerAddr(view: StoreView, id: string | undefined): string | undefined {
  return (id !== undefined && view.nodes.get(id)?.manager_status?.addr) || undefined;
}

/** Compares two host:port addresses. An IPv6 address can be written in many ways. */
export function isSameAddr(first: string, second: string): boolean {
  const [a, b] = [parseAddr(first), parseAddr(second)];
  return a.port === b.port && canonicalizeAddress(a.host) === canonicalizeAddress(b.host);
}
