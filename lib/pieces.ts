/**
 * Byte sequences that are held as a list of pieces, because they may be too large to allocate at once, or to process in
 * one turn of the event loop.
 */
import { nextTurn } from './clock.js';

/** The concatenation of all pieces. The boundaries between them have no meaning. */
export type Pieces = readonly Uint8Array[];

/** Copying, checksums and encryption take a few milliseconds for this much. */
const BULK_BYTES = 4 * 1024 * 1024;

export const sizeOf = (pieces: Pieces): number => pieces.reduce((sum, { length }) => sum + length, 0);

/** Returns the bytes from `start` up to `end`, or as many as there are, without copying. */
export function piecesBetween(pieces: Pieces, start: number, end = Infinity): Pieces {
  const found: Uint8Array[] = [];
  let at = 0;
  for (const piece of pieces) {
    if (at >= end) break;
    if (at + piece.length > start) found.push(piece.subarray(Math.max(0, start - at), end - at));
    at += piece.length;
  }
  return found;
}

/** Like `slicePieces`, but copies the bytes into one buffer. For short ranges. */
export const bytesBetween = (pieces: Pieces, start: number, end: number): Buffer =>
  Buffer.concat(piecesBetween(pieces, start, end));

/**
 * Passes the bytes to `onPart`, in non-empty parts of at most `bytesPerTurn`. Yields to the event loop after every
 * `bytesPerTurn` bytes, so a smaller input never yields.
 */
export async function inTurns(
  pieces: Iterable<Uint8Array>,
  take: (part: Uint8Array) => void,
  bytesPerTurn = BULK_BYTES,
): Promise<void> {
  let passed = 0;
  for (const piece of pieces) {
    for (let at = 0; at < piece.length; at += bytesPerTurn) {
      const part = piece.subarray(at, at + bytesPerTurn);
      take(part);
      passed += part.length;
      if (passed < bytesPerTurn) continue;
      passed = 0;
      await nextTurn();
    }
  }
}

/** Encoding or decoding objects takes some milliseconds for this much. */
export const CODING_BYTES = 128 * 1024;

/** Collects the pieces from a source that encodes them lazily, and yields to the event loop in between. */
export async function gathered(source: Iterable<Uint8Array>): Promise<Pieces> {
  const pieces: Uint8Array[] = [];
  await inTurns(source, (part) => pieces.push(part), CODING_BYTES);
  return pieces;
}

/** Copies the pieces into one buffer, for a receiver that accepts nothing else. */
export async function joined(pieces: Pieces): Promise<Buffer> {
  const whole = Buffer.allocUnsafe(sizeOf(pieces)); // every byte is written below
  let at = 0;
  await inTurns(pieces, (part) => {
    whole.set(part, at);
    at += part.length;
  });
  return whole;
}
