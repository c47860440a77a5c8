/** Reads the body of an HTTP upgrade request. Node.js before 26 leaves that body unread in the connection. */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { createBodyTooLargeError, readRequestBody } from '../http/body.js';
import { parseFraming } from '../http/headers.js';

const NODE_PARSES_UPGRADE_BODY = Number(process.versions.node.split('.')[0]) >= 26;

interface UpgradeBody {
  body: Buffer;
  /** Bytes after the body. */
  rest: Buffer;
}

/** `head`: the bytes that followed the headers. Throws BODY_TOO_LARGE, BODY_UNREADABLE. */
export async function readUpgradeBody(request: IncomingMessage, client: Duplex, head: Buffer): Promise<UpgradeBody> {
  const framing = parseFraming(request);
  if (NODE_PARSES_UPGRADE_BODY) return { body: await readRequestBody(request), rest: head };
  const reader = new SocketReader(client, head);
  const body = framing === 'chunked' ? await readChunkedBody(reader) : await reader.take(framing);
  return { body, rest: reader.rest };
}

/** Decodes a chunked body (RFC 9112, 7.1). dockerode even sends empty bodies in this form. */
async function readChunkedBody(reader: SocketReader): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for (;;) {
    const [, digits] = /^([\da-f]{1,8})\s*(?:;|$)/i.exec(await reader.readLine()) ?? [];
    if (digits === undefined) throw createUnreadableError('a chunk of the body has no valid size');
    const length = parseInt(digits, 16);
    if (length === 0) break;
    if (chunks.push(await reader.take(length)) > CHUNKS_MAX)
      throw createUnreadableError('the body has too many chunks');
    if ((await reader.readLine()) !== '')
      throw createUnreadableError('a chunk of the body is longer than its declared size');
  }
  for (let trailers = 0; (await reader.readLine()) !== ''; trailers++)
    if (trailers >= CHUNKS_MAX) throw createUnreadableError('the body has too many trailers');
  return Buffer.concat(chunks);
}

/** The body of an upgrade request holds only a few options. Clients send it in one chunk, with short framing lines. */
const CHUNKS_MAX = 1_000;
const LINE_BYTES_MAX = 4_096;

const createUnreadableError = (problem: string): Error => swarmError('BODY_UNREADABLE', { problem });

/** Reads bytes from a connection, up to the size limit for a body. */
class SocketReader {
  /** Bytes that were received but not yet taken. */
  rest: Buffer;
  readonly #socket: Duplex;
  #takenBytes = 0;

  constructor(socket: Duplex, head: Buffer) {
    this.#socket = socket;
    this.rest = head;
  }

  async take(length: number): Promise<Buffer> {
    this.#takenBytes += length;
    if (this.#takenBytes > limits.message_bytes_max) throw createBodyTooLargeError();
    const parts = [this.rest];
    for (let size = this.rest.length; size < length;) {
      const chunk = await this.#readChunk();
      parts.push(chunk);
      size += chunk.length;
    }
    const bytes = parts.length === 1 ? this.rest : Buffer.concat(parts);
    this.rest = bytes.subarray(length);
    return bytes.subarray(0, length);
  }

  async readLine(): Promise<string> {
    for (;;) {
      const end = this.rest.subarray(0, LINE_BYTES_MAX).indexOf('\r\n');
      if (end >= 0) return (await this.take(end + 2)).toString('latin1', 0, end);
      if (this.rest.length >= LINE_BYTES_MAX) throw createUnreadableError('a chunk of the body has no valid size');
      this.rest = Buffer.concat([this.rest, await this.#readChunk()]);
    }
  }

  #readChunk(): Promise<Buffer> {
    const socket = this.#socket;
    return new Promise((resolve, reject) => {
      const done = (bytes?: Buffer): void => {
        socket.pause();
        socket.off('data', done).off('end', end).off('close', end);
        if (bytes) resolve(bytes);
        else reject(createUnreadableError('the request ended before its body did'));
      };
      const end = (): void => done();
      if (socket.destroyed || socket.readableEnded) return end();
      socket.on('data', done).on('end', end).on('close', end).resume();
    });
  }
}
