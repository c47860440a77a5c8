/** Resolves the address flags of `swarm init` and `swarm join` against this host's network interfaces. */
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { hasCode, getErrorMessage, swarmError } from '../../lib/errors.js';
import { canonicalizeAddress } from '../../lib/ip.js';
import { isValidHostAddress, isContainerInterface } from '../../model/network/reach.js';
import { formatAddr, parseAddr, type HostPort } from '../../proto/rpc/address.js';
import { lookUpSourceAddress } from './route.js';

export const CLUSTER_PORT = 2377; // as in Docker Swarm

/** An address of one of this host's interfaces, as `os.networkInterfaces` lists them. */
export interface InterfaceAddress {
  interface: string;
  address: string;
  internal: boolean;
}

export function listInterfaceAddresses(): InterfaceAddress[] {
  return Object.entries(networkInterfaces()).flatMap(([name, addresses = []]) =>
    addresses.map(({ address, internal }) => ({ interface: name, address, internal })),
  );
}

/** Parses `10.0.0.1`, `10.0.0.1:2377`, `[fd00::1]:2377` or `node1:2377`. Default port: 2377. `field`: the flag. */
export function parseHostPort(text: string, field: string): HostPort {
  const match = /^(?:\[([^\]]+)\]|([^:]+))(?::(\d+))?$/.exec(text);
  const host = match?.[1] ?? match?.[2] ?? (isIP(text) === 6 ? text : undefined);
  const port = match?.[3] === undefined ? CLUSTER_PORT : Number(match[3]);
  if (!host || port < 1 || port > 65535) {
    throw swarmError('INVALID_FIELD', {
      field,
      value: text,
      expected: 'ADDRESS or ADDRESS:PORT, the port from 1 to 65535',
    });
  }
  return { host, port };
}

/** Returns the canonical form of an IP address, or the only address of a named interface. Throws INVALID_FIELD. */
export function resolveInterface(host: string, interfaces: readonly InterfaceAddress[], field: string): string {
  if (isIP(host)) return canonicalizeAddress(host);
  const matches = interfaces.filter((entry) => entry.interface === host);
  const usable = preferV4(matches);
  if (matches.length === 0) {
    throw swarmError('INVALID_FIELD', {
      field,
      value: host,
      expected: 'an IP address or the name of a network interface of this host',
    });
  }
  if (usable.length !== 1) {
    const list = matches.map((entry) => entry.address).join(', ');
    throw swarmError('INVALID_FIELD', { field, value: host, expected: `one address: interface ${host} has ${list}` });
  }
  return (usable[0] as InterfaceAddress).address;
}

/** Throws INVALID_FIELD for an address that no host has, or that only its own host can use, such as fe80::1%eth0. */
export function checkReachable(address: string, field: string, value: string): void {
  if (!isValidHostAddress(address))
    throw swarmError('INVALID_FIELD', { field, value, expected: 'an address that other nodes can reach' });
}

const preferV4 = (entries: readonly InterfaceAddress[]): InterfaceAddress[] => {
  const v4 = entries.filter((entry) => isIP(entry.address) === 4);
  return v4.length > 0 ? v4 : entries.filter((entry) => !entry.address.toLowerCase().startsWith('fe80:'));
};

/** Returns the address of `--listen-addr`. Default: every address, on the cluster port. */
export function resolveListenAddress(flag: string, interfaces: readonly InterfaceAddress[]): HostPort {
  if (flag === '') return { host: '0.0.0.0', port: CLUSTER_PORT };
  const { host, port } = parseHostPort(flag, '--listen-addr');
  return { host: resolveInterface(host, interfaces, '--listen-addr'), port };
}

/**
 * Returns the address at which other nodes reach this one: `--advertise-addr`, else a specific listen address, else the
 * only address that is not loopback. With several candidates it throws ADDRESS_UNCLEAR and lists them, as Docker does:
 * a wrong guess would cut nodes off later.
 */
export function resolveAdvertiseAddress(
  flag: string,
  listen: HostPort,
  interfaces: readonly InterfaceAddress[],
): HostPort {
  if (flag !== '') {
    const { host } = parseHostPort(flag, '--advertise-addr');
    const port = /:\d+$/.test(flag) && isIP(flag) !== 6 ? parseHostPort(flag, '--advertise-addr').port : listen.port;
    const address = resolveInterface(host, interfaces, '--advertise-addr');
    checkReachable(address, '--advertise-addr', flag);
    return { host: address, port };
  }
  if (listen.host !== '0.0.0.0' && listen.host !== '::') {
    checkReachable(listen.host, '--listen-addr', formatAddr(listen));
    return listen;
  }
  const candidates = preferV4(interfaces.filter((entry) => !entry.internal && !isContainerInterface(entry.interface)));
  if (candidates.length === 1) return { host: (candidates[0] as InterfaceAddress).address, port: listen.port };
  const detail =
    candidates.length === 0
      ? 'no address that other nodes could reach'
      : `multiple addresses: ${candidates.map((entry) => `${entry.address} on ${entry.interface}`).join(', ')}`;
  throw swarmError('ADDRESS_UNCLEAR', { detail });
}

/** Whether the address is link-local (RFC 3927, RFC 4291 2.5.6), so that other networks cannot reach it. */
export const isLinkLocal = ({ address }: InterfaceAddress): boolean => /^(169\.254\.|fe[89ab][0-9a-f]:)/i.test(address);

/**
 * Returns the names and addresses at which clients may call this host, the most reliable first: the `configured` names,
 * the advertised address (which may belong to a gateway in front of the host), the host's own addresses, and those of
 * its container bridges, for local containers. Omits the link-local address that comes with each container's interface.
 */
export function listClientFacingNames(
  configured: readonly string[],
  advertised: string | undefined,
  interfaces: readonly InterfaceAddress[],
): string[] {
  const onBridges = interfaces.filter((entry) => isContainerInterface(entry.interface) && !isLinkLocal(entry));
  const onHost = interfaces.filter((entry) => !isContainerInterface(entry.interface));
  const addresses = [...onHost, ...onBridges].map(({ address }) => address);
  return [...configured, ...(advertised ? [parseAddr(advertised).host] : []), ...addresses];
}

/**
 * Like `resolveAdvertiseAddress`, for a joining node. If the host has several addresses, returns the one from which
 * this host reaches the cluster's managers. (Docker uses the source address that the manager sees.) Throws
 * INVALID_FIELD, and ADDRESS_UNCLEAR if it has no route to any manager.
 */
export async function resolveAdvertiseAddressForJoin(
  managers: readonly string[],
  flag: string,
  listen: HostPort,
  interfaces: readonly InterfaceAddress[],
): Promise<HostPort> {
  try {
    return resolveAdvertiseAddress(flag, listen, interfaces);
  } catch (error) {
    if (!hasCode(error, 'ADDRESS_UNCLEAR')) throw error;
    for (const manager of managers) {
      try {
        return { host: await lookUpSourceAddress(parseAddr(manager)), port: listen.port };
      } catch {
        continue; // no route to this manager; the error below says what to do
      }
    }
    throw error;
  }
}

/**
 * Returns the advertise address (host:port) for a promoted worker that joined without one. Throws ADVERTISE_MISSING.
 */
export async function resolvePromotedAddress(listenAddr: string, managers: readonly string[]): Promise<string> {
  try {
    return formatAddr(
      await resolveAdvertiseAddressForJoin(managers, '', parseAddr(listenAddr), listInterfaceAddresses()),
    );
  } catch (error) {
    throw swarmError('ADVERTISE_MISSING', { detail: getErrorMessage(error) }, { cause: error });
  }
}

/** Returns the address to bind. 0.0.0.0 means all addresses, as in Docker, so it becomes [::] on an IPv6 node. */
export function toBindAddress(listenAddr: string, advertiseAddr: string): string {
  const { host, port } = parseAddr(listenAddr);
  const isIpv6 = isIP(parseAddr(advertiseAddr).host) === 6;
  return host === '0.0.0.0' && isIpv6 ? formatAddr({ host: '::', port }) : listenAddr;
}

/** Returns the address at which this host itself reaches a server that listens on `listenAddr`. */
export function toLocalDialAddress(listenAddr: string): string {
  const { host, port } = parseAddr(listenAddr);
  if (host === '0.0.0.0') return formatAddr({ host: '127.0.0.1', port });
  return formatAddr({ host: host === '::' ? '::1' : host, port });
}
