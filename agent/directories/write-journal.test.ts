import assert from 'node:assert/strict';
import { copyFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { formatRfc3339, SimClock } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { silentLog } from '../../lib/log.js';
import type { TaskInput } from '../../proto/gen/swarm/v1/Task.js';
import { makeTask } from '../../proto/objects.js';
import type { Task } from '../../proto/types.js';
import type { DirectoryProbe } from './directory-probe.js';
import { createJournalFile } from './journal-file.js';
import { checkNoNewerWrites } from './older-data-guard.js';
import { WriteJournal, type JournalStorage } from './write-journal.js';
import { WriteRecorder } from './write-recorder.js';

const OLD_JOURNAL = join(import.meta.dirname, '../../../agent/directories/testdata/journal-2c51e60d4.txt');

const taskOn = (source: string, data_epoch: number, more: TaskInput = {}) =>
  makeTask({
    id: `${source}-${data_epoch}`,
    service_name: 'db',
    data_epoch,
    spec: { container_spec: { mounts: [{ type: source.startsWith('/') ? 'bind' : 'volume', source, target: '/db' }] } },
    ...more,
  });

class Host {
  readonly clock = new SimClock();
  readonly removed = new Set<string>();
  /** When a file has last changed, by the name of its volume or folder. */
  readonly modified = new Map<string, number>();
  readonly databases = new Map<string, string>();
  readonly databaseFiles = new Set<string>();
  readonly storage: JournalStorage;
  text: string | undefined;
  isDiskFull = false;
  changes = 0;
  looks = 0;
  onChange: (() => void) | undefined;

  constructor() {
    this.storage = {
      read: () => Promise.resolve(this.text),
      write: (text) =>
        this.isDiskFull ? Promise.reject(new Error('no space')) : Promise.resolve(void (this.text = text)),
      keepDamaged: () => Promise.reject(new Error('only the tests with files have damage')),
      listDamaged: () => Promise.resolve([]),
    };
  }
  async open(storage = this.storage): Promise<WriteJournal> {
    await this.clock.advance(1000);
    const probe: Pick<DirectoryProbe, 'inspect'> = {
      inspect: ({ volume, path }, since = Infinity) => {
        this.looks++;
        const mayHaveChanged = (this.modified.get(volume || path) ?? 0) >= since;
        const file = this.databaseFiles.has(volume) && ({ hasDatabaseFile: true } as const);
        return Promise.resolve({ mayHaveChanged, database: this.databases.get(volume || path) ?? '', ...file });
      },
    };
    const hasVolume = (name: string) => Promise.resolve(!this.removed.has(name));
    const journal = new WriteJournal({
      hasVolume,
      probe,
      onChange: () => {
        this.changes++;
        this.onChange?.();
      },
      clock: this.clock,
      log: silentLog,
    });
    await journal.open(storage);
    return journal;
  }
  async start(journal: WriteJournal, task: Task, state: 'starting' | 'running' = 'running') {
    const recorder = new WriteRecorder(journal, this.clock, task);
    await recorder.beforeStart();
    recorder.observe({ ...task.status, state });
    return { recorder, end: () => recorder.end(task.status) };
  }
  write(name: string): void {
    this.modified.set(name, this.clock.now());
  }
}

/** Returns each directory with the epochs of its last start, change and confirmed write. */
const list = ({ records }: WriteJournal): string[] =>
  records.map(
    (one) =>
      `${one.volume || one.path} ${one.start_epoch} ${one.change_epoch} ${one.epoch}${one.in_use ? ' in use' : ''}`,
  );

function makeFolder(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'journal-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

test('write journal: a record says whether a file has changed, and whether a task was ready', async () => {
  const host = new Host();
  const journal = await host.open();
  const task = taskOn('data', 5);
  const { recorder, end } = await host.start(journal, task, 'starting');
  await host.clock.advance(10_000);
  assert.deepEqual(list(journal), ['data 5 0 0 in use']);
  host.write('data');
  await host.clock.advance(10_000);
  assert.deepEqual(list(journal), ['data 5 5 0 in use']);
  recorder.observe({ ...task.status, state: 'running' });
  await end();
  assert.deepEqual(list(journal), ['data 5 5 5']);

  const { last_write } = journal.records[0]!;
  await host.clock.advance(10_000);
  await (await host.start(journal, taskOn('data', 6))).end();
  assert.deepEqual([list(journal), journal.records[0]?.last_write], [['data 6 5 5'], last_write]);
});

test('write journal: a last write is found when the task ends, or by the daemon after a power loss', async () => {
  for (const isKilled of [false, true]) {
    const host = new Host();
    const journal = await host.open();
    const { recorder, end } = await host.start(journal, taskOn('data', 5));
    await host.clock.advance(3_600_000);
    host.write('data');
    if (isKilled) recorder.halt();
    else await end();
    assert.deepEqual(list(isKilled ? await host.open() : journal), ['data 5 5 5']);
    assert.ok(host.looks < 30, `${host.looks} looks in an hour`);
  }
});

test('write journal: a database is recognized by its files, and the node then stops looking', async () => {
  const host = new Host();
  const journal = await host.open();
  await host.start(journal, taskOn('data', 5));
  await host.clock.advance(5000);
  host.write('data');
  host.databases.set('data', 'PostgreSQL');
  await host.clock.advance(5000);
  const { looks } = host;
  await host.clock.advance(3_600_000);
  assert.deepEqual([journal.records[0]?.database, host.looks], ['PostgreSQL', looks]);
});

test('write journal: a SQLite file stays on record for the next daemon and the next task, but is no server', async () => {
  const host = new Host();
  const first = await host.open();
  host.databaseFiles.add('data');
  await (await host.start(first, taskOn('data', 5))).end();
  await first.close();
  host.databaseFiles.clear();
  const next = await host.open();
  await host.start(next, taskOn('data', 6));
  assert.deepEqual([next.records[0]?.has_database_file, next.records[0]?.database], [true, '']);
});

test('write journal: a SQLite file is found if an installer creates it later, also in an uploaded folder', async () => {
  const host = new Host();
  const journal = await host.open();
  const mounts = [{ type: 'volume' as const, source: 'site', target: '/var/www/html' }];
  const task = taskOn('site', 5, { spec: { container_spec: { mounts, project_mounts: [{ volume: 'site' }] } } });
  const { recorder } = await host.start(journal, task);
  await host.clock.advance(5000);
  recorder.observe({ ...task.status, state: 'running', written_volumes: ['site'] });
  await host.clock.advance(3_600_000);
  host.databaseFiles.add('site');
  await host.clock.advance(limits.write_check_max_ms);
  assert.equal(journal.records[0]?.has_database_file, true);
});

test('write journal: no task starts on a new directory before its record is on disk, and other records are retried', async () => {
  const host = new Host();
  const journal = await host.open();
  const first = await host.start(journal, taskOn('data', 5));
  host.isDiskFull = true;
  host.write('data');
  await first.end();
  await host.start(journal, taskOn('data', 5, { id: 'restart' }));
  await assert.rejects(host.start(journal, taskOn('new', 6)), { code: 'WRITE_RECORD_UNSTORED', message: /no space/ });
  await assert.rejects(host.start(journal, taskOn('new', 6, { id: 'next' })), { code: 'WRITE_RECORD_UNSTORED' });
  host.isDiskFull = false;
  await host.clock.advance(limits.write_records_retry_ms);
  assert.deepEqual(list(await host.open()).sort(), ['data 5 5 5', 'new 6 0 0']);
});

test('write journal: the next daemon refuses a task that was assigned before a switch, until its volume is gone', async () => {
  const host = new Host();
  const first = await host.open();
  await (await host.start(first, taskOn('/srv/db', 1))).end();
  await host.start(first, taskOn('data', 2));
  host.write('data');
  await host.clock.advance(1000);
  await first.close();
  const closedAt = formatRfc3339(host.clock.now());

  const next = await host.open();
  assert.deepEqual([list(next), next.records[0]?.last_write], [['data 2 2 2', '/srv/db 1 0 0'], closedAt]);
  const check = (epoch: number, more: TaskInput) => () =>
    checkNoNewerWrites(taskOn('/srv/db', epoch, more), next.records);
  assert.throws(check(1, {}), { code: 'OLDER_DATA' });
  check(3, {})();
  host.removed.add('data');
  await host.clock.advance(limits.write_records_prune_ms);
  assert.deepEqual(list(next), ['/srv/db 1 0 0']);
});

test('write journal: a directory is in use until its last task ends, and a job is reported once', async () => {
  const host = new Host();
  const journal = await host.open();
  const [one, other] = [
    await host.start(journal, taskOn('data', 1, { id: 'a' })),
    await host.start(journal, taskOn('data', 1)),
  ];
  await other.end();
  assert.deepEqual(list(journal), ['data 1 0 0 in use']);
  await one.end();
  const { changes } = host;
  for (const id of ['c', 'd'])
    await (await host.start(journal, taskOn('out', 1, { id, job_iteration: { index: 1 } }))).end();
  assert.deepEqual([list(journal).sort(), host.changes], [['data 1 0 0', 'out 1 0 0'], changes + 1]);
});

test('write journal: it stays within the limits of a description, and keeps what is in use', async () => {
  const host = new Host();
  const journal = await host.open();
  await host.start(journal, taskOn('kept', 1));
  for (let at = 0; at < 200; at++) await (await host.start(journal, taskOn(`/srv/${'x'.repeat(600)}${at}`, 1))).end();
  assert.equal(list(journal)[0], 'kept 1 0 0 in use');
  assert.ok(journal.records.length < 200 && JSON.stringify(journal.records).length < limits.node_description_bytes_max);
});

test('write journal: that of 2c51e60d4 opens whole, and a running task adds the device to its record', async (t) => {
  const [host, folder] = [new Host(), makeFolder(t)];
  copyFileSync(OLD_JOURNAL, join(folder, 'swarm-writes.json'));
  const journal = await host.open(createJournalFile(folder, folder));
  assert.deepEqual(list(journal), ['data 0 0 2', 'pg 0 0 3', '/srv/db 0 0 1']);
  assert.throws(() => checkNoNewerWrites(taskOn('/srv/db', 1), journal.records), { code: 'OLDER_DATA' });
  const volume_options = { driver_config: { options: { type: 'none', o: 'bind', device: '/srv/pg' } } };
  const mounts = [{ type: 'volume' as const, source: 'pg', target: '/db', volume_options }];
  const task = taskOn('pg', 3, { service_name: 'pg', spec: { container_spec: { mounts } } });
  new WriteRecorder(journal, host.clock, task).observe({ ...task.status, state: 'running' });
  assert.deepEqual(
    [list(journal)[0], journal.records[0]?.device, journal.records.length],
    ['pg 3 3 3 in use', '/srv/pg', 3],
  );
  await journal.close();
});

test("write journal: a damaged file is kept and reported, and the state's folder stands in for the engine's", async (t) => {
  const [host, folder] = [new Host(), makeFolder(t)];
  const [file, path] = [createJournalFile(join(folder, 'missing'), folder), join(folder, 'swarm-writes.json')];
  assert.equal(await file.read(), undefined);
  const first = await host.open(file);
  for (const source of ['/srv/a', '/srv/{b}', '/srv/c']) await (await host.start(first, taskOn(source, 1))).end();
  await first.close();
  const intact = readFileSync(path, 'utf8');
  const damages = [
    [intact.replace('"path":"/srv/a"', '"path":7'), ['/srv/c', '/srv/{b}']],
    [intact.replace('"path":"/srv/a"', '"path\0\0\0'), ['/srv/c', '/srv/{b}']],
    [intact.slice(0, -2), ['/srv/a', '/srv/c', '/srv/{b}']],
    ...['', 'null', '{"records":[null]}'].map((text) => [text, []] as const),
  ] as const;
  const listPaths = ({ records }: WriteJournal): string[] => records.map((record) => record.path).sort();
  for (const [text, saved] of damages) {
    writeFileSync(path, text);
    await (await host.open(file)).close();
    const restarted = await host.open(file);
    const [kept = '', ...others] = readdirSync(folder).filter((name) => name.includes('damaged'));
    assert.deepEqual([listPaths(restarted), readFileSync(join(folder, kept), 'utf8'), others], [saved, text, []]);
    assert.deepEqual(
      restarted.faults.map(({ code, advice }) => [code, advice.endsWith(`rm ${join(folder, kept)}`)]),
      [['journal_damaged', true]],
    );
    rmSync(join(folder, kept));
    const changed = new Promise<void>((resolve) => (host.onChange = resolve));
    await host.clock.advance(30_000);
    await changed;
    assert.deepEqual(restarted.faults, []);
    await restarted.close();
  }
});
