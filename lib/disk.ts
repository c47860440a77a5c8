/** Free space on disks, and errors about missing space. */
import { accessSync, constants, existsSync, statfsSync } from 'node:fs';
import { dirname } from 'node:path';

export interface DiskSpace {
  size: number;
  /** Available to users other than root. */
  free: number;
}

/** Returns the total and free bytes of the disk that contains `folder`, or would contain it. */
export function readDiskSpace(folder: string): DiskSpace {
  const { blocks, bavail, bsize } = statfsSync(findExistingAncestor(folder));
  return { size: blocks * bsize, free: bavail * bsize };
}

/** Whether the file system of `folder` is read-only. The kernel remounts it read-only after errors on the disk. */
export function isReadOnly(folder: string): boolean {
  try {
    accessSync(findExistingAncestor(folder), constants.W_OK);
    return false;
  } catch (error) {
    return error instanceof Error && 'code' in error && error.code === 'EROFS';
  }
}

function findExistingAncestor(folder: string): string {
  let path = folder;
  while (!existsSync(path)) path = dirname(path);
  return path;
}

export const readFreeBytes = (folder: string): number => readDiskSpace(folder).free;

/** Whether a write failed because the disk was full. LevelDB's errors contain only the system's text, and no code. */
export function isDiskFull(error: unknown): boolean {
  for (let current = error; current instanceof Error; current = current.cause) {
    if ('code' in current && (current.code === 'ENOSPC' || current.code === 'EDQUOT')) return true;
    if (/No space left on device|Disk quota exceeded/i.test(current.message)) return true;
  }
  return false;
}
