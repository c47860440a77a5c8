import assert from 'node:assert/strict';
import test, { before } from 'node:test';
import { DAY, HOUR, MINUTE, SECOND } from '../../../lib/clock.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { listFallbacks } from '../../../model/volume/fallbacks.js';
import { makeNode } from '../../../proto/objects.js';
import { NEVER } from '../../data/backups/testing/backup-world.js';
import { checkRemovalConsent } from '../../rules/volumes/node-removal.js';
import { DefaultWorld } from './testing/default-world.js';
import { prepareVirtualTime } from './testing/set-world.js';

before(() => prepareVirtualTime());

const SETS = '_stack.shop';

const removeNode = ({ cluster }: DefaultWorld, id: string): Promise<void> =>
  cluster.change({ action: 'remove', kind: 'node', object: cluster.view.nodes.get(id)! });
const checkRemoval = ({ cluster: { view } }: DefaultWorld, id: string): void =>
  checkRemovalConsent(view, view.nodes.get(id)!, { ref: id, force: true, accept_data_risk: false });
/** The host of the node `from` joins as `to`, with its disk. */
async function joinAgain({ cluster, nodes }: DefaultWorld, from: string, to: string, hostname = from): Promise<void> {
  for (const [key, snapshots] of [...nodes.repositories].filter(([each]) => each.startsWith(`${from}:`))) {
    nodes.repositories.delete(key);
    nodes.repositories.set(key.replace(from, to), snapshots);
  }
  const { description, status } = cluster.view.nodes.get('h1')!;
  const object = makeNode({ id: to, description: { ...description, hostname, write_records: [] }, status });
  await cluster.change({ action: 'create', kind: 'node', object });
}
/** The data was on h3, which is down, and its backups are on h2. */
async function openWithLostData(): Promise<DefaultWorld> {
  const world = await DefaultWorld.open({ a: 'h3' });
  world.nodes.limits.set('h2', 2e6);
  await world.turns('first', 'second');
  await world.cluster.setDown('h3');
  await world.pass(5 * SECOND);
  assert.deepEqual(world.status().holder_ids, ['h2']);
  return world;
}
const listFallbackKinds = ({ cluster }: DefaultWorld): string[] =>
  listFallbacks(cluster.volume('shop_a'), cluster.view).map(({ kind }) => kind);
const setSpec = ({ cluster }: DefaultWorld, id: string, spec: object): Promise<void> =>
  cluster.setSpec(id, { role: 'manager', ...spec });

test('the holder is the node with the most room, unless another is in another zone', async () => {
  const roomy = await DefaultWorld.open();
  roomy.nodes.limits.set('h3', 2e6);
  await roomy.turns('first');
  assert.deepEqual(roomy.status().holder_ids, ['h3']);

  const zoned = await DefaultWorld.open();
  zoned.nodes.limits.set('h3', 2e6);
  for (const [id, zone] of Object.entries({ h1: 'east', h2: 'west', h3: 'east' }))
    await setSpec(zoned, id, { labels: { zone } });
  const placement = { preferences: [{ spread: { spread_descriptor: 'node.labels.zone' } }] };
  await zoned.deploy({ web: '' }, { task_template: { container_spec: { image: 'web' }, placement } });
  await zoned.turns('first');
  assert.deepEqual(zoned.status().holder_ids, ['h2']);
});

test('a swarm of one keeps the copies on its node, and gives them to the second node that joins', async () => {
  const world = await DefaultWorld.open();
  const second = world.cluster.view.nodes.get('h2')!;
  for (const id of ['h2', 'h3']) await removeNode(world, id);
  await world.write('first');
  await world.pass(2 * MINUTE);
  assert.deepEqual(world.copies(), { h1: ['first'] });
  await world.pass(15 * MINUTE);
  await world.cluster.change({ action: 'create', kind: 'node', object: makeNode({ ...second, version: {} }) });
  await world.pass(2 * MINUTE);
  assert.deepEqual([world.copies(), world.status().holder_ids], [{ h1: ['first'], h2: ['first'] }, ['h2']]);
});

test('the sets are on a node without data of the stack, or else on two nodes', async () => {
  assert.deepEqual(Object.keys((await DefaultWorld.withSet({ a: 'h1', b: 'h2' })).copies(SETS)), ['h3']);
  const world = await DefaultWorld.withSet({ a: 'h1', b: 'h2', c: 'h3' });
  const holders = Object.keys(world.copies(SETS));
  assert.equal(holders.length, 2);
  await world.cluster.setDown(holders.find((id) => id !== 'h1') ?? '');
  const { sets } = await world.sets.answer(world.sets.api.list({ stack: 'shop', target: '' }, NEVER));
  assert.deepEqual(
    sets.map(({ id }) => id),
    [world.sets.record().status.last_snapshot],
  );
});

test('a holder that reboots stays, and one that stays down is replaced', async () => {
  const world = await DefaultWorld.withSet();
  await world.turns('second');
  await world.write('third');
  await world.cluster.setDown('h2');
  assert.deepEqual(listFallbacks(world.cluster.volume('shop_a'), world.cluster.view), []);
  await world.sets.until(() => world.sets.record().status.failure !== '');
  await world.cluster.setUp('h2');
  await world.pass(2 * MINUTE);
  assert.deepEqual([world.copies(), world.problems()], [{ h2: ['first', 'second', 'third'] }, []]);

  await world.cluster.setDown('h2');
  await world.pass(25 * MINUTE);
  assert.deepEqual([world.copies().h3, world.status().holder_ids, world.problems()], [['third'], ['h3'], []]);
});

test('a removed holder, or a folder that has vanished, is no longer promised, and is replaced at once', async () => {
  const world = await DefaultWorld.withSet();
  await world.turns('second');
  await removeNode(world, 'h2');
  assert.equal(world.status().last_good_at, '');
  await world.pass(2 * MINUTE);
  assert.deepEqual(world.copies(), { h3: ['second'] });
  world.nodes.repositories.clear();
  await world.pass(17 * MINUTE);
  assert.deepEqual([world.copies(), world.problems()], [{ h3: ['second'] }, []]);
});

test("a drained holder's copies stay, and restore, until a week after the new holder has taken over", async () => {
  const world = await DefaultWorld.withSet();
  const firstSet = world.sets.record().status.last_snapshot;
  await world.turns('second');
  assert.throws(() => checkRemoval(world, 'h2'), /has the last backup of shop_a\. Drain/);
  await setSpec(world, 'h2', { availability: 'drain' });
  await world.pass(2 * MINUTE);
  assert.deepEqual(world.copies(), { h2: ['first', 'second'], h3: ['second'] });
  checkRemoval(world, 'h2');
  await world.sets.beginRestore({ set: firstSet });
  assert.match(await world.sets.result(), /^succeeded/);
  assert.deepEqual(world.sets.serving(), ['app:1 first']);
  await world.passWithoutSets(7 * DAY + 2 * HOUR);
  assert.deepEqual(
    [...world.nodes.repositories.keys()].filter((key) => key.startsWith('h2:')),
    [],
  );
});

test('while the new holder is down, the older backup on the former one is what status offers', async () => {
  const world = await DefaultWorld.withSet();
  await world.turns('second');
  const { last_good_at, last_snapshot } = world.status();
  await setSpec(world, 'h2', { availability: 'drain' });
  await world.write('third');
  await world.pass(2 * MINUTE);
  const latest = world.status();
  await world.cluster.setDown('h3');
  assert.deepEqual(
    [world.status().holder_ids, world.status().last_good_at, world.status().last_snapshot],
    [['h2'], last_good_at, last_snapshot],
  );
  await world.cluster.setUp('h3');
  assert.deepEqual([world.status().holder_ids, world.status().last_snapshot], [['h3'], latest.last_snapshot]);
});

test('a move onto the holder starts a repository elsewhere', async () => {
  const world = await DefaultWorld.withSet({ a: '' });
  await world.turns('second');
  const [holder = ''] = world.status().holder_ids;
  await world.cluster.begin('move', 'shop_a');
  world.nodes.data.set(`${holder}:shop_a`, 'second');
  await world.cluster.end(holder, 'shop_a');
  await world.pass(2 * MINUTE);
  assert.deepEqual([world.copies()[holder], Object.keys(world.copies()).length], [['first', 'second'], 2]);
  assert.notDeepEqual(world.status().holder_ids, [holder]);
});

test('the copies of a removed stack go after a week, unless its data is lost', async () => {
  const world = await DefaultWorld.withSet({ a: 'h1', b: 'h2' });
  for (const name of ['shop_a', 'shop_b']) await world.cluster.remove(name);
  await world.cluster.setDown('h2');
  await world.pass(6 * DAY);
  assert.equal(world.nodes.repositories.size, 3);
  await world.pass(DAY + 2 * HOUR);
  assert.deepEqual(
    [world.nodes.repositories.size, world.copies('shop_b'), world.status().last_good_at],
    [1, { h3: ['first'] }, ''],
  );
  assert.throws(() => checkRemoval(world, 'h3'), /shop_b, which may be the only copy/);
});

test('a user can delete the copies of a removed stack at once', async () => {
  const world = await DefaultWorld.withSet();
  await world.cluster.remove('shop_a');
  const remove = (confirmed: string[]) =>
    world.sets.answer(
      world.sets.api.delete({ stack: 'shop', target: '', cluster_id: '', volumes: [], confirmed }, NEVER),
    );
  await remove((await remove([])).repositories.map(({ address }) => address));
  await world.pass(2 * MINUTE);
  assert.deepEqual([world.nodes.repositories.size, world.cluster.view.heldRepositories.size], [0, 0]);
});

test('data that fits nowhere is skipped with an alert, and leaves nothing behind', async () => {
  const world = await DefaultWorld.open();
  for (const id of ['h1', 'h2', 'h3']) world.nodes.limits.set(id, 50);
  await world.write('x'.repeat(100));
  await world.pass(HOUR);
  assert.deepEqual(
    [world.status().skip?.cause, world.problems(), world.nodes.repositories.size],
    ['no_room', ['failed'], 0],
  );
});

test('a full holder first gives up older backups, and a node with far more room takes over', async () => {
  const world = await DefaultWorld.withSet();
  const texts = ['a', 'b', 'c', 'd', 'e'].map((letter) => letter.repeat(100));
  for (const id of ['h1', 'h2', 'h3']) world.nodes.limits.set(id, 350);
  await world.turns(...texts);
  await world.pass(15 * MINUTE);
  assert.deepEqual(
    [world.copies().h2?.at(-1), Object.keys(world.copies()), world.problems()],
    [texts.at(-1), ['h2'], []],
  );
  world.nodes.limits.set('h3', 1e6);
  await world.turns('f'.repeat(1000));
  await world.pass(15 * MINUTE);
  assert.deepEqual([world.status().holder_ids, world.status().skip], [['h3'], null]);
});

test('a tight budget thins the sets evenly, and keeps the data of an hour ago', async () => {
  const world = await DefaultWorld.withSet();
  for (const id of ['h1', 'h2', 'h3']) world.nodes.limits.set(id, 650);
  await world.turns(...Array.from({ length: 24 }, (_, turn) => String(turn).padEnd(100)));
  const ages = world.copies().h2!.map((text) => (23 - (Number(text) || 0)) / 4);
  const facts = `the sets are ${ages.join(', ')} hours old`;
  assert.ok(
    ages.some((age) => age <= 0.25) && ages.some((age) => age >= 1 && age <= 2) && ages.some((age) => age > 3),
    facts,
  );
  assert.equal(world.copies(SETS).h2?.length, ages.length, 'no set lacks its volume');
});

test("a tight budget thins another stack's sets before it takes the last one of a removed stack", async () => {
  const world = await DefaultWorld.withSet();
  await world.turns('last'.padEnd(100));
  await world.cluster.remove('shop_a');
  for (const id of ['h1', 'h2', 'h3']) world.nodes.limits.set(id, id === 'h2' ? 750 : 0);
  await world.deploy({ b: 'h1' }, { labels: { [STACK_LABEL]: 'blog' } });
  await world.turns(...Array.from({ length: 10 }, (_, turn) => String(turn).padEnd(100)));
  assert.deepEqual([world.copies().h2?.at(-1)?.trim(), world.copies('shop_b').h2?.at(-1)?.trim()], ['last', '9']);
});

/** h2 has three backups, and all nodes but those in `roomy` are over their budget from now on. */
async function openOverBudget(roomy: string[] = []): Promise<DefaultWorld> {
  const world = await DefaultWorld.withSet();
  await world.turns('second', 'third');
  for (const id of ['h1', 'h2', 'h3']) if (!roomy.includes(id)) world.nodes.limits.set(id, 0);
  return world;
}

test('a holder whose disk is nearly full for a while loses nothing, and a node with room takes over', async () => {
  const world = await openOverBudget(['h1', 'h3']);
  await world.pass(17 * MINUTE);
  world.nodes.limits.delete('h2');
  await world.pass(5 * MINUTE);
  assert.deepEqual([world.copies(), world.problems()], [{ h2: ['first', 'second', 'third'], h3: ['third'] }, []]);
});

test('a disk that stays nearly full costs the older backups, if that helps, and never the last one', async () => {
  for (const isNegligible of [false, true]) {
    const world = await openOverBudget();
    world.nodes.negligibleBytes = isNegligible ? 100 : 0;
    await world.pass(HOUR);
    assert.deepEqual(
      [world.copies(), world.problems()],
      [{ h2: isNegligible ? ['first', 'second', 'third'] : ['third'] }, []],
    );
  }
});

test("the last copy on another host stays when the data's own node takes over", async () => {
  const world = await openOverBudget(['h1']);
  await world.turns('fourth', 'fourth', 'fourth', 'fourth');
  assert.deepEqual([world.copies().h1?.at(-1), world.copies().h2, world.problems()], ['fourth', ['third'], []]);
});

test('the managers learn at once that a holder has evicted a last backup, and raise an alert', async () => {
  const world = await openOverBudget();
  world.nodes.evict('h2');
  const node = world.cluster.view.nodes.get('h2')!;
  const object = makeNode({ ...node, description: { ...node.description, backups_evicted_at: 'now' } });
  await world.cluster.change({ action: 'update', kind: 'node', object });
  await world.pass(5 * SECOND);
  assert.deepEqual([world.copies(), world.status().last_good_at, world.problems()], [{}, '', ['removed']]);
  await world.pass(HOUR);
  assert.deepEqual(world.problems(), ['removed']);
});

test('the backup of a volume whose node is down does not give way', async () => {
  const world = await DefaultWorld.withSet({ a: 'h3' });
  await world.cluster.setDown('h3');
  await world.pass(5 * SECOND);
  for (const id of ['h1', 'h2']) {
    world.nodes.limits.set(id, 0);
    world.nodes.evict(id);
  }
  await world.pass(HOUR);
  assert.deepEqual(Object.values(world.copies()), [['first']]);
});

test('a host that joins again brings back the backups of a lost volume, even long after its node was removed', async () => {
  for (const isRemoved of [false, true]) {
    const world = await openWithLostData();
    const { last_good_at, last_snapshot } = world.status();
    await world.cluster.setDown('h2');
    if (isRemoved) await removeNode(world, 'h2');
    await world.passWithoutSets(isRemoved ? 8 * DAY : MINUTE);
    assert.deepEqual(listFallbackKinds(world), []);
    await joinAgain(world, 'h2', 'h4');
    await world.pass(MINUTE);
    const status = world.status();
    assert.deepEqual(
      [world.copies(), status.holder_ids, status.last_good_at, status.last_snapshot, listFallbackKinds(world)],
      [{ h4: ['first', 'second'] }, ['h4'], last_good_at, last_snapshot, ['backup']],
    );
  }
});

test('another host does not get the repositories of a holder that may return', async () => {
  const world = await openWithLostData();
  await world.cluster.setDown('h2');
  await joinAgain(world, 'h2', 'h4', 'clone');
  await world.pass(20 * MINUTE);
  assert.deepEqual([Object.keys(world.copies()), world.status().holder_ids], [['h2'], ['h2']]);
});

test("the backups of a lost volume return with their holder's disk, if that is mounted late", async () => {
  const world = await openWithLostData();
  const disk = new Map(world.nodes.repositories);
  world.nodes.repositories.clear();
  await world.pass(17 * MINUTE);
  assert.deepEqual(listFallbackKinds(world), []);
  for (const [key, snapshots] of disk) world.nodes.repositories.set(key, snapshots);
  await world.passWithoutSets(8 * DAY);
  assert.deepEqual([world.copies(), listFallbackKinds(world)], [{ h2: ['first', 'second'] }, ['backup']]);
});

test('a folder that returns does not displace the later backups on its holder, and expires', async () => {
  const world = await DefaultWorld.withSet();
  world.nodes.limits.set('h2', 2e6);
  const disk = new Map(world.nodes.repositories);
  world.nodes.repositories.clear();
  await world.turns('second');
  for (const [key, snapshots] of disk) world.nodes.repositories.set(key, snapshots);
  await world.pass(17 * MINUTE);
  assert.deepEqual([world.copies().h2?.sort(), world.status().last_bytes], [['first', 'second'], 'second'.length]);
  await world.passWithoutSets(7 * DAY + 2 * HOUR);
  assert.deepEqual([world.nodes.repositories.size, world.cluster.view.heldRepositories.size], [2, 2]);
});

test('the latest backup of a lost volume does not expire while an older one stands in for it', async () => {
  const world = await DefaultWorld.open({ a: 'h3' });
  world.nodes.limits.set('h1', 2e6);
  await world.turns('first');
  await world.write('second');
  await setSpec(world, 'h1', { availability: 'drain' });
  await world.pass(2 * MINUTE);
  await world.cluster.remove('shop_a');
  for (const id of ['h3', 'h2']) await world.cluster.setDown(id);
  await world.pass(8 * DAY);
  await world.cluster.setUp('h2');
  await world.pass(2 * MINUTE);
  assert.deepEqual([world.copies().h2, world.status().holder_ids], [['second'], ['h2']]);
});
