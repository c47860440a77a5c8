/**
 * Byte sequences that are held as a list of pieces, because they may be too large to allocate at once, or to process in
 * one turn of the event loop.
 */
import { nextTurn } from './clock.js';

/** The concatenation of all pieces. The boundaries between them have no meaning. */
export type BufferList = readonly Uint8Array[];

/** Copying, checksums and encryption take a few milliseconds for this much. */
const BULK_BYTES = 4 * 1024 * 1024;

export const countPiecesBytes = (pieces: BufferList): number => pieces.reduce((sum, { length }) => sum + length, 0);

/** Returns the bytes from `start` up to `end`, or as many as there are, without copying. */
export function slicePieces(pieces: BufferList, start: number, end = Infinity): BufferList {
  const slices: Uint8Array[] = [];
  let offset = 0;
  for (const piece of pieces) {
    if (offset >= end) break;
    if (offset + piece.length > start) slices.push(piece.subarray(Math.max(0, start - offset), end - offset));
    offset += piece.length;
  }
  return slices;
}

/** Like `slicePieces`, but copies the bytes into one buffer. For short ranges. */
export const copyPiecesRange = (pieces: BufferList, start: number, end: number): Buffer =>
  Buffer.concat(slicePieces(pieces, start, end));

/**
 * Passes the bytes to `onPart`, in non-empty parts of at most `bytesPerTurn`. Yields to the event loop after every
 * `bytesPerTurn` bytes, so a smaller input never yields.
 */
export async function processInTurns(
  pieces: Iterable<Uint8Array>,
  onPart: (part: Uint8Array) => void,
  bytesPerTurn = BULK_BYTES,
): Promise<void> {
  let bytesThisTurn = 0;
  for (const piece of pieces) {
    for (let offset = 0; offset < piece.length; offset += bytesPerTurn) {
      const part = piece.subarray(offset, offset + bytesPerTurn);
      onPart(part);
      bytesThisTurn += part.length;
      if (bytesThisTurn < bytesPerTurn) continue;
      bytesThisTurn = 0;
      await nextTurn();
    }
  }
}

/** Encoding or decoding objects takes some milliseconds for this much. */
export const CODING_BYTES = 128 * 1024;

/** Collects the pieces from a source that encodes them lazily, and yields to the event loop in between. */
export async function collectPieces(source: Iterable<Uint8Array>): Promise<BufferList> {
  const pieces: Uint8Array[] = [];
  await processInTurns(source, (part) => pieces.push(part), CODING_BYTES);
  return pieces;
}

/** Copies the pieces into one buffer, for a receiver that accepts nothing else. */
export async function concatPieces(pieces: BufferList): Promise<Buffer> {
  const whole = Buffer.allocUnsafe(countPiecesBytes(pieces)); // every byte is written below
  let offset = 0;
  await processInTurns(pieces, (part) => {
    whole.set(part, offset);
    offset += part.length;
  });
  return whole;
}
