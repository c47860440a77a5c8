import assert from 'node:assert/strict';
import test, { before } from 'node:test';
import { HOUR, MINUTE, parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { FEATURE_LEVEL, LAST_RELEASE } from '../../../lib/version.js';
import { isPartialSet, listMissingNames } from '../../../model/stack/partial-set.js';
import { BUILT_IN_TARGET } from '../../../model/volume/built-in.js';
import { makeBackupChoice } from '../../../proto/blank.js';
import type { BackupChoiceInput } from '../../../proto/gen/swarm/v1/BackupChoice.js';
import type { BackupPolicyInput } from '../../../proto/gen/swarm/v1/BackupPolicy.js';
import { BackupScheduler } from '../../data/backups/backup-scheduler.js';
import { withBuiltInTarget } from '../../data/backups/built-in/calls.js';
import { LossRestorer } from '../../data/backups/loss-restorer.js';
import { restoreNodes } from '../../data/backups/node-restore.js';
import { withBackupStatus } from '../../data/backups/repository.js';
import { BackupApi } from '../../data/backups/requests.js';
import { NEVER } from '../../data/backups/testing/backup-world.js';
import { withArchive } from '../../rules/volumes/archive-status.js';
import { buildVolumeUpdate } from '../../rules/volumes/operation.js';
import { buildTestHealth } from '../../testing/health.js';
import type { SpecOverrides } from '../../testing/volume-cluster.js';
import { readBackupSet } from './set-archive.js';
import { DefaultWorld } from './testing/default-world.js';
import { prepareVirtualTime } from './testing/set-world.js';

before(() => prepareVirtualTime());

const DAILY = { target: 'vault', schedule: '@daily' };
const NIGHTLY: SpecOverrides = { stack_backup: DAILY };
const withOwn = (name: string, backup: BackupPolicyInput): SpecOverrides => ({
  volumes: [{ source: `shop_${name}`, backup }],
});

/** The nodes stop and start tasks only between two passes. */
async function passInSteps(world: DefaultWorld, ms: Millis): Promise<void> {
  for (let passed = 0; passed < ms; passed += MINUTE / 4) await world.pass(MINUTE / 4);
}

async function awaitFirstBackup(world: DefaultWorld): Promise<void> {
  await world.pass(9 * MINUTE);
  await passInSteps(world, 3 * MINUTE);
}

/** The data is on h3, and may go to any node. The target has "first", and the last default set "second". */
async function open(overrides = NIGHTLY): Promise<DefaultWorld> {
  const world = await DefaultWorld.open({ a: 'h3' }, overrides);
  new BackupScheduler(world.cluster.options).start();
  await world.write('first');
  await world.deploy({ a: '' }, overrides);
  await awaitFirstBackup(world);
  await world.turns('second');
  assert.deepEqual(world.nodes.good('c/shop_a'), ['first']);
  return world;
}

const listTaskIds = ({ cluster }: DefaultWorld): string[] => [...cluster.view.tasks.values()].map(({ id }) => id);
const listCopies = (world: DefaultWorld, volume?: string): string[] => Object.values(world.copies(volume)).flat();
const listSets = async ({ sets }: DefaultWorld) =>
  (await sets.answer(sets.api.list({ stack: 'shop', target: '' }, NEVER))).sets;
const readServed = ({ sets }: DefaultWorld): string | undefined => sets.serving().at(-1)?.replace('app:1 ', '');
const createVolumeApi = ({ cluster, nodes }: DefaultWorld): BackupApi =>
  new BackupApi({ ...cluster.options, callNode: withBuiltInTarget(cluster.store, nodes.call) });

const isForTarget = (request: object): boolean => JSON.stringify(request).includes('"vault"');

function cutOffTarget({ nodes }: DefaultWorld): void {
  nodes.before = (_, request) => {
    if (isForTarget(request)) throw swarmError('UNREACHABLE', { addr: 'vault', detail: 'down' });
  };
}

async function loseHost(world: DefaultWorld, ...others: string[]): Promise<string | undefined> {
  for (const node of ['h3', ...others]) await world.cluster.setDown(node);
  await world.pass(MINUTE);
  await restoreNodes(world.cluster.options, { refs: ['h3'], dry_run: false, replace: true });
  await world.pass(MINUTE);
  return readServed(world);
}

async function restoreVolume(world: DefaultWorld, choice: BackupChoiceInput): Promise<string | undefined> {
  const request = { ref: 'shop_a', node: '', test: false, replace: true, before_revision: 0, alone: false };
  await world.sets.answer(createVolumeApi(world).restore({ ...request, backup: makeBackupChoice(choice) }, NEVER));
  await passInSteps(world, MINUTE);
  return readServed(world);
}

for (const [owner, overrides] of [
  ['stack', NIGHTLY],
  ['volume', withOwn('a', { ...DAILY, method: 'dump', dump: ['dump'], load: ['load'] })],
] as const)
  test(`beside the nightly x-backup of a ${owner}, a lost host costs at most 15 minutes`, async () => {
    const world = await DefaultWorld.open({ a: 'h3' }, overrides);
    new BackupScheduler(world.cluster.options).start();
    await world.write('first');
    await world.deploy({ a: '' }, overrides);
    await awaitFirstBackup(world);
    const [tasks, calls] = [listTaskIds(world), world.nodes.calls.length];
    await world.turns('second', 'third');
    assert.deepEqual(listTaskIds(world), tasks);
    assert.doesNotMatch(JSON.stringify(world.nodes.calls.slice(calls)), /"dump"|"vault"/);
    assert.equal(world.nodes.good('c/shop_a').length, 1);
    const [risk] = buildTestHealth(world.cluster).data_at_risk;
    assert.ok(world.cluster.clock.now() - parseTime(risk!.saved_until) <= 15 * MINUTE);
    assert.equal(await loseHost(world), 'third');
    assert.deepEqual(world.problems(), []);
  });

test('an automatic restore takes the newest backup too', async () => {
  const world = await open({ ...NIGHTLY, volumes: [{ source: 'shop_a', on_loss: 'restore' }] });
  new LossRestorer(world.cluster.options).start();
  await world.cluster.setDown('h3');
  await world.pass(20 * MINUTE);
  assert.equal(readServed(world), 'second');
});

test('the target stands in if the holder is lost too, and wins if it is newer', async () => {
  const world = await open();
  assert.equal(await loseHost(world, ...Object.keys(world.copies())), 'first');
  const other = await open();
  await other.write('third');
  await other.sets.backUp();
  assert.equal(await loseHost(other), 'third');
});

test('a default backup on the host of the data does not count against the loss of that host', async () => {
  const world = await DefaultWorld.open({ a: 'h1' }, NIGHTLY);
  for (const node of ['h2', 'h3']) await world.cluster.setDown(node);
  await world.write('first');
  await awaitFirstBackup(world);
  await world.turns('second');
  const [risk] = buildTestHealth(world.cluster).data_at_risk;
  assert.equal(world.copies()['h1']?.at(-1), 'second');
  assert.deepEqual([risk!.backup_place, risk!.saved_until], ['off site', world.status().last_good_at]);
});

test('the lists have both targets, and a restore finds its backup in either', async () => {
  const world = await open();
  const sets = await listSets(world);
  assert.deepEqual(new Set(sets.map(({ target }) => target)), new Set(['vault', BUILT_IN_TARGET]));
  const request = { ref: 'shop_a', target: '', cluster_id: '' };
  const { repositories } = await world.sets.answer(createVolumeApi(world).list(request, NEVER));
  const [held, own] = repositories.map(({ backups }) => backups.at(-1)!);
  assert.equal(await restoreVolume(world, { snapshot: own!.id }), 'first');
  assert.equal(await restoreVolume(world, { snapshot: held!.id }), 'second');
  assert.equal(await restoreVolume(world, { at: own!.time }), 'first');
  assert.equal(await restoreVolume(world, { at: held!.time }), 'second');
  await world.sets.beginRestore({ set: sets.find(({ target }) => target === 'vault')!.id });
  await world.sets.result();
  assert.equal(readServed(world), 'first');
});

test('stack restore takes the newest set while the target is away, and keeps the x-backup', async () => {
  const world = await open();
  await world.write('damaged');
  cutOffTarget(world);
  await world.sets.beginRestore();
  assert.match(await world.sets.result(), /^succeeded/);
  assert.equal(readServed(world), 'second');
  assert.equal(world.cluster.volume('shop_a').policy.backup?.target, 'vault');
});

test('stack restore takes the set in the target while the holder is down', async () => {
  const world = await open();
  for (const node of world.sets.record().secondary!.status.holder_ids) await world.cluster.setDown(node);
  await world.sets.beginRestore();
  await passInSteps(world, 2 * MINUTE);
  assert.equal(readServed(world), 'first');
});

test('the default sets of a stack that was deployed anew do not hide those of a lost swarm', async () => {
  const lost = await open();
  const world = await DefaultWorld.open({});
  const cluster = world.cluster.view.cluster()!;
  await world.cluster.change(
    { action: 'remove', kind: 'cluster', object: cluster },
    { action: 'create', kind: 'cluster', object: { ...cluster, id: 'new' } },
  );
  for (const key of ['c/shop_a', 'c/_stack.shop']) world.nodes.repositories.set(key, lost.nodes.repositories.get(key)!);
  await world.deploy({ a: 'h1' }, NIGHTLY);
  await world.write('empty');
  await world.pass(3 * MINUTE);
  await assert.rejects(world.sets.beginRestore(), { code: 'SET_AMBIGUOUS' });
});

test('after a restore, a lost host does not bring back the data that was given up', async () => {
  const world = await open();
  await restoreVolume(world, { target: 'vault' });
  assert.equal(await loseHost(world), 'first');
});

test('fresh default sets hide neither a failure of the target nor an overdue backup', async () => {
  const world = await open({ stack_backup: { ...DAILY, schedule: '@hourly' } });
  cutOffTarget(world);
  await world.pass(HOUR);
  await world.turns('third');
  assert.deepEqual([world.problems(), listCopies(world).at(-1)], [['failed'], 'third']);

  const own = await DefaultWorld.withSet({ a: 'h1' });
  await own.deploy({ a: 'h1' }, withOwn('a', { target: 'vault', method: 'live', schedule: '@hourly' }));
  const scheduler = new BackupScheduler(own.cluster.options);
  scheduler.start();
  await own.pass(12 * MINUTE);
  await own.sets.answer(scheduler.stop());
  await own.pass(3 * HOUR);
  await own.write('late');
  await own.sets.until(() => own.cluster.volume('shop_a').operation !== null);
  assert.deepEqual(own.problems(), ['overdue']);
});

test('a default set gives way to the schedule of the x-backup', async () => {
  const world = await open({ stack_backup: { ...DAILY, method: 'freeze', schedule: '@hourly' } });
  world.nodes.before = (name, request) => (name === 'backup-store' && !isForTarget(request) ? HOUR : undefined);
  await world.write('third');
  await world.pass(HOUR - (world.cluster.clock.now() % HOUR) + MINUTE);
  assert.deepEqual(world.nodes.good('c/shop_a'), ['first', 'third']);
  assert.equal(world.sets.record().secondary?.history.at(-1)?.message, 'it has given way to a scheduled backup');
});

test('a test of the restore reads the target, and one of a default set does not count for it', async () => {
  const world = await open();
  await world.sets.beginRestore({ test: true, target: BUILT_IN_TARGET });
  assert.match(await world.sets.result('shop-rehearsal'), /^succeeded/);
  assert.equal(world.sets.record().status.tested_at, '');
  assert.equal((await world.sets.beginRestore({ test: true })).set?.target, 'vault');
  await world.sets.result('shop-rehearsal');
  assert.notEqual(world.sets.record().status.tested_at, '');
});

test('a frequent x-backup, a WAL archive and an excluded volume get no default backups', async () => {
  const cases: SpecOverrides[] = [
    { stack_backup: { ...DAILY, schedule: '*/15 * * * *' } },
    { stack_backup: { ...DAILY, excluded: ['shop_a'] } },
    withOwn('a', { ...DAILY, method: 'freeze', schedule: '*/5 * * * *' }),
    withOwn('a', { ...DAILY, method: 'postgres' }),
    { ...withOwn('a', { ...DAILY, method: 'stop' }), backup_opt_out: { stack: true } },
  ];
  for (const overrides of cases) {
    const world = await DefaultWorld.withSet({ a: 'h1' }, overrides);
    assert.equal(world.cluster.view.heldRepositories.size, 0, JSON.stringify(overrides));
  }
});

test('default sets keep their history while an x-backup comes and goes', async () => {
  const world = await DefaultWorld.withSet();
  await world.deploy({ a: 'h1' }, { stack_backup: { ...DAILY, method: 'freeze' } });
  assert.equal(buildTestHealth(world.cluster).data_at_risk[0]?.backup_place, 'another host');
  await world.turns('second');
  assert.deepEqual(world.nodes.good('c/shop_a'), ['second']);
  await world.deploy({ a: 'h1' });
  await world.turns('third');
  assert.deepEqual(listCopies(world), ['first', 'second', 'third']);
  assert.deepEqual([world.sets.record().secondary, world.cluster.volume('shop_a').secondary], [null, null]);
  assert.deepEqual(world.problems(), []);
});

test('a stack gains default backups when the swarm is upgraded, without a restart', async () => {
  const world = await DefaultWorld.open({});
  const setLevel = (feature_level: number) =>
    world.cluster.change({
      action: 'update',
      kind: 'cluster',
      object: { ...world.cluster.view.cluster()!, feature_level },
    });
  await setLevel(LAST_RELEASE.level);
  await world.deploy({ a: 'h1' }, NIGHTLY);
  await world.turns('first');
  const tasks = listTaskIds(world);
  assert.deepEqual([world.sets.record().secondary, world.cluster.volume('shop_a').secondary], [null, null]);
  await setLevel(FEATURE_LEVEL);
  await world.pass(3 * MINUTE);
  assert.deepEqual([listCopies(world), listTaskIds(world)], [['first'], tasks]);
});

test('a volume with its own x-backup never costs the others their sets', async () => {
  const world = await DefaultWorld.open({ a: 'h1' });
  await world.deploy({ b: 'h1' }, withOwn('b', { target: 'vault', method: 'live' }));
  await world.turns('first');
  world.nodes.before = (name, request) => (name === 'backup-store' && isForTarget(request) ? HOUR : undefined);
  await createVolumeApi(world).backUp('shop_b');
  await world.turns('second', 'second');
  assert.deepEqual([listCopies(world), listCopies(world, 'shop_b')], [['first', 'second'], ['first']]);
  await world.pass(HOUR);
  world.nodes.before = (name, request) => {
    if (name === 'backup-store' && JSON.stringify(request).includes('shop_b'))
      throw swarmError('HOLDER_FULL', { node: 'h2', detail: 'its share is used up' });
  };
  await world.turns('fourth', 'fifth', 'sixth');
  assert.deepEqual([listCopies(world).at(-1), world.sets.record().partial_set, world.problems()], ['sixth', null, []]);
  assert.equal(world.cluster.volume('shop_b').secondary?.status.skip?.cause, 'no_room');
});

test('default sets that keep failing are a risk, and raise no alert in the name of the x-backup', async () => {
  const world = await open();
  world.nodes.fail('backup-store', 'the holder is broken');
  await world.turns('third', 'fourth', 'fifth');
  assert.deepEqual(world.problems(), []);
  assert.match(buildTestHealth(world.cluster).risks.join(), /the default backups of the stack shop fail: .*broken/);
});

test('a removed stack keeps its last set in each target', async () => {
  const world = await open();
  const { cluster, sets } = world;
  const last = [sets.record().secondary?.status.last_snapshot, sets.record().status.last_snapshot];
  await cluster.change({ action: 'remove', kind: 'service', object: cluster.view.services.byName('shop_a')! });
  await world.pass(MINUTE);
  assert.deepEqual(
    sets.record().pins.map(({ set }) => set),
    last,
  );
  await sets.beginRestore();
  await sets.result();
  assert.equal(readServed(world), 'second');
});

test('--accept also ends the suspicion of the default sets', async () => {
  const world = await open();
  await world.turns('x'.repeat(200_000), 'small');
  assert.match(buildTestHealth(world.cluster).risks.join(), /default backup of the stack shop is suspect/);
  await world.sets.backUp(true);
  await world.pass(15 * MINUTE);
  assert.equal(listCopies(world).at(-1), 'small');
});

test('stack restore passes over a default set that lacks a volume with frequent backups', async () => {
  const world = await DefaultWorld.open({ a: 'h1' }, NIGHTLY);
  await world.deploy(
    { b: 'h1' },
    { ...NIGHTLY, ...withOwn('b', { ...DAILY, method: 'live', schedule: '*/5 * * * *' }) },
  );
  await world.write('first');
  await awaitFirstBackup(world);
  await world.turns('second');
  const { set, warnings } = await world.sets.beginRestore({ dry_run: true });
  assert.equal(set?.target, 'vault');
  assert.match(warnings.join(), /the later default set \w+ from \S+ lacks shop_b/);
});

/** Returns a stack with a first default set. Its volume "b" is a database whose WAL archive is in this repository. */
async function openWithArchive(repository: string): Promise<DefaultWorld> {
  const world = await DefaultWorld.open({ a: 'h1' }, NIGHTLY);
  await world.deploy({ b: 'h1' }, { ...NIGHTLY, ...withOwn('b', { target: 'vault', method: 'postgres' }) });
  const [volume, now] = [world.cluster.volume('shop_b'), formatRfc3339(world.cluster.clock.now())];
  const archive = { has_base: true, generation: volume.generation, restorable_from: now, stored_until: now };
  const stored = withBackupStatus(volume, { last_good_at: now, repository });
  await world.cluster.change(buildVolumeUpdate(withArchive(stored, archive)));
  await world.write('first');
  await world.pass(3 * MINUTE);
  return world;
}

test('a default set says that it lacks a database whose archive is still in a former target', async () => {
  const [set] = await listSets(await openWithArchive('/former/c/shop_b'));
  assert.deepEqual(listMissingNames(set!), ['shop_b']);
});

test('a default set has a database by its WAL archive, as of its own moment', async () => {
  const world = await openWithArchive('/backups/c/shop_b');
  const [set] = await listSets(world);
  const caller = { ...world.cluster.options, callNode: withBuiltInTarget(world.cluster.store, world.nodes.call) };
  const { volumes } = await world.sets.answer(
    readBackupSet(world.cluster.view, { ...caller, nodeId: 'h1', signal: NEVER }, set!, (manifest) => manifest),
  );
  assert.deepEqual([set!.is_unreachable, isPartialSet(set!), listCopies(world, 'shop_b')], [false, false, []]);
  assert.deepEqual(
    volumes.map(({ id, backup }) => [id, backup.target, backup.at]),
    [
      ['shop_a', BUILT_IN_TARGET, ''],
      ['shop_b', 'vault', set!.time],
    ],
  );
  // The database may have changed, even if no other volume has.
  await world.pass(15 * MINUTE);
  assert.equal((await listSets(world)).filter(({ target }) => target === BUILT_IN_TARGET).length, 2);
});
