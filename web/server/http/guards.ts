/** What keeps other sites, and services on the same host, from using a browser against the page. */
import type { IncomingMessage } from 'node:http';
import { BlockList, isIPv6 } from 'node:net';
import { swarmError } from '../../../lib/errors.js';
import type { Subnet } from '../../../model/access/page-flags.js';

/** How browsers reach the page. */
export type Entrance = ({ kind: 'loopback' | 'tls' } | { kind: 'proxy'; proxies: BlockList }) & {
  /** Returns the names and addresses under which they may ask for it, in lower case. */
  names: () => readonly string[];
};

export const LOOPBACK: Entrance = { kind: 'loopback', names: () => ['127.0.0.1', 'localhost', '::1'] };

export function proxiedEntrance(subnets: readonly Subnet[], names: Entrance['names']): Entrance {
  const proxies = new BlockList();
  for (const { address, prefix } of subnets) proxies.addSubnet(address, prefix, familyOf(address));
  return { kind: 'proxy', proxies, names };
}

const familyOf = (address: string): 'ipv4' | 'ipv6' => (isIPv6(address) ? 'ipv6' : 'ipv4');

/** The terminal and the editor write styles of their own. Trusted types make the browser refuse `innerHTML`. */
const POLICY = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self' 'unsafe-inline'",
  "img-src 'self' data:",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  "require-trusted-types-for 'script'",
  "trusted-types 'none'",
].join('; ');

/** Part of every answer. */
export const GUARD_HEADERS = new Map([
  ['content-security-policy', POLICY],
  ['cross-origin-opener-policy', 'same-origin'],
  ['cross-origin-resource-policy', 'same-origin'],
  ['referrer-policy', 'same-origin'],
  ['x-content-type-options', 'nosniff'],
]);

/**
 * Refuses a request for another name, which a site could point at this address. Any port is allowed, for `ssh -L`.
 * Refuses a request by a page of another origin. There, port and scheme count, since services publish ports on this host.
 */
export function checkRequest({ headers, socket }: IncomingMessage, entrance: Entrance): void {
  const address = socket.remoteAddress ?? '';
  if (entrance.kind === 'proxy' && !entrance.proxies.check(address, familyOf(address)))
    throw swarmError('PAGE_PROXY_REFUSED', { address });

  const isLocal = entrance.kind === 'loopback';
  const host = headers.host?.toLowerCase() ?? '';
  const name = host.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');
  if (!entrance.names().includes(name)) {
    const remedy = isLocal ? 'Use the link that "swarm ui" has printed' : 'Add it to --ui-name of swarmd';
    throw swarmError('PAGE_HOST_REFUSED', { name, remedy });
  }

  const { origin } = headers;
  const own = `${isLocal ? 'http' : 'https'}://${host}`;
  if (origin !== undefined && origin !== own) throw swarmError('PAGE_ORIGIN_REFUSED', { origin, own });
}
