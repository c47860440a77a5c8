import { promisify } from 'node:util';
import { gzip } from 'node:zlib';

const compress = promisify(gzip);
/** As many as Node.js has threads for. One alone would be slower than a fast network. */
const AHEAD = 4;

/** A piece of a layer as it is sent, and how many of the layer's bytes it stands for. */
export interface Piece {
  bytes: Buffer;
  share: number;
}

/** Compresses the pieces side by side. Each becomes a member of one gzip file (RFC 1952, 2.2). */
export async function* gzipped(pieces: AsyncIterable<Buffer>): AsyncGenerator<Piece> {
  const begun: Promise<Piece>[] = [];
  for await (const piece of pieces) {
    begun.push(compress(piece, { chunkSize: piece.length + 1024 }).then((bytes) => ({ bytes, share: piece.length })));
    if (begun.length >= AHEAD) yield* begun.splice(0, 1);
  }
  yield* begun;
}
