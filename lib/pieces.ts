/** Bytes that may be too many to allocate at once, or to work on in one turn of the event loop. */
import { nextTurn } from './clock.js';

/** The bytes of all pieces, one after the other. The borders between them mean nothing. */
export type Pieces = readonly Uint8Array[];

/** Copying, checksums and encryption take a few milliseconds for this much. */
const BULK_BYTES = 4 * 1024 * 1024;

export const sizeOf = (pieces: Pieces): number => pieces.reduce((sum, { length }) => sum + length, 0);

/** Returns the bytes from `start` up to `end`, or as many as there are. It copies nothing. */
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

/** The same as a copy in one buffer, for short ranges. */
export const bytesBetween = (pieces: Pieces, start: number, end: number): Buffer =>
  Buffer.concat(piecesBetween(pieces, start, end));

/**
 * Passes the bytes to `take`, in parts of at most `bytesPerTurn`, none of them empty. Other events get their turn
 * whenever that much was passed, so fewer bytes never wait.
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

/** Collects pieces that are encoded while they are read. */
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
