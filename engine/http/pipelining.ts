/**
 * Limits the cost of HTTP pipelining, where a client sends requests without waiting for the responses (RFC 9112,
 * 9.3.2). Node.js starts all of them at once: thousands from one packet, each with its response in memory.
 */
import { ServerResponse, type IncomingMessage, type RequestListener, type ServerOptions } from 'node:http';
import type { Socket } from 'node:net';
import { runAtEndOfTurn } from '../../lib/clock.js';

/** Returns server options that close a connection on which more than `maxPending` requests are queued. */
export function limitPipelining(maxPending: number): ServerOptions {
  const pendingCounts = new WeakMap<Socket, number>();
  // Counts here, since a request listener would miss the requests that Node.js rejects itself, which are queued too.
  class CountedResponse<Request extends IncomingMessage> extends ServerResponse<Request> {
    constructor(...args: [Request]) {
      super(...args); // Node.js passes more than its types say
      const { socket } = this.req;
      const ahead = pendingCounts.get(socket) ?? 0;
      if (ahead > maxPending) socket.destroy();
      pendingCounts.set(socket, ahead + 1);
      this.once('finish', () => pendingCounts.set(socket, (pendingCounts.get(socket) ?? 1) - 1));
    }
  }
  return { ServerResponse: CountedResponse };
}

/** Wraps a listener, so that a request is handled only after all earlier responses on its connection were sent. */
export const serializeRequests =
  (handle: RequestListener): RequestListener =>
  (request, response) => {
    const begin = (): void => {
      if (!request.socket.destroyed) handle(request, response);
    };
    if (response.socket) begin();
    // A response gets the socket while the previous response is finishing, whose listeners must run first.
    else response.once('socket', () => runAtEndOfTurn(begin));
  };
