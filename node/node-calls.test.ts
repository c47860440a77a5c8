/** Both ends of a manager's calls to a node, over a real connection. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { connect, createServer, type AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import test, { type TestContext } from 'node:test';
import { NodeCallServer, type NodeCallHandlers } from '../agent/server/calls.js';
import { NodeServer } from '../agent/server/node-server.js';
import { FakeEngine } from '../agent/testing/volume-engine.js';
import { createSurveyHandlers } from '../agent/volumes/survey.js';
import { EngineProxy } from '../engine/proxy/proxy.js';
import { SimClock } from '../lib/clock.js';
import { swarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import { silentLog as log } from '../lib/log.js';
import { localStore } from '../manager/testing/store.js';
import { createNodeCaller } from '../manager/access/tunnels/node-calls.js';
import { TransferPacer } from '../manager/access/tunnels/pacer.js';

async function connected(t: TestContext, handlersOf: (engine: FakeEngine) => Partial<NodeCallHandlers>) {
  const [clock, nodeClock, fake] = [new SimClock(), new SimClock(), new FakeEngine(t)];
  const engine = new EngineProxy(fake.addr, nodeClock);
  const calls = new NodeCallServer(handlersOf(fake), { clock: nodeClock, log });
  const server = new NodeServer({
    builtImages: { markRequested: () => Promise.resolve() },
    clock: nodeClock,
    engine,
    volumes: fake.copies,
    calls,
    findLogRedaction: () => undefined,
    isTaskContainer: () => false,
    log,
  });
  const listener = createServer((socket) => server.serve(socket)).listen(0, '127.0.0.1');
  await once(listener, 'listening');
  t.after(() => [listener, server, engine].forEach((each) => each.close()));
  const dial = () => Promise.resolve(connect((listener.address() as AddressInfo).port, '127.0.0.1'));
  const call = createNodeCaller({ dial, view: localStore(clock).view, clock, pacer: new TransferPacer(clock) });
  return { call, clock, fake, server };
}
const forever = { signal: new AbortController().signal };

test("node calls: request, upload, progress and result arrive whole, and so does the node's error", async (t) => {
  const { call } = await connected(t, () => ({
    'volume-remove': async ({ name }, { upload, progress }) => {
      if (name === 'used') throw swarmError('VOLUME_AWAITED', { name });
      progress({ bytes: 1, totalBytes: 2 });
      return { name, text: (await buffer(upload)).toString() };
    },
  }));
  const [name, text, seen] = ['ü\n'.repeat(100_000), 'a\nb'.repeat(100_000), [] as object[]];
  const options = { ...forever, upload: [Buffer.from(text)], onProgress: (told: object) => seen.push(told) };
  assert.deepEqual(await call('h1', 'volume-remove', { name }, options), { name, text });
  assert.deepEqual(seen, [{ bytes: 1, totalBytes: 2 }]);
  await assert.rejects(call('h1', 'volume-remove', { name: 'used' }, forever), {
    code: 'VOLUME_AWAITED',
    message: /used/,
  });
  await assert.rejects(call('h1', 'volume-survey', {}, forever), { code: 'NODE_CALL_BROKEN' });
});

test('node calls: the work stops when the manager gives up, the node falls silent or the connection breaks', async (t) => {
  let begin = (_: AbortSignal): void => undefined;
  const { call, clock, server } = await connected(t, () => ({
    'volume-remove': (_, { signal }) => (begin(signal), once(signal, 'abort')),
  }));
  const manager = new AbortController();
  const ends = [
    ['CANCELLED', manager, () => manager.abort(swarmError('CANCELLED', { why: 'a test' }))],
    ['NODE_CALL_BROKEN', forever, () => clock.advance(limits.node_call_silence_ms)],
    ['NODE_CALL_BROKEN', forever, () => server.close()],
  ] as const;
  for (const [code, { signal }, end] of ends) {
    const begun = new Promise<AbortSignal>((resolve) => (begin = resolve));
    const refused = assert.rejects(call('h1', 'volume-remove', { name: 'db' }, { signal }), { code });
    const stopped = once(await begun, 'abort');
    await end();
    await Promise.all([refused, stopped]);
  }
});

test('node calls: a survey tells which volumes exist, and when their files have changed', async (t) => {
  const { call, fake } = await connected(t, ({ copies }) => createSurveyHandlers(copies.volumeGuard, new SimClock()));
  for (const Name of ['db', 'new']) await fake.copies.volumeGuard.engine.create({ Name });
  const [folder, file] = [
    `${fake.folder('db')}/base`,
    Buffer.from([...Buffer.from(`${fake.folder('db')}/base/`), 0xff]),
  ];
  mkdirSync(folder);
  writeFileSync(file, Buffer.alloc(100_000, 1));
  utimesSync(file, 9, 9);
  utimesSync(folder, 5, 5);
  const found = new Map((await call('h1', 'volume-survey', { names: ['db', 'new', 'none'] }, forever)).found);
  const { bytes = 0, ...db } = found.get('db')!;
  assert.deepEqual(db, { shared: false, empty: false, modified: 9000, mark: '' });
  assert.ok(bytes >= 100_000, String(bytes));
  assert.deepEqual([found.get('new')?.empty, found.has('none')], [true, false]);
});
