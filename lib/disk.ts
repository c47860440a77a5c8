/** Free space on disks, and errors about missing space. */
import { accessSync, constants, existsSync, statfsSync } from 'node:fs';
import { dirname } from 'node:path';

export interface DiskSpace {
  size: number;
  /** Available to users other than root. */
  free: number;
}

/** A write fails when a disk has run out of either. */
export const DISK_RESOURCES = ['bytes', 'inodes'] as const;
export type DiskResource = (typeof DISK_RESOURCES)[number];
export type DiskUse = Record<DiskResource, number>;
export type DiskCapacity = Record<DiskResource, DiskSpace>;

export const mapDiskResources = <Value>(map: (resource: DiskResource) => Value): Record<DiskResource, Value> => ({
  bytes: map('bytes'),
  inodes: map('inodes'),
});

/** Of a file system that creates inodes as it needs them, such as Btrfs. It reports none. */
export const UNLIMITED_INODES: DiskSpace = { size: Number.MAX_SAFE_INTEGER, free: Number.MAX_SAFE_INTEGER };

/** Returns the capacity of the disk that contains `folder`, or would contain it. */
export function readDiskCapacity(folder: string): DiskCapacity {
  const { blocks, bavail, bsize, files, ffree } = statfsSync(findExistingAncestor(folder));
  return {
    bytes: { size: blocks * bsize, free: bavail * bsize },
    inodes: files === 0 ? UNLIMITED_INODES : { size: files, free: ffree },
  };
}

export const readDiskSpace = (folder: string): DiskSpace => readDiskCapacity(folder).bytes;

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
