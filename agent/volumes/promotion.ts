/**
 * Promotes a PostgreSQL standby on this node, and makes its volume (the "clone") the authoritative copy of the
 * database's volume (model/volume/calls/standby.ts). A volume's "mark" is an id that identifies the authoritative copy,
 * and contains an epoch that rises with each new primary.
 */
import { existsSync } from 'node:fs';
import type { Clock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { Mutex } from '../../lib/mutex.js';
import { REFUSED } from '../../model/volume/calls/standby.js';
import { epochOf } from '../../model/volume/marks.js';
import type { CallHandlers } from '../server/calls.js';
import { Adoption, replaceable } from './adoption.js';
import { readMark } from './marks.js';
import type { VolumeWork } from './work.js';

type Handlers = CallHandlers<'standby-promote'>;

export function promotionCalls(work: VolumeWork, clock: Clock, commands: CallHandlers<'archive-command'>): Handlers {
  const adoption = new Adoption(work, clock);
  const mutex = new Mutex();
  const promote: Handlers['standby-promote'] = async ({ volume: name, labels, clone, mark, promotion }, context) => {
    const [old, source] = await Promise.all([work.engine.named(name), work.engine.named(clone)]);
    const present = (old && readMark(old).mark) ?? '';
    if (present === mark) return { setAside: await adoption.setAsideFor(clone) };
    if (!source || readMark(source).mark === undefined || epochOf(present) >= epochOf(mark)) return { refused: true };
    // If the clone already has the new mark, this is a retry, and only the renames are left.
    if (readMark(source).mark !== mark) {
      await replaceable(work.engine, name);
      const { code, output } = await commands['archive-command']({ ...promotion, input: '' }, context);
      if (code === REFUSED) return { refused: true };
      if (code !== 0) throw swarmError('STANDBY_FAILED', { why: output });
      await work.mark(clone, mark);
    }
    await adoption.revert(source, name);
    if (existsSync(source.Mountpoint)) await adoption.adopt(source, { name, labels }, context.signal);
    await work.mark(name, mark);
    return { setAside: await adoption.setAsideFor(clone) };
  };
  return { 'standby-promote': (...call) => mutex.run(() => promote(...call)) };
}
