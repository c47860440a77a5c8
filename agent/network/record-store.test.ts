import assert from 'node:assert/strict';
import { mkdtemp, readdir, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { silentLog } from '../../lib/log.js';
import { createDiskDatabase, type DatabaseFactory } from '../database.js';
import { NetworkRecordStore } from './record-store.js';
import { createDirtyRecords, NetworkRecordIndex } from './records.js';
import { changesOf, networkRecord } from '../testing/network.js';

for (const part of ['MANIFEST', '.ldb'])
  test(`record store: replaces a record that a power failure has damaged (${part}), since managers send everything again`, async (t) => {
    const stateDir = await mkdtemp(join(tmpdir(), 'record-store-'));
    t.after(() => rm(stateDir, { recursive: true }));
    const errors: unknown[] = [];
    const log = { ...silentLog, error: (about: unknown) => void errors.push(about) };
    /** Opens the record and writes a network. Returns the networks that it contained before. */
    const put = async (id: string): Promise<string[]> => {
      const records = new NetworkRecordIndex();
      const store = new NetworkRecordStore({ stateDir, nodeId: 'n1', records, log });
      const found = await store.open();
      const dirty = createDirtyRecords();
      records.apply(changesOf({ update_networks: [networkRecord(id, 1)] }), 'increment', dirty);
      store.write(dirty.recordIds);
      await store.close();
      return found.update_networks.map((network) => network.id);
    };
    await put('a');
    assert.deepEqual(await put('b'), ['a']); // opening moved the earlier log into a table
    const folder = join(stateDir, 'networks');
    const damaged = (await readdir(folder)).filter((name) => name.includes(part));
    assert.ok(damaged.length > 0);
    for (const name of damaged)
      await writeFile(join(folder, name), Buffer.alloc((await stat(join(folder, name))).size));
    assert.deepEqual(errors, []);
    assert.deepEqual([await put('c'), errors.length], [[], 1]);
    assert.deepEqual(await put('d'), ['c']);
  });

test('record store: writes at the end what did not fit on the disk before', async (t) => {
  const stateDir = await mkdtemp(join(tmpdir(), 'record-store-'));
  t.after(() => rm(stateDir, { recursive: true }));
  const disk = { isFull: false };
  const databases: DatabaseFactory = (path) => {
    const db = createDiskDatabase(path);
    const batch = db.batch.bind(db);
    db.batch = (operations) => (disk.isFull ? Promise.reject(new Error('no space left')) : batch(operations));
    return db;
  };
  const records = new NetworkRecordIndex();
  let onError = (): void => undefined;
  const open = () =>
    new NetworkRecordStore({
      stateDir,
      nodeId: 'n1',
      records,
      log: { ...silentLog, error: () => onError() },
      databases,
    });
  const store = open();
  await store.open();
  const dirty = createDirtyRecords();
  records.apply(changesOf({ update_networks: [networkRecord('a', 1)] }), 'full', dirty);
  disk.isFull = true;
  const failed = new Promise<void>((resolve) => (onError = resolve));
  store.write(dirty.recordIds);
  await failed;
  disk.isFull = false;
  await store.close();
  const next = open();
  assert.deepEqual(
    (await next.open()).update_networks.map(({ id }) => id),
    ['a'],
  );
  await next.close();
});

test('record store: removes the records through its database, which may be elsewhere than its path', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'record-store-'));
  t.after(() => rm(folder, { recursive: true }));
  const store = new NetworkRecordStore({
    stateDir: join(folder, 'unused'),
    nodeId: 'n1',
    records: new NetworkRecordIndex(),
    log: silentLog,
    databases: () => createDiskDatabase(join(folder, 'records')),
  });
  await store.open();
  await store.close();
  assert.deepEqual(await readdir(folder), ['records']);
  await store.remove();
  assert.deepEqual(await readdir(folder), []);
});

test('record store: reports no error when a node that leaves gives up its ports', async (t) => {
  const stateDir = await mkdtemp(join(tmpdir(), 'record-store-'));
  t.after(() => rm(stateDir, { recursive: true }));
  const errors: unknown[] = [];
  const log = { ...silentLog, error: (about: unknown) => void errors.push(about) };
  const store = new NetworkRecordStore({ stateDir, nodeId: 'n1', records: new NetworkRecordIndex(), log });
  await store.open();
  store.settledPorts = new Set(['tcp/80']);
  await store.close();
  store.settledPorts = new Set();
  await store.close();
  assert.deepEqual(errors, []);
});
