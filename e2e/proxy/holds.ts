/** Requests that wait for a task. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { limits } from '../../lib/limits.js';
import { subtractDisruptions } from '../../model/route/disruption-counts.js';
import { until } from '../lab/run.js';
import { pemOf } from './certificate.js';
import type { ProxyStage } from './stage.js';

const URL = 'http://held.test/';
const ROUTES = [
  'held.test:8080,tls=none',
  'held.test:8080/api,tls=none,strip=true,rate=1/h',
  'held.test:8080/again,tls=none,strip=true,retry=true',
  'held.test:8080/now,tls=none,hold=false',
  'held.test:8080/brief,tls=none,timeout=1s',
  'secure.held.test:8080',
  'grpc.held.test:8081,protocol=h2c',
];

export async function holdTests(t: TestContext, it: ProxyStage): Promise<void> {
  const { visitor, stage } = it;
  const serve = (...tasks: Parameters<ProxyStage['tasks']>[1][]): Promise<void> => {
    it.tasks('held', ...tasks);
    return it.tell();
  };
  const order = (name: string) => ({ method: 'POST', headers: { 'x-order': name } });
  const held = (count: number) => it.untilHeld(count);

  for (const host of ['secure.held.test', 'grpc.held.test']) it.certificates.set(host, await pemOf(host));
  it.route('held', ROUTES, { expects_task: true });
  it.route('other', ['other.test:8080,tls=none']);
  it.tasks('other', 'b');
  it.tasks('held', 'a');
  await it.tellUntil(URL);
  const [browser, grpc] = [visitor.http2('secure.held.test'), visitor.http2('grpc.held.test')];
  t.after(() => [browser, grpc].forEach((session) => session.close()));

  for (const isDisturbed of [false, true])
    await t.test(
      `each held request arrives once, and whole${isDisturbed ? ', after two reloads and a crash of swarmd' : ''}`,
      async () => {
        await serve();
        await it.sample('held');
        const large = visitor.seen(URL, {
          method: 'POST',
          headers: {
            'x-order': 'large',
            cookie: 'a'.repeat(30_000),
            ...(isDisturbed && { expect: '100-continue' }),
            'transfer-encoding': 'chunked',
          },
          body: Buffer.alloc(5e6),
        });
        const socket = visitor.webSocket('held.test');
        const others = [
          visitor.status(URL, { headers: { connection: 'upgrade' } }),
          browser.send({ ':method': 'POST', 'x-order': 'http2' }),
          grpc.send({ ':method': 'POST', 'content-type': 'application/grpc' }),
        ];
        await held(5);
        if (isDisturbed) {
          for (const name of ['first', 'second']) {
            it.route(name, [`${name}.test:8080,tls=none`]);
            await it.tellUntil(`http://${name}.test/`, 503);
          }
          await it.restartAgent();
          await it.tell();
        }
        await serve('a');
        const [{ bytes, url, headers }, { echo, close }] = await Promise.all([large, socket]);
        assert.deepEqual(
          [bytes, url, headers['host'], headers['x-forwarded-for']],
          [5e6, '/', 'held.test', stage.address('h2')],
        );
        assert.deepEqual(await Promise.all([...others, echo('hello')]), [200, 200, 200, 'hello']);
        assert.deepEqual(await it.ordersOf('a'), ['http2', 'large']);
        close();
        await held(0);
        if (!isDisturbed) assert.equal((await it.sample('held'))[0]?.requests, 5);
      },
    );

  await t.test('rules see a held request once, and `retry` repeats no held POST', async () => {
    await serve();
    const stripped = visitor.seen(`${URL}api/api/x`);
    const crashing = visitor.status(`${URL}again/crash`, order('crash'));
    await held(2);
    assert.equal(await visitor.status(`${URL}api/x`), 429);
    await serve('a');
    assert.deepEqual([(await stripped).url, await crashing], ['/api/x', 502]);
    assert.deepEqual(await it.ordersOf('a'), ['crash']);
  });

  await t.test('a request that has ended for its visitor is not sent later', async () => {
    await serve();
    const leave = new AbortController();
    const cancelled = browser.send({ ':method': 'POST', 'x-order': 'cancelled' }, leave.signal);
    await held(1);
    leave.abort();
    await cancelled;
    await held(0);
    const [tab, socket] = [visitor.http2('secure.held.test'), visitor.plain()];
    void tab.send({ ':method': 'POST', 'x-order': 'closed HTTP/2' });
    socket.write('POST / HTTP/1.1\r\nhost: held.test\r\nx-order: closed HTTP/1.1\r\ncontent-length: 1\r\n\r\nx');
    await held(2);
    tab.close();
    socket.destroy();
    await held(0);
    assert.equal(await visitor.status(`${URL}now`, order('not held')), 503);
    assert.equal(await visitor.status(`${URL}brief`, order('timed out')), 504);
    const last = visitor.status(URL, order('last'));
    await held(1);
    await serve('a');
    await last;
    await held(0);
    assert.deepEqual(await it.ordersOf('a'), ['last']);
  });

  await t.test('each held request counts once, as served or as lost', async () => {
    await serve();
    const before = await it.countDisrupted('held');
    const sentAt = Date.now();
    const statuses = [
      ...Array.from({ length: 6 }, () => visitor.status(`${URL}crash`)),
      ...Array.from({ length: 5 }, () => visitor.status(URL, { headers: { 'x-fail': 'a' } })),
    ];
    await held(11);
    await serve('a');
    assert.deepEqual(await Promise.all(statuses), [...Array<number>(6).fill(502), ...Array<number>(5).fill(500)]);
    await held(0);
    const after = await it.countDisrupted('held');
    assert.deepEqual([after.held - before.held, after.lost - before.lost], [5, 6]);
    const { errors, waits } = subtractDisruptions(after, before);
    assert.deepEqual([errors, Object.values(waits).reduce((sum, count) => sum + count, 0)], [5, 11]);
    assert.ok(Math.max(...Object.keys(waits).map(Number)) <= Math.ceil((Date.now() - sentAt) / 1000));
  });

  await t.test('held requests that get no answer do not keep the others from being sent', async () => {
    await serve();
    const [tab, count] = [visitor.http2('secure.held.test'), 2 * limits.route_release_window];
    for (let i = 0; i < count; i++) void tab.send({ 'x-hang': 'a' });
    await held(count);
    await serve('a');
    for (let i = 0; i < count; i++) assert.equal(await it.site('a').next(), 'pending');
    assert.equal((await it.countDisrupted('held')).waiting, count);
    tab.close();
    await until('none waits', async () => (await it.countDisrupted('held')).waiting === 0);
  });

  await t.test('a request that cannot reach a dead task goes to its successor', async () => {
    await serve(['b', { port: 9 }]);
    const status = visitor.status(URL, order('patient'));
    // The proxy accepts connections in their order.
    await visitor.seen('http://other.test/');
    await serve();
    await held(1);
    await serve('a');
    assert.deepEqual([await status, await it.ordersOf('a')], [200, ['patient']]);
  });

  await t.test('streams do not keep the last task from stopping, but another request does', async () => {
    const { closed } = await visitor.webSocket('held.test');
    const [events, answer] = [
      await visitor.open(`${URL}events`),
      await visitor.open(`${URL}events`, { method: 'POST' }),
    ];
    const broken = once(events.resume(), 'error');
    for (let i = 0; i < 2; i++) await it.site('a').next();
    await serve();
    assert.deepEqual((await it.state()).open, ['held.a']);
    const whole = text(answer);
    it.site('a').say('release POST');
    assert.match(await whole, /last/);
    await Promise.all([closed, broken]);
    await until('nothing is open', async () => (await it.state()).open.length === 0);
  });

  await t.test('while a service waits for another, new requests are held, and open ones delay the stop', async () => {
    const awaitServices = (...awaited_services: string[]): Promise<void> => {
      it.route('held', ROUTES, { expects_task: true, awaited_services });
      return it.tell();
    };
    await serve('a');
    const { echo, close } = await visitor.webSocket('held.test');
    const open = text(await visitor.open(`${URL}events`, { method: 'POST' }));
    await it.site('a').next();
    await awaitServices('db');
    assert.deepEqual((await it.state()).open, ['held']);
    const waiting = visitor.status(URL, order('waiting'));
    await held(1);
    assert.equal(await visitor.status(`${URL}now`, order('not held')), 200);
    it.site('a').say('release POST');
    assert.match(await open, /last/);
    await until('only the WebSocket is open', async () => (await it.state()).open.length === 0);
    assert.deepEqual([await echo('hello'), await it.ordersOf('a')], ['hello', ['not held']]);
    await awaitServices();
    assert.deepEqual([await waiting, await it.ordersOf('a')], [200, ['waiting']]);
    close();
    await held(0);
  });

  await t.test('when no task is expected any more, held and new requests get 503', async () => {
    await serve();
    await it.sample('held');
    const status = visitor.status(URL);
    await held(1);
    it.route('held', ROUTES);
    await it.tell();
    assert.deepEqual([await status, await visitor.status(URL)], [503, 503]);
    const [sample] = await it.sample('held');
    assert.deepEqual([sample?.requests, sample?.errors], [2, 2]);
  });
}
