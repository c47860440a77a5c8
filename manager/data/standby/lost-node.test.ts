import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../../../lib/clock.js';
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
