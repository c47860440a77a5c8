/** Each forecast of an update or a drain is compared with what the leader's loops then do. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE, type Millis } from '../../../lib/clock.js';
import { runToCompletion } from '../../../lib/slices.js';
import { findBackupRemedy } from '../../../model/disruption/backups.js';
import { describeDowntimes } from '../../../model/disruption/format.js';
import { parseRoutes } from '../../../model/route/syntax.js';
import type { MountInput } from '../../../proto/gen/swarm/v1/Mount.js';
import type { ServiceDowntime } from '../../../proto/gen/swarm/v1/ServiceDowntime.js';
import { makeNetwork } from '../../../proto/objects.js';
import { canRunAfterChoice } from '../../data/volumes/choice.js';
import { predictRebootDowntimes } from '../../services/reboots/services.js';
import { previewDrain } from '../../services/scheduler/drain-preview.js';
import { simulateChanges } from '../../services/scheduler/preview.js';
import { specOf, START_FIRST, VolumeCluster, type SpecOverrides } from '../../testing/volume-cluster.js';
import { predictRestoreDowntimes, predictVolumeDowntimes, listServingTasks } from './downtime.js';

const replicas = (count: number): SpecOverrides => ({ mode: { replicated: { replicas: count } } });
const STATELESS: SpecOverrides = { mounts: [] };
const ON_H1: SpecOverrides = { mounts: [], constraints: ['node.hostname==h1'] };
const GLOBAL = { mode: { global: {} } };
const PUBLISHED: SpecOverrides = { endpoint_spec: { ports: [{ target_port: 80 }] } };
const SLOTS: SpecOverrides = { mounts: ['data-{{.Task.Slot}}'], ...replicas(3) };

async function deploy(overrides: SpecOverrides): Promise<VolumeCluster> {
  const cluster = await VolumeCluster.start();
  const ingress = makeNetwork({ id: 'ingress', spec: { name: 'ingress', ingress: true } });
  await cluster.write({ action: 'create', kind: 'network', object: ingress });
  await cluster.deploy('app', overrides);
  await cluster.settle(MINUTE);
  return cluster;
}

/** Keeps the tasks, since no loop of this cluster gives new ones an address. */
async function addRoute(cluster: VolumeCluster, name: string): Promise<void> {
  const service = cluster.view.services.byName(name)!;
  const object = { ...service, spec: { ...service.spec, routes: parseRoutes('a.test:80') } };
  await cluster.write({ action: 'update', kind: 'service', object });
}

const describe = (downtimes: readonly ServiceDowntime[]): string => describeDowntimes(downtimes).join('\n');

function forecastChange(cluster: VolumeCluster, byService: Record<string, SpecOverrides>, is_rollback = false): string {
  const specs = Object.entries(byService).map(([name, overrides]) => specOf(name, overrides));
  const input = { specs, remove_services: [], is_rollback };
  return describe(runToCompletion(simulateChanges(cluster.view, input, cluster.clock.now())).downtimes);
}

function forecastDrain(cluster: VolumeCluster, time?: Millis): string {
  const node = cluster.view.nodes.get(cluster.task('app').node_id)!;
  return describe(runToCompletion(previewDrain(cluster.view, node, cluster.clock.now(), time)).downtimes);
}

/** Returns whether the service had no serving task when one of its tasks was told to stop. */
async function hasGap(cluster: VolumeCluster, act: () => Promise<void>): Promise<boolean> {
  let isDown = false;
  cluster.stops = () => {
    isDown ||= listServingTasks(cluster.view, cluster.view.services.byName('app')!).length === 0;
    return true;
  };
  await act();
  for (let step = 0; step < 8; step++) await cluster.settle(10_000);
  return isDown;
}

type Case = [title: string, before: SpecOverrides, expected: RegExp | undefined, change?: SpecOverrides];
const UPDATES: Case[] = [
  [
    'the only task',
    STATELESS,
    /^Downtime: app is down during the update: its only task stops first\. If two .* health check and the update order start-first$/,
  ],
  ['start-first', { ...STATELESS, ...START_FIRST }, undefined],
  ['two replicas', { ...STATELESS, ...replicas(2) }, undefined],
  [
    'a batch of all',
    { ...STATELESS, ...replicas(2), update_config: { parallelism: 2 } },
    /all 2 tasks stop first.*parallelism to 1$/,
  ],
  ['fewer replicas', { ...STATELESS, ...replicas(2) }, /its only task stops first/, replicas(1)],
  ['a volume, whatever the order', START_FIRST, /since it writes to the volume data$/],
  ['no room', { ...ON_H1, ...START_FIRST, cpus: 2 }, /no node has room.*make room for a second task$/],
  [
    'no room for either of two',
    { ...ON_H1, ...replicas(2), cpus: 1, update_config: { order: 'start_first' } },
    undefined,
  ],
  ['a global service on all nodes', { ...STATELESS, ...GLOBAL }, undefined],
  ['a global service on one node', { ...ON_H1, ...GLOBAL }, /its only task stops first/],
  [
    'a global service that goes to another node',
    { ...ON_H1, ...GLOBAL, ...START_FIRST },
    /start elsewhere$/,
    { constraints: ['node.hostname==h2'] },
  ],
  ['a version that fits no node', STATELESS, undefined, { cpus: 9 }],
  ['members of a store', SLOTS, undefined],
];
for (const [title, before, expected, change] of UPDATES)
  test(`downtime of an update: ${title}`, async () => {
    const cluster = await deploy(before);
    assert.equal(forecastChange(cluster, { app: before }), '');
    const next = { ...before, image: 'app:2', ...change };
    assert.match(forecastChange(cluster, { app: next }), expected ?? /^$/);
    assert.equal(await hasGap(cluster, () => cluster.deploy('app', next)), expected !== undefined);
  });

test('downtime of a deploy: two services need the only spare room', async () => {
  const half = { ...ON_H1, ...START_FIRST, cpus: 0.6 };
  const cluster = await deploy(half);
  await cluster.deploy('first', half);
  const next = { ...half, image: 'app:2' };
  assert.equal(forecastChange(cluster, { app: next }), '');
  assert.match(forecastChange(cluster, { first: next, app: next }), /^Downtime: app .*no node has room[^\n]*$/);
  assert.ok(await hasGap(cluster, () => cluster.deployAll({ first: next, app: next })));
});

test('downtime of a store: it is down without its majority', async () => {
  const quorum = { group: 'db' };
  const pair = { ...SLOTS, ...replicas(2), quorum };
  const cluster = await deploy(pair);
  assert.match(forecastChange(cluster, { app: { ...pair, image: 'app:2' } }), /1 of 2 members down.*three members$/);
  await cluster.deploy('app', { ...SLOTS, quorum });
  await cluster.settle(MINUTE);
  assert.equal(forecastChange(cluster, { app: { ...SLOTS, quorum, image: 'app:2' } }), '');
  assert.equal(forecastDrain(cluster, MINUTE), '');
  await cluster.setDown(cluster.tasks('app')[0]!.node_id);
  assert.match(forecastDrain(cluster, MINUTE), /2 of 3 members down\. Without --deadline/);
});

test('downtime of a guessed store: the line says how to opt out, and that ends the guess', async () => {
  const workers = { ...SLOTS, ...replicas(2) };
  const cluster = await deploy(workers);
  assert.match(
    forecastChange(cluster, { app: { ...workers, image: 'app:2' } }),
    /set "x-quorum: false" or the label swarm\.quorum=false$/,
  );
  assert.equal(forecastChange(cluster, { app: { ...workers, image: 'app:2', quorum: { disabled: true } } }), '');
});

test('downtime of a replica set: its services share a line, which names x-quorum', async () => {
  const cluster = await deploy(STATELESS);
  const members = (names: string[], more: SpecOverrides = {}) =>
    Object.fromEntries(
      names.map((name): [string, SpecOverrides] => [
        name,
        { mounts: [name], args: ['mongod', '--replSet', 'rs0'], ...more },
      ]),
    );
  await cluster.deployAll(members(['a']));
  await cluster.settle(MINUTE);
  assert.match(forecastChange(cluster, members(['a'], { image: 'app:2' })), /since it writes to the volume a$/);
  await cluster.deployAll(members(['b', 'c']));
  await cluster.settle(MINUTE);
  assert.match(
    forecastChange(cluster, members(['a', 'b', 'c'], { image: 'app:2' })),
    /^Downtime: each of a, b, c is down .* since it writes to its volume\. .* give each "x-quorum: NAME" or the label swarm\.quorum=NAME$/,
  );
});

test('downtime of a rollback: its own order counts', async () => {
  const cluster = await deploy({ ...STATELESS, ...START_FIRST });
  const app = { ...STATELESS, ...START_FIRST, image: 'app:0' };
  assert.match(forecastChange(cluster, { app }, true), /during the rollback: its only task stops first$/);
  assert.equal(forecastChange(cluster, { app: { ...app, rollback_config: { order: 'start_first' } } }, true), '');
});

test('downtime of a routed service: requests wait, unless the route says otherwise', async () => {
  const cluster = await deploy(STATELESS);
  const forecast = (route: string, more: SpecOverrides = {}): string =>
    forecastChange(cluster, { app: { ...STATELESS, image: 'app:2', routes: parseRoutes(route), ...more } });
  const wait = 'Downtime: requests to a.test wait for up to 60 s, since they need app';
  assert.match(forecast('a.test:80'), new RegExp(`start-first\n${wait}$`));
  assert.match(forecast('a.test:80', PUBLISHED), /wait .*\n.* the published ports of app fail, since they need app$/);
  assert.match(forecast('a.test:80,hold=false'), /\nDowntime: requests to a.test fail, since they need app$/);
});

const needs = (service: string, required = true): SpecOverrides => ({
  ...STATELESS,
  depends_on: [{ service, required }],
});
const listSiteLines = (forecast: string): string[] => forecast.match(/(?<=^Downtime: requests to ).*/gm) ?? [];

test('downtime of a dependency: the sites that need it wait or fail, and equal lines are one', async () => {
  const cluster = await deploy({});
  await cluster.deployAll({
    api: { ...needs('app'), ...PUBLISHED, routes: parseRoutes('a.test:80/api') },
    web: { ...needs('api'), routes: parseRoutes('a.test:80 b.test:80,hold=false c.test:80,timeout=5s') },
    optional: { ...needs('app', false), routes: parseRoutes('d.test:80') },
    off: { ...needs('app'), ...replicas(0), routes: parseRoutes('e.test:80') },
  });
  const update = (): string[] => listSiteLines(forecastChange(cluster, { app: { image: 'app:2' } }));
  assert.deepEqual(update().sort(), [
    'a.test, a.test/api wait for up to 60 s, since they need app',
    'b.test, the published ports of api fail, since they need app',
    'c.test wait for up to 5 s, since they need app',
  ]);
  const app = cluster.view.services.byName('app')!;
  for (const forecast of [forecastDrain(cluster, MINUTE), describe(predictRestoreDowntimes(cluster.view, [app]))])
    assert.deepEqual(listSiteLines(forecast), [
      'a.test, a.test/api, b.test, c.test, the published ports of api fail, since they need app',
    ]);
});

test('downtime of a drain: a task that waits for a node that is down does not return with it', async () => {
  const cluster = await deploy({});
  const node = cluster.task('app').node_id;
  assert.equal(forecastDrain(cluster), '');
  await cluster.setNode(node, 'down');
  assert.equal(forecastDrain(cluster), `Downtime: app is down while ${node} is drained: its data is there`);
  await cluster.setSpec(node, { availability: 'drain' });
  await cluster.setNode(node, 'ready');
  await cluster.settle(MINUTE);
  assert.doesNotMatch(cluster.shown('app'), /^running/);
});

test('downtime of a dependency: a site fails if any service that it needs lets it fail', async () => {
  const pinned = { constraints: ['node.hostname==h1'] };
  const cluster = await deploy(pinned);
  await cluster.deploy('web', { ...needs('app'), ...pinned });
  await addRoute(cluster, 'web');
  const reboot = describe(predictRebootDowntimes(cluster.view, cluster.view.nodes.get('h1')!, false));
  assert.deepEqual(listSiteLines(reboot), ['a.test fail, since they need web']);
});

test('downtime of a deadline of 0: requests wait, since the task starts elsewhere', async () => {
  const cluster = await deploy(STATELESS);
  await cluster.deploy('web', { ...needs('app'), routes: parseRoutes('b.test:80') });
  const node = cluster.view.nodes.get(cluster.task('app').node_id)!;
  await addRoute(cluster, 'app');
  const { downtimes } = runToCompletion(previewDrain(cluster.view, node, cluster.clock.now(), 0));
  assert.deepEqual(listSiteLines(describe(downtimes)), ['a.test, b.test wait for up to 60 s, since they need app']);
});

test('downtime of a conversion: it stops all tasks, whatever their order', async () => {
  const mounting = (mount: MountInput, path = ''): SpecOverrides => {
    const project_mounts = path === '' ? [] : [{ path, volume: 'files' }];
    const container_spec = { image: 'app:1', mounts: [{ ...mount, target: '/files' }], project_mounts };
    return { ...START_FIRST, task_template: { container_spec } };
  };
  const cluster = await deploy(mounting({ type: 'bind', source: '/srv/shop/uploads' }));
  const forecast = (path: string): string =>
    forecastChange(cluster, { app: mounting({ type: 'volume', source: 'files' }, path) });
  assert.match(forecast('./uploads'), /^Downtime: app is down during the conversion: .* \/srv\/shop\/uploads /);
  assert.equal(forecast('./other'), '');
});

test('downtime of a choice of data: an empty volume needs a suitable node without a copy', async () => {
  const canStartEmpty = async (overrides: SpecOverrides): Promise<boolean> => {
    const { view } = await deploy(overrides);
    return canRunAfterChoice(view, [...view.volumes.values()][0]!, '');
  };
  assert.equal(await canStartEmpty({}), true);
  assert.equal(await canStartEmpty({ constraints: ['node.hostname==h1'] }), false);
});

test('downtime of a task that is still starting: it is announced too', async () => {
  const cluster = await deploy({});
  const task = cluster.task('app');
  const object = { ...task, status: { ...task.status, state: 'starting' } } as const;
  await cluster.write({ action: 'update', kind: 'task', object });
  assert.deepEqual(listServingTasks(cluster.view, cluster.view.services.byName('app')!), []);
  assert.match(forecastChange(cluster, { app: { image: 'app:2' } }), /^Downtime: app is down during the update/);
  assert.equal(predictVolumeDowntimes(cluster.view, 'backup', [...cluster.view.volumes.values()]).length, 1);
  assert.equal(predictRebootDowntimes(cluster.view, cluster.view.nodes.get(task.node_id)!, false).length, 1);
});

test('downtime that waits for a paused node: the update or the drain announces it', async () => {
  const DEFERRED = /^Downtime: app is down .*, once a paused or drained node is active again: its only task stops/;
  const updated = await deploy({});
  const home = updated.task('app').node_id;
  await updated.setSpec(home, { availability: 'pause' });
  assert.match(forecastChange(updated, { app: { image: 'app:2' } }), DEFERRED);
  assert.equal(forecastChange(updated, { app: { image: 'app:2', cpus: 9 } }), '');
  assert.ok(!(await hasGap(updated, () => updated.deploy('app', { image: 'app:2' }))));
  assert.ok(await hasGap(updated, () => updated.setSpec(home, { availability: 'active' })));

  const drained = await deploy({ ...STATELESS, update_config: { order: 'stop_first' } });
  const { node_id } = drained.task('app');
  const others = [...drained.view.nodes.values()].filter(({ id }) => id !== node_id);
  for (const { id } of others) await drained.setSpec(id, { availability: 'pause' });
  assert.match(forecastDrain(drained), DEFERRED);
  assert.ok(!(await hasGap(drained, () => drained.setSpec(node_id, { availability: 'drain' }))));
  assert.ok(await hasGap(drained, () => drained.setSpec(others[0]!.id, { availability: 'active' })));
});

const DRAINS: [title: string, spec: SpecOverrides, deadline: Millis | undefined, expected?: RegExp][] = [
  ['a stateless task', STATELESS, MINUTE],
  ['a deadline of 0', STATELESS, 0, /from the deadline of h\d: the deadline leaves no time/],
  [
    'a written order',
    { ...STATELESS, update_config: { order: 'stop_first' } },
    undefined,
    /while it moves.*by its update order/,
  ],
  ['data, without a deadline', {}, undefined],
  ['data, with a deadline', {}, MINUTE, /its data is there\. Without --deadline, it keeps running$/],
  ['constraints, with a deadline', ON_H1, MINUTE, /no other node can run it/],
  ['the only task of a global service', { ...ON_H1, ...GLOBAL }, undefined, /while h1 is drained: no other node/],
  ['one of several tasks with data', SLOTS, MINUTE],
];
for (const [title, spec, deadline, expected] of DRAINS)
  test(`downtime of a drain: ${title}`, async () => {
    const cluster = await deploy(spec);
    assert.match(forecastDrain(cluster, deadline), expected ?? /^$/);
    const drain_deadline = deadline === undefined ? '' : new Date(cluster.clock.now() + deadline).toISOString();
    const drain = () => cluster.setSpec(cluster.task('app').node_id, { availability: 'drain', drain_deadline });
    assert.equal(await hasGap(cluster, drain), expected !== undefined);
  });

test('downtime of backups: it is named when the key is added or changed', async () => {
  const nightly = { stack_backup: { target: 'far', schedule: '0 3 * * *' } };
  const cluster = await deploy({});
  assert.match(
    forecastChange(cluster, { app: nightly }),
    /^Downtime: app is down during each backup \(0 3 \* \* \*\): .*volume data.*The method freeze needs no stop.* use live$/,
  );
  await cluster.deploy('app', nightly);
  assert.equal(forecastChange(cluster, { app: { ...nightly, labels: { a: 'b' } } }), '');
  assert.match(forecastChange(cluster, { app: { stack_backup: { target: 'far', schedule: '@hourly' } } }), /@hourly/);
  const live: SpecOverrides = { ...nightly, volumes: [{ source: 'data', backup: { method: 'live' } }] };
  assert.equal(forecastChange(cluster, { other: live }), '');
  assert.equal(predictVolumeDowntimes(cluster.view, 'backup', [...cluster.view.volumes.values()])[0]?.service, 'app');
});

test('downtime of backups: a set stops all members together, and their own policies one at a time', async () => {
  const cluster = await deploy(STATELESS);
  const [stack_backup, quorum] = [{ target: 'far' }, { group: 'db' }];
  assert.match(forecastChange(cluster, { db: { ...SLOTS, stack_backup } }), /3 of 3 members down.*same_dump/);
  const volumes: SpecOverrides['volumes'] = [{ source: 'data-{{.Task.Slot}}', backup: { method: 'stop' } }];
  assert.equal(forecastChange(cluster, { db: { ...SLOTS, volumes } }), '');
  const members = Object.fromEntries(['a', 'b', 'c'].map((name) => [name, { mounts: [name], quorum, stack_backup }]));
  assert.match(forecastChange(cluster, members), /^Downtime: each of a, b, c is down .* 3 of 3 members down.*$/);
  const sharing = { a: { mounts: ['a'], stack_backup }, b: { mounts: ['a:ro'], stack_backup } };
  assert.match(forecastChange(cluster, sharing), /^Downtime: each of a, b is down during a backup: [^\n]*$/);
});

test('downtime of backups: dump is advised for a database, and live only where no state is likely', () => {
  const advise = (image: string, target: string): string | undefined => {
    const container_spec = { image, mounts: [{ type: 'volume' as const, source: 'data', target }] };
    return findBackupRemedy(specOf('app', { task_template: { container_spec } }), 'data');
  };
  assert.equal(advise('wordpress', '/var/www/html'), 'live');
  assert.equal(advise('mariadb:11', '/var/lib/mysql'), 'dump');
  assert.equal(advise('mariadb:11', '/exports'), 'live');
  assert.equal(advise('own/db', '/var/lib/postgresql/data'), 'dump');
  assert.equal(advise('gitea/gitea', '/data'), 'freeze');
  assert.equal(advise('redis', '/data'), 'freeze');
});

test('downtime: codes of a newer manager are left out of the line', async () => {
  const cluster = await deploy({});
  const [downtime] = predictVolumeDowntimes(cluster.view, 'volume_move', [...cluster.view.volumes.values()]);
  const newer = { ...downtime!, action: 'resize', reason: 'constructor', remedy: 'pray' };
  assert.equal(describe([newer]), 'Downtime: app is down for a time');
});
