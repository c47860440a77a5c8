import assert from 'node:assert/strict';
import test from 'node:test';
import { nextTurn } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { SlowClock } from '../../../lib/testing/slow-clock.js';
import { makeNode, makeService, makeTask } from '../../../proto/objects.js';
import type { StoreChange } from '../../store/types.js';
import { storeWith } from '../../testing/store.js';
import { Scheduler } from './scheduler.js';

/** More than all steps of the scheduler in this test. */
const TURNS = 120;

const web: StoreChange = {
  action: 'create',
  kind: 'service',
  object: makeService({ id: 'web', spec: { name: 'web' } }),
};
const node = (id: string): StoreChange => {
  const description = { resources: { nano_cpus: 3e9 } };
  return { action: 'create', kind: 'node', object: makeNode({ id, status: { state: 'ready' }, description }) };
};
const task = (slot: number): StoreChange => {
  const spec = { resources: { reservations: { nano_cpus: 1e9 } } };
  const wanted = { id: `t${slot}`, service_id: 'web', slot, spec, spec_version: { index: 1 } };
  const object = makeTask({ ...wanted, desired_state: 'running', status: { state: 'pending' } });
  return { action: 'create', kind: 'task', object };
};

test('scheduler: whenever the cluster changes between two slices, all room is used, and none twice', async () => {
  let unplacedAtChange = 0;
  for (let changeAt = 0; changeAt < 100; changeAt++) {
    const clock = new SlowClock();
    const store = await storeWith(clock, [web, node('n1'), node('n2'), ...[1, 2, 3, 4, 5].map(task)]);
    const on = (id: string): number => [...store.view.tasks.byNode(id)].length;
    const onFatal = (error: unknown): void => assert.ifError(error);
    const scheduler = new Scheduler({ store, clock, random: new SeededRandom(1), log: silentLog, onFatal });
    scheduler.start();
    for (let turn = 0; turn < changeAt; turn++) await nextTurn();
    if (on('n1') + on('n2') === 0) unplacedAtChange++;
    await store.update(({ tasks }) => [
      { action: 'remove', kind: 'task', object: tasks.get('t1')! },
      node('n3'),
      ...[6, 7, 8, 9, 10, 11].map(task),
    ]);
    for (let turn = 0; turn < TURNS; turn++) await nextTurn();
    assert.deepEqual(['n1', 'n2', 'n3'].map(on), [3, 3, 3], `changed at turn ${changeAt}`);
    await scheduler.stop();
  }
  assert.ok(unplacedAtChange > 40 && unplacedAtChange < 100, 'the changes came both within and after the first pass');
});
