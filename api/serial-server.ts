/**
 * Limits what one HTTP connection can cost. A client may send requests without waiting for the answers (RFC 9112,
 * 9.3.2). Node.js starts all of them at once: thousands from one packet, each with its answer in memory.
 */
import { createServer, ServerResponse } from 'node:http';
import type { IncomingMessage, RequestListener, Server, ServerOptions } from 'node:http';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { atEndOfTurn } from '../lib/clock.js';
import { limits } from '../lib/limits.js';

const unanswered = new WeakMap<Socket, number>();

/** Counts here and not in a listener, which misses the requests that Node.js refuses by itself. They wait too. */
class CountedResponse<Request extends IncomingMessage> extends ServerResponse<Request> {
  constructor(...args: [Request]) {
    super(...args); // Node.js passes more than its types say
    const { socket } = this.req;
    const ahead = unanswered.get(socket) ?? 0;
    if (ahead > limits.pipelined_requests_max) socket.destroy();
    unanswered.set(socket, ahead + 1);
    this.once('finish', () => unanswered.set(socket, (unanswered.get(socket) ?? 1) - 1));
  }
}

/** Returns a server that answers one request of a connection at a time, and closes one on which too many wait. */
export function createSerialServer(options: ServerOptions, answer: RequestListener): Server {
  return createServer({ ...options, ServerResponse: CountedResponse }, (request, response) => {
    const begin = (): void => {
      if (!request.socket.destroyed) answer(request, response);
    };
    if (response.socket) begin();
    // A response gets the socket while the one before it finishes, whose listeners must run first.
    else response.once('socket', () => atEndOfTurn(begin));
  });
}

/** Whether a response still uses the connection. Node.js reports an upgrade anyway, and has no public way to tell. */
export const isAnswering = (socket: Duplex): boolean => '_httpMessage' in socket && Boolean(socket._httpMessage);
