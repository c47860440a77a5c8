import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdir, mkdtemp, readdir, readFile, rm, stat, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { Level } from 'level';
import { must } from '../lib/assert.js';
import { isDiskFull } from '../lib/disk.js';
import { hasCode, type ErrorCode } from '../lib/errors.js';
import { fillDisk } from '../lib/testing/full-disk.js';
import { encodeHardState, encodeRun, toEntryKey } from './storage-codec.js';
import { LevelStorage } from './storage-level.js';
import { storageSuite } from './storage.suite.js';
import { testCipher } from './testing/cipher.js';

const dirs: string[] = [];
async function newDir(): Promise<string> {
  const dir = await mkdtemp(join(tmpdir(), 'raft-storage-'));
  dirs.push(dir);
  return dir;
}
after(() => Promise.all(dirs.map((dir) => rm(dir, { recursive: true }))));

storageSuite('level', async () => {
  const dir = await newDir();
  return () => new LevelStorage(dir, { cipher: testCipher() });
});

storageSuite('level with snapshots in parts', async () => {
  const dir = await newDir();
  return () => new LevelStorage(dir, { cipher: testCipher(), partBytes: 1_000_000 });
});

const entry = (index: number, term: number) => ({
  index,
  term,
  kind: 'command' as const,
  data: Buffer.from(`entry ${index}`),
});

/** Returns a directory with a snapshot at 1 and entries 2 to 6, of which 4 are committed. */
async function written(): Promise<string> {
  const dir = await newDir();
  const storage = new LevelStorage(dir, { cipher: testCipher() });
  await storage.load();
  const snapshot = { index: 1, term: 1, members: ['a'], data: [Buffer.from('empty')] };
  const entries = [2, 3, 4, 5, 6].map((index) => entry(index, 2));
  const hardState = { term: 2, vote: 'a', commit: 4 };
  await storage.save({ hardState, snapshot, entries: [] });
  for (const each of entries) await storage.save({ hardState, entries: [each] }); // one record for each
  await storage.close();
  return dir;
}

/** Returns the only write-ahead log of LevelDB in the directory. */
async function onlyLog(dir: string): Promise<string> {
  const [log, ...others] = (await readdir(dir)).filter((name) => name.endsWith('.log'));
  assert.deepEqual(others, []);
  return join(dir, must(log, 'a log'));
}

async function refuses(dir: string, code: ErrorCode, message: RegExp): Promise<void> {
  const storage = new LevelStorage(dir, { cipher: testCipher() });
  await assert.rejects(storage.load(), (error: Error) => {
    assert.ok(hasCode(error, code), String(error));
    assert.match(error.message, message);
    assert.ok(error.message.includes(dir), 'the message says where');
    return true;
  });
  await storage.close();
}

type Db = Level<string, Uint8Array>;
const sealedAt = (place: string, value: Uint8Array): Uint8Array => testCipher().seal(place, value);
const flipped = (value: Uint8Array | undefined, at: number): Uint8Array => {
  const copy = Buffer.from(value ?? []);
  copy[at] = (copy[at] ?? 0) ^ 1;
  return copy;
};

const damages: { what: string; code?: ErrorCode; message: RegExp; damage: (db: Db) => Promise<void> }[] = [
  {
    what: 'an entry is missing',
    message: /entry 4 is missing: 3 is followed by 5/,
    damage: (db) => db.del(toEntryKey(4)),
  },
  { what: 'the first entry is missing', message: /entry 2 is missing/, damage: (db) => db.del(toEntryKey(2)) },
  {
    what: 'the end of what was committed is missing',
    message: /ends at 3, but 4 was committed/,
    damage: (db) => db.batch([4, 5, 6].map((index) => ({ type: 'del', key: toEntryKey(index) }))),
  },
  {
    what: 'a bit of an entry has flipped',
    message: /entry\/0000000000000005 is not what was sealed for it with key 00000007/,
    damage: async (db) => db.put(toEntryKey(5), flipped(await db.get(toEntryKey(5)), 27)),
  },
  {
    what: 'an entry was cut',
    message: /entry\/0000000000000006 has 3 bytes/,
    damage: (db) => db.put(toEntryKey(6), Buffer.alloc(3)),
  },
  {
    what: 'terms go back',
    message: /entry 6 has term 1 after one of term 2/,
    damage: (db) => db.put(toEntryKey(6), sealedAt(toEntryKey(6), encodeRun([entry(6, 1)]))),
  },
  {
    what: 'two records hold the same entry',
    message: /entry 6 is missing: 5 is followed by 5/,
    damage: (db) => db.put(toEntryKey(4), sealedAt(toEntryKey(4), encodeRun([entry(4, 2), entry(5, 2)]))),
  },
  {
    what: 'the hard state is older than the log',
    message: /term 1 is behind the log's 2/,
    damage: (db) => db.put('hard-state', sealedAt('hard-state', encodeHardState({ term: 1, vote: '', commit: 2 }))),
  },
  { what: 'the hard state is missing', message: /the hard state is missing/, damage: (db) => db.del('hard-state') },
  { what: 'the snapshot is missing', message: /the snapshot is missing/, damage: (db) => db.del('snapshot') },
  {
    what: 'a bit of the snapshot has flipped',
    message: /snapshot is not what was sealed/,
    damage: async (db) => db.put('snapshot', flipped(await db.get('snapshot'), 20)),
  },
  {
    what: 'two entries were swapped',
    message: /entry\/0000000000000003 is not what was sealed for it/,
    damage: async (db) => {
      const [three, five] = await db.getMany([toEntryKey(3), toEntryKey(5)]);
      await db.batch([
        { type: 'put', key: toEntryKey(3), value: must(five, 'entry 5') },
        { type: 'put', key: toEntryKey(5), value: must(three, 'entry 3') },
      ]);
    },
  },
  { what: 'the format is missing', message: /but no format/, damage: (db) => db.del('format') },
  {
    what: 'the format is of another version',
    code: 'RAFT_STORAGE_FORMAT',
    message: /has format 5, but this version reads 4/,
    damage: (db) => db.put('format', Buffer.from('5')),
  },
];
for (const { what, code = 'RAFT_STORAGE_CORRUPT', message, damage } of damages) {
  test(`raft storage: level: refuses to start when ${what}`, async () => {
    const dir = await written();
    const db = new Level<string, Uint8Array>(dir, { valueEncoding: 'view' });
    await damage(db);
    await db.close();
    await refuses(dir, code, message);
  });
}

test('raft storage: level: refuses to start when CURRENT is missing, instead of starting empty', async () => {
  const dir = await written();
  await rm(join(dir, 'CURRENT'));
  await refuses(dir, 'RAFT_STORAGE_CORRUPT', /CURRENT is missing/);
});

test('raft storage: level: after a crash during the creation of the database, before CURRENT exists, the log is empty', async () => {
  const dir = await newDir();
  for (const name of ['LOCK', 'LOG', 'MANIFEST-000001']) await writeFile(join(dir, name), '');
  const storage = new LevelStorage(dir, { cipher: testCipher() });
  assert.equal(await storage.load(), undefined);
  await storage.close();
});

for (const [what, current] of Object.entries({
  'is no name of a manifest': 'MANIFESU-000002\n',
  'names a manifest that is not there': 'MANIFEST-000099\n',
  'is empty': '',
})) {
  test(`raft storage: level: refuses to start when CURRENT ${what}`, async () => {
    const dir = await written();
    await writeFile(join(dir, 'CURRENT'), current);
    await refuses(dir, 'RAFT_STORAGE_CORRUPT', /CURRENT names no manifest/);
  });
}

test('raft storage: level: an error of the operating system is reported with its reason, and not as damage', async () => {
  const dir = await written();
  for (const name of await readdir(dir)) if (name === 'LOCK') await rm(join(dir, name));
  // Nobody, not even root, can open a directory for writing; this stands for a read-only disk.
  await mkdir(join(dir, 'LOCK'));
  await refuses(dir, 'RAFT_STORAGE_UNUSABLE', /cannot be opened: .*LOCK: Is a directory/);
});

test('raft storage: level: refuses to start when the manifest is damaged', async () => {
  const dir = await written();
  for (const name of await readdir(dir)) if (name.startsWith('MANIFEST')) await truncate(join(dir, name), 3);
  await refuses(dir, 'RAFT_STORAGE_CORRUPT', /Corruption/);
});

for (const [what, damaged] of [
  ['zeros at its beginning', (table: Buffer) => Buffer.concat([Buffer.alloc(512), table.subarray(512)])],
  ['half of it', (table: Buffer) => table.subarray(0, table.length / 2)],
] as const)
  test(`raft storage: level: refuses to start with ${what} in a table, although LevelDB would read it`, async () => {
    const dir = await written();
    const storage = new LevelStorage(dir, { cipher: testCipher() });
    await storage.load(); // moves the content of the write-ahead log into a table
    await storage.close();
    const name = must(
      (await readdir(dir)).find((each) => each.endsWith('.ldb')),
      'a table',
    );
    await writeFile(join(dir, name), damaged(await readFile(join(dir, name))));
    await refuses(dir, 'RAFT_STORAGE_CORRUPT', new RegExp(`the file ${name} is damaged`));
  });

test('raft storage: level: a second process is refused', async () => {
  const dir = await written();
  const first = new LevelStorage(dir, { cipher: testCipher() });
  await first.load();
  await refuses(dir, 'RAFT_STORAGE_IN_USE', /another process uses/);
  await first.close();
});

test('raft storage: level: refuses every start if a write between others is damaged', async () => {
  const dir = await written();
  const storage = new LevelStorage(dir, { cipher: testCipher() });
  await storage.load();
  for (const index of [7, 8, 9]) {
    await storage.save({ hardState: { term: 2, vote: 'a', commit: index - 1 }, entries: [entry(index, 2)] });
  }
  await storage.close();
  const log = await onlyLog(dir);
  const bytes = await readFile(log);
  await writeFile(log, flipped(bytes, bytes.indexOf(toEntryKey(8)) + 40));
  for (let start = 0; start < 2; start++) await refuses(dir, 'RAFT_STORAGE_CORRUPT', /\.log is damaged at byte \d+$/);
});

for (const cut of [1, 20, 60]) {
  test(`raft storage: level: a write without its last ${cut} bytes is ignored completely`, async () => {
    const dir = await written();
    const storage = new LevelStorage(dir, { cipher: testCipher() });
    await storage.load();
    await storage.save({ hardState: { term: 2, vote: 'a', commit: 6 }, entries: [entry(7, 2), entry(8, 2)] });
    await storage.close();
    const log = await onlyLog(dir);
    await truncate(log, (await stat(log)).size - cut);
    const again = new LevelStorage(dir, { cipher: testCipher() });
    const stored = await again.load();
    await again.close();
    assert.deepEqual([stored?.entries.at(-1)?.index, stored?.hardState.commit], [6, 4]);
  });
}

test('raft storage: level: a write to a full disk is rejected with that reason', async (t) => {
  const storage = new LevelStorage(await written(), { cipher: testCipher() });
  await storage.load();
  const full = new Error('IO error: 000005.log: No space left on device');
  t.mock.method(Level.prototype, 'batch', () => Promise.reject(full));
  const write = storage.save({ hardState: { term: 2, vote: 'a', commit: 6 }, entries: [entry(7, 2)] });
  await assert.rejects(write, (error: Error) => hasCode(error, 'RAFT_DISK_FULL') && isDiskFull(error));
  await storage.close();
});

test('raft storage: level: after a write to a full disk, nothing more is written, even if there is space again', async (t) => {
  const dir = await written();
  const storage = new LevelStorage(dir, { cipher: testCipher() });
  await storage.load();
  const hardState = { term: 2, vote: 'a', commit: 6 };
  const large = { ...entry(7, 2), data: randomBytes(200_000) };
  const makeRoom = fillDisk(100_000);
  t.after(makeRoom);
  await assert.rejects(storage.save({ hardState, entries: [large] }), /File too large/);
  makeRoom();
  await assert.rejects(storage.save({ hardState, entries: [entry(7, 2)] }), /File too large/);
  await storage.close();
  const again = new LevelStorage(dir, { cipher: testCipher() });
  const stored = await again.load();
  await again.close();
  assert.equal(stored?.entries.at(-1)?.index, 6);
});

test('raft storage: a large snapshot has parts, which replace those before only once all are written', async () => {
  const dir = await written();
  const snapshot = (index: number, bytes: number) => ({
    index,
    term: 2,
    members: ['a'],
    data: [Buffer.alloc(bytes, index)],
  });
  const inStorage = async <T>(use: (storage: LevelStorage) => Promise<T>, cipher = testCipher()) => {
    const storage = new LevelStorage(dir, { cipher, partBytes: 1_000 });
    const stored = must(await storage.load(), 'a log');
    await use(storage).finally(() => storage.close());
    return Buffer.concat(stored.snapshot.data);
  };
  const loaded = () => inStorage(() => Promise.resolve());
  const onDisk = async (removed?: string) => {
    const db = new Level(dir);
    if (removed) await db.del(removed);
    const found = [await db.get('format'), ...(await db.keys().all()).filter((key) => key.startsWith('part/'))];
    await db.close();
    return found.join(' ');
  };
  await inStorage((storage) => storage.compact(snapshot(2, 2_500)));
  assert.equal(await onDisk(), '4 part/1/0 part/1/1 part/1/2');

  const failing = testCipher();
  const sealPieces = failing.sealPieces.bind(failing);
  failing.sealPieces = (place, plain) => (place === 'snapshot' ? assert.fail('a crash') : sealPieces(place, plain));
  await assert.rejects(
    inStorage((storage) => storage.compact(snapshot(3, 3_500)), failing),
    /a crash/,
  );
  assert.deepEqual(await loaded(), Buffer.alloc(2_500, 2));

  await inStorage((storage) => storage.compact(snapshot(3, 1_500)));
  assert.equal(await onDisk(), '4 part/2/0 part/2/1');
  assert.deepEqual(await inStorage((storage) => storage.compact(snapshot(4, 10))), Buffer.alloc(1_500, 3));
  assert.equal(await onDisk(), '3');

  await inStorage((storage) => storage.compact(snapshot(4, 1_500)));
  await onDisk('part/1/1');
  await refuses(dir, 'RAFT_STORAGE_CORRUPT', /part\/1\/1 of the snapshot is missing/);
});
