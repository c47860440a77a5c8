/** Writes files that contain keys or secrets to the user's disk. */
import { randomBytes } from 'node:crypto';
import { open, realpath, rename, rm, stat, type FileHandle } from 'node:fs/promises';
import { dirname } from 'node:path';
import { swarmError } from '../lib/errors.js';
import { fileError } from '../lib/files.js';

const OWNER_ONLY = 0o600;

/**
 * Writes a file atomically, by renaming a temporary file next to the destination. Only the owner can read the result,
 * even if others could read the file that it replaces. `alternative` is advice for the error if the destination is a
 * device or a pipe. Throws FILE_UNWRITABLE.
 */
export async function writePrivateFile(path: string, file: Uint8Array | string, instead = ''): Promise<void> {
  try {
    const place = await placeOf(path, instead);
    const temporary = `${place}.${randomBytes(4).toString('hex')}.new`;
    const handle = await open(temporary, 'wx', OWNER_ONLY);
    try {
      await writeAndClose(handle, file);
      await rename(temporary, place);
    } finally {
      await rm(temporary, { force: true });
    }
    await syncAndClose(await open(dirname(place), 'r')); // makes the rename durable
  } catch (error) {
    throw fileError('FILE_UNWRITABLE', path, error);
  }
}

/**
 * Resolves symbolic links. Throws FILE_UNWRITABLE for a folder, and for a device or a pipe, since replacing that with a
 * file would break the host.
 */
async function placeOf(path: string, instead: string): Promise<string> {
  const there = await stat(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined;
    throw error;
  });
  if (!there) return path;
  if (there.isFile()) return realpath(path);
  const detail = there.isDirectory() ? 'it is a folder' : `it is a device or a pipe${instead && `; ${instead}`}`;
  throw swarmError('FILE_UNWRITABLE', { path, detail });
}

async function writeAndClose(handle: FileHandle, file: Uint8Array | string): Promise<void> {
  try {
    await handle.writeFile(file);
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
