import assert from 'node:assert/strict';
import test from 'node:test';
import { restoreNodes } from '../../data/backups/node-restore.js';
import { prepareVirtualTime } from '../backup-sets/testing/set-world.js';
import { APP, createAppSpec, UpgradeWorld } from './testing/upgrade-world.js';

await prepareVirtualTime();

async function planLoss({ cluster }: UpgradeWorld) {
  const node = cluster.volume(APP).node_id;
  await cluster.setNode(node, 'down');
  return restoreNodes(cluster.options, { refs: [node], dry_run: true, replace: false });
}

test('app upgrade: a host that is lost before the next set takes the images back too', async () => {
  for (const upgrade of ['deploy', 'update']) {
    const world = await UpgradeWorld.open();
    await (upgrade === 'deploy' ? world.deploy([createAppSpec('2')]) : world.update(createAppSpec('2')));
    await world.pass();
    const { volumes, stacks } = await planLoss(world);
    assert.deepEqual([volumes, stacks.map(({ set }) => set)], [[], [world.service.app_upgrade?.backup_set]]);
    const [trouble] = world.listTroubles();
    assert.match(trouble!.advice, /"swarm node restore \w+".*stack shop goes back as a whole, since shop_app may have/);
    assert.equal(trouble!.node_restore?.stacks[0]?.backup_set, stacks[0]?.set);
  }
});

test('app upgrade: after the next set, only the lost volume is restored', async () => {
  const world = await UpgradeWorld.open();
  await world.deploy([createAppSpec('2')]);
  await world.sets.backUp();
  const { volumes, stacks, warnings } = await planLoss(world);
  assert.deepEqual([volumes.map(({ volume }) => volume?.id), stacks, warnings], [[APP], [], []]);
});
