/** What keeps other sites, and services on the same host, from using a browser against the page. */
import type { IncomingMessage } from 'node:http';
import { swarmError } from '../../../lib/errors.js';

export const LOOPBACK_NAMES = ['127.0.0.1', 'localhost', '[::1]'];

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
 * Refuses a request by a page of another origin. There the port counts, since services publish theirs on this host.
 */
export function checkRequest({ headers }: IncomingMessage, names: readonly string[]): void {
  const host = headers.host?.toLowerCase() ?? '';
  const name = host.replace(/:\d+$/, '');
  if (!names.includes(name)) throw swarmError('PAGE_HOST_REFUSED', { name });
  const { origin } = headers;
  if (origin !== undefined && origin !== `http://${host}` && origin !== `https://${host}`)
    throw swarmError('PAGE_ORIGIN_REFUSED', { origin });
}
