/** Each forecast of an update or a drain is compared with what the leader's loops then do. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE, type Millis } from '../../../lib/clock.js';
import { runToCompletion } from '../../../lib/slices.js';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { describeDowntime } from '../../../model/disruption/format.js';
import { parseRoutes } from '../../../model/route/syntax.js';
import { previewDrain } from '../../services/scheduler/drain-preview.js';
import { simulateChanges } from '../../services/scheduler/preview.js';
import { specOf, START_FIRST, VolumeCluster, type SpecOverrides } from '../../testing/volume-cluster.js';
import { predictVolumeDowntimes, listServingTasks } from './downtime.js';

const replicas = (count: number): SpecOverrides => ({ mode: { replicated: { replicas: count } } });
const STATELESS: SpecOverrides = { mounts: [] };
const ON_H1: SpecOverrides = { mounts: [], constraints: ['node.hostname==h1'] };
const GLOBAL = { mode: { global: {} } };
const SLOTS: SpecOverrides = { mounts: ['data-{{.Task.Slot}}'], ...replicas(3) };

async function deploy(overrides: SpecOverrides): Promise<VolumeCluster> {
  const cluster = await VolumeCluster.start('wait', FEATURE_LEVEL);
  await cluster.deploy('app', overrides);
  await cluster.settle(MINUTE);
  return cluster;
}

function forecastChange(cluster: VolumeCluster, byService: Record<string, SpecOverrides>, is_rollback = false): string {
  const specs = Object.entries(byService).map(([name, overrides]) => specOf(name, overrides));
  const input = { specs, remove_services: [], is_rollback };
  return runToCompletion(simulateChanges(cluster.view, input, cluster.clock.now()))
    .downtimes.map(describeDowntime)
    .join('\n');
}

function forecastDrain(cluster: VolumeCluster, time?: Millis): string {
  const node = cluster.view.nodes.get(cluster.task('app').node_id)!;
  return runToCompletion(previewDrain(cluster.view, node, cluster.clock.now(), time))
    .downtimes.map(describeDowntime)
    .join('\n');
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
  assert.match(forecast('a.test:80'), /requests wait for up to 60 s\. .*"swarm update --defaults latest"$/);
  assert.match(forecast('a.test:80', { endpoint_spec: { ports: [{ target_port: 80 }] } }), /published ports fail/);
  const routes = parseRoutes('a.test:80').map((route) => ({ ...route, hold_off: true }));
  assert.doesNotMatch(forecast('a.test:80', { routes }), /wait|^$/);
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
    /^Downtime: app is down during each backup \(0 3 \* \* \*\): .*volume data.*dump/,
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
  assert.match(forecastChange(cluster, { db: { ...SLOTS, stack_backup } }), /all 3 tasks stop together.*same_dump/);
  const volumes: SpecOverrides['volumes'] = [{ source: 'data-{{.Task.Slot}}', backup: { method: 'stop' } }];
  assert.equal(forecastChange(cluster, { db: { ...SLOTS, volumes } }), '');
  const members = Object.fromEntries(['a', 'b', 'c'].map((name) => [name, { mounts: [name], quorum, stack_backup }]));
  assert.equal(forecastChange(cluster, members).match(/3 of 3 members down/g)?.length, 3);
});

test('downtime: codes of a newer manager are left out of the line', async () => {
  const cluster = await deploy({});
  const [downtime] = predictVolumeDowntimes(cluster.view, 'volume_move', [...cluster.view.volumes.values()]);
  const newer = { ...downtime!, action: 'resize', reason: 'constructor', remedy: 'pray' };
  assert.equal(describeDowntime(newer), 'Downtime: app is down for a time');
});
