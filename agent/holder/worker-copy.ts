/** The folder in which a worker keeps the sealed backup of its swarm's only manager. It stays when the node leaves. */
import { existsSync } from 'node:fs';
import { mkdir, open, readdir, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { readDiskSpace } from '../../lib/disk.js';
import { swarmError } from '../../lib/errors.js';
import { toFileError } from '../../lib/files.js';
import { Mutex } from '../../lib/mutex.js';
import type { WorkerCopyCalls } from '../../model/node/worker-copies.js';
import type { NodeCallHandlers } from '../server/calls.js';
import { assertRepositoryId } from './repositories.js';

/** No repository has a dash in its name. */
const FOLDER_PREFIX = 'managers-';
/** A file takes at most this share of the free space, since the tasks come first. */
const FREE_SHARE_MAX = 0.1;

export function getWorkerCopyFolder(holderFolder: string, clusterId: string): string {
  assertRepositoryId(clusterId);
  return join(holderFolder, FOLDER_PREFIX + clusterId);
}

/** Returns the copies of all swarms in which this host has been a worker. */
export const listWorkerCopyFolders = async (holderFolder: string): Promise<string[]> =>
  (existsSync(holderFolder) ? await readdir(holderFolder) : [])
    .filter((name) => name.startsWith(FOLDER_PREFIX))
    .map((name) => join(holderFolder, name));

export function createWorkerCopyHandlers(
  findHolderFolder: () => Promise<string>,
): NodeCallHandlers<keyof WorkerCopyCalls> {
  // A call that the manager has given up may still be writing.
  const changes = new Mutex();
  const change = async <Result>(clusterId: string, work: (folder: string) => Promise<Result>): Promise<Result> => {
    const folder = getWorkerCopyFolder(await findHolderFolder(), clusterId);
    try {
      await mkdir(folder, { recursive: true, mode: 0o700 });
      return await changes.run(() => work(folder));
    } catch (error) {
      throw toFileError('FILE_UNWRITABLE', folder, error);
    }
  };
  return {
    'worker-copy-store': ({ clusterId, name, bytes }, { upload }) =>
      change(clusterId, async (folder) => {
        assertRepositoryId(name);
        await replaceFile(join(folder, name), upload, bytes);
        return {};
      }),
    'worker-copy-prune': ({ clusterId, names }) =>
      change(clusterId, async (folder) => {
        for (const name of await readdir(folder)) if (!names.includes(name)) await rm(join(folder, name));
        return { names: await readdir(folder) };
      }),
  };
}

/** After a failure or a power cut, the file has its old content or all of the new one. */
async function replaceFile(path: string, content: AsyncIterable<Buffer>, bytes: number): Promise<void> {
  if (bytes > FREE_SHARE_MAX * readDiskSpace(dirname(path)).free)
    throw swarmError('FILE_UNWRITABLE', { path, detail: 'its disk is nearly full' });
  const draft = `${path}.new`;
  try {
    await using file = await open(draft, 'w', 0o600);
    await writeFile(file, content);
    if ((await file.stat()).size !== bytes)
      throw swarmError('FILE_UNWRITABLE', { path, detail: 'the upload has ended early' });
    await file.sync();
    await rename(draft, path);
  } finally {
    await rm(draft, { force: true });
  }
  await using folder = await open(dirname(path));
  await folder.sync();
}
