import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { formatRfc3339, MINUTE } from '../../../lib/clock.js';
import { isDraining } from '../../../model/route/drain.js';
import { makeNode } from '../../../proto/objects.js';
import type { Task } from '../../../proto/types.js';
import { beginDraining } from '../../rules/placement/draining.js';
import { START_FIRST, VolumeCluster, type SpecOverrides } from '../../testing/volume-cluster.js';
import { setStopped } from '../requests/stop-start.js';
import { DrainingLimiter } from './draining-limiter.js';

const WEB: SpecOverrides = { ...START_FIRST, mounts: [], constraints: ['node.hostname==h1'] };

/** Runs `web`, whose first task has requests that last until `finish`. */
async function serving(spec: SpecOverrides = {}) {
  const c = await VolumeCluster.start();
  new DrainingLimiter(c.options).start();
  let version = 0;
  const pass = async (seconds: number): Promise<void> => {
    for (let second = 0; second < seconds; second++) await c.settle(1_000);
  };
  const deploy = async (more: SpecOverrides = {}): Promise<void> => {
    await c.deploy('web', { ...WEB, ...spec, image: `app:${++version}`, ...more });
    await pass(20);
  };
  await deploy();
  const { id } = c.task('web');
  let isBusy = true;
  c.stops = (task) => task.id !== id || !isBusy;
  const old = (): Task => must(c.view.tasks.get(id), 'the first task');
  const reportLongRequests = async (): Promise<boolean> => {
    const object = beginDraining(old(), { view: c.view, now: c.clock.now() });
    if (object) await c.change({ action: 'update', kind: 'task', object });
    return object !== undefined;
  };
  const assertEnded = async (reason: RegExp): Promise<void> => {
    await pass(1);
    assert.ok(!isDraining(old()));
    assert.match(old().status.err, reason);
  };
  return { c, deploy, pass, old, reportLongRequests, assertEnded, finish: () => (isBusy = false) };
}

async function draining(spec: SpecOverrides = {}) {
  const it = await serving(spec);
  await it.deploy();
  assert.ok(await it.reportLongRequests());
  return it;
}

test('a replaced task drains for ten minutes, or for a longer grace period', async () => {
  const { c, old, assertEnded } = await draining();
  await c.settle(10 * MINUTE - 1_000);
  assert.ok(isDraining(old()));
  await assertEnded(/time limit.*raise stop_grace_period/);

  const patient = await draining();
  await patient.deploy({ task_template: { container_spec: { stop_grace_period: 900e9 } } });
  await patient.c.settle(14 * MINUTE);
  assert.ok(isDraining(patient.old()));
});

test('a task does not drain while it serves, or while its successor waits for it', async () => {
  const { deploy, reportLongRequests, old } = await serving({ update_config: { order: 'stop_first' } });
  assert.ok(!(await reportLongRequests()));
  await deploy();
  assert.equal(old().desired_state, 'shutdown');
  assert.ok(!(await reportLongRequests()));
});

test('the only writer of a volume does not drain, even if its successor has started on another copy', async () => {
  const { c, deploy, reportLongRequests } = await serving({ mounts: ['data'], constraints: [] });
  await c.setOnLoss('empty');
  await deploy();
  assert.match(c.shown('web'), /^running on h\d$/);
  assert.ok(!(await reportLongRequests()));
});

test('neither a second deploy nor the restart of its successor waits for a draining task', async () => {
  const { c, deploy, pass, old } = await draining();
  await deploy();
  assert.deepEqual([c.task('web').spec.container_spec.image, c.shown('web')], ['app:3', 'running on h1']);
  const crashed = c.task('web');
  await c.change({
    action: 'update',
    kind: 'task',
    object: { ...crashed, status: { ...crashed.status, state: 'failed' } },
  });
  await pass(10);
  assert.notEqual(c.task('web').id, crashed.id);
  assert.equal(c.shown('web'), 'running on h1');
  assert.ok(isDraining(old()));
});

test('a version that must run alone ends the draining, and starts after the task has stopped', async () => {
  const { c, deploy, pass, assertEnded, finish } = await draining();
  await deploy({ update_config: { order: 'stop_first' } });
  await assertEnded(/may not run beside it/);
  assert.equal(c.shown('web'), 'ready on h1');
  finish();
  await pass(1);
  assert.equal(c.shown('web'), 'running on h1');
});

test('only a task that would fit in its place ends the draining', async () => {
  const { c, pass, old, assertEnded } = await draining({ cpus: 1 });
  await c.deploy('huge', { ...WEB, cpus: 2 });
  await pass(5);
  assert.ok(isDraining(old()));
  await c.deploy('api', { ...WEB, cpus: 1 });
  await assertEnded(/api\.1 needs its resources/);
});

test('a second deploy without room takes that of the draining task, and leaves no gap', async () => {
  const { c, deploy, pass, assertEnded, finish } = await draining({ cpus: 1 });
  await deploy();
  await assertEnded(/web\.1 needs its resources/);
  assert.equal(c.shown('web'), 'running on h1, pending: no_node');
  finish();
  await pass(20);
  assert.deepEqual([c.task('web').spec.container_spec.image, c.shown('web')], ['app:3', 'running on h1']);
});

test("a node's drain lets its task drain until the deadline", async () => {
  const { c, pass, old, reportLongRequests, assertEnded } = await serving({ constraints: [] });
  const drain_deadline = formatRfc3339(c.clock.now() + MINUTE);
  await c.setSpec(old().node_id, { availability: 'drain', drain_deadline });
  await pass(20);
  assert.ok(await reportLongRequests());
  await pass(30);
  assert.ok(isDraining(old()));
  await pass(10);
  await assertEnded(/deadline of its node's drain/);
});

type Draining = Awaited<ReturnType<typeof draining>>;
const ENDS: [RegExp, (it: Draining) => Promise<unknown>, SpecOverrides?][] = [
  [/service was removed/, ({ c }) => c.remove('web')],
  [/service was stopped/, ({ c }) => setStopped(c, { refs: ['web'], stopped: true })],
  [/no successor/, ({ c }) => c.deploy('web', { ...WEB, image: 'app:2', mode: { replicated: { replicas: 0 } } })],
  [/node is down/, ({ c }) => c.setDown('h1')],
  [
    /host reboots/,
    ({ c }) =>
      c.change({ action: 'update', kind: 'node', object: makeNode({ ...c.view.nodes.get('h1'), reboot: {} }) }),
  ],
  [
    /shuts down/,
    ({ c, old }) =>
      c.change({ action: 'update', kind: 'task', object: { ...old(), status: { ...old().status, withdrawn: true } } }),
  ],
  [/needs its volume/, ({ c }) => c.begin('backup').then(() => c.hold()), { mounts: ['data:ro'] }],
];
for (const [reason, act, spec] of ENDS)
  test(`a draining ends, and says so: ${reason.source}`, async () => {
    const it = await draining(spec);
    await act(it);
    await it.assertEnded(reason);
  });
