/**
 * Sends requests to the API of a DNS provider, which hosts a DNS zone whose records the cluster manages. Every request
 * has a time limit, and must not go to a link-local address. There are also helpers for JSON over HTTP.
 */
import type { LookupFunction } from 'node:net';
import { parseTime, type Clock, type Millis } from '../../../lib/clock.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import { limits } from '../../../lib/limits.js';
import { runWithTimeout, raceWithAbort } from '../../../lib/timeout.js';
import { createCheckedLookup } from '../../monitoring/channels/addresses.js';
import { describeConnectionError } from '../../monitoring/channels/send.js';
import { getSystemErrorCode, sendOutboundRequest } from '../outbound/http.js';
import { DnsFailure, type ProviderZone } from './provider.js';

interface Connection {
  lookup: LookupFunction;
  signal: AbortSignal;
}

export const createZoneTooLargeFailure = (): DnsFailure =>
  new DnsFailure('unavailable', `the zone is too large: at most ${limits.dns_zone_records_max} records are read`);

/** Limits the time of `work`, refuses link-local addresses, and turns a failed connection into a DnsFailure. */
export function runGuardedRequest<Result>(
  clock: Clock,
  url: URL,
  stop: AbortSignal,
  work: (connection: Connection) => Promise<Result>,
): Promise<Result> {
  const createTimeoutFailure = () =>
    new DnsFailure('unavailable', `no answer within ${limits.dns_request_ms / 1000} seconds`);
  return runWithTimeout(
    clock,
    { ms: limits.dns_request_ms, createTimeoutError: createTimeoutFailure, signal: stop },
    async (signal) => {
      try {
        signal.throwIfAborted();
        const lookup = await raceWithAbort(createCheckedLookup(url), signal);
        if (!lookup)
          throw new DnsFailure('unavailable', 'the server has a link-local address, and those are not asked');
        return await work({ lookup, signal });
      } catch (error) {
        signal.throwIfAborted();
        throw getSystemErrorCode(error) === '' ? error : new DnsFailure('unavailable', describeConnectionError(error));
      }
    },
  );
}

export interface JsonReply {
  status: number;
  /** Undefined if the body is not JSON. */
  body: unknown;
  /** The delay from the Retry-After header, or 0 if there is none. */
  retryAfter: Millis;
}

/** Sends the zone's token. With a body, the method is POST. */
export async function requestJson(
  clock: Clock,
  { access }: ProviderZone,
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
  const reply = await runGuardedRequest(clock, url, stop, (connection) =>
    sendOutboundRequest(clock, url, { ...request, ...connection }),
  );
  if (reply.text.length > limits.dns_answer_bytes_max) throw createZoneTooLargeFailure();
  const header = reply.headers['retry-after'] ?? '';
  const retryAfter = /^\d+$/.test(header) ? Number(header) * 1000 : parseTime(header) - clock.now() || 0;
  return {
    status: reply.status,
    body: tryParseJson(reply.text),
    retryAfter: Math.min(retryAfter, limits.dns_retry_after_ms_max),
  };
}

function tryParseJson(text: string): unknown {
  try {
    return JSON.parse(text.replace(/^\uFEFF/, ''));
  } catch {
    return undefined;
  }
}

export const getJsonField = (value: unknown, name: string): unknown =>
  typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined;

export const toArrayOrUndefined = (value: unknown): unknown[] | undefined => (Array.isArray(value) ? value : undefined);

/**
 * Classifies an HTTP error: `denied` if the credential is rejected, `refused` if the request is, and `unavailable`
 * otherwise.
 */
export const classifyStatus = (status: number): DnsFailure['kind'] =>
  status === 401 || status === 403 ? 'denied' : [400, 409, 422].includes(status) ? 'refused' : 'unavailable';

/**
 * Returns a provider's error text as one short line, without the credential or the server's URL, which the provider may
 * have echoed.
 */
export function redactProviderText(providerText: string, { access }: ProviderZone): string {
  const { pathname = '', search = '', host = '' } = URL.canParse(access.server) ? new URL(access.server) : {};
  const secrets = [access.secret, host, pathname, search.slice(1)].filter((part) => part.length > 1);
  const redacted = secrets.reduce((text, part) => text.replaceAll(part, '…'), providerText);
  return truncateToBytes(redacted.replace(/[\p{C}\s]+/gu, ' ').trim(), limits.dns_detail_bytes_max / 2);
}
