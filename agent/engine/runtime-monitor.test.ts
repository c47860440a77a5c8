import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { SimClock, sleep } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import type { TaskSpecInput } from '../../proto/gen/swarm/v1/TaskSpec.js';
import { assignedTask } from '../testing/agent.js';
import { RuntimeMonitor } from './runtime-monitor.js';

function setUp(t: TestContext) {
  const clock = new SimClock();
  const engine = { pingRuntime: () => Promise.resolve() };
  const changes: string[] = [];
  const onChange = (): void => void changes.push(monitor.faults[0]?.text ?? 'healthy');
  const monitor = new RuntimeMonitor({ engine, clock, log: silentLog, onChange });
  const stop = monitor.watch();
  t.after(stop);
  const start = (duration: number, spec: TaskSpecInput = {}): void =>
    void monitor.trackStart(assignedTask('t', { spec }).spec, sleep(clock, duration));
  const hang = (duration: number): void => {
    const resumed = sleep(clock, duration);
    engine.pingRuntime = () => resumed;
  };
  return { clock, engine, monitor, changes, stop, start, hang };
}

test('runtime monitor: a runtime that hangs is a fault within 45 s, which ends when it answers', async (t) => {
  const { clock, changes, hang } = setUp(t);
  hang(100_000);
  await clock.advance(45_000);
  assert.deepEqual(changes, ['its container runtime (containerd) does not answer']);
  await clock.advance(55_000);
  assert.deepEqual(changes.slice(1), ['healthy']);
});

test('runtime monitor: failed probes are a fault only if they last', async (t) => {
  const { clock, engine, changes } = setUp(t);
  const failFor = async (duration: number): Promise<void> => {
    engine.pingRuntime = () => Promise.reject(new Error('not running'));
    await clock.advance(duration);
    engine.pingRuntime = () => Promise.resolve();
    await clock.advance(5_000);
  };
  await failFor(25_000);
  assert.deepEqual(changes, []);
  await failFor(45_000);
  assert.deepEqual(changes, ['its container runtime (containerd) does not answer', 'healthy']);
});

test('runtime monitor: an engine that is down has no fault of its runtime', async (t) => {
  const { clock, changes, hang, stop } = setUp(t);
  hang(600_000);
  await clock.advance(20_000);
  stop();
  await clock.advance(120_000);
  assert.deepEqual(changes, []);
});

test('runtime monitor: a start that hangs for a minute is a fault until it ends', async (t) => {
  const { clock, changes, start } = setUp(t);
  start(90_000);
  await clock.advance(59_000);
  assert.deepEqual(changes, []);
  await clock.advance(31_000);
  assert.deepEqual(changes, ['its engine has not finished the start of a container for a minute', 'healthy']);
});

test('runtime monitor: a slow engine that finishes starts is healthy', async (t) => {
  const { clock, engine, changes, start } = setUp(t);
  engine.pingRuntime = () => sleep(clock, 25_000);
  for (let count = 1; count <= 10; count++) start(count * 50_000);
  await clock.advance(600_000);
  assert.deepEqual(changes, []);
});

test('runtime monitor: a start that may wait for another server says nothing about the node', async (t) => {
  const { clock, changes, start } = setUp(t);
  start(300_000, { container_spec: { mounts: [{ type: 'volume', source: 'nfs', target: '/data' }] } });
  start(300_000, { log_driver: { name: 'fluentd' } });
  await clock.advance(300_000);
  assert.deepEqual(changes, []);
});
