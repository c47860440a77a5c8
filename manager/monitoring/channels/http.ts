/**
 * Sends the request for every kind of alert channel (a receiver of alerts, such as a webhook) that uses HTTP, and
 * classifies the response: `sent`, `failed` (a later attempt may succeed), `refused` (this message would be refused
 * again), or `gone` (every message would be refused). A `failed` result has `after` if the receiver asks for a delay
 * before the next attempt.
 */
import type { IncomingMessage } from 'node:http';
import { parseTime, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { DeliveryAttempt, DeliveryResult } from './types.js';

export const HTTP_PROTOCOLS = ['https:', 'http:'];

interface ChannelHttpRequest {
  /** Default: the channel's URL. */
  url?: URL;
  /** JSON. Without it, the method is GET. */
  body?: string;
  headers?: Record<string, string>;
  /** The statuses by which this receiver says that the URL will never work again. */
  goneStatuses?: readonly number[];
  /** The text by which this receiver says that it does not know the URL, although the status is one of success. */
  unknownUrlText?: string;
}

/** Follows no redirect: a redirect might lead to an address that was not checked. */
export async function sendHttpRequest(attempt: DeliveryAttempt, options: ChannelHttpRequest): Promise<DeliveryResult> {
  const { url = attempt.url, body, goneStatuses = [], unknownUrlText } = options;
  const client = await (url.protocol === 'https:' ? import('node:https') : import('node:http'));
  const method = body === undefined ? 'GET' : 'POST';
  const headers = { 'user-agent': 'swarm-ts', ...(body && { 'content-type': 'application/json' }), ...options.headers };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    client
      .request(url, { ...attempt.connection, method, headers, agent: false }, resolve)
      .on('error', reject)
      .end(body);
  });
  response.on('error', () => undefined); // the connection is closed without reading the rest
  const { statusCode: status = 0 } = response;
  if (status >= 200 && status < 300) {
    const isUnknown = unknownUrlText !== undefined && (await readBodyStart(response)).trim() === unknownUrlText;
    return isUnknown ? { result: 'refused', why: 'the receiver does not know this URL' } : { result: 'sent' };
  }
  const why = `the receiver answers with status ${status}${getStatusHint(status)}`;
  if (goneStatuses.includes(status)) return { result: 'gone', why };
  if (status < 500 && status !== 408 && status !== 429) return { result: 'refused', why };
  const after =
    parseRetryAfterHeader(response, attempt.now) ??
    (status === 429 ? await readRetryAfterFromBody(response) : undefined);
  return { result: 'failed', why, ...(after !== undefined && { after }) };
}

function getStatusHint(status: number): string {
  if (status < 400) return ' (redirects are not followed: use the final URL)';
  if (status === 401 || status === 403) return ' (it does not accept the token or password)';
  if (status === 404 || status === 410) return ' (it does not know this URL)';
  return status === 429 ? ' (too many messages)' : '';
}

export function parseRetryAfterHeader({ headers }: IncomingMessage, now: Millis): Millis | undefined {
  const text = headers['retry-after'] ?? '';
  const delay = /^[\d.]+$/.test(text) ? Number(text) * 1000 : parseTime(text) - now;
  return Number.isNaN(delay) ? undefined : delay;
}

/**
 * Returns the delay that Discord or Telegram asks for. Both put `retry_after` (in seconds) into the JSON body, but at
 * different depths, so it is searched with a pattern.
 */
async function readRetryAfterFromBody(response: IncomingMessage): Promise<Millis | undefined> {
  const [, seconds] = /"retry_after"\s*:\s*(\d+(?:\.\d+)?)/.exec(await readBodyStart(response)) ?? [];
  return seconds === undefined ? undefined : Number(seconds) * 1000;
}

export async function readBodyStart(response: IncomingMessage): Promise<string> {
  let text = '';
  for await (const chunk of response) {
    text += String(chunk);
    if (text.length > limits.channel_answer_bytes_max) break;
  }
  return text;
}
