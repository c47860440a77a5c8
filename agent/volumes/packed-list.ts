import { promisify } from 'node:util';
import { deflateRaw, inflateRaw } from 'node:zlib';

const [deflate, inflate] = [promisify(deflateRaw), promisify(inflateRaw)];
const CHUNK_CHARACTERS = 64 * 1024;

/**
 * An append-only list of latin1 strings that contain no zero byte. It lists a volume's files while the volume is moved
 * to another node. The list is compressed, since a volume may have millions of files. It is kept in memory and not on
 * disk, since a full disk is a common reason for the move.
 */
export class PackedList {
  /** The size of the compressed chunks in memory. */
  bytes = 0;
  readonly #chunks: Buffer[] = [];
  #pending = '';

  async add(text: string): Promise<void> {
    this.#pending += `${text}\0`;
    if (this.#pending.length < CHUNK_CHARACTERS) return;
    // Copy the result, since it is a slice that would keep a larger buffer alive.
    const chunk = Buffer.from(await deflate(Buffer.from(this.#pending, 'latin1'), { level: 1 }));
    this.#chunks.push(chunk);
    this.bytes += chunk.length;
    this.#pending = '';
  }

  /** Yields the bytes of the strings, with a zero byte after each. */
  async *readChunks(): AsyncGenerator<Buffer> {
    for (const chunk of this.#chunks) yield await inflate(chunk);
    if (this.#pending !== '') yield Buffer.from(this.#pending, 'latin1');
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<string> {
    for await (const chunk of this.readChunks()) yield* chunk.toString('latin1').split('\0').slice(0, -1);
  }
}
