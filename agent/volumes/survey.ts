/** Tells managers what this node has under the names of volumes, and marks and removes volumes for them. */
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

/** `isWritten`: false for a volume that has only the files of a project. It marks one that has got more. */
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
      // Writes so far are those of the true copy. If a later survey were the first to find them, it would mark the
      // replaced copy again, which managers take for a split.
      const replaced = mark === '' ? await engine.named(name) : undefined;
      if (replaced && readMark(replaced).mark) await isWritten(replaced).catch(explained);
      const marked = await work.mark(name, mark, replaces);
      if (!marked) throw swarmError('NOT_FOUND', { kind: 'volume', ref: name });
      return marked;
    },
    'volume-remove': async ({ name }) => {
      const users = await engine.containers({ volume: name }, true);
      // The containers of ended tasks are only kept for their logs.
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
  // A folder that only the engine can reach may have any data.
  if (!isPlain(volume) || !existsSync(volume.Mountpoint)) return { ...known, empty: false, modified: 0 };
  return { ...known, ...(await scan(volume.Mountpoint, isLate)) };
}

/** Reads the folder's tree, upper levels first, until it is too late. Names are bytes, since they may be no UTF-8. */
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
      // A write sets both times. `touch` can set the first to any time, and `chown` sets only the second.
      found.modified = Math.max(found.modified, Math.floor(Math.min(stats?.mtimeMs ?? 0, stats?.ctimeMs ?? 0)));
      bytes += (stats?.blocks ?? 0) * BLOCK_BYTES;
    }
  }
  return { ...found, bytes };
}
