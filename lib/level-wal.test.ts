import assert from 'node:assert/strict';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { before } from 'node:test';
import { Level } from 'level';
import { must } from './assert.js';
import { findLogDamage } from './level-wal.js';

/** LevelDB's log of three small writes, one over two blocks, and three more small ones. */
let log: Buffer;

before(async () => {
  const dir = await mkdtemp(join(tmpdir(), 'raft-wal-'));
  const db = new Level(dir);
  for (const [key, size] of [10, 10, 10, 50_000, 10, 10, 10].entries()) {
    await db.put(`key ${key}`, String(key).repeat(size), { sync: true });
  }
  await db.close();
  const name = must(
    (await readdir(dir)).find((file) => file.endsWith('.log')),
    'the log',
  );
  log = await readFile(join(dir, name));
  await rm(dir, { recursive: true });
});

function flip(at: number): Buffer {
  const copy = Buffer.from(log);
  copy.writeUInt8(copy.readUInt8(at) ^ 0x10, at);
  return copy;
}
const valueOf = (key: number): number => log.indexOf(String(key).repeat(10));

test('level-wal: an intact log has no damage', async () => {
  assert.equal(await findLogDamage(log), undefined);
  assert.equal(await findLogDamage(Buffer.alloc(0)), undefined);
});

test('level-wal: a log that is cut at any place counts as interrupted, not as damaged', async () => {
  for (let end = 0; end < log.length; end += end < 200 || end > log.length - 200 ? 1 : 997) {
    assert.equal(await findLogDamage(log.subarray(0, end)), undefined, `cut at ${end}`);
  }
});

test('level-wal: damage in any write except the last is found', async () => {
  for (const key of [0, 1, 2, 3, 4, 5]) {
    const damage = await findLogDamage(flip(valueOf(key)));
    assert.ok(damage !== undefined && damage < valueOf(key), `write ${key}`);
  }
  assert.equal(await findLogDamage(flip(valueOf(6))), undefined, 'the last may have been torn');
});

test('level-wal: damage to a header is found, although the position of the next write is lost with it', async () => {
  for (const key of [0, 1, 4, 5]) {
    const lost = Buffer.from(log);
    lost.fill(0xff, valueOf(key) - 27, valueOf(key) + 5);
    const damage = await findLogDamage(lost);
    assert.ok(damage !== undefined && damage < valueOf(key), `write ${key}`);
  }
  const torn = Buffer.from(log);
  torn.fill(0xff, valueOf(6) - 27);
  assert.equal(await findLogDamage(torn), undefined, 'the last may have been torn');
});

test('level-wal: damage in the second half of a write over two blocks is found', async () => {
  assert.equal(await findLogDamage(flip(40_000)), 32 * 1024);
});

test('level-wal: a last write with only its second block on the disk counts as interrupted', async () => {
  const torn = Buffer.from(log.subarray(0, valueOf(4) - 60));
  torn.fill(0, valueOf(3) - 60, 32 * 1024);
  assert.equal(await findLogDamage(torn), undefined);
});

test('level-wal: a lost block between others is found', async () => {
  const lost = Buffer.from(log);
  lost.fill(0, 0, 32 * 1024);
  assert.equal(await findLogDamage(lost), 0);
});
