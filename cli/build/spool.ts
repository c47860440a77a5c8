/**
 * Buffers files in one temporary file that is unlinked at once, so that even a killed command leaves nothing behind.
 */
import { randomBytes } from 'node:crypto';
import { open, rm, type FileHandle } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { trackSpentBuffer } from '../../lib/spent-buffers.js';

export interface SpooledFile {
  size: number;
  /** Yields the file's first `bytes` bytes, or all of them. May be called several times. */
  read(bytes?: number): AsyncIterable<Buffer>;
}

const CHUNK_SIZE = 1024 * 1024;

export class FileSpool {
  #file: FileHandle | undefined;
  #end = 0;

  /** Appends a file. Calls must not overlap. Throws FILE_UNWRITABLE. */
  async add(content: AsyncIterable<Buffer>): Promise<SpooledFile> {
    const file = (this.#file ??= await openUnlinkedFile().catch(throwUnwritable));
    const start = this.#end;
    let position = start;
    for await (const chunk of coalesceChunks(content)) {
      for (let written = 0; written < chunk.length;)
        written += (await file.write(chunk, written, chunk.length - written, position + written).catch(throwUnwritable))
          .bytesWritten;
      position += chunk.length;
      trackSpentBuffer(chunk);
    }
    this.#end = position;
    const size = position - start;
    return { size, read: (bytes = size) => readRange(file, start, start + Math.min(bytes, size)) };
  }

  async close(): Promise<void> {
    await this.#file?.close();
  }
}

/**
 * Merges small chunks into large ones. An image layer with many small files arrives in small chunks, and writing each
 * separately would take a turn of the event loop.
 */
async function* coalesceChunks(content: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of content) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes < CHUNK_SIZE) continue;
    yield Buffer.concat(chunks.splice(0));
    bytes = 0;
  }
  yield Buffer.concat(chunks);
}

async function openUnlinkedFile(): Promise<FileHandle> {
  const path = join(tmpdir(), `swarm-layers-${randomBytes(8).toString('hex')}`);
  const file = await open(path, 'wx+', 0o600);
  await rm(path);
  return file;
}

function throwUnwritable(cause: unknown): never {
  const details = { path: `the layers of the image to ${tmpdir()}`, detail: getErrorMessage(cause) };
  throw swarmError('FILE_UNWRITABLE', details, { cause, suggestion: '. $TMPDIR chooses another folder' });
}

async function* readRange(file: FileHandle, start: number, end: number): AsyncGenerator<Buffer> {
  for (let position = start; position < end; position += CHUNK_SIZE) {
    const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(Math.min(CHUNK_SIZE, end - position)), {
      position,
    });
    yield buffer.subarray(0, bytesRead);
    trackSpentBuffer(buffer);
  }
}
