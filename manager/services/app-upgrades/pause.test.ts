import assert from 'node:assert/strict';
import test, { before } from 'node:test';
import { MINUTE } from '../../../lib/clock.js';
import { prepareVirtualTime } from '../backup-sets/testing/set-world.js';
import { APP, createAppSpec, UpgradeWorld } from './testing/upgrade-world.js';

before(() => prepareVirtualTime());

const SCHEDULED = { stack_backup: { target: 'vault', schedule: '*/10 * * * *' } };

async function passMinutes({ cluster }: UpgradeWorld, minutes: number): Promise<void> {
  for (let half = 0; half < 2 * minutes; half++) await cluster.settle(MINUTE / 2);
}

test('the old version does not run between the set and the upgrade, so the way back loses none of its writes', async () => {
  for (const upgrade of [
    (world: UpgradeWorld) => world.submit([createAppSpec('2')]),
    (world: UpgradeWorld) => world.update(createAppSpec('2')),
  ]) {
    const world = await UpgradeWorld.open();
    await upgrade(world);
    await world.pass();
    assert.deepEqual([world.starts, world.backups], [['2 on 1:rows'], ['1:rows']]);
  }
});

test('the old version starts again if the set fails', async () => {
  const world = await UpgradeWorld.open();
  world.sets.nodes.fail('backup-store');
  await world.deploy([createAppSpec('2')]);
  assert.deepEqual([world.revision.state, world.listRunning()], ['failed', ['app:1']]);
});

test('no scheduled set stops an upgraded app that passes its checks, but may still convert its data', async () => {
  const world = await UpgradeWorld.open([createAppSpec('1', SCHEDULED)]);
  await world.deploy([createAppSpec('2', SCHEDULED)]);
  const { id } = world.cluster.task(APP);
  await passMinutes(world, 30);
  assert.equal(world.cluster.task(APP).id, id);
  await passMinutes(world, 45);
  assert.ok(world.backups.includes('2:rows'));
});

test('a new stack gets its first set soon, long before its schedule has a turn', async () => {
  const world = await UpgradeWorld.open([
    createAppSpec('1', { stack_backup: { target: 'vault', schedule: '0 12 15 6 *' } }),
  ]);
  await passMinutes(world, 15);
  assert.deepEqual(world.backups, ['1:rows']);
  await passMinutes(world, 30);
  assert.deepEqual(world.backups, ['1:rows']);
});
