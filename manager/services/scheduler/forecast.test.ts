/** Each forecast is compared with what the leader's loops then do. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { runToCompletion } from '../../../lib/slices.js';
import { makeService } from '../../../proto/objects.js';
import { createStoreDraft } from '../../store/draft.js';
import { bytesOf } from '../../testing/store.js';
import { specOf, VolumeCluster } from '../../testing/volume-cluster.js';
import { previewDrain } from './drain-preview.js';
import { Forecast } from './forecast.js';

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

test('forecast: it can pause after each transaction, also in the start and the update of a large service', async () => {
  const c = await VolumeCluster.start();
  const forecast = runToCompletion(Forecast.load(createStoreDraft(c.view), c.clock.now()));
  const countTasks = (): number => forecast.draft.tasks.byService('web').length;
  for (const index of [1, 2]) {
    const spec = specOf('web', { mounts: [], image: `app:${index}`, mode: { replicated: { replicas: 500 } } });
    forecast.putService(makeService({ id: 'web', spec, spec_version: { index } }));
    const counts = [countTasks(), ...forecast.reconcile().map(countTasks)];
    const largestStep = Math.max(...counts.slice(1).map((count, step) => count - counts[step]!));
    assert.deepEqual([countTasks(), largestStep], [500 * index, limits.transaction_changes_max]);
    runToCompletion(forecast.settle());
  }
});
