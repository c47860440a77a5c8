/** Helpers for the headers of proxied HTTP messages. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { swarmError } from '../../lib/errors.js';

/** Headers that belong to one connection, not to the message (RFC 9110, 7.6.1). */
export const HOP_BY_HOP: ReadonlySet<string> = new Set([
  'connection',
  'keep-alive',
  'transfer-encoding',
  'upgrade',
  'http2-settings',
  'proxy-connection',
]);

/** Returns the name and value of each header, unchanged. */
export function pairs(rawHeaders: readonly string[]): [name: string, value: string][] {
  return rawHeaders.flatMap((name, i): [string, string][] => (i % 2 === 0 ? [[name, rawHeaders[i + 1] ?? '']] : []));
}

/** Headers that say where the body of a request ends, or when it is sent. */
const FRAMING: ReadonlySet<string> = new Set(['content-length', 'transfer-encoding', 'trailer', 'expect']);

/** The length of a body in bytes, or "chunked" if it is not known in advance. */
export type Framing = number | 'chunked';

/** Returns how the client has framed its body. Throws BODY_UNREADABLE for an unsupported transfer coding. */
export function framingOf({ headers }: IncomingMessage): Framing {
  const { 'content-length': length = '0', 'transfer-encoding': coding = '' } = headers;
  if (coding === '') return Number(length);
  if (coding.toLowerCase() === 'chunked') return 'chunked';
  throw swarmError('BODY_UNREADABLE', { problem: `unsupported Transfer-Encoding (${coding.slice(0, 100)})` });
}

/**
 * Returns the headers with which to forward a request. They always state the framing: Node.js adds none for GET, HEAD,
 * DELETE and OPTIONS, and the engine would read the body as a second, unchecked request (request smuggling).
 * `keptHopByHop`: hop-by-hop headers to forward too. A header may occur several times, as BuildKit's do.
 */
export function passedOn(
  { rawHeaders }: IncomingMessage,
  framing: Framing,
  kept: readonly string[] = [],
): Record<string, string | string[]> {
  const grouped = new Map<string, string[]>();
  for (const [name, value] of pairs(rawHeaders)) {
    const small = name.toLowerCase();
    if (FRAMING.has(small) || (HOP_BY_HOP.has(small) && !kept.includes(small))) continue;
    const values = grouped.get(small);
    if (values) values.push(value);
    else grouped.set(small, [value]);
  }
  if (framing === 'chunked') grouped.set('transfer-encoding', ['chunked']);
  else grouped.set('content-length', [String(framing)]);
  return Object.fromEntries(
    [...grouped].map(([name, values]) => [name, values.length > 1 ? values : (values[0] ?? '')]),
  );
}

/** Whether the client requests a protocol upgrade. h2c does not count: some clients offer it on every request. */
export const offersProtocol = ({ headers: { upgrade = '' } }: IncomingMessage): boolean => !/^(h2c)?$/i.test(upgrade);

/** Copies another response's end-to-end headers, replacing ours of the same name. `excluded`: names in lower case. */
export function setHeaders(
  response: ServerResponse,
  rawHeaders: readonly string[],
  without: readonly string[] = [],
): void {
  const own = pairs(rawHeaders).filter(([name]) => {
    const small = name.toLowerCase();
    return !HOP_BY_HOP.has(small) && !without.includes(small);
  });
  for (const [name] of own) response.removeHeader(name);
  for (const [name, value] of own) response.appendHeader(name, value);
}

/** Formats the start line and headers of a message, for writing to a raw connection. */
export function headText(first: string, headers: readonly (readonly [name: string, value: string])[]): string {
  return [first, ...headers.map(([name, value]) => `${name}: ${value}`), '', ''].join('\r\n');
}

/** Formats the request line and headers, without the headers that request an upgrade. */
export function withoutOffer({ method, url, httpVersion, rawHeaders }: IncomingMessage): string {
  const headers = pairs(rawHeaders).filter(([name]) => !/^(connection|upgrade|http2-settings)$/i.test(name));
  return headText(`${method} ${url} HTTP/${httpVersion}`, headers);
}
