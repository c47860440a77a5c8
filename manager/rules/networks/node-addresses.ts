import { bitsOf, parseAddress, type Block } from '../../../lib/ip.js';
import { parseAddr } from '../../../proto/rpc/address.js';
import type { Node } from '../../../proto/types.js';

/** Returns the known IP addresses at which other nodes reach this one. No overlay network may contain them. */
export function hostAddressesOf({ status, description, manager_status }: Node): Block[] {
  const addrs = [status.addr, description?.data_path_addr ?? ''];
  if (manager_status?.addr) addrs.push(parseAddr(manager_status.addr).host);
  const blocks: Block[] = [];
  for (const [at, addr] of addrs.entries()) {
    const address = addr === '' || addrs.indexOf(addr) < at ? undefined : parseAddress(addr);
    if (address) blocks.push({ family: address.family, base: address.value, prefix: bitsOf(address.family) });
  }
  return blocks;
}
