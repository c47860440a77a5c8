/** Computes the digests that verify the content of an untrusted image layer. */
import { createHash } from 'node:crypto';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { hasCode, messageOf, swarmError } from '../../lib/errors.js';
import { noteSpent } from '../../lib/spent-buffers.js';
import { GZIP, peek } from '../archives/peek.js';
import type { TarEntry } from '../archives/tar-entries.js';
import { BLOCK, isHeader } from '../archives/tar-header.js';
import { contentReader, filesDigest, type ContentPart } from './content-digest.js';

/** `bytes` is the layer's id. `files` is the digest of its files, and is missing if the tar file is unreadable. */
export type LayerDigests = Pick<ContentPart, 'files'> & { bytes: string };

/** Reads the tar file to its end, whatever it contains. */
export async function layerDigests(tar: AsyncIterable<Buffer>): Promise<LayerDigests> {
  const hash = createHash('sha256');
  const source = tar[Symbol.asyncIterator]();
  let broken: Error | undefined;
  const next = async (): Promise<IteratorResult<Buffer>> => {
    const step = await source.next().catch((error: Error) => Promise.reject((broken = error)));
    if (step.done) return step;
    hash.update(step.value);
    noteSpent(step.value);
    return step;
  };
  const files = await filesDigest({ [Symbol.asyncIterator]: () => ({ next }) }).catch((error: unknown) => {
    if (broken || !hasCode(error, 'ARCHIVE_UNREADABLE')) throw error;
    return undefined;
  });
  while (!(await next()).done);
  return { bytes: `sha256:${hash.digest('hex')}`, ...(files !== undefined && { files }) };
}

/** Larger than zlib's default, so that a layer takes fewer turns of the event loop. */
export const ZLIB_PIECE_BYTES = 256 * 1024;

/** Throws ARCHIVE_UNREADABLE, also for trailing bytes after the gzip stream, which zlib ignores but engines reject. */
export async function* gunzipped(gzipped: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const gunzip = createGunzip({ chunkSize: ZLIB_PIECE_BYTES });
  let [size, isRead] = [0, false];
  async function* counted(): AsyncGenerator<Buffer> {
    for await (const piece of gzipped) {
      size += piece.length;
      yield piece;
    }
    isRead = true;
  }
  const damaged = (detail: string): Error =>
    swarmError('ARCHIVE_UNREADABLE', { why: `the gzip of a layer is damaged: ${detail}` });
  try {
    yield* pipeline(counted(), gunzip, () => undefined) as AsyncIterable<Buffer>;
  } catch (error) {
    throw (error as NodeJS.ErrnoException).code?.startsWith('Z_') ? damaged(messageOf(error)) : error;
  }
  if (!isRead || gunzip.bytesWritten !== size) throw damaged('there are bytes after its end');
}

/** Detects the format of a file in an image archive from its first bytes. Also returns the file's whole content. */
export async function kindOf({ content }: TarEntry): Promise<['tar' | 'gzip' | 'other', AsyncIterable<Buffer>]> {
  const [start, whole] = await peek(content, BLOCK);
  const head = start.subarray(0, BLOCK);
  if (isHeader(head) || head.every((byte) => byte === 0)) return ['tar', whole];
  return [head.subarray(0, GZIP.length).equals(GZIP) ? 'gzip' : 'other', whole];
}

/** Like `createContentReader`, but computes the id of every tar or gzip layer, even if its files are unreadable. */
export function provingReader(): (file: TarEntry) => Promise<ContentPart> {
  const readOther = contentReader();
  return async (file) => {
    const [kind, content] = await kindOf(file);
    if (kind === 'other') return readOther({ ...file, content });
    return layerDigests(kind === 'gzip' ? gunzipped(content) : content);
  };
}
