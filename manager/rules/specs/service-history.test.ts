import assert from 'node:assert/strict';
import test from 'node:test';
import { limits } from '../../../lib/limits.js';
import { assertEvery } from '../../../lib/testing/every.js';
import { HistoryWorld, image, imageOf, replicas } from '../../testing/history.js';

test('each new version gets a revision with its cause and author, in the same commit', async (t) => {
  const w = await HistoryWorld.with(t, { update_config: { failure_action: 'rollback' } });
  await w.change(image('v2'));
  assert.deepEqual([w.history[1]?.spec, w.history[1]?.spec_version], [w.web.spec, w.web.spec_version]);
  await w.run();
  await w.live(image('bad3'));
  assert.deepEqual(
    w.history.map(({ spec, cause, author, restores, outcome }) => [imageOf(spec), cause, author, restores, outcome]),
    [
      ['v1', 'created', 'ann', 0, 'well'],
      ['v2', 'updated', 'bob', 0, 'well'],
      ['bad3', 'updated', 'bob', 0, 'failed'],
      ['v2', 'rolled_back', '', 2, 'well'],
    ],
  );
});

test('scaling, a new login and a forced restart make no revision', async (t) => {
  const w = await HistoryWorld.with(t, {});
  const forced = { task_template: { ...image('v1').task_template, force_update: 1 } };
  await w.live(replicas(0), replicas(3), image('v1', 'login'), forced);
  assert.deepEqual(w.outcomes, ['v1 well']);
});

test('a service of the largest size can be updated and rolled back', async (t) => {
  const env = Array.from({ length: 10 }, (_, i) => `V${i}=${'x'.repeat(limits.service_spec_bytes_max / 10 - 100)}`);
  const large = (name: string) => ({ task_template: { container_spec: { image: name, env } } });
  const w = await HistoryWorld.with(t, {
    ...large('v1'),
    ...replicas(0),
    update_config: { failure_action: 'rollback' },
  });
  await w.change({ ...large('bad2'), ...replicas(1) });
  await w.run(3);
  assert.deepEqual(w.outcomes, ['v1 untried', 'bad2 failed', 'v1 untried']);
  assertEvery(w.history, ({ spec }) => spec.task_template.container_spec.env.length === env.length);
});
