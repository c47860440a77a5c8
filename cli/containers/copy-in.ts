/**
 * Copies from this host into a container, by the rules of `docker cp`: into an existing folder, or under the new name.
 */
import { closeSync, createReadStream, openSync, readlinkSync, type Stats } from 'node:fs';
import { basename, posix, resolve } from 'node:path';
import { Transform, type Readable } from 'node:stream';
import { messageOf, swarmError } from '../../lib/errors.js';
import type { Copied } from './copied.js';
import { clean, isDirectory, meansContent, statInside, statOf, unfit, type Inside } from './paths.js';
import { archiveSize, packed, packedAs, type Entry } from './tar.js';

interface Copying {
  /** Copy the target of a symbolic link on this host, not the link itself. */
  follow: boolean;
  /** Aborted when the user interrupts the command. */
  signal: AbortSignal;
  copied: Copied;
}

/** Resolves to the number of bytes sent, including the archive's headers. */
export async function copyIn(from: string, inside: Inside, { follow, signal, copied }: Copying): Promise<number> {
  const { engine, place } = inside;
  const source = statOf(from, follow || meansContent(from) || from.endsWith('/'));
  if (!source) throw unfit(`there is no ${from}`);
  const found = await statInside(inside);
  const path = found?.linkTarget ? posix.resolve(posix.dirname(clean(inside.path)), found.linkTarget) : inside.path;
  const there = found?.linkTarget ? await statInside({ engine, place, path }) : found;
  const put = (folder: string, archive: Readable, size?: number): Promise<number> =>
    upload({ engine, place, path: folder }, archive, { size, signal, copied });
  const isInto = there !== undefined && isDirectory(there);
  const target = isInto && !meansContent(from) ? posix.join(path, basename(resolve(from))) : path;
  const folder = posix.dirname(clean(target));
  if (source.isDirectory()) {
    if (there && !isInto) throw unfit(`${path} is a file: a folder cannot replace it`);
    const made = target === path && isInto ? 0 : await put(folder, packedAs(entryOf(target, source)));
    return made + (await put(target, packed(from)));
  }
  if (!there && path.endsWith('/')) throw unfit(`there is no folder ${path}`);
  if (source.isSymbolicLink())
    return put(folder, packedAs({ ...entryOf(target, source), linkname: readlinkSync(from) }));
  if (!source.isFile()) throw unfit(`${from} is neither a folder nor a file`);
  const entry = entryOf(target, source);
  // With a known length, the request needs no chunked encoding, which each proxy on the way would have to decode.
  return put(folder, packedAs(entry, contentOf(from, source.size)), archiveSize(entry));
}

/**
 * Streams only the first `size` bytes of a file, because a file such as a log may grow after its size was read. Opens
 * the file at once, to throw FILE_UNREADABLE before anything in the container changes.
 */
function contentOf(path: string, size: number): Readable | undefined {
  try {
    const fd = openSync(path, 'r');
    if (size > 0) return createReadStream(path, { fd, highWaterMark: READ_BYTES, end: size - 1 });
    closeSync(fd);
    return undefined;
  } catch (error) {
    throw swarmError('FILE_UNREADABLE', { path, detail: messageOf(error) });
  }
}

/** Extracts a tar archive at a path in a container. Resolves to the number of bytes sent. */
export async function upload(
  { engine, place, path }: Inside,
  archive: Readable,
  { size, signal, copied }: Pick<Copying, 'signal' | 'copied'> & { size?: number | undefined },
): Promise<number> {
  const { counted, count } = counting(archive);
  copied.follow(count);
  const length = size === undefined ? undefined : { 'Content-Length': String(size) };
  const headers = { 'Content-Type': 'application/x-tar', ...length };
  const answer = await engine.stream('PUT', place, 'archive', { query: { path }, headers, upload: counted, signal });
  answer.resume();
  return count();
}

function entryOf(path: string, stats: Stats): Entry {
  return {
    name: posix.basename(clean(path)),
    type: stats.isDirectory() ? 'directory' : stats.isSymbolicLink() ? 'symlink' : 'file',
    size: stats.isFile() ? stats.size : 0,
    mode: stats.mode & PERMISSIONS,
    uid: stats.uid,
    gid: stats.gid,
    mtime: stats.mtime,
  };
}
const PERMISSIONS = 0o7777;
/** Chunks are large, because each chunk wakes every proxy on the way. */
const READ_BYTES = 1024 * 1024;

function counting(source: Readable): { counted: Readable; count: () => number } {
  let bytes = 0;
  const counted = new Transform({
    transform: (chunk: Buffer, _, done) => {
      bytes += chunk.length;
      done(null, chunk);
    },
  });
  source.on('error', (error) => counted.destroy(error)).pipe(counted);
  return { counted, count: () => bytes };
}
