/**
 * Buffers files in one temporary file that is unlinked at once, so that even a killed command leaves nothing behind.
 */
import { randomBytes } from 'node:crypto';
import { open, rm, type FileHandle } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { messageOf, swarmError } from '../../lib/errors.js';
import { noteSpent } from '../../lib/spent-buffers.js';

export interface Spooled {
  size: number;
  /** Yields the file's first `bytes` bytes, or all of them. May be called several times. */
  read(bytes?: number): AsyncIterable<Buffer>;
}

const PIECE = 1024 * 1024;

export class Spool {
  #file: FileHandle | undefined;
  #end = 0;

  /** Appends a file. Calls must not overlap. Throws FILE_UNWRITABLE. */
  async add(content: AsyncIterable<Buffer>): Promise<Spooled> {
    const file = (this.#file ??= await openNameless().catch(unwritable));
    const start = this.#end;
    let at = start;
    for await (const piece of joined(content)) {
      for (let done = 0; done < piece.length;)
        done += (await file.write(piece, done, piece.length - done, at + done).catch(unwritable)).bytesWritten;
      at += piece.length;
      noteSpent(piece);
    }
    this.#end = at;
    const size = at - start;
    return { size, read: (bytes = size) => piecesOf(file, start, start + Math.min(bytes, size)) };
  }

  async close(): Promise<void> {
    await this.#file?.close();
  }
}

/** A layer of small files arrives in small chunks, and each write would take a turn of the event loop. */
async function* joined(content: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const pieces: Buffer[] = [];
  let bytes = 0;
  for await (const piece of content) {
    pieces.push(piece);
    bytes += piece.length;
    if (bytes < PIECE) continue;
    yield Buffer.concat(pieces.splice(0));
    bytes = 0;
  }
  yield Buffer.concat(pieces);
}

async function openNameless(): Promise<FileHandle> {
  const path = join(tmpdir(), `swarm-layers-${randomBytes(8).toString('hex')}`);
  const file = await open(path, 'wx+', 0o600);
  await rm(path);
  return file;
}

function unwritable(cause: unknown): never {
  const facts = { path: `the layers of the image to ${tmpdir()}`, detail: messageOf(cause) };
  throw swarmError('FILE_UNWRITABLE', facts, { cause, suggestion: '. $TMPDIR chooses another folder' });
}

async function* piecesOf(file: FileHandle, start: number, end: number): AsyncGenerator<Buffer> {
  for (let at = start; at < end; at += PIECE) {
    const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(Math.min(PIECE, end - at)), { position: at });
    yield buffer.subarray(0, bytesRead);
    noteSpent(buffer);
  }
}
