/** Each forecast is compared with what the leader's loops then do. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../../../lib/clock.js';
import { runToCompletion } from '../../../lib/slices.js';
import { bytesOf } from '../../testing/store.js';
import { VolumeCluster } from '../../testing/volume-cluster.js';
import { previewDrain } from './drain-preview.js';

function forecastDrain(c: VolumeCluster, id: string): string[] {
  const before = bytesOf(c.store);
  const { tasks } = runToCompletion(previewDrain(c.view, c.view.nodes.get(id)!, c.clock.now()));
  assert.deepEqual(bytesOf(c.store), before, 'nothing is changed');
  return tasks.map(({ fate, to_node, reason }) => `${fate} ${to_node}${reason}`);
}

test('forecast: a drain moves the tasks that fit elsewhere, and says why the others stay', async () => {
  const c = await VolumeCluster.start();
  await c.deploy('web', { mounts: [], cpus: 1, mode: { replicated: { replicas: 5 } } });
  const predicted = forecastDrain(c, 'h1');
  await c.setSpec('h1', { availability: 'drain' });
  for (let step = 0; step < 3; step++) await c.settle(MINUTE);
  assert.match(c.task('web').status.err, /^no suitable node/);
  assert.deepEqual(predicted, ['moves h3', `no_place ${c.task('web').status.err}`]);
  assert.equal(c.shown('web').match(/running on h3/g)?.length, 2);
});

test('forecast: a drain that is under way counts the successor that it already has', async () => {
  const c = await VolumeCluster.start();
  await c.deploy('web', { mounts: [], cpus: 2, constraints: ['node.hostname!=h3'] });
  c.starts = () => false;
  await c.setSpec('h1', { availability: 'drain' });
  assert.equal(c.shown('web'), 'running on h1, starting on h2');
  assert.deepEqual(forecastDrain(c, 'h1'), ['moves h2']);
});
