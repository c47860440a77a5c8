import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { makeNode } from '../../../proto/objects.js';
import { emptyTables } from '../../store/kinds.js';
import { Absences } from './absences.js';

/** Returns the seconds after which a node that has lost its manager is down. */
async function downAfter(nodes: number, delay: number): Promise<number> {
  const [clock, view] = [new SimClock(0), emptyTables()];
  for (let i = 0; i < nodes; i++) view.of('node').put(makeNode({ id: `n${i}` }));
  let downAt = NaN;
  const absences = new Absences({
    view,
    clock,
    log: silentLog,
    delay: () => delay,
    sessions: () => ({ open: nodes - 1, late: 0 }),
    onSearchOver: () => undefined,
    onUnreachable: () => undefined,
    onDown: () => (downAt = clock.monotonic()),
  });
  absences.lostManager('n0', 'none', 0);
  await clock.advance(120_000);
  return Math.round(downAt / 1000);
}

test('absences: a node gets time to wait in line, but only at the late managers of a large cluster', async () => {
  assert.deepEqual(
    [await downAfter(1_000, 0), await downAfter(1_000, 2_000), await downAfter(10, 2_000)],
    [24, 72, 15],
  );
});
