import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import test, { type TestContext } from 'node:test';
import { keepText } from '../../model/variables/redact.js';
import { makeReadyCheck } from '../../proto/blank.js';
import { createHttpProbe } from './http-probe.js';

/** Checks a server that listens on 127.0.0.1 only. The port is left out of the result. */
async function ask(t: TestContext, listener: RequestListener, addresses = ['127.0.0.1'], late = new AbortController()) {
  const server = createServer(listener).listen(0, '127.0.0.1');
  t.after(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const check = makeReadyCheck({ path: '/up?a=1', port, timeout: 5e9 });
  const answer = await createHttpProbe({ check, containerId: 'c1', addresses }, keepText)(late.signal);
  return typeof answer === 'object' ? [answer.summary.replace(`GET on port ${port} `, ''), answer.output] : answer;
}

test('path: a status from 200 to 299 passes, at any address of the task', async (t) => {
  const listener: RequestListener = ({ url, headers }, response) =>
    response.writeHead(url === '/up?a=1' && headers.host?.startsWith('localhost:') ? 204 : 400).end();
  assert.equal(await ask(t, listener, ['127.0.0.2', '127.0.0.1']), 'passed');
  assert.deepEqual(await ask(t, listener, ['127.0.0.2']), ['failed: connection refused', '']);
});

test('path: a failure shows the answer in one line, unless it is a page', async (t) => {
  const answering = (body: string) => ask(t, (_, response) => response.writeHead(503).end(body));
  assert.deepEqual(await answering('no\r\n\u001b database\n'), ['answered 503', 'no database']);
  assert.deepEqual(await answering('<html>Sorry</html>'), ['answered 503', '']);
});

test('path: a failure does not show the path, also if the answer repeats it', async (t) => {
  const answer = await ask(t, ({ url }, response) => response.writeHead(404).end(`no route for GET:${url}`));
  assert.deepEqual(answer, ['answered 404', 'no route for GET:(hidden)']);
});

test('path: a redirect is not followed', async (t) => {
  const answer = await ask(t, ({ url }, response) =>
    response.writeHead(url === '/' ? 200 : 302, { location: '/' }).end(),
  );
  assert.deepEqual(answer, ['answered 302', 'redirects are not followed']);
});

test('path: an endless answer is cut off', async (t) => {
  const answer = await ask(t, (_, response) => {
    const more = (): void => void response.write('x'.repeat(64 * 1024));
    response.writeHead(500).on('drain', more);
    more();
  });
  assert.deepEqual(answer, ['answered 500', `${'x'.repeat(197)}…`]);
});

test('path: no answer in time, and one that is not HTTP, are failures', async (t) => {
  const late = new AbortController();
  assert.deepEqual(await ask(t, () => late.abort(), undefined, late), ['got no answer within 5s', '']);
  assert.match(String(await ask(t, ({ socket }) => socket.end('SSH-2.0\r\n'))), /^failed: Parse Error/);
});
