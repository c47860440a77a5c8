/**
 * A client may send many requests on one connection without reading an answer. Node.js passes all of them on at once,
 * and keeps each answer in memory until the earlier ones are sent.
 */
import type { Socket } from 'node:net';
import type { Exchange, Route } from './exchange.js';

/** Requests that may wait on one connection, at a few kB each. Docker's clients send one at a time. */
export const PIPELINED_REQUESTS_MAX = 256;

const waiting = new WeakMap<Socket, number>();

/** Returns a route that begins only when all earlier answers on its connection are sent. */
export const inOrder =
  (route: Route): Route =>
  (exchange) =>
    exchange.response.socket ? route(exchange) : isNext(exchange).then((is) => (is ? route(exchange) : undefined));

/** Resolves with false if the connection closes first. It is closed if too many requests wait. */
function isNext({ request, response }: Exchange): Promise<boolean> {
  const { socket } = request;
  const count = (change: number): number => {
    const now = (waiting.get(socket) ?? 0) + change;
    waiting.set(socket, now);
    return now;
  };
  if (count(1) > PIPELINED_REQUESTS_MAX) socket.destroy();
  if (socket.destroyed) return Promise.resolve(false);
  return new Promise((resolve) => {
    // A response without a socket does not learn that the connection has closed.
    request.once('close', () => socket.destroyed && resolve(false));
    response.once('socket', () => {
      count(-1);
      resolve(true);
    });
  });
}
