/** Tells what a task has written into a volume from what its image has brought there. */
import { lstat, readdir } from 'node:fs/promises';
import type { Millis } from '../../lib/clock.js';
import { unlessGone } from './tree.js';

/** The times of a container, by its host's clock. */
export interface Life {
  createdAt: Millis;
  startedAt: Millis;
}

export interface Written {
  /** Also true if not all files were read. */
  isWritten: boolean;
  /** The size of the written files that were found. */
  bytes: number;
}

const SEPARATOR = Buffer.from('/');

/**
 * The engine copies the image's files between the container's creation and its start, with their old times of
 * modification. So the task's files are those that were modified since the creation, or were born since the start, as by
 * `cp -p`. Neither applies to a `chown`. Empty files do not count: the engine creates such ones as mount points.
 */
export async function writtenIn(top: string, { createdAt, startedAt }: Life, isLate: () => boolean): Promise<Written> {
  let bytes = 0;
  const folders = [Buffer.from(top)];
  for (const folder of folders) {
    for (const name of (await readdir(folder, { encoding: 'buffer' }).catch(unlessGone)) ?? []) {
      if (isLate()) return { isWritten: true, bytes };
      const path = Buffer.concat([folder, SEPARATOR, name]);
      const stats = await lstat(path).catch(unlessGone);
      if (stats?.isDirectory()) folders.push(path);
      if (stats?.isFile() && (stats.mtimeMs >= createdAt || stats.birthtimeMs > startedAt)) bytes += stats.size;
    }
  }
  return { isWritten: bytes > 0, bytes };
}
