/** Tasks that are not ready, in updates and drains. The orchestrator's own loop decides, so its events count too. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { silentLog } from '../../../lib/log.js';
import { countServiceTasks } from '../../../model/service/task-counts.js';
import { isRunningAndReady } from '../../../model/task/readiness.js';
import type { TaskSpecInput } from '../../../proto/gen/swarm/v1/TaskSpec.js';
import type { UpdateConfigInput } from '../../../proto/gen/swarm/v1/UpdateConfig.js';
import type { Task, TaskStatus } from '../../../proto/types.js';
import { isServing } from '../../cluster/sessions/networks/records.js';
import { World } from '../../testing/orchestrator.js';
import { NO_TRAFFIC } from '../../testing/unused-dependencies.js';
import { state } from '../../testing/update.js';
import { Orchestrator } from './orchestrator.js';

const START_PERIOD_S = 60;
const READY: TaskSpecInput = { ready: { path: '/up', port: 80, start_period: START_PERIOD_S * 1e9 } };

/** Leaves out the tasks that an update has created before their slot's turn, which replace nothing yet. */
const listSlotHolders = (w: World): Task[] => w.wanted('web').filter((task) => !task.prepared_ahead);
const images = (w: World): string[] =>
  listSlotHolders(w)
    .map((task) => task.spec.container_spec.image)
    .sort();

/** Creates the service `web` with its task number N on node nN, and a spare node. */
async function cluster(t: TestContext, replicas: number, update: UpdateConfigInput = {}, template = READY) {
  const w = new World();
  for (let i = 1; i <= replicas; i++) await w.addNode(`n${i}`);
  await w.addNode('spare');
  w.fitsNode = ({ slot, replaces }, node) => node === (replaces === '' && isActive(`n${slot}`) ? `n${slot}` : 'spare');
  const isActive = (id: string): boolean => w.store.view.nodes.get(id)?.spec.availability === 'active';
  const version = (image: string) => ({
    task_template: { ...template, container_spec: { ...template.container_spec, image } },
  });
  const update_config = { parallelism: 1, ...update };
  await w.addService('web', { mode: { replicated: { replicas } }, update_config, ...version('v1') });
  await w.settle();
  const { store, clock, random } = w;
  const loop = new Orchestrator({ ...NO_TRAFFIC, store, clock, random, log: silentLog, onFatal: assert.ifError });
  loop.start();
  t.after(() => loop.stop());
  const live = async (seconds: number): Promise<void> => {
    for (let step = 0; step < 4 * seconds; step++) {
      await clock.advance(250);
      await w.work();
    }
  };
  const newest = (slot: number): Task => listSlotHolders(w).findLast((task) => task.slot === slot) ?? assert.fail();
  const tell = (slot: number, status: Partial<TaskStatus>): Promise<void> =>
    w.write({
      action: 'update',
      kind: 'task',
      object: { ...newest(slot), status: { ...newest(slot).status, ...status } },
    });
  return {
    w,
    live,
    newest,
    tell,
    setReady: (slot: number, is: boolean) => tell(slot, { not_ready: !is, err: is ? '' : 'not ready: answered 503' }),
    /** Begins an update, and continues until its first task has run for a moment. */
    ship: async () => {
      await w.setService('web', version('v2'));
      await live(3);
    },
    drain: (id: string) => w.setNode(id, { spec: { availability: 'drain' } }),
    nodes: () =>
      w
        .wanted('web')
        .map((task) => task.node_id)
        .sort(),
  };
}

test('not ready: the task neither serves nor counts, and is not replaced', async (t) => {
  const { w, live, newest, setReady } = await cluster(t, 2);
  const seen = () => [
    isServing(newest(1), w.store.view),
    countServiceTasks(w.store.view, w.service('web')).running_tasks,
  ];
  await setReady(1, false);
  await live(2 * START_PERIOD_S);
  assert.deepEqual(seen(), [false, 1]);
  await setReady(1, true);
  assert.deepEqual([...seen(), w.tasks('web').length, newest(1).not_ready_since], [true, 2, 2, '']);
});

test('not ready: an update stops no further task until its new one is ready again', async (t) => {
  for (const order of ['stop_first', 'start_first'] as const) {
    const { w, live, ship, setReady } = await cluster(t, 3, { order });
    await ship();
    await setReady(1, false);
    await live(40);
    assert.deepEqual(images(w), order === 'stop_first' ? ['v1', 'v1', 'v2'] : ['v1', 'v1', 'v1', 'v2']);
    await setReady(1, true);
    await live(18);
    assert.deepEqual([images(w), state(w)], [['v2', 'v2', 'v2'], 'completed']);
  }
});

test('not ready: an update does not complete with such a task, and fails after the start period', async (t) => {
  const ends = {
    pause: /^update paused since task \w+ is not ready: answered 503$/,
    rollback: /^rollback completed$/,
    continue: /^update completed, but 1 of 1 tasks failed$/,
  };
  for (const failure_action of ['pause', 'rollback', 'continue'] as const) {
    const { w, live, ship, setReady } = await cluster(t, 1, { failure_action });
    await ship();
    await live(6); // longer than Docker's default monitor
    await setReady(1, false);
    await live(START_PERIOD_S - 1);
    assert.equal(state(w), 'updating');
    await live(20);
    assert.match(w.service('web').update_status?.message ?? '', ends[failure_action]);
  }
});

test('not ready: a paused update continues with that task, and not with those that serve', async (t) => {
  const { w, live, ship, setReady, newest } = await cluster(t, 2);
  await ship();
  await setReady(1, false);
  await live(START_PERIOD_S + 1);
  const failed = newest(1).id;
  await w.setService('web', {});
  await live(3);
  assert.notEqual(newest(1).id, failed);
  assert.deepEqual(images(w), ['v1', 'v2']);
});

test('not ready: an update begins with old tasks that are not ready', async (t) => {
  const { ship, setReady, newest } = await cluster(t, 3);
  await setReady(3, false);
  await ship();
  assert.deepEqual(
    [1, 2, 3].map((slot) => newest(slot).spec.container_spec.image),
    ['v1', 'v1', 'v2'],
  );
});

test('closed port: a drain is given up if the port does not open on the other node', async (t) => {
  for (const order of ['stop_first', 'start_first'] as const) {
    const { w, live, drain, newest, tell, nodes } = await cluster(t, 1, { order }, {});
    await drain('n1');
    for (let step = 0; step < 100 && newest(1).status.state !== 'starting'; step++) await live(0.25);
    w.fitsNode = () => true;
    const err = 'routed port 80 accepts no connections';
    await tell(1, { awaits_port: true, reason_code: 'port_overdue', err });
    await live(20);
    assert.deepEqual([nodes(), newest(1).status.state, newest(1).move_failure], [['n1'], 'running', err], order);
  }
});

test('budget: two drains and an update at once take no more tasks than one of them does', async (t) => {
  const { w, live, drain, ship, nodes } = await cluster(t, 4);
  let fewest = Infinity;
  const run = async (seconds: number): Promise<void> => {
    for (let step = 0; step < 4 * seconds; step++) {
      await live(0.25);
      fewest = Math.min(fewest, w.wanted('web').filter(isRunningAndReady).length);
    }
  };
  await Promise.all(['n1', 'n2'].map(drain));
  await run(2);
  await ship();
  await run(40);
  assert.deepEqual([fewest, nodes(), state(w)], [3, ['n3', 'n4', 'spare', 'spare'], 'completed']);
});

test('budget: a drain waits for a task that is not ready on another node, but not for ever', async (t) => {
  for (const recovers of [true, false]) {
    const { live, drain, setReady, nodes } = await cluster(t, 2);
    await setReady(2, false);
    await drain('n1');
    await live(START_PERIOD_S / 2);
    assert.deepEqual(nodes(), ['n1', 'n2']);
    if (recovers) await setReady(2, true);
    await live(recovers ? 5 : START_PERIOD_S / 2 + 5);
    assert.deepEqual(nodes(), ['n2', 'spare']);
  }
});

test('budget: tasks that are not ready leave drained nodes at once, even if no successor runs', async (t) => {
  const { w, live, drain, setReady, nodes } = await cluster(t, 2, { order: 'start_first' });
  w.fails = () => true;
  for (const slot of [1, 2]) await setReady(slot, false);
  await Promise.all(['n1', 'n2'].map(drain));
  await live(5);
  assert.deepEqual(
    nodes().filter((id) => id.startsWith('n')),
    [],
  );
});

test('monitor: by default, a task that becomes unhealthy after its first check is rolled back', async (t) => {
  const template = { container_spec: { healthcheck: { test: ['CMD', 'true'] } } };
  const { w, live, ship, tell } = await cluster(t, 1, { failure_action: 'rollback' }, template);
  await ship();
  await live(90);
  await tell(1, { withdrawn: true });
  await live(10); // its grace period
  await tell(1, { state: 'failed' });
  await live(20);
  assert.deepEqual([images(w), state(w)], [['v1'], 'rollback_completed']);
});
