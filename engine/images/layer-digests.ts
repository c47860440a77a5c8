/** Computes the digests that verify the content of an untrusted image layer. */
import { createHash } from 'node:crypto';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { pauseBulkWork } from '../../lib/bulk-throttle.js';
import { hasCode, getErrorMessage, swarmError } from '../../lib/errors.js';
import { trackSpentBuffer } from '../../lib/spent-buffers.js';
import { GZIP_MAGIC, peek } from '../archives/peek.js';
import type { TarEntry } from '../archives/tar-entries.js';
import { BLOCK_BYTES, isHeader } from '../archives/tar-header.js';
import { createContentReader, computeFilesDigest, type ImageArchivePart } from './content-digest.js';

/**
 * `bytes` is the SHA-256 of the uncompressed tar file, which is the layer's id. `files` is a digest of the files in it
 * without their timestamps, and is missing if the tar file is unreadable.
 */
export type LayerDigests = Pick<ImageArchivePart, 'files'> & { bytes: string };

/**
 * Computes both digests in one pass. Reads the tar file to its end even if it is malformed, so that `bytes` covers all
 * of it.
 */
export async function computeLayerDigests(tar: AsyncIterable<Buffer>): Promise<LayerDigests> {
  const hash = createHash('sha256');
  const source = tar[Symbol.asyncIterator]();
  let sourceError: Error | undefined;
  const next = async (): Promise<IteratorResult<Buffer>> => {
    const result = await source.next().catch((error: Error) => Promise.reject((sourceError = error)));
    if (result.done) return result;
    hash.update(result.value);
    trackSpentBuffer(result.value);
    await pauseBulkWork();
    return result;
  };
  const files = await computeFilesDigest({ [Symbol.asyncIterator]: () => ({ next }) }).catch((error: unknown) => {
    if (sourceError || !hasCode(error, 'ARCHIVE_UNREADABLE')) throw error;
    return undefined;
  });
  while (!(await next()).done);
  return { bytes: `sha256:${hash.digest('hex')}`, ...(files !== undefined && { files }) };
}

/** Larger than zlib's default, so that a layer takes fewer turns of the event loop. */
export const ZLIB_CHUNK_BYTES = 256 * 1024;

/** Throws ARCHIVE_UNREADABLE, also for trailing bytes after the gzip stream, which zlib ignores but engines reject. */
export async function* gunzipLayer(gzipped: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const gunzip = createGunzip({ chunkSize: ZLIB_CHUNK_BYTES });
  let [size, isFullyRead] = [0, false];
  async function* countBytes(): AsyncGenerator<Buffer> {
    for await (const chunk of gzipped) {
      size += chunk.length;
      yield chunk;
    }
    isFullyRead = true;
  }
  const createDamagedError = (detail: string): Error =>
    swarmError('ARCHIVE_UNREADABLE', { why: `the gzip of a layer is damaged: ${detail}` });
  try {
    yield* pipeline(countBytes(), gunzip, () => undefined) as AsyncIterable<Buffer>;
  } catch (error) {
    throw (error as NodeJS.ErrnoException).code?.startsWith('Z_') ? createDamagedError(getErrorMessage(error)) : error;
  }
  if (!isFullyRead || gunzip.bytesWritten !== size) throw createDamagedError('there are bytes after its end');
}

/** Detects the format of a file in an image archive from its first bytes. Also returns the file's whole content. */
export async function detectFileFormat({
  content,
}: TarEntry): Promise<['tar' | 'gzip' | 'other', AsyncIterable<Buffer>]> {
  const [start, stream] = await peek(content, BLOCK_BYTES);
  const head = start.subarray(0, BLOCK_BYTES);
  if (isHeader(head) || head.every((byte) => byte === 0)) return ['tar', stream];
  return [head.subarray(0, GZIP_MAGIC.length).equals(GZIP_MAGIC) ? 'gzip' : 'other', stream];
}

/**
 * Returns a function that reads one file of an image archive. For every tar or gzip layer it computes the id, even if
 * the layer's files are unreadable. Other files, such as the configuration, are left to `createContentReader`.
 */
export function createVerifyingReader(): (file: TarEntry) => Promise<ImageArchivePart> {
  const readOther = createContentReader();
  return async (file) => {
    const [format, content] = await detectFileFormat(file);
    if (format === 'other') return readOther({ ...file, content });
    return computeLayerDigests(format === 'gzip' ? gunzipLayer(content) : content);
  };
}
