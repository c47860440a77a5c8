/** Reads the archive of POST /images/load on its way to an engine, without changing a byte of it. */
import { once } from 'node:events';
import { PassThrough, type Readable } from 'node:stream';
import type { TarEntry } from '../archives/tar-entries.js';
import { readImageArchive, type SavedImage } from './archive.js';

export interface Watcher<Part> {
  read: (file: TarEntry) => Promise<Part>;
  /** Throws to refuse the archive. */
  accept: (images: SavedImage<Part>[]) => void;
  /** Passes an archive that we cannot read, such as a compressed one, as if it had no images. For root's archives only. */
  isLenient: boolean;
}

/** More than the padding at the end of a tar file. So its last file is incomplete, and an engine loads nothing of it. */
const PENDING_BYTES = 64 * 1024;

/**
 * Returns the same bytes, but their end only after `accept`. It breaks with the error of `accept` or of `archive`. The
 * rest of `archive` is then dropped, since clients read an answer only after they have sent everything.
 */
export function watchedArchive<Part>(archive: Readable, watcher: Watcher<Part>): Readable {
  const result = new PassThrough();
  result.on('error', () => undefined); // it may break before it is read. Its reader finds `errored`
  const source = archive.iterator({ destroyOnReturn: false }) as AsyncIterableIterator<Buffer>;
  void passOn(source, result, watcher)
    .catch((error: Error) => result.destroy(error))
    .then(() => source.return?.())
    .then(() => archive.resume());
  return result;
}

async function passOn<Part>(source: AsyncIterator<Buffer>, result: PassThrough, watcher: Watcher<Part>): Promise<void> {
  const closed = new AbortController();
  result.once('close', () => closed.abort());
  const pending: Buffer[] = [];
  let pendingBytes = 0;
  let broken: Error | undefined;
  const step = async (): Promise<IteratorResult<Buffer>> => {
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
  const next = () => step().catch((error: Error) => Promise.reject((broken ??= error)));

  const pieces = { [Symbol.asyncIterator]: () => ({ next }) };
  const images = await readImageArchive(pieces, watcher.read).catch((error: unknown) => {
    if (!watcher.isLenient) throw broken ?? error;
    return [];
  });
  while (!broken && !(await next()).done);
  if (broken) throw broken;
  watcher.accept(images);
  result.end(Buffer.concat(pending));
}
