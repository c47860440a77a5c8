/**
 * Sends one HTTP request to a server outside the cluster, with a timeout and a limit on the size of the response.
 * Follows no redirect.
 */
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import type { RequestOptions } from 'node:https';
import type { Clock, Millis } from '../../../lib/clock.js';
import { VERSION } from '../../../lib/version.js';

export interface OutboundResponse {
  status: number;
  headers: IncomingHttpHeaders;
  /** The body, which is cut off soon after `bytesMax`. */
  text: string;
}

export interface OutboundRequest extends Pick<RequestOptions, 'method' | 'agent' | 'ca' | 'lookup'> {
  headers?: Record<string, string>;
  body?: string;
  timeout: Millis;
  bytesMax: number;
  signal: AbortSignal;
}

/** Rejects with the error of the connection, or with one whose code is ETIMEDOUT. */
export async function sendOutboundRequest(clock: Clock, url: URL, request: OutboundRequest): Promise<OutboundResponse> {
  const { headers, body, timeout, bytesMax, ...options } = request;
  const client = await (url.protocol === 'https:' ? import('node:https') : import('node:http'));
  const call = client.request(url, { ...options, headers: { 'user-agent': `swarm-ts/${VERSION}`, ...headers } });
  let response: IncomingMessage | undefined;
  const cancel = clock.after(timeout, () => {
    const timeoutError = Object.assign(new Error(`no answer within ${timeout / 1000} seconds`), { code: 'ETIMEDOUT' });
    (response ?? call).destroy(timeoutError);
  });
  try {
    response = await new Promise<IncomingMessage>((resolve, reject) => {
      call.on('response', resolve).on('error', reject).end(body);
    });
    let text = '';
    for await (const chunk of response.setEncoding('utf8')) {
      text += String(chunk);
      if (text.length > bytesMax) break;
    }
    return { status: response.statusCode ?? 0, headers: response.headers, text };
  } finally {
    cancel();
  }
}

export const getSystemErrorCode = (error: unknown): string =>
  error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : '';
