/**
 * Copies bulk streams, where latency does not matter. Small chunks are batched for at most a millisecond, because each
 * write costs a system call and wakes the receiving program. With the small chunks that a container engine writes, that
 * costs more than encrypting them.
 */
import type { Readable, Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import type { Cancel, Clock, Millis } from './clock.js';

const PIECE_BYTES = 64 * 1024;
const WAIT: Millis = 1;
/**
 * How many bytes may be buffered for the reader of `to`. With less, the programs on both sides keep waiting for each
 * other.
 */
const WAITING_BYTES_MAX = 4 * 1024 * 1024;

/**
 * Resolves with the number of bytes when `to` has received all of them and has ended. If one side is closed early, the
 * other one is closed too.
 */
export async function bufferedPipe(from: Readable, to: Writable, clock: Clock): Promise<number> {
  let bytes = 0;
  let timer: Cancel | undefined;
  const release = (): void => {
    timer?.();
    timer = undefined;
    to.uncork();
  };
  from.on('data', (piece: Buffer) => {
    bytes += piece.length;
    if (!timer) {
      to.cork();
      timer = clock.after(WAIT, release);
    }
    to.write(piece);
    if (to.writableLength >= PIECE_BYTES) release();
    if (to.writableLength < WAITING_BYTES_MAX) return;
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
