import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import test, { type TestContext } from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { REFUSED_EXIT_CODE } from '../../model/volume/calls/standby.js';
import { withEpoch } from '../../model/volume/marks.js';
import { FakeEngine } from '../testing/volume-engine.js';
import { withoutSync } from '../testing/volume-files.js';
import { createPromotionHandlers } from './promotion.js';

withoutSync(process.env);

const context = {
  signal: new AbortController().signal,
  progress: () => undefined,
  upload: Readable.from([]),
  download: () => Promise.resolve(),
};

/** A node that was the primary before, and now has the standby. */
function standbyNode(t: TestContext) {
  const engine = new FakeEngine(t);
  engine.make('db', { table: 'old' });
  engine.make('clone', { table: 'new' });
  const promote = (epoch: number, code = 0, clone = 'clone') => {
    const calls = createPromotionHandlers(engine.newSwarmd().volumeGuard, new SimClock(), {
      'archive-command': () => Promise.resolve({ code, output: '' }),
    });
    const promotion = { containerId: 'c', command: [] };
    return calls['standby-promote'](
      { volume: 'db', labels: {}, clone, mark: withEpoch(clone, epoch), promotion },
      context,
    );
  };
  return { engine, promote };
}

test('promotion: it can be repeated after a failure at any step, and names the volume with the old data', async (t) => {
  for (let after = 0, isWhole = false; !isWhole; after++) {
    const { engine, promote } = standbyNode(t);
    engine.failure.after = after;
    const [first] = await Promise.allSettled([promote(1)]);
    isWhole = first.status === 'fulfilled';
    engine.failure.after = Infinity;
    const result = await promote(1);
    assert.ok('setAside' in result);
    const found = [engine.content('db'), engine.content(result.setAside)];
    assert.deepEqual(found, [['table: new'], ['table: old']], `after ${after} requests`);
  }
});

test('promotion: another clone than the recorded one is refused', async (t) => {
  const { engine, promote } = standbyNode(t);
  assert.deepEqual([await promote(1, REFUSED_EXIT_CODE), engine.content('db')], [{ refused: true }, ['table: old']]);
});

test('promotion: a delayed call does not replace a later primary', async (t) => {
  const { engine, promote } = standbyNode(t);
  engine.make('former', { table: 'behind' });
  await promote(3);
  assert.deepEqual([await promote(1, 0, 'former'), engine.content('db')], [{ refused: true }, ['table: new']]);
});
