import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { MINUTE, SECOND, SimClock } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { makeCluster, makeNode, makeTask } from '../../../proto/objects.js';
import type { TaskState } from '../../../proto/types.js';
import type { StoreChange } from '../../store/types.js';
import { newTask, web } from '../../testing/dispatcher.js';
import { storeWith } from '../../testing/store.js';
import { WorkerCopyLoop } from './worker-copy-loop.js';

test('worker copies: decisions and the end of a task are sent at once, and its progress later', async (t) => {
  const clock = new SimClock();
  const store = await storeWith(clock, [
    { action: 'create', kind: 'cluster', object: makeCluster({ id: 'c', recovery_key: Buffer.alloc(32, 1) }) },
    { action: 'create', kind: 'node', object: makeNode({ id: 'm', manager_status: { addr: 'm:2377' } }) },
  ]);
  const createCopy = t.mock.fn(() => Promise.resolve([Buffer.from('sealed')]));
  const loop = new WorkerCopyLoop({
    ...{ store, clock, createCopy, log: silentLog, random: new SeededRandom(1), onFatal: assert.ifError },
    callNode: () => Promise.resolve({ names: [] }),
    filesets: { openPacked: () => assert.fail('there is no fileset') },
  });
  loop.start();
  t.after(() => loop.stop());
  const countCopies = async (changes: StoreChange[], wait = 2 * SECOND): Promise<number> => {
    createCopy.mock.resetCalls();
    await store.update(() => changes);
    await clock.advance(wait);
    return createCopy.mock.callCount();
  };
  const advance = (state: TaskState): StoreChange[] => [
    {
      action: 'update',
      kind: 'task',
      object: makeTask({ ...must(store.view.tasks.get('t'), 't'), status: { state } }),
    },
  ];
  const worker = makeNode({ id: 'w', status: { state: 'ready' }, description: { feature_level: FEATURE_LEVEL } });

  assert.equal(await countCopies([{ action: 'create', kind: 'node', object: worker }]), 1);
  assert.equal(await countCopies([web]), 1);
  assert.equal(await countCopies([newTask('t', 'w', 'pending')]), 1);
  assert.equal(await countCopies(advance('assigned')), 1);
  for (const state of ['preparing', 'starting', 'running'] as const) assert.equal(await countCopies(advance(state)), 0);
  assert.equal(await countCopies([], MINUTE), 1);
  assert.equal(await countCopies(advance('complete')), 1);
});
