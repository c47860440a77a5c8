/**
 * Copies a file or folder from this host into a container, by the rules of `docker cp`: if the destination is an
 * existing folder, the source goes into it. Otherwise the destination is the name of the copy.
 */
import { closeSync, createReadStream, openSync, readlinkSync, type Stats } from 'node:fs';
import { basename, posix, resolve } from 'node:path';
import { Transform, type Readable } from 'node:stream';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import type { CopyProgress } from './copy-progress.js';
import {
  toAbsolutePath,
  isDirectory,
  isFolderContentPath,
  statContainerPath,
  statLocalPath,
  usageError,
  type ContainerPath,
} from './paths.js';
import { computeArchiveSize, packFolder, packEntry, type LocalTarEntry } from './tar.js';

interface CopyInOptions {
  /** Copy the target of a symbolic link on this host, not the link itself. */
  follow: boolean;
  /** Aborted when the user interrupts the command. */
  signal: AbortSignal;
  progress: CopyProgress;
}

/** Resolves to the number of bytes sent, including the archive's headers. */
export async function copyToContainer(
  from: string,
  destination: ContainerPath,
  { follow, signal, progress }: CopyInOptions,
): Promise<number> {
  const { engine, location: containerLocation } = destination;
  const source = statLocalPath(from, follow || isFolderContentPath(from) || from.endsWith('/'));
  if (!source) throw usageError(`there is no ${from}`);
  const pathStat = await statContainerPath(destination);
  const path = pathStat?.linkTarget
    ? posix.resolve(posix.dirname(toAbsolutePath(destination.path)), pathStat.linkTarget)
    : destination.path;
  const existing = pathStat?.linkTarget
    ? await statContainerPath({ engine, location: containerLocation, path })
    : pathStat;
  const uploadTo = (folder: string, archive: Readable, size?: number): Promise<number> =>
    uploadArchive({ engine, location: containerLocation, path: folder }, archive, { size, signal, progress });
  const isIntoDirectory = existing !== undefined && isDirectory(existing);
  const target = isIntoDirectory && !isFolderContentPath(from) ? posix.join(path, basename(resolve(from))) : path;
  const folder = posix.dirname(toAbsolutePath(target));
  if (source.isDirectory()) {
    if (existing && !isIntoDirectory) throw usageError(`${path} is a file: a folder cannot replace it`);
    const folderBytes =
      target === path && isIntoDirectory ? 0 : await uploadTo(folder, packEntry(toTarEntry(target, source)));
    return folderBytes + (await uploadTo(target, packFolder(from)));
  }
  if (!existing && path.endsWith('/')) throw usageError(`there is no folder ${path}`);
  if (source.isSymbolicLink())
    return uploadTo(folder, packEntry({ ...toTarEntry(target, source), linkname: readlinkSync(from) }));
  if (!source.isFile()) throw usageError(`${from} is neither a folder nor a file`);
  const entry = toTarEntry(target, source);
  // With a known length, the request needs no chunked encoding, which each daemon that relays it to the container's
  // node would have to decode.
  return uploadTo(folder, packEntry(entry, openContent(from, source.size)), computeArchiveSize(entry));
}

/**
 * Streams only the first `size` bytes of a file, because a file such as a log may grow after its size was read. Opens
 * the file at once, to throw FILE_UNREADABLE before anything in the container changes.
 */
function openContent(path: string, size: number): Readable | undefined {
  try {
    const fd = openSync(path, 'r');
    if (size > 0) return createReadStream(path, { fd, highWaterMark: READ_BYTES, end: size - 1 });
    closeSync(fd);
    return undefined;
  } catch (error) {
    throw swarmError('FILE_UNREADABLE', { path, detail: getErrorMessage(error) });
  }
}

/** Extracts a tar archive at a path in a container. Resolves to the number of bytes sent. */
export async function uploadArchive(
  { engine, location: containerLocation, path }: ContainerPath,
  archive: Readable,
  { size, signal, progress }: Pick<CopyInOptions, 'signal' | 'progress'> & { size?: number | undefined },
): Promise<number> {
  const { counted, count } = withByteCount(archive);
  progress.start(count);
  const length = size === undefined ? undefined : { 'Content-Length': String(size) };
  const headers = { 'Content-Type': 'application/x-tar', ...length };
  const response = await engine.stream('PUT', containerLocation, 'archive', {
    query: { path },
    headers,
    upload: counted,
    signal,
  });
  response.resume();
  return count();
}

function toTarEntry(path: string, stats: Stats): LocalTarEntry {
  return {
    name: posix.basename(toAbsolutePath(path)),
    type: stats.isDirectory() ? 'directory' : stats.isSymbolicLink() ? 'symlink' : 'file',
    size: stats.isFile() ? stats.size : 0,
    mode: stats.mode & PERMISSION_BITS,
    uid: stats.uid,
    gid: stats.gid,
    mtime: stats.mtime,
  };
}
const PERMISSION_BITS = 0o7777;
/** Chunks are large, because each chunk wakes every daemon that relays it to the container's node. */
const READ_BYTES = 1024 * 1024;

function withByteCount(source: Readable): { counted: Readable; count: () => number } {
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
