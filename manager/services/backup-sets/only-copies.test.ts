import assert from 'node:assert/strict';
import test, { before } from 'node:test';
import { DAY, formatRfc3339, HOUR, MINUTE } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { makeVolume } from '../../../proto/objects.js';
import { makeStackBackup } from '../../../proto/stack-backup-objects.js';
import type { Cluster } from '../../../proto/types.js';
import { NEVER } from '../../data/backups/testing/backup-world.js';
import type { StoreChange } from '../../store/types.js';
import { buildTestHealth } from '../../testing/health.js';
import { DefaultWorld } from './testing/default-world.js';
import { prepareVirtualTime } from './testing/set-world.js';

before(() => prepareVirtualTime());

const updateCluster = ({ cluster }: DefaultWorld, fields: Partial<Cluster>): Promise<void> =>
  cluster.change({ action: 'update', kind: 'cluster', object: { ...cluster.view.cluster()!, ...fields } });

const readRisks = (world: DefaultWorld): string => buildTestHealth(world.cluster).risks.join('\n');

const listSets = async ({ sets }: DefaultWorld) =>
  (await sets.answer(sets.api.list({ stack: 'shop', target: '' }, NEVER))).sets;

/** The managers go back to their state from before the first default backup, and h3 does not return. */
async function restoreManagers(world: DefaultWorld): Promise<void> {
  const { cluster, sets } = world;
  await sets.answer(Promise.all(sets.loops.map((loop) => loop.stop())));
  await cluster.change(
    ...[...cluster.view.heldRepositories.values()].map((object): StoreChange => ({
      action: 'remove',
      kind: 'held_repository',
      object,
    })),
    { action: 'update', kind: 'volume', object: makeVolume({ ...cluster.volume('shop_a'), backup_status: {} }) },
    {
      action: 'update',
      kind: 'stack_backup',
      object: makeStackBackup({ id: 'shop', version: sets.record().version }),
    },
  );
  await updateCluster(world, { backup_key: Buffer.alloc(0), recovered_at: formatRfc3339(cluster.clock.now()) });
  await cluster.setDown('h3');
  for (const loop of sets.loops) loop.start();
}

test('restored managers adopt the repositories that were begun after their backup', async () => {
  const world = await DefaultWorld.open({ a: 'h3' });
  const { root_ca } = world.cluster.view.cluster()!;
  await updateCluster(world, { root_ca: { ...root_ca, key: Buffer.from('the key of the root') } });
  await world.turns('first', 'second');
  const describe = () => [
    [world.copies(), world.status().holder_ids, world.status().last_snapshot],
    [world.sets.record().status.last_snapshot, world.cluster.view.cluster()!.backup_key.toString('hex')],
  ];
  const expected = describe();
  await restoreManagers(world);
  await world.pass(2 * MINUTE);
  assert.deepEqual(describe(), expected);
  await world.passWithoutSets(8 * DAY);
  assert.deepEqual(describe(), expected);
  await world.deploy({ a: '' });
  await world.sets.beginRestore({ drop_constraints: true });
  assert.match(await world.sets.result(), /^succeeded/);
  const { node_id } = world.cluster.volume('shop_a');
  assert.notEqual(node_id, 'h3');
  assert.equal(world.nodes.data.get(`${node_id}:shop_a`), 'second');
});

/** The managers go back to their state from before the stack, and the host of its data is removed. */
async function openWithForgottenStack(): Promise<DefaultWorld> {
  const world = await DefaultWorld.open({ a: 'h3' });
  const { cluster, sets } = world;
  await world.turns('first', 'second');
  await sets.answer(Promise.all(sets.loops.map((loop) => loop.stop())));
  const { view } = cluster;
  await cluster.change(
    ...[...view.services.values()].map((object): StoreChange => ({ action: 'remove', kind: 'service', object })),
    ...[...view.tasks.values()].map((object): StoreChange => ({ action: 'remove', kind: 'task', object })),
    ...[...view.heldRepositories.values()].map((object): StoreChange => ({
      action: 'remove',
      kind: 'held_repository',
      object,
    })),
    { action: 'remove', kind: 'volume', object: cluster.volume('shop_a') },
    { action: 'remove', kind: 'stack_backup', object: sets.record() },
    { action: 'remove', kind: 'node', object: view.nodes.get('h3')! },
  );
  await updateCluster(world, { recovered_at: formatRfc3339(cluster.clock.now()) });
  for (const loop of sets.loops) loop.start();
  await world.pass(2 * MINUTE);
  return world;
}

for (const isDeployed of [false, true])
  test(`the backups of a stack that restored managers lack stay restorable, ${isDeployed ? 'beside a new, empty one' : 'without a deploy'}`, async () => {
    const world = await openWithForgottenStack();
    if (isDeployed) {
      await world.deploy({ a: 'h1' });
      await world.turns('empty', 'almost empty');
    }
    await world.passWithoutSets(8 * DAY);
    assert.match(readRisks(world), /swarm-backups\/\w+ on h\d.*"swarm stack backups shop"/);
    const [, set] = await listSets(world);
    assert.equal(set?.is_unreachable, false);
    await world.sets.beginRestore({ set: set.id, drop_constraints: true });
    assert.match(await world.sets.result(), /^succeeded/);
    assert.equal(world.nodes.data.get(`${world.cluster.volume('shop_a').node_id}:shop_a`), 'second');
    await world.pass(HOUR);
    assert.doesNotMatch(readRisks(world), /swarm-backups/);
    assert.ok(Object.values(world.copies()).flat().includes('first'));
  });

test('a folder of unknown owner stays until a user deletes it, and status names it', async () => {
  const world = await DefaultWorld.withSet();
  const [snapshot] = [...world.nodes.repositories.values()].flat();
  world.nodes.repositories.set('h2:unknown', [{ ...snapshot!, data: 'x'.repeat(100) }]);
  await world.passWithoutSets(8 * DAY);
  world.nodes.limits.set('h2', 50);
  await world.passWithoutSets(HOUR);
  assert.ok(world.nodes.repositories.has('h2:unknown'));
  assert.match(readRisks(world), /swarm-backups\/unknown on h2/);
  world.nodes.repositories.delete('h2:unknown');
  await world.passWithoutSets(HOUR);
  assert.doesNotMatch(readRisks(world), /unknown/);
});

/** The check after the first set has found the repositories damaged. */
async function openWithDamage(): Promise<DefaultWorld> {
  const world = await DefaultWorld.open();
  world.nodes.damage = 'a pack is broken';
  await world.write('first');
  await world.sets.until(() => world.status().damage !== '');
  await world.sets.result();
  world.nodes.damage = '';
  return world;
}

test('a damaged repository stays until its replacement has a good backup, and then expires', async () => {
  const world = await openWithDamage();
  const { last_snapshot } = world.status();
  world.nodes.fail('backup-store');
  await world.pass(HOUR);
  await world.passWithoutSets(8 * DAY);
  assert.deepEqual([world.copies(), world.status().last_snapshot], [{ h2: ['first'] }, last_snapshot]);
  world.nodes.heal();
  await world.turns('second');
  await world.passWithoutSets(2 * HOUR);
  assert.deepEqual(world.copies(), { h2: ['second'] });
});

test('the replacement of a damaged repository gets unchanged data too, and restores without it', async () => {
  const world = await openWithDamage();
  const [damaged] = world.cluster.view.heldRepositories.byVolume('shop_a');
  await world.pass(31 * MINUTE);
  assert.deepEqual([world.copies(), world.problems()], [{ h2: ['first', 'first'] }, []]);
  world.nodes.before = (_name, request) => {
    if (JSON.stringify(request).includes(damaged!.id)) throw swarmError('UNREACHABLE', { addr: 'h2', detail: 'bad' });
  };
  await world.sets.beginRestore();
  assert.match(await world.sets.result(), /^succeeded/);
});

test('a set is not listed as good while the holder of one of its volumes is away', async () => {
  const world = await DefaultWorld.withSet({ a: 'h1', b: 'h2', c: 'h3' });
  const listStates = async (): Promise<boolean[]> => (await listSets(world)).map((set) => set.is_unreachable);
  assert.deepEqual(await listStates(), [false]);
  const [holder = ''] = world.status().holder_ids;
  await world.cluster.setDown(holder);
  assert.deepEqual(await listStates(), [true]);
  await world.cluster.setUp(holder);
  assert.deepEqual(await listStates(), [false]);
});

test('restored managers say that a volume has no backup only after they have searched the nodes', async () => {
  const world = await DefaultWorld.open({ a: 'h3' });
  await world.write('first');
  const readProblems = (): string => JSON.stringify(buildTestHealth(world.cluster).troubles);
  await updateCluster(world, { unsearched_nodes: ['h2', 'h3'] });
  await world.cluster.setDown('h3');
  assert.match(readProblems(), /wait for the search for backups on h2\b/);
  assert.doesNotMatch(readProblems(), /has no backup|--empty/);
  await updateCluster(world, { unsearched_nodes: ['h3'] });
  await world.pass(MINUTE);
  assert.match(readProblems(), /--empty.*has no backup/);
  assert.doesNotMatch(readProblems(), /wait for the search/);
});
