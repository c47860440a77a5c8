import assert from 'node:assert/strict';
import test from 'node:test';
import { limits } from '../../../lib/limits.js';
import { HistoryWorld, image } from '../../testing/history.js';

test('a service without a history gets its present version as the first revision', async (t) => {
  const w = await HistoryWorld.with(t, {});
  await w.live(image('v2'));
  await w.recorder.stop();
  await w.write(...w.history.map((object) => ({ action: 'remove', kind: 'service_revision', object }) as const));
  w.recorder.start();
  await w.run(2);
  assert.deepEqual(w.outcomes, ['v2 well']);
  assert.deepEqual([w.history[0]?.cause, w.history[0]?.spec_version], ['found', w.web.spec_version]);
});

test('old revisions are removed, except the last good one', async (t) => {
  const w = await HistoryWorld.with(t, {});
  await w.live(image('v2'));
  for (let i = 0; i < limits.revisions_kept + 2; i++) await w.change(image(`bad${i}`));
  await w.run(2);
  assert.deepEqual(
    w.history.map(({ number }) => number),
    [2, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14],
  );
});

test('a new leader judges what the last one has left, and removes the history of a removed service', async (t) => {
  const w = await HistoryWorld.with(t, {});
  await w.recorder.stop();
  await w.live(image('v2'));
  assert.deepEqual(w.outcomes, ['v1 well', 'v2 untried']);
  w.recorder.start();
  await w.run(2);
  assert.deepEqual(w.outcomes, ['v1 well', 'v2 well']);
  await w.recorder.stop();
  await w.api.remove({ ref: 'web' });
  w.recorder.start();
  await w.run(2);
  assert.equal(w.store.view.serviceRevisions.size, 0);
});
