/**
 * Copies from a container to this host, by the rules of `docker cp`: into an existing folder, or under the new name.
 */
import { mkdirSync, mkdtempSync, readdirSync, readlinkSync, renameSync, rmSync } from 'node:fs';
import { dirname, join, posix, resolve } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { Clock } from '../../lib/clock.js';
import type { Copied } from './copied.js';
import { clean, isDirectory, meansContent, readStat, statInside, statOf, unfit, type Inside } from './paths.js';
import { unpack } from './tar.js';

interface Copying {
  /** Copy the target of a symbolic link in the container, not the link itself. */
  follow: boolean;
  clock: Clock;
  /** Aborted when the user interrupts the command. */
  signal: AbortSignal;
  copied: Copied;
}

/** Resolves to the number of bytes received, including the archive's headers. */
export async function copyOut(
  inside: Inside,
  asked: string,
  { follow, clock, signal, copied }: Copying,
): Promise<number> {
  const { engine, place, path } = inside;
  const named = destinationOf(asked);
  const found = statOf(named, true);
  if (found && !found.isDirectory() && !found.isFile()) throw unfit(`${asked} is neither a folder nor a file`);
  const folder = dirname(resolve(named));
  if (!found && !statOf(folder, true)) throw unfit(`there is no folder ${folder}`);
  const target = follow ? (await statInside(inside))?.linkTarget : '';
  const isContent = meansContent(path);
  // The target of a link gets the name of the link.
  const isRenamed = Boolean(target) && !isContent && found?.isDirectory() === true;
  const to = isRenamed ? join(named, posix.basename(clean(path))) : named;
  const there = isRenamed ? statOf(to, true) : found;
  const answer = await engine.stream('GET', place, 'archive', { query: { path: target || path }, signal });
  const { socket } = answer;
  const before = socket.bytesRead;
  copied.follow(() => socket.bytesRead - before);
  const isFolder = isDirectory(readStat(answer));
  if (isFolder && there && !there.isDirectory()) throw unfit(`${to} is a file: a folder cannot replace it`);
  if (!isFolder && !there && /\/\.?$/.test(asked)) throw unfit(`there is no folder ${asked}`);
  if (!there?.isDirectory()) return unpackAs(answer, resolve(to), { isContent, clock });
  return unpack(answer, to, clock, isContent || isRenamed ? ['--strip-components=1'] : []);
}

/** Writes the tar archive of a path in a container to `output`. */
export async function download({ engine, place, path }: Inside, output: Writable, signal: AbortSignal): Promise<void> {
  await pipeline(await engine.stream('GET', place, 'archive', { query: { path }, signal }), output, { end: false });
}

/**
 * Unpacks next to the destination first, so that the destination never contains a partial copy. If `isContent`, the
 * archive begins with "./", which becomes the new folder.
 */
async function unpackAs(
  archive: Readable,
  to: string,
  { isContent = false, clock }: { isContent?: boolean; clock: Clock },
): Promise<number> {
  const folder = mkdtempSync(join(dirname(to), '.swarm-cp-'));
  try {
    const inner = join(folder, 'new');
    mkdirSync(inner);
    const bytes = await unpack(archive, inner, clock);
    const [name = '.'] = isContent ? [] : readdirSync(inner);
    // Remove first, or ext4 would flush the whole new file to disk before the rename replaces the old file.
    rmSync(to, { force: true });
    renameSync(join(inner, name), to);
    return bytes;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Follows symbolic links on this host, even to a target that does not exist. */
function destinationOf(path: string): string {
  let to = path;
  for (let links = 0; links < LINKS_MAX && statOf(to, false)?.isSymbolicLink(); links++)
    to = resolve(dirname(to), readlinkSync(to));
  return to;
}
const LINKS_MAX = 40;
