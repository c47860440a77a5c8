/**
 * Copies bulk streams, where latency does not matter. Small chunks are batched for at most a millisecond, because each
 * write costs a system call and wakes the receiving program. With the small chunks that a container engine writes, that
 * costs more than encrypting them.
 */
import type { Readable, Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import type { Cancel, Clock, Millis } from './clock.js';

const FLUSH_BYTES = 64 * 1024;
const FLUSH_DELAY: Millis = 1;
/**
 * How many bytes may be buffered for the reader of `to`. With less, the programs on both sides keep waiting for each
 * other.
 */
const BUFFERED_BYTES_MAX = 4 * 1024 * 1024;

/**
 * Resolves with the number of bytes when `to` has received all of them and has ended. If one side is closed early, the
 * other one is closed too.
 */
export async function pipeBuffered(from: Readable, to: Writable, clock: Clock): Promise<number> {
  let bytes = 0;
  let cancelTimer: Cancel | undefined;
  const flush = (): void => {
    cancelTimer?.();
    cancelTimer = undefined;
    to.uncork();
  };
  from.on('data', (chunk: Buffer) => {
    bytes += chunk.length;
    if (!cancelTimer) {
      to.cork();
      cancelTimer = clock.after(FLUSH_DELAY, flush);
    }
    to.write(chunk);
    if (to.writableLength >= FLUSH_BYTES) flush();
    if (to.writableLength < BUFFERED_BYTES_MAX) return;
    from.pause();
    to.once('drain', () => from.resume());
  });
  from.on('end', () => to.end());
  try {
    await Promise.all([finished(from, { writable: false }), finished(to, { readable: false })]);
  } catch (error) {
    from.destroy();
    to.destroy();
    throw error;
  }
  return bytes;
}
