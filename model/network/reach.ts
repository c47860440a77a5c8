/** Checks whether other hosts may reach an address, judged by the address alone. Pure. */
import { BlockList, isIPv6 } from 'node:net';
import { isAddress } from '../../proto/check.js';

/**
 * Multicast, broadcast and unspecified addresses, and IPv6 link-local addresses, which need a scope (such as %eth0)
 * that only their own host knows.
 */
const NON_HOST_ADDRESSES = new BlockList();
NON_HOST_ADDRESSES.addSubnet('0.0.0.0', 8);
NON_HOST_ADDRESSES.addSubnet('224.0.0.0', 4);
NON_HOST_ADDRESSES.addAddress('255.255.255.255');
NON_HOST_ADDRESSES.addAddress('::', 'ipv6');
NON_HOST_ADDRESSES.addSubnet('ff00::', 8, 'ipv6');
NON_HOST_ADDRESSES.addSubnet('fe80::', 10, 'ipv6');
const LOOPBACK = new BlockList();
LOOPBACK.addSubnet('127.0.0.0', 8);
LOOPBACK.addAddress('::1', 'ipv6');

const isInBlockList = (blocks: BlockList, address: string): boolean =>
  blocks.check(address, isIPv6(address) ? 'ipv6' : 'ipv4');

/** Managers call this very often, so for IPv4 it avoids `BlockList`, which creates a native object for each check. */
export const isLoopback = (address: string): boolean =>
  address.includes(':')
    ? isAddress(address) && isInBlockList(LOOPBACK, address)
    : address.startsWith('127.') && isAddress(address);
/** Whether a host can have this address. Loopback is included, since it works if all nodes are on one host. */
export const isValidHostAddress = (address: string): boolean =>
  isAddress(address) && !isInBlockList(NON_HOST_ADDRESSES, address);

/**
 * Whether the interface was made for containers. `sw-` and `vx-` are the bridges and VXLAN devices of our overlay
 * networks. Other hosts cannot reach this host at the address of such an interface.
 */
export const isContainerInterface = (name: string): boolean => /^(docker|br-|veth|sw-|vx-)/.test(name);
