/** How large the headers of a request may be, and how long it may be quiet. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, type ClientHttp2Stream } from 'node:http2';
import { json } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { manyHeaders } from './headers.js';
import type { ProxyStage } from './stage.js';

type Headers = Record<string, unknown>;

const ROUTES = ['h1.shop.test:8080', 'h2.shop.test:8081,protocol=h2c', 'h1.test:8080,tls=none'];
const SHORT = ['short.test:8080,tls=none,timeout=1s', 'short.shop.test:8081,protocol=h2c,timeout=1s'];

/** `hasClientTimeouts`: whether this HAProxy can give the visitors of a route their own timeout. */
export async function limitTests(t: TestContext, it: ProxyStage, { hasClientTimeouts = true }): Promise<void> {
  const { visitor } = it;
  it.route('limits', [...ROUTES, ...SHORT]);
  it.tasks('limits', 'b');
  await it.tellUntil('http://short.test/');
  const createConnection = () => visitor.secure('h2.shop.test', 'h2');
  const session = connect('https://h2.shop.test', { createConnection, maxHeaderListPairs: 1000 });

  await t.test(
    'headers of 32 KB, and 200 of them, pass in both directions and with both versions of HTTP',
    async () => {
      for (const path of ['/headers/1', '/headers/200']) {
        const sent = manyHeaders(path);
        const areIn = (got: Headers): boolean => Object.entries(sent).every(([name, value]) => got[name] === value);
        for (const host of ['h1.shop.test', 'h2.shop.test']) {
          const response = await visitor.open(`https://${host}${path}`, { headers: sent });
          assert.equal(response.statusCode, 200);
          assert.ok(areIn(response.headers) && areIn((await json(response)) as Headers), `HTTP/1.1 to ${host}${path}`);
          const call = session.request({ ':authority': host, ':path': path, ...sent });
          const [headers] = (await once(call, 'response')) as [Headers];
          assert.ok(areIn(headers) && areIn((await json(call)) as Headers), `HTTP/2 to ${host}${path}`);
        }
      }
    },
  );

  const echo = async (stream: ClientHttp2Stream): Promise<string> => {
    stream.write('word');
    return String(await Promise.race([once(stream, 'data'), once(stream, 'close')]));
  };
  const twoWay = async (host: string): Promise<ClientHttp2Stream> => {
    const stream = session.request({ ':authority': host, ':method': 'POST', ':path': '/echo' });
    assert.equal(await echo(stream.on('error', () => undefined)), 'word');
    return stream;
  };

  await t.test(
    "a route's timeout ends its quiet requests, streams and WebSockets, and not those of others",
    async () => {
      const [stream, socket] = [await twoWay('h2.shop.test'), await visitor.webSocket('h1.test')];
      // The proxy closes this idle connection after 75 s, its usual timeout for clients.
      const idle = visitor.plain();
      idle.resume().write('GET / HTTP/1.1\r\nHost: h1.test\r\n\r\n');
      const beforeUsual = (end: Promise<unknown>): Promise<unknown> =>
        Promise.race([end, new Promise((resolve) => idle.on('close', () => resolve('the usual timeout')))]);
      assert.equal(await beforeUsual(visitor.status('http://short.test/quiet')), 504);
      assert.equal(await beforeUsual((await visitor.webSocket('short.test')).closed), 1006);
      if (hasClientTimeouts) {
        const short = await twoWay('short.shop.test');
        assert.equal(await beforeUsual(new Promise<void>((resolve) => short.on('close', resolve))), undefined);
      }
      assert.deepEqual([await echo(stream), await socket.echo('word')], ['word', 'word']);
      idle.destroy();
      stream.close();
      socket.close();
    },
  );

  session.destroy();
  it.services.delete('limits');
  it.tasks('limits');
  await it.tell();
}
