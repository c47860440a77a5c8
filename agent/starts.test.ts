/** The order of a node's starts, and the reports that they cause. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../lib/clock.js';
import { limits } from '../lib/limits.js';
import { silentLog } from '../lib/log.js';
import { SeededRandom } from '../lib/random.js';
import type { TaskInput } from '../proto/gen/swarm/v1/Task.js';
import { StatusReporter } from './reporter.js';
import { assignedTask, makeAssignments, testPreparer } from './testing/agent.js';
import { createTestWorker } from './testing/builders.js';
import { FakeEngine } from './testing/fake-engine.js';

async function createNode(cores = 2) {
  const clock = new SimClock();
  const engine = new FakeEngine({ clock, images: { app: {}, stuck: {} } });
  Object.assign(engine.latency, { create: 30, start: 400 });
  const reporter = new StatusReporter({ clock });
  /** What the manager has received, as "TASK STATE". */
  const received: string[] = [];
  const reports = { count: 0 };
  reporter.connect(({ sequence, updates = [] }) => {
    reports.count++;
    received.push(...updates.map(({ task_id, status }) => `${task_id} ${String(status?.state)}`));
    clock.after(1, () => reporter.handleAck(Number(sequence)));
  });
  const worker = createTestWorker(
    {
      ...{ engine, clock, ...testPreparer(engine) },
      ...{ random: new SeededRandom(1), log: silentLog, state: { put: () => undefined, remove: () => undefined } },
      countCores: () => cores,
      onStatus: (taskId, status, delay) => reporter.report(taskId, status, delay),
      onWaiting: (taskId) => reporter.expedite(taskId),
      onForgotten: (taskId) => reporter.forget(taskId),
    },
    [],
  );
  await engine.watchEvents(
    {},
    (event) => worker.handleEngineEvent(event),
    () => undefined,
  );
  worker.handleEngineUp([]);
  const assign = (...tasks: TaskInput[]): void => {
    const update_tasks = tasks.map((task, slot) => assignedTask(`t${slot}`, { slot, ...task }));
    worker.assign(makeAssignments('full', 1, { update_tasks }));
  };
  return { clock, engine, reporter, received, reports, assign };
}

for (const [cores, concurrent] of [
  [1, 2],
  [4, 4],
  [64, limits.task_starts_concurrent_max],
] as const) {
  test(`starts: a node with ${cores} cores starts ${concurrent} containers at a time, in the order of their tasks`, async () => {
    const { clock, engine, received, assign } = await createNode(cores);
    assign(...Array<TaskInput>(20).fill({}));
    await clock.advance(10_000);
    assert.equal(engine.busy.get('start')?.most, concurrent);
    const expected = Array.from({ length: 20 }, (_, slot) => `t${slot} running`);
    assert.deepEqual(
      received.filter((line) => line.endsWith('running')),
      expected,
    );
  });
}

test('starts: those that hang on every core delay the next one only for a moment', async () => {
  const { clock, engine, received, assign } = await createNode();
  const start = engine.startContainer.bind(engine);
  engine.startContainer = (id) =>
    id === engine.ofTask('t0').id || id === engine.ofTask('t1').id ? new Promise(() => undefined) : start(id);
  assign({}, {}, {}, {}, {});
  await clock.advance(limits.task_start_busy_ms + 1_500);
  assert.deepEqual(received.filter((line) => line.endsWith('running')).sort(), [
    't2 running',
    't3 running',
    't4 running',
  ]);
  assert.ok(received.includes('t0 starting'));
});

test('starts: many that hang delay the next one no longer than a few', async () => {
  const { clock, engine, received, assign } = await createNode();
  const start = engine.startContainer.bind(engine);
  let starts = 0;
  engine.startContainer = (id) => (++starts <= 7 ? new Promise(() => undefined) : start(id));
  assign(...Array<TaskInput>(8).fill({}));
  await clock.advance(limits.task_start_busy_ms + 1_500);
  assert.ok(received.includes('t7 running'));
});

test('starts: a quick one is reported once, and a slow one also while it lasts', async () => {
  const quick = await createNode();
  quick.assign({});
  await quick.clock.advance(440);
  assert.deepEqual(quick.received, ['t0 running']);
  await quick.clock.advance(10_000);
  assert.deepEqual(quick.received, ['t0 running']);

  const slow = await createNode();
  slow.engine.latency.create = 1_500;
  slow.assign({});
  await slow.clock.advance(2_000);
  assert.deepEqual(slow.received, ['t0 preparing', 't0 running']);
});

test('starts: those that end within moments share a report, and the last one does not wait', async () => {
  const { clock, engine, received, reports, assign } = await createNode(4);
  const start = engine.startContainer.bind(engine);
  engine.startContainer = (id) => {
    engine.latency.start = (engine.latency.start ?? 0) + 50;
    return start(id);
  };
  assign({}, {}, {});
  await clock.advance(590);
  assert.deepEqual([received, reports.count], [['t0 running', 't1 running', 't2 running'], 1]);
});

test('starts: a task that waits for its health check is reported as soon as its container runs', async () => {
  const { clock, received, assign } = await createNode();
  assign({ spec: { container_spec: { image: 'app', healthcheck: { test: ['CMD', 'true'] } } } });
  await clock.advance(440);
  assert.deepEqual(received, ['t0 starting']);
});

test('starts: a task that may write to a mount reports each step at once', async () => {
  const { clock, received, assign } = await createNode();
  assign({ spec: { container_spec: { image: 'app', mounts: [{ type: 'volume', source: 'data', target: '/data' }] } } });
  await clock.advance(50);
  assert.deepEqual(received, ['t0 preparing', 't0 starting']);
});

test('starts: a wait for all statuses to be stored ends their delays', async () => {
  const { clock, reporter, received, assign } = await createNode();
  assign({});
  await clock.advance(100);
  const stored = reporter.waitUntilStored();
  await clock.advance(10);
  assert.deepEqual(received, ['t0 starting']);
  await stored;
});
