/** What the options of routes do to requests for the app of the comparison with Caddy. */
import assert from 'node:assert/strict';
import { buffer } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { until } from '../lab/run.js';
import type { Talk } from '../networks/stage.js';
import { GZIP, HOSTS, Observer } from './caddy/observe.js';
import { APP_PORTS, PAGE, PIECE } from './caddy/protocol.js';
import type { ProxyStage } from './stage.js';

/** `app` is the result of `serveApp`. */
export async function contentTests(t: TestContext, it: ProxyStage, app: Talk): Promise<void> {
  const { visitor } = it;
  const observer = new Observer(visitor, it.stage.address('h2'), app);

  await t.test('compression is on unless the route says otherwise, and spares a stream', async () => {
    const options = { 'on.test': ',compress=true', 'off.test': ',compress=false', 'unset.test': '' };
    const listCompressing = async (): Promise<string> => {
      const hosts: string[] = [];
      for (const host of Object.keys(options)) {
        const { length } = await buffer(await visitor.open(`http://${host}/page`, { headers: GZIP }));
        if (length < PAGE.length / 10) hosts.push(host);
      }
      return hosts.join();
    };
    it.route(
      'text',
      Object.entries(options).map(([host, option]) => `${host}:${APP_PORTS.http},tls=none${option}`),
    );
    it.tasks('text', 'a');
    await it.tellUntil('http://on.test/');
    assert.equal(await listCompressing(), 'on.test,unset.test');
    assert.equal((await observer.fetch('http://on.test/page', { headers: GZIP })).body, 'the page');
    assert.equal((await observer.view('http://off.test/', { headers: GZIP }))['accept-encoding'], 'gzip');
    assert.equal((await observer.readPiece('http://on.test/lines')).piece, PIECE);
  });

  await t.test('a visitor who has left does not delay the stop of a task, and counts as no error', async () => {
    await it.sample('text');
    const socket = observer.write('GET /quiet', [], 'unset.test');
    assert.deepEqual(await observer.watchClose(() => socket.destroy()), { app: 'open, closed' });
    it.tasks('text', 'b');
    await it.tell();
    await until('nothing is open', async () => !(await it.state()).open.includes('text.a'));
    assert.equal((await it.countRequests('text')).cut, undefined);
    assert.deepEqual(
      (await it.sample('text')).filter(({ errors }) => errors > 0),
      [],
    );
  });

  await t.test('a redirect can replace a path, and then leads to no other host than its own', async () => {
    const routes = [
      '/old,redirect=/new/place',
      '/up,redirect=/',
      '/card,redirect=/dav/',
      '/cal,redirect=b.test/dav/,strip=true',
      '/away,redirect=b.test/c,strip=true',
      ',redirect=/app',
    ];
    it.route(
      'moves',
      routes.map((route) => `moves.test${route},tls=none`),
    );
    await it.tellUntil('http://moves.test/old', 308);
    for (const [path, location] of Object.entries({
      '/old': '/new/place',
      '/old/a%20b/old?q=1&r=/old': '/new/place/a%20b/old?q=1&r=/old',
      '/old/a=b=c': '/new/place/a=b=c',
      '/card': '/dav/',
      '/card/': '/dav/',
      '/card/a=b/?c': '/dav/a=b/?c',
      '/cal?q': 'https://b.test/dav/?q',
      '/cal/a': 'https://b.test/dav/a',
      '/up': '/',
      '/up//other.test': '/other.test',
      '/up/\\other.test': '/other.test',
      '/away/d?e': 'https://b.test/c/d?e',
      '/older': '/app/older',
    }))
      assert.deepEqual(await visitor.get(`http://moves.test${path}`), { status: 308, location, body: '' });
  });

  await t.test('a task that comes later is reached by HTTPS, and by WebSocket beside h2c', async () => {
    // It gets its servers by commands, and not from a file.
    for (const key of ['app.later', 'app.a']) {
      it.tasks('app', ['a', { key }]);
      await it.tell();
      assert.equal((await observer.view(`http://${HOSTS.https}/`)).servername, HOSTS.https);
      assert.equal((await observer.fetch(`http://${HOSTS.h2c}/`)).body, '2.0');
      assert.equal((await observer.upgrade(HOSTS.h2c, 'websocket', 'client')).echo, 'hello');
    }
  });
}
