/** The store's refusals, for transactions that no scheduler has decided. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { markStale, withTrueCopy } from '../../../model/volume/copies.js';
import { makeService, makeTask } from '../../../proto/objects.js';
import type { Task } from '../../../proto/types.js';
import { StatusWriter } from '../../cluster/dispatcher/status-writer.js';
import type { StoreChange } from '../../store/types.js';
import { DATA, on, report, server } from '../../testing/database-servers.js';
import { Hosts, mounting } from '../../testing/host-path-cluster.js';
import { specOf, type VolumeCluster } from '../../testing/volume-cluster.js';
import { listImageServices } from '../tasks/image-history.js';
import { buildVolumeUpdate } from '../volumes/operation.js';
import { admitTransaction } from './admission.js';

const REFUSED = (message: RegExp) => ({ code: 'ASSIGNMENT_REFUSED', message });

const assign = (task: Task, node_id: string): StoreChange => ({
  action: 'update',
  kind: 'task',
  object: { ...task, node_id, status: { ...task.status, state: 'assigned' } },
});

/** Leaves the service with a pending task, since its node takes none. */
async function restartOnPausedNode(c: VolumeCluster, name: string): Promise<Task> {
  const task = c.task(name);
  await c.setSpec(task.node_id, { availability: 'pause' });
  await c.change({ action: 'update', kind: 'task', object: makeTask({ ...task, status: { state: 'failed' } }) });
  await c.settle(60_000);
  assert.equal(c.task(name).status.state, 'pending');
  return c.task(name);
}

test('admission: a task is not assigned away from its volume, even if the record goes along', async () => {
  const { cluster: c } = await Hosts.start();
  await c.setOnLoss('wait');
  await c.deploy('db');
  await assert.rejects(
    c.change({ action: 'update', kind: 'task', object: { ...c.task('db'), node_id: 'h2' } }),
    REFUSED(/h1/),
  );
  const task = await restartOnPausedNode(c, 'db');
  const now = formatRfc3339(c.clock.now());
  const moved = buildVolumeUpdate(withTrueCopy(c.volume('data'), { nodeId: 'h2', oldCopy: markStale(now), now }));
  await assert.rejects(c.change(assign(task, 'h2')), REFUSED(/cannot start on node h2: .*data.* h1/));
  await assert.rejects(c.change(moved, assign(task, 'h2')), REFUSED(/data.* h1/));
  await c.change(assign(task, 'h1'));
  assert.equal(c.shown('db'), 'running on h1');
});

test('admission: nor away from its host folder', async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  hosts.put('empty', ['h1:/d']);
  hosts.put('files', ['h2:/d']);
  await c.deploy('db', mounting(['/d']));
  const task = await restartOnPausedNode(c, 'db');
  await assert.rejects(c.change(assign(task, 'h1')), REFUSED(/the data in \/d is on h2/));
});

test('admission: a task without mounts is not assigned while its service lacks served data', async () => {
  const { cluster: c } = await Hosts.start();
  await c.deploy('db', { mounts: [] });
  for (const id of ['h2', 'h3']) await c.setSpec(id, { availability: 'pause' });
  const task = await restartOnPausedNode(c, 'db');
  await report(c, 'h2', { service: 'db', volume: 'new', epoch: c.clock.now() + 86_400_000 });
  await assert.rejects(c.change(assign(task, 'h1')), REFUSED(/would get older data/));
});

test('admission: two servers do not get one folder, one after the other or in one transaction', async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  hosts.put('empty', ['h1:/srv/db']);
  await c.setSpec('h1', { availability: 'pause' });
  await c.deployAll({ a: server('/srv/db'), b: server('/srv/db') });
  const [a, b] = [assign(c.task('a'), 'h1'), assign(c.task('b'), 'h1')];
  await assert.rejects(c.change(a, b), REFUSED(/in use by a/));
  await c.change(a);
  await assert.rejects(c.change(assign(c.task('b'), 'h1')), REFUSED(/in use by a/));
});

test("admission: a node's report is stored whatever it says, and assigns no task", async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  hosts.put('files', ['h1:/srv/db']);
  await c.deploy('a', server('/srv/db'));
  await c.deploy('b', server('/srv/db', { ...on('h1'), mode: { global: {} } }));
  const { id, status } = c.task('b');
  const writer = new StatusWriter(c.store, silentLog);
  await writer.writeTaskStatus('h1', id, { ...status, state: 'assigned' });
  assert.equal(c.view.tasks.get(id)?.status.state, 'pending');
  await writer.writeTaskStatus('h1', id, { ...status, state: 'running' });
  assert.equal(c.view.tasks.get(id)?.status.state, 'running');
});

test('admission: a refusal delays no other task, and the scheduler decides again only after a pause', async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  hosts.put('files', ['h1:/srv/db']);
  // Each of the scheduler's transactions for b arrives as one for a node that lacks the folder.
  const update = c.store.update.bind(c.store);
  let attempts = 0;
  const misplace = (change: StoreChange): StoreChange => {
    if (change.kind !== 'task' || change.object.service_name !== 'b' || change.object.status.state !== 'assigned')
      return change;
    attempts++;
    return { ...change, object: { ...change.object, node_id: 'h2' } };
  };
  c.store.update = (decide, options) => update((view) => decide(view).map(misplace), options);
  await c.deployAll({ b: server('/srv/db'), web: mounting(['/srv/db:ro']) });
  await c.settle(60_000);
  assert.deepEqual([c.shown('b'), c.shown('web')], ['pending', 'running on h1']);
  assert.ok(attempts > 1 && attempts < 60, `${attempts} attempts`);
});

test("admission: a second server waits for a slot's anonymous volume, also between that slot's tasks", async () => {
  const { cluster: c } = await Hosts.start();
  const name = 'a'.repeat(64);
  await c.setOnLoss('wait');
  await c.deploy('db', { mounts: [], image: 'postgres:15' });
  const first = c.task('db');
  const status = { ...first.status, written_anonymous_volumes: [{ name, target: DATA }] };
  await c.change({ action: 'update', kind: 'task', object: { ...first, status } });
  await c.deploy('copy', server(name));
  assert.equal(c.shown('copy'), 'pending: directory_in_use');
  const stopped = { ...c.view.services.byName('db')!, stopped: true };
  await c.change({ action: 'update', kind: 'service', object: stopped });
  await c.settle(60_000);
  assert.deepEqual([c.shown('db'), c.shown('copy')], ['', 'pending: directory_in_use']);
  await c.remove('db');
  assert.equal(c.shown('copy'), `running on ${first.node_id}`);
});

test('admission: the datasets of a service are computed without a look at all nodes', async (t) => {
  const { cluster: c } = await Hosts.start();
  await report(c, 'h2', { service: 'web', volume: 'old' });
  const listNodes = t.mock.method(c.view.nodes, 'values');
  const create = (name: string, mounts: string[]): StoreChange[] =>
    admitTransaction(c.view, [
      { action: 'create', kind: 'service', object: makeService({ id: name, spec: specOf(name, { mounts }) }) },
    ]);
  assert.deepEqual(create('other', []), []);
  assert.notDeepEqual(create('web', ['old']), []);
  assert.equal(listNodes.mock.callCount(), 0);
});

test('admission: the mounts of a database concern only its clients', async () => {
  const { cluster: c } = await Hosts.start();
  const waitFor = (service: string, condition: 'started' | 'completed') => ({ depends_on: [{ service, condition }] });
  const clients = {
    caller: { task_template: { container_spec: { image: 'app:1', env: ['DB_HOST=db'] } } },
    migration: waitFor('db', 'started'),
    migrated: waitFor('migration', 'completed'),
  };
  for (const [id, overrides] of Object.entries({ ...clients, other: {} }))
    await c.change({ action: 'create', kind: 'service', object: makeService({ id, spec: specOf(id, overrides) }) });
  const object = makeService({ id: 'db', spec: specOf('db', { image: 'postgres:17' }) });
  assert.deepEqual(listImageServices(c.view, { action: 'create', kind: 'service', object }), [
    'db',
    ...Object.keys(clients),
  ]);
});
