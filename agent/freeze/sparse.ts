/**
 * Tells sparse files from compressed ones, for which ZFS also reports few blocks. Node.js cannot seek to a hole, so this
 * reads samples. A wrong guess costs only time, since each way to copy a file is exact.
 */
import type { FileHandle } from 'node:fs/promises';
import { toAbsolutePath, type TreePath } from '../volumes/tree.js';
import { withVolumeFile } from './patch.js';

const SAMPLE_COUNT = 16;
/** Larger than a database's page, which may be nearly empty, but has a header. */
const SAMPLE_BYTES = 2 ** 15;
const ZEROS = Buffer.alloc(SAMPLE_BYTES);

/** Returns those of the files in `folder` that are mostly zeros. Throws the errors of the file system. */
export async function findSparseFiles(
  folder: string,
  candidates: readonly TreePath[],
  signal: AbortSignal,
): Promise<Set<TreePath>> {
  const sparse = new Set<TreePath>();
  for (const path of candidates) {
    signal.throwIfAborted();
    if (await withVolumeFile(toAbsolutePath(folder, path), isMostlyZeros)) sparse.add(path);
  }
  return sparse;
}

async function isMostlyZeros(file: FileHandle, size: number): Promise<boolean> {
  const sample = Buffer.alloc(SAMPLE_BYTES);
  let emptyCount = 0;
  for (let index = 0; index < SAMPLE_COUNT; index++) {
    await file.read(sample.fill(0), 0, SAMPLE_BYTES, Math.floor(((index + 0.5) * size) / SAMPLE_COUNT));
    if (sample.equals(ZEROS)) emptyCount++;
  }
  return emptyCount >= SAMPLE_COUNT / 2;
}
