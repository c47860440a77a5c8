import { parseAddr } from '../proto/rpc/address.js';
import type { Node } from '../proto/types.js';
import { nodeName } from './resolve.js';
import type { StoreView } from './store/types.js';

/** Returns the known IP addresses at which the nodes reach each other. No overlay network may contain them. */
export function* nodeAddresses(view: StoreView): Generator<{ hostname: string; addr: string }, void> {
  for (const node of view.nodes.values())
    for (const addr of addressesOfNode(node)) yield { hostname: nodeName(node) || node.id, addr };
}

export function addressesOfNode({ status, description, manager_status }: Node): string[] {
  const addrs = [status.addr, description?.data_path_addr ?? ''];
  if (manager_status?.addr) addrs.push(parseAddr(manager_status.addr).host);
  return addrs.filter((addr, at) => addr !== '' && addrs.indexOf(addr) === at);
}
