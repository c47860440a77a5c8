import { Readable } from 'node:stream';

/** Magic number of gzip (RFC 1952). */
export const GZIP_MAGIC = Buffer.from([0x1f, 0x8b]);

/** Returns the first `length` or more bytes (fewer if the stream is shorter), and a stream that replays all bytes. */
export async function peek(stream: AsyncIterable<Buffer>, length: number): Promise<[Buffer, Readable]> {
  const iterator = stream[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  while (head.length < length) {
    const next = await iterator.next();
    if (next.done) break;
    head = Buffer.concat([head, next.value]);
  }
  const replay = async function* (): AsyncGenerator<Buffer> {
    yield head;
    yield* { [Symbol.asyncIterator]: () => iterator };
  };
  return [head, Readable.from(replay(), { objectMode: false })];
}
