import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { once } from 'node:events';
import { createConnection, createServer, type AddressInfo, type Socket } from 'node:net';
import test, { type TestContext } from 'node:test';
import { Server, ServerCredentials } from '@grpc/grpc-js';
import { hasCode, SwarmError, swarmError } from '../lib/errors.js';
import { Dispatcher } from '../proto/load.js';
import type { AgentMessage } from '../proto/gen/swarm/v1/AgentMessage.js';
import type { DispatcherHandlers } from '../proto/gen/swarm/v1/Dispatcher.js';
import type { ManagerMessage } from '../proto/gen/swarm/v1/ManagerMessage.js';
import { connect } from '../proto/rpc/client.js';
import { toStatus } from '../proto/rpc/to-status.js';
import { GrpcLink } from './transport-grpc.js';

/** Starts a dispatcher without certificates. The tests of proto/rpc cover those. */
const START = { name: 'first', isCopy: false };

async function setUp(t: TestContext, handlers: Partial<DispatcherHandlers>) {
  const dir = await mkdtemp(join(tmpdir(), 'transport-'));
  const unix = join(dir, 'socket');
  const server = new Server();
  const refuse = (): never => assert.fail('not called in this test');
  server.addService(Dispatcher.service, { Session: refuse, TestTunnels: refuse, ...handlers });
  await new Promise<void>((resolve, reject) => {
    server.bindAsync(`unix:${unix}`, ServerCredentials.createInsecure(), (error) =>
      error ? reject(error) : resolve(),
    );
  });
  const link = new GrpcLink('manager', () => connect(Dispatcher, { unix }), START);
  t.after(async () => {
    link.close();
    server.forceShutdown();
    await rm(dir, { recursive: true });
  });
  return { server, link };
}

test('transport: messages go both ways; the end of the session by the manager is reported once', async (t) => {
  const { link } = await setUp(t, {
    Session: (call) => {
      call.on('data', (message: AgentMessage) => {
        if (message.heartbeat) call.end();
        else call.write({ welcome: { session_id: message.hello?.description?.hostname ?? '', heartbeat_period: 1 } });
      });
    },
  });
  const received: ManagerMessage[] = [];
  const ends: Error[] = [];
  let connected = false;
  const ended = new Promise<void>((resolve) => {
    const onMessage = (message: ManagerMessage): void => {
      assert.ok(connected);
      received.push(message);
      stream.send({ heartbeat: {} });
    };
    const onConnected = (): void => void (connected = true);
    const onEnd = (reason: Error): void => {
      ends.push(reason);
      resolve();
    };
    const stream = link.openSession({ onAccepted: () => undefined, onConnected, onMessage, onEnd });
    stream.send({ hello: { description: { hostname: 'h1' } } });
  });
  await ended;
  assert.deepEqual(
    received.map((message) => message.welcome?.session_id),
    ['h1'],
  );
  link.close();
  assert.ok(ends.length === 1 && hasCode(ends[0], 'UNREACHABLE'));
});

test('transport: a killed manager ends the session', async (t) => {
  const { server, link } = await setUp(t, { Session: (call) => void call.write({ managers: { addrs: ['a'] } }) });
  const onMessage = (): void => server.forceShutdown();
  const reason = await new Promise<Error>((onEnd) =>
    link.openSession({ onAccepted: () => undefined, onConnected: () => undefined, onMessage, onEnd }),
  );
  assert.ok(hasCode(reason, 'UNREACHABLE') || hasCode(reason, 'CANCELLED'), reason.message);
});

test('transport: a manager that does not lead ends the session and names the leader', async (t) => {
  const { link } = await setUp(t, {
    Session: (call) => {
      const error = swarmError('RAFT_NOT_LEADER', { hint: '' }, { leader: '10.0.0.2:2377' });
      call.emit('error', toStatus(error));
    },
  });
  const reason = await new Promise<Error>((onEnd) => {
    link.openSession({ onAccepted: () => undefined, onConnected: () => undefined, onMessage: () => undefined, onEnd });
  });
  assert.ok(reason instanceof SwarmError && reason.code === 'RAFT_NOT_LEADER');
  assert.equal(reason.leader, '10.0.0.2:2377');
});

test('transport: the session ends if nothing listens at the address', async (t) => {
  const { server, link } = await setUp(t, {});
  server.forceShutdown();
  const onConnected = (): never => assert.fail('nobody is there');
  const reason = await new Promise<Error>((onEnd) =>
    link.openSession({ onAccepted: () => undefined, onConnected, onMessage: () => undefined, onEnd }),
  );
  assert.ok(hasCode(reason, 'UNREACHABLE'), reason.message);
});

test('transport: a host that accepts the connection but sends nothing is not connected, and its handshake ends with the link', async (t) => {
  const sockets: Socket[] = [];
  const mute = createServer((socket) => void sockets.push(socket));
  await new Promise<void>((resolve) => mute.listen(0, '127.0.0.1', resolve));
  const addr = `127.0.0.1:${(mute.address() as AddressInfo).port}`;
  const link = new GrpcLink(addr, (options) => connect(Dispatcher, { addr, trust: 'nobody' }, options), START);
  t.after(() => {
    for (const socket of sockets) socket.destroy();
    mute.close();
  });
  const onConnected = (): never => assert.fail('it has proven nothing');
  const onEnd = (): never => assert.fail('we close the link ourselves');
  const onAccepted = t.mock.fn();
  link.openSession({ onAccepted, onConnected, onMessage: () => undefined, onEnd });
  const [socket] = (await once(mute, 'connection')) as [Socket];
  await once(socket, 'data'); // the client's first message of the TLS handshake
  assert.deepEqual([onAccepted.mock.callCount(), await link.isHostResponsive()], [1, true]);
  link.close();
  await once(socket, 'close');
});

test('transport: a link that found no manager does not reconnect after it is closed', async (t) => {
  let connections = 0;
  const server = createServer((socket: Socket) => {
    connections++;
    socket.destroy(); // like a server that refuses a certificate, or whose certificate the client refuses
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  const { port } = server.address() as AddressInfo;
  t.mock.timers.enable({ apis: ['setTimeout', 'setInterval'] });
  const client = connect(Dispatcher, { addr: `127.0.0.1:${port}`, trust: 'nobody' });
  const link = new GrpcLink('manager', () => client, START);
  await new Promise((resolve) => {
    const stream = link.openSession({
      onAccepted: () => undefined,
      onConnected: () => assert.fail(),
      onMessage: () => assert.fail(),
      onEnd: resolve,
    });
    stream.send({ heartbeat: {} });
  });
  link.close();
  const afterSeconds = async (count: number): Promise<number> => {
    for (let i = 0; i < count; i++) {
      t.mock.timers.tick(1_000);
      const visitor = createConnection(port, '127.0.0.1'); // the server accepts earlier connections first
      visitor.on('error', () => undefined); // the server closes this one as well
      await once(visitor, 'close');
    }
    return connections;
  };
  const before = await afterSeconds(5); // an attempt that is under way may still end
  assert.equal(await afterSeconds(10), before + 10);
});
