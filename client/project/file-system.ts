import type { Stats } from 'node:fs';

export type ProjectFileStats = Pick<Stats, 'mode' | 'size' | 'isFile' | 'isDirectory' | 'isSymbolicLink'>;

/** Where a project's files are: on a disk, or in an upload. Paths are absolute, and errors are those of `node:fs`. */
export interface ProjectFileSystem {
  /** Follows symbolic links. */
  exists(path: string): boolean;
  lstat(path: string): ProjectFileStats;
  realpath(path: string): string;
  readlink(path: string): string;
  readdir(path: string): string[];
  readFile(path: string): Buffer;
  /** Returns the first bytes of a file. */
  readHead(path: string, length: number): Buffer;
  /** Reads a file again, for its upload. */
  reread(path: string): Promise<Buffer>;
}
