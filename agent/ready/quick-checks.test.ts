/** Quick checks, from a task's runner to its container, in virtual time. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { TaskInput } from '../../proto/gen/swarm/v1/Task.js';
import { setUp } from '../testing/task.js';

const FAILED = { how: 'its command ended with 1', said: '' };
const CHECK = { command: ['check'], timeout: 30e9, startPeriod: 0, startInterval: 0 };

function quickWorld(check = CHECK) {
  const world = setUp({ app: { hasHealthcheck: true } });
  const { clock, engine, statuses } = world;
  const start = async (id = 't1', more: TaskInput = {}) => {
    const runner = world.run({ id, quick_checks: true, ...more });
    await clock.advance(0);
    const container = Object.assign(engine.ofTask(id), { check });
    const look = (): Promise<void> => {
      runner.look();
      return clock.advance(0);
    };
    await look();
    return { runner, container, look };
  };
  return { ...world, start, status: () => statuses.last('t1') ?? assert.fail('no status') };
}

test('quick checks: a task runs at its first success, and the checks end with the engine’s', async () => {
  const { clock, engine, checks, start, status } = quickWorld();
  const { container, look } = await start();
  assert.deepEqual([status().state, status().unconfirmed], ['running', true]);
  await clock.advance(4_999);
  assert.equal(status().passed_quick_checks, false);
  await clock.advance(2_001);
  engine.setHealth(container.id, 'healthy');
  await look();
  assert.deepEqual([status().passed_quick_checks, status().unconfirmed, status().head_start], [true, false, 7e9]);
  const asked = checks.asked.length;
  await clock.advance(600_000);
  assert.equal(checks.asked.length, asked);
});

test('quick checks: failures are bounded, and fail no task', async () => {
  const { clock, engine, checks, start, status } = quickWorld();
  checks.answer = () => FAILED;
  const { container, look } = await start();
  await clock.advance(3_600_000);
  assert.ok(checks.asked.length > 10 && checks.asked.length < 70, `${checks.asked.length} checks`);
  assert.equal(status().state, 'starting');
  engine.setHealth(container.id, 'healthy');
  await look();
  assert.deepEqual([status().state, status().unconfirmed, status().head_start], ['running', false, 0]);
});

test('quick checks: one failure takes an unconfirmed task out for a moment, and spoils the evidence', async () => {
  const { clock, checks, start, status } = quickWorld();
  await start();
  checks.answer = () => FAILED;
  await clock.advance(500);
  assert.equal(status().not_ready, true);
  checks.answer = () => 'passed';
  await clock.advance(10_000);
  assert.deepEqual([status().state, status().not_ready, status().passed_quick_checks], ['running', false, false]);
});

test('quick checks: a restart of the daemon does not bring a failing task back', async () => {
  const { clock, checks, run, start, status } = quickWorld();
  const { runner, container } = await start();
  checks.answer = () => FAILED;
  await clock.advance(500);
  await runner.halt();
  run({ quick_checks: true, status: status() }, true, container.id);
  await clock.advance(5_000);
  assert.deepEqual([status().not_ready, status().unconfirmed], [true, true]);
});

test('quick checks: none runs unless the leader asks, or before the first success with a start interval', async () => {
  for (const [quick_checks, startInterval] of [
    [false, 0],
    [true, 2e9],
  ] as const) {
    const { clock, checks, start, status } = quickWorld({ ...CHECK, startInterval });
    await start('t1', { quick_checks });
    await clock.advance(60_000);
    assert.deepEqual([checks.asked.length, status().state], [0, 'starting']);
  }
});

test('quick checks: of 100 tasks, two are checked at once, and a waiting one can be removed', async () => {
  const { clock, checks, start } = quickWorld();
  checks.answer = () => 'hangs';
  for (let n = 1; n < 100; n++) await start(`t${n}`);
  const { runner } = await start('t100');
  assert.equal(checks.asked.length, 2);
  await Promise.all([runner.remove(), clock.advance(0)]);
});

test('quick checks: after its trial, a task keeps its traffic through one failure, and returns after many', async () => {
  const { clock, checks, start, status } = quickWorld();
  await start();
  await clock.advance(20_000);
  let answers = 0;
  checks.answer = () => (answers++ === 0 ? FAILED : 'passed');
  for (let step = 0; step < 50; step++) await clock.advance(100).then(() => assert.equal(status().not_ready, false));
  assert.ok(answers > 1);
  checks.answer = () => FAILED;
  await clock.advance(400_000);
  assert.equal(status().not_ready, true);
  checks.answer = () => 'passed';
  await clock.advance(60_000);
  assert.equal(status().not_ready, false);
});

test('quick checks: a slow one takes the traffic away, but may run until its timeout', async () => {
  const { clock, checks, start, status } = quickWorld();
  await start();
  checks.answer = () => 'hangs';
  await clock.advance(29_000);
  assert.deepEqual([status().not_ready, checks.asked.length], [true, 2]);
});
