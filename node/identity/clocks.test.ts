/** Over real TLS. OpenSSL reads the true time, so these tests begin where a wrong clock has left its certificates. */
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import test, { type TestContext } from 'node:test';
import { connect as connectTls } from 'node:tls';
import { DAY, SimClock, SystemClock, type Millis } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import { SystemRandom } from '../../lib/random.js';
import { createRoot, type RootCaKeyPair, type NodeCertificateSubject } from '../../manager/access/ca/issue.js';
import { forge, startCa } from '../../manager/testing/ca.js';
import { Control } from '../../proto/load.js';
import { makeNode } from '../../proto/objects.js';
import { parseAddr } from '../../proto/rpc/address.js';
import { readNodeCertificate } from '../../proto/rpc/certificate.js';
import { connect, unary } from '../../proto/rpc/client.js';
import { LiveIdentity, type Identity } from '../../proto/rpc/identity.js';
import * as x509 from '../../proto/x509.js';
import { compareClocks } from './compare-clocks.js';
import { requestInitialIdentity, withNodeCa } from './join.js';
import { CertificateRenewer, createManagerCsrSender } from './renewal.js';
import { requestIdentity } from './request.js';

type Unusual = Partial<NodeCertificateSubject & { root: RootCaKeyPair }>;

const random = new SystemRandom();
const NOW = new SystemClock().now();
const factsOf = ({ certificatePem }: Identity) => readNodeCertificate(new X509Certificate(certificatePem));

async function start(t: TestContext) {
  const clock = new SimClock(NOW);
  const ca = await startCa(clock);
  t.after(() => ca.server.close({ graceMs: 0 }));
  await ca.store.update(() => [{ action: 'create', kind: 'node', object: makeNode({ id: 'w1' }) }]);
  /** Returns an identity for 90 days, which was issued so many days from now. */
  const dated = async (
    days: number,
    { nodeId = 'w1', role = 'worker', root = ca.root, clusterId = ca.cluster.id }: Unusual = {},
  ) => {
    const made = await forge(root, { nodeId, clusterId, role }, { now: NOW + days * DAY, lifetime: 90 * DAY });
    return new LiveIdentity({ ...made, clusterId: ca.cluster.id, rootPem: ca.root.certificatePem });
  };
  const renew = (identity: LiveIdentity) =>
    requestIdentity(
      createManagerCsrSender(identity, () => [ca.addr]),
      identity.current,
      clock,
    );
  return { clock, ca, dated, renew };
}

test('clocks: a worker replaces a certificate from the future by itself', async (t) => {
  const { clock, ca, dated } = await start(t);
  const identity = await dated(70);
  const send = createManagerCsrSender(identity, () => [ca.addr]);
  const renewed = new Promise<Identity>((resolve) => identity.watch(resolve));
  const save = (next: Identity) => Promise.resolve(identity.swap(next));
  const renewal = new CertificateRenewer({ identity, save, send, clock, random, log: silentLog });
  t.after(() => renewal.stop());
  renewal.start();
  await clock.advance(30_000);
  assert.ok(factsOf(await renewed).notBefore < NOW);
});

test('clocks: a certificate from the future gets no later end, no higher role, and no other call', async (t) => {
  const { ca, dated, renew } = await start(t);
  const identity = await dated(70, { role: 'manager' });
  const { role, notAfter } = factsOf(await renew(identity));
  assert.deepEqual([role, notAfter], ['worker', factsOf(identity.current).notAfter]);
  ca.server.addService(Control.service, { GetNode: () => assert.fail('the handler ran') });
  const client = connect(Control, { addr: ca.addr, identity });
  t.after(() => client.close());
  await assert.rejects(unary(client, 'GetNode', { ref: 'm1' }), /not valid before .*, the clock of \S+ says/);
});

test('clocks: an expired, foreign or removed certificate is neither renewed nor believed', async (t) => {
  const { clock, ca, dated, renew } = await start(t);
  const root = await createRoot(ca.cluster.id, NOW, random);
  for (const [identity, why] of [
    [await dated(-100), /expired at/],
    [await dated(70, { root }), /not signed by this cluster's root/],
    [await dated(70, { clusterId: 'other' }), /for another cluster/],
    [await dated(70, { nodeId: 'gone' }), /was removed/],
  ] as const) {
    await assert.rejects(renew(identity), why);
    await compareClocks({ addr: ca.addr, shows: identity }, clock);
    assert.equal(ca.clocks.getNodeTime(identity.current.nodeId), undefined);
  }
});

test('clocks: a manager that is behind revives no expired certificate, and shortens no good one', async (t) => {
  const { clock, dated, renew } = await start(t);
  clock.adjust(-400 * DAY);
  await assert.rejects(renew(await dated(-100)), { code: 'CERTIFICATE_REFUSED' });
  assert.ok(factsOf(await renew(await dated(0))).notAfter > NOW + 89 * DAY);
});

test('clocks: both sides learn of a difference, and a join names it', async (t) => {
  const { ca, dated } = await start(t);
  const clock = new SimClock(NOW - 3 * DAY);
  const message = /the clock of \S+ says .*, 3 days behind that of the manager at 127/;
  assert.match(String(await compareClocks({ addr: ca.addr, shows: await dated(0) }, clock)), message);
  assert.equal(ca.clocks.getNodeTime('w1'), clock.now());
  const token = ca.cluster.root_ca.worker_join_token;
  await assert.rejects(requestInitialIdentity({ remoteAddr: ca.addr, token, availability: 'active', clock }), message);
});

/** A stored root may be dated by the clock of `swarm init`. */
async function rootBetween(from: Millis, until: Millis): Promise<RootCaKeyPair> {
  const keys = await x509.generateKeys();
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    name: 'CN=swarm-ca',
    notBefore: new Date(from),
    notAfter: new Date(until),
    signingAlgorithm: x509.SIGNATURE_ALGORITHM,
    keys,
    extensions: [new x509.BasicConstraintsExtension(true, undefined, true)],
  });
  return { certificatePem: `${certificate.toString('pem')}\n`, keyPem: await x509.privateKeyToPem(keys.privateKey) };
}

test('clocks: a root from the future is trusted, and all other dates still count', async (t) => {
  const { ca, dated } = await start(t);
  const reach = async (root: RootCaKeyPair, days = 0): Promise<void> => {
    const rootPem = root.certificatePem;
    ca.identity.swap({ ...(await dated(days, { root, nodeId: 'm1', role: 'manager' })).current, rootPem });
    for (const trust of [{ rootPem }, { identity: ca.identity }])
      await withNodeCa({ addr: ca.addr, ...trust }, (client) => unary(client, 'GetRootCaCertificate', {}));
  };
  const early = await rootBetween(NOW + DAY, NOW + 7_000 * DAY);
  await reach(early);
  await reach(await rootBetween(Date.UTC(2099, 0), Date.UTC(2119, 0)));
  await reach(await createRoot(ca.cluster.id, 0, random));
  await assert.rejects(reach(early, -100), /has expired/);
  await assert.rejects(reach(early, 5), /not yet valid/);
  await assert.rejects(reach(await rootBetween(NOW - 9 * DAY, NOW - DAY)), /has expired/);
});

test('clocks: a client that trusts the root as it is accepts a manager that has the backdated copy', async (t) => {
  const { ca, dated } = await start(t);
  const root = await rootBetween(NOW - DAY, NOW + 7_000 * DAY);
  const { current } = await dated(0, { root, nodeId: 'm1', role: 'manager' });
  ca.identity.swap({ ...current, rootPem: root.certificatePem });
  const socket = connectTls({ ...parseAddr(ca.addr), ca: root.certificatePem, servername: 'm1' });
  await once(socket, 'secureConnect');
  socket.destroy();
  assert.ok(socket.authorized);
});
