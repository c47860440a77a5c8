/** Tests the steps of a rotation of the root, one by one. */
import assert from 'node:assert/strict';
import { webcrypto, X509Certificate } from 'node:crypto';
import test from 'node:test';
import { SystemClock } from '../../../lib/clock.js';
import { SystemRandom } from '../../../lib/random.js';
import { computeRootDigest } from '../../../proto/join-token.js';
import { NodeCa } from '../../../proto/load.js';
import { makeCluster, makeNode } from '../../../proto/objects.js';
import { verifyNodeCertificate } from '../../../proto/rpc/certificate.js';
import { connect, unary } from '../../../proto/rpc/client.js';
import { LiveIdentity } from '../../../proto/rpc/identity.js';
import { splitCertificates } from '../../../proto/rpc/roots.js';
import type { Cluster, Node } from '../../../proto/types.js';
import {
  BasicConstraintsExtension,
  createNodeCsr,
  generateKeys,
  Name,
  privateKeyToPem,
  X509Certificate as ParsedCertificate,
  X509CertificateGenerator,
} from '../../../proto/x509.js';
import { forge, startCa } from '../../testing/ca.js';
import { createCluster, getClusterRoot, getTrustedRootsPem } from './cluster.js';
import { beginRotation, completeRotation } from './rotation.js';
import { issueForSelf } from './sign.js';

const random = new SystemRandom();
const now = new SystemClock().now();
const DAY = 24 * 3_600_000;
const YEAR = 365 * DAY;
const NONE = { certificate: Buffer.alloc(0), key: Buffer.alloc(0) };

async function rotating(): Promise<{ before: Cluster; cluster: Cluster }> {
  const before = await createCluster({ spec: {}, now, random });
  const rotation = await beginRotation(before, NONE, { now, random, identity: undefined });
  return { before, cluster: makeCluster({ ...before, root_ca: { ...before.root_ca, rotation } }) };
}

const certified = (id: string, issuer: string, roots: string[] = []): Node =>
  makeNode({ id, spec: { role: 'manager' }, description: { hostname: `host-${id}`, tls_info: { issuer, roots } } });

test('rotation: nodes that know only the old root, or only the new one, trust the new certificates', async () => {
  const { before, cluster } = await rotating();
  const identity = await issueForSelf({ cluster, nodeId: 'm1', now, random });
  const [own = '', cross = ''] = splitCertificates(identity.certificatePem);
  const between = [new X509Certificate(cross)];
  const check = (rootPem: string, way = between) =>
    verifyNodeCertificate(new X509Certificate(own), { rootPem }, now, way);
  const [next = '', old = ''] = splitCertificates(identity.rootPem);
  assert.equal(old, getClusterRoot(before).certificatePem);
  assert.equal(check(old).nodeId, 'm1');
  assert.equal(check(next, []).nodeId, 'm1');
  assert.throws(() => check(old, []), { code: 'CERTIFICATE_REFUSED' });
  // A node's certificate cannot issue others.
  const forged = await forge(
    { certificatePem: own, keyPem: identity.keyPem },
    { nodeId: 'm2', clusterId: cluster.id, role: 'manager' },
    { now, lifetime: DAY },
  );
  const underNode = (): unknown =>
    verifyNodeCertificate(new X509Certificate(forged.certificatePem), { rootPem: next }, now, [
      new X509Certificate(own),
    ]);
  assert.throws(underNode, { code: 'CERTIFICATE_REFUSED' });
});

test('rotation: it ends when each node uses a certificate of the new root; tokens are new, the old root is removed', async () => {
  const { before, cluster } = await rotating();
  const digest = computeRootDigest(splitCertificates(getTrustedRootsPem(cluster))[0] ?? '');
  const old = before.root_ca.digest;
  assert.equal(completeRotation(before, [certified('a', old)], random), undefined, 'there is none');
  assert.equal(completeRotation(cluster, [certified('a', digest), certified('b', old)], random), undefined);
  assert.equal(completeRotation(cluster, [certified('a', digest), makeNode({ id: 'never heard' })], random), undefined);
  const after = completeRotation(cluster, [certified('a', digest), certified('b', digest)], random);
  assert.equal(after?.root_ca.digest, digest);
  assert.equal(after.root_ca.rotation, null);
  assert.equal(getTrustedRootsPem(after), cluster.root_ca.rotation?.certificate.toString());
  for (const token of [after.root_ca.worker_join_token, after.root_ca.manager_join_token]) {
    assert.ok(token.startsWith(`SWMTKN-1-${digest}-`));
  }
});

test('rotation: a node gets both roots, and a chain that leads to each', async (t) => {
  const clock = new SystemClock();
  const ca = await startCa(clock);
  t.after(() => ca.server.close({ graceMs: 0 }));
  const rotation = await beginRotation(ca.cluster, NONE, { now, random, identity: undefined });
  await ca.store.update((view) => {
    const cluster = view.cluster();
    assert.ok(cluster);
    const object = makeCluster({ ...cluster, root_ca: { ...cluster.root_ca, rotation } });
    return [{ action: 'update', kind: 'cluster', object }];
  });
  const client = connect(NodeCa, { addr: ca.addr, identity: new LiveIdentity(ca.identity.current) });
  t.after(() => client.close());
  const csr = Buffer.from(await createNodeCsr(await generateKeys()));
  const chained = await unary(client, 'IssueNodeCertificate', { csr });
  assert.equal(splitCertificates(chained.root_certificate.toString()).length, 2);
  assert.equal(splitCertificates(chained.certificate.toString()).length, 2);
});

const KINDS = {
  rsa: { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256', publicExponent: new Uint8Array([1, 0, 1]), modulusLength: 2048 },
  weak: { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256', publicExponent: new Uint8Array([1, 0, 1]), modulusLength: 1024 },
  p384: { name: 'ECDSA', namedCurve: 'P-384', hash: 'SHA-384' },
};

/** Creates a root such as a company may have. */
async function company(kind: keyof typeof KINDS, lifetime = 10 * YEAR, pathLength?: number, isCa = true) {
  const keys = await webcrypto.subtle.generateKey(KINDS[kind], true, ['sign', 'verify']);
  const certificate = await X509CertificateGenerator.createSelfSigned({
    name: new Name([
      { C: [{ printableString: 'DE' }] },
      { O: [{ utf8String: 'Example Ltd' }] },
      { CN: [{ utf8String: 'Example Root' }] },
    ]), // as openssl writes it
    notBefore: new Date(now - DAY),
    notAfter: new Date(now + lifetime),
    signingAlgorithm: KINDS[kind],
    keys,
    extensions: [new BasicConstraintsExtension(isCa, pathLength, true)],
  });
  return {
    certificate: Buffer.from(certificate.toString('pem')),
    key: Buffer.from(await privateKeyToPem(keys.privateKey)),
  };
}

test("rotation: to a user's own root with another key type and name, and back to one of ours", async () => {
  for (const kind of ['rsa', 'p384'] as const) {
    const before = await createCluster({ spec: {}, now, random });
    const rotation = await beginRotation(before, await company(kind), { now, random, identity: undefined });
    const during = makeCluster({ ...before, root_ca: { ...before.root_ca, rotation } });
    const digest = computeRootDigest(rotation.certificate.toString());
    const after = completeRotation(during, [certified('a', digest)], random);
    assert.ok(after);
    const again = await beginRotation(after, NONE, { now, random, identity: undefined });
    const last = makeCluster({ ...after, root_ca: { ...after.root_ca, rotation: again } });
    for (const [cluster, known] of [
      [during, before],
      [last, after],
    ] as const) {
      const { certificatePem } = await issueForSelf({ cluster, nodeId: 'm1', now, random });
      const [own = '', cross = ''] = splitCertificates(certificatePem);
      const trust = { rootPem: getClusterRoot(known).certificatePem, clusterId: cluster.id };
      const facts = verifyNodeCertificate(new X509Certificate(own), trust, now, [new X509Certificate(cross)]);
      assert.equal(facts.clusterId, before.id);
      // Go programs compare the issuer's name byte for byte.
      const names = [new ParsedCertificate(own).issuerName, new ParsedCertificate(cross).subjectName];
      const wanted = Buffer.from(
        new ParsedCertificate(splitCertificates(getTrustedRootsPem(cluster))[0] ?? '').subjectName.toArrayBuffer(),
      );
      for (const name of names) assert.ok(wanted.equals(Buffer.from(name.toArrayBuffer())));
    }
  }
});

test('rotation: a certificate that cannot be a root is refused with the reason', async () => {
  const cluster = await createCluster({ spec: {}, now, random });
  const good = await company('p384');
  const other = await company('p384');
  const rows: [RegExp, typeof good][] = [
    [/its key is missing/, { ...good, key: Buffer.alloc(0) }],
    [/its certificate is missing/, { ...good, certificate: Buffer.alloc(0) }],
    [/key cannot be read/, { ...good, key: Buffer.from('hello') }],
    [/one certificate in PEM/, { ...good, certificate: Buffer.from('hello') }],
    [
      /one certificate in PEM/,
      { ...good, certificate: Buffer.concat([good.certificate, Buffer.from('\n'), other.certificate]) },
    ],
    [/key is not that of the certificate/, { ...good, key: other.key }],
    [/RSA with 2048 bits or more/, await company('weak')],
    [/within a year/, await company('p384', YEAR / 2)],
    [/pathlen:0/, await company('p384', 10 * YEAR, 0)],
    [/may not sign/, await company('p384', 10 * YEAR, undefined, false)],
    [/over the limit/, { ...good, certificate: Buffer.alloc(100_000, 'a') }],
  ];
  for (const [message, newRoot] of rows)
    await assert.rejects(beginRotation(cluster, newRoot, { now, random, identity: undefined }), {
      code: 'ROOT_INVALID',
      message,
    });
});
