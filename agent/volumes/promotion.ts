/**
 * Promotes a PostgreSQL standby on this node to be the primary (model/volume/calls/standby.ts). The standby has its own
 * volume (`clone`). After the promotion, the database's volume on this node "adopts" that data: the data is moved into
 * it. Any data that the database's volume had before is kept in a new volume, whose name is returned as `setAside`.
 *
 * A volume's "mark" is an id that identifies the true copy of its data; `volumeGuard` writes it. The mark contains an
 * epoch, a number that rises with each new primary, so an outdated request is refused.
 */
import { existsSync } from 'node:fs';
import type { Clock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { Mutex } from '../../lib/mutex.js';
import { REFUSED_EXIT_CODE } from '../../model/volume/calls/standby.js';
import { parseMarkEpoch } from '../../model/volume/marks.js';
import type { NodeCallHandlers } from '../server/calls.js';
import { StagingAdopter, ensureReplaceable } from './adoption.js';
import { readMark } from './marks.js';
import type { VolumeGuard } from './volume-guard.js';

type Handlers = NodeCallHandlers<'standby-promote'>;

export function createPromotionHandlers(
  volumeGuard: VolumeGuard,
  clock: Clock,
  commands: NodeCallHandlers<'archive-command'>,
): Handlers {
  /** Moves the data of a temporary ("staging") volume, here the standby's, into another volume. */
  const adopter = new StagingAdopter(volumeGuard, clock);
  const mutex = new Mutex();
  /**
   * Can be repeated after an interruption. If the database's volume already has the new mark, nothing is left to do.
   * `revert` undoes an adoption that was begun but not finished.
   */
  const promote: Handlers['standby-promote'] = async (
    { volume: name, labels, clone, mark: newMark, promotion },
    context,
  ) => {
    const [databaseVolume, standbyVolume] = await Promise.all([
      volumeGuard.engine.findVolume(name),
      volumeGuard.engine.findVolume(clone),
    ]);
    const currentMark = (databaseVolume && readMark(databaseVolume).mark) ?? '';
    if (currentMark === newMark) return { setAside: await adopter.findSetAsideName(clone) };
    if (
      !standbyVolume ||
      readMark(standbyVolume).mark === undefined ||
      parseMarkEpoch(currentMark) >= parseMarkEpoch(newMark)
    )
      return { refused: true };
    // If the standby's volume already has the new mark, this is a retry, and only the adoption is left. Otherwise run
    // the promotion command in the standby's container, which the handler 'archive-command' does.
    if (readMark(standbyVolume).mark !== newMark) {
      await ensureReplaceable(volumeGuard.engine, name);
      const { code, output } = await commands['archive-command']({ ...promotion, input: '' }, context);
      if (code === REFUSED_EXIT_CODE) return { refused: true };
      if (code !== 0) throw swarmError('STANDBY_FAILED', { why: output });
      await volumeGuard.mark(clone, newMark);
    }
    await adopter.revert(standbyVolume, name);
    if (existsSync(standbyVolume.Mountpoint)) await adopter.adopt(standbyVolume, { name, labels }, context.signal);
    await volumeGuard.mark(name, newMark);
    return { setAside: await adopter.findSetAsideName(clone) };
  };
  return { 'standby-promote': (...args) => mutex.run(() => promote(...args)) };
}
