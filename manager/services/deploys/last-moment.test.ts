/** Failures that a slow leader learns of just when it ends a deploy. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Task } from '../../../proto/types.js';
import { DeployWorld, shop } from '../../testing/deploys.js';
import type { StoreChange } from '../../store/types.js';

const isSuccess = ({ kind, object }: StoreChange): boolean => kind === 'stack_revision' && object.state === 'succeeded';
const findRunning = (world: DeployWorld): Task | undefined =>
  [...world.store.view.tasks.values()].find(({ status }) => status.state === 'running');

test('a failure that is ahead of the success in the log fails the deploy, and it is rolled back', async (t) => {
  const world = await DeployWorld.start();
  const update = world.store.update.bind(world.store);
  const updateAfterFailure: typeof update = (decide, options) =>
    update((view) => {
      const changes = decide(view);
      const task = changes.some(isSuccess) ? findRunning(world) : undefined;
      if (task) {
        world.fails = () => true;
        void world.report(task, 'failed');
      }
      return changes;
    }, options);
  t.mock.method(world.store, 'update', updateAfterFailure);
  await world.deploy([shop('web', 'web:1')], { rollback_on_failure: true });
  assert.deepEqual(world.history, ['1 deployed failed', '2 rolled_back to 0 succeeded']);
});

test('a task that was replaced between two observations must prove stable again', async () => {
  const world = await DeployWorld.start();
  await world.begin([shop('web', 'web:1', { task_template: { restart_policy: { condition: 'any', delay: 0 } } })]);
  await world.until(() => findRunning(world) !== undefined, 250);
  await world.report(findRunning(world)!, 'failed');
  await world.until(() => findRunning(world) !== undefined, 0);
  await world.pass(3_000);
  assert.deepEqual(world.history, ['1 deployed converging']);
  await world.finish();
  assert.deepEqual(world.history, ['1 deployed succeeded']);
});
