import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { runToCompletion } from '../../../lib/slices.js';
import { explainRestartObstacle } from '../../data/backups/nodes.js';
import { planRebalanceMoves } from '../../services/rebalance/plan.js';
import { JOB, START_FIRST, VolumeCluster, type SpecOverrides } from '../../testing/volume-cluster.js';

const DAY = 24 * 3600_000;
const STRANDED = 'running on h1: awaits_volume';
const replicas = (count: number) => ({ mode: { replicated: { replicas: count } } });
const updateOf = (c: VolumeCluster) => c.view.services.byName('db')?.update_status?.state;

async function withDatabase(overrides: SpecOverrides = {}, policy?: 'empty' | 'inherit'): Promise<VolumeCluster> {
  const c = await VolumeCluster.start(policy);
  await c.deploy('db', overrides);
  await c.settle(60_000);
  assert.match(c.shown('db'), /^running on h1/);
  return c;
}

test('volumes: a task waits for its lost node without a limit, and continues there', async () => {
  for (const overrides of [{}, JOB]) {
    const c = await withDatabase(overrides);
    const { id } = c.task('db');
    await c.setDown('h1');
    await c.settle(DAY);
    assert.equal(c.shown('db'), STRANDED);
    assert.match(c.task('db').status.err, /^volume data is on node h1, which is down\. .*bring the node back/);
    await c.setUp('h1');
    assert.deepEqual([c.shown('db'), c.task('db').id], ['running on h1', id]);
  }
});

test('volumes: a task waits for its data also in a swarm that has never chosen', async () => {
  const c = await withDatabase({}, 'inherit');
  await c.setDown('h1');
  await c.settle(DAY);
  assert.equal(c.shown('db'), STRANDED);
});

test('volumes: under empty, a task leaves after a minute, and the volume is split', async () => {
  const c = await withDatabase({}, 'empty');
  await c.setDown('h1');
  await c.settle(limits.node_patience_ms - 1000);
  assert.equal(c.shown('db'), 'running on h1: awaits_node');
  await c.settle(1000);
  assert.deepEqual([c.shown('db'), c.records()], ['running on h2', ['data on h2 for db; split on h1']]);
});

test('volumes: a choice of the service counts before that of the cluster, which also ends a wait', async () => {
  const c = await withDatabase({ volumes: [{ source: 'data', on_loss: 'wait' }] }, 'empty');
  await c.setDown('h1');
  await c.settle(DAY);
  assert.equal(c.shown('db'), STRANDED);
  await c.setOnLoss('wait');
  await c.deploy('db');
  assert.equal(c.shown('db'), STRANDED);
  await c.setOnLoss('empty');
  assert.equal(c.shown('db'), 'running on h2');
});

test('volumes: a first task that a lost node has never accepted goes elsewhere', async () => {
  const c = await VolumeCluster.start();
  const unwatch = c.store.watch(() => {
    if (c.shown('db') !== 'assigned on h1') return;
    unwatch();
    queueMicrotask(() => void c.setNode('h1', 'down'));
  });
  await c.deploy('db');
  assert.deepEqual([c.shown('db'), c.records()], ['running on h2', ['data on h2 for db']]);
});

test('volumes: after an update while the node was down, the new task starts when the old one has ended', async () => {
  const c = await withDatabase(START_FIRST);
  await c.setDown('h1');
  await c.deploy('db', { ...START_FIRST, image: 'app:2' });
  await c.settle(DAY);
  assert.equal(c.shown('db'), 'pending: awaits_volume');
  c.stops = () => false;
  await c.setUp('h1');
  await c.settle(DAY);
  c.stops = () => true;
  await c.settle(60_000);
  assert.deepEqual([c.shown('db'), c.mostAtOnce, updateOf(c)], ['running on h1', 1, 'completed']);
});

test('volumes: start-first becomes stop-first on the same node, except for readers', async () => {
  for (const [mount, most] of [
    ['data', 1],
    ['data:ro', 2],
  ] as const) {
    const c = await withDatabase({ ...START_FIRST, mounts: [mount] });
    c.stops = () => false;
    await c.deploy('db', { ...START_FIRST, mounts: [mount], image: 'app:2' });
    await c.settle(DAY);
    c.stops = () => true;
    await c.settle(60_000);
    assert.deepEqual([c.shown('db'), c.mostAtOnce, updateOf(c)], ['running on h1', most, 'completed']);
  }
});

test('volumes: under empty, start-first still starts first, and never on the copy of the old task', async () => {
  const c = await withDatabase(START_FIRST, 'empty');
  await c.deploy('db', { ...START_FIRST, image: 'app:2' });
  assert.equal(c.shown('db'), 'running on h1, running on h2');
  assert.deepEqual(c.records(), ['data on h2 for db; split on h1']);
});

test('volumes: an update that cannot run with the data stops no task', async () => {
  for (const order of [{}, START_FIRST]) {
    const c = await withDatabase(order);
    assert.equal(explainRestartObstacle(c.view, c.volume()), undefined);
    await c.deploy('db', { ...order, constraints: ['node.hostname==h2'] });
    await c.settle(DAY);
    assert.equal(c.shown('db'), 'running on h1, pending: awaits_volume');
    assert.match(
      explainRestartObstacle(c.view, c.volume()) ?? '',
      /the update of db waits/,
      'nor may a backup stop it',
    );
    await c.begin('move');
    await c.hold();
    await c.end('h2');
    await c.settle(60_000);
    assert.deepEqual([c.shown('db'), updateOf(c)], ['running on h2', 'completed']);
  }
});

test('volumes: after a restore, a stranded task is replaced at once, and never returns to the old data', async () => {
  for (const policy of [undefined, 'empty'] as const) {
    const c = await withDatabase({}, policy);
    const { id } = c.task('db');
    await c.setDown('h1');
    await c.begin('restore');
    await c.end('h3');
    assert.equal(c.shown('db'), 'running on h3');
    await c.setUp('h1');
    const { state, reason_code } = c.view.tasks.get(id)!.status;
    assert.deepEqual([state, reason_code], ['shutdown', 'volume_replaced']);
    for (const id of ['h2', 'h3'])
      await c.setSpec(id, { availability: 'drain', drain_deadline: formatRfc3339(c.clock.now()) });
    assert.equal(c.shown('db'), 'pending: awaits_volume');
  }
});

test('volumes: a hold stops all services of the volume but no job, and they start as soon as it ends', async () => {
  const c = await withDatabase();
  await c.deployAll({ reader: { mounts: ['data:ro'] }, dump: JOB, agent: { mode: { global: {} } } });
  const onHome = (): string[] =>
    [...c.view.tasks.byNode('h1')].filter(({ status }) => status.state === 'running').map((task) => task.service_name);
  await c.begin('backup');
  await c.hold();
  assert.deepEqual(onHome(), ['dump']);
  assert.equal(c.tasks('db')[0]?.status.err, 'stopped for a backup of volume data');
  assert.equal(c.shown('db'), 'pending: volume_held');
  assert.equal(c.shown('agent'), 'running on h2, running on h3, pending on h1: volume_held');
  const before = c.clock.now();
  await c.end();
  assert.deepEqual(onHome().sort(), ['agent', 'db', 'dump', 'reader']);
  assert.ok(c.clock.now() - before < 500, 'there is no restart delay');
});

test('volumes: a replica with its own copy waits for the hold of that copy, and new ones avoid it', async () => {
  const c = await withDatabase(replicas(2));
  await c.begin('backup', 'data@h1');
  await c.hold('data@h1');
  await c.deploy('db', replicas(4));
  assert.equal(c.shown('db'), 'running on h2, pending: volume_held, running on h3, running on h2');
  await c.end(undefined, 'data@h1');
  assert.equal(c.shown('db'), 'running on h2, running on h1, running on h3, running on h2');
});

test('volumes: updates, scaling and drains during a hold start nothing, and fail no update', async () => {
  const careful = { update_config: { failure_action: 'rollback', parallelism: 1, monitor: 60e9 } } as const;
  const c = await withDatabase(careful, 'empty');
  await c.deploy('db', { ...careful, image: 'app:2' });
  await c.begin('move');
  await c.hold();
  for (const act of [
    () => c.settle(30_000),
    () => c.deploy('db', { ...careful, image: 'app:3' }),
    () =>
      c
        .deploy('db', { ...careful, image: 'app:3', ...replicas(0) })
        .then(() => c.deploy('db', { ...careful, image: 'app:3' })),
    () => c.setSpec('h1', { availability: 'drain' }),
  ]) {
    await act();
    assert.deepEqual([c.shown('db'), updateOf(c)], ['pending: volume_held', 'updating']);
  }
  await c.end('h3');
  await c.settle(120_000);
  const { image } = c.task('db').spec.container_spec;
  assert.deepEqual([c.shown('db'), image, updateOf(c)], ['running on h3', 'app:3', 'completed']);
});

test('volumes: only the deadline of a drain stops a task, which returns with its node', async () => {
  const c = await withDatabase(START_FIRST);
  await c.setSpec('h1', { availability: 'drain' });
  assert.equal(c.shown('db'), 'running on h1, pending: awaits_volume');
  await c.setSpec('h1', { availability: 'drain', drain_deadline: formatRfc3339(c.clock.now()) });
  assert.deepEqual([c.shown('db'), c.tasks('db')[0]?.status.state], ['pending: awaits_volume', 'shutdown']);
  await c.setSpec('h1', { availability: 'active' });
  assert.deepEqual([c.shown('db'), c.mostAtOnce], ['running on h1', 1]);
});

test('volumes: a drained task runs while its volume is moved, and after a failure, until the deadline', async () => {
  const moving = async (drain_deadline = (_now: number) => ''): Promise<VolumeCluster> => {
    const c = await withDatabase();
    await c.begin('move');
    await c.setSpec('h1', { availability: 'drain', drain_deadline: drain_deadline(c.clock.now()) });
    await c.settle(60_000);
    assert.equal(c.shown('db'), 'running on h1');
    return c;
  };
  const [moved, failed, late] = [await moving(), await moving(), await moving((now) => formatRfc3339(now + 90_000))];
  await moved.hold();
  await moved.end('h3');
  assert.equal(moved.shown('db'), 'running on h3');
  await failed.end();
  await late.settle(30_000);
  assert.equal(failed.shown('db'), 'running on h1, pending: awaits_volume');
  assert.equal(late.shown('db'), 'pending: awaits_volume');

  const stopped = await moving();
  await stopped.hold();
  await stopped.end();
  assert.deepEqual([stopped.shown('db'), stopped.mostAtOnce], ['running on h1', 1]);
});

test('volumes: a service that is scaled down keeps the data of its first slot', async () => {
  for (const steps of [[1], [0, 1]]) {
    const c = await withDatabase(replicas(3));
    for (const count of steps) await c.deploy('db', replicas(count));
    await c.deploy('db', { image: 'app:2' });
    assert.equal(c.shown('db'), 'running on h1');
  }
});

test('volumes: a rebalance leaves tasks with their data', async () => {
  const c = await VolumeCluster.start();
  for (const id of ['h2', 'h3']) await c.setSpec(id, { availability: 'pause' });
  await c.deployAll({ db: { mounts: ['data-{{.Task.Slot}}'], ...replicas(3) }, web: { mounts: [], ...replicas(3) } });
  for (const id of ['h2', 'h3']) await c.setSpec(id, { availability: 'active' });
  const moves = runToCompletion(planRebalanceMoves(c.view, [...c.view.services.values()]));
  assert.deepEqual(
    moves.map(({ service_name }) => service_name),
    ['web', 'web'],
  );
});

test('scaling: back at one replica, the task waits for its data, and the copy of the second one is split', async () => {
  const c = await VolumeCluster.start();
  await c.deploy('db');
  await c.setDown('h1');
  await c.deploy('db', replicas(2));
  await c.deploy('db', replicas(1));
  assert.equal(c.shown('db'), 'running on h1: awaits_volume');
  await c.setUp('h1');
  assert.deepEqual([c.shown('db'), c.records()], ['running on h1', ['data on h1 for db; split on h2']]);
});

test('scaling: when all replicas have left the data, that shows, and one replica returns to it', async () => {
  const c = await VolumeCluster.start();
  await c.deploy('db');
  await c.deploy('db', replicas(2));
  assert.equal(c.volume().bypassed, false);
  await c.setDown('h1');
  await c.settle(120_000);
  await c.setUp('h1');
  assert.equal(c.volume().bypassed, true);
  await c.deploy('db', replicas(1));
  assert.deepEqual([c.shown('db'), c.volume().bypassed], ['running on h1', false]);
});

test('scaling: another mode does not change which copy is true', async () => {
  const c = await VolumeCluster.start();
  await c.setDown('h1');
  await c.deploy('db');
  await c.setUp('h1');
  for (const overrides of [{ mode: { global: {} } }, {}]) await c.remove('db').then(() => c.deploy('db', overrides));
  assert.deepEqual([c.shown('db'), c.records()], ['running on h2', ['data on h2 for db; split on h1; split on h3']]);
});

test('scaling: of slots with volumes of their own, the first stays, also while its node is down', async () => {
  const c = await VolumeCluster.start();
  const mounts = ['part-{{.Task.Slot}}'];
  await c.deploy('db', { mounts });
  await c.setDown('h1');
  for (const count of [2, 1]) await c.deploy('db', { ...replicas(count), mounts });
  assert.deepEqual([c.task('db').slot, c.shown('db')], [1, 'running on h1: awaits_volume']);
});
