/** The fixture is a snapshot without marks, with a moved volume, a split one, and those of two replicas. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { listDoubtKinds } from '../../../model/volume/doubts.js';
import { Orchestrator } from '../../services/orchestrator/orchestrator.js';
import { Scheduler } from '../../services/scheduler/scheduler.js';
import { NO_TRAFFIC } from '../../testing/unused-dependencies.js';
import { VolumeDisks } from '../../testing/volume-disks.js';
import { VolumeStore } from '../../testing/volumes.js';
import { VolumeTracker } from './tracker.js';

const file = new URL('../../../../manager/data/volumes/testdata/before-marks.json', import.meta.url);
const { index, snapshot } = JSON.parse(readFileSync(file, 'utf8')) as { index: number; snapshot: string };

test('records from before marks: true copies get one, and no task or copy changes', async () => {
  const world = new VolumeStore();
  await world.store.restore(index, [Buffer.from(snapshot, 'base64')]);
  const disks = new VolumeDisks(world);
  for (const copy of ['h1:data', 'h2:data', 'h1:cache', 'h3:cache', 'h1:files', 'h2:files']) disks.make(copy);
  const tasks = [...world.view.tasks.values()];
  for (const Loop of [Orchestrator, VolumeTracker, Scheduler]) new Loop({ ...world.options, ...NO_TRAFFIC }).start();
  disks.start();
  await world.clock.advance(600_000);

  assert.deepEqual([...world.view.tasks.values()], tasks);
  assert.deepEqual(world.records(), [
    'cache on h3 for cache; split on h1',
    'data on h2 for db; stale on h1',
    'files@h1 on h1',
    'files@h2 on h2',
  ]);
  assert.match(world.volume().mark, /^\w{25}$/);
  assert.deepEqual([disks.get('h2:data')?.mark, disks.get('h1:data')?.mark], [world.volume().mark, '']);
  assert.deepEqual([...world.view.volumes.values()].flatMap(listDoubtKinds), ['split']);
});
