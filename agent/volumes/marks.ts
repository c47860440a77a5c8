/**
 * Reads and writes a volume's mark: a random id that identifies the Docker volume that holds the real data. It
 * distinguishes that volume from others with the same name, on other nodes or created later (model/volume/marks.ts).
 * The mark is a file beside the volume's data folder, where no container sees it. The engine deletes that file with the
 * volume, and the file moves along with the engine's folder.
 *
 * The engine itself offers nothing as good: a volume cannot get a label later, and `CreatedAt` is the time at which its
 * folder last changed.
 */
import { accessSync, constants, existsSync, readFileSync } from 'node:fs';
import { open, rename, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { usesCustomDriver, type EngineVolume } from '../../engine/archives/volume-folder.js';
import { toFileError } from '../../lib/files.js';
import { trySystemCall } from '../../lib/system-errors.js';
import type { VolumeFinding } from '../../model/volume/calls/survey.js';

const MARK_FILE_NAME = 'swarm-mark';

export type VolumeMarkResult = Pick<VolumeFinding, 'mark'>;

/** Returns undefined if only the engine can access the volume, as when swarmd runs in a container. */
function findMarkPath(volume: EngineVolume): string | undefined {
  if (usesCustomDriver(volume) || basename(volume.Mountpoint) !== '_data') return undefined;
  const folder = dirname(volume.Mountpoint);
  const getPathIfWritable = (): string => {
    accessSync(folder, constants.W_OK);
    return join(folder, MARK_FILE_NAME);
  };
  return trySystemCall(getPathIfWritable, () => undefined);
}

/**
 * The result's `mark` is "" if the volume has none, and undefined if this node cannot tell: the volume has a
 * custom driver, or its folder is not writable from here. Throws FILE_UNREADABLE.
 */
export function readMark(volume: EngineVolume): VolumeMarkResult {
  const path = findMarkPath(volume);
  if (path === undefined) return {};
  try {
    return { mark: existsSync(path) ? readFileSync(path, 'utf8').trim() : '' };
  } catch (error) {
    throw toFileError('FILE_UNREADABLE', path, error);
  }
}

/**
 * Resolves when the mark is on disk. A `mark` of "" removes the mark. With `replaces`, writes only if that is the
 * current mark. Throws FILE_UNWRITABLE.
 */
export async function writeMark(volume: EngineVolume, mark: string, replaces?: string): Promise<VolumeMarkResult> {
  const [path, current] = [findMarkPath(volume), readMark(volume)];
  if (path === undefined || current.mark === mark || current.mark !== (replaces ?? current.mark)) return current;
  try {
    if (mark === '') await rm(path);
    else {
      await writeFile(`${path}.new`, `${mark}\n`, { flush: true });
      await rename(`${path}.new`, path);
    }
    const folder = await open(dirname(path));
    await folder.sync().finally(() => folder.close());
  } catch (error) {
    throw toFileError('FILE_UNWRITABLE', path, error);
  }
  return { mark };
}
