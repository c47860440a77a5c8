import assert from 'node:assert/strict';
import test from 'node:test';
import { makePlacement } from '../../../proto/blank.js';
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

test('app upgrade: the advised commands restore a stack whose set has a constraint on the lost host', async () => {
  const createPinnedSpec = (version: string, constraints = ['node.hostname==h1']) => {
    const spec = createAppSpec(version);
    return { ...spec, task_template: { ...spec.task_template, placement: makePlacement({ constraints }) } };
  };
  const world = await UpgradeWorld.open([createPinnedSpec('1')]);
  await world.deploy([createPinnedSpec('2')]);
  const { stacks } = await planLoss(world);
  const restore = () => world.sets.beginRestore({ set: stacks[0]!.set });
  const unpin = `"swarm service update --detach --constraint-rm node.hostname==h1 ${APP}"`;
  assert.match(world.listTroubles()[0]!.advice, RegExp(`${unpin}.*"swarm node restore h1"`));
  await assert.rejects(restore(), RegExp(`or use ${unpin}$`));
  await world.update(createPinnedSpec('2', []));
  await restore();
  assert.match(await world.sets.result(), /^succeeded/);
  assert.equal(world.starts.at(-1), '1 on 1:rows');
});

test('app upgrade: a restore of the whole stack is not advised while no node can take it', async () => {
  const world = await UpgradeWorld.open();
  await world.deploy([createAppSpec('2')]);
  await planLoss(world);
  for (const node of [...world.cluster.view.nodes.values()]) {
    const object = { ...node, spec: { ...node.spec, availability: 'pause' as const } };
    await world.cluster.change({ action: 'update', kind: 'node', object });
  }
  assert.doesNotMatch(
    world
      .listTroubles()
      .map(({ advice }) => advice)
      .join(),
    /swarm node restore/,
  );
});

test('app upgrade: after the next set, only the lost volume is restored', async () => {
  const world = await UpgradeWorld.open();
  await world.deploy([createAppSpec('2')]);
  await world.sets.backUp();
  const { volumes, stacks, warnings } = await planLoss(world);
  assert.deepEqual([volumes.map(({ volume }) => volume?.id), stacks, warnings], [[APP], [], []]);
});
