/** A volume that is backed up every five minutes, in virtual time. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { DAY, HOUR, MINUTE } from '../../../lib/clock.js';
import { listVolumeBackupProblems } from '../../../model/volume/backup-health.js';
import { computeDailyUpload } from '../../../model/volume/uploads.js';
import { deriveVolumeEntries } from '../../monitoring/timeline/derive/volumes.js';
import { moveVolume, previewMove } from '../volumes/move-requests.js';
import { BackupWorld } from './testing/backup-world.js';

const MB = 1e6;

async function startFrequentBackups(schedule = '*/5 * * * *', method: 'live' | 'stop' = 'live'): Promise<BackupWorld> {
  const world = await BackupWorld.withDatabase({ method, schedule });
  await world.backUp();
  return world;
}
const measureUpload = ({ cluster }: BackupWorld) => computeDailyUpload(cluster.volume().backup_status);
const listAlerting = ({ cluster }: BackupWorld): string[] =>
  listVolumeBackupProblems(cluster.volume(), cluster.clock.now()).flatMap(({ kind, isTransient }) =>
    isTransient ? [] : kind,
  );

test('frequent backups: the upload per day leaves out the first backup, and follows a change', async () => {
  const world = await BackupWorld.withDatabase({ method: 'live', schedule: '*/30 * * * *' });
  world.nodes.addedBytes = 900 * MB;
  await world.backUp();
  assert.equal(measureUpload(world), undefined);
  world.nodes.addedBytes = 10 * MB;
  await world.pass(3 * HOUR);
  assert.equal(Math.round(measureUpload(world)! / (10 * MB)), 48);
  world.nodes.addedBytes = MB;
  await world.pass(5 * DAY);
  assert.ok(measureUpload(world)! > 48 * MB && measureUpload(world)! < 50 * MB, String(measureUpload(world)));
});

test('frequent backups: a repository is pruned when much was uploaded, and otherwise not within a week', async () => {
  const world = await startFrequentBackups();
  const getCheckTime = (): string => world.cluster.volume().backup_status.checked_at;
  const first = getCheckTime();
  await world.pass(2 * HOUR);
  assert.equal(getCheckTime(), first);
  world.nodes.addedBytes = 200 * MB;
  await world.pass(40 * MINUTE);
  const second = getCheckTime();
  assert.notEqual(second, first);
  await world.pass(10 * MINUTE);
  assert.equal(getCheckTime(), second);
});

test('frequent backups: failures raise an alert once the last good backup is 20 minutes old', async () => {
  const world = await startFrequentBackups();
  world.nodes.fail('backup-store');
  await world.pass(18 * MINUTE);
  assert.notEqual(world.cluster.volume().backup_status.failure, '');
  assert.deepEqual(listAlerting(world), []);
  await world.pass(3 * MINUTE);
  assert.deepEqual(listAlerting(world), ['failed']);
});

test('frequent backups: they are overdue after 15 minutes, and hourly ones after an hour', async () => {
  for (const [schedule, limit] of [
    ['*/5 * * * *', 20 * MINUTE],
    ['@hourly', 2 * HOUR],
  ] as const) {
    const world = await startFrequentBackups(schedule);
    await world.cluster.setNode('h1', 'down');
    await world.pass(limit - MINUTE);
    assert.deepEqual(listAlerting(world), []);
    await world.pass(2 * MINUTE);
    assert.deepEqual(listAlerting(world), ['overdue']);
  }
});

test('frequent backups: the timeline gets one an hour unless they stop tasks, and the history keeps other work', async () => {
  for (const [method, count] of [
    ['live', 3],
    ['stop', 36],
  ] as const) {
    const world = await startFrequentBackups('*/5 * * * *', method);
    const { store, view } = world.cluster;
    const types: string[] = [];
    store.watch(({ events }) => {
      for (const event of events)
        if (event.kind === 'volume')
          types.push(...deriveVolumeEntries(event, { events, view }).map(({ type }) => type));
    });
    await world.pass(3 * HOUR + MINUTE);
    assert.deepEqual(types, Array.from({ length: count }, () => ['volume.started', 'volume.succeeded']).flat());
    assert.equal(world.cluster.volume().history[0]?.automatic, false);
  }
});

test('frequent backups: the default keeps those of the last hour, and one for each hour of the last day', async () => {
  const keeps = [];
  for (const schedule of ['*/5 * * * *', '*/15 9-17 * * 1-5', '@hourly', '@never', '']) {
    const { last, hourly, daily } = (await startFrequentBackups(schedule)).nodes.requests('backup-confirm')[0]!.keep;
    keeps.push([last, hourly, daily].join());
  }
  assert.deepEqual(keeps, ['12,24,7', '12,24,7', '3,0,7', '3,0,7', '3,0,7']);
});

test('frequent backups: those that outlast their interval leave a gap for a move, which a preview allows', async () => {
  const world = await startFrequentBackups();
  const { options, view, clock } = world.cluster;
  world.nodes.before = (name) => (name === 'backup-store' ? 6 * MINUTE : undefined);
  await world.pass(8 * MINUTE);
  const request = { ref: 'data', node: 'h2', max_pause: 0 };
  assert.equal(previewMove({ view, now: clock.now() }, request).to_node, 'h2');
  await assert.rejects(moveVolume(options, request), { code: 'SCHEDULED_BACKUP_RUNNING' });
  const { id } = world.cluster.volume().operation!;
  while (world.cluster.volume().operation?.id === id) await world.pass(1000);
  await world.pass(5000);
  assert.equal((await moveVolume(options, request)).operation?.kind, 'move');
});
