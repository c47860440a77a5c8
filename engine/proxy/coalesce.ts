import type { Readable, Writable } from 'node:stream';
import { runAtEndOfTurn } from '../../lib/clock.js';

/**
 * Pipes `from` into `to`, and coalesces the writes of one turn of the event loop. Each separate write would cost a
 * system call and a TLS record, and wake the reader. `socket` is the socket underneath `to`, which is corked for the
 * turn. If it is null, nothing is coalesced.
 */
export function pipeCoalesced(from: Readable, to: Writable, socket: Writable | null = to): void {
  let isCorked = false;
  from.on('data', () => {
    if (isCorked || !socket) return;
    isCorked = true;
    socket.cork();
    runAtEndOfTurn(() => {
      isCorked = false;
      socket.uncork();
    });
  });
  from.pipe(to);
}
