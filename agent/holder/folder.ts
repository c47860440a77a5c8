/** Where a node keeps the repositories that it holds. */
import { execFile } from 'node:child_process';
import { access, constants } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

export const HOLDER_FOLDER = 'swarm-backups';

/**
 * They belong on the engine's disk, which users size for their data. That folder is out of reach if the engine runs
 * elsewhere, or swarmd runs in a container.
 */
export async function findHolderFolder(engineFolder: string, stateDir: string): Promise<string> {
  const [check] = await Promise.allSettled([access(engineFolder, constants.W_OK)]);
  return join(check.status === 'fulfilled' ? engineFolder : stateDir, HOLDER_FOLDER);
}

/** Uses rm(1), since `fs.rm` would queue a request for each file ahead of the writes of the raft log. */
export async function removeTree(...paths: string[]): Promise<void> {
  await promisify(execFile)('rm', ['-rf', '--', ...paths]);
}
