/** Reads the body of an HTTP upgrade request. Node.js before 26 leaves that body unread in the connection. */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { bodyTooLarge, readBytes } from '../http/body.js';
import { framingOf } from '../http/headers.js';

const READS_BODIES = Number(process.versions.node.split('.')[0]) >= 26;

interface Beginning {
  body: Buffer;
  /** Bytes after the body. */
  rest: Buffer;
}

/** `head`: the bytes that followed the headers. Throws BODY_TOO_LARGE, BODY_UNREADABLE. */
export async function bodyOf(request: IncomingMessage, client: Duplex, head: Buffer): Promise<Beginning> {
  const framing = framingOf(request);
  if (READS_BODIES) return { body: await readBytes(request), rest: head };
  const reader = new Reader(client, head);
  const body = framing === 'chunked' ? await joinChunks(reader) : await reader.take(framing);
  return { body, rest: reader.rest };
}

/** Decodes a chunked body (RFC 9112, 7.1). dockerode even sends empty bodies in this form. */
async function joinChunks(reader: Reader): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for (;;) {
    const [, digits] = /^([\da-f]{1,8})\s*(?:;|$)/i.exec(await reader.line()) ?? [];
    if (digits === undefined) throw unreadable('a chunk of the body has no valid size');
    const length = parseInt(digits, 16);
    if (length === 0) break;
    if (chunks.push(await reader.take(length)) > CHUNKS_MAX) throw unreadable('the body has too many chunks');
    if ((await reader.line()) !== '') throw unreadable('a chunk of the body is longer than its declared size');
  }
  for (let trailers = 0; (await reader.line()) !== ''; trailers++)
    if (trailers >= CHUNKS_MAX) throw unreadable('the body has too many trailers');
  return Buffer.concat(chunks);
}

/** The body of an upgrade request holds only a few options. Clients send it in one chunk, with short framing lines. */
const CHUNKS_MAX = 1_000;
const LINE_BYTES_MAX = 4_096;

const unreadable = (problem: string): Error => swarmError('BODY_UNREADABLE', { problem });

/** Reads bytes from a connection, up to the size limit for a body. */
class Reader {
  /** Bytes that were received but not yet taken. */
  rest: Buffer;
  readonly #from: Duplex;
  #taken = 0;

  constructor(from: Duplex, head: Buffer) {
    this.#from = from;
    this.rest = head;
  }

  async take(length: number): Promise<Buffer> {
    this.#taken += length;
    if (this.#taken > limits.message_bytes_max) throw bodyTooLarge();
    const parts = [this.rest];
    for (let size = this.rest.length; size < length;) {
      const more = await this.#next();
      parts.push(more);
      size += more.length;
    }
    const bytes = parts.length === 1 ? this.rest : Buffer.concat(parts);
    this.rest = bytes.subarray(length);
    return bytes.subarray(0, length);
  }

  async line(): Promise<string> {
    for (;;) {
      const end = this.rest.subarray(0, LINE_BYTES_MAX).indexOf('\r\n');
      if (end >= 0) return (await this.take(end + 2)).toString('latin1', 0, end);
      if (this.rest.length >= LINE_BYTES_MAX) throw unreadable('a chunk of the body has no valid size');
      this.rest = Buffer.concat([this.rest, await this.#next()]);
    }
  }

  #next(): Promise<Buffer> {
    const from = this.#from;
    return new Promise((resolve, reject) => {
      const done = (bytes?: Buffer): void => {
        from.pause();
        from.off('data', done).off('end', end).off('close', end);
        if (bytes) resolve(bytes);
        else reject(unreadable('the request ended before its body did'));
      };
      const end = (): void => done();
      if (from.destroyed || from.readableEnded) return end();
      from.on('data', done).on('end', end).on('close', end).resume();
    });
  }
}
