import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339, HOUR, SECOND } from '../../../lib/clock.js';
import { runInSlices } from '../../../lib/slices.js';
import { NO_SAMPLES } from '../../../model/health/problem.js';
import { buildHealthReport } from '../../../model/health/report.js';
import { computeAlertTimes } from '../../../model/health/times.js';
import { ON_LOSS_LABEL, MULTI_WRITER_LABEL } from '../../../model/labels.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { HostPathInput } from '../../../proto/gen/swarm/v1/HostPath.js';
import type { MountInput } from '../../../proto/gen/swarm/v1/Mount.js';
import type { NodeStatusInput } from '../../../proto/gen/swarm/v1/NodeStatus.js';
import { makeNode, makeTask } from '../../../proto/objects.js';
import type { OnLoss } from '../../../proto/types.js';
import { checkRemovalConsent } from '../../rules/volumes/node-removal.js';
import { checkNoDownWriters } from '../../rules/volumes/down-writers.js';
import { createStoreDraft } from '../../store/draft.js';
import { Hosts } from '../../testing/host-path-cluster.js';
import { START_FIRST, VolumeCluster, type SpecOverrides } from '../../testing/volume-cluster.js';

const PGDATA = '/var/lib/postgresql/data';
const onNfs = (target: string): MountInput => ({
  type: 'volume',
  source: 'nas',
  target,
  volume_options: { driver_config: { name: 'local', options: { type: 'nfs', device: 'nas:/db' } } },
});
const run = (image: string, mount: MountInput, constraints: string[] = []): SpecOverrides => ({
  task_template: { container_spec: { image, mounts: [mount] }, placement: { constraints } },
});
const POSTGRES = run('postgres:15', onNfs(PGDATA));
const NEXT_POSTGRES = run('postgres:15.1', onNfs(PGDATA));
const SQLITE = run('notes:1', onNfs('/data'));
const WAITS = 'running on h1: awaits_volume';

async function start(service: SpecOverrides): Promise<VolumeCluster> {
  const cluster = await VolumeCluster.start();
  await cluster.deploy('db', service);
  assert.equal(cluster.shown('db'), 'running on h1');
  return cluster;
}
function setOnLoss(cluster: VolumeCluster, on_loss: OnLoss): Promise<void> {
  const stored = cluster.view.cluster()!;
  return cluster.change({
    action: 'update',
    kind: 'cluster',
    object: { ...stored, spec: { ...stored.spec, on_loss } },
  });
}
function setDown(cluster: VolumeCluster, id: string, fields: NodeStatusInput = {}): Promise<void> {
  const status = { state: 'down', down_since: formatRfc3339(cluster.clock.now()), ...fields } as const;
  return cluster.change({
    action: 'update',
    kind: 'node',
    object: makeNode({ ...cluster.view.nodes.get(id), status }),
  });
}
const stall = (cluster: VolumeCluster, id = 'h1'): Promise<void> => setDown(cluster, id, { host_reachable: true });
const removeNode = (cluster: VolumeCluster, id: string): Promise<void> =>
  cluster.change({ action: 'remove', kind: 'node', object: cluster.view.nodes.get(id)! });

async function readStatus({ view, clock }: VolumeCluster): Promise<string> {
  const context = { view, now: clock.now(), times: computeAlertTimes(view.cluster()), samples: NO_SAMPLES };
  const { troubles } = await runInSlices(buildHealthReport(context), clock);
  return troubles.flatMap(({ problems, advice }) => [...problems.map(({ text }) => text), advice]).join('\n');
}

test('shared storage: while its host answers, a sole writer stays, under any settings', async () => {
  for (const service of [POSTGRES, SQLITE]) {
    const cluster = await start({ ...service, volumes: [{ source: 'nas', on_loss: 'empty' }] });
    await stall(cluster);
    await cluster.settle(HOUR);
    assert.equal(cluster.shown('db'), WAITS);
    assert.match(
      cluster.task('db').status.err,
      /may still write .* on node h1, which is down although its host answers/,
    );
    await setDown(cluster, 'h1');
    assert.equal(cluster.shown('db'), 'running on h2');
  }
});

test('shared storage: tasks without state, or made for sharing, fail over at once', async () => {
  const services = [
    run('nginx', onNfs('/usr/share/nginx/html')),
    run('notes:1', { ...onNfs('/data'), read_only: true }),
    { ...SQLITE, labels: { [MULTI_WRITER_LABEL]: '/data' } },
  ];
  for (const service of services) {
    const cluster = await start(service);
    await stall(cluster);
    assert.equal(cluster.shown('db'), 'running on h2');
  }
});

test("shared storage: if its host does not answer, x-on-loss decides, or else the swarm's setting", async () => {
  const cases: [SpecOverrides, string, OnLoss?][] = [
    [POSTGRES, WAITS],
    [POSTGRES, WAITS, 'inherit'],
    [POSTGRES, 'running on h2', 'empty'],
    [{ ...POSTGRES, volumes: [{ source: 'nas', on_loss: 'wait' }] }, WAITS, 'empty'],
    [{ ...POSTGRES, volumes: [{ source: 'nas', on_loss: 'empty' }] }, 'running on h2'],
    [{ ...POSTGRES, labels: { [ON_LOSS_LABEL]: 'empty' } }, 'running on h2'],
    [SQLITE, 'running on h2', 'empty'],
    [{ ...SQLITE, labels: { [ON_LOSS_LABEL]: 'wait' } }, WAITS, 'empty'],
    [SQLITE, WAITS],
    [run('flows:1', onNfs('/home/node/.flows')), WAITS],
    [{ ...SQLITE, volumes: [{ source: 'nas', on_loss: 'empty' }] }, 'running on h2'],
    [{ ...SQLITE, labels: { [MULTI_WRITER_LABEL]: '/data' } }, 'running on h2'],
    [run('notes:1', { ...onNfs('/data'), read_only: true }), 'running on h2'],
    [run('notes:1', onNfs('/var/cache/notes')), 'running on h2'],
    [run('nginx', onNfs('/usr/share/nginx/html')), 'running on h2'],
  ];
  for (const [index, [service, expected, onLoss = 'wait']] of cases.entries()) {
    const cluster = await start(service);
    await setOnLoss(cluster, onLoss);
    await setDown(cluster, 'h1');
    assert.equal(cluster.shown('db'), expected, `case ${index}`);
  }
});

test('shared storage: the wait of an unknown program names the setting that ends it', async () => {
  const cluster = await start(SQLITE);
  await setDown(cluster, 'h1');
  assert.match(cluster.task('db').status.err, /"swarm node rm h1"\. If the program can share .*x-multi-writer/);
  await cluster.deploy('db', { ...SQLITE, labels: { [MULTI_WRITER_LABEL]: '/data' } });
  assert.equal(cluster.shown('db'), 'running on h2');
});

test('start-first: a database server that changes its directory stops first, unless it has a check', async () => {
  for (const [healthcheck, expected] of [
    [null, 'ready'],
    [{ test: ['CMD', 'pg_isready'] }, 'running'],
  ] as const) {
    const define = (source: string): SpecOverrides => ({
      ...START_FIRST,
      task_template: {
        container_spec: {
          image: 'postgres:15',
          healthcheck: healthcheck && { test: [...healthcheck.test] },
          mounts: [{ type: 'volume', source, target: PGDATA }],
        },
        placement: { constraints: ['node.id==h1'] },
      },
    });
    const cluster = await start(define('first'));
    cluster.stops = () => false;
    await cluster.deploy('db', define('second'));
    assert.equal(cluster.task('db').status.state, expected);
  }
});

test('shared storage: the removal of the node ends the wait, and needs consent while its host answers', async () => {
  const cluster = await start(POSTGRES);
  const check = (request: object) => () =>
    checkRemovalConsent(cluster.view, cluster.view.nodes.get('h1')!, { ref: 'h1', force: true, ...request });
  await stall(cluster);
  assert.throws(check({ accept_data_risk: false }), { code: 'NODE_HAS_DATA' });
  assert.throws(check({ force: false }), { code: 'NODE_HAS_DATA' });
  assert.doesNotThrow(check({ accept_data_risk: true }));
  await setDown(cluster, 'h1');
  assert.doesNotThrow(check({ accept_data_risk: false }));
  assert.match(cluster.task('db').status.err, /"swarm node rm h1"/);
  assert.match(await readStatus(cluster), /db\.1 may still write[^]*no container runs there.*"swarm node rm h1"/);
  await removeNode(cluster, 'h1');
  assert.equal(cluster.shown('db'), 'running on h2');
});

test('shared storage: no deploy, drain or other service brings a second writer', async () => {
  const changes: [string, (cluster: VolumeCluster) => Promise<void>][] = [
    ['db', (cluster) => cluster.deploy('db', NEXT_POSTGRES)],
    ['db', (cluster) => cluster.setSpec('h1', { availability: 'drain' })],
    ['db', (cluster) => cluster.remove('db').then(() => cluster.deploy('db', POSTGRES))],
    ['pg', (cluster) => cluster.remove('db').then(() => cluster.deploy('pg', POSTGRES))],
  ];
  for (const [name, change] of changes) {
    const cluster = await start(POSTGRES);
    await stall(cluster);
    await change(cluster);
    await cluster.settle(HOUR);
    assert.equal(cluster.shown(name), 'pending: awaits_volume');
    cluster.stops = () => false;
    await cluster.setUp('h1');
    assert.doesNotMatch(cluster.shown(name), /running/, 'the node is back, but the old task still stops');
    cluster.stops = () => true;
    await cluster.settle();
    assert.match(cluster.shown(name), /^running on h\d$/);
  }
});

test('shared storage: a renamed sole writer waits for its former task', async () => {
  const cluster = await start(SQLITE);
  await stall(cluster);
  await cluster.remove('db');
  await cluster.deploy('notes', SQLITE);
  assert.equal(cluster.shown('notes'), 'pending: awaits_volume');
  await setDown(cluster, 'h1');
  assert.equal(cluster.shown('notes'), 'pending: awaits_volume');
  await removeNode(cluster, 'h1');
  assert.equal(cluster.shown('notes'), 'running on h2');
});

test('shared storage: a prepared successor waits for a task that has not confirmed its stop', async () => {
  const cluster = await start(SQLITE);
  cluster.stops = () => false;
  await cluster.deploy('db', run('notes:2', onNfs('/data'), ['node.id==h2']));
  await cluster.settle(HOUR);
  assert.equal(cluster.shown('db'), 'ready on h2');
  assert.match(await readStatus(cluster), /db\.1 may still write .* on node h1\nRestart swarmd or the engine/);
  await stall(cluster);
  assert.equal(cluster.shown('db'), 'ready on h2');
  await setDown(cluster, 'h1');
  assert.equal(cluster.shown('db'), 'ready on h2');
  await removeNode(cluster, 'h1');
  assert.equal(cluster.shown('db'), 'running on h2');
});

test('shared storage: a successor that was only prepared on a lost node holds nothing', async () => {
  const cluster = await start(POSTGRES);
  cluster.stops = () => false;
  await cluster.deploy('db', run('postgres:15', onNfs(PGDATA), ['node.id!=h1']));
  assert.equal(cluster.shown('db'), 'ready on h2');
  await setDown(cluster, 'h2');
  cluster.stops = () => true;
  await cluster.settle();
  assert.equal(cluster.shown('db'), 'running on h3');
});

test('shared storage: a failover under an earlier setting holds no later task', async () => {
  const cluster = await start(POSTGRES);
  await setOnLoss(cluster, 'empty');
  await setDown(cluster, 'h1');
  const failedOver = { ...cluster.task('db'), running_since: formatRfc3339(cluster.clock.now()) };
  await cluster.change({ action: 'update', kind: 'task', object: failedOver });
  await setOnLoss(cluster, 'wait');
  await cluster.deploy('db', NEXT_POSTGRES);
  assert.deepEqual(
    cluster
      .tasks('db')
      .flatMap((task) => (isDesiredToRun(task) ? [task.spec.container_spec.image, task.status.state] : [])),
    ['postgres:15.1', 'running'],
  );
});

test('shared storage: a lost server keeps its directory after its service has gone on with another', async () => {
  const cluster = await start(POSTGRES);
  const other = { ...onNfs(PGDATA), source: 'nas2' };
  other.volume_options = { driver_config: { name: 'local', options: { type: 'nfs', device: 'nas:/other' } } };
  await cluster.deploy('extra', POSTGRES);
  await setDown(cluster, 'h1');
  await cluster.deploy('db', run('postgres:15', other));
  const moved = { ...cluster.task('db'), running_since: formatRfc3339(cluster.clock.now()) };
  await cluster.change({ action: 'update', kind: 'task', object: moved });
  await cluster.settle(HOUR);
  assert.deepEqual([moved.status.state, moved.node_id], ['running', 'h2']);
  assert.equal(cluster.task('extra').status.state, 'pending');
});

test('shared storage: the server of a node that has left gets the time to stop', async () => {
  const cluster = await start(POSTGRES);
  await setDown(cluster, 'h1', { has_left: true });
  assert.equal(cluster.shown('db'), 'ready on h2');
  await cluster.settle(HOUR);
  assert.equal(cluster.shown('db'), 'running on h2');
});

test('shared storage: status reports two servers on different hosts, also if one node is down', async () => {
  const cluster = await start(POSTGRES);
  await stall(cluster);
  await cluster.clock.advance(HOUR);
  const first = cluster.task('db');
  const second = makeTask({ ...first, id: 'second', created_at: '', node_id: 'h2', status: { state: 'running' } });
  await cluster.change({ action: 'create', kind: 'task', object: second });
  assert.match(await readStatus(cluster), /db\.1 on h2 and db\.1 on h1 both run on the volume nas/);
});

/** Only h1 has the folder. */
async function startWithFolder(path: string): Promise<VolumeCluster> {
  const hosts = await Hosts.start();
  await hosts.cluster.setOnLoss('wait');
  hosts.put('files', [`h1:${path}`]);
  return hosts.cluster;
}

test('host folder: removing the node with its only copy needs consent', async () => {
  const cluster = await startWithFolder('/srv/notes');
  await cluster.deploy('db', run('notes:1', { type: 'bind', source: '/srv/notes', target: '/data' }));
  await cluster.settle(SECOND);
  const check = (id: string, request: object) => () =>
    checkRemovalConsent(cluster.view, cluster.view.nodes.get(id)!, { ref: id, force: true, ...request });
  assert.throws(check('h1', { accept_data_risk: false }), { message: /h1 has the only copy of \/srv\/notes\./ });
  assert.doesNotThrow(check('h1', {}), "Docker's clients have only --force");
  assert.doesNotThrow(check('h2', { accept_data_risk: false }));
});

test('host folder: removing a lost node needs consent, also if the service that wrote there has gone', async () => {
  const notes = run('notes:1', { type: 'bind', source: '/srv/notes', target: '/data' });
  const cases = [
    // The node has last looked at the folder before the first write.
    { entry: { content: 'empty' }, wasWritten: true, isMounted: false, asks: true },
    { entry: { content: 'empty' }, wasWritten: true, isMounted: true, asks: true },
    { entry: { content: 'files' }, wasWritten: false, isMounted: true, asks: true },
    { entry: { content: 'files' }, wasWritten: false, isMounted: false, asks: false },
    { entry: { content: 'empty' }, wasWritten: false, isMounted: true, asks: false },
  ] satisfies { entry: HostPathInput; wasWritten: boolean; isMounted: boolean; asks: boolean }[];
  for (const { entry, wasWritten, isMounted, asks } of cases) {
    const cluster = wasWritten ? await startWithFolder('/srv/notes') : await VolumeCluster.start();
    if (wasWritten) {
      await cluster.deploy('removed', notes);
      await cluster.settle(SECOND);
      await cluster.change({ action: 'remove', kind: 'service', object: cluster.view.services.byName('removed')! });
    }
    await setDown(cluster, 'h1');
    if (isMounted) await cluster.deploy('db', { ...notes, mode: { replicated: { replicas: 0 } } });
    const view = createStoreDraft(cluster.view);
    const node = makeNode({ ...view.nodes.get('h1'), host_paths: [{ path: '/srv/notes', ...entry }] });
    view.nodes.put(node);
    const check = () => checkRemovalConsent(view, node, { ref: 'h1', force: true, accept_data_risk: false });
    if (asks) assert.throws(check, { message: /h1 has the only copy of \/srv\/notes\./ });
    else assert.doesNotThrow(check);
  }
});

test('host folder: a node that returns gets the next server only after its old one has stopped', async () => {
  const folder = { type: 'bind', source: '/srv/db', target: PGDATA } as const;
  const cluster = await startWithFolder('/srv/db');
  await cluster.deploy('db', run('postgres:15', folder, ['node.id==h1']));
  await cluster.settle(SECOND);
  await stall(cluster);
  await cluster.deploy('db', run('postgres:15.1', folder, ['node.id==h1']));
  cluster.stops = () => false;
  await cluster.setUp('h1');
  cluster.stops = () => true;
  await cluster.settle(SECOND);
  assert.deepEqual([cluster.shown('db'), cluster.mostAtOnce], ['running on h1', 1]);
});

test('host folder: that also holds if the old server was told to stop before its node went down', async () => {
  const cluster = await startWithFolder('/srv/db');
  await cluster.deploy('db', run('postgres:15', { type: 'bind', source: '/srv/db', target: PGDATA }, ['node.id==h1']));
  await cluster.settle(SECOND);
  const old = cluster.task('db');
  cluster.stops = () => false;
  await cluster.setSpec('h1', { availability: 'pause' });
  await cluster.change({ action: 'update', kind: 'task', object: { ...old, desired_state: 'shutdown' } });
  await stall(cluster);
  await cluster.setSpec('h1', { availability: 'active' });
  assert.deepEqual([cluster.task('db').follows, cluster.task('db').desired_state], [old.id, 'running']);
  await cluster.setUp('h1');
  cluster.stops = () => true;
  await cluster.settle();
  assert.deepEqual([cluster.shown('db'), cluster.mostAtOnce], ['running on h1', 1]);
});

test('local volume: replacing its data needs consent while the host of its task answers', async () => {
  const cluster = await start({});
  const check = () => checkNoDownWriters(cluster.view, cluster.volume('data'));
  assert.doesNotThrow(check);
  await stall(cluster);
  assert.throws(check, { code: 'TASK_MAY_WRITE', message: /db\.1 may still write to the volume data on h1/ });
});

test('local volume: that also holds for a host that may only be cut off', async () => {
  const cluster = await start({});
  const check = () => checkNoDownWriters(cluster.view, cluster.volume('data'));
  assert.doesNotThrow(check);
  await setDown(cluster, 'h1');
  assert.throws(check, { code: 'TASK_MAY_WRITE', message: /db\.1 may still write .* on h1, which does not answer/ });
  await removeNode(cluster, 'h1');
  assert.doesNotThrow(check);
});
