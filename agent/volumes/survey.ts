/**
 * Handles the managers' calls to list ("survey"), mark and remove this node's volumes. A survey reports which volumes
 * exist, and their size and last write. Several nodes may have a volume of the same name. A mark of "" means none.
 */
import { existsSync } from 'node:fs';
import { lstat, readdir } from 'node:fs/promises';
import {
  isPlainVolume,
  isTmpfsVolume,
  usesCustomDriver,
  type EngineVolume,
} from '../../engine/archives/volume-folder.js';
import { isTaskContainer } from '../../engine/own-containers.js';
import type { Clock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { getVolumeCreator } from '../../model/access/volume-owners.js';
import type { SurveyCalls, VolumeFinding } from '../../model/volume/calls/survey.js';
import type { NodeCallHandlers } from '../server/calls.js';
import { createInUseError } from './engine.js';
import { readMark } from './marks.js';
import { rethrowFileError, ignoreVanished } from './tree.js';
import type { VolumeGuard } from './volume-guard.js';

/** Units of `Stats.blocks` (stat(2)). */
const BLOCK_BYTES = 512;
const SEPARATOR = Buffer.from('/');

/**
 * Creates the handlers. `volumeGuard` protects volumes while their data is replaced, and sets their marks. `isWritten`
 * tells whether a task has written to a volume that a deploy has filled with files. If not, the volume is
 * "reproducible", and is reported as empty. As a side effect, `isWritten` gives a written volume a mark.
 *
 * `volume-survey` reports the volumes in `names`, or all. With `marked`, it adds all volumes that have a mark. It does
 * not scan the files of those in `unread`, and scans without a time limit if `whole` is set.
 *
 * `volume-mark` sets or removes a mark and a notice. With `replaces`, it does so only if that is the current mark.
 */
export function createSurveyHandlers(
  volumeGuard: VolumeGuard,
  clock: Clock,
  isWritten: (volume: EngineVolume) => Promise<boolean | undefined> = () => Promise.resolve(undefined),
): NodeCallHandlers<keyof SurveyCalls> {
  const { engine } = volumeGuard;
  return {
    'volume-survey': async ({ names, unread = [], marked = false, whole = false }, { signal }) => {
      const now = clock.now();
      const requested = new Set(names);
      const isSelected = (volume: EngineVolume): boolean =>
        !names || requested.has(volume.Name) || Boolean(readMark(volume).mark);
      const listed =
        names && !marked
          ? await Promise.all(names.map((name) => engine.findVolume(name)))
          : await engine.listLocalVolumes();
      const existing = listed.filter((volume) => volume !== undefined);
      const reproducible = new Set<EngineVolume>();
      for (const volume of existing)
        if (readMark(volume).mark === '' && (await isWritten(volume).catch(rethrowFileError)) === false)
          reproducible.add(volume);
      const deadline = whole ? Infinity : clock.monotonic() + limits.volume_scan_ms;
      const surveyVolume = async (volume: EngineVolume): Promise<[string, VolumeFinding]> => {
        const shouldScan = !names || (requested.has(volume.Name) && !unread.includes(volume.Name));
        const finding = await inspectVolume(
          volume,
          () => !shouldScan || signal.aborted || clock.monotonic() > deadline,
        );
        return [volume.Name, reproducible.has(volume) ? { ...finding, empty: true, modified: 0 } : finding];
      };
      return { found: await Promise.all(existing.filter(isSelected).map(surveyVolume)), now };
    },
    'volume-mark': async ({ name, mark, replaces, notice }) => {
      // A volume loses its mark when another copy becomes the true copy. Before that, let `isWritten` record the writes
      // so far, which were made while this was the true copy. Otherwise a later survey would take them for new writes
      // and mark this volume again, and the managers would conclude that the copies have diverged.
      const replaced = mark === '' ? await engine.findVolume(name) : undefined;
      if (replaced && readMark(replaced).mark) await isWritten(replaced).catch(rethrowFileError);
      const marked = await volumeGuard.mark(name, mark, replaces, notice);
      if (!marked) throw swarmError('NOT_FOUND', { kind: 'volume', ref: name });
      return marked;
    },
    'volume-remove': async ({ name, keepsContainers = false }) => {
      const containers = await engine.listContainers({ volume: name }, true);
      // The containers of terminated tasks are only kept for their logs, so they may be removed.
      const others = containers.filter(
        (container) => keepsContainers || !EXITED_STATES.has(container.State) || !isTaskContainer(container),
      );
      if (others.length > 0) throw createInUseError(name, others);
      for (const { Id: id } of containers) await engine.removePlaceholder(id);
      await engine.remove(name);
      return {};
    },
  };
}

const EXITED_STATES = new Set(['exited', 'dead']);

async function inspectVolume(volume: EngineVolume, isTimedOut: () => boolean): Promise<VolumeFinding> {
  const stack = getVolumeCreator(volume.Labels);
  /** `shared` means that the volume has a driver or driver options, so its data may not be on this node. */
  const metadata = {
    shared: usesCustomDriver(volume),
    ...(isTmpfsVolume(volume) && { tmpfs: true }),
    ...readMark(volume),
    ...(stack && { stack }),
  };
  // A folder that only the engine can access may contain any data.
  if (!isPlainVolume(volume) || !existsSync(volume.Mountpoint)) return { ...metadata, empty: false, modified: 0 };
  return { ...metadata, ...(await scanFolder(volume.Mountpoint, isTimedOut)) };
}

/** Scans the folder breadth-first, until the timeout. Names are buffers, since they may not be valid UTF-8. */
async function scanFolder(top: string, isTimedOut: () => boolean): Promise<Omit<VolumeFinding, 'shared'>> {
  const result = { empty: true, modified: 0 };
  let bytes = 0;
  const folders = [Buffer.from(top)];
  for (const folder of folders) {
    for (const name of (await readdir(folder, { encoding: 'buffer' }).catch(ignoreVanished)) ?? []) {
      result.empty = false;
      if (isTimedOut()) return result;
      const path = Buffer.concat([folder, SEPARATOR, name]);
      const stats = await lstat(path).catch(ignoreVanished);
      if (stats?.isDirectory()) folders.push(path);
      // Use the earlier of mtime and ctime. A write sets both, but `touch` can set mtime to any time, and `chown` sets
      // only ctime.
      result.modified = Math.max(result.modified, Math.floor(Math.min(stats?.mtimeMs ?? 0, stats?.ctimeMs ?? 0)));
      bytes += (stats?.blocks ?? 0) * BLOCK_BYTES;
    }
  }
  return { ...result, bytes };
}
