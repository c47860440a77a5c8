/** Quick checks, from a task's runner to its container, in virtual time. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { TaskInput } from '../../proto/gen/swarm/v1/Task.js';
import { setUp } from '../testing/task.js';

const FAILED = { summary: 'its command ended with 1', output: '' };
const CHECK = { command: ['check'], timeout: 30e9, startPeriod: 0, startInterval: 0 };

function quickWorld() {
  const world = setUp({ app: { hasHealthcheck: true } });
  const { clock, engine, statuses } = world;
  const start = async (id = 't1', more: TaskInput = {}, wait = 1_000) => {
    const runner = world.run({ id, quick_checks: 'from_start', ...more });
    await clock.advance(0);
    const container = Object.assign(engine.ofTask(id), { check: CHECK });
    const look = (): Promise<void> => {
      runner.refresh();
      return clock.advance(0);
    };
    await look();
    await clock.advance(wait);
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
  assert.equal(checks.asked.length, 6);
  assert.equal(status().state, 'starting');
  engine.setHealth(container.id, 'healthy');
  await look();
  assert.deepEqual([status().state, status().unconfirmed, status().head_start], ['running', false, 0]);
});

test('quick checks: none runs until a second after the program listens for other containers', async () => {
  const { clock, checks, start, status } = quickWorld();
  checks.listeners = () => [{ host: '127.0.0.1', port: 27017 }];
  await start('t1', {}, 20_000);
  checks.listeners = () => [{ host: '0.0.0.0', port: 27017 }];
  await clock.advance(999);
  assert.deepEqual([checks.asked.length, status().state], [0, 'starting']);
  await clock.advance(2_001);
  assert.deepEqual([checks.asked.length, status().state], [1, 'running']);
});

test('quick checks: they leave most of a limit of ten calls a minute to the engine', async () => {
  const { checks, start, status } = quickWorld();
  checks.answer = () => (checks.asked.length > 10 ? FAILED : 'passed');
  await start('t1', {}, 60_000);
  assert.deepEqual([checks.asked.length, status().not_ready, status().passed_quick_checks], [2, false, true]);
});

test('quick checks: one that fails or hangs spoils the evidence, and withdraws no task', async () => {
  for (const answer of [FAILED, 'hangs'] as const) {
    const { clock, checks, start, status } = quickWorld();
    await start();
    const before = status();
    checks.answer = () => answer;
    await clock.advance(60_000);
    assert.deepEqual([checks.asked.length, before.state, status()], [2, 'running', before]);
  }
});

test('quick checks: a restart of the daemon keeps the head start', async () => {
  const { clock, engine, checks, run, start, status } = quickWorld();
  const { runner, container } = await start();
  await runner.halt();
  const next = run({ quick_checks: 'from_start', status: status() }, true, container.id);
  await clock.advance(9_000);
  engine.setHealth(container.id, 'healthy');
  next.refresh();
  await clock.advance(0);
  assert.deepEqual([checks.asked.length, status().state, status().head_start], [1, 'running', 9e9]);
});

test('quick checks: none runs at the start unless the leader asks, or if the sockets are the host’s', async () => {
  const inHost = { spec: { container_spec: { image: 'app' }, networks: [{ target: 'host' }] } };
  for (const more of [{ quick_checks: 'never' }, { quick_checks: 'after_trial' }, inHost] satisfies TaskInput[]) {
    const { checks, start, status } = quickWorld();
    await start('t1', more, 60_000);
    assert.deepEqual([checks.asked.length, status().state], [0, 'starting']);
  }
});

test('quick checks: of 100 tasks, two are checked at once, and a waiting one can be removed', async () => {
  const { clock, checks, start } = quickWorld();
  checks.answer = () => 'hangs';
  for (let n = 1; n < 100; n++) await start(`t${n}`, {}, 0);
  const { runner } = await start('t100');
  assert.equal(checks.asked.length, 2);
  await Promise.all([runner.remove(), clock.advance(0)]);
});
