// Tier: promises
import assert from 'node:assert/strict';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { must } from '../../../../lib/assert.js';
import { MINUTE, formatRfc3339, type Millis } from '../../../../lib/clock.js';
import { swarmError } from '../../../../lib/errors.js';
import { measureFolderSize } from '../../../../lib/history/sealed-db.js';
import { limits } from '../../../../lib/limits.js';
import { STACK_LABEL } from '../../../../model/labels.js';
import type { GetUsageResponse } from '../../../../proto/gen/swarm/v1/GetUsageResponse.js';
import type { Use } from '../../../../model/usage/use.js';
import { makeNode, makeService, makeTask } from '../../../../proto/objects.js';
import { unary } from '../../../../proto/rpc/client.js';
import type { StoreChange } from '../../../store/types.js';
import { startCluster, until, type TestHost } from '../../../testing/managers.js';
import { localCall } from '../../../testing/timeline.js';
import { UsageWorld } from '../../../testing/usage.js';
import type { MinuteUsage, NodeMinute } from '../minute.js';
import { UsagePointBlock, buildSeriesKey } from './block.js';
import type { UsageHistory } from './history.js';
import { encodeValue, buildMinutePoint, decodeValue } from './point.js';

const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const MIB = 2 ** 20;

const service = (id: string, name: string, stack = ''): StoreChange => ({
  action: 'create',
  kind: 'service',
  object: makeService({ id, spec: { name, labels: stack ? { [STACK_LABEL]: stack } : {} } }),
});
const node = (id: string, hostname: string): StoreChange => ({
  action: 'create',
  kind: 'node',
  object: makeNode({ id, description: { hostname, resources: { nano_cpus: 4e9 } } }),
});
const task = (id: string, service_id: string, state: 'running' | 'failed'): StoreChange => ({
  action: 'create',
  kind: 'task',
  object: makeTask({ id, service_id, status: { state }, spec: { resources: { limits: { memory_bytes: 100 * MIB } } } }),
});
const HOST: NodeMinute = {
  mean: { cpu: 1 },
  peak: { cpu: 2 },
  last: {
    use: null,
    memory_total: 8 * MIB,
    engine_disk: { used: 50, total: 1000, fillers: [] },
    state_disk: { used: 9, total: 10, fillers: [] },
  },
};

/** Each service's peak is twice its mean. */
function minuteOf(at: Millis, means: Record<string, Use>, nodes: readonly string[] = []): MinuteUsage {
  const twice = (use: Use): Use => Object.fromEntries(Object.entries(use).map(([key, n = 0]) => [key, 2 * n]));
  return {
    at,
    requests: new Map(),
    nodes: new Map(nodes.map((id) => [id, HOST])),
    services: new Map(Object.entries(means).map(([id, mean]) => [id, { mean, peak: twice(mean) }])),
  };
}

async function setUp(t: TestContext) {
  const world = await UsageWorld.create([
    ...[service('s1', 'shop_web', 'shop'), service('s2', 'shop_db', 'shop'), service('s3', 'idle')],
    ...[node('n1', 'alpha'), node('n2', 'twin'), node('n3', 'twin')],
    ...[task('t1', 's1', 'running'), task('t2', 's1', 'running'), task('t3', 's1', 'failed')],
  ]);
  t.after(() => world.close());
  const start = world.clock.now();
  /** Records the processor of shop_web in the minutes after the start. */
  const record = async (history: UsageHistory, cpus: Record<number, number>): Promise<void> => {
    for (const [minute, cpu] of Object.entries(cpus))
      await history.record(minuteOf(start + Number(minute) * MINUTE, { s1: { cpu } }));
  };
  const web = async (history: UsageHistory, from: number, to: number, points = 0) =>
    lineOf(await world.ask(history, start + from * MINUTE, start + to * MINUTE, { ref: 'shop_web', points }), 'cpu');
  return { world, start, record, web };
}

const lineOf = ({ series }: GetUsageResponse, measure: string, index = 0) =>
  must(
    series[index]?.lines.find((line) => line.measure === measure),
    measure,
  );
const namesOf = ({ series }: GetUsageResponse): string[] => series.map(({ kind, name }) => `${kind} ${name}`);

test('usage history: 16 bits keep holes, zeros and usual limits, and all else to 1 part in 2,000', () => {
  for (const value of [NaN, 0, 0.25, 100 * MIB, 1536 * MIB]) assert.equal(decodeValue(encodeValue(value)), value);
  for (let value = 1e-4; value < 1e14; value *= 1.37)
    assert.ok(Math.abs(decodeValue(encodeValue(value)) / value - 1) < 1 / 2000);
  assert.deepEqual([decodeValue(encodeValue(1e-30)), decodeValue(encodeValue(1e30)) > 1e14], [0, true]);
});

test('usage history: a missing minute is a hole, a repeated one counts once, also after a restart', async (t) => {
  const { world, record, web } = await setUp(t);
  let a = world.start('a');
  await record(a, { 57: 1, 58: 0, 60: 2, 61: 5 });
  await world.stop('a');
  a = world.start('a');
  await record(a, { 58: 9, 61: 9, 62: 2 });
  const minutes = await web(a, 57, 64);
  assert.deepEqual(minutes.means, [1, 0, NaN, 2, 5, 2, NaN]);
  assert.deepEqual([minutes.mean, minutes.peak], [2, 10]);
  const halfHours = await web(a, 0, 120, 4);
  assert.deepEqual([halfHours.means, halfHours.peaks, halfHours.mean], [[NaN, 0.5, 3, NaN], [NaN, 2, 10, NaN], 2]);

  await record(a, { 59: 2 }); // late, and of an hour that has left the journal
  await record(a, { 63: 3 });
  assert.deepEqual((await web(a, 0, 120, 4)).means, [NaN, 1, 3, NaN]);
});

test('usage history: finds services, stacks and nodes, with their limits at that time', async (t) => {
  const { world, start } = await setUp(t);
  const a = world.start('a');
  await a.record(minuteOf(start, { s1: { memory: 10 }, s2: { memory: 30 } }, ['n1', 'n2', 'n3']));
  await a.record(minuteOf(start + MINUTE, { s1: { memory: 20 } }));
  const ask = (ref: string, more = {}) => world.ask(a, start, start + 2 * MINUTE, { ref, ...more });

  assert.deepEqual(namesOf(await ask('')), ['node alpha', 'node n2', 'node n3', 'service shop_web', 'service shop_db']);
  assert.deepEqual(namesOf(await ask('', { kind: 'stack' })), ['stack shop']);
  assert.deepEqual(namesOf(await ask('twin')), ['node n2', 'node n3']);
  assert.deepEqual([namesOf(await ask('s2')), namesOf(await ask('n1'))], [['service shop_db'], ['node alpha']]);
  assert.deepEqual((await ask('idle')).series, [{ kind: 'service', name: 'idle', stack: '', lines: [] }]);

  const shop = await ask('shop');
  assert.deepEqual(namesOf(shop), ['stack shop', 'service shop_web', 'service shop_db']);
  assert.deepEqual(lineOf(shop, 'memory').means, [40, 20]);
  assert.deepEqual(lineOf(shop, 'memory').limits, [NaN, 200 * MIB], 'shop_db has no limit');
  const halfHour = await world.ask(a, start, start + 30 * MINUTE, { ref: 'shop', points: 1 });
  assert.deepEqual(lineOf(halfHour, 'memory').means, [30], 'shop_db ran for half of the time');

  const alpha = await ask('alpha');
  assert.deepEqual([lineOf(alpha, 'cpu').limits[0], lineOf(alpha, 'disk').peak], [4, 9]);

  await assert.rejects(ask('shop_wep'), { code: 'NOT_FOUND', message: /service, stack or node shop_wep/ });
  await assert.rejects(ask('alpha', { kind: 'service' }), { code: 'NOT_FOUND' });
  for (const wrong of [{ since: 'soon' }, { until: formatRfc3339(start) }, { measures: ['heat'] }, { kind: 'task' }])
    await assert.rejects(ask('', wrong), { code: 'INVALID_FIELD' });
  const worker = { ...localCall(), caller: { kind: 'node', nodeId: 'n1', clusterId: 'c', role: 'manager' } } as const;
  await assert.rejects(a.getUsage({ since: formatRfc3339(start) }, worker), { code: 'ROLE_REFUSED' });
});

test('usage history: a service keeps it when it is removed, and created again under its name', async (t) => {
  const { world, start } = await setUp(t);
  const a = world.start('a');
  const means = async () => lineOf(await world.ask(a, start, start + 2 * MINUTE, { ref: 'idle' }), 'cpu').means;
  await a.record(minuteOf(start, { s3: { cpu: 1 } }));
  const old = must(world.store.view.services.get('s3'), 'the service');
  await world.store.update(() => [{ action: 'remove', kind: 'service', object: old }]);
  assert.deepEqual(await means(), [1, NaN]);
  await world.store.update(() => [service('s4', 'idle')]);
  await a.record(minuteOf(start + MINUTE, { s4: { cpu: 2 } }));
  assert.deepEqual(await means(), [1, 2]);
});

test('usage history: minutes last 3 days and half hours 60, and a new manager gets both', async (t) => {
  const { world, start, record, web } = await setUp(t);
  const a = world.start('a');
  for (let day = 0; day < 62; day++) await record(a, { [day * 1440]: day });
  for (let hour = 0; hour < 75; hour++) await record(a, { [62 * 1440 + hour * 60]: 1 });
  const b = world.start('b');
  await b.catchUp();
  await world.stop('a');
  const days = await web(b, 0, 66 * 1440, 66);
  assert.deepEqual(days.means.slice(4, 7), [NaN, 5, 6]);
  const stepSince = async (at: Millis) => (await world.ask(b, at, at + HOUR)).step_seconds;
  assert.deepEqual([await stepSince(start + 62 * DAY), await stepSince(start + 62 * DAY + 2 * HOUR)], [1800, 60]);
});

test('usage history: managers fill each other’s gaps, once, whatever a silent or failing one does', async (t) => {
  const { world, record, web } = await setUp(t);
  const silence = (signal: AbortSignal) =>
    new Promise<never>((_, reject) => signal.addEventListener('abort', () => reject(swarmError('RAFT_STOPPED', {}))));
  const fail = () => Promise.reject(swarmError('UNREACHABLE', { addr: 'failing', detail: 'it is down' }));
  const failing = { addr: 'failing', addMinute: fail, listBlocks: fail, getBlock: fail, close: () => undefined };
  world.strangers.push(failing);
  await record(world.start('a'), { 58: 1, 59: 2 });
  await world.stop('a');
  const b = world.start('b');
  await record(b, { 60: 3 });
  const a = world.start('a');
  await record(b, { 61: 4 });
  await Promise.all([a.catchUp(), b.catchUp()]);
  for (const history of [a, b]) assert.deepEqual((await web(history, 58, 62)).means, [1, 2, 3, 4]);
  world.fetched = 0;
  await Promise.all([a.catchUp(), b.catchUp()]);
  assert.equal(world.fetched, 0);

  world.strangers.unshift({ ...failing, addMinute: (_, signal) => silence(signal), listBlocks: silence });
  void record(b, { 62: 5 });
  const c = world.start('c');
  void c.catchUp();
  for (const history of [a, b, c])
    await until('the minute arrives', async () => {
      const { series } = await world.ask(history, world.clock.now() - HOUR, Date.UTC(2026, 0, 1, 1, 3));
      return series[0]?.lines[0]?.mean === 3;
    });
});

test('usage history: a manager asks again soon only while another does not answer', async (t) => {
  const { world } = await setUp(t);
  const a = world.start('a');
  const getNextAttempt = async (): Promise<Millis> => {
    await a.catchUp();
    return must(world.clock.next(), 'a timer') - world.clock.monotonic();
  };
  assert.ok((await getNextAttempt()) < MINUTE, 'it knows no other yet');
  world.start('b');
  assert.equal(await getNextAttempt(), 30 * MINUTE);
  const fail = () => Promise.reject(swarmError('UNREACHABLE', { addr: 'c', detail: 'it is off' }));
  world.strangers.push({ addr: 'c', addMinute: fail, listBlocks: fail, getBlock: fail, close: () => undefined });
  assert.ok((await getNextAttempt()) < MINUTE);
});

test('usage history: it is sealed, and a damaged one is fetched again', async (t) => {
  const { world, record, web } = await setUp(t);
  const [a] = [world.start('a'), world.start('b')];
  await record(a, { 59: 1, 60: 2 });
  await world.stop('b');
  const dir = join(world.dir, 'b');
  for (const name of await readdir(dir)) assert.ok(!(await readFile(join(dir, name))).includes('shop'), name);
  await writeFile(join(dir, 'CURRENT'), 'nonsense');
  const b = world.start('b');
  await record(a, { 61: 3 });
  await b.catchUp();
  assert.deepEqual((await web(b, 59, 62)).means, [1, 2, 3]);
  const short = { place: { start: 0, step: MINUTE, covered: Buffer.of(1) }, keys: 'node/x', stacks: '' };
  await assert.rejects(b.addMinute({ ...short, points: Buffer.alloc(3) }), { code: 'INVALID_FIELD' });
});

test('usage history: on a nearly full disk the oldest goes, and is not fetched again', async (t) => {
  const { world, start } = await setUp(t);
  const [a, b] = [world.start('a'), world.start('b')];
  const add = async (history: UsageHistory, hour: number): Promise<void> => {
    const block = new UsagePointBlock({ start: start + hour * HOUR, step: MINUTE, covered: Buffer.of(1) });
    const points = buildMinutePoint({ cpu: 1 }, { cpu: 1 }, {});
    for (let i = 0; i < 400; i++) block.chunks.set(buildSeriesKey('service', `s-${i}`), { stack: '', points });
    await history.addMinute(block.toMessage());
  };
  for (let hour = 0; hour < 10; hour++) for (const history of [a, b]) await add(history, hour);
  await Promise.all([a.catchUp(), b.catchUp()]);
  const before = await measureFolderSize(join(world.dir, 'a'));
  world.freeBytes = 0;
  await add(a, 10);
  await a.catchUp();
  const hours = (await a.listBlocks()).filter(({ step }) => step === MINUTE).map((place) => place.start - start);
  assert.deepEqual(hours, [6 * HOUR, 7 * HOUR, 8 * HOUR, 9 * HOUR, 10 * HOUR]);
  assert.ok((await measureFolderSize(join(world.dir, 'a'))) < before - limits.history_kept_bytes / 2);
});

test('usage history: real managers pass it on, and one answers without a majority', async (t) => {
  const [a, b, c] = (await startCluster(t, ['a', 'b', 'c'])) as [TestHost, TestHost, TestHost];
  const start = Math.floor(Date.now() / MINUTE) * MINUTE - 5 * MINUTE;
  const request = { since: formatRfc3339(start), until: formatRfc3339(start + 3 * MINUTE), ref: 'a' };
  const means = async ({ control }: TestHost) => (await unary(control, 'GetUsage', request)).series[0]?.lines[0]?.means;
  await a.manager.usage.record(minuteOf(start, {}, ['a']));
  for (const host of [b, c]) {
    await host.start();
    await host.manager.waitUntilVoter();
  }
  await a.manager.usage.record(minuteOf(start + 2 * MINUTE, {}, ['a']));
  await until('c has fetched the first minute', async () => (await means(c))?.[0] === 1);
  await a.stop();
  await b.stop();
  assert.deepEqual(await means(c), [1, NaN, 1]);
});
