/** Packs and unpacks tar archives of files on this host. */
import { constants } from 'node:fs';
import { PassThrough, type Readable } from 'node:stream';
import type { Clock } from '../../lib/clock.js';
import { pipeIntoTar, runTar } from '../../engine/archives/tar.js';
import { writeEntries } from '../../engine/archives/write-tar.js';

/** The tar of macOS would add "._NAME" files, and attributes that an engine on Linux cannot set. */
const NO_METADATA_FLAGS = process.platform === 'darwin' ? ['--no-mac-metadata', '--no-xattrs'] : [];

/**
 * Unpacks an archive into an existing folder. The files belong to the current user, as with `docker cp`. Resolves to
 * the size of the archive.
 */
export function unpack(
  archive: Readable,
  folder: string,
  clock: Clock,
  extraArgs: readonly string[] = [],
): Promise<number> {
  return pipeIntoTar(runTar(['-x', '-o', '-f', '-', '-C', folder, ...extraArgs]), archive, clock);
}

/**
 * Returns an archive of a folder's content. The stream ends only after tar has exited successfully, and fails
 * otherwise.
 */
export function packFolder(folder: string): Readable {
  const { stdin, stdout, done } = runTar(['-c', ...NO_METADATA_FLAGS, '-f', '-', '-C', folder, '--', '.']);
  stdin.end();
  const archive = new PassThrough();
  stdout.pipe(archive, { end: false });
  done.then(
    () => archive.end(),
    (error: Error) => archive.destroy(error),
  );
  return archive;
}

export interface LocalTarEntry {
  name: string;
  type: 'file' | 'directory' | 'symlink';
  size: number;
  mode: number;
  uid: number;
  gid: number;
  mtime: Date;
  /** Target of a symbolic link. */
  linkname?: string;
}

/**
 * Returns the size in bytes of the archive that `packEntry` creates: a header, the content, and two end blocks. Returns
 * undefined if the name or a number does not fit into a ustar header (POSIX.1-1988).
 */
export function computeArchiveSize(entry: LocalTarEntry): number | undefined {
  const { name, size } = entry;
  if (!/^[\x20-\x7e]{1,99}$/.test(name) || buildPaxFields(entry)) return undefined;
  return BLOCK_SIZE * (1 + Math.ceil(size / BLOCK_SIZE) + 2);
}
const BLOCK_SIZE = 512;

/** The largest numbers that we put into a ustar header. tar-stream silently changes larger ids. */
const USTAR_MAX = { size: 0o77777777777, uid: 0o777777, gid: 0o777777, mtime: 2 ** 31 - 1 };

/** Returns the numbers that need a pax header (POSIX.1-2001), or undefined if there are none. */
function buildPaxFields({ size, uid, gid, mtime }: LocalTarEntry): Record<string, string> | undefined {
  const numbers = { size, uid, gid, mtime: Math.floor(mtime.getTime() / 1000) };
  const fields = Object.keys(USTAR_MAX) as (keyof typeof USTAR_MAX)[];
  const outOfRange = fields.filter((field) => numbers[field] < 0 || numbers[field] > USTAR_MAX[field]);
  return outOfRange.length > 0
    ? Object.fromEntries(outOfRange.map((field) => [field, String(numbers[field])]))
    : undefined;
}

function buildHeader(entry: LocalTarEntry): LocalTarEntry & { pax: Record<string, string> | undefined } {
  const pax = buildPaxFields(entry);
  // tar-stream would write a negative or very large time with a GNU extension.
  const mtime = pax?.['mtime'] === undefined ? entry.mtime : new Date(0);
  // tar-stream replaces a mode of 0 with its default. Setting S_IFMT prevents that, and is harmless: bits above the
  // permissions are not written.
  return { ...entry, mode: entry.mode | constants.S_IFMT, mtime, pax };
}

/** Packs one file, folder or link, optionally under another name. */
export function packEntry(entry: LocalTarEntry, content?: Readable): Readable {
  return writeEntries((add) => add(buildHeader(entry), content));
}
