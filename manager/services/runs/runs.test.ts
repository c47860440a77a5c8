import assert from 'node:assert/strict';
import test from 'node:test';
import { limits } from '../../../lib/limits.js';
import { collectItems } from '../../../lib/listing.js';
import { EXEC_LABEL, STACK_LABEL } from '../../../model/labels.js';
import type { PrepareRunRequest } from '../../../proto/gen/swarm/v1/PrepareRunRequest.js';
import type { Task } from '../../../proto/types.js';
import { apiWith } from '../../testing/api.js';
import { callAs } from '../../testing/roles.js';
import { VolumeCluster } from '../../testing/volume-cluster.js';
import { RunReconciler } from './reconciler.js';

const ADMIN = callAs('admin');
const USUAL = { args: ['sh'], entrypoint: [], env: [], user: '', dir: '', tty: false, volumes: 'volumes_auto' };

async function setUp() {
  const cluster = await VolumeCluster.start();
  const reconciler = new RunReconciler(cluster.options);
  reconciler.start();
  const api = apiWith(cluster.options);
  const stored = (id: string): Task => cluster.view.tasks.get(id) ?? assert.fail('it is removed');
  const create = (ref: string, more: Partial<PrepareRunRequest> = {}, call = ADMIN) =>
    api.prepareRun({ ...USUAL, ref, ...more } as PrepareRunRequest, call);
  const follow = (id: string, call = ADMIN) => api.followRun({ id, seen: 0, start: true }, call);
  const run = async (ref: string, more: Partial<PrepareRunRequest> = {}): Promise<string> => {
    const { id } = (await create(ref, more)).task;
    await cluster.settle();
    assert.equal(stored(id).status.state, 'ready', 'it waits for its command');
    await follow(id);
    await cluster.settle();
    assert.equal(stored(id).status.state, 'running');
    return id;
  };
  const setStopped = (stopped: boolean) =>
    api.setStopped({ refs: ['db'], stopped }, ADMIN).then(() => cluster.settle());
  const isReadOnly = (id: string) => stored(id).spec.container_spec.mounts[0]?.read_only;
  await cluster.deployAll({ db: {}, web: { mounts: [] } });
  return { cluster, reconciler, api, stored, create, follow, run, setStopped, isReadOnly };
}

test('runs: a run is no task of its service, outlasts its update, and is not replaced', async () => {
  const { cluster, api, stored, run } = await setUp();
  const id = await run('web');
  await cluster.deploy('web', { mounts: [], image: 'app:2' });
  assert.equal(stored(id).status.state, 'running');
  assert.equal(
    (await collectItems((await api.listTasks({ filters: {} }, ADMIN)).tasks)).filter((task) => task.id === id).length,
    0,
  );
  await cluster.setDown(stored(id).node_id);
  assert.match(stored(id).run?.end_reason ?? '', /its node h\d is down/);
  assert.equal([...cluster.view.tasks.values()].filter((task) => task.run).length, 1);
});

test('runs: the leader removes one that nobody renews, and a new leader counts from the start', async () => {
  const { cluster, reconciler, stored, follow, run } = await setUp();
  const [kept, left] = [await run('web'), await run('web')];
  await cluster.settle(limits.run_lease_ms / 2);
  await reconciler.stop();
  reconciler.start();
  await cluster.settle(limits.run_lease_ms * 0.75);
  assert.equal(stored(left).status.state, 'running');
  await follow(kept);
  await cluster.settle(limits.run_lease_ms / 2);
  assert.deepEqual([stored(kept).status.state, cluster.view.tasks.get(left)], ['running', undefined]);
});

test('runs: one that was ended never starts', async () => {
  const { cluster, api, create, follow } = await setUp();
  const { id } = (await create('web')).task;
  await api.endRun({ id }, ADMIN);
  await Promise.allSettled([follow(id)]); // it may be gone already
  await cluster.settle();
  assert.equal(cluster.view.tasks.get(id), undefined);
});

test('runs: the volume of a service is read-only until that is stopped, whose start then waits', async () => {
  const { cluster, api, stored, run, setStopped, isReadOnly } = await setUp();
  const home = cluster.volume('data').node_id;
  const reader = await run('db');
  assert.deepEqual(
    [stored(reader).node_id, stored(reader).expected_volumes, isReadOnly(reader)],
    [home, ['data'], true],
  );
  await setStopped(true);
  const writer = await run('db');
  assert.deepEqual([isReadOnly(writer), isReadOnly(await run('db'))], [false, true]);
  await setStopped(false);
  assert.equal(cluster.shown('db'), 'pending: volume_held');
  await api.endRun({ id: writer }, ADMIN);
  await cluster.settle();
  assert.equal(cluster.shown('db'), `running on ${home}`);
});

test('runs: a backup ends only a run that shares the volume for writing, and a move ends all', async () => {
  const { cluster, stored, create, run } = await setUp();
  const [reader, writer] = [await run('db'), await run('db', { volumes: 'volumes_write' })];
  await cluster.begin('backup');
  await cluster.hold();
  assert.deepEqual([stored(reader).status.state, stored(writer).status.state], ['running', 'shutdown']);
  await cluster.end();
  await cluster.begin('move');
  await assert.rejects(create('db'), /a move of data is under way/);
  await cluster.hold();
  assert.match(stored(reader).run?.end_reason ?? '', /stopped for a move/);
});

test('runs: none starts away from the data, unless it leaves the volumes out', async () => {
  const { cluster, stored, create, run } = await setUp();
  await cluster.setDown(cluster.volume('data').node_id);
  await assert.rejects(create('db'), { code: 'RUN_WITHOUT_DATA' });
  assert.deepEqual(stored(await run('db', { volumes: 'volumes_none' })).spec.container_spec.mounts, []);
  await cluster.deploy('new', { mounts: ['other'], mode: { replicated: { replicas: 0 } } });
  await assert.rejects(create('new'), { code: 'RUN_WITHOUT_DATA' });
});

test('runs: that of a service in the network of another one joins it too, or is refused', async () => {
  const { cluster, api, stored, create, run } = await setUp();
  await cluster.deploy('app', { task_template: { container_spec: { image: 'app:1' }, network_owner: 'web' } });
  const { id, node_id } = cluster.task('web');
  const task = stored(await run('app'));
  assert.deepEqual([task.owner_task?.id, task.node_id], [id, node_id]);
  await api.setStopped({ refs: ['web'], stopped: true }, ADMIN);
  await cluster.settle();
  await assert.rejects(create('app'), { code: 'RUN_WITHOUT_NETWORK' });
});

test('runs: exec=off holds, also between the creation and the start', async () => {
  const { cluster, create, follow } = await setUp();
  const { id } = (await create('web')).task;
  await cluster.deploy('web', { mounts: [], labels: { [EXEC_LABEL]: 'off' } });
  await assert.rejects(create('web'), { code: 'RUN_CLOSED' });
  await assert.rejects(follow(id), { code: 'RUN_CLOSED' });
});

test('runs: the role deploy gets them only in its own, confined stacks', async () => {
  const { cluster, api, stored, create, follow, run } = await setUp();
  const deployer = callAs('deploy');
  const own = (privileged: boolean) => ({
    labels: { [STACK_LABEL]: 'shop' },
    task_template: { container_spec: { image: 'app:1', privileged }, networks: [{ target: 'none' }] },
  });
  await cluster.deploy('shop_web', own(false));
  const { id } = (await create('shop_web', {}, deployer)).task;
  assert.notEqual(stored(id).confinement, null);
  await assert.rejects(create('shop_web', {}, callAs('view')), { code: 'ACCESS_REFUSED' });
  const foreign = await run('web');
  for (const call of [create('web', {}, deployer), follow(foreign, deployer), api.endRun({ id: foreign }, deployer)])
    await assert.rejects(call, { code: 'STACK_REFUSED' });
  await cluster.deploy('shop_web', own(true));
  await assert.rejects(create('shop_web', {}, deployer), { code: 'UNCONFINED' });
});
