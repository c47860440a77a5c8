import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { limits } from '../../../lib/limits.js';
import { TRIAL_PERIOD_MS } from '../../../model/service/monitor.js';
import { countServiceTasks } from '../../../model/service/task-counts.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import type { TaskSpecInput } from '../../../proto/gen/swarm/v1/TaskSpec.js';
import type { Task } from '../../../proto/types.js';
import { evaluateConvergence } from '../../../model/convergence/converge.js';
import { describeServiceWait } from '../../../model/convergence/checker.js';
import { isServing } from '../../cluster/sessions/networks/records.js';
import { resolveTask } from '../../rules/objects/resolve.js';
import { judgeCurrentVersion } from '../../rules/tasks/track-record.js';
import { World } from '../../testing/orchestrator.js';
import { decideAll, images, runningOf, setImage, state } from '../../testing/update.js';
import { buildObservedState } from '../deploys/stack.js';
import { findTasksToReap, toSlotRef } from './reap.js';
import { hasStartedAhead } from './start-ahead.js';

const START_FIRST = { update_config: { parallelism: 1, order: 'start_first' } } as const;

/** Lets all work end that needs no time. */
async function workUntilWait(w: World): Promise<void> {
  do await decideAll(w);
  while (await w.work());
}

/** Returns a service of three tasks whose first new task runs, and is on trial. */
async function beginUpdate(spec: ServiceSpecInput = {}, arrange?: (w: World) => unknown): Promise<World> {
  const w = new World();
  await w.createCluster();
  for (const id of ['n1', 'n2', 'n3']) await w.addNode(id);
  const withImage = (image: string): ServiceSpecInput => ({
    task_template: { ...spec.task_template, container_spec: { ...spec.task_template?.container_spec, image } },
  });
  await w.addService('web', { mode: { replicated: { replicas: 3 } }, ...spec, ...withImage('v1') });
  await w.settle();
  await w.clock.advance(60_000);
  await arrange?.(w);
  await w.setService('web', withImage('v2'));
  await workUntilWait(w);
  assert.equal(runningOf(w, 'v2') - listPrepared(w).filter(hasStartedAhead).length, 1);
  return w;
}

const listPrepared = (w: World): Task[] => w.wanted('web').filter((task) => task.prepared_ahead);
const getPrepared = (w: World): Task => must(listPrepared(w)[0], 'a prepared task');
const reread = (w: World, { id }: Task): Task => must(w.store.view.tasks.get(id), 'the task');

for (const [name, spec] of Object.entries({
  'start-first': START_FIRST,
  'stop-first': {},
  global: { mode: { global: {} } },
})) {
  test(`prepare ahead: ${name}: the next task waits with its container, and starts at its turn`, async () => {
    const w = await beginUpdate(spec);
    const next = getPrepared(w);
    assert.deepEqual([listPrepared(w).length, next.status.state, next.desired_state], [1, 'ready', 'ready']);
    await w.clock.advance(TRIAL_PERIOD_MS + limits.prepared_batch_margin_ms - 1);
    await workUntilWait(w);
    assert.deepEqual([reread(w, next), runningOf(w, 'v1')], [next, 2]);
    await w.settle();
    assert.deepEqual([state(w), images(w)], ['completed', ['v2', 'v2', 'v2']]);
    assert.deepEqual([reread(w, next).status.state, w.tasks('web').length], ['running', 6]);
  });
}

test('prepare ahead: the next batch starts as soon as the trial and the margin have passed', async () => {
  const w = await beginUpdate(START_FIRST);
  await w.clock.advance(TRIAL_PERIOD_MS + limits.prepared_batch_margin_ms);
  await workUntilWait(w);
  assert.equal(runningOf(w, 'v2'), 2);
});

test('prepare ahead: a batch is prepared as a whole, and shrinks with the parallelism', async () => {
  const w = await beginUpdate({ mode: { replicated: { replicas: 6 } } });
  await w.setService('web', { update_config: { parallelism: 2 } });
  await workUntilWait(w);
  assert.deepEqual(
    listPrepared(w).map(({ slot }) => slot),
    [3, 4],
  );
  await w.setService('web', { update_config: { parallelism: 1 } });
  await workUntilWait(w);
  assert.equal(listPrepared(w).length, 1);
});

test('prepare ahead: a task gets the quick checks of its turn, and not those of its creation', async () => {
  const w = await beginUpdate({ update_config: { parallelism: 1, order: 'start_first', delay: 40e9 } });
  const next = getPrepared(w);
  await w.settle();
  assert.equal(reread(w, next).quick_checks, 'from_start');
});

const failNewTask = (w: World): Promise<void> =>
  w.report(
    must(
      w.wanted('web').findLast((task) => task.status.state === 'running'),
      'the new task',
    ),
    'failed',
  );

for (const [event, happen] of Object.entries<(w: World) => Promise<void>>({
  'a pause': failNewTask,
  'a rollback': (w) => w.rollBack('web'),
  'a newer version': (w) => setImage(w, 'v3'),
  'a stop': (w) => w.setStopped(true, 'web'),
  'the removal of its slot': (w) => w.setService('web', { mode: { replicated: { replicas: 1 } } }),
  'the end of its old task': (w) => w.report(must(w.wanted('web')[1], 'the old task'), 'failed'),
})) {
  test(`prepare ahead: ${event} removes the task before it starts`, async () => {
    const w = await beginUpdate(START_FIRST);
    const next = getPrepared(w);
    await happen(w);
    await w.settle();
    assert.deepEqual([reread(w, next).desired_state, reread(w, next).running_since], ['remove', '']);
    assert.ok(findTasksToReap(w.store.view, toSlotRef(next)).includes(reread(w, next)));
  });
}

for (const [fault, key] of [
  ['has no image', 'rejects'],
  ['fits no node', 'fitsNode'],
] as const) {
  test(`prepare ahead: a task that ${fault} fails no update, and its slot tries again at its turn`, async () => {
    const w = await beginUpdate(START_FIRST, (world) => {
      world[key] = (task: Task) => task.prepared_ahead === (key === 'rejects');
    });
    const tried = w.tasks('web').filter((task) => task.prepared_ahead);
    assert.deepEqual([state(w), tried.map((task) => task.desired_state)], ['updating', ['shutdown']]);
    await w.settle();
    assert.deepEqual([w.service('web').update_status?.message, runningOf(w, 'v2')], ['update completed', 3]);
  });
}

for (const availability of ['drain', 'pause'] as const) {
  test(`prepare ahead: no task starts on a node that is set to ${availability} meanwhile`, async () => {
    const w = await beginUpdate(START_FIRST);
    const next = getPrepared(w);
    await w.setNode(next.node_id, { spec: { availability } });
    await w.settle();
    assert.deepEqual([state(w), runningOf(w, 'v2'), reread(w, next).running_since], ['completed', 3, '']);
  });
}

test('prepare ahead: no old task stops for a prepared task whose node has become suspect', async () => {
  const w = await beginUpdate();
  const next = getPrepared(w);
  await w.setNode(next.node_id, { status: { state: 'ready', reason_code: 'busy', message: 'it is busy' } });
  await workUntilWait(w);
  assert.deepEqual([reread(w, next).desired_state, runningOf(w, 'v1')], ['shutdown', 2]);
});

const withTemplate = (task_template: TaskSpecInput): ServiceSpecInput => ({ task_template });
for (const [what, spec] of Object.entries<ServiceSpecInput>({
  'reserved memory': withTemplate({ resources: { reservations: { memory_bytes: 1e6 } } }),
  'a limit of replicas per node': withTemplate({ placement: { max_replicas: 3 } }),
  'a bind mount': withTemplate({ container_spec: { mounts: [{ type: 'bind', source: '/srv', target: '/srv' }] } }),
  'a host port': { endpoint_spec: { ports: [{ target_port: 80, published_port: 80, publish_mode: 'host' }] } },
  'a quorum': { quorum: { group: 'store' } },
})) {
  test(`prepare ahead: a service with ${what} prepares nothing`, async () => {
    assert.deepEqual(listPrepared(await beginUpdate(spec)), []);
  });
}

test('prepare ahead: a version that has not run is not prepared, unless a rollback returns to it', async () => {
  const w = await beginUpdate(START_FIRST);
  await w.settle();
  const startNothing = async (): Promise<number> => {
    do await decideAll(w);
    while (await w.work(1, (task) => task.status.state !== 'starting'));
    return listPrepared(w).length;
  };
  await w.rollBack('web');
  assert.equal(await startNothing(), 1);
  await setImage(w, 'v3');
  assert.equal(await startNothing(), 0);
});

test('prepare ahead: neither progress nor counts show the task', async () => {
  const w = await beginUpdate({ mode: { global: {} } });
  const seen = buildObservedState(w.store.view, ['web']);
  assert.equal(listPrepared(w).length, 1);
  assert.deepEqual(
    evaluateConvergence(seen, 'web').slots.map((slot) => slot.state),
    ['running', 'new', 'new'],
  );
  assert.equal(describeServiceWait(seen, w.service('web')), 'watching the new tasks before the update continues');
  assert.equal(countServiceTasks(w.store.view, w.service('web')).desired_tasks, 3);
});

test('prepare ahead: the name of the slot still means the task that serves', async () => {
  const w = await beginUpdate();
  assert.equal(resolveTask(w.store.view, `web.${getPrepared(w).slot}`).status.state, 'running');
});

const CHECKED = { container_spec: { healthcheck: { test: ['CMD', 'check'] } } };
const startingAhead = (update: object = {}, spec: ServiceSpecInput = {}): ServiceSpecInput => ({
  task_template: CHECKED,
  update_config: { ...START_FIRST.update_config, parallelism_unset: true, ...update },
  ...spec,
});
const listServing = (w: World): string[] =>
  w
    .tasks('web')
    .filter((task) => isServing(task, w.store.view))
    .map(({ spec }) => spec.container_spec.image)
    .sort();
const findFirstNew = (w: World): Task =>
  must(
    w.wanted('web').find((task) => !task.prepared_ahead && task.spec.container_spec.image === 'v2'),
    'the first new task',
  );

test('start ahead: the second task runs during the trial, and serves only after it', async () => {
  const w = await beginUpdate(startingAhead());
  const next = getPrepared(w);
  await w.clock.advance(TRIAL_PERIOD_MS - 1);
  await workUntilWait(w);
  assert.deepEqual([reread(w, next).status.state, listServing(w)], ['running', ['v1', 'v1', 'v1', 'v2']]);
  await w.settle();
  assert.deepEqual([state(w), listServing(w), w.tasks('web').length], ['completed', ['v2', 'v2', 'v2'], 6]);
  assert.ok(isServing(reread(w, next), w.store.view));
});

test('start ahead: its turn waits until the engine has confirmed its health', async () => {
  const w = await beginUpdate(startingAhead());
  const next = getPrepared(w);
  const setUnconfirmed = async (unconfirmed: boolean): Promise<void> => {
    const task = reread(w, next);
    await w.write({ action: 'update', kind: 'task', object: { ...task, status: { ...task.status, unconfirmed } } });
  };
  await setUnconfirmed(true);
  await w.clock.advance(2 * TRIAL_PERIOD_MS);
  await workUntilWait(w);
  assert.deepEqual([listServing(w), w.tasks('web').length], [['v1', 'v1', 'v2'], 5]);
  await setUnconfirmed(false);
  await w.settle();
  assert.deepEqual([state(w), w.tasks('web').length], ['completed', 6]);
});

for (const failure_action of ['pause', 'continue'] as const) {
  test(`start ahead: it ends with the first task, and proves nothing, with ${failure_action}`, async () => {
    const w = await beginUpdate(startingAhead({ failure_action }));
    const next = getPrepared(w);
    await w.clock.advance(3_000);
    await w.report(findFirstNew(w), 'failed');
    await decideAll(w);
    assert.deepEqual([isDesiredToRun(reread(w, next)), listServing(w)], [false, ['v1', 'v1', 'v1']]);
    await w.clock.advance(20_000);
    assert.equal(judgeCurrentVersion({ view: w.store.view, now: w.clock.now() }, w.service('web')), 'failed');
  });
}

test('start ahead: if it ends, its slot gets another task at its turn', async () => {
  const w = await beginUpdate(startingAhead());
  await w.report(getPrepared(w), 'shutdown');
  await w.settle();
  assert.deepEqual([w.service('web').update_status?.message, runningOf(w, 'v2')], ['update completed', 3]);
});

const WITH_VOLUME = { ...CHECKED.container_spec, mounts: [{ type: 'bind' as const, source: '/srv', target: '/srv' }] };
for (const [what, spec] of Object.entries<ServiceSpecInput>({
  'a written parallelism': startingAhead({ parallelism_unset: false }),
  'a delay': startingAhead({ delay: 1e9 }),
  'a monitor period': startingAhead({ monitor: 20e9 }),
  'stop-first': startingAhead({ order: 'stop_first' }),
  'neither a check nor a route': startingAhead({}, { task_template: {} }),
  "Traefik's labels": startingAhead({}, { labels: { 'traefik.enable': 'true' } }),
  data: startingAhead({}, { task_template: { container_spec: WITH_VOLUME } }),
})) {
  test(`start ahead: a service with ${what} starts nothing early`, async () => {
    assert.deepEqual(listPrepared(await beginUpdate(spec)).filter(hasStartedAhead), []);
  });
}
