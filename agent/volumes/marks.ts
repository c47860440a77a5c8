/**
 * Reads and writes a volume's mark: a random id that identifies the Docker volume that holds the real data. It
 * distinguishes that volume from others with the same name, on other nodes or created later (model/volume/marks.ts).
 * The mark is a file beside the volume's data folder, where no container sees it. The engine deletes that file with the
 * volume, and the file moves along with the engine's folder. A second file there has the notice of a copy that
 * another has replaced (model/volume/successors.ts).
 *
 * The engine itself offers nothing as good: a volume cannot get a label later, and `CreatedAt` is the time at which its
 * folder last changed.
 */
import { accessSync, constants, existsSync, readFileSync } from 'node:fs';
import { rename, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { usesCustomDriver, type EngineVolume } from '../../engine/archives/volume-folder.js';
import { syncFolder, toFileError } from '../../lib/files.js';
import { trySystemCall } from '../../lib/system-errors.js';
import type { VolumeFinding } from '../../model/volume/calls/survey.js';
import { parseNotice } from '../../model/volume/successors.js';
import type { CopySuccessor } from '../../proto/types.js';

const MARK_FILE_NAME = 'swarm-mark';
const NOTICE_FILE_NAME = 'swarm-replaced';

export type VolumeMarkResult = Pick<VolumeFinding, 'mark' | 'notice'>;

/** Whether the volume with this data folder has a mark. */
export const hasMark = (folder: string): boolean => existsSync(join(dirname(folder), MARK_FILE_NAME));

/** Returns undefined if only the engine can access the volume, as when swarmd runs in a container. */
function findMarkFolder(volume: EngineVolume): string | undefined {
  if (usesCustomDriver(volume) || basename(volume.Mountpoint) !== '_data') return undefined;
  const folder = dirname(volume.Mountpoint);
  const getFolderIfWritable = (): string => {
    accessSync(folder, constants.W_OK);
    return folder;
  };
  return trySystemCall(getFolderIfWritable, () => undefined);
}

/**
 * The result's `mark` is "" if the volume has none, and undefined if this node cannot tell: the volume has a
 * custom driver, or its folder is not writable from here. Throws FILE_UNREADABLE.
 */
export function readMark(volume: EngineVolume): VolumeMarkResult {
  const folder = findMarkFolder(volume);
  if (folder === undefined) return {};
  const notice = readText(join(folder, NOTICE_FILE_NAME));
  return {
    mark: readText(join(folder, MARK_FILE_NAME)) ?? '',
    ...(notice !== undefined && { notice: parseNotice(parseJson(notice)) }),
  };
}

/**
 * Resolves when the mark and the notice are on disk. A `mark` of "" removes the mark, and no `notice` removes the
 * notice. With `replaces`, writes only if that is the current mark. Throws FILE_UNWRITABLE.
 */
export async function writeMark(
  volume: EngineVolume,
  mark: string,
  replaces?: string,
  notice?: CopySuccessor,
): Promise<VolumeMarkResult> {
  const [folder, current] = [findMarkFolder(volume), readMark(volume)];
  if (folder === undefined || current.mark !== (replaces ?? current.mark)) return current;
  // In this order, no crash leaves a replaced copy with neither file, which would look as if it were made by hand.
  try {
    if (notice) await replaceFile(join(folder, NOTICE_FILE_NAME), JSON.stringify(notice));
  } finally {
    // A full disk takes no notice, but can still lose the mark.
    if (current.mark !== mark) await replaceFile(join(folder, MARK_FILE_NAME), mark);
  }
  if (!notice) await removeNotice(volume);
  return readMark(volume);
}

/** Throws FILE_UNWRITABLE. */
export async function removeNotice(volume: EngineVolume): Promise<void> {
  const folder = findMarkFolder(volume);
  const path = folder && join(folder, NOTICE_FILE_NAME);
  if (path && existsSync(path)) await replaceFile(path, '');
}

function readText(path: string): string | undefined {
  try {
    return existsSync(path) ? readFileSync(path, 'utf8').trim() : undefined;
  } catch (error) {
    throw toFileError('FILE_UNREADABLE', path, error);
  }
}

/** Returns undefined for a damaged file. */
function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/** Writes the file atomically and durably. A `line` of "" removes it. */
async function replaceFile(path: string, line: string): Promise<void> {
  try {
    if (line === '') await rm(path);
    else {
      await writeFile(`${path}.new`, `${line}\n`, { flush: true });
      await rename(`${path}.new`, path);
    }
    await syncFolder(dirname(path));
  } catch (error) {
    throw toFileError('FILE_UNWRITABLE', path, error);
  }
}
