import assert from 'node:assert/strict';
import test from 'node:test';
import { APP_UPGRADES_LEVEL } from '../../../model/features/levels.js';
import { prepareVirtualTime } from '../backup-sets/testing/set-world.js';
import { createAppSpec, UpgradeWorld } from './testing/upgrade-world.js';

await prepareVirtualTime();

const listWarnings = (world: UpgradeWorld): string[] => world.preview([createAppSpec('2')])?.warnings ?? [];

test('mixed versions: a plan says that an older node gives the first start no more time', async () => {
  const world = await UpgradeWorld.open();
  assert.deepEqual(listWarnings(world), []);
  await world.cluster.setNodeLevels(APP_UPGRADES_LEVEL - 1);
  assert.match(listWarnings(world).join('\n'), /^shop_app: swarm-ts is too old for a slow first start on \w+, .*$/);
});

test('mixed versions: with an older manager, a plan asks for its upgrade', async () => {
  const world = await UpgradeWorld.open();
  const object = { ...world.cluster.view.cluster()!, feature_level: APP_UPGRADES_LEVEL - 1 };
  await world.cluster.change({ action: 'update', kind: 'cluster', object });
  assert.match(listWarnings(world).join('\n'), /No backup comes first, .* An upgrade of all managers changes both/);
});
