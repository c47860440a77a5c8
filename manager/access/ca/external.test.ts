/** What an external CA may answer, and how the answer is used. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import test from 'node:test';
import { SystemClock } from '../../../lib/clock.js';
import { SystemRandom } from '../../../lib/random.js';
import { makeCluster } from '../../../proto/objects.js';
import type { Cluster } from '../../../proto/types.js';
import { createNodeCsr, generateKeys } from '../../../proto/x509.js';
import { startCfssl } from '../../testing/ca.js';
import { createCluster, getClusterRoot, getActiveSigner } from './cluster.js';
import { createRoot } from './issue.js';
import { issueForSelf, signNodeCertificate, signNextRoot } from './sign.js';

const random = new SystemRandom();
const now = new SystemClock().now();
const subject = { nodeId: 'n1', clusterId: 'c1', role: 'worker' } as const;

/** Returns the cluster with external CAs at these addresses, which sign with its root. */
function signedAt(cluster: Cluster, ...urls: string[]): Cluster {
  const ca_cert = cluster.root_ca.certificate;
  const external_cas = urls.map((url) => ({ protocol: 'cfssl', url, options: {}, ca_cert }) as const);
  return makeCluster({ ...cluster, spec: { ...cluster.spec, external_cas } });
}

test('external CA: the first answer counts; its certificate must be of the root and for the requested node', async (t) => {
  const own = await createCluster({ spec: {}, now, random });
  const identity = await issueForSelf({ cluster: own, nodeId: 'm1', now, random });
  const right = await startCfssl(getClusterRoot(own), identity.rootPem);
  const foreign = await createRoot('other', now, random);
  const wrong = await startCfssl(foreign, identity.rootPem);
  const careless = await startCfssl(getClusterRoot(own), identity.rootPem, 'n2');
  t.after(() => [right, wrong, careless].forEach(({ close }) => close()));
  const csr = Buffer.from(await createNodeCsr(await generateKeys()));
  const ask = (...urls: string[]): Promise<string> => {
    const cluster = signedAt(own, ...urls);
    return signNodeCertificate(cluster, getActiveSigner(cluster), csr, subject, { now, random, identity });
  };
  assert.match(await ask('https://localhost:1/', right.url), /^-----BEGIN CERTIFICATE-----/);
  assert.deepEqual(right.asked, ['node by m1']);
  const refused = (message: RegExp, ...urls: string[]) =>
    assert.rejects(ask(...urls), { code: 'EXTERNAL_CA', message });
  await refused(/ECONNREFUSED/, 'https://localhost:1/');
  await refused(/self-signed certificate|unable to (get|verify)/, wrong.url);
  await refused(/for another node/, careless.url);
  await assert.rejects(
    signNodeCertificate(
      signedAt(own, right.url),
      getActiveSigner(signedAt(own, right.url)),
      Buffer.from('hello'),
      subject,
      {
        ...{ now, random, identity },
      },
    ),
    { code: 'CSR_INVALID' },
  );
  assert.equal(right.asked.length, 1, 'what is no request is not sent on');
});

test('external CA: one that answers is not delayed by several silent ones', async (t) => {
  const own = await createCluster({ spec: {}, now, random });
  const identity = await issueForSelf({ cluster: own, nodeId: 'm1', now, random });
  const right = await startCfssl(getClusterRoot(own), identity.rootPem);
  const happened: string[] = [];
  const ends: Promise<unknown>[] = [];
  const silent = createServer((socket) => {
    socket.on('error', () => undefined).resume();
    ends.push(new Promise((resolve) => socket.once('close', () => resolve(happened.push('given up')))));
  });
  await once(silent.listen(0, '127.0.0.1'), 'listening');
  t.after(() => [right, silent].forEach((each) => each.close()));
  const url = `https://127.0.0.1:${(silent.address() as AddressInfo).port}/`;
  const cluster = signedAt(own, url, url, right.url);
  const csr = Buffer.from(await createNodeCsr(await generateKeys()));
  await signNodeCertificate(cluster, getActiveSigner(cluster), csr, subject, { now, random, identity });
  happened.push('signed');
  await Promise.all(ends);
  assert.deepEqual(happened, ['signed', 'given up', 'given up']);
});

test('external CA: a change to another one together with a new root is refused with the reason', async () => {
  const own = await createCluster({ spec: {}, now, random });
  const keyless = makeCluster({ ...own, root_ca: { ...own.root_ca, key: Buffer.alloc(0) } });
  const next = await createRoot(own.id, now, random);
  await assert.rejects(signNextRoot(keyless, next, { now, random, identity: undefined }), {
    code: 'ROOT_INVALID',
    message: /no remaining external CA signs with the current root/,
  });
});

test('external CA: text that openssl writes around its certificate does not matter', async () => {
  const own = await createCluster({ spec: {}, now, random });
  const cluster = signedAt(own, 'https://localhost:1/');
  const [external] = cluster.spec.external_cas;
  assert.ok(external);
  external.ca_cert = Buffer.from(`Certificate:\n    Data:\n        Version: 3 (0x2)\n${external.ca_cert.toString()}`);
  assert.deepEqual(getActiveSigner(cluster).urls, ['https://localhost:1/']);
});
