/** Proxies hijacked connections, which switch from HTTP to a raw stream: attach, exec, BuildKit. */
import { request as httpRequest } from 'node:http';
import type { ClientRequest, IncomingMessage, RequestOptions } from 'node:http';
import type { Duplex } from 'node:stream';
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { pipeCoalesced } from './coalesce.js';
import { readRequestBody } from '../http/body.js';
import { formatHttpHead, HOP_BY_HOP, parseFraming, toHeaderPairs, buildForwardedHeaders } from '../http/headers.js';
import { sendWithRetry } from '../http/reply.js';

interface UpgradeRequest {
  request: IncomingMessage;
  client: Duplex;
  /** Bytes that followed the request's headers. */
  head: Buffer;
}
interface HijackTarget {
  /** Options for a connection that supports half-close. */
  connectOptions: RequestOptions;
  path: string;
  clock: Clock;
}

/** How often to check whether a client that has half-closed its connection is still connected. */
const CLIENT_PROBE_INTERVAL: Millis = 5_000;

/**
 * Forwards the request. If the engine accepts the upgrade, bytes flow both ways, and each side closes its half
 * separately. Resolves when the engine has responded. Rejects if it does not.
 */
export async function hijack(
  { request, client, head }: UpgradeRequest,
  { connectOptions, path, clock }: HijackTarget,
): Promise<void> {
  parseFraming(request); // rejects an unsupported transfer coding
  // Node.js does not abort an upgrade request whose client disconnects.
  client.on('close', () => request.complete || request.destroy(new Error('the client has gone')));
  const body = await readRequestBody(request);
  const headers = buildForwardedHeaders(request, body.length, ['connection', 'upgrade', 'http2-settings']);
  let call: ClientRequest | undefined;
  client.on('close', () => call?.destroy());
  const { response, stream } = await sendWithRetry(() => {
    call = httpRequest({ ...connectOptions, method: request.method, path, headers });
    if (client.destroyed) call.destroy();
    return call.end(body);
  }, true); // `true`: may be retried, as an engine starts a program only once
  const { statusCode, statusMessage, rawHeaders } = response;
  const statusLine = `HTTP/1.1 ${statusCode} ${statusMessage}`;
  if (stream) {
    client.write(formatHttpHead(statusLine, toHeaderPairs(rawHeaders)));
    stream.write(head); // not back into `client`, which may have ended
    return splice(client, stream, clock);
  }
  // The engine declined the upgrade, and sent an ordinary response. The connection must close after it, since no HTTP
  // server reads from it any more.
  const endToEndHeaders = toHeaderPairs(rawHeaders).filter(([name]) => !HOP_BY_HOP.has(name.toLowerCase()));
  client.write(formatHttpHead(statusLine, [...endToEndHeaders, ['Connection', 'close']]));
  response.on('error', () => client.destroy());
  response.pipe(client);
  client.resume(); // discards what the client still sends
}

function splice(client: Duplex, engine: Duplex, clock: Clock): void {
  let stopProbing: Cancel | undefined;
  client.on('end', () => (stopProbing = startProbingClient(client, clock)));
  client.on('close', () => {
    stopProbing?.();
    engine.destroy();
  });
  engine.on('error', () => client.destroy()); // the client must notice the truncation
  engine.on('end', () => {
    // The engine hangs up when the program has ended, and accepts nothing more.
    client.unpipe(engine).resume();
    engine.end();
  });
  pipeCoalesced(client, engine);
  pipeCoalesced(engine, client);
}

/**
 * Detects a client that was killed. Until something is written to it, it looks like a client that has only half-closed
 * the connection. An empty write is enough to reveal the difference, so this makes one periodically.
 */
function startProbingClient(client: Duplex, clock: Clock): Cancel {
  let cancel: Cancel;
  const probe = (): void => {
    if (client.writable) client.write(Buffer.alloc(0));
    cancel = clock.after(CLIENT_PROBE_INTERVAL, probe);
  };
  probe();
  return () => cancel();
}
