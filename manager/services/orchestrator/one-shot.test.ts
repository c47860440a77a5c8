/** Updates of services whose tasks do their work and end. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { RestartPolicyInput } from '../../../proto/gen/swarm/v1/RestartPolicy.js';
import type { World } from '../../testing/orchestrator.js';
import { decideAll, runningOf, state, world } from '../../testing/update.js';

/** Updates to a version whose tasks exit with 0 as soon as they run. */
async function update(w: World, condition: NonNullable<RestartPolicyInput['condition']>): Promise<void> {
  await w.setService('web', { task_template: { container_spec: { image: 'v2' }, restart_policy: { condition } } });
  for (let round = 0; round < 60; round++) {
    await decideAll(w);
    await w.work();
    for (const task of w.wanted('web'))
      if (task.spec.container_spec.image === 'v2' && task.status.state === 'running') await w.report(task, 'complete');
    await w.clock.advance(500);
  }
}

for (const order of ['stop_first', 'start_first'] as const) {
  for (const condition of ['on_failure', 'none'] as const) {
    test(`${order}, restart ${condition}: exit code 0 completes the update, and each slot runs once`, async () => {
      const w = await world(2, { parallelism: 1, order });
      await update(w, condition);
      assert.equal(state(w), 'completed');
      assert.equal(runningOf(w, 'v1'), 0);
      assert.equal(w.tasks('web').filter(({ status }) => status.state === 'complete').length, 2);
    });
  }
}

test('a task that is restarted after exit code 0 has still ended too early', async () => {
  const w = await world(2, { parallelism: 1 });
  await update(w, 'any');
  assert.equal(state(w), 'paused');
});

test('without its policy on-failure, a task goes on, and is replaced when it exits with 0', async () => {
  const w = await world(1);
  const container_spec = { image: 'v2' };
  await w.setService('web', { task_template: { container_spec, restart_policy: { condition: 'on_failure' } } });
  await w.settle();
  const before = w.wanted('web');
  await w.setService('web', { task_template: { container_spec, restart_policy: null } });
  await w.settle();
  assert.deepEqual(w.wanted('web'), before);
  for (const task of before) await w.report(task, 'complete');
  await w.settle();
  assert.deepEqual(
    w.wanted('web').map(({ status, spec }) => [status.state, spec.restart_policy]),
    [['running', null]],
  );
});
