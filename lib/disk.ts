/** Free space on disks, and errors about missing space. */
import { accessSync, constants, existsSync, statfsSync } from 'node:fs';
import { dirname } from 'node:path';

export interface DiskSpace {
  size: number;
  /** Available to users other than root. */
  free: number;
}

/** Returns the total and free bytes of the disk that contains `folder`, or would contain it. */
export function diskSpace(folder: string): DiskSpace {
  const { blocks, bavail, bsize } = statfsSync(nearest(folder));
  return { size: blocks * bsize, free: bavail * bsize };
}

/** Whether the file system of `folder` is read-only. The kernel remounts it read-only after errors on the disk. */
export function isReadOnly(folder: string): boolean {
  try {
    accessSync(nearest(folder), constants.W_OK);
    return false;
  } catch (error) {
    return error instanceof Error && 'code' in error && error.code === 'EROFS';
  }
}

function nearest(folder: string): string {
  let there = folder;
  while (!existsSync(there)) there = dirname(there);
  return there;
}

export const freeBytes = (folder: string): number => diskSpace(folder).free;

/** Whether a write failed because the disk was full. LevelDB's errors contain only the system's text, and no code. */
export function isDiskFull(error: unknown): boolean {
  for (let at = error; at instanceof Error; at = at.cause) {
    if ('code' in at && (at.code === 'ENOSPC' || at.code === 'EDQUOT')) return true;
    if (/No space left on device|Disk quota exceeded/i.test(at.message)) return true;
  }
  return false;
}
