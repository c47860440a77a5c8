/** The scheduler, the orchestrator and the plans together. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { runToCompletion } from '../../../lib/slices.js';
import { MULTI_WRITER_LABEL } from '../../../model/labels.js';
import { applyCopyChoice } from '../../data/volumes/choice.js';
import { Hosts } from '../../testing/host-path-cluster.js';
import { specOf, START_FIRST, type SpecOverrides, type VolumeCluster } from '../../testing/volume-cluster.js';
import { findSharingProblems } from '../datasets/sharing-problems.js';
import { findDataRisks } from '../datasets/changes.js';
import { buildServiceUpdate } from '../specs/service-writes.js';
import { buildVolumeUpdate } from '../volumes/operation.js';
import { crash, DATA, inStack, on, plan, report, server } from '../../testing/database-servers.js';

test('directories: a second server waits, also while the first restarts or is stopped, and starts after its removal', async () => {
  const { cluster: c } = await Hosts.start();
  await c.deploy('db', server('data'));
  await report(c, 'h1', { service: 'db', volume: 'data', in_use: true });
  await c.deploy('postgres', server('data', { image: 'postgres:16' }));
  const shown = () => [c.shown('db'), c.shown('postgres')];
  assert.deepEqual(shown(), ['running on h1', 'pending: directory_in_use']);
  assert.match(c.task('postgres').status.err, /^volume data is in use by db, .*"swarm service rm postgres"/);
  await crash(c, 'db');
  await c.settle(60_000);
  assert.deepEqual(shown(), ['running on h1', 'pending: directory_in_use']);
  await c.change({ action: 'update', kind: 'service', object: { ...c.view.services.byName('db')!, stopped: true } });
  assert.deepEqual(shown(), ['', 'pending: directory_in_use']);
  await c.remove('db');
  assert.equal(c.shown('postgres'), 'running on h1');
});

test('directories: a successor under another name waits without an error until the old server has stopped', async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  hosts.put('files', ['h2:/srv/db']);
  hosts.put('files', ['h2:/srv/link'], { real_path: '/srv/db' });
  await c.deploy('db', server('/srv/db'));
  c.stops = () => false;
  await c.remove('db');
  await c.deploy('postgres', server('/srv/link'));
  assert.deepEqual([c.shown('postgres'), c.task('postgres').status.err], ['pending', '']);
  c.stops = () => true;
  await c.settle();
  assert.equal(c.shown('postgres'), 'running on h2');
});

test('directories: so does any program whose service takes the place of a removed one', async () => {
  const { cluster: c } = await Hosts.start();
  await c.deploy('git', server('files', { image: 'built/git' }));
  c.stops = () => false;
  await c.remove('git');
  await c.deploy('gitea', server('files', { image: 'built/gitea' }));
  assert.deepEqual([c.shown('gitea'), c.task('gitea').status.err], ['pending', '']);
  c.stops = () => true;
  await c.settle();
  assert.equal(c.shown('gitea'), 'running on h1');
});

test('directories: a server waits until the node of another one has said where its folder leads', async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  hosts.put('files', ['h2:/srv/db']);
  hosts.put('files', ['h2:/srv/link'], { real_path: '/srv/db' });
  await c.deploy('db', server('/srv/db'));
  hosts.silent.add('h2');
  await c.deploy('staging', server('/srv/link'));
  await c.settle(5000);
  assert.equal(c.shown('staging'), 'pending: awaits_path');
  hosts.silent.clear();
  await c.settle(30_000);
  assert.equal(c.shown('staging'), 'pending: directory_in_use');
});

test('directories: it also waits while the other one has no task', async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  hosts.put('files', ['h2:/srv/db']);
  hosts.put('files', ['h2:/srv/link'], { real_path: '/srv/db' });
  await c.deploy('db', server('/srv/db'));
  await c.change({ action: 'update', kind: 'service', object: { ...c.view.services.byName('db')!, stopped: true } });
  await c.settle(5000);
  hosts.silent.add('h2');
  await c.deploy('staging', server('/srv/link'));
  await c.settle(5000);
  assert.equal(c.shown('staging'), 'pending: awaits_path');
});

test('directories: a node that was silent for the first server is asked about its folder for the second', async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  hosts.put('files', ['h2:/srv/db']);
  hosts.put('files', ['h2:/srv/link'], { real_path: '/srv/db' });
  hosts.silent.add('h2');
  await c.deploy('db', server('/srv/link', on('h2')));
  await c.settle(30_000);
  assert.equal(c.shown('db'), 'running on h2');
  hosts.silent.clear();
  await c.deploy('staging', server('/srv/db', on('h2')));
  await c.settle(30_000);
  assert.equal(c.shown('staging'), 'pending: directory_in_use');
});

test("directories: a task waits for its node's answer beside one with the same image as another, whose folder has a database's files", async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  hosts.put('files', ['h2:/srv/db', 'h2:/srv/files']);
  hosts.put('files', ['h2:/srv/link'], { real_path: '/srv/db' });
  await c.deploy('db', server('/srv/db', { image: 'built/db' }));
  await report(c, 'h2', { service: 'db', path: '/srv/db', target: '/data', in_use: true, database: 'PostgreSQL' });
  hosts.silent.add('h2');
  await c.deploy('staging', server('/srv/link', { image: 'built/db' }));
  await c.deploy('git', server('/srv/files', { image: 'built/git' }));
  await c.settle(15_000);
  assert.deepEqual([c.shown('staging'), c.shown('git')], ['pending: awaits_path', 'running on h2']);
});

test('directories: an app does not wait for that beside its worker, which has another command', async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  hosts.put('files', ['h2:/srv/jobs']);
  hosts.put('unknown', ['h2:/srv/slow']);
  const mounts = [{ type: 'bind' as const, source: '/srv/jobs', target: '/data' }];
  await c.deploy('worker', { task_template: { container_spec: { image: 'built/app', args: ['work'], mounts } } });
  await c.deploy('app', server('/srv/slow', { image: 'built/app' }));
  await c.settle(15_000);
  assert.deepEqual([c.shown('worker'), c.shown('app')], ['running on h2', 'running on h2']);
});

test('directories: nor beside the same program, whose folder has no database', async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  hosts.put('files', ['h2:/srv/blog']);
  hosts.put('unknown', ['h2:/srv/slow']);
  await c.deploy('blog', server('/srv/blog', { image: 'built/app' }));
  await report(c, 'h2', { service: 'blog', path: '/srv/blog', target: '/data', in_use: true });
  await c.deploy('shop', server('/srv/slow', { image: 'built/app' }));
  await c.settle(15_000);
  assert.deepEqual([c.shown('blog'), c.shown('shop')], ['running on h2', 'running on h2']);
});

test('directories: replicas of a server get a node each, and an update stops the old task first', async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  hosts.put('empty', ['h1:/srv/db', 'h2:/srv/db']);
  const replicas = (count: number, image = 'postgres:15.1') =>
    server('/srv/db', { image, ...START_FIRST, mode: { replicated: { replicas: count } } });
  await c.deploy('db', replicas(3));
  assert.equal(c.shown('db'), 'running on h1, running on h2, pending: directory_in_use');
  await c.deploy('db', replicas(2));
  await c.deploy('db', replicas(2, 'postgres:15.2'));
  for (let round = 0; round < 3; round++) await c.settle(30_000);
  assert.deepEqual(
    [c.shown('db').split(', ').sort(), c.task('db').spec.container_spec.image, c.mostAtOnce],
    [['running on h1', 'running on h2'], 'postgres:15.2', 1],
  );
});

const SHARED_PAIR = { mode: { replicated: { replicas: 2 } }, volumes: [{ source: 'data', shared_by_tasks: true }] };

test('directories: x-shared starts no second server, as a replica or as another service', async () => {
  for (const image of ['postgres:15', 'redis:7']) {
    const { cluster: c } = await Hosts.start();
    await c.deploy('db', server('data', { ...SHARED_PAIR, image }));
    assert.equal(c.shown('db'), 'running on h1, pending: directory_in_use');
    assert.match(plan(c, 'other', server('data', { volumes: SHARED_PAIR.volumes, image })), /^second_server: /);
  }
});

test('directories: with x-shared, the update of a server stops the old task first', async () => {
  const { cluster: c } = await Hosts.start();
  for (const image of ['postgres:15.1', 'postgres:15.2'])
    await c.deploy('db', server('data', { volumes: SHARED_PAIR.volumes, ...START_FIRST, image }));
  await c.settle(30_000);
  assert.deepEqual([c.task('db').spec.container_spec.image, c.mostAtOnce], ['postgres:15.2', 1]);
});

test('directories: x-multi-writer starts a second server, and servers that run go on without it', async () => {
  const { cluster: c } = await Hosts.start();
  await c.deploy('db', server('data', { ...SHARED_PAIR, labels: { [MULTI_WRITER_LABEL]: DATA } }));
  assert.equal(c.shown('db'), 'running on h1, running on h1');
  await c.deploy('db', server('data', SHARED_PAIR));
  await c.settle(60_000);
  assert.equal(c.shown('db'), 'running on h1, running on h1');
});

test('directories: a network file system is one directory for all nodes, and a local folder is not', async () => {
  for (const shared of [true, false]) {
    const hosts = await Hosts.start();
    const c = hosts.cluster;
    hosts.put('files', ['h1:/mnt/db', 'h2:/mnt/db'], { shared });
    await c.deploy('a', server('/mnt/db', on('h1')));
    await c.deploy('b', server('/mnt/db', on('h2')));
    assert.equal(c.shown('b'), shared ? 'pending: directory_in_use' : 'running on h2');
    assert.equal(plan(c, 'c', server('/mnt/db', on('h2')), ['b']).split(':')[0], shared ? 'second_server' : '');
  }
});

test('directories: a server keeps a network file system between its tasks, also from a server on another node', async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  hosts.put('files', ['h1:/mnt/db', 'h2:/mnt/db'], { shared: true });
  await report(c, 'h2', { service: 'b', path: '/mnt/db' });
  await c.settle(1000);
  await c.deploy('a', server('/mnt/db', on('h1')));
  await report(c, 'h1', { service: 'a', path: '/mnt/db' });
  await c.deploy('b', server('/mnt/db', on('h2')));
  await crash(c, 'a');
  await c.settle(60_000);
  assert.deepEqual([c.shown('a'), c.shown('b')], ['running on h1', 'pending: directory_in_use']);
});

test('directories: a copy of an unknown program runs, until its node has found the files of a database', async () => {
  const { cluster: c } = await Hosts.start();
  const app = (more: SpecOverrides = {}) => server('files', { image: 'app:1', ...more });
  await c.deploy('a', app());
  await c.deploy('b', app());
  assert.equal(c.shown('b'), 'running on h1');
  await report(c, 'h1', { service: 'a', volume: 'files', target: '/data', in_use: true, database: 'MySQL' });
  assert.match(plan(c, 'c', app()), /^second_server: .* a second MySQL server .*swarm\.multi-writer=\/data$/);
  await c.deploy('c', app());
  assert.deepEqual(
    ['a', 'b', 'c'].map((name) => c.shown(name)),
    ['running on h1', 'running on h1', 'pending: directory_in_use'],
  );
  await c.deploy('c', app({ labels: { [MULTI_WRITER_LABEL]: '/data' } }));
  assert.equal(c.shown('c'), 'running on h1');
});

test("directories: replicas of an unknown image share a network file system, unless it has a database's files", async () => {
  for (const database of ['', 'PostgreSQL']) {
    const hosts = await Hosts.start();
    const c = hosts.cluster;
    hosts.put('files', ['h1:/mnt/db', 'h2:/mnt/db'], { shared: true });
    const replicas = (count: number) =>
      server('/mnt/db', { image: 'app:1', mode: { replicated: { replicas: count } } });
    await c.deploy('db', replicas(1));
    await report(c, c.task('db').node_id, { service: 'db', path: '/mnt/db', target: '/data', in_use: true, database });
    await c.deploy('db', replicas(3));
    assert.equal(c.shown('db').match(/running/g)?.length, database ? 1 : 3);
  }
});

test('directories: a volume gets one warning, however many services of a file share it', async () => {
  const { cluster: c } = await Hosts.start();
  const specs = [...'abcdefg'].map((name) => specOf(name, server('data', { image: 'app:1', ...inStack('shop') })));
  const problems = runToCompletion(findSharingProblems(c.view, { specs, remove_services: [] }));
  assert.deepEqual(
    problems.map(({ kind }) => kind),
    ['warning'],
  );
  assert.match(problems[0]!.text, /^volume data is written by a, b, .*swarm\.multi-writer=\/data$/);
});

test('directories: a plan refuses a new conflict, and warns of one that exists and of another stack', async () => {
  const { cluster: c } = await Hosts.start();
  const [shop, staging] = [inStack('shop'), inStack('staging')];
  await c.deployAll({ shop_db: server('data', shop), shop_app: server('files', { image: 'app:1', ...shop }) });
  assert.match(plan(c, 'shop_postgres', server('data', shop)), /^second_server: [^.]*\. For separate data/);
  assert.equal(plan(c, 'shop_postgres', server('data', shop), ['shop_db']), '');
  assert.match(
    plan(c, 'staging_db', server('data', staging)),
    /^second_server: volume data is in use by shop_db of stack shop/,
  );
  assert.match(
    plan(c, 'staging_x', server('data', { image: 'restic', ...staging })),
    /^warning: volume data is written by shop_db/,
  );
  const copy = server('files', { image: 'app:2', ...staging });
  assert.match(plan(c, 'staging_app', copy), /^second_server: .*swarm\.multi-writer=\/data/);
  await c.deploy('staging_db', server('data', staging));
  assert.match(plan(c, 'shop_db', server('data', shop)), /^warning: .* staging_db would be a second PostgreSQL server/);
});

test('directories: after a switch that the store has lost, the task waits until a user accepts the older data', async () => {
  const { cluster: c } = await Hosts.start();
  await c.deploy('db', server('old'));
  await report(c, 'h1', { service: 'db', volume: 'old', epoch: 0 });
  await report(c, 'h2', { service: 'db', volume: 'new', epoch: c.clock.now() + 86_400_000 });
  await crash(c, 'db');
  await c.settle(60_000);
  assert.equal(c.shown('db'), 'pending: older_data');
  const proposed = { specs: [specOf('db', server('old'))], remove_services: [] };
  const { warnings } = findDataRisks({ view: c.view, now: c.clock.now() }, proposed);
  assert.match(warnings.map(({ text }) => text).join(), /^db would get older data .* --accept older-data=db@\w+ db"$/);
  const stored = c.view.services.byName('db')!;
  const accept = (consent: string) =>
    buildServiceUpdate({ view: c.view, now: c.clock.now() }, stored, stored.spec, { accept: [consent] });
  assert.deepEqual(accept('OLDER_DATA=web'), []);
  await c.change(...accept('OLDER_DATA=db'));
  assert.equal(c.shown('db'), 'running on h1');
});

test('directories: a waiting second server does not get data that has just come from another node', async () => {
  const { cluster: c } = await Hosts.start();
  await c.deploy('db', server('data'));
  await c.deploy('postgres', server('data', { image: 'postgres:16' }));
  await report(c, 'h2', { service: 'db', volume: 'data' });
  await c.change({ action: 'update', kind: 'service', object: { ...c.view.services.byName('db')!, stopped: true } });
  await c.settle(60_000);
  assert.equal(c.shown('postgres'), 'pending: directory_in_use');
});

/** db runs on h1, and postgres waits for its volume. */
async function startTwoServers(onLoss: 'wait' | 'empty', db: SpecOverrides = {}): Promise<VolumeCluster> {
  const { cluster: c } = await Hosts.start();
  await c.setOnLoss(onLoss);
  await c.deploy('db', server('data', db));
  await report(c, 'h1', { service: 'db', volume: 'data', in_use: true });
  await c.deploy('postgres', server('data', { image: 'postgres:16' }));
  return c;
}
const useEmpty = (c: VolumeCluster): Promise<void> =>
  c.change(...applyCopyChoice(c.view, c.volume('data'), { nodeId: '' }, c.clock.now()).map(buildVolumeUpdate));
async function removeNode(c: VolumeCluster, id: string): Promise<void> {
  await c.setDown(id);
  await c.change({ action: 'remove', kind: 'node', object: c.view.nodes.get(id)! });
}

for (const [name, onLoss, replaceData] of [
  ['an empty volume', 'wait', useEmpty],
  ['an empty volume while its node is down', 'wait', (c) => c.setDown('h1').then(() => useEmpty(c))],
  ['an empty volume after the removal of its node', 'wait', (c) => removeNode(c, 'h1').then(() => useEmpty(c))],
  ['an empty volume by its policy', 'empty', (c) => removeNode(c, 'h1')],
  [
    'its backup after the removal of its node',
    'wait',
    async (c) => {
      await removeNode(c, 'h1');
      await c.begin('restore');
      await c.end('h2');
    },
  ],
] as [string, 'wait' | 'empty', (c: VolumeCluster) => Promise<void>][])
  test(`directories: a second server goes on waiting when the first gets ${name}`, async () => {
    const c = await startTwoServers(onLoss);
    await replaceData(c);
    await c.settle(60_000);
    assert.deepEqual([c.shown('db'), c.shown('postgres')], ['running on h2', 'pending: directory_in_use']);
  });

const custom = (source: string, more: SpecOverrides = {}): SpecOverrides => server(source, { image: 'app:1', ...more });
const FOUND = { service: 'db', volume: 'data', target: '/data', in_use: true, database: 'PostgreSQL' };
async function restoreOnH2(c: VolumeCluster): Promise<void> {
  await c.begin('restore');
  await c.end('h2');
}
/** Returns the states of the services' tasks without their nodes, sorted. */
const listStates = (c: VolumeCluster, ...names: string[]): string[] =>
  names
    .flatMap((name) =>
      c
        .shown(name)
        .replaceAll(/ on h\d/g, '')
        .split(', '),
    )
    .sort();
const ONE_SERVER = ['pending: directory_in_use', 'running'];

for (const [name, loseRecord] of [
  ['a restore on another node', (c) => c.setDown('h1').then(() => restoreOnH2(c))],
  ['the removal of its node and a restore', (c) => removeNode(c, 'h1').then(() => restoreOnH2(c))],
  ['the removal of its node and an empty start', (c) => removeNode(c, 'h1').then(() => useEmpty(c))],
  ['its node has found the volume empty', (c) => report(c, 'h1', { ...FOUND, database: '' })],
  ['its node has lost its journal', (c) => report(c, 'h1')],
  [
    'a move, and the removal of the old copy',
    async (c) => {
      await c.begin('move');
      await c.hold();
      await c.end('h2');
      await report(c, 'h1');
    },
  ],
] as [string, (c: VolumeCluster) => Promise<void>][])
  test(`directories: a server that only its files reveal is still known after ${name}`, async () => {
    const { cluster: c } = await Hosts.start();
    await c.setOnLoss('wait');
    await c.deploy('db', custom('data'));
    await report(c, 'h1', FOUND);
    await c.deploy('copy', custom('data'));
    await loseRecord(c);
    await c.settle(60_000);
    assert.deepEqual([...listStates(c, 'db'), c.shown('copy')], ['running', 'pending: directory_in_use']);
  });

test('directories: such a server is still known after its node has left a network file system', async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  hosts.put('files', ['h1:/mnt/db', 'h2:/mnt/db', 'h3:/mnt/db'], { shared: true });
  await c.deploy('db', custom('/mnt/db'));
  const { node_id } = c.task('db');
  await report(c, node_id, { ...FOUND, volume: '', path: '/mnt/db' });
  await c.deploy('copy', custom('/mnt/db'));
  await removeNode(c, node_id);
  await c.settle(60_000);
  assert.deepEqual([...listStates(c, 'db'), c.shown('copy')], ['running', 'pending: directory_in_use']);
});

test('directories: such a server is still known under a new name, and when it is created again', async () => {
  for (const name of ['postgres', 'db']) {
    const { cluster: c } = await Hosts.start();
    await c.setOnLoss('wait');
    await c.deploy('db', custom('data'));
    await report(c, 'h1', FOUND);
    await c.deploy('copy', custom('data'));
    await c.setDown('h1');
    await c.remove('db');
    if (name === 'db') await c.remove('copy');
    await restoreOnH2(c);
    await c.deployAll({ [name]: custom('data'), copy: custom('data') });
    await c.settle(60_000);
    assert.deepEqual(listStates(c, name, 'copy'), ONE_SERVER, name);
  }
});

test("directories: only a mount at a database's usual path is still known with a new volume", async () => {
  for (const target of [DATA, '/data']) {
    const { cluster: c } = await Hosts.start();
    const mount = (source: string): SpecOverrides => ({
      task_template: { container_spec: { image: 'app:1', mounts: [{ type: 'volume', source, target }] } },
    });
    await c.deploy('db', mount('data'));
    await report(c, 'h1', { ...FOUND, target });
    await c.deployAll({ db: mount('restored'), copy: mount('restored') });
    await c.settle(60_000);
    assert.deepEqual(listStates(c, 'db', 'copy'), target === DATA ? ONE_SERVER : ['running', 'running']);
  }
});

test('directories: a server that only its files reveal is still known on another node of a network file system', async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  hosts.put('files', ['h1:/mnt/db', 'h2:/mnt/db'], { shared: true });
  await c.deploy('db', server('/mnt/db', { image: 'app:1', ...on('h1') }));
  await report(c, 'h1', { service: 'db', path: '/mnt/db', target: '/data', database: 'PostgreSQL' });
  await c.deploy('copy', server('/mnt/db', { image: 'app:1' }));
  await c.deploy('db', server('/mnt/db', { image: 'app:1', ...on('h2') }));
  await c.settle(60_000);
  assert.deepEqual([c.shown('db'), c.shown('copy')], ['running on h2', 'pending: directory_in_use']);
});

test("directories: another service's former database on another node does not hold tasks", async () => {
  const { cluster: c } = await Hosts.start();
  await report(c, 'h2', { service: 'old', volume: 'data', database: 'PostgreSQL' });
  for (const name of ['a', 'b']) await c.deploy(name, server('data', { image: 'app:1', ...on('h1') }));
  assert.deepEqual([c.shown('a'), c.shown('b')], ['running on h1', 'running on h1']);
});

test('directories: a server that fits only on a removed node does not keep its volume', async () => {
  const c = await startTwoServers('wait', on('h1'));
  await removeNode(c, 'h1');
  await useEmpty(c);
  await c.settle(60_000);
  assert.equal(c.shown('postgres'), 'running on h2');
});

const planTogether = (c: VolumeCluster, specs: Record<string, SpecOverrides>): string[] => {
  const change = { specs: Object.entries(specs).map(([name, spec]) => specOf(name, spec)), remove_services: [] };
  return runToCompletion(findSharingProblems(c.view, change)).map(({ text }) => text);
};

test('directories: services that share several folders get one warning', async () => {
  const { cluster: c } = await Hosts.start();
  const mounts = ['config', 'media'].map((source) => ({ type: 'volume' as const, source, target: `/app/${source}` }));
  const role = { ...inStack('shop'), task_template: { container_spec: { image: 'app:1', mounts } } };
  const [warning = '', ...others] = planTogether(c, { web: role, cron: role, worker: role });
  assert.match(
    warning,
    /^volume config.*volume media are written by web, cron.* worker\. .*\[\/app\/config, \/app\/media\]/,
  );
  assert.deepEqual(others, []);
});

test("directories: a command that runs once in a server's image is no second server", async () => {
  const { cluster: c } = await Hosts.start();
  const db = server('data');
  const helper = (condition: 'any' | 'on_failure', command: string[]): SpecOverrides => ({
    task_template: { container_spec: { ...db.task_template?.container_spec, command }, restart_policy: { condition } },
  });
  assert.deepEqual(planTogether(c, { db, fix: helper('on_failure', ['chown', '-R', '70', DATA]) }), []);
  assert.match(planTogether(c, { db, again: helper('on_failure', ['postgres']) }).join(), /second PostgreSQL server/);
  assert.match(planTogether(c, { loop: helper('any', ['/loop.sh']), db }).join(), /give loop "x-multi-writer/);
});
