import { getAddressBits, parseIpAddress, type IpBlock } from '../../../lib/ip.js';
import { parseAddr } from '../../../proto/rpc/address.js';
import type { Node } from '../../../proto/types.js';

/** Returns the known IP addresses at which other nodes reach this one. No overlay network may contain them. */
export function listHostAddresses({ status, description, manager_status }: Node): IpBlock[] {
  const addrs = [status.addr, description?.data_path_addr ?? ''];
  if (manager_status?.addr) addrs.push(parseAddr(manager_status.addr).host);
  const blocks: IpBlock[] = [];
  for (const [index, addr] of addrs.entries()) {
    const address = addr === '' || addrs.indexOf(addr) < index ? undefined : parseIpAddress(addr);
    if (address) blocks.push({ family: address.family, base: address.value, prefix: getAddressBits(address.family) });
  }
  return blocks;
}
