import assert from 'node:assert/strict';
import test from 'node:test';
import { CACHE_LABEL, STACK_LABEL } from '../../../model/labels.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { makeTask } from '../../../proto/objects.js';
import type { Task, TaskState } from '../../../proto/types.js';
import { planMove } from '../../rules/placement/move-plan.js';
import { buildVolumeUpdate } from '../../rules/volumes/operation.js';
import { listRestoredOwners } from '../../rules/tasks/anonymous-volumes.js';
import { ask } from '../../testing/questions.js';
import { START_FIRST, VolumeCluster, type SpecOverrides } from '../../testing/volume-cluster.js';
import { toBackupSetVolume } from '../backup-sets/contents.js';

const DAY = 24 * 3600_000;
const [A, B] = ['a'.repeat(64), 'b'.repeat(64)];
const APP = { mounts: [], ...START_FIRST };

/** Reports as the task's node that the task has written to the volume at /0. */
function report(c: VolumeCluster, { id }: Task, name: string, state?: TaskState): Promise<void> {
  const task = makeTask({ ...c.view.tasks.get(id) });
  const status = { ...task.status, written_anonymous_volumes: [{ name, target: '/0' }], ...(state && { state }) };
  return c.change({ action: 'update', kind: 'task', object: { ...task, status } });
}

async function start(overrides: SpecOverrides = {}): Promise<VolumeCluster> {
  const c = await VolumeCluster.start();
  const cluster = c.view.cluster()!;
  const object = { ...cluster, spec: { ...cluster.spec, task_history_retention_limit: 1 } };
  await c.change({ action: 'update', kind: 'cluster', object });
  await c.deploy('db', { ...APP, ...overrides });
  await c.settle(60_000);
  return c;
}

async function startWithData(overrides: SpecOverrides = {}): Promise<VolumeCluster> {
  const c = await start(overrides);
  await report(c, c.task('db'), A);
  return c;
}

const describeTasks = (c: VolumeCluster): string[] =>
  c
    .tasks('db')
    .filter(isDesiredToRun)
    .map(({ status, node_id, anonymous_volumes }) =>
      [status.state, node_id, ...anonymous_volumes.map(({ name }) => name)].join(' '),
    )
    .sort();

async function update(c: VolumeCluster, overrides: SpecOverrides = {}): Promise<void> {
  await c.deploy('db', { ...APP, image: 'app:2', ...overrides });
  for (let round = 0; round < 3; round++) await c.settle(60_000);
}

test('anonymous volumes: a slot that keeps one also keeps its host name, since its data may be under that', async () => {
  const c = await startWithData();
  const name = c.task('db').status.container_status?.container_id.slice(0, 12);
  for (const image of ['app:2', 'app:3']) {
    await update(c, { image });
    assert.equal(c.task('db').default_hostname, name);
  }
});

test('anonymous volumes: a report restarts nothing, and the next task gets the volume after the last has ended', async () => {
  const c = await start();
  const [{ id }, service] = [c.task('db'), c.view.services.byName('db')];
  await report(c, c.task('db'), A);
  assert.deepEqual([c.task('db').id, c.view.services.byName('db')], [id, service]);
  assert.equal(await ask(c, { db: { ...APP, image: 'app:2' } }), '');
  await update(c);
  assert.deepEqual([describeTasks(c), c.mostAtOnce], [[`running h1 ${A}`], 1]);
  assert.deepEqual([c.task('db').id === id, c.task('db').expected_volumes], [false, [A]]);
  assert.match(await ask(c, { db: { image: 'app:2' } }), /^ANONYMOUS_DATA db: .* stays on h1\. .* h1:a+ h1:data"$/m);
});

test('anonymous volumes: writes that are only reported with the end of a task reach its successor', async () => {
  const crashed = await start();
  await report(crashed, crashed.task('db'), A, 'failed');
  await crashed.settle(60_000);
  assert.deepEqual(describeTasks(crashed), [`running h1 ${A}`]);
  for (const order of ['stop_first', 'start_first'] as const) {
    const c = await start();
    const old = c.task('db');
    c.stops = ({ id }) => id !== old.id;
    await c.deploy('db', { ...APP, image: 'app:2', update_config: { order, parallelism: 1 } });
    await c.settle(20_000);
    assert.ok(!isDesiredToRun(c.view.tasks.get(old.id)!));
    await report(c, old, A, 'shutdown');
    await c.settle(60_000);
    assert.deepEqual(describeTasks(c), [`running h1 ${A}`], order);
  }
});

test('anonymous volumes: the data of a version that fails beside the old one does not become that of the slot', async () => {
  const c = await start();
  const old = c.task('db');
  c.starts = () => false;
  await c.deploy('db', { ...APP, image: 'app:2' });
  await report(c, c.task('db'), B, 'failed');
  await c.settle(60_000);
  assert.deepEqual([[...c.view.volumes.values()], c.view.tasks.get(old.id)?.desired_state], [[], 'running']);
});

test('anonymous volumes: only written data makes a task wait for its node, until it is declared a cache', async () => {
  const [unwritten, c] = [await start(), await startWithData()];
  for (const each of [unwritten, c]) await each.setDown('h1').then(() => each.settle(DAY));
  assert.deepEqual([unwritten.shown('db'), c.shown('db')], ['running on h2', 'running on h1: awaits_volume']);
  await c.deploy('db', { ...APP, labels: { [CACHE_LABEL]: '/0' } });
  await c.settle(60_000);
  assert.deepEqual(describeTasks(c), ['running h2']);
});

test('anonymous volumes: each replica, and each node of a global service, keeps its own', async () => {
  for (const mode of [{ replicated: { replicas: 3 } }, { global: {} }]) {
    const c = await start({ mode });
    for (const [node, name] of [
      ['h1', A],
      ['h2', B],
    ] as const)
      await report(
        c,
        c.tasks('db').find(({ node_id }) => node_id === node)!,
        name,
      );
    await update(c, { mode });
    assert.deepEqual(describeTasks(c), [`running h1 ${A}`, `running h2 ${B}`, 'running h3']);
    assert.deepEqual(
      c.tasks('db').filter((task) => isDesiredToRun(task) && task.spec.container_spec.image !== 'app:2'),
      [],
    );
  }
});

test('anonymous volumes: the task follows a move', async () => {
  const c = await startWithData();
  assert.equal(planMove(c.view, c.volume(A), '').nodeId, 'h2');
  await c.begin('move', A);
  await c.hold(A);
  await c.end('h2', A);
  assert.deepEqual(describeTasks(c), [`running h2 ${A}`]);
});

test('anonymous volumes: backup sets include them, and a restored one takes the place of the present one', async () => {
  const c = await startWithData();
  const covered = { ...APP, labels: { [STACK_LABEL]: 'shop' }, stack_backup: { target: 'vault' } };
  await c.deploy('db', covered);
  assert.deepEqual([c.volume(A).stacks, c.volume(A).policy.backup?.method], [['shop'], 'stop']);
  const saved = { ...toBackupSetVolume(c.view, c.volume(A)), id: B, name: B };
  await c.remove('db');
  const object = { ...c.volume(A), id: B, name: B, node_id: 'h2', anonymous: null };
  await c.change({ action: 'create', kind: 'volume', object });
  await c.change(...listRestoredOwners(c.view, [saved]).map(buildVolumeUpdate));
  await c.deploy('db', covered);
  await c.settle(60_000);
  assert.deepEqual([describeTasks(c), c.volume(A).in_use], [[`running h2 ${B}`], false]);
});

test("anonymous volumes: the record names its service's stack, also after the service is gone", async () => {
  const c = await startWithData({ labels: { [STACK_LABEL]: 'shop_eu' } });
  await c.remove('db');
  await c.settle(60_000);
  assert.equal(c.volume(A).anonymous?.stack, 'shop_eu');
});

test('anonymous volumes: writes that are only reported after the removal of a service reach the next of its name', async () => {
  for (const isRecreatedFirst of [false, true]) {
    const c = await start({ labels: { [STACK_LABEL]: 'shop' } });
    const old = c.task('db');
    c.stops = ({ id }) => id !== old.id;
    await c.remove('db');
    if (isRecreatedFirst) await c.deploy('db', APP);
    await c.settle(1000);
    await report(c, old, A, 'shutdown');
    await c.settle(60_000);
    assert.deepEqual([c.view.tasks.get(old.id), c.volume(A).anonymous?.stack], [undefined, 'shop']);
    if (!isRecreatedFirst) await c.deploy('db', APP);
    await c.settle(60_000);
    assert.deepEqual(describeTasks(c), [`running h1 ${A}`]);
  }
});

test('anonymous volumes: a removed service leaves no record for a cache', async () => {
  const c = await start({ labels: { [CACHE_LABEL]: '/0' } });
  const old = c.task('db');
  c.stops = () => false;
  await c.remove('db');
  await report(c, old, A, 'shutdown');
  await c.settle(60_000);
  assert.deepEqual([[...c.view.tasks.values()], [...c.view.volumes.values()]], [[], []]);
});
