/** `status`, `max_age` and the alerts go by the age of a backup's data. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { HOUR, MINUTE, SECOND } from '../../../lib/clock.js';
import { listRecoveryOptions } from '../../../model/volume/doubts.js';
import type { BackupWorld } from './testing/backup-world.js';
import {
  backedUp,
  changeContainer,
  createVolumeApi,
  describeProblems,
  describeRisks,
  restoring,
  setHostReachable,
  useCopy,
} from './testing/losses.js';

const AFTER = 3 * MINUTE;

async function loseHost(world: BackupWorld, host = 'h1'): Promise<void> {
  await world.cluster.setNode(host, 'down');
  await world.pass(AFTER + MINUTE);
}

/** The volume was restored on h2, and backed up there. Then h1 has returned with its own rows. */
async function splitByRestore(policy = restoring(AFTER)): Promise<BackupWorld> {
  const world = await backedUp({ data: policy });
  world.nodes.data.set('h1:data', 'rows of h1');
  await loseHost(world);
  world.nodes.data.set('h2:data', 'rows of h2');
  await world.backUp();
  await world.cluster.setNode('h1', 'ready');
  return world;
}

test("backup age: a target on the data's own disk does not outlive its host", async () => {
  for (const [disk, cost] of [
    ['same_disk', 'everything (backup on the same host)'],
    ['other_disk', 'under a minute of writes (backup on another disk)'],
  ] as const) {
    const world = await backedUp({ data: { backup: { target: 'vault', method: 'live' } } });
    world.nodes.targetDisk = disk;
    await world.backUp();
    assert.deepEqual(describeRisks(world), [`${cost}: data`]);
  }
});

test('backup age: "volume use" starts a backup, which the next loss restores', async () => {
  const world = await splitByRestore();
  await useCopy(world, 'data', 'h1');
  assert.deepEqual(describeRisks(world), ['everything (the backups are of the data that it had before): data']);
  await world.pass(10 * SECOND);
  assert.deepEqual(describeRisks(world), ['under a minute of writes (backup off site): data']);
  await loseHost(world);
  assert.equal(world.nodes.data.get(`${world.runsOn}:data`), 'rows of h1');
  assert.deepEqual(world.nodes.good(), ['rows', 'rows of h2', 'rows of h1']);
});

test('backup age: the backups of a rejected copy are not restored automatically, with or without max_age', async () => {
  for (const maxAge of [0, HOUR]) {
    const world = await splitByRestore(restoring(AFTER, maxAge));
    world.nodes.fail('backup-store');
    await useCopy(world, 'data', 'h1');
    await world.pass(10 * SECOND);
    await loseHost(world);
    const volume = world.cluster.volume();
    assert.equal(volume.node_id, 'h1');
    assert.match(volume.backup_status.restore_failure, /no good backup since a user gave it other data/);
    assert.match(
      listRecoveryOptions(volume, world.cluster.view).join(),
      /restore data of unknown age \(the backups are of the data that it had before\)/,
    );
  }
});

test('backup age: keeping the copy in use keeps its backups, and second thoughts end the backup of a choice', async () => {
  const world = await splitByRestore();
  await useCopy(world, 'data', 'h2');
  await world.pass(10 * SECOND);
  assert.deepEqual(world.nodes.good(), ['rows', 'rows of h2']);
  world.nodes.before = (name) => (name === 'backup-store' ? MINUTE : undefined);
  await useCopy(world, 'data', 'h1');
  await world.pass(10 * SECOND);
  assert.equal(world.cluster.volume().operation?.kind, 'backup');
  await useCopy(world, 'data', 'h2');
  await world.pass(2 * MINUTE);
  assert.deepEqual(world.nodes.good(), ['rows', 'rows of h2', 'rows of h2']);
});

test('backup age: "volume use" announces the stop for its backup', async () => {
  const world = await splitByRestore({ ...restoring(AFTER), backup: { target: 'vault', method: 'stop' } });
  const listActions = (node: string): string[] =>
    createVolumeApi(world)
      .previewReplacement({ ref: 'data', node, restore: false })
      .downtimes.map(({ action }) => action);
  assert.deepEqual([listActions('h1'), listActions('h2')], [['volume_use', 'backup'], []]);
  // A task that waits for its data serves by the time of the backup.
  await world.cluster.setNode('h2', 'down');
  await world.pass(MINUTE);
  assert.deepEqual(listActions('h1'), ['backup']);
});

test('backup age: a new leader waits again, but counts the age up to the loss', async () => {
  for (const isRemoved of [false, true]) {
    const world = await backedUp({ data: restoring(AFTER, 2 * MINUTE) }, 16 * SECOND);
    await setHostReachable(world, false);
    if (isRemoved)
      await world.cluster.write({ action: 'remove', kind: 'node', object: world.cluster.view.nodes.get('h1')! });
    await world.pass(130 * SECOND);
    await world.changeLeader();
    await world.pass(AFTER - SECOND);
    assert.equal(world.cluster.volume().node_id, 'h1');
    await world.pass(MINUTE);
    assert.equal(world.runsOn, 'h2');
    assert.match(describeProblems(world), /The restored backup is from \S+, and was 26 seconds old at the loss$/m);
  }
});

test('backup age: a new leader counts the time in which the lost host has gone on writing', async () => {
  const world = await backedUp({ data: restoring(AFTER, HOUR) });
  await world.cluster.addTask('db', 'h1', { slot: 9, desired_state: 'shutdown' });
  await setHostReachable(world, true);
  await world.pass(3 * HOUR);
  await setHostReachable(world, false);
  await world.changeLeader(2 * HOUR);
  await world.pass(AFTER + MINUTE);
  assert.match(world.cluster.volume().backup_status.restore_failure, /was 3 hours old at the loss/);
});

test('backup age: the alert says that later backups were skipped, until a user has chosen a copy', async () => {
  const world = await backedUp({ data: restoring(AFTER) }, 20 * MINUTE);
  world.nodes.data.set('h1:data', '');
  assert.match(await world.backUp(), /suspect/);
  await loseHost(world);
  assert.match(
    describeProblems(world),
    /data is split: .* was 20 minutes old at the loss\. Later backups were skipped/,
  );
  await useCopy(world, 'data', 'h2');
  assert.doesNotMatch(describeProblems(world), /restored backup/);
});

test('backup age: a restore that leaves no split copy is reported for an hour', async () => {
  const world = await backedUp({ data: restoring(AFTER) });
  await world.cluster.write({ action: 'remove', kind: 'node', object: world.cluster.view.nodes.get('h1')! });
  await world.pass(HOUR);
  assert.match(describeProblems(world), /data was restored automatically, since its node was removed\. The restored/);
  await world.pass(AFTER + MINUTE);
  assert.doesNotMatch(describeProblems(world), /restored/);
});

test('backup age: nothing is promised for a Redis that never saves, until a backup has an append-only file', async () => {
  const world = await backedUp({ data: restoring(AFTER) });
  const unknown = ['an unknown span of writes (backup off site, but its program keeps writes in memory): data'];
  await changeContainer(world, { image: 'redis:7', args: ['--save', ''] });
  await world.backUp();
  assert.deepEqual(describeRisks(world), unknown);
  await changeContainer(world, { args: ['--appendonly', 'yes'] });
  assert.deepEqual(describeRisks(world), unknown);
  await world.backUp();
  assert.deepEqual(describeRisks(world), ['under a minute of writes (backup off site): data']);
});

test('backup age: data of unknown age is restored only without max_age, and the alert promises nothing', async () => {
  const [limited, unlimited] = [
    await backedUp({ data: restoring(AFTER, HOUR) }),
    await backedUp({ data: restoring(AFTER) }),
  ];
  for (const world of [limited, unlimited]) {
    await changeContainer(world, { image: 'redis:7', args: ['--save', ''] });
    await loseHost(world);
  }
  assert.deepEqual([limited.runsOn, unlimited.runsOn], ['', 'h2']);
  assert.match(describeProblems(limited), /is of unknown age, since its program keeps writes in memory, and "max_age"/);
  assert.match(describeProblems(unlimited), /old at the loss\. Its data may be older, since its program keeps writes/);
});
