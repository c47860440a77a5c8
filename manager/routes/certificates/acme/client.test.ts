/** What pebble never answers. e2e/scenarios/https/acme.e2e.ts has the protocol itself. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { OutgoingHttpHeaders } from 'node:http';
import { createServer } from 'node:https';
import { text } from 'node:stream/consumers';
import { test, type TestContext } from 'node:test';
import { DAY, HOUR, SimClock, SystemClock } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import { freePort } from '../../../../lib/testing/free-port.js';
import { makeAcmeSettings } from '../../../../proto/blank.js';
import { AuthorityFailure } from '../authority.js';
import { generateKeyPem } from '../issuers.js';
import { ownCertificate } from '../testing/own-certificate.js';
import { AcmeClient } from './client.js';

const { leaf: cert, key, root } = await ownCertificate(['127.0.0.1'], new SystemClock().now(), DAY);
const account = { key: await generateKeyPem(), account_url: 'https://127.0.0.1/account' };
const ORDER = { host: 'shop.example.com', profile: '', replaces: 'a.b' };

type Scripted = [status: number, body: object | string, headers?: OutgoingHttpHeaders] | 'silence';
const problem = (type: string, detail = type) => ({ type: `urn:ietf:params:acme:error:${type}`, detail });
const decoded = (part: string): unknown => JSON.parse(Buffer.from(part, 'base64url').toString());

/** Answers each POST with the next of `script`. */
async function stage(t: TestContext, script: Scripted[]) {
  const port = await freePort();
  const base = `https://127.0.0.1:${port}`;
  const posts: { nonce: string; payload: unknown }[] = [];
  let nonces = 0;
  const server = createServer({ cert, key }, (request, answer) => {
    const directory = { newNonce: `${base}/nonce`, newAccount: `${base}/account`, newOrder: `${base}/order` };
    if (request.method === 'GET') return void answer.end(JSON.stringify(directory));
    answer.setHeader('replay-nonce', `n${++nonces}`);
    if (request.method === 'HEAD') return void answer.end();
    void text(request).then((body) => {
      const jws = JSON.parse(body) as { protected: string; payload: string };
      posts.push({ nonce: (decoded(jws.protected) as { nonce: string }).nonce, payload: decoded(jws.payload) });
      const next = script.shift() ?? 'silence';
      if (next === 'silence') server.emit('silence');
      else answer.writeHead(next[0], next[2]).end(typeof next[1] === 'string' ? next[1] : JSON.stringify(next[1]));
    });
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const clock = new SimClock();
  const settings = makeAcmeSettings({ directory: `${base}/dir`, ca_certificate: root });
  const client = new AcmeClient(settings, clock, new AbortController().signal);
  const failure = () =>
    client.placeOrder(account, ORDER).then(
      () => assert.fail('it has succeeded'),
      (error: unknown) => {
        assert.ok(error instanceof AuthorityFailure, String(error));
        return [error.kind, error.message, error.retryAt && error.retryAt - clock.now()];
      },
    );
  return { server, client, clock, posts, failure };
}

test('ACME: a refused nonce is replaced by that of the refusal, and "replaces" needs ARI', async (t) => {
  const location = 'https://127.0.0.1/order/1';
  const { client, posts } = await stage(t, [
    [400, problem('badNonce')],
    [400, problem('badNonce')],
    [201, {}, { location }],
  ]);
  assert.equal(await client.placeOrder(account, ORDER), location);
  assert.deepEqual(
    posts.map(({ nonce }) => nonce),
    ['n1', 'n2', 'n3'],
  );
  assert.deepEqual(posts[2]?.payload, { identifiers: [{ type: 'dns', value: ORDER.host }] });
});

test('ACME: each failure has its kind, its reason in one line, and the time of Retry-After', async (t) => {
  const inAnHour = new Date(new SimClock().now() + HOUR).toUTCString();
  const { failure } = await stage(t, [
    [429, problem('rateLimited', 'too many\n\u001b[31mcertificates'), { 'retry-after': '120' }],
    [503, '<html>', { 'retry-after': inAnHour }],
    [429, '', { 'retry-after': '9'.repeat(400) }],
    [500, problem('serverInternal'), { 'retry-after': 'soon' }],
    [400, { ...problem('rejectedIdentifier', 'no:'), subproblems: [{ detail: 'forbidden by policy' }] }],
    [400, problem('accountDoesNotExist')],
    [201, {}, { location: 'http://127.0.0.1/order/1' }],
  ]);
  const said = (reason: string): string => `the authority answers: ${reason}`;
  for (const expected of [
    ['postponed', said('too many [31mcertificates'), 120_000],
    ['unavailable', said('status 503'), HOUR],
    ['postponed', said('status 429'), 7 * DAY],
    ['postponed', said('serverInternal'), undefined],
    ['refused', said('no: forbidden by policy'), undefined],
    ['no_account', said('accountDoesNotExist'), undefined],
    ['postponed', 'the response of the authority is not valid ACME: check --acme-directory', undefined],
  ])
    assert.deepEqual(await failure(), expected);
});

test('ACME: when the authority is silent, the requests that wait behind fail without being sent', async (t) => {
  const { server, clock, posts, failure } = await stage(t, ['silence']);
  const failures = Promise.all([failure(), failure(), failure()]);
  await once(server, 'silence');
  await clock.advance(limits.acme_request_ms);
  for (const [kind, message] of await failures) {
    assert.equal(kind, 'unavailable');
    assert.match(String(message), /^the leader cannot reach https:.*: no answer within 60 seconds$/);
  }
  assert.equal(posts.length, 1);
});
