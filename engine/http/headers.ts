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
export function toHeaderPairs(rawHeaders: readonly string[]): [name: string, value: string][] {
  return rawHeaders.flatMap((name, i): [string, string][] => (i % 2 === 0 ? [[name, rawHeaders[i + 1] ?? '']] : []));
}

/** Headers that say where the body of a request ends, or when it is sent. */
const FRAMING_HEADERS: ReadonlySet<string> = new Set(['content-length', 'transfer-encoding', 'trailer', 'expect']);

/** The length of a body in bytes, or "chunked" if it is not known in advance. */
export type BodyFraming = number | 'chunked';

/** Returns how the client has framed its body. Throws BODY_UNREADABLE for an unsupported transfer coding. */
export function parseFraming({ headers }: IncomingMessage): BodyFraming {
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
export function buildForwardedHeaders(
  { rawHeaders }: IncomingMessage,
  framing: BodyFraming,
  keptHopByHop: readonly string[] = [],
): Record<string, string | string[]> {
  const grouped = new Map<string, string[]>();
  for (const [name, value] of toHeaderPairs(rawHeaders)) {
    const lowerName = name.toLowerCase();
    if (FRAMING_HEADERS.has(lowerName) || (HOP_BY_HOP.has(lowerName) && !keptHopByHop.includes(lowerName))) continue;
    grouped.getOrInsert(lowerName, []).push(value);
  }
  if (framing === 'chunked') grouped.set('transfer-encoding', ['chunked']);
  else grouped.set('content-length', [String(framing)]);
  return Object.fromEntries(
    [...grouped].map(([name, values]) => [name, values.length > 1 ? values : (values[0] ?? '')]),
  );
}

/** Whether the client requests a protocol upgrade. h2c does not count: some clients offer it on every request. */
export const requestsUpgrade = ({ headers: { upgrade = '' } }: IncomingMessage): boolean => !/^(h2c)?$/i.test(upgrade);

/** Copies another response's end-to-end headers, replacing ours of the same name. `excluded`: names in lower case. */
export function setHeaders(
  response: ServerResponse,
  rawHeaders: readonly string[],
  excluded: readonly string[] = [],
): void {
  const endToEnd = toHeaderPairs(rawHeaders).filter(([name]) => {
    const lowerName = name.toLowerCase();
    return !HOP_BY_HOP.has(lowerName) && !excluded.includes(lowerName);
  });
  for (const [name] of endToEnd) response.removeHeader(name);
  for (const [name, value] of endToEnd) response.appendHeader(name, value);
}

/** Formats the start line and headers of a message, for writing to a raw connection. */
export function formatHttpHead(
  startLine: string,
  headers: readonly (readonly [name: string, value: string])[],
): string {
  return [startLine, ...headers.map(([name, value]) => `${name}: ${value}`), '', ''].join('\r\n');
}
