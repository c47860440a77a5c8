import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { formatRfc3339, SimClock } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { silentLog } from '../../lib/log.js';
import type { TaskInput } from '../../proto/gen/swarm/v1/Task.js';
import { makeTask } from '../../proto/objects.js';
import { createJournalFile } from './journal-file.js';
import { checkNoNewerWrites } from './start-guard.js';
import { WriteJournal } from './write-journal.js';

const taskOn = (source: string, data_epoch: number, more: TaskInput = {}) =>
  makeTask({
    id: `${source}-${data_epoch}`,
    service_name: 'db',
    data_epoch,
    spec: { container_spec: { mounts: [{ type: source.startsWith('/') ? 'bind' : 'volume', source, target: '/db' }] } },
    ...more,
  });

function setUp(t: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), 'journal-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const host = { folder, clock: new SimClock(), removed: new Set<string>(), changes: 0 };
  const open = async (engineFolder = folder) => {
    const hasVolume = (name: string) => Promise.resolve(!host.removed.has(name));
    const journal = new WriteJournal({ hasVolume, onChange: () => host.changes++, clock: host.clock, log: silentLog });
    await journal.open(createJournalFile(engineFolder, folder));
    return journal;
  };
  return { host, open };
}
const note = (journal: WriteJournal, task: ReturnType<typeof taskOn>, ...states: boolean[]): void =>
  states.forEach((isRunning) => journal.recordTask(task, task.status, isRunning));
const list = ({ records }: WriteJournal): string[] => records.map((one) => `${one.volume || one.path} ${one.in_use}`);

test('write journal: the next daemon refuses a task that was assigned before a switch, until its volume is gone', async (t) => {
  const { host, open } = setUp(t);
  const first = await open();
  note(first, taskOn('/srv/db', 1), true, false);
  await host.clock.advance(1000);
  note(first, taskOn('data', 2), true);
  assert.deepEqual(list(first), ['data true', '/srv/db false']);
  await host.clock.advance(1000);
  await first.close();
  const closedAt = formatRfc3339(host.clock.now());
  await host.clock.advance(1000);

  const next = await open();
  assert.deepEqual([list(next), next.records[0]?.last_write], [['data false', '/srv/db false'], closedAt]);
  assert.throws(() => checkNoNewerWrites(taskOn('/srv/db', 1), next.records), { code: 'OLDER_DATA' });
  checkNoNewerWrites(taskOn('/srv/db', 3), next.records);
  host.removed.add('data');
  await host.clock.advance(limits.write_records_prune_ms);
  assert.deepEqual(list(next), ['/srv/db false']);
  await next.close();
});

test('write journal: a directory is in use until its last task ends, and a job is reported once', async (t) => {
  const { host, open } = setUp(t);
  const journal = await open();
  const [one, other] = [taskOn('data', 1, { id: 'a' }), taskOn('data', 1, { id: 'b' })];
  note(journal, one, true, true);
  note(journal, other, true, false);
  assert.deepEqual([list(journal), host.changes], [['data true'], 3]);
  note(journal, one, false);
  for (const id of ['c', 'd']) note(journal, taskOn('out', 1, { id, job_iteration: { index: 1 } }), true, false);
  assert.deepEqual([list(journal).sort(), host.changes], [['data false', 'out false'], 5]);
  await journal.close();
});

test('write journal: it stays within the limits of a description, and keeps what is in use', async (t) => {
  const journal = await setUp(t).open();
  note(journal, taskOn('kept', 1), true);
  for (let at = 0; at < 200; at++) note(journal, taskOn(`/srv/${'x'.repeat(600)}${at}`, 1), true, false);
  assert.equal(list(journal)[0], 'kept true');
  assert.ok(journal.records.length < 200 && JSON.stringify(journal.records).length < limits.node_description_bytes_max);
  await journal.close();
});

test("write journal: a damaged file is replaced, and the state's folder stands in for the engine's", async (t) => {
  const { host, open } = setUp(t);
  for (const text of ['', '{"records', 'null', '{"records":[{"service":"db","epoch":-1}]}']) {
    writeFileSync(join(host.folder, 'swarm-writes.json'), text);
    const journal = await open(join(host.folder, 'missing'));
    assert.deepEqual(journal.records, []);
    note(journal, taskOn('/srv/db', 1), true);
    await journal.close();
    assert.deepEqual([list(await open()), readdirSync(host.folder)], [['/srv/db false'], ['swarm-writes.json']]);
  }
});

test('write journal: a new node has no file yet, which is no error', async (t) => {
  const { folder } = setUp(t).host;
  assert.equal(await createJournalFile(folder, folder).read(), undefined);
});
