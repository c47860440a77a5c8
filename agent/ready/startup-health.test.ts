/** A task that starts slowly, from its runner to its container, in virtual time. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { HealthConfigInput } from '../../proto/gen/swarm/v1/HealthConfig.js';
import type { HostPort } from '../../proto/rpc/address.js';
import type { ContainerHealth } from '../engine/engine.js';
import { setUp } from '../testing/task.js';

const FAILED = { summary: 'its command ended with 1', output: '' };
const ENGINE_20 = { command: ['test', '-f', '/up'], timeout: 30e9, startPeriod: 60e9, startInterval: 0 };

async function starting(
  extra_start_time: number,
  healthcheck: HealthConfigInput = {},
  check = ENGINE_20,
  listeners: HostPort[] = [],
) {
  const world = setUp({ app: { hasHealthcheck: true } });
  const { clock, engine, statuses, checks } = world;
  checks.answer = () => FAILED;
  checks.listeners = () => listeners;
  const runner = world.run({ extra_start_time, spec: { container_spec: { image: 'app', healthcheck } } });
  await clock.advance(0);
  const container = engine.ofTask('t1');
  container.check = check;
  const engineSays = async (health: ContainerHealth): Promise<void> => {
    engine.setHealth(container.id, health);
    runner.refresh();
    await clock.advance(0);
  };
  await engineSays('starting');
  return { ...world, container, engineSays, status: () => statuses.last('t1') ?? assert.fail('no status') };
}

test('first health: without extra time, a task is stopped at once, and its error names start_period', async () => {
  const { container, engineSays, status } = await starting(0);
  await engineSays('unhealthy');
  assert.equal(container.state, 'exited');
  assert.match(status().err, /unhealthy container\. It was never healthy\. .* set start_period/);
});

test('first health: a task may become healthy in its extra time, which then protects it no more', async () => {
  const { clock, container, engineSays, status } = await starting(30e9);
  await engineSays('unhealthy');
  await clock.advance(10_000);
  assert.deepEqual([container.state, status().state], ['running', 'starting']);
  await engineSays('healthy');
  assert.deepEqual([status().state, status().start_overrun], ['running', 10e9]);
  await engineSays('unhealthy');
  assert.deepEqual([container.state, status().start_overrun], ['exited', 10e9]);
  assert.doesNotMatch(status().err, /start_period/);
});

test('first health: a task is stopped at the end of its extra time', async () => {
  const { clock, container, engineSays, status } = await starting(30e9);
  await engineSays('unhealthy');
  await clock.advance(29_999);
  assert.equal(container.state, 'running');
  await clock.advance(1);
  assert.deepEqual([container.state, status().reason_code], ['exited', 'unhealthy']);
});

test('first health: on an engine without a start interval, the node checks at that interval until a success', async () => {
  const { clock, checks, engineSays, status } = await starting(0, { start_interval: 2e9 });
  await clock.advance(10_000);
  assert.deepEqual([checks.asked.length, status().state], [5, 'starting']);
  assert.deepEqual(checks.asked[0]?.check.command, ENGINE_20.command);
  checks.answer = () => 'passed';
  await clock.advance(2_000);
  assert.equal(status().state, 'running');
  await clock.advance(60_000);
  assert.equal(checks.asked.length, 6);
  await engineSays('unhealthy');
  assert.equal(status().state, 'failed');
});

test('first health: the node checks only in the start period, and only if the engine does not', async () => {
  for (const [check, expected] of [
    [ENGINE_20, 30],
    [{ ...ENGINE_20, startPeriod: 0 }, 0],
    [{ ...ENGINE_20, startInterval: 2e9 }, 0],
  ] as const) {
    const { clock, checks, status } = await starting(0, { start_interval: 2e9 }, check);
    await clock.advance(300_000);
    assert.deepEqual([checks.asked.length, status().state], [expected, 'starting']);
  }
});

test('first health: without a written start interval, it checks every 5 s once the program listens, or after 30 s', async () => {
  for (const [listeners, expected] of [
    [[{ host: '::', port: 5432 }], [5, 12]],
    [[], [0, 7]],
  ] as const) {
    const { clock, checks } = await starting(0, {}, ENGINE_20, [...listeners]);
    await clock.advance(29_000);
    const early = checks.asked.length;
    await clock.advance(300_000);
    assert.deepEqual([early, checks.asked.length], expected);
  }
});
