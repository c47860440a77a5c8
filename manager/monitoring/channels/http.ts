/** Sends the request for every kind of alert channel that uses HTTP, and classifies the response. */
import type { IncomingMessage } from 'node:http';
import { parseTime, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { Attempt, Outcome } from './types.js';

export const HTTP = ['https:', 'http:'];

interface Request {
  /** Default: the channel's URL. */
  url?: URL;
  /** JSON. Without it, the method is GET. */
  body?: string;
  headers?: Record<string, string>;
  /** The statuses by which this receiver says that the URL will never work again. */
  gone?: readonly number[];
  /** The text by which this receiver says that it does not know the URL, although the status is one of success. */
  unknown?: string;
}

/** Follows no redirect: a redirect might lead to an address that was not checked. */
export async function request(attempt: Attempt, wanted: Request): Promise<Outcome> {
  const { url = attempt.url, body, gone = [], unknown } = wanted;
  const client = await (url.protocol === 'https:' ? import('node:https') : import('node:http'));
  const method = body === undefined ? 'GET' : 'POST';
  const headers = { 'user-agent': 'swarm-ts', ...(body && { 'content-type': 'application/json' }), ...wanted.headers };
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    client
      .request(url, { ...attempt.connection, method, headers, agent: false }, resolve)
      .on('error', reject)
      .end(body);
  });
  answer.on('error', () => undefined); // the connection is closed without reading the rest
  const { statusCode: status = 0 } = answer;
  if (status >= 200 && status < 300) {
    const isUnknown = unknown !== undefined && (await startOf(answer)).trim() === unknown;
    return isUnknown ? { result: 'refused', why: 'the receiver does not know this URL' } : { result: 'sent' };
  }
  const why = `the receiver answers with status ${status}${hintFor(status)}`;
  if (gone.includes(status)) return { result: 'gone', why };
  if (status < 500 && status !== 408 && status !== 429) return { result: 'refused', why };
  const after = pauseInHeader(answer, attempt.now) ?? (status === 429 ? await pauseInBody(answer) : undefined);
  return { result: 'failed', why, ...(after !== undefined && { after }) };
}

function hintFor(status: number): string {
  if (status < 400) return ' (redirects are not followed: use the final URL)';
  if (status === 401 || status === 403) return ' (it does not accept the token or password)';
  if (status === 404 || status === 410) return ' (it does not know this URL)';
  return status === 429 ? ' (too many messages)' : '';
}

function pauseInHeader({ headers }: IncomingMessage, now: Millis): Millis | undefined {
  const text = headers['retry-after'] ?? '';
  const pause = /^[\d.]+$/.test(text) ? Number(text) * 1000 : parseTime(text) - now;
  return Number.isNaN(pause) ? undefined : pause;
}

/** Discord and Telegram name the seconds in JSON, at different depths. */
async function pauseInBody(answer: IncomingMessage): Promise<Millis | undefined> {
  const [, seconds] = /"retry_after"\s*:\s*(\d+(?:\.\d+)?)/.exec(await startOf(answer)) ?? [];
  return seconds === undefined ? undefined : Number(seconds) * 1000;
}

async function startOf(answer: IncomingMessage): Promise<string> {
  let text = '';
  for await (const piece of answer) {
    text += String(piece);
    if (text.length > limits.channel_answer_bytes_max) break;
  }
  return text;
}
