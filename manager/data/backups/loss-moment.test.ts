/** An automatic restore takes the volumes of a task from one moment. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { HOUR, MINUTE, type Millis } from '../../../lib/clock.js';
import { BackupWorld, NEVER } from './testing/backup-world.js';
import { createVolumeApi, describeProblems, describeRisks, restoring } from './testing/losses.js';

const POLICY = { ...restoring(3 * MINUTE), backup: { target: 'vault', method: 'freeze' } } as const;

/** Returns a world whose two volumes were backed up together, and have got new data `age` later. */
async function afterGoodRound(age: Millis, files: string): Promise<BackupWorld> {
  const world = await BackupWorld.open();
  await world.deploy({ data: POLICY, files: POLICY });
  await world.backUp();
  await world.pass(age);
  world.nodes.data.set('h1:data', 'more rows').set('h1:files', files);
  return world;
}

async function restoreBoth(world: BackupWorld): Promise<(string | undefined)[]> {
  await world.cluster.setNode('h1', 'down');
  await world.pass(10 * MINUTE);
  return ['data', 'files'].map((name) => world.nodes.data.get(`${world.runsOn}:${name}`));
}

test('one moment: both volumes return from their last round', async () => {
  const world = await afterGoodRound(5 * MINUTE, 'more files');
  await world.backUp();
  assert.deepEqual(await restoreBoth(world), ['more rows', 'more files']);
  assert.doesNotMatch(describeProblems(world), /skipped/);
});

test('one moment: a round in which one volume is suspect counts for neither, and status says so', async () => {
  const world = await afterGoodRound(5 * MINUTE, '');
  await world.backUp();
  assert.deepEqual(describeRisks(world), ['5 minutes of writes (backup off site): data, files']);
  assert.deepEqual(await restoreBoth(world), ['rows', 'rows']);
  assert.match(describeProblems(world), /volume data is split: .* Later backups were skipped/);
});

test('one moment: no volume gives up hours of writes for it', async () => {
  const world = await afterGoodRound(5 * HOUR, '');
  await world.backUp();
  assert.deepEqual(describeRisks(world), [
    '5 hours of writes (backup off site): files',
    'under a minute of writes (backup off site): data',
  ]);
  assert.deepEqual(await restoreBoth(world), ['more rows', 'rows']);
});

test('one moment: data that a user has replaced does not return for it', async () => {
  const world = await afterGoodRound(MINUTE, '');
  await world.answer(createVolumeApi(world).noteCopy({ name: 'data', node: 'h1' }, NEVER));
  await world.backUp();
  assert.deepEqual(await restoreBoth(world), ['more rows', 'rows']);
});
