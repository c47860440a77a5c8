import assert from 'node:assert/strict';
import test from 'node:test';
import { DAY, formatRfc3339, HOUR, MINUTE } from '../../../lib/clock.js';
import { renderMetrics, createMetricPrinters } from '../../../lib/metrics.js';
import { listVolumeBackupProblems } from '../../../model/volume/backup-health.js';
import { markSplit, withFilledCopy } from '../../../model/volume/copies.js';
import { LogSizeCounter } from '../../../model/volume/suspect.js';
import type { BackupPolicyInput } from '../../../proto/gen/swarm/v1/BackupPolicy.js';
import type { VolumePolicyInput } from '../../../proto/gen/swarm/v1/VolumePolicy.js';
import { makeBackupTarget, makeService } from '../../../proto/objects.js';
import { BACKUP_METRICS } from '../../metrics/backups.js';
import { BackupWorld, NEVER, VAULT } from './testing/backup-world.js';

const FULL = 'x'.repeat(4000);
const DUMP: BackupPolicyInput = { method: 'dump', dump: ['pg_dump'], load: ['psql'] };
const GOOD = /^succeeded: stored the backup \w+ in \w+$/;
const SUSPECT = /^succeeded: stored the backup \w+ in \w+, but it is suspect/;

const problemsIn = ({ cluster }: BackupWorld): string[] =>
  listVolumeBackupProblems(cluster.volume(), cluster.clock.now()).map(({ kind }) => kind);

function backUpWith(world: BackupWorld, data: string, options: { accept?: boolean } = {}): Promise<string> {
  world.nodes.data.set('h1:data', data);
  world.nodes.dump = data;
  return world.backUp('data', options);
}

/** Returns a world whose only backup is aaaaaaa1, with FULL. */
async function backedUp(backup: BackupPolicyInput = {}, more: VolumePolicyInput = {}): Promise<BackupWorld> {
  const world = await BackupWorld.withDatabase({ method: 'live', keep: { last: 2 }, ...backup }, more);
  assert.match(await backUpWith(world, FULL), GOOD);
  return world;
}

async function changePolicy({ cluster }: BackupWorld, change: BackupPolicyInput): Promise<void> {
  const db = cluster.view.services.get('db')!;
  const volumes = db.spec.volumes.map((policy) => ({ ...policy, backup: { ...policy.backup, ...change } }));
  await cluster.write({
    action: 'update',
    kind: 'service',
    object: makeService({ ...db, spec: { ...db.spec, volumes } }),
  });
  await cluster.clock.advance(MINUTE);
}

test('suspect: empty backups are stored and reported, and push out only each other', async () => {
  const world = await backedUp();
  const before = world.cluster.volume().backup_status;
  for (let run = 0; run < 3; run++)
    assert.match(await backUpWith(world, ''), /suspect: it has only 0B, and the last good one has 3.906KiB$/);
  const { repositories } = await world.answer(world.backups.list({ ref: 'data', target: '', cluster_id: '' }, NEVER));
  assert.deepEqual(
    repositories[0]?.backups.map(({ suspect }) => suspect),
    [false, true, true],
  );
  assert.deepEqual([world.nodes.good(), problemsIn(world)], [[FULL], ['suspect']]);
  assert.deepEqual({ ...world.cluster.volume().backup_status, suspect: null }, before);
  assert.match(
    await renderMetrics(createMetricPrinters(BACKUP_METRICS, world.cluster.view)),
    /^swarm_backup_suspect{volume="data".* 1$/m,
  );
});

test('suspect: the measure is a quarter of the last good backup, and one of that size ends the problem', async () => {
  const world = await backedUp();
  assert.match(await backUpWith(world, FULL.slice(0, 999)), SUSPECT);
  assert.match(await backUpWith(world, FULL.slice(0, 999)), SUSPECT);
  assert.match(await backUpWith(world, FULL.slice(0, 1000)), GOOD);
  assert.deepEqual(problemsIn(world), []);
});

test('suspect: with "stop", the second pass is the one that is judged', async () => {
  const world = await backedUp({ method: 'stop' });
  world.nodes.before = () => void (world.cluster.volume().hold && world.nodes.data.set('h1:data', ''));
  assert.match(await backUpWith(world, FULL), SUSPECT);
  assert.equal(world.runsOn, 'h1');
});

test('suspect: so is the output of gzip without input, also as the first backup', async () => {
  const world = await BackupWorld.withDatabase(DUMP);
  assert.match(await backUpWith(world, 'z'.repeat(20)), /but it is suspect: it has only 20B$/);
  assert.equal(world.cluster.volume().backup_status.last_good_at, '');
  await assert.rejects(world.restore({ test: true }), /There is no good one\. For the suspect one, use/);
});

test('suspect: a size that a user has accepted is the new measure, and an empty volume stays accepted', async () => {
  const world = await backedUp();
  assert.match(await backUpWith(world, 'rows'), SUSPECT);
  assert.match(await backUpWith(world, 'rows', { accept: true }), GOOD);
  assert.match(await backUpWith(world, 'rows'), GOOD);
  assert.match(await backUpWith(world, '', { accept: true }), GOOD);
  for (const data of ['', '', 'rows']) assert.match(await backUpWith(world, data), GOOD);
  assert.match(await backUpWith(world, ''), SUSPECT);
});

test('suspect: a confirmed empty backup that no user has accepted makes no later one good', async () => {
  const world = await backedUp();
  Object.assign(world.nodes.repositories.get('c/data')![0]!, { data: '', bytes: 0 });
  assert.match(await backUpWith(world, ''), SUSPECT);
});

test('suspect: it is not tried again, and is overdue only when the next scheduled run is missed', async () => {
  const world = await backedUp({ schedule: '@daily' });
  world.nodes.data.set('h1:data', '');
  await world.pass(2 * DAY + 5 * HOUR);
  assert.deepEqual([world.nodes.requests('backup-store').length, problemsIn(world)], [3, ['suspect']]);
  await world.cluster.setNode('h1', 'down');
  await world.pass(DAY);
  assert.deepEqual(problemsIn(world), ['overdue', 'suspect']);
});

test('suspect: another method or target begins with a measure of its own', async () => {
  const world = await backedUp();
  await changePolicy(world, DUMP);
  assert.match(await backUpWith(world, FULL.slice(0, 500)), GOOD);
  const object = makeBackupTarget({ id: 'n', spec: { ...VAULT, name: 'nas', address: '/nas' } });
  await world.cluster.write({ action: 'create', kind: 'backup_target', object });
  await changePolicy(world, { target: 'nas' });
  world.nodes.repositories.clear();
  assert.match(await backUpWith(world, 'z'.repeat(20)), SUSPECT);
  const [problem] = listVolumeBackupProblems(world.cluster.volume(), world.cluster.clock.now());
  assert.doesNotMatch(problem!.advice!, /--snapshot/, 'the last good backup is not in this target');
  assert.match(await backUpWith(world, FULL.slice(0, 100)), GOOD);
});

test('suspect: managers that were restored from an old backup judge by the repository', async () => {
  const world = await backedUp();
  await world.cluster.putVolume({ backup_status: {} });
  assert.match(await backUpWith(world, 'rows'), SUSPECT);
  await world.cluster.putVolume({ backup_status: {} });
  assert.match(await world.restore({ test: true }), /^failed: the last backup of data is suspect/);
});

test('suspect: a restore and its test are refused with both choices, before any question', async () => {
  const world = await backedUp();
  await backUpWith(world, 'rows');
  await assert.rejects(world.restore(), {
    code: 'BACKUP_SUSPECT',
    message:
      /"swarm volume restore --snapshot aaaaaaa1 data"\. For the suspect one, use "swarm volume restore --snapshot aaaaaaa2 data"$/,
  });
  await assert.rejects(world.restore({ test: true, node: 'h2' }), /restore --test --node h2 --snapshot aaaaaaa1 data"/);
  assert.match(await world.restore({ test: true, backup: { snapshot: 'aaaaaaa2' } }), /^succeeded: the suspect backup/);
  assert.equal(world.cluster.volume().backup_status.tested_at, '');
  for (const [snapshot, data] of Object.entries({ aaaaaaa1: FULL, aaaaaaa2: 'rows' })) {
    await world.restore({ replace: true, backup: { snapshot } });
    assert.equal(world.nodes.data.get('h1:data'), data);
  }
});

test('suspect: a new cluster refuses too, and names the origin in its commands', async () => {
  const old = await backedUp();
  await backUpWith(old, '');
  const world = await BackupWorld.open();
  world.nodes.repositories.set('old/data', old.nodes.repositories.get('c/data')!);
  assert.match(
    await world.restore({ ref: 'other', backup: { cluster_id: 'old', volume_id: 'data' } }),
    /^failed: .* "swarm volume restore --node h1 --target vault --cluster old --from data --snapshot aaaaaaa1 other"/,
  );
});

test('suspect: the restore for a lost node takes the last good backup, and says so', async () => {
  const world = await backedUp({}, { on_loss: 'restore' });
  await backUpWith(world, '');
  await world.cluster.setNode('h1', 'down');
  await world.pass(11 * MINUTE);
  assert.match(world.result(), /from the backup aaaaaaa1 .* the later backup aaaaaaa2 is suspect, with only 0B/);
  assert.equal(world.nodes.data.get(`${world.runsOn}:data`), FULL);
});

const LOG = '#'.repeat(40_000);

test('suspect: a volume whose log was compacted is not, but one that has lost the data beside its log is', async () => {
  const world = await backedUp();
  for (const data of [FULL + LOG, FULL, FULL + LOG, `${FULL}#`, FULL + LOG])
    assert.match(await backUpWith(world, data), GOOD);
  for (const data of [FULL.slice(0, 900), `${FULL.slice(0, 900)}##`, ''])
    assert.match(await backUpWith(world, data), SUSPECT);
  assert.equal(world.nodes.good().at(-1), FULL + LOG);
});

test('suspect: so is a volume that had all its data in its log, and has lost that', async () => {
  const world = await BackupWorld.withDatabase({ method: 'live' });
  assert.match(await backUpWith(world, `header${LOG}`), GOOD);
  assert.match(await backUpWith(world, 'header'), SUSPECT);
});

test('suspect: a cache that has started empty elsewhere is backed up, and counts', async () => {
  const world = await backedUp({}, { on_loss: 'empty' });
  assert.match(await backUpWith(world, 'rows'), SUSPECT);
  const { cluster } = world;
  const now = formatRfc3339(cluster.clock.now());
  const moved = withFilledCopy(cluster.volume(), { nodeId: 'h2', oldCopy: markSplit('forked'), now });
  await cluster.write({ action: 'update', kind: 'volume', object: moved });
  world.nodes.data.set('h2:data', '');
  for (let run = 0; run < 2; run++) assert.match(await world.backUp(), GOOD);
});

function countLogs(files: Record<string, number>): number {
  const logs = new LogSizeCounter();
  for (const [name, size] of Object.entries(files)) logs.add(name, size);
  return logs.bytes;
}

test('suspect: logs are known by their names', () => {
  const logs = ['appendonly.aof.2.incr.aof', 'appendonly.aof', 'log', 'app.LOG', 'error.log.2.gz', 'mysql-bin.000012'];
  const data = ['appendonly.aof.2.base.aof', 'appendonly.aof.2.base.rdb', 'app.db-wal', 'blog', 'catalog.1', 'log.db'];
  assert.deepEqual(
    [...logs, ...data].filter((name) => countLogs({ [name]: 1 }) > 0),
    logs,
  );
});

test('suspect: the numbered segments of Kafka, Redpanda and RocksDB are data', () => {
  assert.equal(countLogs({ '00000000000000000000.log': 1e9, '0-1-v1.log': 1e9, '000004.log': 1e6 }), 0);
  assert.equal(countLogs({ '2026-01-04.log': 7 }), 7);
});

test("suspect: SQLite's WAL is a log only once the database has had a checkpoint", () => {
  const countWal = (size: number): number => countLogs({ db: size, 'db-shm': 32_768, 'db-wal': 1e6 });
  assert.deepEqual([countWal(4096), countWal(8192)], [0, 1e6]);
});
