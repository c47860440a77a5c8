/** How much callers without a certificate can cost a manager. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import test from 'node:test';
import { connect as connectTls, createSecureContext, type TLSSocket } from 'node:tls';
import { SystemClock } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { SystemRandom } from '../../../lib/random.js';
import { NodeCa } from '../../../proto/load.js';
import { makeNode } from '../../../proto/objects.js';
import { parseAddr } from '../../../proto/rpc/address.js';
import { connect, unary } from '../../../proto/rpc/client.js';
import { createNodeCsr, generateKeys } from '../../../proto/x509.js';
import { startCa } from '../../testing/ca.js';
import { rotateJoinToken } from './tokens.js';

const clock = new SystemClock();
const csr = async (): Promise<Buffer> => Buffer.from(await createNodeCsr(await generateKeys()));

test('strangers: the number of their connections is limited, a new one still finds room, and nodes keep theirs', async (t) => {
  const MOST = 6;
  const SURPLUS = 3;
  const ca = await startCa(clock, { strangersMax: MOST });
  t.after(() => ca.server.close({ graceMs: 0 }));
  const node = connect(NodeCa, { addr: ca.addr, identity: ca.identity });
  await unary(node, 'GetRootCaCertificate', {});
  const { host, port } = parseAddr(ca.addr);
  // Otherwise each connection reads the system's roots.
  const secureContext = createSecureContext({ ca: ca.root.certificatePem });
  const sockets: TLSSocket[] = [];
  let left = 0;
  const { promise: surplusGone, resolve: areGone } = Promise.withResolvers<void>();
  const knock = async (): Promise<void> => {
    const socket = connectTls({ host, port, secureContext, ALPNProtocols: ['h2'], rejectUnauthorized: false });
    sockets.push(socket);
    socket.on('error', () => undefined);
    socket.once('close', () => ++left === SURPLUS && areGone());
    await once(socket, 'data'); // the server has accepted the connection and sent its settings
    socket.resume();
  };
  while (sockets.length < MOST + SURPLUS) await Promise.all(Array.from({ length: SURPLUS }, knock));
  await surplusGone;

  const joining = connect(NodeCa, { addr: ca.addr, rootPem: ca.root.certificatePem });
  const { worker_join_token: token } = ca.cluster.root_ca;
  assert.equal((await unary(joining, 'IssueNodeCertificate', { token, csr: await csr() })).role, 'worker');
  await unary(node, 'GetRootCaCertificate', {});
  assert.equal(left, SURPLUS + 1, 'whoever joined took the place of the oldest');
  for (const client of [node, joining]) client.close();
  for (const socket of sockets) socket.destroy();
});

test('strangers: their messages are limited in size and number', async (t) => {
  const ca = await startCa(clock);
  t.after(() => ca.server.close({ graceMs: 0 }));
  const client = connect(NodeCa, { addr: ca.addr, rootPem: ca.root.certificatePem });
  const { worker_join_token: token } = ca.cluster.root_ca;
  const large = Buffer.alloc(limits.stranger_message_bytes_max);
  await assert.rejects(unary(client, 'IssueNodeCertificate', { token, csr: large }), { code: 'LIMIT_REACHED' });
  client.close();

  const session = connectHttp2(`https://${ca.addr}`, { rejectUnauthorized: false });
  const [settings] = (await once(session, 'remoteSettings')) as [{ maxConcurrentStreams?: number }];
  assert.equal(settings.maxConcurrentStreams, limits.stranger_calls_max);
  session.destroy();
});

test('strangers: a malformed token causes no call to other managers, and many wrong ones share one call', async (t) => {
  let barriers = 0;
  const barrier = (): Promise<void> => {
    barriers++;
    return new Promise((resolve) => setImmediate(resolve));
  };
  const ca = await startCa(clock, { barrier });
  t.after(() => ca.server.close({ graceMs: 0 }));
  const client = connect(NodeCa, { addr: ca.addr, rootPem: ca.root.certificatePem });
  t.after(() => client.close());
  const request = await csr();
  const ask = (token: string): Promise<unknown> => unary(client, 'IssueNodeCertificate', { token, csr: request });
  await assert.rejects(ask('SWMTKN-1-x'), { code: 'TOKEN_FORMAT' });
  await assert.rejects(ask(rotateJoinToken('0'.repeat(50), new SystemRandom())), { code: 'TOKEN_INVALID' });
  await assert.rejects(unary(client, 'IssueNodeCertificate', { csr: request }), { code: 'TOKEN_INVALID' });
  assert.equal(barriers, 0);
  const wrong = rotateJoinToken(ca.cluster.root_ca.digest, new SystemRandom());
  await Promise.all(Array.from({ length: 40 }, () => assert.rejects(ask(wrong), { code: 'TOKEN_INVALID' })));
  assert.ok(barriers > 0 && barriers < 40, String(barriers));
});

test('strangers: a caller that gave up joining because the managers were slow does not become a node', async (t) => {
  let ask = (): void => undefined;
  let answer = (): void => undefined;
  const asked = new Promise<void>((resolve) => (ask = resolve));
  const answered = new Promise<void>((resolve) => (answer = resolve));
  const barrier = (): Promise<void> => {
    ask();
    return answered;
  };
  const ca = await startCa(clock, { barrier });
  t.after(() => ca.server.close({ graceMs: 0 }));
  const client = connect(NodeCa, { addr: ca.addr, rootPem: ca.root.certificatePem });
  t.after(() => client.close());
  const { worker_join_token: token } = ca.cluster.root_ca;
  const request = { token, csr: await csr() };
  const patience = new AbortController();
  const first = unary(client, 'IssueNodeCertificate', request, { signal: patience.signal });
  await asked;
  patience.abort();
  await assert.rejects(first, { code: 'CANCELLED' });
  // On the same connection, so the manager has received the cancellation.
  await unary(client, 'GetRootCaCertificate', {});
  answer();
  const { node_id: id } = await unary(client, 'IssueNodeCertificate', request);
  assert.deepEqual(
    [...ca.store.view.nodes.values()].map((node) => node.id),
    ['m1', id],
  );
});

test('strangers: a join token cannot create an unlimited number of nodes', async (t) => {
  const ca = await startCa(clock);
  t.after(() => ca.server.close({ graceMs: 0 }));
  for (let left = limits.nodes_max - ca.store.view.nodes.size, i = 0; left > 0; left -= limits.transaction_changes_max)
    await ca.store.update(() =>
      Array.from({ length: Math.min(left, limits.transaction_changes_max) }, () => ({
        action: 'create',
        kind: 'node',
        object: makeNode({ id: `n${i++}` }),
      })),
    );
  const client = connect(NodeCa, { addr: ca.addr, rootPem: ca.root.certificatePem });
  t.after(() => client.close());
  const { worker_join_token: token } = ca.cluster.root_ca;
  await assert.rejects(unary(client, 'IssueNodeCertificate', { token, csr: await csr() }), {
    code: 'LIMIT_REACHED',
    message: /number of nodes/,
  });
  assert.equal(ca.store.view.nodes.size, limits.nodes_max);
});
