/** Keeps files for a while in a temporary file without a name, so that even a killed command leaves nothing behind. */
import { randomBytes } from 'node:crypto';
import { open, rm, type FileHandle } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { messageOf, swarmError } from '../../lib/errors.js';

export interface Spooled {
  size: number;
  /** Yields its first bytes, or all. May be called several times. */
  read(bytes?: number): AsyncIterable<Buffer>;
}

const PIECE = 1024 * 1024;

export class Spool {
  #file: FileHandle | undefined;
  #end = 0;

  /** Takes one file at a time. Throws FILE_UNWRITABLE. */
  async add({ size, content }: { size: number; content: AsyncIterable<Buffer> }): Promise<Spooled> {
    const start = this.#end;
    this.#end += size;
    const file = (this.#file ??= await openNameless().catch(unwritable));
    let at = start;
    for await (const piece of content) {
      for (let done = 0; done < piece.length;)
        done += (await file.write(piece, done, piece.length - done, at + done).catch(unwritable)).bytesWritten;
      at += piece.length;
    }
    return { size, read: (bytes = size) => piecesOf(file, start, start + Math.min(bytes, size)) };
  }

  async close(): Promise<void> {
    await this.#file?.close();
  }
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
  }
}
