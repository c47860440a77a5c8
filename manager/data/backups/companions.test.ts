/** A task with the volumes "data" and "files", each with its own `x-backup`. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { HOUR, MINUTE } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { listVolumeBackupProblems } from '../../../model/volume/backup-health.js';
import { BUILT_IN_TARGET } from '../../../model/volume/built-in.js';
import type { BackupPolicyInput } from '../../../proto/gen/swarm/v1/BackupPolicy.js';
import { ANY_DATA_CONSENT, withDataBinding } from '../../rules/datasets/changes.js';
import { BackupWorld } from './testing/backup-world.js';

const FREQUENT = { method: 'freeze', schedule: '*/5 * * * *' } as const;

async function open(data: BackupPolicyInput, files: BackupPolicyInput): Promise<BackupWorld> {
  const world = await BackupWorld.open();
  const toPolicy = (backup: BackupPolicyInput) =>
    ({ on_loss: 'restore', backup: { target: 'vault', ...backup } }) as const;
  await world.deploy({ data: toPolicy(data), files: toPolicy(files) });
  return world;
}

/** Before each call, the running task adds a row and its file. `then` may throw. */
function writeAlways(world: BackupWorld, then: BackupWorld['nodes']['before'] = () => undefined): void {
  let count = 1000;
  world.nodes.before = (name, request) => {
    if (world.runsOn === 'h1') count++;
    if (world.runsOn === 'h1') for (const volume of ['data', 'files']) world.nodes.data.set(`h1:${volume}`, `${count}`);
    return then(name, request);
  };
}

const listProblems = ({ cluster }: BackupWorld, id: string): string[] =>
  listVolumeBackupProblems(cluster.volume(id), cluster.clock.now()).map(({ kind }) => kind);

test('companions: frozen volumes share each round, whatever their schedules, and return from one moment', async () => {
  const world = await open(FREQUENT, { method: 'freeze', schedule: '@daily' });
  writeAlways(world);
  await world.pass(16 * MINUTE);
  assert.deepEqual(
    world.nodes.requests('freeze-copy').map(({ volumes }) => volumes.length),
    [2, 2, 2],
  );
  assert.deepEqual(world.nodes.good('c/files'), world.nodes.good());
  await world.cluster.setNode('h1', 'down');
  await world.pass(12 * MINUTE);
  const restored = ['data', 'files'].map((name) => world.nodes.data.get(`${world.runsOn}:${name}`));
  assert.deepEqual(restored, [world.nodes.good().at(-1), world.nodes.good().at(-1)]);
  for (const id of ['data', 'files']) assert.doesNotMatch(world.result(id), /ahead/);
});

test('companions: a request for one stops the task once, and stores both', async () => {
  const world = await open({ method: 'stop' }, { method: 'stop' });
  writeAlways(world);
  assert.deepEqual(
    world.backups.previewBackup('files').volumes.map(({ name }) => name),
    ['files', 'data'],
  );
  assert.match(await world.backUp('files'), /^succeeded: stored the backup \w+ in vault\. .* the backup of data$/);
  assert.deepEqual([world.nodes.good().length, world.nodes.good('c/files')], [1, world.nodes.good()]);
  assert.equal(world.runsOn, 'h1');
});

test('companions: live files are read after the rows are frozen, and once for each scheduled time', async () => {
  const world = await open(FREQUENT, { ...FREQUENT, method: 'live' });
  writeAlways(world);
  await world.pass(6 * MINUTE);
  const [rows, files] = [world.nodes.good(), world.nodes.good('c/files')];
  assert.deepEqual([rows.length, files.length], [1, 1]);
  assert.ok(Number(files[0]) > Number(rows[0]));
});

test('companions: a frequent freeze does not stop the task for a nightly volume, and a restore names that', async () => {
  const world = await open(FREQUENT, { method: 'stop', schedule: '@yearly' });
  await world.pass(HOUR + MINUTE);
  // The only stop is for its first backup.
  assert.deepEqual([world.holds, world.nodes.good('c/files').length], [1, 1]);
  assert.match(await world.restore({ replace: true }), /The data in files is not of that moment, and may be ahead/);
});

test('companions: a restore does not name a volume that its stack no longer mounts', async () => {
  const world = await open(FREQUENT, FREQUENT);
  await world.pass(6 * MINUTE);
  const { view, clock } = world.cluster;
  const old = view.services.get('db')!;
  const service = structuredClone(old);
  service.spec.labels[STACK_LABEL] = 'shop';
  service.spec.volumes.pop();
  service.spec.task_template.container_spec.mounts.pop();
  const object = withDataBinding({ view, now: clock.now() }, old, service, ANY_DATA_CONSENT);
  const [task] = view.tasks.byService('db');
  await world.cluster.write(
    { action: 'update', kind: 'service', object },
    { action: 'update', kind: 'task', object: { ...task!, spec: service.spec.task_template } },
  );
  await world.pass(MINUTE);
  const result = await world.restore({ replace: true });
  assert.match(result, /^succeeded/);
  assert.doesNotMatch(result, /ahead/);
});

test('companions: unchanged volumes are not stored again, but both are if one has changed', async () => {
  const world = await open(FREQUENT, FREQUENT);
  await world.pass(16 * MINUTE);
  assert.match(world.result('files'), /^succeeded: nothing has changed/);
  world.nodes.data.set('h1:data', 'more rows');
  await world.pass(5 * MINUTE);
  assert.deepEqual([world.nodes.good(), world.nodes.good('c/files').length], [['rows', 'more rows'], 2]);
});

test('companions: a volume that cannot be frozen fails alone', async () => {
  const world = await open(FREQUENT, FREQUENT);
  writeAlways(world, (name, request) => {
    if (name === 'freeze-refresh' && JSON.stringify(request).includes('files'))
      throw swarmError('FREEZE_NO_SPACE', { name: 'files', needed: '2GB', spare: '1GB' });
  });
  assert.match(
    await world.backUp(),
    /^succeeded: .*Warning: the backup of files, a volume of the same task, has failed/,
  );
  assert.match(world.result('files'), /^failed: the private copy of files needs/);
  assert.deepEqual([listProblems(world, 'data'), listProblems(world, 'files')], [[], ['failed']]);
});

test("companions: a backup to the user's target does not depend on a volume with default backups", async () => {
  const world = await open(FREQUENT, { method: 'freeze', target: BUILT_IN_TARGET });
  writeAlways(world);
  await world.pass(6 * MINUTE);
  assert.match(world.result('data'), /^succeeded: stored the backup \w+ in vault$/);
  assert.match(await world.backUp(), /^succeeded: stored the backup \w+ in vault$/);
  assert.equal(world.result('files'), '');
});

test('companions: if the node is lost between two confirmations, both return from the round before', async () => {
  const world = await open(FREQUENT, FREQUENT);
  writeAlways(world);
  await world.pass(6 * MINUTE);
  const [first] = world.nodes.good();
  writeAlways(world, (name, request) => {
    if (name === 'backup-confirm' && JSON.stringify(request).includes('files')) return HOUR;
    world.nodes.data.set('h1:data', 'later');
    return undefined;
  });
  while (world.nodes.good().length < 2) await world.pass(1000);
  await world.cluster.setNode('h1', 'down');
  world.nodes.heal();
  await world.changeLeader();
  await world.pass(15 * MINUTE);
  const restored = ['data', 'files'].map((name) => world.nodes.data.get(`${world.runsOn}:${name}`));
  assert.deepEqual(restored, [first, first]);
});

test("companions: frequent backups let a companion's restore test finish", async () => {
  const world = await open(FREQUENT, { ...FREQUENT, test_schedule: '@yearly' });
  writeAlways(world, (name) => (name === 'backup-restore' ? 12 * MINUTE : undefined));
  await world.pass(19 * MINUTE);
  assert.notEqual(world.cluster.volume('files').backup_status.tested_at, '');
  assert.equal(world.nodes.good().length, 4, 'three on schedule, and one with the backup that the test has delayed');
});
