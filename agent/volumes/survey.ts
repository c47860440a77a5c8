/**
 * Handles the managers' calls to survey, mark and remove this node's volumes. A survey reports which volumes exist, and
 * their size and last write. A "mark" is a random id that identifies the true (authoritative) copy of a volume.
 */
import { existsSync } from 'node:fs';
import { lstat, readdir } from 'node:fs/promises';
import { isPlain, hasDriver, type EngineVolume } from '../../engine/archives/volume-folder.js';
import { isOfTask } from '../../engine/own-containers.js';
import type { Clock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { readCreator } from '../../model/access/volume-owners.js';
import type { SurveyCalls, VolumeFinding } from '../../model/volume/calls/survey.js';
import type { CallHandlers } from '../server/calls.js';
import { inUse } from './engine.js';
import { readMark } from './marks.js';
import { explained, unlessGone } from './tree.js';
import type { VolumeWork } from './work.js';

/** Units of `Stats.blocks` (stat(2)). */
const BLOCK_BYTES = 512;
const SEPARATOR = Buffer.from('/');

/**
 * `isWritten` returns false for a volume that holds only a project's files. It also marks a volume that has been
 * written to since.
 */
export function surveyCalls(
  work: VolumeWork,
  clock: Clock,
  isWritten: (volume: EngineVolume) => Promise<boolean | undefined> = () => Promise.resolve(undefined),
): CallHandlers<keyof SurveyCalls> {
  const { engine } = work;
  return {
    'volume-survey': async ({ names, unread = [], marked = false, whole = false }, { signal }) => {
      const now = clock.now();
      const asked = new Set(names);
      const isWanted = (volume: EngineVolume): boolean =>
        !names || asked.has(volume.Name) || Boolean(readMark(volume).mark);
      const listed =
        names && !marked ? await Promise.all(names.map((name) => engine.named(name))) : await engine.local();
      const present = listed.filter((volume) => volume !== undefined);
      const reproducible = new Set<EngineVolume>();
      for (const volume of present)
        if (readMark(volume).mark === '' && (await isWritten(volume).catch(explained)) === false)
          reproducible.add(volume);
      const until = whole ? Infinity : clock.monotonic() + limits.volume_scan_ms;
      const find = async (volume: EngineVolume): Promise<[string, VolumeFinding]> => {
        const isRead = !names || (asked.has(volume.Name) && !unread.includes(volume.Name));
        const finding = await findingOf(volume, () => !isRead || signal.aborted || clock.monotonic() > until);
        return [volume.Name, reproducible.has(volume) ? { ...finding, empty: true, modified: 0 } : finding];
      };
      return { found: await Promise.all(present.filter(isWanted).map(find)), now };
    },
    'volume-mark': async ({ name, mark, replaces }) => {
      // Before removing the mark, record any writes so far, which were made to the true copy. If a later survey were
      // the first to find them, it would mark the replaced copy again, and the managers would conclude that the copies
      // have diverged.
      const replaced = mark === '' ? await engine.named(name) : undefined;
      if (replaced && readMark(replaced).mark) await isWritten(replaced).catch(explained);
      const marked = await work.mark(name, mark, replaces);
      if (!marked) throw swarmError('NOT_FOUND', { kind: 'volume', ref: name });
      return marked;
    },
    'volume-remove': async ({ name }) => {
      const users = await engine.containers({ volume: name }, true);
      // The containers of terminated tasks are only kept for their logs, so they may be removed.
      const others = users.filter((user) => !ENDED.has(user.State) || !isOfTask(user));
      if (others.length > 0) throw inUse(name, others);
      for (const { Id: id } of users) await engine.removePlaceholder(id);
      await engine.remove(name);
      return {};
    },
  };
}

const ENDED = new Set(['exited', 'dead']);

async function findingOf(volume: EngineVolume, isLate: () => boolean): Promise<VolumeFinding> {
  const stack = readCreator(volume.Labels);
  const known = { shared: hasDriver(volume), ...readMark(volume), ...(stack && { stack }) };
  // A folder that only the engine can access may contain any data.
  if (!isPlain(volume) || !existsSync(volume.Mountpoint)) return { ...known, empty: false, modified: 0 };
  return { ...known, ...(await scan(volume.Mountpoint, isLate)) };
}

/** Scans the folder breadth-first, until the timeout. Names are buffers, since they may not be valid UTF-8. */
async function scan(top: string, isLate: () => boolean): Promise<Omit<VolumeFinding, 'shared'>> {
  const found = { empty: true, modified: 0 };
  let bytes = 0;
  const folders = [Buffer.from(top)];
  for (const folder of folders) {
    for (const name of (await readdir(folder, { encoding: 'buffer' }).catch(unlessGone)) ?? []) {
      found.empty = false;
      if (isLate()) return found;
      const path = Buffer.concat([folder, SEPARATOR, name]);
      const stats = await lstat(path).catch(unlessGone);
      if (stats?.isDirectory()) folders.push(path);
      // Use the earlier of mtime and ctime. A write sets both, but `touch` can set mtime to any time, and `chown` sets
      // only ctime.
      found.modified = Math.max(found.modified, Math.floor(Math.min(stats?.mtimeMs ?? 0, stats?.ctimeMs ?? 0)));
      bytes += (stats?.blocks ?? 0) * BLOCK_BYTES;
    }
  }
  return { ...found, bytes };
}
