/** What a proxy logs of requests. A route that logs stays, so that the later tests reload a proxy that has one. */
import assert from 'node:assert/strict';
import { Agent } from 'node:http';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { until } from '../lab/run.js';
import type { ProxyStage } from './stage.js';

const ROUTES = [
  'log.test:8080,tls=none,log=true',
  'log.test:8080/private,tls=none',
  '*.log.test:8080,tls=none,log=true',
  'moved.test,redirect=https://log.test,tls=none,log=true',
  'log.shop.test:8080,log=true',
  'slow.test:8080,tls=none,timeout=1s,log=true',
];

export async function logTests(t: TestContext, it: ProxyStage): Promise<void> {
  const { visitor, stage } = it;
  const h2 = stage.address('h2');
  let marks = 0;
  /** Returns the lines since the last call, without their figures. Lines keep their order, so a last one ends the wait. */
  const lines = async (): Promise<string[]> => {
    const [all, mark] = [[] as string[], `/mark${++marks}`];
    await until('a request is logged', async () => {
      await visitor.status(`http://log.test${mark}`);
      all.push(...(await stage.node('h1').ask<string[]>({ do: 'requests' })));
      return all.some((line) => line.includes(mark));
    });
    return all.filter((line) => !line.includes('/mark')).map((line) => line.replace(/ [1-9]\d+B \d+ms/, ''));
  };
  it.proxy = { ...it.proxy, trusted_networks: [`${h2}/32`] };
  it.route('log', ROUTES);
  it.tasks('log', 'a');
  await it.tellUntil('http://log.test/');
  await lines();

  await t.test('a route logs each request once, with the real visitor, and other routes log none', async () => {
    const secrets = { cookie: 'id=SECRET', authorization: 'Bearer SECRET', referer: 'http://a.test/?t=SECRET' };
    await visitor.seen('http://log.test/cart;id=SECRET?token=SECRET&SECRET', { method: 'POST', headers: secrets });
    await visitor.seen('http://log.test/private/a');
    await visitor.status('http://plain.test/');
    await visitor.seen('https://log.shop.test/a', { headers: { 'x-forwarded-for': '192.0.2.1' } });
    await visitor.seen('http://log.shop.test/b', { headers: { 'x-forwarded-proto': 'https' } });
    await visitor.status('http://log.shop.test/c');
    await visitor.status('http://moved.test/old?a=SECRET');
    await visitor.status('http://slow.test/quiet');
    assert.deepEqual(await lines(), [
      `log ${h2} POST log.test/cart;... 200 task=log.a`,
      'log 192.0.2.1 GET log.shop.test/a 200 task=log.a',
      `log ${h2} GET log.shop.test/b 200 task=log.a`,
      `log ${h2} GET log.shop.test/c 503`,
      `log ${h2} GET moved.test/old 308`,
      `log ${h2} GET slow.test/quiet 504 task=log.a (the task timed out)`,
    ]);
  });

  await t.test('what a visitor sends stays within its field', async () => {
    const request = 'GET /a%0Ab"\\c HTTP/1.1\r\nHost: x y\x1b[2J\x9b.log.test\r\nConnection: close\r\n\r\n';
    const socket = visitor.plain();
    socket.write(Buffer.from(request, 'latin1'));
    await text(socket);
    await visitor.status(`http://log.test/${'x'.repeat(5_000)}`);
    const all = await lines();
    // Newer versions of HAProxy refuse such a host themselves.
    for (const line of all.slice(0, -1)) assert.ok(line.includes(' GET x%20y%1B[2j%9B.log.test/a%0Ab"\\c '), line);
    assert.equal(all.at(-1), `log ${h2} GET log.test/${'x'.repeat(1_023)}... 200 task=log.a`);
  });

  await t.test('a request that an old worker passes on is logged once', async () => {
    const agent = new Agent({ keepAlive: true });
    await visitor.seen('http://log.test/private', { agent });
    it.route('log2', ['log2.test:8080,tls=none']);
    await it.tellUntil('http://log2.test/', 503);
    await it.tell();
    await visitor.seen('http://log.test/again', { agent });
    assert.deepEqual(await lines(), [`log ${h2} GET log.test/again 200 task=log.a`]);
    agent.destroy();
  });

  await t.test('requests are answered while the agent is away, and logged when it is back', async () => {
    const pid = await stage.node('h1').ask<number>({ do: 'pid' });
    await it.shell(`kill -KILL ${pid}`);
    await until('it has ended', async () => (await it.shell(`ls -d /proc/${pid} || true`)) === '');
    await visitor.spread('http://log.test/away', 20);
    stage.startNode('h1');
    await it.tell();
    // HAProxy may find out only by sending a line that nobody reads any more.
    const { length } = (await lines()).filter((line) => line.includes('/away 200'));
    assert.ok(length === 19 || length === 20, `${length} of 20 are logged`);
  });

  await t.test('requests are answered while the agent hangs, also when the ring is full', async () => {
    const agent = new Agent({ keepAlive: true });
    const pid = await stage.node('h1').ask<number>({ do: 'pid' });
    await it.shell(`kill -STOP ${pid}`);
    const answered = await visitor
      .spread(`http://log.test/${'x'.repeat(1_000)}`, 1_500, { agent })
      .finally(() => it.shell(`kill -CONT ${pid}`));
    assert.deepEqual(answered, { a: 1_500 });
    const { length } = await lines();
    assert.ok(length > 500 && length < 1_500, `${length} of 1,500 are logged`);
    agent.destroy();
  });
}
