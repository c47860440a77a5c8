import { credentials, experimental, Metadata, Server, ServerCredentials } from '@grpc/grpc-js';
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { must } from '../../../lib/assert.js';
import { SimClock } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import type { ManagerMessage } from '../../../proto/gen/swarm/v1/ManagerMessage.js';
import { Dispatcher as DispatcherClient } from '../../../proto/load.js';
import { makeConfig, makeNode, makeService, makeTask } from '../../../proto/objects.js';
import { createAuthInterceptor } from '../../../proto/rpc/authorize.js';
import { stateOwnLevel } from '../../../proto/rpc/feature-level.js';
import { createAgentLinks } from '../../agent-links.js';
import { storeWith } from '../../testing/store.js';
import { createSessionRpcHandler } from './service.js';

/** A dispatcher behind a real gRPC server that treats every caller as the node n1, and a client of it. */
async function served(t: TestContext) {
  const clock = new SimClock();
  const random = new SeededRandom(1);
  const task = makeTask({ id: 'a', service_id: 'web', slot: 1, node_id: 'n1', status: { state: 'running' } });
  const store = await storeWith(clock, [
    { action: 'create', kind: 'service', object: makeService({ id: 'web', spec: { name: 'web' } }) },
    { action: 'create', kind: 'node', object: makeNode({ id: 'n1' }) },
    { action: 'create', kind: 'task', object: task },
  ]);
  const agents = createAgentLinks({
    self: { nodeId: 'm', addr: '10.0.0.9:2377' },
    source: 'test',
    store,
    clock,
    random,
    log: silentLog,
    getManagerAddrs: () => ['10.0.0.9:2377'],
    leaderAddr: () => undefined,
    dialLeader: () => assert.fail('there is no other manager'),
    delay: () => 0,
    getRaftSilence: () => 0,
    probeHost: () => Promise.resolve('silent'),
    onSample: () => {},
    barrier: () => Promise.resolve(),
    onFatal: (error) => assert.ifError(error),
  });
  const { sessions, dispatcher } = agents;
  sessions.start();
  dispatcher.start();

  const caller = { kind: 'node', nodeId: 'n1', clusterId: 'c', role: 'worker' } as const;
  const interceptor = createAuthInterceptor({
    caller,
    isRemoved: () => false,
    isReader: () => false,
    peer: '[::ffff:10.0.0.1]:4711',
    log: silentLog,
    rejectionLog: silentLog,
  });
  const server = new Server();
  server.addService(DispatcherClient.service, {
    Session: createSessionRpcHandler(sessions),
    TestTunnels: () => assert.fail('no agent tests tunnels'),
  });
  const insecure = experimental.createServerCredentialsWithInterceptors(ServerCredentials.createInsecure(), [
    interceptor,
  ]);
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync('127.0.0.1:0', insecure, (error, bound) => (error ? reject(error) : resolve(bound)));
  });
  const client = new DispatcherClient(`127.0.0.1:${port}`, credentials.createInsecure());
  t.after(() => {
    client.close();
    server.forceShutdown();
  });
  return { store, sessions, dispatcher, client };
}

/** Returns the next message of a session for which `wanted` returns something. */
function next<T>(
  session: AsyncIterator<ManagerMessage>,
  wanted: (message: ManagerMessage) => T | null | undefined,
): Promise<T> {
  const step = async (): Promise<T> => {
    const result = await session.next();
    if (result.done) assert.fail('the session has ended');
    return wanted(result.value) ?? step();
  };
  return step();
}

test('dispatcher: over gRPC: a session from hello to the removal of its node', async (t) => {
  const { store, client } = await served(t);
  const stream = client.Session(stateOwnLevel(new Metadata()));
  const messages: AsyncIterator<ManagerMessage> = stream[Symbol.asyncIterator]();
  stream.write({ hello: { description: { hostname: 'h', feature_level: FEATURE_LEVEL } } });
  assert.ok(await next(messages, (m) => m.welcome));
  assert.deepEqual((await next(messages, (m) => m.managers)).addrs, ['10.0.0.9:2377']);
  assert.deepEqual(
    (await next(messages, (m) => m.assignments)).update_tasks.map(({ id }) => id),
    ['a'],
  );
  assert.equal(store.view.nodes.get('n1')?.status.addr, '10.0.0.1');
  stream.write({
    status_report: { sequence: 3, updates: [{ task_id: 'a', status: { state: 'failed', err: 'exit 1' } }] },
  });
  assert.equal((await next(messages, (m) => m.status_ack)).sequence, 3);
  assert.equal(store.view.tasks.get('a')?.status.err, 'exit 1');
  await store.update((view) => [{ action: 'remove', kind: 'node', object: must(view.nodes.get('n1'), 'n1') }]);
  await assert.rejects(messages.next(), /n1 was removed from the cluster/);
});

test('dispatcher: over gRPC: a full set that is too large for one message arrives completely, in parts', async (t) => {
  const { store, client } = await served(t);
  const ids = Array.from({ length: 20 }, (_, i) => `c${i}`);
  for (const id of ids) {
    const object = makeConfig({ id, spec: { name: id, data: Buffer.alloc(limits.config_bytes_max - 1) } });
    await store.update(() => [{ action: 'create', kind: 'config', object }]);
  }
  const configs = ids.map((id) => ({ config_id: id, config_name: id, file: { name: id } }));
  const stored = must(store.view.tasks.get('a'), 'a');
  const object = makeTask({ ...stored, spec: { container_spec: { configs } } });
  await store.update(() => [{ action: 'update', kind: 'task', object }]);

  const stream = client.Session(stateOwnLevel(new Metadata()));
  const messages: AsyncIterator<ManagerMessage> = stream[Symbol.asyncIterator]();
  stream.write({ hello: { description: { hostname: 'h', feature_level: FEATURE_LEVEL } } });
  const got: string[] = [];
  for (let kind = 'part'; kind === 'part';) {
    const assignments = await next(messages, (m) => m.assignments);
    got.push(...assignments.update_configs.map(({ id }) => id), ...assignments.update_tasks.map(({ id }) => id));
    ({ kind } = assignments);
  }
  assert.deepEqual(got, [...ids, 'a']);
});

test('dispatcher: over gRPC: a hello during an election is handled at its end', async (t) => {
  const { sessions, dispatcher, client } = await served(t);
  await dispatcher.stop();
  const waits = new Promise<void>((resolve) => {
    const ready = sessions.waitUntilReady.bind(sessions);
    sessions.waitUntilReady = (signal) => {
      resolve();
      return ready(signal);
    };
  });
  const stream = client.Session(stateOwnLevel(new Metadata()));
  const messages: AsyncIterator<ManagerMessage> = stream[Symbol.asyncIterator]();
  stream.write({ hello: { description: null } });
  await waits;
  dispatcher.start();
  assert.ok(await next(messages, (m) => m.welcome));
  stream.cancel();
  await assert.rejects(messages.next(), /Cancelled/);
});

test('dispatcher: over gRPC: a stream that breaks leaves the node without a session', async (t) => {
  const { dispatcher, client } = await served(t);
  const stream = client.Session(stateOwnLevel(new Metadata()));
  const messages: AsyncIterator<ManagerMessage> = stream[Symbol.asyncIterator]();
  stream.write({ hello: { description: null } });
  await next(messages, (m) => m.welcome);
  stream.cancel();
  await assert.rejects(messages.next(), /Cancelled/);
  while (dispatcher.sendTo('n1', {})) await nextTurn();
});
