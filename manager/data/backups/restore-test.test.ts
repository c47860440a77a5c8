import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../../../lib/clock.js';
import { listVolumeBackupProblems } from '../../../model/volume/backup-health.js';
import { BackupWorld } from './testing/backup-world.js';

const HOUR = 60 * MINUTE;

const tests = (world: BackupWorld, id = 'data'): string[] =>
  world.cluster.view.volumes
    .get(id)!
    .history.filter(({ kind }) => kind === 'test')
    .map(({ state }) => state);
const problems = (world: BackupWorld): string[] =>
  listVolumeBackupProblems(world.cluster.volume(), world.cluster.clock.now()).map(
    ({ kind, text }) => `${kind}: ${text}`,
  );
const takes = (world: BackupWorld, ms: number): void => {
  world.nodes.before = (name) => (name === 'backup-restore' ? ms : undefined);
};

test('scheduled test: the first follows the first backup, stops nothing, and leaves nothing', async () => {
  const world = await BackupWorld.withDatabase({ method: 'live', test_schedule: '@daily' });
  await world.pass(48 * HOUR);
  assert.deepEqual([tests(world), problems(world)], [[], []]);
  await world.backUp();
  assert.deepEqual(tests(world), ['succeeded']);
  await world.changeLeader();
  await world.pass(48 * HOUR);
  assert.deepEqual([tests(world).length, problems(world), world.holds], [3, [], 0]);
  assert.deepEqual([...world.nodes.data], [['h1:data', 'rows']]);
});

test('scheduled test: a failure is a problem, is tried twice more, and ends with a good test of the last backup', async () => {
  const world = await BackupWorld.withDatabase({ test_schedule: '@yearly' });
  world.nodes.fail('backup-restore');
  await world.backUp();
  await world.pass(5 * HOUR);
  assert.deepEqual(tests(world), ['failed', 'failed', 'failed']);
  assert.match(problems(world).join(), /^test failed: .*the target is down/);
  world.nodes.heal();
  assert.match(await world.restore({ test: true, backup: { snapshot: 'aaaaaaa2' } }), /^succeeded/);
  assert.equal(problems(world).length, 1, 'a chosen backup says nothing about the last one');
  await world.restore({ test: true });
  assert.deepEqual(problems(world), []);
});

test('a failed test by hand is a problem until one passes, also without a schedule', async () => {
  for (const request of [{}, { node: 'h2' }, { backup: { snapshot: 'aaaaaaa2' } }]) {
    const world = await BackupWorld.withDatabase();
    await world.backUp();
    world.nodes.fail('backup-restore');
    await world.restore({ test: true, ...request });
    world.nodes.heal();
    await world.backUp();
    assert.match(problems(world).join(), /^test failed: .*the target is down/);
    await world.restore({ test: true });
    assert.deepEqual(problems(world), []);
  }
});

test('a test of a snapshot that does not exist is no problem', async () => {
  const world = await BackupWorld.withDatabase();
  await world.backUp();
  assert.match(await world.restore({ test: true, backup: { snapshot: 'ffff' } }), /^failed/);
  assert.deepEqual(problems(world), []);
});

test("scheduled test: it gives way to a user's backup or restore at once, and is made later", async () => {
  const world = await BackupWorld.withDatabase({ test_schedule: '@yearly' });
  takes(world, 20 * MINUTE);
  await world.backUp();
  assert.equal(world.cluster.volume().operation?.kind, 'test');
  assert.match(await world.backUp(), /^succeeded: stored/);
  await world.pass(10 * MINUTE);
  world.nodes.heal();
  assert.match(await world.restore({ replace: true }), /^succeeded: restored/);
  await world.pass(2 * HOUR);
  assert.deepEqual([tests(world), problems(world)], [['cancelled', 'cancelled', 'succeeded'], []]);
});

test('scheduled test: one that never ends keeps no backup waiting for long, and becomes overdue', async () => {
  const world = await BackupWorld.withDatabase({ method: 'live', schedule: '0 */6 * * *', test_schedule: '@yearly' });
  takes(world, 20 * HOUR);
  for (let hours = 0; hours < 31; hours++) {
    await world.pass(HOUR);
    assert.doesNotMatch(problems(world).join(), /^overdue/);
  }
  assert.equal(world.nodes.good().length, 6);
  assert.match(problems(world).join(), /^test overdue: .* given way to a backup, since it took more than 30 min/);
});

test('scheduled tests of one node take turns', async () => {
  const world = await BackupWorld.open();
  const policy = { backup: { target: 'vault', method: 'live' as const, test_schedule: '@yearly' } };
  await world.deploy({ data: policy, more: policy });
  takes(world, 10 * MINUTE);
  await world.backUp('data');
  await world.pass(11 * MINUTE);
  assert.deepEqual([tests(world, 'data'), tests(world, 'more')], [['succeeded'], []]);
  await world.pass(11 * MINUTE);
  assert.deepEqual(tests(world, 'more'), ['succeeded']);
});
