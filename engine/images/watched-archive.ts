/** Inspects the archive of POST /images/load while it streams to an engine, without changing a byte of it. */
import { once } from 'node:events';
import { PassThrough, type Readable } from 'node:stream';
import type { TarEntry } from '../archives/tar-entries.js';
import { readImageArchive, type SavedImage } from './archive.js';

export interface ArchiveInspector<Part> {
  /**
   * Called for each layer and configuration file in the archive. Its results are passed to `accept`, grouped by image.
   */
  read: (file: TarEntry) => Promise<Part>;
  /** Throws to refuse the archive. */
  accept: (images: SavedImage<Part>[]) => void;
  /**
   * If true, an archive that cannot be inspected, such as a compressed one, is forwarded as if it had no images. Set it
   * only for archives that the root user sends.
   */
  isLenient: boolean;
}

/**
 * The last bytes of the archive, this many, are held back until `accept` has returned. That is more than the padding at
 * the end of a tar file. So the last file of a rejected archive is incomplete, and the engine loads none of its images.
 */
const PENDING_BYTES = 64 * 1024;

/**
 * Returns a stream of the same bytes, whose end is held back until `accept` has returned. The stream fails with the
 * error of `accept` or of `archive`. The rest of `archive` is then drained, since clients read the response only after
 * they have sent everything.
 */
export function inspectArchiveInTransit<Part>(archive: Readable, inspector: ArchiveInspector<Part>): Readable {
  const result = new PassThrough();
  result.on('error', () => undefined); // may fail before it is read; readers check `errored`
  const source = archive.iterator({ destroyOnReturn: false }) as AsyncIterableIterator<Buffer>;
  void forwardAndInspect(source, result, inspector)
    .catch((error: Error) => result.destroy(error))
    .then(() => source.return?.())
    .then(() => archive.resume());
  return result;
}

async function forwardAndInspect<Part>(
  source: AsyncIterator<Buffer>,
  result: PassThrough,
  inspector: ArchiveInspector<Part>,
): Promise<void> {
  const closed = new AbortController();
  result.once('close', () => closed.abort());
  const pending: Buffer[] = [];
  let pendingBytes = 0;
  let streamError: Error | undefined;
  const forwardNextChunk = async (): Promise<IteratorResult<Buffer>> => {
    const next = await source.next();
    if (next.done) return next;
    pending.push(next.value);
    pendingBytes += next.value.length;
    for (let [first] = pending; first && pendingBytes - first.length >= PENDING_BYTES; [first] = pending) {
      pendingBytes -= first.length;
      if (!result.write(pending.shift())) await once(result, 'drain', { signal: closed.signal });
    }
    return next;
  };
  const next = () => forwardNextChunk().catch((error: Error) => Promise.reject((streamError ??= error)));

  const chunks = { [Symbol.asyncIterator]: () => ({ next }) };
  const images = await readImageArchive(chunks, inspector.read).catch((error: unknown) => {
    if (!inspector.isLenient) throw streamError ?? error;
    return [];
  });
  while (!streamError && !(await next()).done);
  if (streamError) throw streamError;
  inspector.accept(images);
  result.end(Buffer.concat(pending));
}
