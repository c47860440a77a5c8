/** Walks the file tree of a volume's folder, and computes its digest. */
import { createHash } from 'node:crypto';
import type { BigIntStats } from 'node:fs';
import { lstat, readdir } from 'node:fs/promises';
import { throttleBulk } from '../../lib/bulk-throttle.js';
import { swarmError } from '../../lib/errors.js';
import { ignoreSystemCodes } from '../../lib/system-errors.js';

/**
 * A relative path that begins with ".". It is decoded as Latin-1 (one character per byte), since a file name may not be
 * valid UTF-8.
 */
export type TreePath = string;

export interface TreeEntry {
  path: TreePath;
  stats: BigIntStats;
}

/**
 * The number of entries that are read at a time. It is small because Node.js runs file operations in one thread pool,
 * which also writes the raft log.
 */
const STAT_BATCH_SIZE = 32;

export const toAbsolutePath = (rootFolder: string, path: TreePath): Buffer =>
  Buffer.concat([Buffer.from(`${rootFolder}/`), Buffer.from(path, 'latin1')]);

/** Whether `walkTree` yields `a` before `b`. */
export const isBeforeInTree = (a: TreePath, b: TreePath): boolean => a.replaceAll('/', '\0') < b.replaceAll('/', '\0');

/**
 * Yields `rootFolder` and everything in it, each folder directly before its content. Leaves out sockets, which an
 * archive cannot contain.
 */
export async function* walkTree(rootFolder: string, signal: AbortSignal): AsyncGenerator<TreeEntry> {
  yield { path: '.', stats: await lstat(rootFolder, { bigint: true }) };
  yield* walkFolder(rootFolder, '.', signal);
}

async function* walkFolder(rootFolder: string, folder: TreePath, signal: AbortSignal): AsyncGenerator<TreeEntry> {
  const names = ((await readdir(toAbsolutePath(rootFolder, folder), 'latin1').catch(ignoreVanished)) ?? []).sort();
  for (let start = 0; start < names.length; start += STAT_BATCH_SIZE) {
    signal.throwIfAborted();
    const batch = names.slice(start, start + STAT_BATCH_SIZE).map(async (name) => {
      const path = `${folder}/${name}`;
      return { path, stats: await lstat(toAbsolutePath(rootFolder, path), { bigint: true }).catch(ignoreVanished) };
    });
    for (const { path, stats } of await Promise.all(batch)) {
      if (!stats || stats.isSocket()) continue;
      yield { path, stats };
      if (stats.isDirectory()) yield* walkFolder(rootFolder, path, signal);
    }
  }
}

/** Throttles the entries or chunks of a pass, except in the last pass, for which the tasks are stopped. */
export const throttlePass = <Item>(items: AsyncIterable<Item>, isLastPass: boolean): AsyncIterable<Item> =>
  isLastPass ? items : throttleBulk(items);

/** Ignores the errors for a path that has vanished, since tasks remove and replace files while they are read. */
export const ignoreVanished = ignoreSystemCodes('ENOENT', 'ENOTDIR');

/** Rethrows a file system error as MOVE_FILES_FAILED, and any other error unchanged. */
export function rethrowFileError(error: unknown): never {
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

  add({ path, stats }: TreeEntry): void {
    const seconds = Math.min(Math.max(0, Number(stats.mtimeNs / 1_000_000_000n)), TIME_MAX);
    const description = stats.isFile() ? `${stats.size} ${seconds}` : stats.isDirectory() ? 'folder' : 'other';
    this.#hash.update(`${description} ${path}\0`, 'latin1');
  }
  end(): string {
    return this.#hash.digest('hex');
  }
}
