/** Prevents other websites, and services on the same host, from attacking the web UI through a user's browser. */
import type { IncomingMessage } from 'node:http';
import { BlockList, isIPv6 } from 'node:net';
import { swarmError } from '../../../lib/errors.js';
import type { TrustedProxySubnet } from '../../../model/access/web-ui-flags.js';

/** How browsers reach the web UI: on loopback, directly over TLS, or through a reverse proxy. */
export type WebUiExposure = ({ kind: 'loopback' | 'tls' } | { kind: 'proxy'; proxies: BlockList }) & {
  /** Returns the host names and addresses that requests may use, in lower case. */
  names: () => readonly string[];
};

export const LOOPBACK: WebUiExposure = { kind: 'loopback', names: () => ['127.0.0.1', 'localhost', '::1'] };

export function createProxyExposure(
  subnets: readonly TrustedProxySubnet[],
  names: WebUiExposure['names'],
): WebUiExposure {
  const proxies = new BlockList();
  for (const { address, prefix } of subnets) proxies.addSubnet(address, prefix, getAddressFamily(address));
  return { kind: 'proxy', proxies, names };
}

const getAddressFamily = (address: string): 'ipv4' | 'ipv6' => (isIPv6(address) ? 'ipv6' : 'ipv4');

/**
 * Inline styles are allowed, since the terminal and the editor write their own. Trusted types make the browser refuse
 * `innerHTML`.
 */
const CONTENT_SECURITY_POLICY = [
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

/** Sent with every response. */
export const SECURITY_HEADERS = new Map([
  ['content-security-policy', CONTENT_SECURITY_POLICY],
  ['cross-origin-opener-policy', 'same-origin'],
  ['cross-origin-resource-policy', 'same-origin'],
  ['referrer-policy', 'same-origin'],
  ['x-content-type-options', 'nosniff'],
]);

/**
 * Rejects a request with an unknown Host header, since another site could point its name at this address (DNS
 * rebinding). Any port is allowed there, for `ssh -L`. Also rejects cross-origin requests. For the origin, port and
 * scheme must match too, since services publish ports on this host.
 */
export function checkRequest({ headers, socket }: IncomingMessage, exposure: WebUiExposure): void {
  const address = socket.remoteAddress ?? '';
  if (exposure.kind === 'proxy' && !exposure.proxies.check(address, getAddressFamily(address)))
    throw swarmError('PAGE_PROXY_REFUSED', { address });

  const isLocal = exposure.kind === 'loopback';
  const host = headers.host?.toLowerCase() ?? '';
  const name = host.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');
  if (!exposure.names().includes(name)) {
    const remedy = isLocal ? 'Use the link that "swarm ui" has printed' : 'Add it to --ui-name of swarmd';
    throw swarmError('PAGE_HOST_REFUSED', { name, remedy });
  }

  const { origin } = headers;
  const ownOrigin = `${isLocal ? 'http' : 'https'}://${host}`;
  if (origin !== undefined && origin !== ownOrigin) throw swarmError('PAGE_ORIGIN_REFUSED', { origin, own: ownOrigin });
}
