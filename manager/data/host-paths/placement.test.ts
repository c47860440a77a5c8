/** The surveyor, the scheduler and the orchestrator together. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { runToCompletion } from '../../../lib/slices.js';
import { SHARED_PATHS_LABEL } from '../../../model/labels.js';
import type { Node } from '../../../proto/types.js';
import { previewDrain } from '../../services/scheduler/drain-preview.js';
import { explainTask } from '../../services/scheduler/explain.js';
import { simulateChanges } from '../../services/scheduler/preview.js';
import { Hosts, mounting } from '../../testing/host-path-cluster.js';
import { JOB, specOf } from '../../testing/volume-cluster.js';
import { planMove } from '../../rules/placement/move-plan.js';
import { findHostPaths } from './find.js';
import { withFreshHostPaths } from './preview.js';
import { withFolderWriters } from './records.js';

const POLL = limits.host_path_poll_max_ms;
const everywhere = (path: string): string[] => ['h1', 'h2', 'h3'].map((node) => `${node}:${path}`);
const on = (node: string) => ({ constraints: [`node.hostname==${node}`] });
const { signal } = new AbortController();

/** The service db runs on h2, where /d has files. On the other nodes, /d is empty. */
async function withData(mounts = ['/d']) {
  const hosts = await Hosts.start();
  hosts.put('empty', everywhere('/d'));
  hosts.put('files', ['h2:/d']);
  await hosts.cluster.deploy('db', mounting(mounts));
  assert.equal(hosts.cluster.shown('db'), 'running on h2');
  return { hosts, c: hosts.cluster };
}

test('host paths: a service that has run is told to bring its files, before it is told to create a folder', async () => {
  const { cluster: c } = await Hosts.start();
  await c.deploy('web', mounting([]));
  await c.deploy('web', mounting(['/srv/files']));
  const errors = [...c.view.tasks.values()].map(({ status }) => status.err);
  assert.match(errors.join(), /\/srv\/files\. If it has files elsewhere, /);
});

test('host paths: a new volume goes to the folder of another of its services, if its first task fits there', async () => {
  const { hosts, c } = await withData();
  // The task of db waits for this node's answer, so the worker claims the volume.
  hosts.silent.add('h3');
  await c.deployAll({ worker: mounting(['data']), db: mounting(['/d', 'data']) });
  await c.settle(POLL);
  assert.deepEqual([c.shown('worker'), c.shown('db')], ['running on h2', 'running on h2']);

  await c.deployAll({ other: mounting(['logs'], on('h3')), db: mounting(['/d', 'data', 'logs']) });
  assert.equal(c.shown('other'), 'running on h3');
});

test('host paths: a task waits for a path that no node has, and starts when one has it', async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  await c.deploy('web', mounting(['/etc/app.conf:ro']));
  assert.equal(c.shown('web'), 'pending: awaits_path');
  assert.match(
    c.task('web').status.err,
    /^bind source path does not exist on h1, h2.* h3: \/etc\/app\.conf\. Create it.*create_host_path/,
  );
  hosts.put('file', ['h3:/etc/app.conf']);
  await c.settle(POLL);
  assert.equal(c.shown('web'), 'running on h3');
  assert.equal(c.tasks('web').length, 1);

  await c.setSpec('h3', { availability: 'drain' });
  assert.match(c.task('web').status.err, /Node h3 has it, but is drained/);
  assert.doesNotMatch(c.task('web').status.err, /create/);
});

test('host paths: replicas and global tasks only need the path, and see one that was just made', async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  const replicas = (count: number) => mounting(['/d'], { mode: { replicated: { replicas: count } } });
  hosts.put('files', ['h1:/d']);
  await c.deploy('web', replicas(2));
  assert.equal(c.shown('web'), 'running on h1, running on h1');
  hosts.put('empty', ['h2:/d']);
  await c.deploy('web', replicas(3));
  assert.equal(c.shown('web'), 'running on h1, running on h1, running on h2');
  await c.deploy('agent', mounting(['/d'], { mode: { global: {} } }));
  assert.equal(c.shown('agent'), 'running on h1, running on h2, pending on h3: awaits_path');
  await c.setDown('h1');
  assert.equal(c.shown('web'), 'running on h2, running on h2, running on h2');
});

for (const mount of ['/d', '/d:create']) {
  test(`host paths: a writer of ${mount} returns after an update, a drain, a loss and a removal`, async () => {
    const { hosts, c } = await withData([mount]);
    hosts.put('files', ['h1:/d']);
    await c.deploy('db', mounting([mount], { image: 'app:2' }));
    assert.equal(c.shown('db'), 'running on h2');

    const [fate] = runToCompletion(previewDrain(c.view, c.view.nodes.get('h2')!, 0)).tasks;
    await c.setSpec('h2', { availability: 'drain', drain_deadline: formatRfc3339(c.clock.now()) });
    assert.equal(c.shown('db'), 'pending: awaits_volume');
    assert.deepEqual([fate?.fate, fate?.reason], ['awaits_volume', c.task('db').status.err]);
    const { nodes } = runToCompletion(explainTask(c.view, c.task('db'), 0));
    assert.deepEqual(nodes[0]?.refusals, ['the data in /d is on h2']);
    await c.setSpec('h2', {});

    const { id } = c.task('db');
    await c.setDown('h2');
    await c.settle(3_600_000);
    assert.equal(c.shown('db'), 'running on h2: awaits_volume');
    await c.setUp('h2');
    assert.deepEqual([c.shown('db'), c.task('db').id], ['running on h2', id]);

    await c.remove('db');
    await c.setDown('h2');
    await c.settle(3_600_000);
    const found = await findHostPaths(hosts.options, { paths: ['/d/', '/other'] }, signal);
    assert.deepEqual(found.paths[0], { path: '/d/', node_ids: ['h1', 'h2', 'h3'] });
    assert.deepEqual([found.paths[1]?.node_ids, found.unanswered_node_ids], [[], ['h2']]);
    await c.deploy('db', mounting([mount]));
    assert.match(c.task('db').status.err, /^the data in \/d is on node h2, which is down\./);
    await c.setUp('h2');
    assert.equal(c.shown('db'), 'running on h2');
  });
}

test('host paths: a constraint moves a writer only to a copy, which is its home from then on', async () => {
  const { hosts, c } = await withData();
  const spec = specOf('db', mounting(['/d'], on('h3')));
  const fresh = await withFreshHostPaths(hosts.options, c.view, [spec], signal);
  const [planned] = runToCompletion(simulateChanges(fresh, { specs: [spec], remove_services: [] }, 0)).services;
  await c.deploy('db', mounting(['/d'], on('h3')));
  assert.equal(c.shown('db'), 'running on h2, pending: awaits_path');
  assert.match(c.task('db').status.err, /^the data in \/d is on h2, and not on h3\. .*copy \/d to h3/);
  assert.equal(planned?.unplaced_reason, c.task('db').status.err);
  hosts.put('files', ['h3:/d']);
  await c.settle(POLL);
  assert.equal(c.shown('db'), 'running on h3');
  await c.remove('db');
  await c.deploy('renamed', mounting(['/d']));
  assert.equal(c.shown('renamed'), 'running on h3');
});

test('host paths: an empty folder needs no copy, unless it was filled since the last look', async () => {
  for (const [content, shown] of [
    ['empty', 'running on h3'],
    ['files', 'running on h2, pending: awaits_path'],
  ] as const) {
    const hosts = await Hosts.start();
    hosts.put('empty', everywhere('/d'));
    await hosts.cluster.deploy('db', mounting(['/d'], on('h2')));
    hosts.put(content, ['h2:/d']);
    await hosts.cluster.deploy('db', mounting(['/d'], on('h3')));
    assert.equal(hosts.cluster.shown('db'), shown);
  }
});

test('host paths: a folder that was filled since the last look is remembered after its service is removed', async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  await c.deploy('db', mounting(['/d:create']));
  const home = c.task('db').node_id;
  hosts.put('files', [`${home}:/d`]);
  await c.remove('db');
  await c.settle(1_000);
  await c.setDown(home);
  await c.deploy('db', mounting(['/d:create']));
  assert.equal(c.shown('db'), 'pending: awaits_volume');
});

test('host paths: services that share a new folder start together, where all of them can', async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  hosts.put('empty', everywhere('/m'));
  hosts.put('file', ['h3:/conf']);
  await c.deployAll({ web: mounting(['/m:ro']), worker: mounting(['/m']), server: mounting(['/m', '/conf:ro']) });
  assert.deepEqual(
    ['web', 'worker', 'server'].map((name) => c.shown(name)),
    Array(3).fill('running on h3'),
  );
  await c.deploy('apart', mounting(['/m'], on('h1')));
  assert.equal(c.shown('apart'), 'running on h1');
});

/** The node of db is down when db and a worker get the new folder /m. */
async function withNewSharedFolder(workerOverrides = {}) {
  const { hosts, c } = await withData();
  hosts.put('empty', everywhere('/m'));
  await c.setDown('h2');
  await c.deployAll({ worker: mounting(['/m'], workerOverrides), db: mounting(['/d', '/m']) });
  await c.settle(POLL);
  return c;
}

test('host paths: the first writer of a folder waits for the node with the data of its other writer', async () => {
  const c = await withNewSharedFolder();
  assert.equal(c.shown('worker'), 'pending: no_node');
  assert.match(c.task('worker').status.err, /db also writes to \/m, and lacks its other data on 2 nodes/);
  await c.setUp('h2');
  await c.settle(POLL);
  assert.deepEqual([c.shown('worker'), c.shown('db')], ['running on h2', 'running on h2']);
});

test('host paths: a constraint, or the removal of the other writer, ends the wait of the first writer', async () => {
  assert.equal((await withNewSharedFolder(on('h3'))).shown('worker'), 'running on h3');
  const c = await withNewSharedFolder();
  await c.remove('db');
  await c.settle(POLL);
  assert.match(c.shown('worker'), /^running on h[13]$/);
});

test('host paths: the first writer does not wait if its other writers have their data on different nodes', async () => {
  const { hosts, c } = await withData();
  hosts.put('empty', ['/e', '/m', '/n'].flatMap(everywhere));
  hosts.put('files', ['h3:/e']);
  await c.deploy('cache', mounting(['/e']));
  const idle = { mode: { replicated: { replicas: 0 } } };
  await c.deployAll({ db: mounting(['/d', '/m'], idle), cache: mounting(['/e', '/n'], idle) });
  await c.deploy('worker', mounting(['/m', '/n']));
  await c.settle(POLL);
  assert.match(c.shown('worker'), /^running on /);
});

test('host paths: a reader takes no folder for a copy that a task has written under another name', async () => {
  for (const [link, expected] of [
    ['/link', 'pending: awaits_path'],
    ['/d', 'pending: awaits_path'],
    [undefined, 'running on h1'],
  ]) {
    const { hosts, c } = await withData();
    hosts.put('files', ['h1:/d', 'h1:/link']);
    if (link) hosts.put('files', [`h1:${link}`], { real_path: link === '/d' ? '/link' : '/d' });
    await c.deploy('other', mounting(['/link'], on('h1')));
    await c.setDown('h2');
    await c.deploy('dump', mounting(['/d:ro']));
    await c.settle(POLL);
    assert.equal(c.shown('dump'), expected, `with the link ${link}`);
  }
});

test('host paths: a job follows the service whose data it works on', async () => {
  const { hosts, c } = await withData();
  await c.deploy('dump', mounting(['/d'], JOB));
  assert.equal(c.shown('dump'), 'running on h2');
  await c.remove('dump');
  hosts.put('files', ['h1:/d']);
  await c.deploy('db', mounting(['/d'], on('h1')));
  await c.deploy('dump', mounting(['/d'], JOB));
  assert.equal(c.shown('dump'), 'running on h1');
});

test('host paths: each slot returns to the folder with its number', async () => {
  const hosts = await Hosts.start();
  hosts.put('files', ['h3:/d1', 'h1:/d2']);
  await hosts.cluster.deploy('db', mounting(['/d{{.Task.Slot}}:create'], { mode: { replicated: { replicas: 2 } } }));
  assert.equal(hosts.cluster.shown('db'), 'running on h3, running on h1');
});

test('host paths: a task fails over if other nodes have the same files', async () => {
  const setUps: Record<string, (hosts: Hosts) => Record<string, string> | void> = {
    'a network file system': (hosts) => hosts.put('files', everywhere('/d'), { shared: true }),
    'one that h2 exports': (hosts) => hosts.put('files', ['h1:/d', 'h3:/d'], { shared: true }),
    'a single file': (hosts) => hosts.put('file', everywhere('/d')),
    'a socket': (hosts) => hosts.put('special', everywhere('/d')),
    'the label': () => ({ [SHARED_PATHS_LABEL]: '/mnt, /d' }),
  };
  for (const [name, setUp] of Object.entries(setUps)) {
    const hosts = await Hosts.start();
    const c = hosts.cluster;
    hosts.put('files', everywhere('/d'));
    const labels = setUp(hosts) ?? {};
    for (const node of ['h1', 'h3']) await c.setSpec(node, { availability: 'pause' });
    await c.deploy('db', mounting(['/d'], { labels }));
    for (const node of ['h1', 'h3']) await c.setSpec(node, {});
    await c.setDown('h2');
    assert.equal(c.shown('db'), 'running on h1', name);
    await c.setSpec('h1', { availability: 'drain' });
    assert.equal(c.shown('db'), 'running on h3', name);
  }
});

test('host paths: the label ends a wait', async () => {
  const { c } = await withData();
  await c.setDown('h2');
  await c.deploy('db', mounting(['/d'], { labels: { [SHARED_PATHS_LABEL]: '/' } }));
  assert.equal(c.shown('db'), 'running on h1');
});

test('host paths: a node that has only the mount point of a network file system gets no task', async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  hosts.put('files', everywhere('/d'), { shared: true });
  await c.deploy('db', mounting(['/d']));
  assert.equal(c.shown('db'), 'running on h1');
  await c.remove('db');
  hosts.put('empty', ['h1:/d', 'h2:/d']);
  await c.setDown('h1').then(() => c.setUp('h1'));
  await c.deploy('db', mounting(['/d']));
  assert.equal(c.shown('db'), 'running on h3');
});

test('host paths: a task does not leave its volume for a path, nor its folder with a volume', async () => {
  const { hosts, c } = await withData(['/d', 'data']);
  assert.throws(() => planMove(c.view, c.volume('data'), 'h1'), /cannot run there: the data in \/d is on h2/);
  hosts.put('file', ['h1:/conf']);
  await c.deploy('db', mounting(['/conf:ro', 'data']));
  assert.equal(c.shown('db'), 'running on h2, pending: awaits_path');
  assert.match(c.task('db').status.err, /does not exist on h2: \/conf\. Node h1 has it/);
});

test('host paths: tasks may try a node that is silent', async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  hosts.silent.add('h2');
  hosts.silent.add('h3');
  await c.deploy('web', mounting(['/d'], { mode: { replicated: { replicas: 2 } } }));
  await c.settle(limits.host_path_answer_ms);
  assert.equal(c.shown('web'), 'running on h2, running on h3');
});

test('host paths: the record of a deleted folder goes, and then nobody is asked any more', async () => {
  const { hosts, c } = await withData();
  await c.remove('db');
  hosts.put('missing', ['h2:/d']);
  await c.settle(limits.host_path_recheck_ms);
  assert.deepEqual(
    [...c.view.nodes.values()].flatMap(({ host_paths }) => host_paths),
    [],
  );
  const { questions } = hosts;
  await c.settle(3_600_000);
  assert.equal(hosts.questions, questions);
});

test("host paths: a response names the owners of a node's folders, which the node's record does not store", async () => {
  const { c } = await withData();
  const describe = (node: Node) => node.host_paths.map(({ written, services }) => [written, services]);
  const [h1, h2] = [c.view.nodes.get('h1')!, c.view.nodes.get('h2')!];
  assert.deepEqual([h2, withFolderWriters(c.view, h2), withFolderWriters(c.view, h1)].map(describe), [
    [[false, []]],
    [[true, ['db']]],
    [[false, []]],
  ]);
});
