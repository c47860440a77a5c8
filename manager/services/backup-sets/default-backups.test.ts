import assert from 'node:assert/strict';
import test, { before } from 'node:test';
import { DAY, HOUR, MINUTE } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { assertEvery } from '../../../lib/testing/every.js';
import { findStackBackupPolicy } from '../../../model/stack/backup.js';
import { findLatestBackupAge } from '../../../model/volume/backup-age.js';
import { resolveOnLossPolicy } from '../../../model/volume/binding.js';
import { makeCluster, makeService } from '../../../proto/objects.js';
import { BackupTargetApi } from '../../data/backups/target-requests.js';
import { DefaultWorld } from './testing/default-world.js';
import { prepareVirtualTime } from './testing/set-world.js';

before(() => prepareVirtualTime());

const countCalls = ({ nodes }: DefaultWorld, name: string): number =>
  nodes.calls.filter((call) => call.name === name).length;
const listTaskIds = ({ cluster }: DefaultWorld): string[] => [...cluster.view.tasks.values()].map(({ id }) => id);

test('a stack costs nothing until its first write, and then gets a set on another node, which restores', async () => {
  const world = await DefaultWorld.open();
  const { view } = world.cluster;
  const [index, tasks] = [view.index, listTaskIds(world)];
  await world.pass(HOUR);
  assert.deepEqual([view.index, world.nodes.calls, view.stackBackups.size], [index, [], 0]);

  await world.write('first');
  await world.pass(2 * MINUTE);
  assert.deepEqual([world.copies(), world.status().holder_ids], [{ h2: ['first'] }, ['h2']]);
  assert.deepEqual([listTaskIds(world), world.problems()], [tasks, []]);

  await world.write('later');
  await world.sets.beginRestore();
  assert.match(await world.sets.result(), /^succeeded/);
  assert.deepEqual(world.sets.serving(), ['app:1 first']);
});

test('a database in an anonymous volume gets its first set at once', async () => {
  const world = await DefaultWorld.open();
  world.nodes.data.set('h1:shop_a', 'rows');
  const anonymous = { service: 'shop_a', slot: 1, target: '/data' };
  await world.cluster.change({
    action: 'update',
    kind: 'volume',
    object: { ...world.cluster.volume('shop_a'), anonymous },
  });
  await world.pass(3 * MINUTE);
  assert.deepEqual(world.copies(), { h2: ['rows'] });
});

test('data that no task is known to have written gets a set too', async () => {
  const world = await DefaultWorld.open();
  world.nodes.data.set('h1:shop_a', 'copied');
  await world.pass(2 * HOUR + 2 * MINUTE);
  assert.deepEqual([world.copies(), world.problems()], [{ h2: ['copied'] }, []]);
});

test('changed data is stored each quarter of an hour, and unchanged data only counts as newer', async () => {
  const world = await DefaultWorld.withSet();
  await world.turns('second', 'third');
  assert.deepEqual(world.copies(), { h2: ['first', 'second', 'third'] });
  const [stores, freezes] = [countCalls(world, 'backup-store'), countCalls(world, 'freeze-copy')];
  await world.pass(HOUR);
  assert.deepEqual([countCalls(world, 'backup-store'), countCalls(world, 'freeze-copy')], [stores, freezes]);
  assert.ok(world.cluster.clock.now() - findLatestBackupAge(world.cluster.volume('shop_a'))!.savedUntil <= 15 * MINUTE);
});

test("a user's first set waits for no check of its repositories, which the next turn makes", async () => {
  const world = await DefaultWorld.open();
  await world.write('first');
  assert.match(await world.sets.backUp(), /^succeeded: stored the backup set/);
  assert.equal(countCalls(world, 'backup-check'), 0);
  await world.pass(16 * MINUTE);
  assert.equal(countCalls(world, 'backup-check'), 2);
});

test('stacks take their turns at different minutes', () => {
  const cluster = makeCluster({ id: 'c' });
  const schedules = ['shop', 'blog', 'wiki', 'git', 'mail', 'photos'].map((stack) => {
    const service = makeService({ id: 's', spec: { labels: { 'com.docker.stack.namespace': stack } } });
    return findStackBackupPolicy([service], cluster)?.schedule;
  });
  assert.ok(new Set(schedules).size >= 4, schedules.join());
});

test('a holder never gets a password, and each repository has its own', async () => {
  const world = await DefaultWorld.withSet({ a: 'h1', b: 'h2' });
  const sent = world.nodes.calls.flatMap(
    ({ node, request }) =>
      /"password":"([^"]+)"/
        .exec(JSON.stringify(request))
        ?.slice(1)
        .map((password) => ({ node, password })) ?? [],
  );
  const listPasswords = (node: string): string[] => [
    ...new Set(sent.flatMap((each) => (each.node === node ? each.password : []))),
  ];
  assert.deepEqual([listPasswords('h2').length, listPasswords('h3')], [1, []]);
  assert.equal(new Set(sent.map(({ password }) => password)).size, 3);
});

test('no user sees, removes or names the built-in target', async () => {
  const world = await DefaultWorld.withSet();
  const targets = new BackupTargetApi({ ...world.cluster.options, callNode: world.nodes.call });
  assert.deepEqual(
    targets.list().map(({ spec }) => spec.name),
    ['vault'],
  );
  await assert.rejects(targets.remove('(built-in)'), { code: 'NOT_FOUND' });
  const spec = { ...targets.get('vault').spec, name: '(built-in)' };
  await assert.rejects(targets.create({ spec, node: '', recovery_key: '' }, AbortSignal.abort()), {
    code: 'INVALID_FIELD',
  });
});

test('a volume, a stack and the swarm can opt out, and the last release has no default backups', async () => {
  const volume = await DefaultWorld.withSet({ a: 'h1', b: 'h1' }, { backup_opt_out: { sources: ['shop_b'] } });
  assert.deepEqual([volume.copies('shop_a'), volume.copies('shop_b'), volume.problems()], [{ h2: ['first'] }, {}, []]);
  assert.deepEqual((await DefaultWorld.withSet({ a: 'h1' }, { backup_opt_out: { stack: true } })).nodes.calls, []);

  const world = await DefaultWorld.open();
  const setOff = (default_backups_off: boolean): Promise<void> => {
    const cluster = world.cluster.view.cluster()!;
    return world.cluster.change({
      action: 'update',
      kind: 'cluster',
      object: { ...cluster, spec: { ...cluster.spec, default_backups_off } },
    });
  };
  await setOff(true);
  await world.turns('first');
  assert.deepEqual(world.nodes.calls, []);
  await setOff(false);
  await world.pass(2 * MINUTE);
  assert.deepEqual(world.copies(), { h2: ['first'] });
});

test('a frequent x-backup replaces them, but their copies stay until it has a backup, and a week at least', async () => {
  const world = await DefaultWorld.withSet();
  world.nodes.fail('backup-store');
  await world.deploy({ a: 'h1' }, { stack_backup: { target: 'vault', method: 'freeze', schedule: '*/15 * * * *' } });
  await world.passWithoutSets(8 * DAY);
  assert.deepEqual([world.copies(), world.status().holder_ids], [{ h2: ['first'] }, ['h2']]);
  world.nodes.heal();
  await world.pass(2 * HOUR);
  assert.deepEqual(
    [world.status().holder_ids, [...world.nodes.repositories.keys()].sort()],
    [[], ['c/_stack.shop', 'c/shop_a']],
  );
});

test('the default sets do not take the method of a volume with its own x-backup', async () => {
  const world = await DefaultWorld.open({ a: 'h1' });
  await world.deploy({ b: 'h1' }, { volumes: [{ source: 'shop_b', backup: { target: 'vault', method: 'stop' } }] });
  const tasks = listTaskIds(world);
  await world.turns('first');
  assert.deepEqual(
    [world.copies(), world.copies('shop_b'), listTaskIds(world)],
    [{ h2: ['first'] }, { h2: ['first'] }, tasks],
  );
});

test('they do not change what the swarm does about a lost node', async () => {
  const world = await DefaultWorld.withSet();
  await world.cluster.setOnLoss('empty');
  assert.equal(resolveOnLossPolicy(world.cluster.volume('shop_a'), world.cluster.view.cluster()), 'empty');
});

test('a move ends a default set at once, which is no failure, and the next one follows soon', async () => {
  const world = await DefaultWorld.withSet({ a: '' });
  await world.write('second');
  world.nodes.before = (name) => (name === 'backup-store' ? HOUR : undefined);
  await world.pass(15 * MINUTE);
  assert.equal(world.sets.record().operation?.phase, 'copying');
  await world.cluster.begin('move', 'shop_a');
  assert.deepEqual([world.sets.record().history.at(-1)?.state, world.sets.record().status.failure], ['cancelled', '']);
  world.nodes.heal();
  await world.cluster.end(undefined, 'shop_a');
  await world.pass(2 * MINUTE);
  assert.deepEqual(Object.values(world.copies()), [['first', 'second']]);
});

test('while its data is lost, a stack tries no set and adds no alert, and it catches up at once', async () => {
  const world = await DefaultWorld.withSet({ a: 'h3' });
  await world.write('second');
  await world.cluster.setDown('h3');
  const { length } = world.sets.record().history;
  await world.pass(HOUR);
  assert.deepEqual([world.sets.record().history.length, world.problems()], [length, []]);
  await world.cluster.setUp('h3');
  assert.deepEqual(world.problems(), []);
  await world.pass(MINUTE);
  assert.deepEqual(Object.values(world.copies()), [['first', 'second']]);
});

test('a default set restores while an unrelated target is down', async () => {
  const world = await DefaultWorld.withSet();
  world.nodes.fail('target-list');
  await world.sets.beginRestore();
  assert.match(await world.sets.result(), /^succeeded/);
});

test('a default set ends with its stack', async () => {
  const world = await DefaultWorld.open();
  world.nodes.before = (name) => (name === 'backup-store' ? HOUR : undefined);
  await world.write('first');
  await world.pass(3 * MINUTE);
  assert.equal(world.cluster.volume('shop_a').operation?.kind, 'backup');
  await world.cluster.remove('shop_a');
  assert.deepEqual([world.sets.record().operation, world.cluster.volume('shop_a').operation], [null, null]);
});

test('a Redis that cannot be asked to save is stored as it is, without a promise', async () => {
  const world = await DefaultWorld.open({ a: 'h1' }, { image: 'redis:8' });
  let obstacle = 'it needs a password';
  world.nodes.more['backup-save-memory'] = () => ({ obstacle });
  const tasks = listTaskIds(world);
  await world.turns('first');
  const findAge = () => findLatestBackupAge(world.cluster.volume('shop_a'));
  assert.deepEqual([world.copies(), findAge()?.savedUntil, listTaskIds(world)], [{ h2: ['first'] }, -Infinity, tasks]);
  obstacle = '';
  await world.turns('second');
  assert.equal(findAge()?.caveat, undefined);
});

test('a volume that cannot be frozen is skipped with its reason, and tried ever more rarely', async () => {
  const world = await DefaultWorld.open({ a: 'h1', b: 'h1' });
  let attempts = 0;
  world.nodes.before = (name, request) => {
    if (name !== 'freeze-refresh' || !JSON.stringify(request).includes('shop_b')) return undefined;
    attempts++;
    throw swarmError('FREEZE_UNSUPPORTED', { name: 'shop_b', why: 'it has cgroups of its own' });
  };
  await world.write('first');
  await world.pass(6 * HOUR);
  assert.deepEqual(
    [world.status('shop_b').skip?.cause, world.copies().h2?.at(-1), world.problems()],
    ['not_frozen', 'first', ['failed']],
  );
  assert.match(world.status('shop_b').skip?.message ?? '', /cgroups of its own/);
  assert.ok(attempts >= 3 && attempts <= 7, `${attempts} attempts`);
  world.nodes.heal();
  assert.match(await world.sets.backUp(), /in 2 volumes$/);
  assert.equal(world.status('shop_b').skip, null);
});

test('a stack with a skipped volume stores no set while nothing changes', async () => {
  const world = await DefaultWorld.open({ a: 'h1', b: 'h1' });
  world.nodes.before = (name, request) => {
    if (name === 'freeze-refresh' && JSON.stringify(request).includes('shop_b'))
      throw swarmError('FREEZE_UNSUPPORTED', { name: 'shop_b', why: 'it has cgroups of its own' });
  };
  await world.write('first');
  await world.pass(2 * HOUR);
  const { retry_at } = world.status('shop_b').skip!;
  await world.sets.until(() => !['', retry_at].includes(world.status('shop_b').skip!.retry_at));
  await world.pass(MINUTE);
  const stores = countCalls(world, 'backup-store');
  await world.pass(HOUR);
  assert.deepEqual([countCalls(world, 'backup-store'), world.problems()], [stores, ['failed']]);
  await world.turns('second');
  assert.deepEqual([countCalls(world, 'backup-store'), world.copies().h2?.at(-1)], [stores + 2, 'second']);
});

test('writers whose freeze keeps running out are soon left alone', async () => {
  const world = await DefaultWorld.open();
  world.nodes.freezer.onFrozen = () => {
    throw swarmError('FREEZE_OVERTIME', { limit: '2s' });
  };
  await world.write('first');
  await world.pass(6 * HOUR);
  assert.deepEqual([world.status().skip?.cause, world.problems()], ['not_frozen', ['failed']]);
  assert.ok(countCalls(world, 'freeze-copy') <= 10, `${countCalls(world, 'freeze-copy')} freezes`);
});

test("without restic's image nothing is frozen, and only the skip raises an alert", async () => {
  const world = await DefaultWorld.open();
  world.nodes.before = (_name, request) => {
    if ('repository' in request) throw swarmError('RESTIC_IMAGE', { detail: 'no route to the registry' });
    return undefined;
  };
  await world.write('first');
  await world.pass(6 * HOUR);
  assert.deepEqual(
    [world.status().skip?.cause, countCalls(world, 'freeze-refresh'), world.problems()],
    ['no_image', 0, ['failed']],
  );
  assertEvery(world.sets.record().history, ({ state }) => state === 'cancelled');
  assert.ok(countCalls(world, 'backup-list') <= 7);
  world.nodes.heal();
  await world.pass(7 * HOUR);
  assert.deepEqual([world.status().skip, world.copies()], [null, { h2: ['first'] }]);
});

test("a user's set of an unchanged stack replaces a repository that has lost files", async () => {
  for (const subject of ['shop_a', '_stack.shop']) {
    const world = await DefaultWorld.withSet();
    assert.match(await world.sets.backUp(), /^succeeded: nothing has changed/);
    const damaged = world.cluster.view.heldRepositories.byVolume(subject).map(({ id }) => id);
    world.nodes.more['backup-check'] = ({ repository: { held } }) => ({
      damage: damaged.includes(held!.id) ? 'a pack is missing' : '',
    });
    assert.match(await world.sets.backUp(), /^succeeded: stored the backup set/);
    assert.match(world.sets.record().history.at(-1)!.warnings.join(), /damaged: a pack is missing/);
    assert.ok(
      !damaged.includes(
        world.nodes.requests('backup-store').findLast((request) => request.repository.volumeId === subject)!.repository
          .held!.id,
      ),
    );
  }
});

test("a user's set of an unchanged stack fails if restic cannot open a repository", async () => {
  const world = await DefaultWorld.withSet();
  world.nodes.before = (name) => {
    if (name === 'backup-check' || name === 'backup-store') throw swarmError('REPOSITORY_MISSING', { address: 'h2' });
    return undefined;
  };
  assert.match(await world.sets.backUp(), /^failed: .*h2/);
});

test('only a scheduled set may wait without a limit for the memory of a node', async () => {
  const world = await DefaultWorld.withSet();
  const listDeferrable = (): string[] => [
    ...new Set(world.nodes.calls.splice(0).flatMap(({ name, request }) => ('isDeferrable' in request ? name : []))),
  ];
  assert.deepEqual(listDeferrable(), ['backup-store', 'backup-check']);
  await world.write('later');
  assert.match(await world.sets.backUp(), /^succeeded: stored/);
  assert.deepEqual(listDeferrable(), []);
});
