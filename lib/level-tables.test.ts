import assert from 'node:assert/strict';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after, before } from 'node:test';
import { ClassicLevel } from 'classic-level';
import { must } from './assert.js';
import { SeededRandom } from './random.js';
import { findDamagedTable, isTableIntact } from './level-tables.js';

let dir: string;
let path: string;
let table: Buffer;

before(async () => {
  dir = await mkdtemp(join(tmpdir(), 'level-tables-'));
  const db = new ClassicLevel<string, Uint8Array>(dir, { valueEncoding: 'view' });
  const random = new SeededRandom(1);
  // Snappy can compress the keys, so the index is compressed, and so is every other value.
  for (let i = 0; i < 300; i++) {
    const value = Buffer.from(Array.from({ length: 900 }, () => (i % 2 === 0 ? 7 : random.int(256))));
    await db.put(`a key that begins as all others do, and ends with ${String(i).padStart(4, '0')}`, value);
  }
  await db.compactRange('', '~');
  await db.close();
  const names = (await readdir(dir)).filter((name) => name.endsWith('.ldb'));
  path = join(dir, must(names[0], 'a table'));
  table = await readFile(path);
});
after(() => rm(dir, { recursive: true }));

test('level tables: a table written by LevelDB is intact, even if it is compressed', async () => {
  assert.ok(isTableIntact(table));
  assert.equal(await findDamagedTable(dir), undefined);
  assert.equal(await findDamagedTable(join(dir, 'nowhere')), undefined);
});

test('level tables: the unfinished table of an interrupted compaction is no damage', async () => {
  const unfinished = join(dir, '000099.ldb');
  await writeFile(unfinished, table.subarray(0, 4096));
  assert.equal(await findDamagedTable(dir), undefined);
  await rm(unfinished);
});

test('level tables: a changed bit is found at any position', () => {
  for (let at = 0; at < table.length; at += 997) {
    const copy = Buffer.from(table);
    copy.writeUInt8(copy.readUInt8(at) ^ 0x10, at);
    assert.ok(!isTableIntact(copy), `at byte ${at} of ${table.length}`);
  }
});

test('level tables: a table that was cut, emptied or overwritten with zeros is reported as damaged', async () => {
  for (const length of [0, 8, 47, 4096, table.length - 1])
    assert.ok(!isTableIntact(table.subarray(0, length)), `${length}`);
  assert.ok(!isTableIntact(Buffer.concat([Buffer.alloc(4096), table.subarray(4096)])));
  await writeFile(path, table.subarray(0, 4096));
  assert.match((await findDamagedTable(dir)) ?? '', /^the file \d+\.ldb is damaged$/);
});
