import assert from 'node:assert/strict';
import test, { afterEach, beforeEach } from 'node:test';
import { computeRootDigest } from '../../../proto/join-token.js';
import { makeCluster, makeNode } from '../../../proto/objects.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';

let fake: FakeSwarm;
beforeEach(async () => {
  fake = await FakeSwarm.start();
});
afterEach(() => fake.stop());

const [OLD, NEW] = ['old root\n', 'new root\n'];
const [old, next] = [computeRootDigest(OLD), computeRootDigest(NEW)];

/** Sets the cluster to its state before, during or after a rotation. */
function at(stage: 'before' | 'during' | 'after'): void {
  const rotation = stage === 'during' ? { certificate: Buffer.from(NEW) } : null;
  const root_ca = {
    certificate: Buffer.from(stage === 'after' ? NEW : OLD),
    digest: stage === 'after' ? next : old,
    rotation,
  };
  fake.cluster = makeCluster({ id: 'c1', version: { index: 7 }, root_ca });
}
function node(id: string, issuer: string, roots: string[], state: 'ready' | 'down' = 'ready'): void {
  const description = { hostname: `host-${id}`, ...(issuer !== '' && { tls_info: { issuer, roots } }) };
  fake.nodes.set(id, makeNode({ id, status: { state }, description }));
}

test('ca shows the root; during a rotation also the nodes that it waits for, and why', async () => {
  at('before');
  assert.deepEqual(await fake.swarm(['ca']), { code: 0, out: OLD, err: '' });
  at('during');
  node('n1', next, [next, old]);
  node('n2', old, [old], 'down');
  node('n3', '', []);
  assert.deepEqual(await fake.swarm(['ca']), {
    code: 0,
    out: OLD,
    err:
      `desired root digest: ${next}\n  rotated TLS certificates:  1/3 nodes\n  rotated CA certificates:   0/3 nodes\n` +
      '  waiting for host-n2, which is down: start it, or run "swarm node rm --force n2" if it is lost\n' +
      '  waiting for host-n3\n',
  });
});

test('ca --rotate waits until only the new root is trusted, and shows it', async () => {
  at('before');
  node('n1', old, [old]);
  node('n2', next, [next, old], 'down'); // drops the old root when it is back
  let looks = 0;
  fake.onRequest = (method) => {
    if (method !== 'ListNodes') return;
    looks++;
    if (looks === 1) at('during');
    if (looks === 3) node('n1', next, [next, old]);
    if (looks === 4) at('after');
    if (looks === 6) node('n1', next, [next]);
  };
  const { code, out, err } = await fake.swarm(['ca', '--rotate', '--cert-expiry', '48h']);
  assert.deepEqual([code, out, looks], [0, NEW, 6]);
  assert.match(
    err,
    /waiting for host-n1\n[^]*rotated TLS certificates: {2}2\/2 nodes\n[^]*rotated CA certificates: {3}2\/2 nodes/,
  );
  const [request] = fake.sent('UpdateCluster') as { version: number; spec: { node_cert_expiry: number } }[];
  assert.deepEqual([request?.version, request?.spec.node_cert_expiry], [7, 48 * 3600e9]);
});

test("ca --rotate: --detach and --quiet print nothing; the user's own root is sent", async () => {
  at('after');
  node('n1', next, [next]);
  const readFile = (path: string): string => `text of ${path}`;
  const own = ['--ca-cert', 'root.crt', '--ca-key', 'root.key'];
  assert.deepEqual(await fake.swarm(['ca', '--rotate', '-d', ...own], { readFile }), { code: 0, out: '', err: '' });
  assert.deepEqual(await fake.swarm(['ca', '--rotate', '-q']), { code: 0, out: '', err: '' });
  const sent = fake.sent('UpdateCluster') as { rotate_root: { certificate: Buffer; key: Buffer } }[];
  assert.deepEqual(
    sent.map(({ rotate_root: { certificate, key } }) => [certificate.toString(), key.toString()]),
    [
      ['text of root.crt', 'text of root.key'],
      ['', ''],
    ],
  );
});

test('ca and update: an external CA signs with the root that its line names, otherwise with the new or current one', async () => {
  at('after');
  const readFile = (path: string): string => `text of ${path}`;
  const line = 'protocol=cfssl,url=https://ca/sign';
  const own = ['--ca-cert', 'root.crt', '--external-ca', line, '--external-ca', `${line}2,cacert=other.crt,a=b`];
  assert.equal((await fake.swarm(['ca', '--rotate', '-d', ...own], { readFile })).code, 0);
  assert.equal((await fake.swarm(['update', '--external-ca', line], { readFile })).out, 'Swarm updated.\n');
  const sent = fake.sent('UpdateCluster') as { spec: { external_cas: { url: string; ca_cert: Buffer }[] } }[];
  assert.deepEqual(
    sent.map(({ spec }) => spec.external_cas.map(({ url, ca_cert }) => `${url} ${ca_cert.toString().trim()}`)),
    [['https://ca/sign text of root.crt', 'https://ca/sign2 text of other.crt'], ['https://ca/sign new root']],
  );
  for (const [bad, expected] of [
    ['url=https://ca', /protocol=cfssl/],
    ['protocol=acme,url=https://ca', /protocol=cfssl/],
    ['protocol=cfssl', /url=URL/],
    ['cfssl', /NAME=VALUE/],
  ] as const) {
    const { code, err } = await fake.swarm(['update', '--external-ca', bad]);
    assert.equal(code, 1);
    assert.match(err, expected);
  }
});

test('ca: flags that need others are refused, and nothing is sent', async () => {
  for (const [flags, message] of [
    [['--cert-expiry', '48h'], /--cert-expiry requires --rotate/],
    [['--ca-cert', 'x'], /--ca-cert requires --rotate/],
    [['--rotate', '--ca-cert', 'x'], /--ca-cert requires --ca-key or --external-ca/],
    [['--rotate', '--external-ca', 'x'], /--external-ca requires --ca-cert/],
    [['--rotate', '--ca-key', 'x'], /--ca-key requires --ca-cert/],
  ] as const) {
    const { code, err } = await fake.swarm(['ca', ...flags]);
    assert.equal(code, 1);
    assert.match(err, message);
  }
  assert.deepEqual(fake.sent('UpdateCluster'), []);
});
