import assert from 'node:assert/strict';
import test from 'node:test';
import { makeNode } from '../../../proto/objects.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';

test('node reboot: --all=false is the same as no --all', async (t) => {
  const fake = await FakeSwarm.start({ GetUnlockKey: () => ({}) });
  t.after(() => fake.stop());
  fake.nodes.set('n2', makeNode({ id: 'n2', status: { state: 'down' }, description: { hostname: 'host-2' } }));
  const plain = await fake.swarm(['node', 'reboot', '--dry-run', 'n2']);
  assert.doesNotMatch(plain.err, /not found|no node/, 'it gets past the selection of nodes');
  assert.deepEqual(await fake.swarm(['node', 'reboot', '--dry-run', '--all=false', 'n2']), plain);
});
