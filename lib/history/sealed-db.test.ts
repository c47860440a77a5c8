import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { Level } from 'level';
import { testCipher } from '../../raft/testing/cipher.js';
import { SimClock } from '../clock.js';
import { limits } from '../limits.js';
import { silentLog } from '../log.js';
import { SealedDb } from './sealed-db.js';

const UNAVAILABLE = { code: 'HISTORY_UNAVAILABLE' };
const SECRET = Buffer.from('PASSWORD=correct horse');

async function setUp(t: TestContext) {
  const folder = await mkdtemp(join(tmpdir(), 'swarm-history-'));
  const world = { dir: join(folder, 'db'), cipher: testCipher(), clock: new SimClock(), losses: 0 };
  const opened: SealedDb[] = [];
  t.after(async () => {
    for (const db of opened) await db.close();
    await rm(folder, { recursive: true });
  });
  const open = (): SealedDb => {
    const db = new SealedDb({ ...world, log: silentLog, onLost: () => world.losses++, freeBytes: () => 1e9 });
    opened.push(db);
    return db;
  };
  const files = async (): Promise<Buffer> =>
    Buffer.concat(await Promise.all((await readdir(world.dir)).map((name) => readFile(join(world.dir, name)))));
  const failNextWrite = (): void => {
    const fail = () => Promise.reject(new Error('IO error: 000003.log: No space left on device'));
    t.mock.method(Level.prototype, 'batch', fail, { times: 1 });
  };
  return { world, open, files, failNextWrite };
}

test('sealed database: values are not readable on the disk, and outlast a change of keys', async (t) => {
  const { world, open, files } = await setUp(t);
  // The fixed id begins with zeros, as which LevelDB's keys end. It would seem to occur before one new id in 256.
  await world.cipher.rotateKey();
  const db = open();
  const keys = Array.from({ length: 150 }, (_, i) => `key${i}`);
  await db.write(keys.map((key) => [key, SECRET]));
  assert.ok(!(await files()).includes(SECRET));
  const sealedWithOld = Buffer.from(world.cipher.keyId, 'hex');
  const count = async (): Promise<number> =>
    (await files()).toString('latin1').split(sealedWithOld.toString('latin1')).length - 1;
  assert.ok((await count()) >= keys.length);

  await world.cipher.rotateKey();
  await world.cipher.removeKeys(world.cipher.previousKeyIds);
  assert.ok((await count()) < 5, 'only by chance');
  await db.close();
  assert.equal((await open().read({ limit: 1000 })).filter(([, value]) => SECRET.equals(value)).length, keys.length);
  assert.equal(world.losses, 0);
});

test('sealed database: a damaged one is set aside, and calls from before the loss do not reach the new one', async (t) => {
  const { world, open } = await setUp(t);
  const first = open();
  await first.write([['a', SECRET]]);
  await first.close();
  await writeFile(join(world.dir, 'CURRENT'), 'nonsense');

  const db = open();
  await Promise.all([assert.rejects(db.get('a'), UNAVAILABLE), assert.rejects(db.write([['b', SECRET]]), UNAVAILABLE)]);
  assert.equal(world.losses, 1);
  assert.ok(existsSync(`${world.dir}.damaged`));
  assert.deepEqual(await db.read({ limit: 10 }), []);

  await world.cipher.rotateKey();
  await world.cipher.removeKeys(world.cipher.previousKeyIds);
  assert.ok(!existsSync(`${world.dir}.damaged`), 'the old key has sealed it');
});

test('sealed database: on a full disk, a small one waits and a large one gives up its room', async (t) => {
  const { world, open, failNextWrite } = await setUp(t);
  const db = open();
  await db.write([['a', SECRET]]);
  failNextWrite();
  await assert.rejects(db.write([['b', SECRET]]), /No space left/);
  await assert.rejects(db.get('a'), UNAVAILABLE);
  await world.clock.advance(10_000);
  assert.deepEqual(await db.get('a'), SECRET);

  await db.write([['large', randomBytes(2 * limits.history_kept_bytes)]]);
  failNextWrite();
  await assert.rejects(db.write([['b', SECRET]]), UNAVAILABLE);
  assert.deepEqual([world.losses, existsSync(world.dir)], [1, false]);
});

test('sealed database: one that cannot be sealed again is deleted, and the change of keys succeeds', async (t) => {
  const { world, open, failNextWrite } = await setUp(t);
  await open().write([['a', SECRET]]);
  await world.cipher.rotateKey();
  failNextWrite();
  await world.cipher.removeKeys(world.cipher.previousKeyIds);
  assert.deepEqual([world.cipher.previousKeyIds, world.losses, existsSync(world.dir)], [[], 1, false]);
});
