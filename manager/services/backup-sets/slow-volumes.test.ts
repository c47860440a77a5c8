/** Default backups of a stack in which one volume is too much for a freeze. */
import assert from 'node:assert/strict';
import test, { before } from 'node:test';
import { HOUR, MINUTE } from '../../../lib/clock.js';
import { swarmError, type SwarmError } from '../../../lib/errors.js';
import { assertEvery } from '../../../lib/testing/every.js';
import { findLatestBackupAge } from '../../../model/volume/backup-age.js';
import { VolumeCallError } from '../../../model/volume/calls/volume-error.js';
import { makeNode } from '../../../proto/objects.js';
import { PrivateCopyCleaner } from '../../data/backups/private-copy-cleaner.js';
import { DefaultWorld } from './testing/default-world.js';
import { prepareVirtualTime } from './testing/set-world.js';

before(() => prepareVirtualTime());

const OVERTIME = swarmError('FREEZE_OVERTIME', { limit: '2s' });
const DISTURBED = swarmError('FREEZE_DISTURBED', { name: 'shop_b', why: 'a check has written' });

function failFreezesOfB({ nodes }: DefaultWorld, error: SwarmError): void {
  nodes.freezer.onFrozen = (volumes) => {
    if (volumes.includes('shop_b')) throw error;
  };
}

const listLastCopies = (world: DefaultWorld, volume: string): (string | undefined)[] =>
  Object.values(world.copies(volume)).map((copies) => copies.at(-1));

for (const [what, home, error] of [
  ['is too slow', 'h1', new VolumeCallError('shop_b', OVERTIME)],
  ['is always disturbed', 'h1', new VolumeCallError('shop_b', DISTURBED)],
  ['is too slow on a node that names no volume', 'h3', OVERTIME],
] as const)
  test(`a volume that ${what} costs no other volume its backups, and raises an alert`, async () => {
    const world = await DefaultWorld.open({ a: 'h1', b: home });
    failFreezesOfB(world, error);
    for (const text of ['first', 'second', 'third', 'fourth']) {
      await world.turns(text);
      assert.deepEqual(listLastCopies(world, 'shop_a'), [text]);
    }
    assert.deepEqual([world.status('shop_a').skip, world.status('shop_b').skip?.message], [null, error.message]);
    assert.deepEqual(world.problems(), ['failed']);
  });

/** The service b is a PostgreSQL, with this much in changing files. */
async function openWithDatabase(bytes: number, answer = { code: 0, output: './pgdata\n' }): Promise<DefaultWorld> {
  const world = await DefaultWorld.open({ a: 'h1' });
  await world.deploy({ b: 'h1' }, { image: 'postgres:17' });
  world.nodes.more['freeze-measure'] = () => ({ bytes });
  world.nodes.more['archive-command'] = () => answer;
  return world;
}

const isBCopied = ({ nodes }: DefaultWorld): boolean =>
  nodes.requests('freeze-refresh').some(({ volume }) => volume.name === 'shop_b');

test('a small PostgreSQL is frozen, and no command runs in it', async () => {
  const world = await openWithDatabase(1e8);
  await world.turns('first');
  assert.deepEqual([listLastCopies(world, 'shop_b'), world.nodes.requests('archive-command')], [['first'], []]);
});

test('a large one gets base backups without a private copy, before the uploads are frozen', async () => {
  const world = await openWithDatabase(1e9);
  await world.turns('first');
  world.nodes.more['freeze-measure'] = () => ({ bytes: 0 });
  world.nodes.calls.length = 0;
  await world.turns('second');
  assert.deepEqual([listLastCopies(world, 'shop_a'), listLastCopies(world, 'shop_b')], [['second'], ['base']]);
  assert.deepEqual([isBCopied(world), world.sets.record().partial_set, world.problems()], [false, null, []]);
  const steps = world.nodes.calls.map(({ name }) => name).filter((name) => /^(backup-store|freeze-copy)$/.test(name));
  assert.deepEqual(steps.slice(0, 2), ['backup-store', 'freeze-copy']);

  await world.sets.beginRestore();
  assert.match(await world.sets.result(), /^succeeded/);
  assert.equal(world.nodes.data.get('h1:shop_b'), 'base');
  assertEvery(world.nodes.requests('backup-restore'), ({ loader, replay }) => !loader && !replay);
});

test('a large one stays with the freeze until every node can restore a base backup', async () => {
  const world = await openWithDatabase(1e9);
  const { cluster } = world;
  const setLevel = (feature_level: number): Promise<void> => {
    const node = cluster.view.nodes.get('h3')!;
    const object = makeNode({ ...node, description: { ...node.description, feature_level } });
    return cluster.change({ action: 'update', kind: 'node', object });
  };
  await setLevel(24);
  await world.turns('first');
  assert.deepEqual(listLastCopies(world, 'shop_b'), ['first']);
  await setLevel(25);
  await world.turns('second');
  assert.deepEqual(listLastCopies(world, 'shop_b'), ['base']);
});

test('one whose freezes fail for another reason gets base backups too, and its private copy goes', async () => {
  const world = await openWithDatabase(1e8);
  new PrivateCopyCleaner({ ...world.cluster.options, callNode: world.nodes.call }).start();
  await world.turns('first');
  failFreezesOfB(world, new VolumeCallError('shop_b', OVERTIME));
  await world.write('second');
  await world.pass(HOUR);
  assert.deepEqual(
    [listLastCopies(world, 'shop_b'), world.status('shop_b').skip, world.problems()],
    [['base'], null, []],
  );
  assert.deepEqual([...world.nodes.freezer.copies.keys()], ['h1:shop_a']);
});

test('one that can get no base backup is still frozen, and its skip gives both reasons', async () => {
  const world = await openWithDatabase(1e9, { code: 1, output: 'it would lack /data/notes' });
  await world.turns('first');
  assert.deepEqual(listLastCopies(world, 'shop_b'), ['first']);
  failFreezesOfB(world, new VolumeCallError('shop_b', OVERTIME));
  await world.write('second');
  await world.pass(20 * MINUTE);
  assert.match(world.status('shop_b').skip?.message ?? '', /the freeze ended .*it would lack \/data\/notes$/);
});

test('a Redis that never saves is stored as it is, without a promise or a stop', async () => {
  const policy = { stack_backup: { target: 'vault', method: 'freeze' } } as const;
  const world = await DefaultWorld.open({ a: 'h1' }, { image: 'redis:8', ...policy });
  world.nodes.more['backup-save-memory'] = () => ({ obstacle: '', neverSaves: true });
  const tasks = [...world.cluster.view.tasks.values()].map(({ id }) => id);
  await world.write('first');
  assert.match(await world.sets.backUp(), /^succeeded/);
  assert.equal(findLatestBackupAge(world.cluster.volume('shop_a'))?.caveat, 'memory');
  assert.deepEqual(
    [...world.cluster.view.tasks.values()].map(({ id }) => id),
    tasks,
  );
});
