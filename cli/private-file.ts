/** Writes files that contain keys or secrets to the user's disk. */
import { randomBytes } from 'node:crypto';
import { open, realpath, rename, rm, stat, type FileHandle } from 'node:fs/promises';
import { dirname } from 'node:path';
import { swarmError } from '../lib/errors.js';
import { toFileError } from '../lib/files.js';
import { ignoreSystemCodes } from '../lib/system-errors.js';

const OWNER_ONLY = 0o600;

/**
 * Writes a file atomically, by renaming a temporary file next to the destination. Only the owner can read the result,
 * even if others could read the file that it replaces. `alternative` is advice for the error if the destination is a
 * device or a pipe. Throws FILE_UNWRITABLE.
 */
export async function writePrivateFile(path: string, content: Uint8Array | string, alternative = ''): Promise<void> {
  try {
    const destination = await resolveDestination(path, alternative);
    const temporary = `${destination}.${randomBytes(4).toString('hex')}.new`;
    const handle = await open(temporary, 'wx', OWNER_ONLY);
    try {
      await writeAndClose(handle, content);
      await rename(temporary, destination);
    } finally {
      await rm(temporary, { force: true });
    }
    await syncAndClose(await open(dirname(destination), 'r')); // makes the rename durable
  } catch (error) {
    throw toFileError('FILE_UNWRITABLE', path, error);
  }
}

/**
 * Resolves symbolic links. Throws FILE_UNWRITABLE for a folder, and for a device or a pipe, since replacing that with a
 * file would break the host.
 */
async function resolveDestination(path: string, alternative: string): Promise<string> {
  const stats = await stat(path).catch(ignoreSystemCodes('ENOENT'));
  if (!stats) return path;
  if (stats.isFile()) return realpath(path);
  const detail = stats.isDirectory()
    ? 'it is a folder'
    : `it is a device or a pipe${alternative && `; ${alternative}`}`;
  throw swarmError('FILE_UNWRITABLE', { path, detail });
}

async function writeAndClose(handle: FileHandle, content: Uint8Array | string): Promise<void> {
  try {
    await handle.writeFile(content);
  } catch (error) {
    await handle.close();
    throw error;
  }
  await syncAndClose(handle);
}

async function syncAndClose(handle: FileHandle): Promise<void> {
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}
