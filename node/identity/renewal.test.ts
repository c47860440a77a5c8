/** Renewal in virtual time, against a real CA over real TLS. */
import test, { type TestContext } from 'node:test';
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join as joinPath } from 'node:path';
import { X509Certificate } from 'node:crypto';
import { connect as connectTls } from 'node:tls';
import { connectivityState, type ServerDuplexStream, type ServiceError } from '@grpc/grpc-js';
import { parseTime, SimClock, SystemClock, type Clock, type Millis } from '../../lib/clock.js';
import { SwarmError, swarmError } from '../../lib/errors.js';
import { silentLog } from '../../lib/log.js';
import { SeededRandom, SystemRandom } from '../../lib/random.js';
import { assertEvery } from '../../lib/testing/every.js';
import { renewOwnCertificate } from '../../manager/access/ca/node-ca.js';
import { forge, startCa, type TestCa } from '../../manager/testing/ca.js';
import type { ManagerMessage } from '../../proto/gen/swarm/v1/ManagerMessage.js';
import { Dispatcher } from '../../proto/load.js';
import { toCallError, connect } from '../../proto/rpc/client.js';
import { buildCallContext } from '../../proto/rpc/handlers.js';
import { LiveIdentity, type Identity } from '../../proto/rpc/identity.js';
import { findExpiredError, loadIdentity } from './files.js';
import { IdentityStore } from './store.js';
import { requestInitialIdentity } from './join.js';
import { CertificateRenewer, pickRenewalTime, createManagerCsrSender } from './renewal.js';
import type { CsrSender } from './request.js';

const HOUR = 3_600_000;
const DAY = 24 * HOUR;
const LIFETIME = 90 * DAY + HOUR; // it is valid from one hour before it was issued

interface Fixture {
  clock: SimClock;
  ca: TestCa;
  identity: LiveIdentity;
  stateDir: string;
  /** Starts a renewal that sends its requests with `send`. Default: over the network. */
  renew: (send?: CsrSender) => void;
  /** Resolves with the next identity that comes into use. */
  swapped: () => Promise<Identity>;
}

/** Returns a worker that has just joined. Its time is virtual, and so is the manager's unless `caClock` is given. */
async function start(t: TestContext, caClock?: Clock): Promise<Fixture> {
  const clock = new SimClock(new SystemClock().now());
  const ca = await startCa(caClock ?? clock);
  const stateDir = await mkdtemp(joinPath(tmpdir(), 'swarm-renewal-'));
  const token = ca.cluster.root_ca.worker_join_token;
  const identity = new LiveIdentity(
    await requestInitialIdentity({ remoteAddr: ca.addr, token, availability: 'active', clock }),
  );
  const identities = new IdentityStore(stateDir, identity);
  const renewals: CertificateRenewer[] = [];
  t.after(async () => {
    for (const renewal of renewals) await renewal.stop();
    await ca.server.close({ graceMs: 0 });
    await rm(stateDir, { recursive: true });
  });
  return {
    clock,
    ca,
    identity,
    stateDir,
    renew: (send = createManagerCsrSender(identity, () => [ca.addr])) => {
      const save = (next: Identity): Promise<void> => identities.save(next);
      const renewal = new CertificateRenewer({
        identity,
        save,
        send,
        clock,
        random: new SeededRandom(7),
        log: silentLog,
      });
      renewals.push(renewal);
      renewal.start();
    },
    swapped: () => new Promise((resolve) => identity.watch(resolve)),
  };
}

test('the renewal point lies between 50 % and 80 % of the lifetime, evenly distributed', () => {
  const random = new SeededRandom(1);
  const points = Array.from({ length: 1000 }, () => pickRenewalTime({ notBefore: 1000, notAfter: 2000 }, random));
  assertEvery(points, (point) => point >= 1500 && point < 1800);
  assert.ok(Math.min(...points) < 1510 && Math.max(...points) > 1790);
});

test('a certificate is renewed in time, saved and used', async (t) => {
  const { clock, ca, identity, stateDir, renew, swapped } = await start(t);
  const first = identity.current;
  renew();
  await clock.advance(0.5 * LIFETIME - HOUR - 1);
  assert.equal(identity.current, first);
  const renewed = swapped();
  await clock.advance(0.3 * LIFETIME + 1);
  const second = await renewed;
  assert.equal(second.nodeId, first.nodeId);
  assert.notEqual(second.certificatePem, first.certificatePem);
  assert.deepEqual(await loadIdentity(stateDir), second);
  const stored = ca.store.view.nodes.get(first.nodeId)?.certificate.certificate;
  assert.equal(stored?.toString(), second.certificatePem);
});

test('a certificate is renewed in time even if the clock was behind at the start', async (t) => {
  const { clock, renew, swapped } = await start(t);
  const now = clock.now() + 85 * DAY;
  renew();
  await clock.advance(0);
  const renewed = swapped();
  clock.adjust(85 * DAY);
  await clock.advance(300_000);
  assert.equal(findExpiredError(await renewed, now + 89 * DAY), undefined);
});

test('a failed renewal is retried with backoff', async (t) => {
  // only the worker's own timers are virtual
  const { clock, ca, identity, renew, swapped } = await start(t, new SystemClock());
  const tries: number[] = [];
  const real = createManagerCsrSender(identity, () => [ca.addr]);
  const events = new EventEmitter();
  clock.adjust(0.8 * LIFETIME);
  renew((csr, signal) => {
    tries.push(clock.now());
    if (tries.length === 4) return real(csr, signal);
    setImmediate(() => events.emit('refused'));
    return Promise.reject(swarmError('UNREACHABLE', { addr: 'm1', detail: 'gone' }));
  });
  const renewed = swapped();
  for (let i = 0; i < 3; i++) {
    const refused = once(events, 'refused');
    await clock.advance((clock.next() ?? NaN) - clock.monotonic());
    await refused;
  }
  await clock.advance((clock.next() ?? NaN) - clock.monotonic());
  await renewed;
  const waits = tries.slice(1).map((at, i) => at - (tries[i] ?? NaN));
  assert.ok(waits[0] && waits[0] >= 2_500 && waits[0] <= 5_000, String(waits));
  assert.ok(waits[1] && waits[1] >= 5_000 && waits[1] <= 10_000, String(waits));
  assert.ok(waits[2] && waits[2] >= 10_000 && waits[2] <= 20_000, String(waits));
});

/** Returns a manager with a certificate that was issued at `made`. */
async function managerOf(t: TestContext, { clock, ca, stateDir }: Fixture, made: Millis) {
  const subject = { nodeId: 'm1', clusterId: ca.cluster.id, role: 'manager' } as const;
  const identity = new LiveIdentity(await forge(ca.root, subject, { now: made, lifetime: DAY }));
  const random = new SystemRandom();
  const renewal = new CertificateRenewer({
    identity,
    save: (next) => new IdentityStore(stateDir, identity).save(next),
    clock,
    random,
    log: silentLog,
    send: (csr) =>
      renewOwnCertificate(
        { store: ca.store, clock, random, log: silentLog, barrier: () => Promise.resolve() },
        'm1',
        csr,
      ),
  });
  t.after(() => renewal.stop());
  const renewed = new Promise<Identity>((resolve) => identity.watch(resolve));
  renewal.start();
  await clock.advance(0);
  return { identity, renewal, renewed };
}

test('a manager replaces its own expired certificate', async (t) => {
  const fixture = await start(t);
  const { clock } = fixture;
  const { renewed } = await managerOf(t, fixture, clock.now() - 2 * DAY);
  assert.equal(findExpiredError(await renewed, clock.now()), undefined);
});

test('a manager replaces a certificate that it issued while its clock was ahead', async (t) => {
  const fixture = await start(t);
  const { clock } = fixture;
  const { renewed } = await managerOf(t, fixture, clock.now() + 300 * DAY);
  await clock.advance(300_000);
  const { certificatePem } = await renewed;
  assert.ok(parseTime(new X509Certificate(certificatePem).validFrom) <= clock.now());
});

test('a manager replaces its certificate within seconds after its clock, which was ahead, is corrected', async (t) => {
  const fixture = await start(t);
  const { clock } = fixture;
  const { identity, renewed } = await managerOf(t, fixture, clock.now());
  const first = identity.current;
  await clock.advance(60_000);
  assert.equal(identity.current, first);
  clock.adjust(-300 * DAY);
  await clock.advance(10_000);
  const { certificatePem } = await renewed;
  assert.ok(parseTime(new X509Certificate(certificatePem).validFrom) <= clock.now());
});

test('a manager keeps its certificate while its clock is behind, as some clocks are after a start', async (t) => {
  const fixture = await start(t);
  const { clock } = fixture;
  const { identity, renewal } = await managerOf(t, fixture, clock.now() + 300 * DAY);
  const first = identity.current;
  clock.adjust(300 * DAY);
  await clock.advance(300_000);
  await renewal.stop();
  assert.equal(identity.current, first);
});

test('a manager tells a worker that its certificate has expired', async (t) => {
  const { clock, ca, identity } = await start(t);
  await clock.advance(91 * DAY);
  const send = createManagerCsrSender(identity, () => [ca.addr]);
  await assert.rejects(send(Buffer.alloc(0)), {
    code: 'CERTIFICATE_REFUSED',
    message: /expired at .*, the clock of \S+ says/,
  });
});

test("a server's renewed certificate is used for new connections; open sessions continue", async (t) => {
  const { clock, ca, identity } = await start(t);
  const { stream, client } = await openSession(t, ca, identity);
  const seen: string[] = [];
  stream.on('end', () => seen.push('ended'));
  const before = ca.identity.current;
  const subject = { nodeId: 'm1', clusterId: ca.cluster.id, role: 'manager' } as const;
  ca.identity.swap(await forge(ca.root, subject, { now: clock.now(), lifetime: DAY }));
  assert.notEqual(await servedSerial(ca), new X509Certificate(before.certificatePem).serialNumber);
  assert.equal(await servedSerial(ca), new X509Certificate(ca.identity.current.certificatePem).serialNumber);
  stream.write({ heartbeat: {} });
  await once(stream, 'data');
  assert.deepEqual(seen, []);
  client.close();
});

test("a server closes the connection when a client's certificate expires; it then refuses the old certificate and accepts a new one", async (t) => {
  const { clock, ca, identity } = await start(t);
  const subject = { nodeId: identity.current.nodeId, clusterId: ca.cluster.id, role: 'worker' } as const;
  // The server checks an open connection every few seconds, which is slow to simulate for the default 90 days.
  identity.swap(await forge(ca.root, subject, { now: clock.now(), lifetime: HOUR }));
  const { client, answer: first } = await openSession(t, ca, identity);
  await dropped(client, () => clock.advance(2 * HOUR));
  await assert.rejects(greet(client), { code: 'CERTIFICATE_REFUSED', message: /expired at/ });
  identity.swap(await forge(ca.root, subject, { now: clock.now(), lifetime: DAY }));
  await dropped(client, () => clock.advance(60_000)); // a refused connection does not stay open forever
  const { answer: second } = await greet(client);
  assert.notEqual(second, first);
  assert.ok(second.startsWith(`${subject.nodeId} from `));
});

type DispatcherClient = InstanceType<typeof Dispatcher>;

/** Serves the Dispatcher's sessions, and opens one. Each message is answered with the caller's node id and address. */
async function openSession(t: TestContext, ca: TestCa, identity: LiveIdentity) {
  ca.server.addService(Dispatcher.service, {
    Session: (call: ServerDuplexStream<object, object>) => {
      const { caller, peer } = buildCallContext(call);
      const session_id = `${caller.kind === 'node' ? caller.nodeId : caller.kind} from ${peer}`;
      call.on('data', () => call.write({ welcome: { session_id } }));
      call.on('end', () => call.end());
    },
  });
  const client = connect(Dispatcher, { addr: ca.addr, identity });
  t.after(() => client.close());
  return { client, ...(await greet(client)) };
}

/** Opens a session and sends one message. Returns the identity that the server sees. */
async function greet(client: DispatcherClient) {
  const stream = client.Session();
  stream.write({ heartbeat: {} });
  const answer = await new Promise<string>((resolve, reject) => {
    stream.on('error', (error) => reject(toCallError(client, 'Session', error as ServiceError)));
    stream.once('data', ({ welcome }: ManagerMessage) => resolve(welcome?.session_id ?? ''));
  });
  return { stream, answer };
}

/** Calls `act`, and resolves when the server has closed the client's connection. */
async function dropped(client: DispatcherClient, act: () => Promise<void>): Promise<void> {
  const gone = new Promise<void>((resolve, reject) => {
    client
      .getChannel()
      .watchConnectivityState(connectivityState.READY, Infinity, (error) => (error ? reject(error) : resolve()));
  });
  await act();
  await gone;
}

/** Returns the serial number of the certificate that the server presents on a new connection. */
async function servedSerial(ca: TestCa): Promise<string> {
  const [host, port] = ca.addr.split(':');
  const socket = connectTls({ host, port: Number(port), rejectUnauthorized: false, ALPNProtocols: ['h2'] });
  await once(socket, 'secureConnect');
  const serial = socket.getPeerX509Certificate()?.serialNumber;
  socket.destroy();
  if (serial === undefined) throw new SwarmError('INTERNAL', 'the server showed no certificate');
  return serial;
}
