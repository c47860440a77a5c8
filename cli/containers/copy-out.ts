/**
 * Copies from a container to this host, by the rules of `docker cp`: into an existing folder, or under the new name.
 */
import { mkdirSync, mkdtempDisposableSync, readdirSync, readlinkSync, renameSync, rmSync } from 'node:fs';
import { dirname, join, posix, resolve } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { Clock } from '../../lib/clock.js';
import type { CopyProgress } from './copy-progress.js';
import {
  toAbsolutePath,
  isDirectory,
  isFolderContentPath,
  parseStatHeader,
  statContainerPath,
  statLocalPath,
  usageError,
  type ContainerPath,
} from './paths.js';
import { unpack } from './tar.js';

interface CopyOutOptions {
  /** Copy the target of a symbolic link in the container, not the link itself. */
  follow: boolean;
  clock: Clock;
  /** Aborted when the user interrupts the command. */
  signal: AbortSignal;
  progress: CopyProgress;
}

/** Resolves to the number of bytes received, including the archive's headers. */
export async function copyFromContainer(
  source: ContainerPath,
  requestedPath: string,
  { follow: followLinks, clock, signal, progress }: CopyOutOptions,
): Promise<number> {
  const { engine, location: containerLocation, path } = source;
  const destination = resolveSymlinks(requestedPath);
  const destinationStat = statLocalPath(destination, true);
  if (destinationStat && !destinationStat.isDirectory() && !destinationStat.isFile())
    throw usageError(`${requestedPath} is neither a folder nor a file`);
  const folder = dirname(resolve(destination));
  if (!destinationStat && !statLocalPath(folder, true)) throw usageError(`there is no folder ${folder}`);
  const linkTarget = followLinks ? (await statContainerPath(source))?.linkTarget : '';
  const isFolderContent = isFolderContentPath(path);
  // If a followed symlink is copied into an existing folder, the copy is named after the link, not after the link's
  // target.
  const isRenamed = Boolean(linkTarget) && !isFolderContent && destinationStat?.isDirectory() === true;
  const to = isRenamed ? join(destination, posix.basename(toAbsolutePath(path))) : destination;
  const existing = isRenamed ? statLocalPath(to, true) : destinationStat;
  const response = await engine.stream('GET', containerLocation, 'archive', {
    query: { path: linkTarget || path },
    signal,
  });
  const { socket } = response;
  const bytesBefore = socket.bytesRead;
  progress.start(() => socket.bytesRead - bytesBefore);
  const isFolder = isDirectory(parseStatHeader(response));
  if (isFolder && existing && !existing.isDirectory()) throw usageError(`${to} is a file: a folder cannot replace it`);
  if (!isFolder && !existing && /\/\.?$/.test(requestedPath)) throw usageError(`there is no folder ${requestedPath}`);
  if (!existing?.isDirectory()) return unpackAs(response, resolve(to), { isContent: isFolderContent, clock });
  return unpack(response, to, clock, isFolderContent || isRenamed ? ['--strip-components=1'] : []);
}

/** Writes the tar archive of a path in a container to `output`. */
export async function downloadArchive(
  { engine, location: containerLocation, path }: ContainerPath,
  output: Writable,
  signal: AbortSignal,
): Promise<void> {
  await pipeline(await engine.stream('GET', containerLocation, 'archive', { query: { path }, signal }), output, {
    end: false,
  });
}

/**
 * Unpacks the archive's single file or folder under the name `to`. Unpacks next to the destination first, so that the
 * destination never contains a partial copy. If `isFolderContent` (the source was "folder/."), the archive begins with
 * "./", which becomes the new folder.
 */
export async function unpackAs(
  archive: Readable,
  to: string,
  { isContent: isFolderContent = false, clock }: { isContent?: boolean; clock: Clock },
): Promise<number> {
  using folder = mkdtempDisposableSync(join(dirname(to), '.swarm-cp-'));
  const inner = join(folder.path, 'new');
  mkdirSync(inner);
  const bytes = await unpack(archive, inner, clock);
  const [name = '.'] = isFolderContent ? [] : readdirSync(inner);
  // Remove first, or ext4 would flush the whole new file to disk before the rename replaces the old file.
  rmSync(to, { force: true });
  renameSync(join(inner, name), to);
  return bytes;
}

/** Follows symbolic links on this host, even to a target that does not exist. */
function resolveSymlinks(path: string): string {
  let to = path;
  for (let links = 0; links < SYMLINKS_MAX && statLocalPath(to, false)?.isSymbolicLink(); links++)
    to = resolve(dirname(to), readlinkSync(to));
  return to;
}
/** Linux's limit on the symbolic links followed in one path. */
const SYMLINKS_MAX = 40;
