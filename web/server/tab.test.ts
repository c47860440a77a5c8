import assert from 'node:assert/strict';
import { once } from 'node:events';
import test, { type TestContext } from 'node:test';
import * as v from 'valibot';
import { SimClock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { silentLog } from '../../lib/log.js';
import { HEARTBEAT_MS, type Role } from '../protocol/messages.js';
import type { WebUiCallContext } from './context.js';
import { waitForDrain, nameSchema, emptySchema, defineQuery } from './call-handler.js';
import { TabConnection, type AnyCallHandler } from './tab.js';
import { socketPair, TestTab } from './testing/tab.js';

async function tabWith(t: TestContext, role: Role, rows: Record<string, AnyCallHandler>) {
  const { client, server } = await socketPair();
  t.after(() => client.terminate());
  const clock = new SimClock();
  const context = { user: { name: 'ana', role }, clock, log: silentLog } as unknown as Omit<WebUiCallContext, 'call'>;
  const tab = new TestTab(client);
  new TabConnection(server, context, new Map(Object.entries(rows))).start({
    host: 'h1',
    version: 'test',
    build: 'test',
  });
  return { tab, server, clock };
}

/** A row whose calls last until they are cancelled. */
function lasting() {
  const signals: AbortSignal[] = [];
  const row: AnyCallHandler = {
    role: 'view',
    request: emptySchema,
    input: v.string(),
    async serve(_, { call }, channel) {
      signals.push(call.signal);
      channel.onInput((input) => channel.write(input));
      channel.write('begun');
      await once(call.signal, 'abort');
    },
  };
  const aborted = async (index: number) => signals[index]?.aborted || once(signals[index] as AbortSignal, 'abort');
  return { row, aborted };
}

test('tab: a call needs a row, its role and its shape', async (t) => {
  const served: string[] = [];
  const greet = (role: Role) =>
    defineQuery(
      role,
      v.object({ name: nameSchema }),
      (request, { call }) => (served.push(role), `${call.author} greets ${request.name}`),
    );
  const { tab } = await tabWith(t, 'view', { look: greet('view'), act: greet('admin') });

  assert.deepEqual(await tab.callAny('look', { name: 'web' }).all(), ['ana greets web']);
  await assert.rejects(tab.callAny('act', { name: 'web' }).all(), { code: 'PAGE_ROLE_REFUSED' });
  await assert.rejects(tab.callAny('look', { name: 7 }).all(), { code: 'PAGE_REQUEST_INVALID', message: /name/ });
  for (const other of ['other', 'constructor', '__proto__'])
    await assert.rejects(tab.callAny(other, {}).all(), { code: 'METHOD_REFUSED' });
  assert.deepEqual(served, ['view']);
});

test('tab: a failure tells whether it is passing', async (t) => {
  const failing = (error: Error) => defineQuery('view', emptySchema, () => Promise.reject(error));
  const { tab } = await tabWith(t, 'view', {
    away: failing(swarmError('UNREACHABLE', { addr: 'h2', detail: 'no route' })),
    fault: failing(new TypeError('x is undefined')),
  });
  await assert.rejects(tab.callAny('away', {}).all(), { code: 'UNREACHABLE', isPassing: true });
  await assert.rejects(tab.callAny('fault', {}).all(), { code: 'INTERNAL', isPassing: false });
});

test('tab: calls end when they are cancelled, and when the socket closes', async (t) => {
  const { row, aborted } = lasting();
  const { tab } = await tabWith(t, 'view', { last: row });
  const [first, second] = [tab.callAny('last', {}), tab.callAny('last', {})];
  await second.next();
  first.cancel();
  await aborted(0);
  second.input('still there');
  assert.equal(await second.next(), 'still there');
  tab.socket.terminate();
  await aborted(1);
});

test('tab: the number of its calls is limited', async (t) => {
  const { tab } = await tabWith(t, 'view', { last: lasting().row });
  const calls = Array.from({ length: limits.page_calls_max }, () => tab.callAny('last', {}));
  await Promise.all(calls.map((call) => call.next()));
  await assert.rejects(tab.callAny('last', {}).next(), { code: 'LIMIT_REACHED' });
});

test('tab: a message that the page would not send closes the socket', async (t) => {
  const call = JSON.stringify({ type: 'call', id: 1, name: 'last', request: {} });
  for (const texts of [['{'], ['null'], [call, call], [call, '{"type":"input","id":1,"input":7}']]) {
    const { tab } = await tabWith(t, 'view', { last: lasting().row });
    for (const text of texts) tab.socket.send(text);
    assert.equal((await once(tab.socket, 'close'))[0], 1008, texts.join());
  }
});

test('tab: a stream waits for a tab that does not read, and loses nothing', async (t) => {
  const { promise: behind, resolve: onBehind } = Promise.withResolvers<number>();
  const COUNT = 400;
  const flood: AnyCallHandler = {
    role: 'view',
    request: emptySchema,
    async serve(_, __, channel) {
      for (let sent = 1; sent <= COUNT; sent++) {
        if (channel.write('x'.repeat(100_000))) continue;
        onBehind(sent);
        await waitForDrain(channel);
      }
    },
  };
  const { tab, server } = await tabWith(t, 'view', { flood });
  tab.socket.pause();
  const call = tab.callAny('flood', {});
  assert.ok((await behind) < COUNT);
  assert.ok(server.bufferedAmount < 500_000);
  tab.socket.resume();
  assert.equal((await call.all()).length, COUNT);
});

test('tab: one that answers no pings is dropped', async (t) => {
  const { tab, server, clock } = await tabWith(t, 'view', {});
  tab.socket.pause();
  await clock.advance(20 * HEARTBEAT_MS);
  assert.equal(server.readyState, server.OPEN);
  await clock.advance(20 * HEARTBEAT_MS);
  assert.notEqual(server.readyState, server.OPEN);
});
