/** Reads the copy of the only manager's backup that this host has got as a worker. */
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { findHolderFolder } from '../../agent/holder/folder.js';
import { getWorkerCopyFolder, listWorkerCopyFolders } from '../../agent/holder/worker-copy.js';
import { toFileError } from '../../lib/files.js';
import { STATE_FILE } from '../../model/node/worker-copies.js';
import type { MemberDependencies } from '../member/dependencies.js';

type CopyHost = Pick<MemberDependencies, 'engine' | 'stateDir'>;

const findFolder = async ({ engine, stateDir }: CopyHost): Promise<string> =>
  findHolderFolder((await engine.info()).rootDir, stateDir);

export const findWorkerCopyFolders = async (host: CopyHost): Promise<string[]> =>
  listWorkerCopyFolders(await findFolder(host));

/** Returns the backup files of all swarms in which this host has been a worker. */
export const listWorkerCopyFiles = async (host: CopyHost): Promise<string[]> =>
  (await findWorkerCopyFolders(host)).map((folder) => join(folder, STATE_FILE)).filter(existsSync);

/** Returns the backup file, if there is one. Throws FILE_UNREADABLE, and the errors of the engine. */
export async function readWorkerCopy(host: CopyHost, clusterId: string): Promise<Buffer | undefined> {
  const path = join(getWorkerCopyFolder(await findFolder(host), clusterId), STATE_FILE);
  if (!existsSync(path)) return undefined;
  return readFile(path).catch((error: unknown) => {
    throw toFileError('FILE_UNREADABLE', path, error);
  });
}
