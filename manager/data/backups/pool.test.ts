import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE, SimClock } from '../../../lib/clock.js';
import { makeBackupTarget } from '../../../proto/objects.js';
import { withResticPool } from './pool.js';
import { NEVER } from './testing/backup-world.js';
import { FakeNodes } from './testing/fake-nodes.js';

for (const status of ['fulfilled', 'rejected'])
  test(`work that is ${status} closes its pool on the nodes that know pools, and outlasts one that is silent`, async () => {
    const clock = new SimClock();
    const nodes = new FakeNodes(clock);
    nodes.more['target-list'] = ({ pool }, node) => ({
      repositories: [],
      ...(pool && node === 'new' && { pooled: true }),
    });
    nodes.before = (name) => (name === 'backup-close-pool' ? 60 * MINUTE : undefined);
    const ended = Promise.allSettled([
      withResticPool({ callNode: nodes.call, clock }, 'p', async ({ callNode }) => {
        for (const node of ['old', 'new', 'new'])
          await callNode(node, 'target-list', { target: makeBackupTarget({}).spec }, { signal: NEVER });
        if (status === 'rejected') throw new Error('the target is full');
      }),
    ]);
    await clock.advance(MINUTE);
    assert.equal((await ended)[0].status, status);
    assert.deepEqual(nodes.calls.slice(3), [{ name: 'backup-close-pool', node: 'new', request: { pool: 'p' } }]);
  });
