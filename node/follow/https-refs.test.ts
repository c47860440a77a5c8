import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import test, { type TestContext } from 'node:test';
import { SystemClock } from '../../lib/clock.js';
import { serverCertificate } from '../../manager/monitoring/channels/testing/certificate.js';
import { GitRefusal } from '../../manager/services/follows/runner.js';
import { makeStackFollow } from '../../proto/follow-objects.js';
import { HttpsRefs } from './https-refs.js';

const { signal } = new AbortController();
const certificate = await serverCertificate('localhost');
const ADVERTISEMENT = { 'Content-Type': 'application/x-git-upload-pack-advertisement' };

/** The real git-http-backend(1). `intercept` returns whether it has answered in its place. */
async function startServer(t: TestContext, hashFunction = 'sha1') {
  const root = mkdtempSync(join(tmpdir(), 'swarm-https-'));
  const env = { PATH: process.env['PATH'], HOME: root, GIT_CONFIG_NOSYSTEM: '1' };
  const git = (...args: string[]): string =>
    execFileSync('git', ['-c', 'user.name=Ana', '-c', 'user.email=a@example.com', ...args], {
      ...{ env: { ...env, GIT_DIR: join(root, 'shop.git') }, encoding: 'utf8', input: '' },
    }).trim();
  git('init', '-q', '--bare', `--object-format=${hashFunction}`);
  const commit = (subject: string, ...refs: string[]): string => {
    const id = git('commit-tree', '-m', subject, git('mktree'));
    for (const ref of refs) git('update-ref', ref, id);
    return id;
  };
  commit('Another', 'refs/heads/main-2', 'refs/pull/1/head');
  const state = {
    ...{ head: commit('The first', 'refs/heads/main'), speaksVersion2: true, connections: 0, sent: '' },
    logins: [] as string[],
    intercept: (_request: IncomingMessage, _response: ServerResponse): unknown => false,
  };
  const serve = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { method, url = '', headers } = request;
    state.logins.push(Buffer.from(headers.authorization?.replace(/^Basic /, '') ?? '', 'base64').toString());
    if (state.intercept(request, response)) return;
    const [path, query] = url.split('?');
    const variables = {
      ...{ ...env, GIT_PROJECT_ROOT: root, GIT_HTTP_EXPORT_ALL: '1', CONTENT_TYPE: headers['content-type'] },
      ...{ REQUEST_METHOD: method, PATH_INFO: path, QUERY_STRING: query },
      GIT_PROTOCOL: state.speaksVersion2 ? headers['git-protocol']?.toString() : '',
    };
    const output = execFileSync('git', ['http-backend'], { env: variables, input: await buffer(request) }).toString();
    const [head = '', body = ''] = output.split('\r\n\r\n');
    state.sent += body;
    response.writeHead(200, { 'Content-Type': /^Content-Type: (.*)/m.exec(head)?.[1] }).end(body);
  };
  const server = createServer(certificate, (request, response) => void serve(request, response));
  server.keepAliveTimeout = 0;
  await once(server.on('connection', () => state.connections++).listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    server.close().closeAllConnections();
    rmSync(root, { recursive: true });
  });
  const origin = `https://localhost:${(server.address() as AddressInfo).port}`;
  const systemCas = join(root, 'system.pem');
  const refs = new HttpsRefs(new SystemClock(), [join(root, 'missing.pem'), systemCas]);
  const find = ({ url = `${origin}/shop.git`, branch = 'main', token = '', ca = certificate.ca } = {}) => {
    const follow = makeStackFollow({ spec: { url, ca_certificate: ca }, credentials: { token } });
    return refs.find(follow, `refs/heads/${branch}`, signal);
  };
  return Object.assign(state, { origin, systemCas, commit, find });
}

const requireLogin = (request: IncomingMessage, response: ServerResponse): unknown =>
  request.headers.authorization === undefined && response.writeHead(401).end();

for (const hashFunction of ['sha1', 'sha256'])
  test(`polls share a connection, and download no pull requests, with ${hashFunction}`, async (t) => {
    const server = await startServer(t, hashFunction);
    assert.equal(await server.find(), server.head);
    const next = server.commit('The second', 'refs/heads/main');
    assert.equal(await server.find(), next);
    assert.equal(await server.find({ branch: 'mai' }), undefined);
    assert.equal(server.connections, 1);
    assert.doesNotMatch(server.sent, /refs\/pull/);
  });

test('a server without version 2 of the protocol is understood', async (t) => {
  const server = await startServer(t);
  server.speaksVersion2 = false;
  assert.deepEqual([await server.find(), await server.find({ branch: 'mai' })], [server.head, undefined]);
  assert.doesNotMatch(server.sent, /version 2/);
});

test("the token is given when the server asks, and after a redirect only to the stack's server", async (t) => {
  const [server, other] = [await startServer(t), await startServer(t)];
  const token = 'a/token:with@signs';
  await server.find({ token });
  assert.deepEqual(server.logins.splice(0), ['', '']);
  const moved = { to: '' };
  server.intercept = (request, response) =>
    requireLogin(request, response) ||
    (request.url?.startsWith('/old/') &&
      response.writeHead(301, { Location: request.url.replace('/old', `${moved.to}/shop.git`) }).end());
  const url = `${server.origin.replace('//', '//ana%40acme@')}/old/`;
  assert.equal(await server.find({ url, token }), server.head);
  assert.deepEqual(new Set(server.logins), new Set(['', `ana@acme:${token}`]));
  await assert.rejects(server.find(), { code: 'GIT_UNREACHABLE', message: /Authentication failed/ });
  [moved.to, other.intercept] = [other.origin, requireLogin];
  await assert.rejects(server.find({ url, token }), { message: /Authentication failed/ });
  assert.deepEqual(other.logins, ['']);
  moved.to = other.origin.replace('https', 'http');
  await assert.rejects(server.find({ url, token }), { message: /no repository with https/ });
});

test('the token is given if only the second request is refused, and a pause is passed on', async (t) => {
  const server = await startServer(t);
  server.intercept = (request, response) => request.method === 'POST' && requireLogin(request, response);
  assert.equal(await server.find({ token: 't0ken' }), server.head);
  server.intercept = (_request, response) => response.writeHead(429, { 'Retry-After': '90' }).end();
  const isPause = ({ cause }: Error) => cause instanceof GitRefusal && cause.retryAfter === 90_000 && !cause.isLogin;
  await assert.rejects(server.find(), isPause);
});

test("the host's authorities count from when they are installed, unless the stack has its own", async (t) => {
  const server = await startServer(t);
  const { ca: otherCa } = await serverCertificate('localhost');
  writeFileSync(server.systemCas, otherCa);
  await assert.rejects(server.find({ ca: '' }), { code: 'GIT_UNREACHABLE', message: /: [^;]*certificate[^;]*$/ });
  writeFileSync(server.systemCas, `${otherCa}\n${certificate.ca}`);
  assert.equal(await server.find({ ca: '' }), server.head);
  await assert.rejects(server.find({ ca: otherCa }), { message: /certificate/ });
});

test('a connection that the server closes as a poll begins fails no poll', async (t) => {
  const server = await startServer(t);
  await server.find();
  server.intercept = ({ socket }) => server.connections === 1 && socket.destroy();
  assert.equal(await server.find(), server.head);
});

test('an answer that is no list of refs is a failure, and not a missing branch', async (t) => {
  const server = await startServer(t);
  for (const [status, headers, body, message] of [
    [429, { 'Content-Type': 'text/plain' }, 'Retry later\n', /\(HTTP 429\): Retry later$/],
    [503, { 'Content-Type': 'text/html' }, '<p>Down</p>', /\(HTTP 503\)$/],
    [200, { 'Content-Type': 'text/html' }, '<p>Sign in</p>', /not as a git server does/],
    [302, { Location: '/shop.git/info/refs?service=git-upload-pack' }, '', /in a circle/],
    [200, ADVERTISEMENT, '000fERR no disk', /: no disk$/],
    [200, ADVERTISEMENT, '001e# service=git-upload-pack\n0000003f12', /cut off/],
    [200, ADVERTISEMENT, '<html>', /not in git's protocol/],
  ] as const) {
    server.intercept = (_request, response) => response.writeHead(status, headers).end(body);
    await assert.rejects(server.find(), { code: 'GIT_UNREACHABLE', message });
  }
});
