/** What visitors and tasks see of a proxy. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, type IncomingHttpHeaders } from 'node:http2';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { HEALTH_PATH } from '../../model/route/settings.js';
import { until } from '../lab/run.js';
import { ipv6Of } from '../scenarios/ipv6.js';
import { pemOf } from './certificate.js';
import type { ProxyStage } from './stage.js';

const CHALLENGE = '/.well-known/acme-challenge';
const FALLBACK = 'no-certificate.invalid';

export async function requestTests(t: TestContext, it: ProxyStage): Promise<void> {
  const { visitor } = it;
  it.route('web', ['shop.test:8080', '*.shop.test:8080,tls=internal', 'plain.test:8080,tls=none', 'new.test:8080']);
  it.route('api', ['shop.test:8082/api', 'only.shop.test:8082/api', 'grpc.test:8081,protocol=h2c']);
  it.route('www', ['www.test,redirect=https://shop.test']);
  it.tasks('web', 'a', 'b', 'c');
  it.tasks('api', 'b');
  for (const host of ['shop.test', '*.shop.test', 'www.test']) it.certificates.set(host, await pemOf(`for ${host}`));
  await it.tellUntil('https://shop.test/');

  await t.test(
    'it reaches tasks on its own node, on another one and in an extension, from its own address',
    async () => {
      assert.deepEqual(await visitor.spread('https://shop.test/', 6), { a: 2, b: 2, c: 2 });
      assert.equal((await visitor.seen('https://shop.test/')).peer, '10.0.0.2');
    },
  );

  await t.test('the longest path of the exact host wins, and an unknown name gets no other site', async () => {
    const portOf = async (host: string, path: string): Promise<number> =>
      (await visitor.seen(`https://shop.test${path}`, { headers: { host } })).port;
    for (const path of ['/api', '/api/', '/api/users', '/api?a=1']) assert.equal(await portOf('shop.test', path), 8082);
    for (const path of ['/', '/apix', '/x/api']) assert.equal(await portOf('shop.test', path), 8080);
    for (const host of ['SHOP.Test', 'shop.test.', 'shop.test:443']) assert.equal(await portOf(host, '/api'), 8082);
    const withPath = await visitor.get('https://shop.test/', { headers: { host: 'shop.test/api' } });
    assert.doesNotMatch(withPath.body, /8082/);
    assert.equal(await portOf('any.shop.test', '/api'), 8080);
    assert.equal(await portOf('only.shop.test', '/api'), 8082);
    for (const url of ['only.shop.test/', 'a.b.shop.test/', 'shop.testx/', 'plain.test/', 'other.test/'])
      assert.equal(await visitor.status(`https://${url}`), 404, url);
    assert.equal(await visitor.status('http://other.test/'), 404);
  });

  await t.test('HTTP leads to HTTPS once a host has its certificate, and no host gets that of another', async () => {
    const moved = (location: string) => ({ status: 308, location, body: '' });
    assert.deepEqual(await visitor.get('http://shop.test:80/a?b=%20'), moved('https://shop.test/a?b=%20'));
    assert.deepEqual(await visitor.get('http://x.shop.test/'), moved('https://x.shop.test/'));
    assert.deepEqual(await visitor.get('https://www.test/a?b'), moved('https://shop.test/a?b'));
    assert.equal(await visitor.status('http://plain.test/'), 200);
    const { status, body } = await visitor.get('http://new.test/');
    assert.match(`${status} ${body}`, /^503 This site has no certificate yet/);
    const names = await Promise.all(
      ['shop.test', 'x.shop.test', 'new.test', ''].map((host) => visitor.certificate(host)),
    );
    assert.deepEqual(names, ['for shop.test', 'for *.shop.test', FALLBACK, FALLBACK]);
    for (const scheme of ['http', 'https'])
      for (const host of ['shop.test', 'any'])
        assert.equal(await visitor.status(`${scheme}://${host}${HEALTH_PATH}`), 200);
  });

  await t.test('it answers challenges for routed names, also for one with only a path', async () => {
    const before = await it.workers();
    assert.equal(await visitor.status(`http://new.test${CHALLENGE}/a-B_1`), 404, 'there is no account yet');
    it.proxy = { ...it.proxy, acme_thumbprint: 'thumb-print_1' };
    await it.tell();
    for (const host of ['new.test', 'shop.test', 'only.shop.test', 'www.test'])
      assert.equal((await visitor.get(`http://${host}${CHALLENGE}/a-B_1`)).body, 'a-B_1.thumb-print_1');
    for (const url of ['<b>', 'a.b', 'a/b', 'a%0a', ''].map((token) => `shop.test${CHALLENGE}/${token}`))
      assert.equal(await visitor.status(`http://${url}`), 404, url);
    assert.equal(await visitor.status(`http://other.test${CHALLENGE}/a`), 404);
    assert.deepEqual(await it.workers(), before);
  });

  await t.test('events are not held back, gRPC keeps its trailers, and an upload passes in pieces', async () => {
    const events = await visitor.open('https://only.shop.test/api', { method: 'POST', body: Buffer.alloc(30e6) });
    assert.match(await text(events), /"bytes":30000000/);
    it.tasks('web', 'a');
    await it.tell();
    const stream = await visitor.open('https://shop.test/events');
    assert.equal(String(await once(stream, 'data')), 'data: first\n\n');
    await it.site('a').next();
    it.site('a').say('release');
    await once(stream, 'end');
    const session = connect('https://grpc.test', { createConnection: () => visitor.secure('grpc.test', 'h2') });
    const call = session.request({ ':method': 'POST', ':path': '/a.B/C', te: 'trailers' }).end();
    const [[trailers], answer] = await Promise.all([once(call, 'trailers') as Promise<unknown[]>, text(call)]);
    assert.deepEqual([answer, (trailers as IncomingHttpHeaders)['grpc-status']], ['b', '0']);
    assert.match(await text(session.request({ ':authority': 'shop.test', ':path': '/api' })), /"port":8082/);
    session.close();
  });

  await t.test('tasks see the client, and only a trusted balancer can name another', async () => {
    const headers = {
      'x-forwarded-for': '192.0.2.1',
      'x-forwarded-proto': 'https',
      'x-forwarded-host': 'h',
      forwarded: 'for=x',
      'x-real-ip': '192.0.2.2',
    };
    const told = async (from = visitor, url = 'http://plain.test/') => {
      const seen = await from.seen(url, { headers });
      return Object.keys(headers).map((name) => seen.headers[name]);
    };
    const h2 = it.stage.address('h2');
    assert.deepEqual(await told(), [h2, 'http', 'plain.test', undefined, h2]);
    assert.deepEqual(await told(it.visitor6, 'https://shop.test/'), [
      ipv6Of('h2'),
      'https',
      'shop.test',
      undefined,
      ipv6Of('h2'),
    ]);
    it.proxy = { ...it.proxy, trusted_networks: [`${h2}/32`, 'fd00:1::/64'] };
    await it.tell();
    await until('it trusts', async () => (await told())[3] !== undefined);
    assert.deepEqual(await told(visitor, 'http://shop.test/'), [
      `192.0.2.1, ${h2}`,
      'https',
      'h',
      'for=x',
      '192.0.2.1',
    ]);
    const forwarded = await visitor.seen('http://plain.test/', { headers: { 'x-forwarded-for': '192.0.2.1' } });
    assert.equal(forwarded.headers['x-real-ip'], '192.0.2.1');
    assert.equal((await visitor.seen('http://plain.test/')).headers['x-forwarded-for'], h2);
    assert.equal(await visitor.status('http://shop.test/'), 308);
    assert.deepEqual(await told(it.visitor6), [ipv6Of('h2'), 'http', 'plain.test', undefined, ipv6Of('h2')]);
    assert.equal(await it.visitor6.status('http://shop.test/', { headers }), 308);
  });

  await t.test('a sticky service keeps each client at its task, however the tasks have come', async () => {
    const chosen = async (): Promise<string[]> => {
      const clients = Array.from({ length: 30 }, (_, i) => ({ headers: { 'x-forwarded-for': `192.0.${i}.7` } }));
      return Promise.all(clients.map(async (visit) => (await visitor.seen('http://sticky.test/', visit)).task));
    };
    it.route('sticky', ['sticky.test:8080,tls=none'], { sticky: true });
    it.tasks('sticky', 'c');
    await it.tellUntil('http://sticky.test/');
    it.tasks('sticky', 'a', 'b', 'c');
    await it.tell();
    const first = await chosen();
    assert.equal(new Set(first).size, 3);
    it.route('reload', ['reload.test:8080,tls=none']);
    await it.tellUntil('http://reload.test/', 503);
    assert.deepEqual(await chosen(), first);
  });

  await t.test('a request that was not sent goes to another task, and one that was is not repeated', async () => {
    it.tasks('web', 'a', ['b', { port: 9 }], ['c', { address: '10.0.0.99' }]);
    await it.tell();
    assert.deepEqual(await visitor.spread('http://plain.test/', 4, { method: 'POST' }), { a: 4 });
    it.tasks('web', 'a');
    await it.tell();
    assert.equal(await visitor.status('http://plain.test/crash', { method: 'POST' }), 502);
    it.site('a').say('count');
    assert.equal(await it.site('a').next(), '1');
  });

  await t.test('it closes an idle connection to a task before the task would', async () => {
    // A backend of its own: one that has idle connections closes a further one at once.
    it.route('idle', ['idle.test:8080,tls=none']);
    it.tasks('idle', 'a');
    // A busy machine may be late, but with HAProxy's default it never happens.
    await until('a connection is closed within the 2 s that Gunicorn waits', async () => {
      await it.tellUntil('http://idle.test/idle');
      return Number(await it.site('a').next()) < 2_000;
    });
  });

  await t.test('canaries get their exact share, and the counts tell them apart', async () => {
    const counted = async () =>
      (await it.sample('web')).map(({ canary, requests, errors }) => [canary, requests, errors]);
    it.services.set('web', { ...it.services.get('web'), canary_percent: 10 });
    it.tasks('web', 'a', 'b', ['c', { canary: true }]);
    await it.tell();
    await visitor.spread('http://plain.test/', 100); // HAProxy ends its round with the weights before
    await it.sample('web');
    const { c = 0 } = await visitor.spread('http://plain.test/', 200);
    assert.ok(Math.abs(c - 20) <= 1, String(c));
    assert.deepEqual(await counted(), [
      [false, 200 - c, 0],
      [true, c, 0],
    ]);
    let failed = 0;
    for (let i = 0; i < 20; i++)
      if ((await visitor.status('http://plain.test/', { headers: { 'x-fail': 'c', 'x-slow': 'c' } })) === 500) failed++;
    const [, canaries] = await it.sample('web');
    assert.deepEqual([canaries?.requests, canaries?.errors], [failed, failed]);
    assert.ok((canaries?.latency ?? 0) >= 0.19, 'the fast answers before do not count');
    it.tasks('web', ['c', { canary: true }]);
    await it.tell();
    assert.deepEqual(await visitor.spread('http://plain.test/', 3), { c: 3 });
    it.tasks('web');
    await it.tell();
    assert.equal(await visitor.status('http://plain.test/'), 503);
    assert.deepEqual(await counted(), [
      [false, 1, 1],
      [true, 3, 0],
    ]);
  });
}
