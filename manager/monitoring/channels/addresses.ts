/**
 * Resolves the host of an alert receiver, and guards against server-side request forgery. Private addresses are
 * allowed. Link-local ones are refused, because clouds serve a machine's credentials there.
 */
import type { LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { BlockList, type LookupFunction } from 'node:net';

type Resolve = (host: string) => Promise<LookupAddress[]>;

/** Returns the URL's host without the brackets of an IPv6 address. */
export const getUrlHost = ({ hostname }: URL): string => hostname.replace(/^\[(.*)\]$/, '$1');

/**
 * Returns undefined if an address of the URL's host is link-local. Otherwise, returns a lookup with the addresses that
 * were checked, since a name server might answer differently the next time.
 */
export async function createCheckedLookup(
  url: URL,
  resolve: Resolve = (host) => lookup(host, { all: true }),
): Promise<LookupFunction | undefined> {
  const addresses = await resolve(getUrlHost(url));
  const [first] = addresses;
  if (!first || addresses.some(isLinkLocal)) return undefined;
  return (_, { all }, callback) =>
    process.nextTick(() => (all ? callback(null, addresses) : callback(null, first.address, first.family)));
}

export function isLinkLocal({ address, family }: LookupAddress): boolean {
  const blocks = new BlockList(); // also matches IPv4-mapped IPv6 addresses
  blocks.addSubnet('169.254.0.0', 16, 'ipv4');
  blocks.addSubnet('fe80::', 10, 'ipv6');
  return blocks.check(address.replace(/%.*/, ''), family === 6 ? 'ipv6' : 'ipv4');
}
