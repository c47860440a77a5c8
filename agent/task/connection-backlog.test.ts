import assert from 'node:assert/strict';
import test from 'node:test';
import { limits } from '../../lib/limits.js';
import type { TaskInput } from '../../proto/gen/swarm/v1/Task.js';
import { assignedTask } from '../testing/agent.js';
import { setUp } from '../testing/task.js';

const unaccepted = (...keys: string[]) => keys.map((key) => ({ key, isAccepted: false }));
const unread = (...keys: string[]) => keys.map((key) => ({ key, isAccepted: true }));

/** Runs a task with two queued connections. */
async function startBusyTask(input: TaskInput = {}) {
  const { clock, engine, checks, run } = setUp();
  const runner = run(input);
  await clock.advance(0);
  checks.queued = [...unaccepted('a'), ...unread('b')];
  const orderStop = () => runner.update(assignedTask('t1', { ...input, desired_state: 'shutdown' }));
  const isStoppedAfter = async (ms: number) => {
    await clock.advance(ms);
    return engine.calls.includes('stop');
  };
  return { engine, checks, runner, orderStop, isStoppedAfter };
}

test('backlog: a task stops when it has read its queue, although accepted connections stay busy', async () => {
  const { checks, orderStop, isStoppedAfter } = await startBusyTask();
  orderStop();
  for (const queued of [unread('a', 'b'), unread('b'), unaccepted('c'), unread('c')]) {
    checks.queued = queued;
    assert.equal(await isStoppedAfter(2000), false);
  }
  checks.queued = unread('a', 'b');
  assert.equal(await isStoppedAfter(100), true);
});

test('backlog: a task whose queue never empties stops after the time limit', async () => {
  const { checks, orderStop, isStoppedAfter } = await startBusyTask();
  orderStop();
  for (let elapsed = 1000; elapsed <= limits.backlog_wait_ms_max; elapsed += 1000) {
    checks.queued = unaccepted(String(elapsed));
    assert.equal(await isStoppedAfter(1000), elapsed === limits.backlog_wait_ms_max);
  }
});

test('backlog: a task that is removed, as by scaling down, waits too', async () => {
  const { checks, runner, isStoppedAfter } = await startBusyTask();
  void runner.remove();
  assert.equal(await isStoppedAfter(2000), false);
  checks.queued = [];
  assert.equal(await isStoppedAfter(100), true);
});

for (const [grace, timeout] of [
  [undefined, limits.backlog_stall_ms],
  [600e9, limits.backlog_stall_ms],
  [2e9, 2000],
] as const) {
  test(`backlog: a task that reads nothing stops after ${timeout} ms, with a grace period of ${grace} ns`, async () => {
    const { orderStop, isStoppedAfter } = await startBusyTask(grace ? { stop_grace_period: grace } : {});
    orderStop();
    assert.equal(await isStoppedAfter(timeout - 100), false);
    assert.equal(await isStoppedAfter(100), true);
  });
}

test('backlog: the sockets of the host do not delay a task in its network', async () => {
  const spec = { container_spec: { image: 'app' }, networks: [{ target: 'host' }] };
  const { orderStop, isStoppedAfter } = await startBusyTask({ spec });
  orderStop();
  assert.equal(await isStoppedAfter(0), true);
});

test('backlog: a task that is too busy for its health check reads its queue too', async () => {
  const { engine, checks, runner, isStoppedAfter } = await startBusyTask();
  engine.setHealth(engine.ofTask('t1').id, 'unhealthy');
  runner.refresh();
  assert.equal(await isStoppedAfter(2000), false);
  checks.queued = [];
  assert.equal(await isStoppedAfter(100), true);
});
