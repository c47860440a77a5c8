/** The holder's side of restic's protocol, with real files. node/repository-relay.test.ts has real restic. */
import assert from 'node:assert/strict';
import { createHash, randomBytes, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { request, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { duplexPair } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import test, { type TestContext } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { HOUR, SimClock } from '../../lib/clock.js';
import type { EvictableRepository, RepositoryAccess } from '../../model/volume/calls/holder.js';
import type { NodeCallContext } from '../server/calls.js';
import { TestHolder } from './testing/holder.js';

const KIB = 1024;
/** Its budget is 2000 KiB, of which backups may take 1800. */
const DISK = 10_000 * KIB;
const hash = (content: Buffer): string => createHash('sha256').update(content).digest('hex');
const context = {} as NodeCallContext;
const ONLY_B = { id: 'b', bytes: 4 * KIB, isNegligible: true };
const measure = ({ service }: TestHolder, evictable: EvictableRepository[] = []) =>
  service.calls['holder-measure']({ evictable }, context);

async function open({ service }: TestHolder, id: string, access: RepositoryAccess = 'store') {
  const [grantId, ending, ready] = [randomUUID(), new AbortController(), Promise.withResolvers<void>()];
  const download = () => Promise.resolve(ready.resolve());
  const call = service.calls['holder-open']({ id, grantId, access }, { ...context, signal: ending.signal, download });
  await Promise.race([ready.promise, call]);
  const start = (method: string, path: string, headers: Record<string, string | number> = {}) => {
    const [near, far] = duplexPair();
    far.on('close', () => near.destroy());
    service.serve(grantId, far);
    return request({ method, path, headers: { Connection: 'keep-alive', ...headers }, createConnection: () => near });
  };
  const send = async (method: string, path: string, body?: Buffer, headers?: Record<string, string>) => {
    const [response] = (await once(start(method, path, headers).end(body), 'response')) as [IncomingMessage];
    return { status: response.statusCode, reason: response.statusMessage, body: await buffer(response) };
  };
  const save = (type: string, content: Buffer) => send('POST', `/${type}/${hash(content)}`, content);
  const list = async (type: string): Promise<unknown> => JSON.parse((await send('GET', `/${type}/`)).body.toString());
  return { start, send, save, list, end: () => (ending.abort(), call) };
}

async function create(holder: TestHolder, id: string) {
  const session = await open(holder, id);
  await session.send('POST', '/?create=true');
  assert.equal((await session.send('POST', '/config', Buffer.from(id))).status, 200);
  return session;
}

test('holder: a file is listed, read whole and in ranges, and deleted', async (t) => {
  const { send, save, list } = await create(new TestHolder(t, DISK), 'a');
  const content = Buffer.from('0123456789');
  const path = `/data/${hash(content)}`;
  await save('data', content);
  assert.deepEqual(await list('data'), [{ name: hash(content), size: 10 }]);
  const ranges = {
    'bytes=2-4': '206 234',
    'bytes=8-': '206 89',
    'bytes=8-99': '206 89',
    'bytes=10-': '416 ',
    x: '416 ',
  };
  for (const [Range, expected] of Object.entries(ranges)) {
    const { status, body } = await send('GET', path, undefined, { Range });
    assert.equal(`${status} ${body.toString()}`, expected);
  }
  assert.deepEqual((await send('GET', path)).body, content);
  assert.equal((await send('POST', '/config', content)).status, 403);
  assert.equal((await send('DELETE', path)).status, 200);
  assert.deepEqual([(await send('HEAD', path)).status, await list('data')], [404, []]);
});

test('holder: no path and no id leads out of the repository, and a reader changes nothing', async (t) => {
  const holder = new TestHolder(t, DISK);
  const [, own] = [await create(holder, 'other'), await create(holder, 'own')];
  const before = holder.listFiles();
  const paths = ['/../other/config', '/other/config', '/data/../../other/config', '/data/..%2f..%2fother%2fconfig'];
  for (const path of [...paths, '//other/config', '/config/../../other/config', '/../', '/', '/.uploads/', '/data/..'])
    for (const method of ['GET', 'POST', 'DELETE']) assert.equal((await own.send(method, path)).status, 404, path);
  for (const id of ['../other', '', '.', '.uploads', 'other/data']) {
    await assert.rejects(open(holder, id), { code: 'INVALID_FIELD' });
    await assert.rejects(holder.service.calls['holder-remove']({ id }, context), { code: 'INVALID_FIELD' });
  }
  const reader = await open(holder, 'own', 'read');
  assert.equal((await reader.send('GET', '/config')).body.toString(), 'own');
  assert.equal((await reader.send('DELETE', '/config')).status, 403);
  assert.equal((await reader.save('data', Buffer.from('x'))).status, 403);
  assert.deepEqual(holder.listFiles(), before);
});

test('holder: a damaged or unfinished upload is never visible, and leaves nothing', async (t) => {
  const holder = new TestHolder(t, DISK);
  const { start, send, list, end } = await create(holder, 'a');
  const [before, content] = [holder.listFiles(), randomBytes(100 * KIB)];
  assert.equal((await send('POST', `/data/${hash(content)}`, content.subarray(1))).status, 400);
  const upload = start('POST', `/data/${hash(content)}`, { 'Content-Length': content.length });
  upload.on('error', () => undefined).write(content.subarray(1));
  while (holder.listFiles().length === before.length) await nextTurn();
  assert.deepEqual(await list('data'), []);
  await end();
  assert.deepEqual(holder.listFiles(), before);
  await assert.rejects(send('GET', '/config'));
});

test('holder: what a power cut leaves is removed, and the sizes are those on the disk', async (t) => {
  const holder = new TestHolder(t, DISK);
  await (await create(holder, 'a')).save('data', randomBytes(100 * KIB));
  writeFileSync(join(holder.folder, '.uploads/1'), 'half');
  mkdirSync(join(holder.folder, 'b/keys'), { recursive: true });
  writeFileSync(join(holder.folder, 'b/keys', hash(Buffer.of())), 'the key of an interrupted init');
  holder.restart();
  assert.deepEqual(await (await create(holder, 'b')).list('keys'), []);
  assert.equal(
    (await measure(holder)).repositories.reduce((sum, { bytes }) => sum + bytes, 0),
    108 * KIB,
  );
  assert.equal(holder.countBytes(), 108 * KIB);
  rmSync(join(holder.folder, 'a'), { recursive: true });
  assert.deepEqual((await measure(holder)).repositories, [ONLY_B]);
});

test('holder: all calls of a repository see a lock, until its own call ends', async (t) => {
  const holder = new TestHolder(t, DISK);
  const [first, second, other] = [await create(holder, 'a'), await open(holder, 'a'), await create(holder, 'b')];
  const lock = Buffer.from('lock');
  holder.disk.other = DISK;
  assert.equal((await first.save('locks', lock)).status, 200);
  assert.deepEqual(await second.list('locks'), [{ name: hash(lock), size: 4 }]);
  assert.deepEqual((await second.send('GET', `/locks/${hash(lock)}`)).body, lock);
  assert.equal((await other.send('DELETE', `/locks/${hash(lock)}`)).status, 404);
  await first.end();
  assert.deepEqual(await second.list('locks'), []);
});

test('holder: repositories and private copies share a fifth of the disk, also in concurrent writes', async (t) => {
  const holder = new TestHolder(t, DISK);
  const [a, b] = [await create(holder, 'a'), await create(holder, 'b')];
  holder.listPrivateCopies = () => [
    { folder: holder.folder, bytes: 500 * KIB, inodes: 1, isBudgeted: true, remove: () => assert.fail() },
  ];
  const results = await Promise.all([a, b, a, b].map(({ save }) => save('data', randomBytes(400 * KIB))));
  assert.deepEqual(results.map(({ status }) => status).sort(), [200, 200, 200, 507]);
  assert.match(
    results.find(({ status }) => status === 507)?.reason ?? '',
    /backups may take only 1\.76 MiB of its disk$/,
  );
  const { budget } = await measure(holder);
  assert.deepEqual([budget.roomBytes, budget.excessBytes], [92 * KIB, 0]);
  assert.equal(holder.countBytes(), 1208 * KIB);
});

test('holder: on a disk that other data fills, backups are refused, and cleaning gets a bounded room', async (t) => {
  const holder = new TestHolder(t, DISK);
  const [backup, old] = [await create(holder, 'a'), randomBytes(996 * KIB)];
  await backup.save('data', old);
  holder.disk.other = 8000 * KIB;
  const { budget } = await measure(holder);
  assert.deepEqual([budget.roomBytes, budget.excessBytes], [0, 500 * KIB]);
  assert.match((await backup.save('data', Buffer.from('x'))).reason ?? '', /until you free space there$/);
  assert.equal((await (await open(holder, 'b')).send('POST', '/?create=true')).status, 507);
  const { save, send } = await open(holder, 'a', 'clean');
  const saveAll = async (type: string, ...sizes: number[]) => {
    const statuses = [];
    for (const size of sizes) statuses.push((await save(type, randomBytes(size * KIB))).status);
    return statuses;
  };
  assert.deepEqual(await saveAll('data', 100, 100), [200, 507]);
  assert.deepEqual(await saveAll('index', 100, 4), [200, 507]);
  await send('DELETE', `/data/${hash(old)}`);
  assert.deepEqual(await saveAll('data', 100), [200]);
  assert.equal((await measure(holder)).budget.excessBytes, 0);
});

test('holder: a removed repository is gone, and a running call cannot bring it back', async (t) => {
  const holder = new TestHolder(t, DISK);
  const [{ send, save }] = [await create(holder, 'a'), await create(holder, 'b')];
  await save('data', randomBytes(KIB));
  for (const id of ['a', 'a', 'unknown']) await holder.service.calls['holder-remove']({ id }, context);
  await assert.rejects(send('POST', '/?create=true'));
  assert.equal((await (await open(holder, 'a')).save('data', randomBytes(KIB))).status, 404);
  assert.equal(existsSync(join(holder.folder, 'a')), false);
  assert.deepEqual((await measure(holder)).repositories, [ONLY_B]);
});

test("holder: a repository's digest stays while its files do", async (t) => {
  const { send, save } = await create(new TestHolder(t, DISK), 'a');
  const readDigest = async (): Promise<string> => (await send('GET', '/digest')).body.toString();
  const content = Buffer.from('0123456789');
  await save('index', content);
  const digest = await readDigest();
  await send('GET', `/index/${hash(content)}`);
  assert.equal(await readDigest(), digest);
  await send('DELETE', `/index/${hash(content)}`);
  assert.notEqual(await readDigest(), digest);
});

test('holder: files count against a fifth of the inodes', async (t) => {
  const holder = new TestHolder(t, DISK);
  holder.disk.inodes = 50;
  const { save } = await create(holder, 'a');
  while ((await save('data', randomBytes(1))).status === 200);
  assert.equal(holder.listFiles().length, 9);
  assert.match((await save('data', randomBytes(1))).reason ?? '', /only 9 inodes/);
  assert.equal((await measure(holder)).budget.roomBytes, 0);
});

/** Each repository has a file of the given KiB. The leader lets all go, apart from "only". */
async function openWithBackups(t: TestContext, sizes: Record<string, number>, { isDataLocal = false } = {}) {
  const clock = new SimClock();
  const holder = new TestHolder(t, DISK, clock);
  for (const [id, size] of Object.entries(sizes)) {
    const { save, end } = await create(holder, id);
    await save('data', randomBytes(size * KIB));
    await end();
  }
  const ids = Object.keys(sizes);
  await measure(
    holder,
    ids.filter((id) => id !== 'only').map((id) => ({ id, isNeeded: id !== 'old', isDataLocal })),
  );
  const listHeld = (): string[] => ids.filter((id) => existsSync(join(holder.folder, id)));
  /** Other data takes all but this share of the disk. */
  const leaveFree = async (share: number): Promise<string[]> => {
    holder.disk.other = (1 - share) * DISK - holder.countBytes();
    await holder.service.watchDisks();
    return listHeld();
  };
  return { clock, holder, listHeld, leaveFree };
}

test('holder: backups stay at 93%, and close to full they go one by one, while that helps', async (t) => {
  const { holder, leaveFree } = await openWithBackups(t, { tiny: 20, old: 100, small: 200, large: 600, only: 700 });
  assert.deepEqual(await leaveFree(0.07), ['tiny', 'old', 'small', 'large', 'only']);
  assert.deepEqual(await leaveFree(0.045), ['tiny', 'small', 'large', 'only']);
  assert.deepEqual(await leaveFree(0.02), ['tiny', 'small', 'only']);
  assert.deepEqual(await leaveFree(0), ['tiny', 'only']);

  holder.restart();
  assert.deepEqual((await measure(holder)).evicted?.sort(), ['large', 'old', 'small']);
  assert.notEqual(holder.service.evictedAt, '');
  await holder.service.calls['holder-remove']({ id: 'large' }, context);
  assert.deepEqual((await measure(holder)).evicted?.sort(), ['old', 'small']);
});

test('holder: it notices a full disk by itself', async (t) => {
  const { clock, holder, listHeld } = await openWithBackups(t, { large: 600 });
  const evicted = new Promise<void>((resolve) => (holder.onEviction = resolve));
  holder.disk.other = DISK - holder.countBytes();
  await clock.advance(100);
  await evicted;
  assert.deepEqual([listHeld(), holder.countBytes()], [[], 0]);
});

test('holder: long without a leader, it gives up only the backups of its own data', async (t) => {
  for (const isDataLocal of [false, true]) {
    const { clock, holder, leaveFree } = await openWithBackups(t, { large: 600 }, { isDataLocal });
    t.mock.method(clock, 'monotonic', () => clock.now() + HOUR);
    if (isDataLocal) holder.restart();
    assert.deepEqual(await leaveFree(0), isDataLocal ? [] : ['large']);
  }
});

test('holder: a repository stays while a restore reads it', async (t) => {
  const { holder, leaveFree } = await openWithBackups(t, { large: 600 });
  const { end } = await open(holder, 'large', 'read');
  assert.deepEqual(await leaveFree(0), ['large']);
  await end();
  assert.deepEqual(await leaveFree(0), []);
});
