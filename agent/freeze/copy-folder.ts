/** The folder that holds a volume's private copy. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { usesCustomDriver, type EngineVolume } from '../../engine/archives/volume-folder.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';

export const COPIES_FOLDER = 'swarm-freeze';

export const getCopiesFolder = ({ Mountpoint }: EngineVolume): string => join(dirname(Mountpoint), COPIES_FOLDER);

export const hasCopiesFolder = (volume: EngineVolume): boolean =>
  !usesCustomDriver(volume) && existsSync(getCopiesFolder(volume));

/** Uses rm(1), since `fs.rm` would queue a request for each file ahead of the writes of the raft log. */
export async function removeCopiesFolder(volume: EngineVolume): Promise<void> {
  await promisify(execFile)('rm', ['-rf', getCopiesFolder(volume)]).catch((cause: unknown) => {
    throw swarmError('FREEZE_COPY_FAILED', { detail: getErrorMessage(cause) }, { cause });
  });
}
