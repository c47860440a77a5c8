/** Where a task goes whose volume starts with the files of a project. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { VolumeCluster } from '../../testing/volume-cluster.js';

async function start(): Promise<VolumeCluster> {
  const c = await VolumeCluster.start();
  for (const node of [...c.view.nodes.values()]) {
    const description = { ...node.description!, feature_level: FEATURE_LEVEL };
    await c.change({ action: 'update', kind: 'node', object: { ...node, description } });
  }
  await c.deploy('app', { isSeeded: true });
  assert.equal(c.shown('app'), 'running on h1');
  return c;
}

async function assertWaitsForH1(c: VolumeCluster): Promise<void> {
  await c.setDown('h1');
  await c.settle(600_000);
  assert.doesNotMatch(c.shown('app'), /on h[23]/);
  await c.setUp('h1');
  await c.settle(60_000);
}

test('a task that has not written to its project files survives the loss of its node', async () => {
  const c = await start();
  await c.setDown('h1');
  await c.settle(60_000);
  assert.match(c.shown('app'), /^running on h[23]$/);
});

test('a task that has written to its project files waits for its node', async () => {
  const c = await start();
  const task = c.task('app');
  const status = { ...task.status, written_volumes: ['data'] };
  await c.change({ action: 'update', kind: 'task', object: { ...task, status } });
  await assertWaitsForH1(c);
  assert.equal(c.shown('app'), 'running on h1');
});

test('after a restore of the managers, a task waits for a node that may have writes to its project files', async () => {
  const c = await start();
  await c.change({ action: 'update', kind: 'cluster', object: { ...c.view.cluster()!, unsurveyed_nodes: ['h1'] } });
  await assertWaitsForH1(c);
  assert.match(c.shown('app'), /^running on h\d$/);
});
