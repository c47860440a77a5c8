// Tier: promises
import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { markSplit, withCopy } from '../../../model/volume/copies.js';
import { parseMarkEpoch } from '../../../model/volume/marks.js';
import { formatStandbyName, isStandbyInSync } from '../../../model/volume/standby.js';
import { buildVolumeUpdate } from '../../rules/volumes/operation.js';
import { StandbyWorld } from './testing/standby-world.js';

/** The database has a dump, and `x-on-loss: restore`. */
async function restorable(): Promise<StandbyWorld> {
  const world = await StandbyWorld.inSync({ on_loss: 'restore' });
  await world.after(world.backups.backUp('data'));
  return world;
}

for (const slow of ['backup-restore', 'staging-adopt'] as const)
  test(`standby: one with every commit that returns during ${slow} beats the automatic restore`, async () => {
    const world = await restorable();
    const { cluster, nodes, standby } = world;
    nodes.before = (name) => (name === slow ? 40_000 : 0);
    await world.loseBoth();
    await world.pass(10 * MINUTE + 10_000);
    assert.equal(nodes.requests(slow).length, 1);
    await cluster.setUp(standby);
    await world.pass(2 * MINUTE);
    assert.equal(cluster.shown('db'), `running on ${standby}`);
    assert.equal(nodes.requests('standby-promote').length, 1);
  });

test('standby: after a double fault, status lists it before the backup and an old copy, each with its age', async () => {
  const world = await StandbyWorld.inSync();
  await world.move();
  [world.primary, world.standby] = [world.standby, world.spare];
  await world.pass(5 * MINUTE);
  await world.after(world.backups.backUp('data'));
  await world.pass(5 * MINUTE);
  await world.doubleFault();
  assert.match(
    world.problem('failover_blocked'),
    /standby on h\d \(the data of 2\d seconds ago\) with "swarm volume use --standby data", or restore the data of 6 minutes ago .*, or go on with the copy on h\d \(the data of 11 minutes ago\)/,
  );
});

for (const away of [15_000, 2 * MINUTE])
  test(`standby: a user promotes one that was away for ${away} ms, and the former primary is split`, async () => {
    const world = await StandbyWorld.inSync();
    const { cluster, volumes, nodes, clone, primary, standby } = world;
    await assert.rejects(volumes.promoteStandby('data'), /primary's node is up/);
    world.answers = { clone: null }; // no successor finishes its clone
    await world.doubleFault(away);
    await world.after(volumes.promoteStandby('data', true));
    assert.equal(cluster.shown('db'), `running on ${standby}`);
    assert.deepEqual(
      nodes.requests('standby-promote').map((request) => request.clone),
      [clone],
    );
    assert.match(world.problem('volume_split'), new RegExp(`${primary}:data \\(it was the primary until a lagging`));
  });

for (const isRefused of [false, true])
  test(`standby: x-on-loss: restore takes ${isRefused ? 'the backup if a lagging one has lost its data' : 'a lagging one that is newer than the backup'}`, async () => {
    const world = await restorable();
    const { cluster, nodes } = world;
    if (isRefused) nodes.more['standby-promote'] = () => ({ refused: true });
    await world.doubleFault();
    await world.pass(9 * MINUTE);
    assert.equal(nodes.requests('standby-promote').length, 0);
    await world.pass(2 * MINUTE);
    assert.match(cluster.shown('db'), /^running on h\d$/);
    assert.deepEqual(
      [nodes.requests('standby-promote').length, nodes.requests('backup-restore').length],
      [1, Number(isRefused)],
    );
  });

for (const kind of ['move', 'test'] as const)
  test(`standby: it takes over during a ${kind}`, async () => {
    const world = await StandbyWorld.inSync();
    const { cluster, primary, standby } = world;
    await cluster.begin(kind);
    await (kind === 'move' ? cluster.setDown(primary) : cluster.setSpec(primary, { availability: 'drain' }));
    await world.pass(10_000);
    assert.equal(cluster.shown('db'), `running on ${standby}`);
  });

for (const isForced of [false, true])
  test(`standby: a${isForced ? ' forced' : ''} failover that keeps failing is a problem, and ends when the primary is back`, async () => {
    const world = await StandbyWorld.inSync();
    const { cluster, nodes, primary, clone } = world;
    nodes.more['standby-promote'] = () => {
      throw swarmError('STANDBY_FAILED', { why: 'the server has crashed' });
    };
    await (isForced
      ? world.doubleFault().then(() => world.volumes.promoteStandby('data', true))
      : cluster.setDown(primary));
    await world.pass(10_000);
    await cluster.setUp(primary);
    assert.match(world.problem('failover_blocked'), /the server has crashed/);
    await world.pass(2 * MINUTE);
    assert.deepEqual(
      [cluster.shown('db'), isStandbyInSync(cluster.volume()), world.stateOf(clone)],
      [`running on ${primary}`, true, 'split'],
    );
    assert.ok(parseMarkEpoch(cluster.volume().mark) > parseMarkEpoch(nodes.requests('standby-promote')[0]?.mark));
  });

test('standby: one in sync whose service is missing is started again, and takes over', async () => {
  const world = await StandbyWorld.inSync();
  const { cluster, standby } = world;
  await world.loseBoth();
  await cluster.remove(formatStandbyName(cluster.volume().standby!.id));
  await cluster.setUp(standby);
  await world.pass(10_000);
  assert.equal(cluster.shown('db'), `running on ${standby}`);
});

test("standby: a lagging one is not promoted automatically when the primary's host has joined again", async () => {
  const world = await restorable();
  const { cluster, spare, primary } = world;
  await world.doubleFault();
  await cluster.change(
    buildVolumeUpdate(
      withCopy(cluster.volume(), { node_id: spare, mark: cluster.volume().mark, ...markSplit('found') }),
    ),
  );
  await world.pass(11 * MINUTE);
  assert.equal(cluster.volume().node_id, primary);
  assert.match(cluster.volume().backup_status.restore_failure, /has joined with its data/);
});
