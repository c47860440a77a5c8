import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../lib/clock.js';
import { makeWriteRecord } from '../../proto/blank.js';
import { makeServiceSpec } from '../../proto/objects.js';
import { buildFirstSlotTask } from '../volume/policy.js';
import { buildGivenUp } from './given-up.js';
import { explainOlderData } from './older-data-text.js';
import { findOlderData, listUnaccepted, type NodeWriteRecord } from './older-data.js';

const HOUR = 3_600_000;
const PGDATA = '/var/lib/postgresql/data';

/** As a node before 0.23.0 records it. `until`: in hours. Without it, the volume is in use. */
function wrote(service: string, volume: string, epoch: number, until?: number, more: Partial<NodeWriteRecord> = {}) {
  const use = { last_write: formatRfc3339((until ?? 0) * HOUR), in_use: until === undefined };
  return { ...makeWriteRecord({ service, volume, epoch, target: '/db', path: '/', ...use }), node: 'h1', ...more };
}

/** `mounts`: as "VOLUME:TARGET[:ro]" or "VOLUME:TARGET:DEVICE". The records of "db" are the service's own. */
function find(
  mounts: string[],
  writes: NodeWriteRecord[],
  env: string[] = [],
  args: string[] = [],
  dataEpoch?: number,
) {
  const parsed = mounts.map((text) => {
    const [source = '', target = '', option = ''] = text.split(':');
    const volume_options = option.startsWith('/') ? { driver_config: { options: { o: 'bind', device: option } } } : {};
    return { type: 'volume' as const, source, target, read_only: option === 'ro', volume_options };
  });
  const spec = makeServiceSpec({ name: 'db', task_template: { container_spec: { mounts: parsed, env, args } } });
  const [own, others] = [true, false].map((isOwn) => writes.filter(({ service }) => (service === 'db') === isOwn));
  return findOlderData(buildFirstSlotTask(spec), { own: own!, others: others!, dataEpoch });
}
const judge = (...input: Parameters<typeof find>): string =>
  find(...input)
    .map(({ newer, evidence }) => `${newer.volume} ${evidence}`)
    .join();

const OLD = wrote('db', 'old', 1, 1);
const SWITCHED = [OLD, wrote('db', 'new', 2)];

test('older data: a return names both volumes, their ages, and the label for a cache', () => {
  assert.equal(
    explainOlderData(find(['old:/db'], SWITCHED)[0]!, 73 * HOUR),
    'db would get older data from the volume old on h1 (last written 3 days ago), though it has since used the volume new on h1 (in use now)',
  );
  const pages = SWITCHED.map((record) => ({ ...record, target: '/app/public' }));
  assert.match(explainOlderData(find(['old:/app/public'], pages)[0]!, 0), /label swarm.cache-volumes=\/app\/public$/);
});

test('older data: it is found under another target, with a wrong clock, and beside other writers', () => {
  assert.equal(judge(['old:/db', 'new:/import'], SWITCHED), 'new served');
  assert.equal(judge(['old:/db'], [OLD, wrote('db', 'new', 2, 3, { target: '/elsewhere' })]), 'new served');
  assert.equal(judge(['old:/db/data'], SWITCHED), 'new served');
  assert.equal(judge(['old:/db'], [wrote('db', 'old', 1, 9), wrote('db', 'new', 2, 3)]), 'new served');
  assert.equal(judge(['old:/db'], [...SWITCHED, wrote('sidecar', 'old', 3)]), 'new served');
  assert.equal(judge(['old:/db'], [wrote('db', 'old', 1), wrote('db', 'new', 2)]), 'new served');
});

test('older data: the evidence is what the node has seen of the later volume', () => {
  const started = (more: Partial<NodeWriteRecord>) => [OLD, wrote('db', 'new', 0, 2, { start_epoch: 2, ...more })];
  assert.equal(judge(['old:/db'], started({})), 'new unwritten');
  assert.equal(judge(['old:/db'], started({ isStarting: true })), 'new guessed');
  assert.equal(judge(['old:/db'], started({ change_epoch: 2 })), 'new changed');
  assert.equal(judge(['old:/db'], started({ change_epoch: 2, epoch: 2 })), 'new served');
  const neverWritten = wrote('db', 'old', 0, 1, { start_epoch: 1 });
  assert.equal(judge(['old:/db'], [neverWritten, started({ isStarting: true })[1]!]), 'new unwritten');
});

test('older data: of the volumes that a task has used together, the one at the same target comes first', () => {
  const findFirst = (more: Partial<NodeWriteRecord>, uploadsEpoch = 2): string | undefined => {
    const uploads = wrote('db', 'uploads', uploadsEpoch, 4, { target: '/db/uploads' });
    return find(['old:/db'], [OLD, uploads, wrote('db', 'new', 2, 3, more)])[0]?.newer.volume;
  };
  assert.equal(findFirst({}), 'new');
  // The first finding decides whether a switch is refused, so it must not hide stronger evidence or a later version.
  assert.equal(findFirst({ epoch: 0, start_epoch: 2 }), 'uploads');
  assert.equal(findFirst({}, 3), 'uploads');
});

test('older data: a cache at the same target does not hide a database below it', () => {
  const pages = SWITCHED.map((record) => ({ ...record, target: '/cache' }));
  const nested = wrote('db', 'pg', 2, undefined, { target: '/cache/pg', database: 'postgres' });
  const findings = find(['old:/cache'], [...pages, nested]);
  assert.deepEqual(
    findings.map(({ newer, isData }) => [newer.volume, isData]),
    [
      ['pg', true],
      ['new', false],
    ],
  );
});

test('older data: the records of another service give only a guess', () => {
  assert.equal(judge(['old:/db'], [wrote('pg', 'old', 1, 1), wrote('pg', 'new', 2)]), 'new guessed');
  assert.equal(judge(['copy:/db'], [wrote('loader', 'copy', 5, 1), wrote('db', 'new', 2)]), 'new guessed');
  assert.equal(judge(['other:/db'], [wrote('pg', 'other', 1), wrote('db', 'new', 2)]), 'new guessed');
});

test('older data: a change of the target does not hide a return', () => {
  const renamed = [wrote('pg', 'old', 1, 1), wrote('db', 'new', 2)];
  assert.equal(judge(['old:/other'], renamed), 'new guessed');
  const tried = wrote('db', 'old', 0, 2, { start_epoch: 2 });
  assert.equal(judge(['old:/other'], [renamed[0]!, tried, wrote('db', 'new', 3)]), 'new served');
  const failed = wrote('db', 'failed', 0, 2, { start_epoch: 2 });
  const moved = wrote('db', 'new', 3, undefined, { target: '/other' });
  assert.equal(judge(['old:/db'], [OLD, failed, moved]), 'new served,failed unwritten');
  assert.equal(judge(['old:/db'], [OLD, failed, { ...moved, epoch: 2 }]), 'failed unwritten');
});

test("older data: another service's directory may be added, or replace one while it is in use", () => {
  const abandoned = wrote('pg', 'old', 1, 1);
  assert.equal(judge(['old:/other', 'new:/db'], [abandoned, wrote('db', 'new', 2)]), '');
  const dropped = wrote('db', 'dropped', 2, 3, { target: '/dropped' });
  assert.equal(judge(['old:/other', 'new:/db'], [abandoned, dropped, wrote('db', 'new', 3)]), '');
  assert.equal(judge(['old:/other'], [wrote('pg', 'old', 1), wrote('db', 'new', 2)]), '');
});

test("older data: another service's directory does not replace a cache or logs at another target", () => {
  const filled = wrote('import', 'old', 1, 1);
  const logs = (epoch: number) => wrote('db', 'logs', epoch, undefined, { target: '/var/log/app' });
  assert.equal(judge(['old:/import', 'new:/db'], [filled, wrote('db', 'new', 2), logs(2)]), '');
  assert.equal(judge(['old:/db'], [filled, wrote('db', 'old', 0, 2, { start_epoch: 2 }), logs(3)]), '');
});

test('older data: a store that has lost the addition or the removal of a nested mount shows it by its epoch', () => {
  const uploads = (epoch: number, target = '/db/uploads') => wrote('db', 'uploads', epoch, 3, { target });
  const outer = wrote('db', 'old', 2, 3);
  const [flat, nested] = [['old:/db'], ['old:/db', 'uploads:/db/uploads']];
  assert.equal(judge(flat, [outer, uploads(2)], [], [], 1), 'uploads served');
  assert.equal(judge(['old:/moved'], [outer, uploads(2)], [], [], 1), 'uploads served');
  assert.equal(judge(nested, [outer, uploads(1)], [], [], 1), 'old served');

  assert.equal(judge(flat, [outer, uploads(2)], [], [], 2), '');
  assert.equal(judge(flat, [outer, uploads(2, '/db/tmp')], [], [], 1), '');
  assert.equal(judge(flat, [wrote('db', 'old', 3), uploads(2)], [], [], 1), '');
  assert.equal(judge(nested, [outer, uploads(2)], [], [], 1), '');
});

test('older data: a store that has lost a mount beside the others shows it by its epoch', () => {
  const files = (epoch: number, target = '/uploads') => wrote('db', 'files', epoch, 3, { target });
  const rows = wrote('db', 'old', 2, 3);
  assert.equal(judge(['old:/db'], [rows, files(2)], [], [], 1), 'files served');
  const besideCache = find(['old:/cache'], [{ ...rows, target: '/cache' }, files(2)], [], [], 1);
  assert.equal(listUnaccepted(besideCache, { data_epoch: 1, data_switch: null }).length, 1);
  const replaced = wrote('db', 'first', 1, 1, { target: '/uploads' });
  assert.equal(judge(['old:/db', 'first:/uploads'], [rows, replaced, files(2)], [], [], 1), 'files served');

  assert.equal(judge(['old:/db'], [rows, files(2)], [], [], 2), '');
  assert.equal(judge(['old:/db'], [rows, files(2, '/var/log/app')], [], [], 1), '');
  assert.equal(judge(['old:/db'], [rows, { ...files(0), start_epoch: 2 }], [], [], 1), '');
  assert.equal(judge(['old:/db'], [wrote('db', 'old', 3), files(2)], [], [], 1), '');
});

test('older data: the mounts of a removed service that had the former name hold no service that has outlasted it', () => {
  const mounts = [{ type: 'volume' as const, source: 'old', target: '/db' }];
  const task = buildFirstSlotTask(makeServiceSpec({ name: 'db', task_template: { container_spec: { mounts } } }));
  const countHolds = (until: number | undefined, otherUntil: number | undefined): number => {
    const other = [wrote('pg', 'old', 2, otherUntil), wrote('pg', 'files', 2, otherUntil, { target: '/uploads' })];
    const findings = findOlderData(task, { own: [wrote('db', 'old', 1, until), ...other], dataEpoch: 1 });
    return listUnaccepted(findings, { data_epoch: 1, data_switch: null }).length;
  };
  assert.deepEqual([countHolds(undefined, undefined), countHolds(undefined, 3), countHolds(4, 3)], [0, 0, 0]);
  // After a rename that restored managers have lost, the stored name is the one that has stopped first.
  assert.deepEqual([countHolds(1, undefined), countHolds(1, 3)], [1, 1]);
});

test('older data: a directory is its device, its data folder and its node, and not its name', () => {
  const onDisk = (device: string, epoch: number, volume = 'pg') => wrote('db', volume, epoch, epoch, { device });
  assert.equal(judge(['pg:/db:/small'], [onDisk('/small', 1), onDisk('/large', 2)]), 'pg served');
  assert.equal(judge(['pg:/db:/small'], [onDisk('/small', 1), onDisk('/small', 2, 'renamed')]), '');
  assert.equal(judge(['pg:/db:/small'], [onDisk('/small', 1), onDisk('', 2)]), '');
  const inFolder = (data_folder: string, epoch: number) =>
    wrote('db', 'pg', epoch, epoch, { target: PGDATA, data_folder });
  const folders = [inFolder('/', 1), inFolder('/v2', 2)];
  assert.equal(judge([`pg:${PGDATA}`], folders), 'pg served');
  assert.equal(judge([`pg:${PGDATA}`], folders, [`PGDATA=${PGDATA}/v2/`]), '');
  assert.equal(judge(['pg:/db:/srv'], [onDisk('/srv', 1), { ...onDisk('/srv', 2), isOutOfReach: true }]), 'pg served');
});

test('older data: a tool beside a server that has changed its data folder gets none, but a second server does', () => {
  const used = (volume: string, data_folder: string, epoch: number) =>
    wrote('server', volume, epoch, epoch, { target: PGDATA, data_folder });
  const [mounts, folders] = [[`pg:${PGDATA}`], [used('pg', '/', 1), used('pg', '/v2', 2)]];
  for (const args of [
    ['sleep', '1000'],
    ['sh', '-c', 'while true; do pg_dump | gzip; sleep 60; done'],
  ])
    assert.equal(judge(mounts, folders, [], args), '');
  for (const args of [[], ['/start.sh'], ['sh', '-c', 'sleep 5; postgres']])
    assert.equal(judge(mounts, folders, [], args), 'pg guessed');
  assert.equal(judge(mounts, [used('pg', '/', 1), used('new', '/', 2)], [], ['sleep', '1000']), 'new guessed');
});

test('older data: the latest directory, a new one, a reader, a copy and an added mount are none', () => {
  assert.equal(judge(['new:/db'], SWITCHED), '');
  assert.equal(judge(['third:/db'], SWITCHED), '');
  assert.equal(judge(['old:/db:ro'], SWITCHED), '');
  assert.equal(judge(['old:/db'], [OLD, wrote('cache', 'new', 2)]), '');
  assert.equal(judge(['old:/db'], [wrote('db', 'old', 1), wrote('db', 'new', 2, 4)]), '');
  assert.equal(judge(['old:/db'], [wrote('pg', 'old', 1, 1), wrote('pg', 'new', 2), wrote('db', 'old', 1, 2)]), '');
  assert.equal(judge(['copy:/db'], [wrote('loader', 'copy', 5, 7), wrote('db', 'new', 2, 6)]), '');
  assert.equal(judge(['old:/db'], [wrote('db', 'old', 2, 3), wrote('db', 'added', 2, 3, { target: '/added' })]), '');
});

test('older data: a cache is no data, unless it has the files of a database', () => {
  const isData = (target: string, database = '') =>
    find(
      [`old:${target}`],
      SWITCHED.map((record) => ({ ...record, target, database })),
    )[0]?.isData;
  assert.deepEqual(
    [isData('/app/uploads'), isData('/app/cache'), isData('/app/node_modules'), isData('/tmp', 'PostgreSQL')],
    [true, false, false, true],
  );
});

test('older data: consent covers the directories that it names, up to its time', () => {
  const isHeld = (newer: Partial<NodeWriteRecord>, data_epoch: number, given_up?: [string, boolean][]) => {
    const entries = given_up?.map(([volume, unless_ready]) => ({
      ...buildGivenUp({ volume, path: '/', device: '', data_folder: '' }, undefined),
      unless_ready,
    }));
    const data_switch = entries ? { former_name: '', given_up: entries } : null;
    const findings = find(['old:/db'], [OLD, wrote('db', 'new', 2, 2, newer)]);
    return listUnaccepted(findings, { data_epoch, data_switch }).length > 0;
  };
  assert.deepEqual([isHeld({}, 1), isHeld({}, 3)], [true, false]);
  assert.deepEqual([isHeld({}, 3, []), isHeld({}, 3, [['other', false]])], [true, true]);
  assert.deepEqual([isHeld({}, 3, [['new', false]]), isHeld({}, 1, [['new', false]])], [false, true]);
  const neverReady = { epoch: 0, start_epoch: 2, change_epoch: 2 };
  assert.deepEqual([isHeld(neverReady, 3, [['new', true]]), isHeld({}, 3, [['new', true]])], [false, true]);
});
