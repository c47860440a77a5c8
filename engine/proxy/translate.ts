/**
 * Forwards a GET request to the engine, and edits the JSON response: to show the cluster's names and ids of networks
 * instead of the engine's, and to redact what the client must not see.
 */
import type { ServerResponse } from 'node:http';
import { parseExactJson } from '../http/exact-json.js';
import { setHeaders } from '../http/headers.js';
import type { EngineReply } from '../client.js';
import type { EngineProxy } from './proxy.js';

/** Removes what the client must not see from a response body, in place. Returns whether anything was removed. */
export type EngineResponseRedactor = (body: unknown) => Promise<boolean> | boolean;

/** The parts of a request that are needed to query the engine. */
export interface EngineQueryContext {
  engine: EngineProxy;
  response: ServerResponse;
  /** Path and query without the API version. */
  url: string;
  /** The minor API version that the client requests, if any. */
  apiVersion: number | undefined;
  call: { readonly signal: AbortSignal };
  redact?: EngineResponseRedactor | undefined;
}

/**
 * `translate` edits the response body in place, and returns whether it changed anything. If nothing is translated or
 * redacted, the client gets exactly the engine's bytes.
 */
export async function forwardTranslated(
  { engine, response, apiVersion, url, call, redact }: EngineQueryContext,
  translate?: (body: unknown) => Promise<boolean>,
  engineUrl = url,
): Promise<undefined> {
  const reply = await engine.client.fetch('GET', engineUrl, { apiVersion, signal: call.signal });
  if (reply.status !== 200) return sendEngineReply({ response }, reply);
  const body = parseExactJson(reply.bytes.toString());
  const isChanged = [await translate?.(body), await redact?.(body)].includes(true);
  const bytes = isChanged ? Buffer.from(`${JSON.stringify(body)}\n`) : reply.bytes;
  return sendEngineReply({ response }, { ...reply, bytes });
}

/** Sends the engine's response to the client. */
export function sendEngineReply(
  { response }: Pick<EngineQueryContext, 'response'>,
  { status, rawHeaders, bytes }: EngineReply,
): undefined {
  setHeaders(response, rawHeaders, ['content-length']);
  if (status !== 204) response.setHeader('Content-Length', bytes.length);
  response.writeHead(status).end(bytes);
  return undefined;
}
