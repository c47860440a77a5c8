/** One request to the API of a git server. */
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { parseTime, type Millis } from '../../../lib/clock.js';
import { createCheckedLookup } from '../../monitoring/channels/addresses.js';
import { parseRetryAfterHeader, readBodyStart } from '../../monitoring/channels/http.js';

export interface GitApiRequest {
  url: string;
  /** With it, the method is POST. */
  body?: object;
  token?: string;
}

export interface GitApiResponse {
  status: number;
  headers: IncomingHttpHeaders;
  /** Only its start. It may quote the token, so it is never stored or logged. */
  body: string;
  /** How long the server's rate limit allows no further request. 0: it allows one. */
  limitedFor: Millis;
}

export type SendGitApiRequest = (request: GitApiRequest) => Promise<GitApiResponse>;

/** What GitHub asks for if it names no time. */
const DEFAULT_LIMIT_MS: Millis = 60_000;

/** Follows no redirect, which might lead the token to another server. Rejects with an error of the connection. */
export async function sendGitApiRequest(
  { url, body, token }: GitApiRequest,
  { ca, now, signal }: { ca: string; now: Millis; signal: AbortSignal },
): Promise<GitApiResponse> {
  const lookup = await createCheckedLookup(new URL(url));
  if (!lookup) throw Object.assign(new Error('a link-local address'), { code: 'LINK_LOCAL_ADDRESS' });
  const { request } = await import('node:https');
  const headers = {
    'user-agent': 'swarm-ts',
    accept: 'application/json',
    ...(body && { 'content-type': 'application/json' }),
    ...(token && { authorization: `Bearer ${token}` }),
  };
  const options = { method: body ? 'POST' : 'GET', headers, lookup, signal, ca: ca || undefined, agent: false };
  const message = await new Promise<IncomingMessage>((resolve, reject) => {
    request(url, options, resolve).on('error', reject).end(JSON.stringify(body));
  });
  const text = await readBodyStart(message);
  const { statusCode: status = 0 } = message;
  return { status, headers: message.headers, body: text, limitedFor: findRateLimit(message, text, now) };
}

/** A time of the server counts from its own clock. GitHub also reports a rate limit with the status 403. */
function findRateLimit(message: IncomingMessage, body: string, ownTime: Millis): Millis {
  const { statusCode: status, headers } = message;
  const now = parseTime(headers.date ?? '') || ownTime;
  const read = (name: string): number => Number(headers[`x-${name}`] ?? headers[name]);
  const untilReset = read('ratelimit-remaining') === 0 ? read('ratelimit-reset') * 1000 - now : undefined;
  const named = Math.max(parseRetryAfterHeader(message, now) ?? 0, untilReset || 0);
  if (named > 0) return named;
  return status === 429 || (status === 403 && /rate limit/i.test(body)) ? DEFAULT_LIMIT_MS : 0;
}
