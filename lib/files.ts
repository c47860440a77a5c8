/** Creates and syncs folders, and converts file system errors into messages for users. */
import { accessSync, constants, existsSync, mkdirSync, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname } from 'node:path';
import { getErrorMessage, SwarmError, swarmError } from './errors.js';

/** Creates the folder if it is missing, with `mode`, and checks that it is writable. Throws FILE_UNWRITABLE. */
export function ensureFolder(path: string, mode = 0o700): void {
  try {
    makeFolder(path, mode);
    accessSync(path, constants.W_OK | constants.X_OK);
  } catch (error) {
    throw toFileError('FILE_UNWRITABLE', path, error);
  }
}

/** Calls fsync on a folder, which makes the creation, renaming and removal of its files durable. */
export async function syncFolder(path: string): Promise<void> {
  await using folder = await open(path);
  await folder.sync();
}

/**
 * Creates a folder with its parents. Node's own `recursive` never returns where no folder can be created, for example
 * below /proc.
 */
function makeFolder(path: string, mode: number): void {
  try {
    mkdirSync(path, { mode });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' && !existsSync(dirname(path))) {
      makeFolder(dirname(path), mode);
      makeFolder(path, mode);
    } else if (!statSync(path, { throwIfNoEntry: false })?.isDirectory()) throw error;
  }
}

/** Converts a file system error to a SwarmError with an explanation. Other errors remain as they are. */
export function toFileError(code: 'FILE_UNREADABLE' | 'FILE_UNWRITABLE', path: string, error: unknown): unknown {
  if (!(error instanceof Error && 'syscall' in error && 'code' in error)) return error;
  const folder = dirname(path);
  const folderExists = code === 'FILE_UNWRITABLE' && existsSync(folder);
  const missingReason = folderExists ? `nothing can be created in ${folder}` : `there is no folder ${folder}`;
  const explanations: Record<string, string> = {
    ENOENT: code === 'FILE_UNWRITABLE' ? missingReason : 'no such file or folder',
    ENOTDIR: `${folder} is not a folder`,
    EISDIR: 'it is a folder',
    EEXIST: 'it is a file, not a folder',
    EACCES: 'permission denied',
    EPERM: process.getuid?.() === 0 ? 'the system does not allow it, also to root' : 'this user may not do that',
    EROFS: 'its file system is read-only',
  };
  return swarmError(
    code,
    { path, detail: explanations[String(error.code)] ?? getErrorMessage(error) },
    { cause: error },
  );
}

/** Whether the error is FILE_UNREADABLE because the file does not exist. */
export function isMissingFile(error: unknown): boolean {
  if (!(error instanceof SwarmError) || error.code !== 'FILE_UNREADABLE') return false;
  return (error.cause as NodeJS.ErrnoException | undefined)?.code === 'ENOENT';
}
