import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import type { Server } from 'node:https';
import type { Duplex } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import test from 'node:test';
import type { TLSSocket } from 'node:tls';
import { SimClock } from '../lib/clock.js';
import { swarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import { createLog, silentLog } from '../lib/log.js';
import { SystemRandom } from '../lib/random.js';
import { makeCluster } from '../proto/objects.js';
import { createNodeCsr, generateKeys, privateKeyToPem } from '../proto/x509.js';
import {
  createRoot,
  issueNodeCertificate,
  issueApiTlsCertificate,
  type RootCaKeyPair,
} from '../manager/access/ca/issue.js';
import type { ClusterApi } from '../model/cluster-api.js';
import { TlsListener } from '../api/tls-listener.js';

const random = new SystemRandom();
const now = Date.now();

/** The managers, as far as this listener uses them. */
class Managers {
  isThere = true;
  root: RootCaKeyPair | undefined;
  /** The client certificates that have a grant. */
  #granted: X509Certificate[] = [];

  api = (): ClusterApi => {
    if (!this.isThere) throw swarmError('NOT_A_MANAGER', {});
    return {
      holders: {
        findByCertificate: async (raw: Buffer) =>
          this.#granted.some((each) => each.raw.equals(raw)) ? { id: 'g', name: 'laptop', role: 'admin' } : undefined,
        onEnd: () => () => undefined,
      },
      getCluster: async () =>
        makeCluster({ api_ca: this.root ? { certificate: Buffer.from(this.root.certificatePem) } : null }),
      issueApiCertificate: async ({ name, csr, hosts }: { name: string; csr: Buffer; hosts: string[] }) => {
        if (hosts.length > limits.api_hosts_max) throw swarmError('LIMIT_REACHED', { what: 'names', limit: 0 });
        const certificate = Buffer.from(await this.sign(csr, name, hosts));
        return { certificate, root: Buffer.from(this.root?.certificatePem ?? '') };
      },
    } as unknown as ClusterApi;
  };
  async revoke(): Promise<void> {
    this.#granted = [];
    this.root = await createRoot('c', now, random, 'swarm-api-ca');
  }
  async sign(csr: Buffer, name: string, hosts: string[] = []): Promise<string> {
    if (!this.root) await this.revoke();
    return issueApiTlsCertificate(
      this.root as RootCaKeyPair,
      csr,
      { name, hosts },
      { now, lifetime: 86_400_000 },
      random,
    );
  }
  async client({ hasGrant = true } = {}): Promise<{ cert: string; key: string; ca: string }> {
    const keys = await generateKeys();
    const cert = await this.sign(Buffer.from(await createNodeCsr(keys)), 'laptop');
    if (hasGrant) this.#granted.push(new X509Certificate(cert));
    return { cert, key: await privateKeyToPem(keys.privateKey), ca: this.root?.certificatePem ?? '' };
  }
}

async function started(t: test.TestContext, managers: Managers, names = () => ['127.0.0.1'], log = silentLog) {
  const clock = new SimClock(now);
  let server: Server | undefined;
  const options = { at: { host: '127.0.0.1', port: 0 }, cluster: managers.api, onListenResult: () => undefined, names };
  const listener = new TlsListener({ ...options, clock, log }, (made) => {
    server = made.on('request', ({ url, socket }, response) => {
      listener.authenticate(socket as TLSSocket).then(
        ({ name, role }) => response.end(url === '/holder' ? `${name} ${role}` : 'hello'),
        (error: Error) => response.writeHead(401).end(error.message),
      );
    });
  });
  listener.start();
  if (managers.isThere) {
    const listening = once(server as Server, 'listening');
    await clock.advance(0);
    await listening;
  } else await clock.advance(0);
  t.after(() => listener.close());
  const ask = (tls: object, asked = {}): Promise<string> =>
    new Promise((resolve, reject) => {
      const { port } = server!.address() as AddressInfo;
      const call = request({ host: '127.0.0.1', port, agent: false, ...asked, ...tls }, (answer) => {
        text(answer).then((said) => (answer.statusCode === 200 ? resolve(said) : reject(new Error(said))), reject);
      });
      call.on('error', reject).end();
    });
  return { clock, listener, ask, server: server as Server };
}

test('TLS listener: a certificate without a grant is refused, although the root has signed it', async (t) => {
  const managers = new Managers();
  const { ask } = await started(t, managers);
  assert.equal(await ask(await managers.client(), { path: '/holder' }), 'laptop admin');
  await assert.rejects(ask(await managers.client({ hasGrant: false })), /laptop has no role.*"swarm access add"/);
});

test('TLS listener: every wrong identity is refused, also in a resumed session', async (t) => {
  const managers = new Managers();
  const { ask } = await started(t, managers);
  const client = await managers.client();
  const { ca } = client;
  assert.equal(await ask(client), 'hello');

  const validity = { now, lifetime: 86_400_000 };
  const certified = async (sign: (csr: Buffer) => Promise<string>) => {
    const keys = await generateKeys();
    const cert = await sign(Buffer.from(await createNodeCsr(keys)));
    return { cert, key: await privateKeyToPem(keys.privateKey), ca };
  };
  const [nodes, root] = [await createRoot('c', now, random), managers.root as RootCaKeyPair];
  const ofNode = (role: 'manager' | 'worker') =>
    certified((csr) => issueNodeCertificate(nodes, csr, { nodeId: 'n1', clusterId: 'c', role }, validity, random));
  const past = { ...validity, now: now - 3 * 86_400_000 };
  const wrong = {
    none: { ca },
    'of another swarm': { ...(await new Managers().client()), ca },
    expired: await certified((csr) => issueApiTlsCertificate(root, csr, { name: 'old', hosts: [] }, past, random)),
    'of a manager, as a node': await ofNode('manager'),
    'of a worker': await ofNode('worker'),
    'of a server': await certified((csr) => managers.sign(csr, 'manager', ['127.0.0.1'])),
  };
  for (const [what, identity] of Object.entries(wrong)) {
    const agent = new Agent(); // it keeps sessions
    for (const time of [1, 2]) await assert.rejects(ask(identity, { agent }), `${what}, time ${time}`);
  }
});

test('TLS listener: revoking certificates cuts off their clients, and a new certificate works', async (t) => {
  const managers = new Managers();
  const { ask, clock, server } = await started(t, managers);
  const before = await managers.client();
  assert.equal(await ask(before), 'hello');
  await managers.revoke();
  const next = await managers.client();
  const served = nextCertificate(server);
  await clock.advance(60_000);
  await served;
  await assert.rejects(ask({ ...before, ca: next.ca }));
  assert.equal(await ask(next), 'hello');
});

/** Resolves when the server has switched to another certificate. */
function nextCertificate(server: Server): Promise<void> {
  return new Promise((resolve) => {
    const follow = server.setSecureContext.bind(server);
    server.setSecureContext = (context) => {
      follow(context);
      resolve();
    };
  });
}

test("TLS listener: a manager's certificate soon contains its new address or name", async (t) => {
  const managers = new Managers();
  const names = ['127.0.0.1'];
  const { ask, clock, server } = await started(t, managers, () => names);
  const client = { ...(await managers.client()), servername: 'swarm.example.com' };
  await assert.rejects(ask(client), /altnames/);
  names.push('swarm.example.com');
  const served = nextCertificate(server);
  await clock.advance(15_000);
  await served;
  assert.equal(await ask(client), 'hello');
});

test('TLS listener: if a host has more addresses than a certificate may contain, it contains the first ones', async (t) => {
  const managers = new Managers();
  const names = () => ['127.0.0.1', ...Array.from({ length: 300 }, (_, n) => `10.0.${n >> 8}.${n & 255}`)];
  const { ask } = await started(t, managers, names);
  assert.equal(await ask(await managers.client()), 'hello');
});

test('TLS listener: the log reports an expired certificate', async (t) => {
  const managers = new Managers();
  const warnings: string[] = [];
  const log = createLog('warn', { write: (line) => void warnings.push((JSON.parse(line) as { msg: string }).msg) });
  const { ask } = await started(t, managers, undefined, log);
  const keys = await generateKeys();
  const validity = { now: now - 3 * 86_400_000, lifetime: 86_400_000 };
  const csr = Buffer.from(await createNodeCsr(keys));
  const cert = await issueApiTlsCertificate(
    managers.root as RootCaKeyPair,
    csr,
    { name: 'old', hosts: [] },
    validity,
    random,
  );
  const client = { cert, key: await privateKeyToPem(keys.privateKey), ca: managers.root?.certificatePem };
  await assert.rejects(ask({ ca: client.ca }));
  assert.deepEqual(warnings, [], 'who never had one is nothing to worry about');
  await assert.rejects(ask(client), /the certificate of old expired at/);
  await assert.rejects(ask(client));
  assert.deepEqual(warnings, [EXPIRED], 'once, however often it tries');
});
const EXPIRED = 'a client of the API was refused';

test('TLS listener: a client without TLS gets a readable answer', async (t) => {
  const { server } = await started(t, new Managers());
  const { port } = server.address() as AddressInfo;
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    get({ host: '127.0.0.1', port, path: '/v1.50/containers/json', agent: false }, resolve).on('error', reject);
  });
  assert.equal(answer.statusCode, 400);
  assert.match((await buffer(answer)).toString(), /^Client sent an HTTP request to an HTTPS server.*swarm access add/);
});

test('TLS listener: it opens when this host becomes a manager', async (t) => {
  const managers = new Managers();
  managers.isThere = false;
  const { ask, clock, listener, server } = await started(t, managers);
  assert.equal(server.listening, false);
  managers.isThere = true;
  listener.onManagerChanged();
  const listening = once(server, 'listening');
  await clock.advance(0);
  await listening;
  assert.equal(await ask(await managers.client()), 'hello');
});

test('TLS listener: an address that is in use is retried until it is free', async (t) => {
  const blocker = createServer().listen(0, '127.0.0.1');
  await once(blocker, 'listening');
  const { port } = blocker.address() as AddressInfo;
  const clock = new SimClock();
  const [managers, at] = [new Managers(), { host: '127.0.0.1', port }];
  let server: Server | undefined;
  const options = {
    at,
    cluster: managers.api,
    onListenResult: () => undefined,
    names: () => [],
    clock,
    log: silentLog,
  };
  const listener = new TlsListener(options, (made) => (server = made));
  t.after(() => listener.close());
  listener.start();
  const refusals = [0, 1_000, 1_000];
  const waiting = new Set<number>();
  for (const after of refusals) {
    const refused = once(server as unknown as Server, 'error');
    await clock.advance(after);
    await refused;
    waiting.add((server as unknown as Server).listenerCount('listening'));
  }
  assert.equal(waiting.size, 1, 'attempts that failed leave nothing behind');
  blocker.close();
  await once(blocker, 'close');
  const listening = once(server as unknown as Server, 'listening');
  await clock.advance(1_000);
  await listening;
});

test("TLS listener: a client that has closed a program's input still gets its output", async (t) => {
  const managers = new Managers();
  const { server } = await started(t, managers);
  server.on('upgrade', (_, socket: Duplex) => {
    socket.write('HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n');
    socket.resume().on('end', () => setImmediate(() => socket.end('the output')));
  });
  const { port } = server.address() as AddressInfo;
  const headers = { Connection: 'Upgrade', Upgrade: 'tcp' };
  const call = request({ host: '127.0.0.1', port, agent: false, headers, ...(await managers.client()) }).end();
  const stream = await new Promise<Duplex>((resolve, reject) => {
    call.on('upgrade', (_, upgraded) => resolve(upgraded)).on('error', reject);
  });
  stream.end();
  assert.equal((await buffer(stream)).toString(), 'the output');
});

test('TLS listener: a client whose machine sleeps or is gone is noticed, also on an idle connection', async (t) => {
  const { server } = await started(t, new Managers());
  const { port } = server.address() as AddressInfo;
  const accepted = once(server, 'connection');
  const client = connect(port, '127.0.0.1');
  const [socket] = (await accepted) as [Socket];
  const hex = (number = 0): string => number.toString(16).toUpperCase().padStart(4, '0');
  const ports = new RegExp(`:${hex(port)} [0-9A-F]+:${hex(socket.remotePort)} .*`);
  const [connection = ''] = ports.exec(readFileSync('/proc/net/tcp', 'utf8')) ?? [];
  assert.match(connection, / 01 \w+:\w+ 02:/, 'established, and the kernel will ask whether it still is');
  client.destroy();
});

test('TLS listener: it closes at once, even if a client is connected and silent', async (t) => {
  const { listener, server } = await started(t, new Managers());
  const { port } = server.address() as AddressInfo;
  const accepted = once(server, 'connection');
  const silent = connect(port, '127.0.0.1');
  await accepted;
  const closed = once(silent.resume(), 'close');
  await listener.close();
  await closed;
});

test('TLS listener: it closes when this host stops being a manager, because it would not learn of revoked certificates', async (t) => {
  const managers = new Managers();
  const { ask, clock, listener, server } = await started(t, managers);
  const client = await managers.client();
  managers.isThere = false;
  listener.onManagerChanged();
  await clock.advance(5_000);
  await assert.rejects(ask(client), /not a swarm manager/, 'a manager may be away for a moment, so it still answers');
  await clock.advance(25_000);
  assert.equal(server.listening, false);
  managers.isThere = true;
  listener.onManagerChanged();
  const listening = once(server, 'listening');
  await clock.advance(0);
  await listening;
  assert.equal(await ask(client), 'hello');
});
