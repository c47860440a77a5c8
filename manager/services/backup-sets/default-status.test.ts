import assert from 'node:assert/strict';
import test, { before } from 'node:test';
import { formatRfc3339, MINUTE, SECOND } from '../../../lib/clock.js';
import { describeDataAtRisk } from '../../../lib/data-at-risk-text.js';
import { swarmError } from '../../../lib/errors.js';
import { makeBackupTarget, makeNode } from '../../../proto/objects.js';
import { buildTestHealth } from '../../testing/health.js';
import { DefaultWorld } from './testing/default-world.js';
import { prepareVirtualTime } from './testing/set-world.js';

before(() => prepareVirtualTime());

function readStatus({ cluster }: DefaultWorld) {
  const { data_at_risk, risks, troubles } = buildTestHealth(cluster);
  return {
    costs: describeDataAtRisk(data_at_risk, cluster.clock.now()).join('\n'),
    risks: risks.filter((risk) => /backup|recovery-key/.test(risk)).join('\n'),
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

test('status: a backup promises nothing for the loss of the only manager, which has its keys', async () => {
  const world = await DefaultWorld.withSet({ a: 'h1', b: 'h2' });
  const { cluster } = world;
  const promote = (id: string) => {
    const object = makeNode({ ...cluster.view.nodes.get(id), manager_status: { addr: `${id}:2377` } });
    return cluster.change({ action: 'update', kind: 'node', object });
  };
  const isPromised = (): boolean => !/everything|keys/.test(Object.values(readStatus(world)).join());
  await promote('h1');
  const { costs, risks } = readStatus(world);
  assert.match(costs, /^everything, unless you have a backup of the managers \(.*\): shop_a$/m);
  assert.match(costs, /of writes \(backup on another host\): shop_b$/m);
  assert.match(risks, /^no worker can take the place of the only manager.*"swarm manager recovery-key"/);

  const managers_status = { last_good_at: formatRfc3339(cluster.clock.now()) };
  const object = makeBackupTarget({ id: 'managers', spec: { name: 'managers' }, managers_status });
  await cluster.change({ action: 'create', kind: 'backup_target', object });
  assert.ok(isPromised());
  await cluster.change({
    action: 'remove',
    kind: 'backup_target',
    object: cluster.view.backupTargets.get('managers')!,
  });
  assert.ok(!isPromised());
  await promote('h3');
  assert.ok(isPromised());
});

test('status: a recovery key is not enough while no worker can keep the backup of the manager', async () => {
  const world = await DefaultWorld.open();
  const { cluster } = world;
  const setNode = (id: string, feature_level: number): Promise<void> => {
    const node = cluster.view.nodes.get(id)!;
    const manager_status = id === 'h1' ? { addr: 'h1:2377' } : null;
    const object = makeNode({ ...node, manager_status, description: { ...node.description, feature_level } });
    return cluster.change({ action: 'update', kind: 'node', object });
  };
  const object = { ...cluster.view.cluster()!, recovery_key: Buffer.alloc(32, 1) };
  await cluster.change({ action: 'update', kind: 'cluster', object });
  for (const [id, level] of Object.entries({ h1: 25, h2: 24, h3: 24 })) await setNode(id, level);
  assert.match(readStatus(world).risks, /^no worker keeps a backup of the only manager.* Upgrade/);
  await setNode('h2', 25);
  assert.equal(readStatus(world).risks, '');
});

test('status: an anonymous volume is named by its path and its task', async () => {
  const world = await DefaultWorld.open();
  const anonymous = { service: 'shop_a', slot: 1, target: '/data' };
  await world.cluster.change({
    action: 'update',
    kind: 'volume',
    object: { ...world.cluster.volume('shop_a'), anonymous },
  });
  assert.equal(readStatus(world).costs, 'everything (no backup yet): /data of shop_a.1');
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

test('status: a first set that does not come is a problem after half an hour', async () => {
  const world = await DefaultWorld.open();
  await world.write('first');
  const { clock } = world.cluster;
  const cancelSetsUntil = async (end: number): Promise<void> => {
    while (clock.now() < end) {
      if (world.sets.record()?.operation) await world.sets.answer(world.sets.api.cancel('shop'));
      await world.pass(10 * SECOND);
    }
  };
  world.nodes.before = (name) => (name === 'backup-store' ? MINUTE : undefined);
  await cancelSetsUntil(clock.now() + 25 * MINUTE);
  assert.deepEqual(world.problems(), []);
  await cancelSetsUntil(clock.now() + 10 * MINUTE);
  assert.deepEqual(world.problems(), ['overdue']);
  world.nodes.before = () => undefined;
  await world.pass(16 * MINUTE);
  assert.deepEqual(world.problems(), []);
});
