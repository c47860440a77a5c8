import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import test, { type TestContext } from 'node:test';
import { SystemClock } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { fetchHubDigest } from './docker-hub.js';

const DIGEST = `sha256:${'1'.repeat(64)}`;
const answer: RequestListener = ({ url = '' }, response) =>
  response.writeHead(200, { 'Docker-Content-Digest': DIGEST }).end(url.startsWith('/token') ? '{"token":"t"}' : '');

/** Starts a stand-in for Docker Hub. */
async function setUp(t: TestContext, listener = answer) {
  const requests: string[] = [];
  const server = createServer(listener).listen(0, '127.0.0.1');
  server.on('request', ({ method, url = '', headers }) => {
    requests.push(`${method} ${decodeURIComponent(url)} ${headers.authorization ?? 'anonymous'}`);
  });
  await once(server, 'listening');
  t.after(() => server.close().closeAllConnections());
  const registry = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const stop = new AbortController();
  const hub = { tokens: `${registry}/token`, registry };
  const options = { clock: new SystemClock(), log: silentLog, signal: stop.signal, hub };
  return { requests, server, stop, ask: (image: string, login = '') => fetchHubDigest({ image, login }, options) };
}

test('docker hub: the digest comes from a HEAD request, with a token for the login', async (t) => {
  const { requests, ask } = await setUp(t);
  const login = Buffer.from('{"Username":"me","Password":"secret"}').toString('base64url');
  assert.deepEqual([await ask('nginx'), await ask('docker.io/shop/web:7', login)], [DIGEST, DIGEST]);
  assert.deepEqual(requests, [
    'GET /token?service=registry.docker.io&scope=repository:library/nginx:pull anonymous',
    'HEAD /v2/library/nginx/manifests/latest Bearer t',
    `GET /token?service=registry.docker.io&scope=repository:shop/web:pull Basic ${btoa('me:secret')}`,
    'HEAD /v2/shop/web/manifests/7 Bearer t',
  ]);
});

test('docker hub: it hears nothing of images of other registries', async (t) => {
  const { requests, ask } = await setUp(t);
  assert.deepEqual([await ask('registry.example/web:7'), requests], [undefined, []]);
});

test('docker hub: after a refusal, a redirect or an unreadable answer, the digest is unknown', async (t) => {
  for (const status of [401, 429, 307, 200]) {
    const { requests, ask } = await setUp(t, (_, response) => response.writeHead(status, { Location: '/x' }).end('<'));
    assert.deepEqual([await ask('nginx'), requests.length], [undefined, 1], String(status));
  }
});

test('docker hub: the signal ends a request without an answer', async (t) => {
  const { server, stop, ask } = await setUp(t, () => undefined);
  server.on('request', () => stop.abort());
  assert.equal(await ask('nginx'), undefined);
});

test('docker hub: an image with a digest is asked for by that digest', async (t) => {
  const { requests, ask } = await setUp(t);
  await ask(`nginx:1@${DIGEST}`);
  assert.equal(requests[1], `HEAD /v2/library/nginx/manifests/${DIGEST} Bearer t`);
});
