/** Plans read images from registries with private certificates, on loopback. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { createServer, type ServerOptions } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { HOUR, SimClock, SystemClock } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { createNodeCsr, generateKeys, privateKeyToPem } from '../../../proto/x509.js';
import { createRoot, issueApiTlsCertificate } from '../../access/ca/issue.js';
import { storeWith } from '../../testing/store.js';
import { ImageInspector } from './inspector.js';

const toDigest = (text: string): string => `sha256:${createHash('sha256').update(text).digest('hex')}`;
const CONFIG = JSON.stringify({ config: { Volumes: { '/data': {} } } });
const MANIFEST = JSON.stringify({ config: { digest: toDigest(CONFIG) } });

/** Returns a new CA with one certificate: for a server at `hosts`, or for a client if there are none. */
async function issue(name: string, hosts: string[]): Promise<{ ca: string; cert: string; key: string }> {
  const [now, random] = [new SystemClock().now(), new SeededRandom(1)];
  const [root, keys] = await Promise.all([createRoot(name, now, random), generateKeys()]);
  const request = Buffer.from(await createNodeCsr(keys));
  const cert = await issueApiTlsCertificate(root, request, { name, hosts }, { now, lifetime: HOUR }, random);
  return { ca: root.certificatePem, cert, key: await privateKeyToPem(keys.privateKey) };
}

async function listen(t: TestContext, options: ServerOptions, listener: RequestListener): Promise<string> {
  const server = createServer(options, listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close().closeAllConnections());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Starts a registry that wants a token. Its storage has a certificate of another CA, which the system trusts. */
async function setUp(t: TestContext, { hosts = ['127.0.0.1'], clientCa = '' } = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'swarm-registry-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  };
  const [own, common] = await Promise.all([issue('private', hosts), issue('public', ['127.0.0.1'])]);
  write('system.pem', common.ca);
  const storage = await listen(t, { cert: common.cert, key: common.key }, (_, response) => response.end(CONFIG));
  const tls = { cert: own.cert, key: own.key, ...(clientCa && { ca: clientCa, requestCert: true }) };
  const host: string = await listen(t, tls, ({ url = '', headers }, response) => {
    if (url.startsWith('/token')) response.end('{"token":"t"}');
    else if (headers.authorization !== 'Bearer t')
      response.writeHead(401, { 'WWW-Authenticate': `Bearer realm="https://${host}/token"` }).end();
    else if (url.includes('/blobs/')) response.writeHead(307, { Location: `https://${storage}/blob` }).end();
    else response.end(MANIFEST);
  });
  const trust = {
    certsDir: join(folder, 'certs.d'),
    systemCaFiles: [join(folder, 'missing.pem'), join(folder, 'system.pem')],
    extraCaFile: join(folder, 'extra.pem'),
  };
  const findVolumes = async (insecureRegistries: string[] = []): Promise<string[] | undefined> => {
    const clock = new SimClock();
    const settings = { reachesHubDirectly: false, usesProxy: false, insecureRegistries, trust };
    const inspector = new ImageInspector({
      ...{ clock, store: await storeWith(clock, []), log: silentLog },
      callNode: () => assert.fail('there is no node'),
      registry: { getSettings: () => Promise.resolve(settings) },
    });
    const image = `${host}/db:1@${toDigest(MANIFEST)}`;
    const request = { images: [image], lookups: [{ image, registry_auth: '', services: [] }] };
    return (await inspector.inspect(request, new AbortController().signal)).images[0]?.targets;
  };
  return { host, ca: own.ca, systemCa: common.ca, write, findVolumes };
}

test("registry: a private CA counts in the registry's own folder of certs.d", async (t) => {
  const { host, ca, write, findVolumes } = await setUp(t);
  write('certs.d/127.0.0.1:1/ca.crt', ca);
  write(`certs.d/${host}/ca.crt.old`, ca);
  assert.equal(await findVolumes(), undefined);
  write(`certs.d/${host}/company.crt`, ca.replaceAll('\n', '\r\n'));
  assert.deepEqual(await findVolumes(), ['/data']);
});

test("registry: a private CA counts among the system's CAs, and among the extra ones", async (t) => {
  const { ca, systemCa, write, findVolumes } = await setUp(t);
  write('system.pem', `${systemCa}\n${ca}`);
  assert.deepEqual(await findVolumes(), ['/data']);
  write('system.pem', systemCa);
  write('extra.pem', ca);
  assert.deepEqual(await findVolumes(), ['/data']);
});

test('registry: it gets the client certificate of certs.d', async (t) => {
  const client = await issue('client', []);
  const { host, ca, write, findVolumes } = await setUp(t, { clientCa: client.ca });
  write(`certs.d/${host}/ca.crt`, ca);
  assert.equal(await findVolumes(), undefined);
  write(`certs.d/${host}/client.cert`, client.cert);
  assert.equal(await findVolumes(), undefined, 'without its key');
  write(`certs.d/${host}/client.key`, client.key);
  assert.deepEqual(await findVolumes(), ['/data']);
});

test('registry: a wrong certificate is accepted only if the engine has the registry as insecure', async (t) => {
  const { host, ca, write, findVolumes } = await setUp(t, { hosts: ['other.test'] });
  write(`certs.d/${host}/ca.crt`, ca);
  assert.equal(await findVolumes(['127.0.0.1:1']), undefined);
  for (const entry of [host, '127.0.0.0/8']) assert.deepEqual(await findVolumes([entry]), ['/data'], entry);
});
