import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE, formatRfc3339 } from '../../../lib/clock.js';
import { runToCompletion } from '../../../lib/slices.js';
import { describeDowntimes } from '../../../model/disruption/format.js';
import { formatStandbyName, isStandbyInSync } from '../../../model/volume/standby.js';
import { planVolumeRecheck } from '../../cluster/recovery/volumes.js';
import { checkExecForStandby } from '../../rules/validate/standby.js';
import { previewDrain } from '../../services/scheduler/drain-preview.js';
import { findStandbyTask } from './placement.js';
import { StandbyWorld } from './testing/standby-world.js';

const LOSSES: Record<string, [copy: string, (world: StandbyWorld) => Promise<unknown>]> = {
  'is down': ['split', ({ cluster, primary }) => cluster.setDown(primary)],
  'is drained': ['stale', ({ cluster, primary }) => cluster.setSpec(primary, { availability: 'drain' })],
  'is drained at once': [
    'stale',
    ({ cluster, primary }) =>
      cluster.setSpec(primary, { availability: 'drain', drain_deadline: formatRfc3339(cluster.clock.now()) }),
  ],
  reboots: ['stale', (world) => world.reboot(world.primary)],
};
for (const [name, [copy, lose]] of Object.entries(LOSSES))
  test(`standby: it takes over if the primary's node ${name}, and gets a standby of its own`, async () => {
    const world = await StandbyWorld.inSync();
    const { cluster, primary, standby } = world;
    await lose(world);
    await cluster.settle(10_000);
    assert.equal(cluster.shown('db'), `running on ${standby}`);
    assert.equal(cluster.task('db').quick_checks, 'from_start', 'it waits for no interval of a health check');
    assert.deepEqual(cluster.records(), [`data on ${standby} for db; ${copy} on ${primary}`]);
    assert.ok(isStandbyInSync(cluster.volume()));
    assert.notEqual(cluster.volume().standby?.node_id, primary);
  });

async function loseSync(): Promise<StandbyWorld> {
  const world = await StandbyWorld.inSync();
  world.answers = { clone: null };
  await world.pass(20_000);
  assert.ok(!isStandbyInSync(world.cluster.volume()));
  return world;
}

test('standby: a drain waits for one that is catching up, and announces the switchover', async () => {
  const world = await loseSync();
  const { cluster, primary, standby } = world;
  const forecast = (time?: number): string => {
    const preview = previewDrain(cluster.view, cluster.view.nodes.get(primary)!, cluster.clock.now(), time);
    return describeDowntimes(runToCompletion(preview).downtimes).join();
  };
  assert.match(forecast(), /^Downtime: db is down during the switchover/);
  assert.match(forecast(MINUTE), /^Downtime: db is down from the deadline/);
  await cluster.setSpec(primary, { availability: 'drain' });
  await world.pass(15_000);
  assert.deepEqual([cluster.shown('db'), world.problem('drain_blocked')], [`running on ${primary}`, '']);
  world.answers = {};
  await world.pass(20_000);
  assert.equal(cluster.shown('db'), `running on ${standby}`);
});

test('standby: a drain announces an outage if its deadline comes before the switchover', async () => {
  const { cluster, primary } = await StandbyWorld.inSync();
  const forecast = (time: number): string => {
    const preview = previewDrain(cluster.view, cluster.view.nodes.get(primary)!, cluster.clock.now(), time);
    return describeDowntimes(runToCompletion(preview).downtimes).join();
  };
  assert.match(forecast(MINUTE), /^Downtime: db is down during the switchover/);
  assert.match(forecast(0), /^Downtime: db is down from the deadline of \w+: it stops before another node can take/);
});

test('standby: a drain expects none to catch up with a primary that is down', async () => {
  const { cluster, primary } = await loseSync();
  await cluster.setNode(primary, 'down');
  const { downtimes } = runToCompletion(
    previewDrain(cluster.view, cluster.view.nodes.get(primary)!, cluster.clock.now()),
  );
  assert.match(describeDowntimes(downtimes).join(), /^Downtime: db is down while \w+ is drained: its data is there/);
});

test('standby: a drain is blocked once no node can have one', async () => {
  const world = await loseSync();
  const { cluster, primary, standby, spare } = world;
  await cluster.setSpec(primary, { availability: 'drain' });
  for (const id of [spare, standby]) await cluster.setSpec(id, { availability: 'drain' });
  await world.pass(15_000);
  assert.match(world.problem('drain_blocked'), /db\.1 stays there/);
});

test('standby: a drain is blocked by an error that lasts, and goes on once that is corrected', async () => {
  const world = await loseSync();
  const { cluster, primary, standby } = world;
  await cluster.setSpec(primary, { availability: 'drain' });
  world.error = 'password authentication failed';
  await world.pass(8000);
  assert.equal(world.problem('drain_blocked'), '');
  await world.pass(30_000);
  assert.match(world.problem('drain_blocked'), /db\.1 stays there/);
  world.error = '';
  world.answers = {};
  await world.pass(30_000);
  assert.equal(cluster.shown('db'), `running on ${standby}`);
});

test('standby: commits do not wait for one whose node may reboot', async () => {
  const world = await StandbyWorld.inSync();
  const { cluster, settings, primary, standby } = world;
  await world.reboot(standby);
  await cluster.settle(10_000);
  assert.deepEqual([cluster.view.nodes.get(standby)?.reboot?.state, settings.get(primary)], ['prepared', '']);
});

test('standby: commits do not wait for one that is recreated after an update', async () => {
  const world = await StandbyWorld.inSync();
  const { cluster, nodes, settings, primary } = world;
  const findService = () => cluster.view.services.byName(formatStandbyName(cluster.volume().standby!.id));
  const old = findService()!;
  let hasWaited = false;
  nodes.before = () => {
    hasWaited ||= settings.get(primary) !== '' && !findStandbyTask(cluster.view, cluster.volume());
    return 0;
  };
  await cluster.deploy('db', { image: 'db:2', volumes: [{ source: 'data', standby: true }] });
  await world.pass(MINUTE);
  assert.notEqual(findService()!.id, old.id);
  assert.ok(isStandbyInSync(cluster.volume()));
  assert.equal(hasWaited, false);
});

test('standby: one that was away when the primary was lost is not promoted', async () => {
  const { cluster, primary, standby } = await StandbyWorld.inSync();
  await cluster.setDown(standby);
  await cluster.setDown(primary);
  await cluster.setUp(standby);
  await cluster.settle(10 * MINUTE);
  assert.equal(cluster.volume().node_id, primary);
  assert.match(cluster.volume().standby?.waits_for ?? '', /no standby has all confirmed commits/);
});

test('standby: exec must stay on until nothing is left of it', async () => {
  const world = await StandbyWorld.inSync();
  const { cluster, settings, primary } = world;
  assert.throws(() => checkExecForStandby(cluster.view), /exec must stay on/);
  await world.deploy({ standby: false });
  await cluster.settle(10_000);
  checkExecForStandby(cluster.view);
  const { services, secrets } = cluster.view;
  const names = [...services.values(), ...secrets.values()].map(({ spec }) => spec.name);
  assert.deepEqual([names, settings.get(primary)], [['db'], '']);
});

test('standby: a reboot ends only when the database is protected again', async () => {
  const world = await StandbyWorld.inSync();
  const { cluster, primary } = world;
  cluster.store.watch(() => cluster.volume().hold && (world.answers = { clone: null }));
  await world.reboot(primary);
  await world.boot(primary);
  await world.pass(MINUTE);
  assert.match(cluster.view.nodes.get(primary)?.reboot?.waits_for ?? '', /no standby in sync yet/);
  world.answers = {};
  await world.pass(10_000);
  assert.equal(cluster.view.nodes.get(primary)?.reboot, null);
});

for (const role of ['standby', 'spare'] as const)
  test(`standby: the reboot of the new ${role === 'standby' ? 'primary' : 'standby'} waits for the clone`, async () => {
    const world = await StandbyWorld.inSync();
    const { cluster } = world;
    const stop = cluster.store.watch(() => cluster.volume().hold && (world.answers = { clone: null }));
    await world.move();
    stop();
    await world.reboot(world[role]);
    assert.equal(cluster.view.nodes.get(world[role])?.reboot?.state, 'preparing');
    world.answers = {};
    await world.pass(MINUTE);
    assert.equal(cluster.view.nodes.get(world[role])?.reboot?.state, 'prepared');
    assert.notEqual(cluster.volume().node_id, world[role]);
  });

test('standby: an error of the primary is a problem, and fails a switchover for good', async () => {
  const world = await StandbyWorld.inSync();
  const { cluster, primary } = world;
  world.error = 'password authentication failed';
  await world.move();
  assert.match(cluster.volume().operation?.progress?.step ?? '', /password authentication failed/);
  await world.pass(15_000);
  assert.match(world.problem('database_unprotected'), /cannot switch over\npassword authentication failed/);
  world.error = '';
  await world.pass(10_000);
  assert.deepEqual([cluster.shown('db'), world.problem('database_unprotected')], [`running on ${primary}`, '']);
});

test('standby: status names logical slots, and the copies that switchovers have left', async () => {
  const world = await StandbyWorld.inSync();
  world.answers = { logical_slots: ['debezium'] };
  world.nodes.more['standby-promote'] = ({ mark }, node) => ({
    setAside: world.stateOf(node) ? `data.old-${mark}` : '',
  });
  for (let moves = 0; moves < 3; moves++) {
    assert.equal(world.problem('stale_copies'), '');
    await world.move();
  }
  assert.match(world.problem('stale_copies'), /has 3 stale copies[^]*"swarm volume rm --stale data"/);
  assert.match(world.problem('logical_slots_at_risk'), /debezium/);
});

test('standby: none is promoted by a record that a recovery of the managers has put back', async () => {
  const world = await StandbyWorld.inSync();
  const { cluster, nodes, primary } = world;
  await cluster.change(...planVolumeRecheck(cluster.view, cluster.clock.now()), {
    action: 'remove',
    kind: 'node',
    object: cluster.view.nodes.get(primary)!,
  });
  await world.pass(MINUTE);
  assert.deepEqual([nodes.requests('standby-promote'), world.removed], [[], []]);
});
