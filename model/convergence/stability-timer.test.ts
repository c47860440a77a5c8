import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339, SimClock } from '../../lib/clock.js';
import { makeService, makeTask } from '../../proto/objects.js';
import type { TaskState } from '../../proto/types.js';
import { createObservedState, applyWatchEvent } from './observed.js';
import { StabilityTimer } from './stability-timer.js';

/** Takes the time since the previous step, and the state of a task then. Returns how long the state must hold. */
async function holdAfter(...steps: [ms: number, id: string, state: TaskState][]) {
  const clock = new SimClock();
  const steadiness = new StabilityTimer(clock, ['s']);
  const seen = createObservedState();
  applyWatchEvent(seen, { action: 'update', synced: { index: 1 } });
  for (const [ms, id, state] of steps) {
    await clock.advance(ms);
    applyWatchEvent(seen, {
      action: 'update',
      task: makeTask({ id, service_id: 's', desired_state: 'running', status: { state } }),
    });
    steadiness.observe(seen);
  }
  return steadiness.getRemainingMs(true);
}

test('services must stay in the requested state as long as their tasks took to start, within bounds', async () => {
  assert.equal(await holdAfter([0, 'a', 'running']), 500);
  assert.equal(await holdAfter([0, 'a', 'starting'], [200, 'a', 'running']), 500);
  assert.equal(await holdAfter([0, 'a', 'starting'], [400, 'a', 'starting'], [800, 'a', 'running']), 1200);
  assert.equal(await holdAfter([0, 'a', 'starting'], [60_000, 'a', 'running']), 2000);
});

test('a start that was not reported counts from the assignment, and a reported pull does not count', async () => {
  assert.equal(await holdAfter([0, 'a', 'assigned'], [900, 'a', 'running']), 900);
  assert.equal(
    await holdAfter([0, 'a', 'assigned'], [1000, 'a', 'preparing'], [9000, 'a', 'starting'], [700, 'a', 'running']),
    700,
  );
});

test('services must hold for longer if a task has failed during the wait, but not if it failed before', async () => {
  assert.equal(await holdAfter([0, 'a', 'running'], [100, 'a', 'failed'], [100, 'b', 'running']), 5000);
  assert.equal(await holdAfter([0, 'a', 'failed'], [100, 'b', 'running']), 500);
});

test('the time counts from the last change of a task, but not from the stop of an old one', async () => {
  assert.equal(await holdAfter([0, 'a', 'running'], [200, 'a', 'running']), 300);
  assert.equal(await holdAfter([0, 'a', 'running'], [0, 'b', 'running'], [5_000, 'a', 'shutdown']), 0);
  assert.equal(await holdAfter([0, 'a', 'running'], [5_000, 'b', 'running']), 500);
});

test("a state that is old by the managers' clock needs no wait, whatever the client's clock says", () => {
  const computeHold = (ages: { service: number; task: number }, time = formatRfc3339(1e12)): number => {
    const seen = createObservedState();
    const service = makeService({ id: 's', updated_at: formatRfc3339(1e12 - ages.service) });
    const updated_at = formatRfc3339(1e12 - ages.task);
    const task = makeTask({ id: 'a', service_id: 's', updated_at, status: { state: 'running' } });
    for (const event of [{ service }, { task }, { synced: { index: 1, time } }])
      applyWatchEvent(seen, { action: 'create', ...event });
    const timer = new StabilityTimer(new SimClock(), ['s']);
    timer.observe(seen);
    return timer.getRemainingMs(true);
  };
  assert.equal(computeHold({ service: 60_000, task: 2_000 }), 0);
  assert.equal(computeHold({ service: 60_000, task: 1_800 }), 200);
  assert.equal(computeHold({ service: 60_000, task: 600 }), 500);
  assert.equal(computeHold({ service: 0, task: 60_000 }), 500);
  assert.equal(computeHold({ service: 60_000, task: 60_000 }, ''), 500);
});
