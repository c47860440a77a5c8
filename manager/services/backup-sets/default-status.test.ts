import assert from 'node:assert/strict';
import test, { before } from 'node:test';
import { MINUTE } from '../../../lib/clock.js';
import { describeDataAtRisk } from '../../../lib/data-at-risk-text.js';
import { swarmError } from '../../../lib/errors.js';
import { buildTestHealth } from '../../testing/health.js';
import { DefaultWorld } from './testing/default-world.js';
import { prepareVirtualTime } from './testing/set-world.js';

before(() => prepareVirtualTime());

function readStatus({ cluster }: DefaultWorld) {
  const { data_at_risk, risks, troubles } = buildTestHealth(cluster);
  return {
    costs: describeDataAtRisk(data_at_risk, cluster.clock.now()).join('\n'),
    risks: risks.filter((risk) => risk.includes('backup')).join('\n'),
    advice: troubles.map(({ advice }) => advice).join('\n'),
  };
}

test('status: a first backup that is to come is no risk, and one on another host says so', async () => {
  const world = await DefaultWorld.open();
  assert.deepEqual(readStatus(world), { costs: 'everything (no backup yet): shop_a', risks: '', advice: '' });
  await world.write('first');
  await world.pass(3 * MINUTE);
  assert.match(readStatus(world).costs, /^.* of writes \(backup on another host\): shop_a$/);
  assert.equal(readStatus(world).risks, '');
});

test('status: a backup on the same host promises nothing for the loss of that host', async () => {
  const world = await DefaultWorld.open();
  for (const id of ['h2', 'h3'])
    await world.cluster.change({ action: 'remove', kind: 'node', object: world.cluster.view.nodes.get(id)! });
  await world.write('first');
  await world.pass(3 * MINUTE);
  const { costs, risks } = readStatus(world);
  assert.equal(costs, 'everything (backup on the same host): shop_a');
  assert.match(risks, /^1 volume has a backup only on the same host\. Add a node, or create a backup target/);
});

test('status: while the holder is down, it promises nothing, and never advises to give the data up', async () => {
  const world = await DefaultWorld.withSet();
  await world.cluster.setNode('h2', 'down');
  assert.equal(readStatus(world).costs, 'everything (backup on a host that is down): shop_a');
  await world.cluster.setNode('h1', 'down');
  const { advice } = readStatus(world);
  assert.match(advice, /bring back h2, which has the backup of shop_a/);
  assert.doesNotMatch(advice, /--empty|node restore|has no backup/);
});

test('status: a cause that leaves data out is named once, with its cure', async () => {
  const world = await DefaultWorld.open({ a: 'h1', b: 'h1' });
  world.nodes.before = (name) => {
    if (name === 'backup-list') throw swarmError('RESTIC_IMAGE', { detail: 'no route' });
  };
  await world.write('first');
  await world.pass(3 * MINUTE);
  const { costs, risks, advice } = readStatus(world);
  assert.deepEqual([costs, advice], ['everything (no backup): shop_a, shop_b', '']);
  assert.match(risks, /^default backups leave out shop_a, shop_b: cannot pull the image of restic.*Load it[^\n]*$/);
});

test('status: a stack that has opted out is no risk', async () => {
  const world = await DefaultWorld.withSet({ a: 'h1' }, { backup_opt_out: { stack: true } });
  assert.deepEqual(readStatus(world), { costs: 'everything (no backup): shop_a', risks: '', advice: '' });
});
