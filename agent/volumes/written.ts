/** Measures what a task has written to a volume, as opposed to the files that were copied there from its image. */
import type { Stats } from 'node:fs';
import { lstat, readdir } from 'node:fs/promises';
import type { Millis } from '../../lib/clock.js';
import { ignoreVanished } from './tree.js';

/** The times of a container, by its host's clock. */
export interface ContainerLifetime {
  createdAt: Millis;
  startedAt: Millis;
}

export interface WrittenData {
  /** Also true if the scan was stopped before all files were read. */
  isWritten: boolean;
  /** The size of the written files that were found. */
  bytes: number;
}

const SEPARATOR = Buffer.from('/');

/**
 * The engine copies the image's files into the volume between the container's creation and its start, and keeps their
 * old modification times. So the task's files are those that were modified since the creation, or were created since
 * the start (as by `cp -p`). A `chown` changes neither time.
 */
export const isWrittenFile = (stats: Stats, { createdAt, startedAt }: ContainerLifetime): boolean =>
  stats.isFile() && (stats.mtimeMs >= createdAt || stats.birthtimeMs > startedAt);

/**
 * Sums the sizes of the files under `rootFolder` that the task has written. Empty files do not count, since the engine
 * creates them as mount points.
 */
export async function measureWrites(
  rootFolder: string,
  lifetime: ContainerLifetime,
  shouldStop: (bytes: number) => boolean,
): Promise<WrittenData> {
  let bytes = 0;
  const folders = [Buffer.from(rootFolder)];
  for (const folder of folders) {
    for (const name of (await readdir(folder, { encoding: 'buffer' }).catch(ignoreVanished)) ?? []) {
      if (shouldStop(bytes)) return { isWritten: true, bytes };
      const path = Buffer.concat([folder, SEPARATOR, name]);
      const stats = await lstat(path).catch(ignoreVanished);
      if (stats?.isDirectory()) folders.push(path);
      if (stats && isWrittenFile(stats, lifetime)) bytes += stats.size;
    }
  }
  return { isWritten: bytes > 0, bytes };
}
