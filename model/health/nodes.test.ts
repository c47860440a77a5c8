import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { storeWith } from '../../manager/testing/store.js';
import { makeNode, makeVolume } from '../../proto/objects.js';
import type { ManagerStatus } from '../../proto/types.js';
import { adviseOnNodeLoss } from './nodes.js';
import { NO_SAMPLES } from './problem.js';
import { computeAlertTimes } from './times.js';

/** h1 is a manager that is down, and has a volume with `x-on-loss: restore`. */
async function advise(reachability: ManagerStatus['reachability'], host_reachable: boolean): Promise<string> {
  const status = { state: 'down', addr: '192.0.2.1', host_reachable } as const;
  const node = makeNode({ id: 'h1', status, manager_status: { reachability } });
  const volume = makeVolume({ id: 'db', node_id: 'h1', in_use: true, has_data: true, policy: { on_loss: 'restore' } });
  const { view } = await storeWith(new SimClock(), [
    { action: 'create', kind: 'node', object: node },
    { action: 'create', kind: 'volume', object: volume },
  ]);
  const context = { view, now: 0, times: computeAlertTimes(undefined), samples: NO_SAMPLES };
  return adviseOnNodeLoss([node], { before: [], after: [] }, context);
}

test('node loss: the removal of a manager is not advised while raft reaches it', async () => {
  assert.match(await advise('reachable', true), /^Check swarmd and the engine.* while 192\.0\.2\.1 answers$/);
  assert.match(await advise('reachable', false), /^Check swarmd and the engine.* has stopped$/);
});

test('node loss: a manager that raft does not reach may be gone, even if its address answers', async () => {
  assert.match(await advise('unreachable', true), /another machine has its address, use "swarm node rm --force h1"$/);
  assert.match(await advise('unreachable', false), /gone for good, use "swarm node rm --force h1"/);
});
