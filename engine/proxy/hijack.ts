/** Proxies hijacked connections, which switch from HTTP to a raw stream: attach, exec, BuildKit. */
import { request as connect } from 'node:http';
import type { ClientRequest, IncomingMessage, RequestOptions } from 'node:http';
import type { Duplex } from 'node:stream';
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { flow } from './coalesce.js';
import { headText, HOP_BY_HOP, pairs, passedOn } from '../http/headers.js';
import { replyTo } from '../http/reply.js';
import { bodyOf } from './upgrade-body.js';

interface Client {
  request: IncomingMessage;
  client: Duplex;
  /** Bytes that followed the request's headers. */
  head: Buffer;
}
interface Engine {
  /** Options for a connection that supports half-close. */
  way: RequestOptions;
  path: string;
  clock: Clock;
}

/** How often to check whether a client that has half-closed its connection is still connected. */
const LOOK_EVERY: Millis = 5_000;

/**
 * Forwards the request. If the engine accepts the upgrade, bytes flow both ways, and each side closes its half
 * separately. Resolves when the engine has responded. Rejects if it does not.
 */
export async function hijack({ request, client, head }: Client, { way, path, clock }: Engine): Promise<void> {
  const { body, rest } = await bodyOf(request, client, head);
  const headers = passedOn(request, body.length, ['connection', 'upgrade', 'http2-settings']);
  let call: ClientRequest | undefined;
  client.on('close', () => call?.destroy());
  const { answer, stream } = await replyTo(() => {
    call = connect({ ...way, method: request.method, path, headers });
    if (client.destroyed) call.destroy();
    return call.end(body);
  }, true); // safe to retry, since an engine starts a program only once
  const { statusCode, statusMessage, rawHeaders } = answer;
  const status = `HTTP/1.1 ${statusCode} ${statusMessage}`;
  if (stream) {
    client.write(headText(status, pairs(rawHeaders)));
    client.unshift(rest);
    return splice(client, stream, clock);
  }
  // The engine declined the upgrade, and sent an ordinary response. The connection must close after it, since no HTTP
  // server reads from it any more.
  const kept = pairs(rawHeaders).filter(([name]) => !HOP_BY_HOP.has(name.toLowerCase()));
  client.write(headText(status, [...kept, ['Connection', 'close']]));
  answer.on('error', () => client.destroy());
  answer.pipe(client);
  client.resume(); // discards what the client still sends
}

function splice(client: Duplex, engine: Duplex, clock: Clock): void {
  let stopLooking: Cancel | undefined;
  client.on('end', () => (stopLooking = lookFor(client, clock)));
  client.on('close', () => {
    stopLooking?.();
    engine.destroy();
  });
  engine.on('error', () => client.destroy()); // the client must notice the truncation
  engine.on('end', () => {
    // The engine hangs up when the program has ended, and accepts nothing more.
    client.unpipe(engine).resume();
    engine.end();
  });
  flow(client, engine);
  flow(engine, client);
}

/**
 * Detects a client that was killed. Until something is written to it, it looks like a client that has only half-closed
 * the connection. An empty write is enough.
 */
function lookFor(client: Duplex, clock: Clock): Cancel {
  let cancel: Cancel;
  const look = (): void => {
    if (client.writable) client.write(Buffer.alloc(0));
    cancel = clock.after(LOOK_EVERY, look);
  };
  look();
  return () => cancel();
}
