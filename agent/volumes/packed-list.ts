import { promisify } from 'node:util';
import { deflateRaw, inflateRaw } from 'node:zlib';

const [deflate, inflate] = [promisify(deflateRaw), promisify(inflateRaw)];
const PIECE_CHARACTERS = 64 * 1024;

/**
 * An append-only list of latin1 strings that contain no zero byte. The list is compressed, since a volume may have
 * millions of files. It stays in memory, since a full disk is a common reason to move a volume.
 */
export class PackedList {
  /** The size of the compressed chunks in memory. */
  bytes = 0;
  readonly #pieces: Buffer[] = [];
  #rest = '';

  async add(text: string): Promise<void> {
    this.#rest += `${text}\0`;
    if (this.#rest.length < PIECE_CHARACTERS) return;
    // Copy the result, since it is a slice that would keep a larger buffer alive.
    const piece = Buffer.from(await deflate(Buffer.from(this.#rest, 'latin1'), { level: 1 }));
    this.#pieces.push(piece);
    this.bytes += piece.length;
    this.#rest = '';
  }

  /** Yields the bytes of the strings, with a zero byte after each. */
  async *pieces(): AsyncGenerator<Buffer> {
    for (const piece of this.#pieces) yield await inflate(piece);
    if (this.#rest !== '') yield Buffer.from(this.#rest, 'latin1');
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<string> {
    for await (const piece of this.pieces()) yield* piece.toString('latin1').split('\0').slice(0, -1);
  }
}
