/** Walks the file tree of a volume's folder, and computes its digest. */
import { createHash } from 'node:crypto';
import type { BigIntStats } from 'node:fs';
import { lstat, readdir } from 'node:fs/promises';
import { swarmError } from '../../lib/errors.js';

/** A relative path that begins with ".". It has one character for each byte, since a name may not be valid UTF-8. */
export type Path = string;

export interface Entry {
  path: Path;
  stats: BigIntStats;
}

/** The number of entries that are read at a time. It is small because the same threads also write the raft log. */
const BATCH = 32;

export const placeOf = (top: string, path: Path): Buffer =>
  Buffer.concat([Buffer.from(`${top}/`), Buffer.from(path, 'latin1')]);

/** Whether `walkTree` yields `a` before `b`. */
export const isBefore = (a: Path, b: Path): boolean => a.replaceAll('/', '\0') < b.replaceAll('/', '\0');

/**
 * Yields the folder `top` and everything in it, each folder directly before its content. Leaves out sockets, which an
 * archive cannot contain.
 */
export async function* entriesOf(top: string, signal: AbortSignal): AsyncGenerator<Entry> {
  yield { path: '.', stats: await lstat(top, { bigint: true }) };
  yield* contentOf(top, '.', signal);
}

async function* contentOf(top: string, folder: Path, signal: AbortSignal): AsyncGenerator<Entry> {
  const names = ((await readdir(placeOf(top, folder), 'latin1').catch(unlessGone)) ?? []).sort();
  for (let at = 0; at < names.length; at += BATCH) {
    signal.throwIfAborted();
    const read = names.slice(at, at + BATCH).map(async (name) => {
      const path = `${folder}/${name}`;
      return { path, stats: await lstat(placeOf(top, path), { bigint: true }).catch(unlessGone) };
    });
    for (const { path, stats } of await Promise.all(read)) {
      if (!stats || stats.isSocket()) continue;
      yield { path, stats };
      if (stats.isDirectory()) yield* contentOf(top, path, signal);
    }
  }
}

/** Ignores the errors for a path that has vanished, since tasks remove and replace files while they are read. */
export function unlessGone(error: NodeJS.ErrnoException): undefined {
  if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return undefined;
  throw error;
}

/** Rethrows a file system error as MOVE_FILES_FAILED, and any other error unchanged. */
export function explained(error: unknown): never {
  if (!(error instanceof Error && 'syscall' in error)) throw error;
  throw swarmError('MOVE_FILES_FAILED', { detail: error.message }, { cause: error });
}

/** The latest time that every file system can store, in seconds. */
const TIME_MAX = 2 ** 31 - 1;

/**
 * A digest of names, kinds, sizes and times. It is the same for a tree and its copy, on any file system and with any
 * owners.
 */
export class TreeDigest {
  readonly #hash = createHash('sha256');

  add({ path, stats }: Entry): void {
    const seconds = Math.min(Math.max(0, Number(stats.mtimeNs / 1_000_000_000n)), TIME_MAX);
    const facts = stats.isFile() ? `${stats.size} ${seconds}` : stats.isDirectory() ? 'folder' : 'other';
    this.#hash.update(`${facts} ${path}\0`, 'latin1');
  }
  end(): string {
    return this.#hash.digest('hex');
  }
}
