import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../../../lib/clock.js';
import { isStandbyInSync } from '../../../model/volume/standby.js';
import { findPrimaryTask, findStandbyTask } from './placement.js';
import { StandbyWorld } from './testing/standby-world.js';

const nodeOfStandby = ({ cluster }: StandbyWorld) => cluster.volume().standby?.node_id;

test('standby: it leaves a paused node', async () => {
  const world = await StandbyWorld.inSync();
  await world.cluster.setSpec(world.standby, { availability: 'pause' });
  await world.pass(10_000);
  assert.deepEqual([nodeOfStandby(world), isStandbyInSync(world.cluster.volume())], [world.spare, true]);
});

test('standby: without a free node it stays in sync on a paused one, and takes over only after the pause', async () => {
  const world = await StandbyWorld.inSync();
  const { cluster, primary, standby, spare } = world;
  for (const id of [spare, standby]) await cluster.setSpec(id, { availability: 'pause' });
  await assert.rejects(world.move(), /its standby is on h\d, which is paused/);
  assert.match(world.problem('database_unprotected'), new RegExp(`--availability active ${standby}`));
  await cluster.setDown(primary);
  await world.pass(10_000);
  assert.equal(cluster.volume().node_id, primary);
  assert.match(world.problem('failover_blocked'), new RegExp(`--availability active ${standby}`));
  await cluster.setSpec(standby, { availability: 'active' });
  assert.equal(cluster.shown('db'), `running on ${standby}`);
});

test('standby: one that keeps failing tries each other node once, and status has its error', async () => {
  const world = await StandbyWorld.inSync();
  const { cluster } = world;
  world.answers = { clone: null };
  world.log = '2026-01-01 [7] FATAL:  could not write to file "pg_wal/xlogtemp.7": No space left on device';
  const clones = new Set<string>();
  for (let round = 0; round < 30; round++) {
    clones.add(world.clone);
    const task = findStandbyTask(cluster.view, cluster.volume());
    if (task)
      await cluster.change({
        action: 'update',
        kind: 'task',
        object: { ...task, status: { ...task.status, state: 'failed' } },
      });
    await world.pass(10_000);
  }
  assert.deepEqual([clones.size, nodeOfStandby(world)], [2, world.spare]);
  assert.match(world.problem('database_unprotected'), /fails on h\d: could not write .* No space left on device/);
});

test('standby: no node gets a clone for which it has no room', async () => {
  const world = await StandbyWorld.inSync();
  world.answers = { data_bytes: 10 * 2 ** 30 };
  for (const id of [world.primary, world.spare]) world.freeBytes.set(id, 11 * 2 ** 30);
  await world.move();
  assert.match(world.problem('database_unprotected'), /needs 12(\.\d)?\s?Gi?B of free disk space/);
  world.freeBytes.set(world.primary, 20 * 2 ** 30);
  await world.pass(10_000);
  assert.equal(nodeOfStandby(world), world.primary);
});

test('standby: the volume on a paused node stays while no successor has room', async () => {
  const world = await StandbyWorld.inSync();
  const { cluster } = world;
  world.freeBytes.set(world.spare, 1);
  cluster.store.watch(() => !nodeOfStandby(world) && (world.answers = { data_bytes: 2 ** 30 }));
  await cluster.setSpec(world.standby, { availability: 'pause' });
  await world.pass(MINUTE);
  assert.deepEqual([nodeOfStandby(world), world.removed], ['', []]);
});

test('standby: a service that takes over the volume is its primary, although the former one runs on with another', async () => {
  for (const standby of [true, false]) {
    const world = await StandbyWorld.inSync();
    const { cluster, primary } = world;
    await cluster.deploy('db', { mounts: ['other'], volumes: [{ source: 'other', standby }] });
    await world.pass(10_000);
    await cluster.deploy('renamed', { volumes: [{ source: 'data', standby }] });
    await world.pass(10_000);
    assert.equal(findPrimaryTask(cluster.view, cluster.volume())?.service_name, standby ? 'renamed' : undefined);
    if (!standby) assert.equal(world.settings.get(primary), '');
  }
});
