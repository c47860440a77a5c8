import assert from 'node:assert/strict';
import test from 'node:test';
import { millisToNanos, MINUTE } from '../../../lib/clock.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { makeDnsZone } from '../../../proto/dns-objects.js';
import type { NodeDescriptionInput } from '../../../proto/gen/swarm/v1/NodeDescription.js';
import type { PlanRebootRequest } from '../../../proto/gen/swarm/v1/PlanRebootRequest.js';
import { makeNetwork, makeNode } from '../../../proto/objects.js';
import type { OnLoss } from '../../../proto/types.js';
import { JOB, VolumeCluster, type SpecOverrides } from '../../testing/volume-cluster.js';
import { RebootLoop } from './reboot-loop.js';
import { servePlanReboot } from './requests.js';

const web = (replicas: number, more: SpecOverrides = {}): SpecOverrides => ({
  mounts: [],
  mode: { replicated: { replicas } },
  ...more,
});

async function setUp(onLoss: OnLoss = 'wait') {
  const cluster = await VolumeCluster.start(onLoss);
  const describe = (id: string, more: NodeDescriptionInput): Promise<void> => {
    const node = cluster.view.nodes.get(id);
    const object = makeNode({ ...node, description: { ...node?.description, ...more } });
    return cluster.change({ action: 'update', kind: 'node', object });
  };
  for (const id of ['h1', 'h2', 'h3']) await describe(id, { boot_id: 'first' });
  new RebootLoop(cluster.options).start();
  const ask = async (action: PlanRebootRequest['action'], ref: string, force = false): Promise<string[]> => {
    const { warnings } = await servePlanReboot(cluster.options, {
      ref,
      action,
      time: millisToNanos(15 * MINUTE),
      force,
    });
    await cluster.settle(1_000);
    return warnings;
  };
  const wanted = () => [...cluster.view.tasks.values()].filter(isDesiredToRun);
  return {
    cluster,
    ask,
    describe,
    wanted,
    nodesOf: (name: string): string[] =>
      wanted()
        .flatMap(({ service_name, node_id }) => (service_name === name ? node_id : []))
        .sort(),
    rebootOf: (id: string) => cluster.view.nodes.get(id)?.reboot,
    boot: async (id: string): Promise<void> => {
      await describe(id, { boot_id: 'second' });
      await cluster.setUp(id);
    },
  };
}

test('reboot: tasks move away first, and are spread again afterwards', async () => {
  const { cluster, ask, nodesOf, rebootOf, boot } = await setUp();
  await cluster.deploy('web', web(3));
  assert.deepEqual(await ask('preview', 'h1'), []);
  cluster.stops = () => false;
  await ask('begin', 'h1');
  assert.equal(rebootOf('h1')?.waits_for, 'tasks of web move to other nodes');
  cluster.stops = () => true;
  await cluster.settle(5_000);
  await cluster.settle(1_000);
  assert.deepEqual([rebootOf('h1')?.state, nodesOf('web').includes('h1')], ['prepared', false]);
  await cluster.setDown('h1');
  await boot('h1');
  await cluster.settle(5_000);
  await cluster.settle(5_000); // the trial of the task that returns
  assert.deepEqual([rebootOf('h1'), nodesOf('web')], [null, ['h1', 'h2', 'h3']]);
});

test('reboot: a task with a volume keeps running, and waits for its node even with "empty", until the time is over', async () => {
  const { cluster, ask, nodesOf, rebootOf, wanted } = await setUp('empty');
  await cluster.deploy('db');
  const [home = ''] = nodesOf('db');
  assert.deepEqual(await ask('preview', home), [`Downtime: db is down while ${home} reboots: its data is there.`]);
  await ask('begin', home);
  assert.deepEqual([rebootOf(home)?.state, wanted()[0]?.status.state], ['prepared', 'running']);
  await cluster.setDown(home);
  await cluster.settle(14 * MINUTE);
  assert.deepEqual(nodesOf('db'), [home]);
  await cluster.settle(2 * MINUTE);
  assert.equal(rebootOf(home), null);
  assert.notDeepEqual(nodesOf('db'), [home]);
});

test('reboot: a task stays with the uploads in an anonymous volume, and leaves a cache', async () => {
  for (const content of ['files', 'cache'] as const) {
    const { cluster, ask, nodesOf, boot, wanted } = await setUp();
    await cluster.deploy('web', web(1));
    const task = wanted()[0]!;
    const volumes = [{ name: 'a'.repeat(64), target: '/app', content }];
    const status = { ...task.status, written_anonymous_volumes: volumes };
    await cluster.change({ action: 'update', kind: 'task', object: { ...task, status } });
    await cluster.settle(10_000);
    await ask('begin', task.node_id);
    await cluster.settle(MINUTE);
    await cluster.setDown(task.node_id);
    await cluster.settle(10 * MINUTE);
    assert.equal(nodesOf('web').includes(task.node_id), content === 'files', content);
    await boot(task.node_id);
    await cluster.settle(MINUTE);
    assert.deepEqual(wanted()[0]?.anonymous_volumes, content === 'files' ? volumes : []);
  }
});

test('reboot: it is over only when the services have their tasks again', async () => {
  const { cluster, ask, nodesOf, rebootOf, boot, wanted } = await setUp();
  await cluster.deploy('db');
  const [home = ''] = nodesOf('db');
  await ask('begin', home);
  const task = wanted()[0]!;
  const report = (not_ready: boolean) => {
    const stored = cluster.view.tasks.get(task.id)!;
    return cluster.change({
      action: 'update',
      kind: 'task',
      object: { ...stored, status: { ...task.status, not_ready } },
    });
  };
  await report(true);
  await boot(home);
  await cluster.settle(10_000);
  assert.equal(rebootOf(home)?.waits_for, 'db has 0 of 1 task');
  await report(false);
  await cluster.settle(5_000);
  assert.equal(rebootOf(home), null);
});

test('reboot: that of a manager is over only when the others reach it, or its end would raise an alert', async () => {
  const { cluster, ask, rebootOf, boot } = await setUp();
  const see = (reachability: 'reachable' | 'unreachable') => {
    const object = makeNode({ ...cluster.view.nodes.get('h1'), manager_status: { reachability } });
    return cluster.change({ action: 'update', kind: 'node', object });
  };
  await ask('begin', 'h1');
  await see('unreachable');
  await boot('h1');
  await cluster.settle(10_000);
  assert.equal(rebootOf('h1')?.waits_for, 'the other managers do not reach its manager');
  await see('reachable');
  await cluster.settle(5_000);
  assert.equal(rebootOf('h1'), null);
});

test('reboot: a task without another place stays, and a job is awaited', async () => {
  const { cluster, ask, nodesOf, rebootOf } = await setUp();
  await cluster.deploy('pinned', web(1, { constraints: ['node.id==h1'] }));
  await cluster.deploy('migrate', { ...JOB, mounts: [], constraints: ['node.id==h1'] });
  assert.deepEqual(await ask('preview', 'h1'), [
    'Downtime: pinned is down while h1 reboots: no other node can run it. To avoid that, add a node that can run it.',
  ]);
  await ask('begin', 'h1');
  assert.equal(rebootOf('h1')?.waits_for, 'jobs or commands of migrate run there');
  await cluster.remove('migrate');
  await cluster.settle(1_000);
  assert.deepEqual([rebootOf('h1')?.state, nodesOf('pinned')], ['prepared', ['h1']]);
});

test('reboot: one node at a time, and none that cannot tell its boots', async () => {
  const { ask, describe } = await setUp();
  await ask('begin', 'h1');
  await ask('begin', 'h1');
  await assert.rejects(ask('begin', 'h2'), { code: 'REBOOT_UNDER_WAY' });
  await ask('cancel', 'h1');
  await describe('h3', { boot_id: '' });
  await assert.rejects(ask('begin', 'h3'), { code: 'NODE_AWAY' });
  await ask('begin', 'h2');
});

test('reboot: the preview names the sites whose DNS keeps leading to the node', async () => {
  const { cluster, ask, describe } = await setUp();
  const ingress = makeNetwork({ id: 'ingress', spec: { name: 'ingress', ingress: true } });
  await cluster.change({ action: 'create', kind: 'network', object: ingress });
  await cluster.deploy('web', web(0, { routes: [{ host: 'shop.example.com', port: 80 }] }));
  assert.deepEqual(await ask('preview', 'h1'), []);
  await describe('h1', { proxy: { state: 'serving' } });
  assert.match((await ask('preview', 'h1')).join(), /does not manage the DNS records of shop.example.com/);
  const status = { failure: 'status 401', addresses: [{ address: '192.0.2.1', is_published: true }] };
  const zone = makeDnsZone({ id: 'zone', spec: { name: 'example.com', access: {} }, status });
  await cluster.change({ action: 'create', kind: 'dns_zone', object: zone });
  assert.match(
    (await ask('preview', 'h1')).join(),
    /leave the DNS zone example.com before it reboots, but updates of that zone fail: status 401/,
  );
});

test('reboot: a service that stops first and crashes on other nodes returns, and its host stays up', async () => {
  const { cluster, ask, nodesOf, rebootOf, wanted } = await setUp();
  await cluster.deploy('web', web(1, { update_config: { order: 'stop_first' } }));
  const [home = ''] = nodesOf('web');
  await ask('begin', home);
  for (let second = 0; second < 120; second++) {
    assert.equal(rebootOf(home)?.state, 'preparing');
    if (second > 30) assert.deepEqual(nodesOf('web'), [home]);
    for (const task of wanted().filter(({ node_id, status }) => node_id !== home && status.state === 'running'))
      await cluster.change({
        action: 'update',
        kind: 'task',
        object: { ...task, status: { ...task.status, state: 'failed' } },
      });
    await cluster.settle(1_000);
  }
});

async function setUpGroup() {
  const world = await setUp();
  const member = (at: number, image = 'app:1'): SpecOverrides => ({
    image,
    mounts: [`data${at}`],
    constraints: [`node.hostname==h${at}`],
    quorum: { group: 'db' },
  });
  await world.cluster.deployAll({ db1: member(1), db2: member(2), db3: member(3) });
  await world.cluster.settle(MINUTE);
  return { ...world, member };
}

test('reboot: waits for a quorum member on another node, unless it is forced', async () => {
  const { cluster, ask, rebootOf } = await setUpGroup();
  await cluster.setDown('h3');
  await ask('begin', 'h1');
  assert.equal(rebootOf('h1')?.state, 'preparing');
  assert.match(rebootOf('h1')?.waits_for ?? '', /quorum member db3\.1, which is down\. .* --force/);
  await ask('begin', 'h1', true);
  assert.equal(rebootOf('h1')?.state, 'prepared');
});

test('reboot: no update stops a quorum member while the host of another may go', async () => {
  const { cluster, ask, rebootOf, member } = await setUpGroup();
  await ask('begin', 'h1');
  assert.equal(rebootOf('h1')?.state, 'prepared');
  const old = cluster.task('db2');
  await cluster.deploy('db2', member(2, 'app:2'));
  assert.equal(cluster.view.tasks.get(old.id)?.awaited_member?.name, 'db1.1');
  await ask('cancel', 'h1');
  assert.equal(cluster.view.tasks.get(old.id)?.status.state, 'shutdown');
});
