import assert from 'node:assert/strict';
import { once } from 'node:events';
import net from 'node:net';
import { Duplex } from 'node:stream';
import test from 'node:test';
import tls from 'node:tls';
import { SimClock } from '../../lib/clock.js';
import { parseAddr } from './address.js';
import { verifyNodeCertificate } from './certificate.js';
import { LiveIdentity } from './identity.js';
import { startListening, listenTls, type AcceptedConnection } from './listener.js';
import { TestRoot } from '../testing/rpc.js';

test('listener: a connection that cannot be accepted does not end the program', async (t) => {
  const server = net.createServer((socket) => void socket.end('hello'));
  await startListening(server, { host: '127.0.0.1', port: 0 }, 'here');
  t.after(() => server.close());
  server.emit('error', new Error('accept EMFILE')); // without a listener for it, this throws
  const client = net.connect((server.address() as net.AddressInfo).port, '127.0.0.1');
  assert.equal(String((await once(client, 'data'))[0]), 'hello');
});

test('listener: a node of the next root is trusted by the issuer that it presents', async (t) => {
  const clock = new SimClock(Date.now());
  const [root, next] = [await TestRoot.create(clock, 'c1'), await TestRoot.create(clock, 'c1')];
  const [own, other] = [await root.identity('n1'), await next.identity('n2')];
  const { promise: accepted, resolve: accept } = Promise.withResolvers<AcceptedConnection>();
  const listener = await listenTls({ host: '127.0.0.1', port: 0 }, new LiveIdentity(own), accept, () => undefined);
  t.after(() => listener.close());
  const cert = `${other.certificatePem}\n${await root.crossSign(next)}`;
  const client = tls.connect({ ...parseAddr(listener.addr), cert, key: other.keyPem, rejectUnauthorized: false });
  t.after(() => client.on('error', () => undefined).destroy());
  const { socket, certificate, intermediates } = await accepted;
  t.after(() => socket.destroy());
  assert.equal(verifyNodeCertificate(certificate!, own, clock.now(), intermediates).nodeId, 'n2');
  assert.throws(() => verifyNodeCertificate(certificate!, own, clock.now()), { code: 'CERTIFICATE_REFUSED' });
});

test('listener: a connection without any data is not reported; a failed handshake is, with the peer and the reason', async (t) => {
  const root = await TestRoot.create(new SimClock(Date.now()), 'c1');
  const identity = new LiveIdentity(await root.identity('n1'));
  const told: string[] = [];
  let next = (): void => undefined;
  const broken = (): Promise<void> => new Promise((resolve) => (next = resolve));
  const listener = await listenTls(
    { host: '127.0.0.1', port: 0 },
    identity,
    ({ socket }) => void socket.destroy(),
    (peer, reason) => {
      told.push(`${peer} ${reason}`);
      next();
    },
  );
  t.after(() => listener.close());
  const { host, port } = parseAddr(listener.addr);
  const call = async (connect: () => net.Socket): Promise<string> => {
    const socket = connect().on('error', () => undefined);
    await once(socket, 'connect');
    return `${socket.localAddress}:${socket.localPort}`;
  };

  const looker = net.connect(port, host);
  await once(looker, 'connect');
  looker.end();
  await once(looker.resume(), 'close');

  const refused = broken();
  const plain = await call(() =>
    net.connect(port, host).on('connect', function (this: net.Socket) {
      this.write('GET / HTTP/1.1\r\n\r\n');
    }),
  );
  await refused;
  const ended = broken();
  const wary = await call(() => tls.connect({ port, host })); // it does not know the root
  await ended;
  assert.equal(told.length, 2);
  assert.equal(told[0], `${plain} its TLS handshake failed: http request`);
  assert.match(told[1] ?? '', new RegExp(`^${wary} it closed during the TLS handshake`));
});

test('listener: clients that gave up while they waited in the kernel cost no handshake, unless they are urgent', async (t) => {
  const root = await TestRoot.create(new SimClock(Date.now()), 'c1');
  const identity = new LiveIdentity(await root.identity('n1'));
  const hello = await new Promise<Buffer>((write) => {
    const client = tls.connect({ socket: new Duplex({ read: () => undefined, write }) });
    t.after(() => client.on('error', () => undefined).destroy());
  });
  let isUrgent = false;
  const ignore = (): void => undefined;
  const listener = await listenTls({ host: '127.0.0.1', port: 0 }, identity, ignore, ignore, () => isUrgent);
  t.after(() => listener.close());
  const answeredOf = async (count: number): Promise<number> => {
    const crowd = Array.from({ length: count }, () => net.connect(parseAddr(listener.addr)).end(hello).resume());
    await Promise.all(crowd.map((socket) => once(socket, 'close')));
    return crowd.filter(({ bytesRead }) => bytesRead > 0).length;
  };
  assert.equal(await answeredOf(80), 0);
  isUrgent = true;
  assert.equal(await answeredOf(10), 10);
});
