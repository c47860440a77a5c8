// Tier: promises
/** The cluster's root is replaced while the daemons of several hosts run, stop and restart. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { must } from '../lib/assert.js';
import { SystemClock } from '../lib/clock.js';
import { SystemRandom } from '../lib/random.js';
import { assertEvery } from '../lib/testing/every.js';
import { freePort } from '../lib/testing/free-port.js';
import { createRoot } from '../manager/access/ca/issue.js';
import { startCfssl } from '../manager/testing/ca.js';
import { updateCluster } from '../manager/testing/update-cluster.js';
import type { ClusterSpecInput } from '../proto/gen/swarm/v1/ClusterSpec.js';
import type { NewRoot } from '../proto/gen/swarm/v1/NewRoot.js';
import { computeRootDigest } from '../proto/join-token.js';
import { Control } from '../proto/load.js';
import { makeCluster, asStoredNode } from '../proto/objects.js';
import { computeRotationProgress } from '../model/node/root-rotation.js';
import { connect } from '../proto/rpc/client.js';
import { LiveIdentity } from '../proto/rpc/identity.js';
import { splitCertificates } from '../proto/rpc/roots.js';
import type { Cluster } from '../proto/types.js';
import { loadIdentity } from './identity/files.js';
import { KeyFile } from './keys/key-file.js';
import { backup, Host, restore, tasksIn, until, web, unary } from './testing/hosts.js';

const clusterOf = async (host: Host): Promise<Cluster> => makeCluster(await unary(host.control, 'GetCluster', {}));

function rotate(host: Host, to: Partial<NewRoot> = {}, spec: ClusterSpecInput | null = null): Promise<Cluster> {
  return updateCluster(host.control, () => ({ rotate_root: to, spec }));
}

async function progress(host: Host) {
  const { nodes } = await unary(host.control, 'ListNodes', {});
  return computeRotationProgress(await clusterOf(host), nodes.map(asStoredNode));
}

const isOver = (host: Host, before: string): Promise<void> =>
  until('the old root has gone from every node', async () => {
    const { digest, uncertified, trustingOtherRoots: trustful } = await progress(host);
    const { rotation } = (await clusterOf(host)).root_ca;
    return digest !== before && !rotation && uncertified.length + trustful.length === 0;
  });

async function hosts(t: TestContext, workers: number, managers = 1): Promise<Host[]> {
  const first = await (await Host.make(t)).start();
  await first.init();
  const others: Host[] = [];
  for (let i = 0; i < workers + managers - 1; i++) {
    const host = await (await Host.make(t)).start();
    await host.joinAs(i < managers - 1 ? 'manager' : 'worker', first);
    others.push(host);
  }
  return [first, ...others];
}

test('root: rotates on managers and workers, whose containers keep running; then certificates of the old root are refused', async (t) => {
  const all = await hosts(t, 1, 3);
  const first = must(all[0], 'a host');
  await unary(first.control, 'CreateService', web(4));
  await tasksIn(first, 'running', 4);
  const before = (await clusterOf(first)).root_ca;
  const containers = await Promise.all(all.map(({ engine }) => engine.listContainers({})));
  const oldIdentity = must(
    await loadIdentity(first.stateDir, (await KeyFile.load(first.stateDir))?.cipher),
    'an identity',
  );

  await unary(first.control, 'IssueApiCertificate', {});
  assert.notEqual((await clusterOf(first)).api_ca, null);
  const during = await rotate(first);
  assert.equal(during.api_ca, null, 'certificates for the Docker API count no more');
  assert.equal(during.root_ca.digest, before.digest, 'tokens name the old root until the end');
  assert.equal(during.root_ca.rotation?.key.length, 0, 'its key stays with the managers');
  await isOver(first, before.digest);

  const after = (await clusterOf(first)).root_ca;
  assert.notEqual(after.digest, before.digest);
  assert.ok(after.worker_join_token.includes(after.digest) && after.manager_join_token.includes(after.digest));
  assert.deepEqual(await Promise.all(all.map(({ engine }) => engine.listContainers({}))), containers);
  for (const host of all) {
    const identity = await loadIdentity(host.stateDir, (await KeyFile.load(host.stateDir))?.cipher);
    assert.equal(identity?.rootPem, after.certificate.toString());
    if ((await host.status()).role !== 'manager') continue;
    const stale = connect(Control, {
      addr: host.addr,
      identity: new LiveIdentity({ ...oldIdentity, rootPem: after.certificate.toString() }),
    });
    t.after(() => stale.close());
    await assert.rejects(unary(stale, 'GetCluster', {}), { code: 'CERTIFICATE_REFUSED' });
  }
  const late = await (await Host.make(t)).start();
  await late.joinAs('worker', first);
});

test('root: a rotation waits for nodes that are down, survives a change of the leader, and ends when they return or are removed', async (t) => {
  const [first, second, third, worker, lost] = (await hosts(t, 2, 3)) as [Host, Host, Host, Host, Host];
  const before = (await clusterOf(first)).root_ca.digest;
  const { node_id: workerId } = await worker.status();
  const { node_id: lostId } = await lost.status();
  await worker.stop();
  await lost.stop();
  await rotate(first);
  await until('it waits for just those that are down', async () => {
    const { uncertified } = await progress(second);
    return (
      uncertified
        .map(({ id }) => id)
        .sort()
        .join() === [workerId, lostId].sort().join()
    );
  });
  await first.stop();
  await until('others lead', async () => (await progress(third)).uncertified.length === 2);
  await first.start();

  const { digest } = await progress(second);
  await rotate(second);
  await until('another rotation replaces the first', async () => {
    const now = await progress(second);
    return now.digest !== digest && now.uncertified.length === 2;
  });
  await worker.start();
  await until('the worker is back', async () => (await progress(second)).uncertified.length === 1);
  assert.equal((await clusterOf(second)).root_ca.digest, before);
  await unary(second.control, 'RemoveNode', { ref: lostId, force: true });
  await isOver(second, before);
  const { rootPem } = must(await loadIdentity(worker.stateDir), 'an identity');
  assert.equal(splitCertificates(rootPem).length, 1);
});

test('root: a swarm that is restored from a backup taken during a rotation continues the rotation', async (t) => {
  const [first, worker] = (await hosts(t, 1)) as [Host, Host];
  const before = (await clusterOf(first)).root_ca.digest;
  const { node_id: firstId } = await first.status();
  await worker.stop();
  await rotate(first);
  await until('it waits for the worker alone', async () => (await progress(first)).uncertified.length === 1);
  const file = await backup(first);
  await unary(first.local, 'Leave', { force: true });
  await restore(first, file);
  await worker.start();
  await until('the worker is certified', async () => {
    const { uncertified } = await progress(first);
    return uncertified.every(({ id }) => id === firstId);
  });
  await unary(first.control, 'RemoveNode', { ref: firstId, force: true }); // its former self
  await isOver(first, before);
});

test('root: rotates on a locked manager, which still opens with its unlock key', async (t) => {
  const host = await (await Host.make(t)).start();
  host.addr = `127.0.0.1:${await freePort()}`;
  const spec = { encryption_config: { auto_lock_managers: true } };
  const addrs = { listen_addr: host.addr, advertise_addr: host.addr };
  const { unlock_key } = await unary(host.local, 'Init', { ...addrs, spec });
  const before = (await clusterOf(host)).root_ca.digest;
  await rotate(host);
  await isOver(host, before);
  await host.stop();
  await host.start();
  assert.equal((await host.status()).state, 'locked');
  await unary(host.local, 'Unlock', { unlock_key });
  assert.equal((await progress(host)).uncertified.length, 0);
});

test('root: an external CA signs instead of the managers, until they get a root of their own again', async (t) => {
  const [first, second, worker] = (await hosts(t, 1, 2)) as [Host, Host, Host];
  const own = (await clusterOf(first)).root_ca;
  const external = await createRoot('example', new SystemClock().now(), new SystemRandom());
  const cfssl = await startCfssl(external, own.certificate.toString() + external.certificatePem);
  t.after(() => cfssl.close());
  const certificate = Buffer.from(external.certificatePem);

  await assert.rejects(rotate(first, { certificate }), {
    code: 'ROOT_INVALID',
    message: /no external CA signs with it/,
  });
  const spec = (await clusterOf(first)).spec;
  spec.external_cas = [{ protocol: 'cfssl', url: cfssl.url, options: {}, ca_cert: certificate }];
  await rotate(first, { certificate }, spec);
  await isOver(first, own.digest);
  const ids = await Promise.all([first, second, worker].map(async (host) => (await host.status()).node_id));
  assert.ok(cfssl.asked.length >= 3);
  assertEvery(cfssl.asked, (line) => ids.some((id) => line === `node by ${id}`));
  const { digest } = (await clusterOf(first)).root_ca;
  assert.equal(digest, computeRootDigest(external.certificatePem));
  const late = await (await Host.make(t)).start();
  await late.joinAs('worker', second);
  const { version } = await clusterOf(first);
  const without = { version: version.index, spec: { ...spec, external_cas: [] } };
  await assert.rejects(unary(first.control, 'UpdateCluster', without), { code: 'ROOT_INVALID' });

  const other = await createRoot('example', new SystemClock().now(), new SystemRandom());
  const otherCert = Buffer.from(other.certificatePem);
  const both = [...spec.external_cas, { ...spec.external_cas[0], ca_cert: otherCert }];
  await assert.rejects(rotate(first, { certificate: otherCert }, { ...spec, external_cas: both }), {
    code: 'ROOT_INVALID',
    message: /one external CA cannot follow another/,
  });
  await rotate(first);
  await isOver(first, digest);
  assert.ok(cfssl.asked.some((line) => line.startsWith('CA by ')));
});
