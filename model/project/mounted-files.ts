/** Relates the files of a checkout to the mounts that a deploy has uploaded. Pure. */
import { posix } from 'node:path';
import { limits } from '../../lib/limits.js';
import type { ProjectMount } from '../../proto/gen/swarm/v1/ProjectMount.js';
import { isEnvFile, isPlaceholderFile, type FileEntry } from './manifest.js';

export type UploadedMount = Pick<ProjectMount, 'path' | 'file' | 'digest' | 'volume'>;

/** Returns the mounts that have the project's files, each once. If specifications disagree, the first one wins. */
export const selectUploadedMounts = (mounts: readonly ProjectMount[]): UploadedMount[] =>
  mounts
    .filter((mount) => mounts.find(({ path, volume }) => path === mount.path && volume === mount.volume) === mount)
    .filter(({ digest, is_data }) => digest !== '' && !is_data);

/** Returns a path as in `StackFiles.files`, for a path in the mount's manifest. */
export const toCheckoutPath = ({ path, file }: UploadedMount, innerPath: string): string =>
  file === '' ? posix.join(path, innerPath) : posix.normalize(path);

/**
 * Returns the file's path in the mount's manifest, or undefined if the mount does not deliver it. A manifest has only an
 * empty file in the place of a volume that is mounted within it.
 */
export function findInnerPath(mount: UploadedMount, all: readonly UploadedMount[], path: string): string | undefined {
  const locate = (candidate: UploadedMount): string | undefined => {
    const top = posix.normalize(candidate.path);
    if (candidate.file !== '') return top === path ? candidate.file : undefined;
    if (top === '.') return path;
    return path.startsWith(`${top}/`) ? path.slice(top.length + 1) : undefined;
  };
  const isCovered = all.some((other) => other.volume !== '' && other.path.length > mount.path.length && locate(other));
  return isCovered ? undefined : locate(mount);
}

/** For a new file from a browser, which does not tell permissions. Scripts and Linux programs become executable. */
export const guessFileMode = (data: Buffer): number =>
  ['#!', '\x7fELF'].some((start) => data.toString('latin1', 0, start.length) === start) ? 0o755 : 0o644;

export const hasPrivateKey = (data: Buffer): boolean => /-----BEGIN [A-Z ]*PRIVATE KEY/.test(data.toString());

/** Env files are left out, since they may have the values of sealed variables. */
export const isSmallTextFile = (path: string, { size, isBinary }: Pick<FileEntry, 'size' | 'isBinary'>): boolean =>
  !isBinary && size <= limits.mounted_file_bytes_max && !isEnvFile(path) && !isPlaceholderFile(path);
