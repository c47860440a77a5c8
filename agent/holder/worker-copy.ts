/** The folder in which a worker keeps the sealed backup of its swarm's only manager. It stays when the node leaves. */
import { existsSync } from 'node:fs';
import { link, mkdir, open, readdir, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { readDiskSpace } from '../../lib/disk.js';
import { ignoreCodes, swarmError, tryCall } from '../../lib/errors.js';
import { syncFolder, toFileError } from '../../lib/files.js';
import type { Log } from '../../lib/log.js';
import { Mutex } from '../../lib/mutex.js';
import { STATE_FILE, type WorkerCopyCalls } from '../../model/node/worker-copies.js';
import { HEAD_BYTES_MAX, peekBackupHeader, type BackupHeader } from '../../proto/backup-file.js';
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

/** Returns the copies of all swarms in which this host has been a worker, also those that are set aside. */
export const listWorkerCopyFolders = async (holderFolder: string): Promise<string[]> =>
  (existsSync(holderFolder) ? await readdir(holderFolder) : [])
    .filter((name) => name.startsWith(FOLDER_PREFIX))
    .map((name) => join(holderFolder, name));

export function createWorkerCopyHandlers(
  findHolderFolder: () => Promise<string>,
  log: Log,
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
        await replaceFile(join(folder, name), upload, bytes, async (draft) => {
          if (name === STATE_FILE) await setAsideIfRecovered(folder, draft, log);
        });
        return {};
      }),
    'worker-copy-prune': ({ clusterId, names }) =>
      change(clusterId, async (folder) => {
        for (const name of await readdir(folder)) if (!names.includes(name)) await rm(join(folder, name));
        return { names: await readdir(folder) };
      }),
  };
}

/**
 * Keeps the present copy, if `nextState` is from another recovery: the managers may have continued from an older backup,
 * and this one may be all that has the changes since. Hard links need no space, and leave the present copy in place.
 */
async function setAsideIfRecovered(folder: string, nextState: string, log: Log): Promise<void> {
  const [present, next] = await Promise.all([readHeader(join(folder, STATE_FILE)), readHeader(nextState)]);
  if (!present || present.workerCopy?.recoveredAt === next?.workerCopy?.recoveredAt) return;
  const aside = `${folder}-${present.created.replaceAll(/\W/g, '-')}`;
  await mkdir(aside, { recursive: true, mode: 0o700 });
  for (const name of await readdir(folder)) {
    const [from, to] = [join(folder, name), join(aside, name)];
    if (from !== nextState && !existsSync(to)) await link(from, to);
  }
  for (const changed of [aside, dirname(aside)]) await syncFolder(changed);
  log.warn({ backup: join(aside, STATE_FILE) }, 'the managers were recovered: this worker keeps their earlier backup');
}

/** Returns undefined if the file is missing, or is no backup. */
async function readHeader(path: string): Promise<BackupHeader | undefined> {
  if (!existsSync(path)) return undefined;
  await using file = await open(path);
  const { buffer, bytesRead } = await file.read(Buffer.alloc(HEAD_BYTES_MAX));
  return tryCall(() => peekBackupHeader(buffer.subarray(0, bytesRead), path), ignoreCodes('BACKUP_FOREIGN'));
}

/** After a failure or a power cut, the file has its old content or all of the new one. */
async function replaceFile(
  path: string,
  content: AsyncIterable<Buffer>,
  bytes: number,
  beforeRename: (draft: string) => Promise<void>,
): Promise<void> {
  if (bytes > FREE_SHARE_MAX * readDiskSpace(dirname(path)).free)
    throw swarmError('FILE_UNWRITABLE', { path, detail: 'its disk is nearly full' });
  const draft = `${path}.new`;
  try {
    await using file = await open(draft, 'w', 0o600);
    await writeFile(file, content);
    if ((await file.stat()).size !== bytes)
      throw swarmError('FILE_UNWRITABLE', { path, detail: 'the upload has ended early' });
    await file.sync();
    await beforeRename(draft);
    await rename(draft, path);
  } finally {
    await rm(draft, { force: true });
  }
  await syncFolder(dirname(path));
}
