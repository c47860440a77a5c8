/** Computes the addresses and ports by which nodes reach each other. No I/O. */
import { isIP } from 'node:net';
import { canonicalAddress } from '../../../lib/ip.js';
import { isPrivateAddress } from '../../../model/dns/addresses.js';
import { parseAddr } from '../../../proto/rpc/address.js';
import type { Node } from '../../../proto/types.js';
import type { Facts } from './facts.js';
import type { Ports } from './firewalls.js';

/**
 * The flags of `swarm join` that name an address or an interface, each with or without a port. "" if a flag is not
 * given.
 */
export interface AddressChoice {
  listen_addr: string;
  advertise_addr: string;
  data_path_addr: string;
}

const DATA_PATH_PORT = 4789;

/** Workers get the managers' ports too, because they may be promoted. WireGuard uses the port after VXLAN's. */
export function portsBetween(nodes: readonly Node[], dataPathPort: number, { listen_addr }: AddressChoice): Ports[] {
  const managers = nodes.flatMap(({ manager_status }) => (manager_status ? [parseAddr(manager_status.addr).port] : []));
  const tcp = new Set([...managers, split(listen_addr).port ?? 2377]);
  const first = dataPathPort || DATA_PATH_PORT;
  return [
    ...[...tcp].map((port): Ports => ({ protocol: 'tcp', first: port, last: port })),
    { protocol: 'udp', first, last: first + 1 },
  ];
}

/** Returns the ports of `listNodePorts` that are safe to open to everybody: mutual TLS and WireGuard, but not VXLAN. */
export const authenticatedAmong = (ports: readonly Ports[]): Ports[] =>
  ports.map((each) => ({ ...each, first: each.last }));

/** Whether a host with only these addresses needs NAT to reach the manager. */
export const needsNat = (addresses: readonly string[], manager: string): boolean =>
  addresses.length > 0 && addresses.every(isPrivateAddress) && isIP(manager) !== 0 && !isPrivateAddress(manager);

export function addressesOfNode({ status, manager_status, description }: Node): string[] {
  return addressesAmong([status.addr, split(manager_status?.addr ?? '').host, description?.data_path_addr ?? '']);
}

/** Returns the addresses that a host will have as a node. `manager` is the IP address of the manager that it joins. */
export function addressesOfNewcomer({ addresses, source }: Facts, manager: string, choice: AddressChoice): string[] {
  const usable = addresses.filter(({ address }) => isIP(address) === isIP(manager));
  const chosen = [choice.listen_addr, choice.advertise_addr, choice.data_path_addr].flatMap((flag) => {
    const { host } = split(flag);
    return [host, ...usable.filter((each) => host !== '' && each.interface === host).map(({ address }) => address)];
  });
  // A host without the `ip` program cannot report its route. Only its first address is used then, since later ones may
  // belong to the engine's bridges.
  return addressesAmong([source ?? usable[0]?.address ?? '', ...chosen]);
}

/** Drops interface names, wildcard addresses and duplicates. */
const addressesAmong = (texts: readonly string[]): string[] =>
  [...new Set(texts.filter((text) => isIP(text)).map(canonicalAddress))].filter(
    (address) => address !== '0.0.0.0' && address !== '::',
  );

function split(text: string): { host: string; port?: number } {
  const [, host, port] = (isIP(text) ? null : /^\[?(.*?)\]?:(\d+)$/.exec(text)) ?? [];
  return host === undefined ? { host: text.replace(/^\[(.*)\]$/, '$1') } : { host, port: Number(port) };
}
