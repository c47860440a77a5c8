/** Guards for every request to a DNS provider, and a helper for requests with JSON over HTTP. */
import type { LookupFunction } from 'node:net';
import { parseTime, type Clock, type Millis } from '../../../lib/clock.js';
import { cut } from '../../../lib/cut.js';
import { limits } from '../../../lib/limits.js';
import { inTime, unlessAborted } from '../../../lib/within.js';
import { checkedLookup } from '../../monitoring/channels/addresses.js';
import { causeOf } from '../../monitoring/channels/send.js';
import { codeOf, exchange } from '../outbound/http.js';
import { DnsFailure, type Zone } from './provider.js';

interface Connection {
  lookup: LookupFunction;
  signal: AbortSignal;
}

export const tooLarge = (): DnsFailure =>
  new DnsFailure('unavailable', `the zone is too large: at most ${limits.dns_zone_records_max} records are read`);

/** Limits the time of `work`, refuses link-local addresses, and turns a failed connection into a DnsFailure. */
export function attempt<Result>(
  clock: Clock,
  url: URL,
  stop: AbortSignal,
  work: (connection: Connection) => Promise<Result>,
): Promise<Result> {
  const late = () => new DnsFailure('unavailable', `no answer within ${limits.dns_request_ms / 1000} seconds`);
  return inTime(clock, { ms: limits.dns_request_ms, late, signal: stop }, async (signal) => {
    try {
      signal.throwIfAborted();
      const lookup = await unlessAborted(checkedLookup(url), signal);
      if (!lookup) throw new DnsFailure('unavailable', 'the server has a link-local address, and those are not asked');
      return await work({ lookup, signal });
    } catch (error) {
      signal.throwIfAborted();
      throw codeOf(error) === '' ? error : new DnsFailure('unavailable', causeOf(error));
    }
  });
}

export interface JsonReply {
  status: number;
  /** Undefined if the body is not JSON. */
  body: unknown;
  pause: Millis;
}

/** Sends the zone's token. With a body, the method is POST. */
export async function askJson(
  clock: Clock,
  { access }: Zone,
  { url, body }: { url: URL; body?: object },
  stop: AbortSignal,
): Promise<JsonReply> {
  const request = {
    method: body ? 'POST' : 'GET',
    headers: { authorization: `Bearer ${access.secret}`, ...(body && { 'content-type': 'application/json' }) },
    ...(body && { body: JSON.stringify(body) }),
    ca: access.ca_certificate || undefined,
    agent: false,
    timeout: 2 * limits.dns_request_ms,
    bytesMax: limits.dns_answer_bytes_max,
  };
  const reply = await attempt(clock, url, stop, (connection) => exchange(clock, url, { ...request, ...connection }));
  if (reply.text.length > limits.dns_answer_bytes_max) throw tooLarge();
  const after = reply.headers['retry-after'] ?? '';
  const pause = /^\d+$/.test(after) ? Number(after) * 1000 : parseTime(after) - clock.now() || 0;
  return { status: reply.status, body: jsonOf(reply.text), pause: Math.min(pause, limits.dns_retry_after_ms_max) };
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text.replace(/^\uFEFF/, ''));
  } catch {
    return undefined;
  }
}

export const fieldOf = (value: unknown, name: string): unknown =>
  typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined;

export const listOf = (value: unknown): unknown[] | undefined => (Array.isArray(value) ? value : undefined);

export const kindOfStatus = (status: number): DnsFailure['kind'] =>
  status === 401 || status === 403 ? 'denied' : [400, 409, 422].includes(status) ? 'refused' : 'unavailable';

/**
 * Returns a provider's error text as one short line, without the credential or the server's URL, which the provider may
 * have echoed.
 */
export function quoted(words: string, { access }: Zone): string {
  const { pathname = '', search = '', host = '' } = URL.canParse(access.server) ? new URL(access.server) : {};
  const hidden = [access.secret, host, pathname, search.slice(1)].filter((part) => part.length > 1);
  const open = hidden.reduce((text, part) => text.replaceAll(part, '…'), words);
  return cut(open.replace(/[\p{C}\s]+/gu, ' ').trim(), limits.dns_detail_bytes_max / 2);
}
