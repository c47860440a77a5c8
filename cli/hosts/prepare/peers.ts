/** Computes the addresses and ports by which nodes reach each other. No I/O. */
import { isIP } from 'node:net';
import { canonicalizeAddress } from '../../../lib/ip.js';
import { isPrivateAddress } from '../../../model/dns/addresses.js';
import { parseAddr } from '../../../proto/rpc/address.js';
import type { Node } from '../../../proto/types.js';
import type { HostPreparationFacts } from './facts.js';
import type { FirewallPorts } from './firewalls.js';

/**
 * The flags of `swarm join` that name an address or an interface, each with or without a port. "" if a flag is not
 * given.
 */
export interface JoinAddressFlags {
  listen_addr: string;
  advertise_addr: string;
  data_path_addr: string;
}

/** The default UDP port for VXLAN. */
const DATA_PATH_PORT = 4789;

/**
 * Returns the ports that nodes must open to each other: the managers' TCP ports (2377 by default), and two UDP ports,
 * for VXLAN (`dataPathPort`, or the default if that is 0) and, right after it, for WireGuard. Workers get the managers'
 * ports too, because they may be promoted.
 */
export function listNodePorts(
  nodes: readonly Node[],
  dataPathPort: number,
  { listen_addr }: JoinAddressFlags,
): FirewallPorts[] {
  const managers = nodes.flatMap(({ manager_status }) => (manager_status ? [parseAddr(manager_status.addr).port] : []));
  const tcp = new Set([...managers, splitHostPort(listen_addr).port ?? 2377]);
  const first = dataPathPort || DATA_PATH_PORT;
  return [
    ...[...tcp].map((port): FirewallPorts => ({ protocol: 'tcp', first: port, last: port })),
    { protocol: 'udp', first, last: first + 1 },
  ];
}

/**
 * Returns the ports of `listNodePorts` that are safe to open to everybody: the managers' ports (mutual TLS) and
 * WireGuard's, but not VXLAN's. Keeping only the last port of each range does that, since the UDP range is VXLAN
 * followed by WireGuard.
 */
export const selectAuthenticatedPorts = (ports: readonly FirewallPorts[]): FirewallPorts[] =>
  ports.map((entry) => ({ ...entry, first: entry.last }));

/** Whether a host with only these addresses needs NAT to reach the manager. */
export const needsNat = (addresses: readonly string[], manager: string): boolean =>
  addresses.length > 0 && addresses.every(isPrivateAddress) && isIP(manager) !== 0 && !isPrivateAddress(manager);

export function listNodeAddresses({ status, manager_status, description }: Node): string[] {
  return filterIpAddresses([
    status.addr,
    splitHostPort(manager_status?.addr ?? '').host,
    description?.data_path_addr ?? '',
  ]);
}

/**
 * Returns the addresses that a host will have as a node. `manager` is the IP address of the manager that it joins, and
 * `sourceAddress` is the address from which the host's routing table reaches that manager.
 */
export function listJoiningHostAddresses(
  { addresses, sourceAddress }: HostPreparationFacts,
  manager: string,
  flags: JoinAddressFlags,
): string[] {
  const usable = addresses.filter(({ address }) => isIP(address) === isIP(manager));
  const chosen = [flags.listen_addr, flags.advertise_addr, flags.data_path_addr].flatMap((flag) => {
    const { host } = splitHostPort(flag);
    return [host, ...usable.filter((entry) => host !== '' && entry.interface === host).map(({ address }) => address)];
  });
  // A host without the `ip` program reports no `sourceAddress`. Only its first address is used then, since later ones
  // may belong to the engine's bridges.
  return filterIpAddresses([sourceAddress ?? usable[0]?.address ?? '', ...chosen]);
}

/** Drops interface names, wildcard addresses and duplicates. */
const filterIpAddresses = (texts: readonly string[]): string[] =>
  [...new Set(texts.filter((text) => isIP(text)).map(canonicalizeAddress))].filter(
    (address) => address !== '0.0.0.0' && address !== '::',
  );

function splitHostPort(text: string): { host: string; port?: number } {
  const [, host, port] = (isIP(text) ? null : /^\[?(.*?)\]?:(\d+)$/.exec(text)) ?? [];
  return host === undefined ? { host: text.replace(/^\[(.*)\]$/, '$1') } : { host, port: Number(port) };
}
