import test, { type TestContext } from 'node:test';
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import { link, mkdir, mkdtemp, rm, stat, writeFile } from 'node:fs/promises';
import net from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { handleServerStreamingCall, ServiceError } from '@grpc/grpc-js';
import { SystemClock } from '../../lib/clock.js';
import { hasCode, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { silentLog } from '../../lib/log.js';
import type { ControlClient } from '../gen/swarm/v1/Control.js';
import type { GetRequest } from '../gen/swarm/v1/GetRequest.js';
import type { WatchEvent, WatchEventInput } from '../gen/swarm/v1/WatchEvent.js';
import type { WatchRequest } from '../gen/swarm/v1/WatchRequest.js';
import { Control, NodeCa } from '../load.js';
import { makeConfig } from '../objects.js';
import { toCallError, connect, unary, type RpcRequest, type RpcResponse, type UnaryMethod } from './client.js';
import * as local from './local-client.js';
import { endWithError, unary as handler, type RpcCallContext } from './handlers.js';
import { RpcServer } from './server.js';
import type { CallStatus } from './status.js';

/** Waits until everything that is in transit has arrived, as far as it can. */
const nextTurns = async (): Promise<void> => {
  for (let i = 0; i < 50; i++) await nextTurn();
};

interface Given {
  getNode?: (request: GetRequest, context: RpcCallContext) => Promise<{ id: string }>;
  watch?: handleServerStreamingCall<WatchRequest, WatchEventInput>;
}

/** Starts a server on a local socket that answers GetNode and Watch, with clients of it. */
async function start(t: TestContext, given: Given) {
  const dir = await mkdtemp(join(tmpdir(), 'swarm-rpc-'));
  const path = join(dir, 'swarm.sock');
  const server = new RpcServer({ clock: new SystemClock(), log: silentLog });
  const refuse = (): never => {
    throw new Error('not called here');
  };
  server.addService(Control.service, { GetNode: handler(given.getNode ?? refuse), Watch: given.watch ?? refuse });
  await server.listenUnix(path);
  const client = connect(Control, { unix: path });
  const commands = local.createLocalClient<typeof client>('Control', path);
  t.after(async () => {
    client.close();
    commands.close();
    await server.close({ graceMs: 0 });
    await rm(dir, { recursive: true });
  });
  return { path, dir, server, client, commands };
}

type Started = Awaited<ReturnType<typeof start>>;

interface Way {
  of: (started: Started) => ControlClient;
  to: (path: string) => ControlClient;
  unary: <M extends UnaryMethod<ControlClient>>(
    client: ControlClient,
    method: M,
    request: RpcRequest<ControlClient, M>,
  ) => Promise<RpcResponse<ControlClient, M>>;
  asThrown: (client: ControlClient, method: string, error: Error & CallStatus) => Error;
}
/** Both clients must behave in the same way. */
const CLIENTS: Record<string, Way> = {
  'grpc-js': {
    of: ({ client }) => client,
    to: (path) => connect(Control, { unix: path }),
    unary,
    asThrown: (client, method, error) => toCallError(client, method, error as ServiceError),
  },
  'a command': {
    of: ({ commands }) => commands,
    to: (path) => local.createLocalClient('Control', path),
    unary: (client, method, request) => local.unary(client, method, request, { timeoutMs: 10_000 }),
    asThrown: local.toCallError,
  },
};

test('a handler sees the author that a command names, as one short line', async (t) => {
  const { path, client } = await start(t, { getNode: async (_, { author }) => ({ id: author }) });
  const seen = async (author: string): Promise<string> => {
    const command = local.createLocalClient<ControlClient>('Control', path, author);
    t.after(() => command.close());
    return (await local.unary(command, 'GetNode', {}, { timeoutMs: 10_000 })).id;
  };
  assert.equal(await seen('Zoë 😀 100%@host'), 'Zoë 😀 100%@host');
  assert.equal(await seen(' ci\r\n\u001b[2Jrun\u202e7\ud83d\n'), 'ci [2Jrun 7');
  assert.equal(await seen('ü'.repeat(50_000)), `${'ü'.repeat(48)}…`);
  assert.equal((await unary(client, 'GetNode', {})).id, '');
});

for (const [name, { of, to, unary, asThrown }] of Object.entries(CLIENTS)) {
  test(`${name}: a handler sees the local caller, and the client its answer`, async (t) => {
    let seen: RpcCallContext | undefined;
    const client = of(
      await start(t, {
        getNode: async ({ ref }, context) => {
          seen = context;
          return { id: ref };
        },
      }),
    );
    const nodes = await Promise.all(['n1', 'n2'].map((ref) => unary(client, 'GetNode', { ref })));
    assert.deepEqual([nodes.map(({ id }) => id), seen?.caller], [['n1', 'n2'], { kind: 'local' }]);
  });

  test(`${name}: an error of a handler arrives with its code and message`, async (t) => {
    const client = of(
      await start(t, {
        getNode: async ({ ref }) => {
          if (ref === '') throw new TypeError('x is undefined');
          throw swarmError('NOT_FOUND', { kind: 'node', ref: ref === 'cut in two' ? '😀😀'.slice(0, 3) : ref });
        },
      }),
    );
    await assert.rejects(unary(client, 'GetNode', { ref: '100 % ü' }), {
      code: 'NOT_FOUND',
      message: 'node 100 % ü not found',
    });
    await assert.rejects(unary(client, 'GetNode', {}), { code: 'INTERNAL', message: 'internal error: x is undefined' });
    await assert.rejects(unary(client, 'GetNode', { ref: 'cut in two' }), { message: 'node 😀\uFFFD not found' });
    await assert.rejects(unary(client, 'GetNode', { ref: 'ü'.repeat(100_000) }), {
      code: 'NOT_FOUND',
      message: /^node ü{8000,}…$/,
    });
  });

  test(`${name}: a stream delivers what was written before its error`, async (t) => {
    const client = of(
      await start(t, {
        watch: (call) => {
          call.write({ synced: { index: 7 } });
          endWithError(call, swarmError('LIMIT_REACHED', { what: 'a watcher', limit: 1 }));
        },
      }),
    );
    const stream = client.Watch({});
    const got: unknown[] = [];
    stream.on('data', (event) => got.push(event));
    const [error] = (await once(stream, 'error')) as [Error & CallStatus];
    assert.equal(got.length, 1);
    assert.ok(hasCode(asThrown(client, 'Watch', error), 'LIMIT_REACHED'));
  });

  test(`${name}: a slow reader gets all of a long stream, and slows down the writer`, async (t) => {
    const object = makeConfig({ id: 'c', spec: { name: 'c', data: Buffer.alloc(500_000, 'x') } });
    const written = { count: 0 };
    const client = of(
      await start(t, {
        watch: (call) => {
          const write = (): void => {
            while (written.count < 200) {
              written.count++;
              if (!call.write({ config: object })) return void call.once('drain', write);
            }
            call.end();
          };
          write();
        },
      }),
    );
    let got = 0;
    for await (const { config } of client.Watch({}) as AsyncIterable<WatchEvent>) {
      if (++got === 5) {
        for (let before = -1; before !== written.count; await nextTurns()) before = written.count;
        assert.ok(written.count < 100, `${written.count} are on their way`);
      }
      assert.equal(config?.spec?.data.length, 500_000);
    }
    assert.equal(got, 200);
  });

  test(`${name}: a method that the server does not have is UNIMPLEMENTED`, async (t) => {
    const client = of(await start(t, {}));
    await assert.rejects(unary(client, 'ListTasks', {}), { code: 'UNIMPLEMENTED', message: /ListTasks/ });
  });

  test(`${name}: without a server, the error is UNREACHABLE with the address`, async (t) => {
    const client = to('/nonexistent/swarm.sock');
    t.after(() => client.close());
    await assert.rejects(unary(client, 'GetNode', {}), {
      code: 'UNREACHABLE',
      message: 'cannot reach /nonexistent/swarm.sock: connect ENOENT /nonexistent/swarm.sock',
    });
  });

  test(`${name}: a broken connection fails its calls; the next call opens a new one`, async (t) => {
    let arrive = (): void => undefined;
    const { path, dir } = await start(t, {
      getNode: ({ ref }) => {
        if (ref !== 'wait') return Promise.resolve({ id: ref });
        arrive();
        return new Promise(() => undefined);
      },
    });
    const sockets: net.Socket[] = [];
    const relay = net.createServer((near) => {
      const far = net.connect(path);
      sockets.push(near, far);
      for (const [from, into] of [[near, far] as const, [far, near] as const])
        from.on('error', () => into.destroy()).pipe(into);
    });
    relay.listen(join(dir, 'between.sock'));
    const client = to(join(dir, 'between.sock'));
    t.after(() => {
      client.close();
      relay.close();
      for (const socket of sockets) socket.destroy();
    });
    for (let round = 0; round < 3; round++) {
      let waiting = 3;
      const arrived = new Promise<void>((resolve) => (arrive = () => --waiting === 0 && resolve()));
      const calls = Array.from({ length: waiting }, () => unary(client, 'GetNode', { ref: 'wait' }));
      await arrived;
      for (const socket of sockets.splice(0)) socket.destroy();
      for (const call of calls) await assert.rejects(call, { code: 'UNREACHABLE' });
      assert.equal((await unary(client, 'GetNode', { ref: 'n1' })).id, 'n1');
    }
  });

  test(`${name}: a message that is too large is not sent`, async (t) => {
    const client = of(await start(t, { getNode: () => assert.fail('it came') }));
    const ref = 'x'.repeat(limits.message_bytes_max + 1);
    await assert.rejects(unary(client, 'GetNode', { ref }), { code: 'LIMIT_REACHED', message: /GetNode/ });
  });
}

test('a service that the server does not have is UNIMPLEMENTED with its address', async (t) => {
  const { path } = await start(t, {});
  const other = connect(NodeCa, { unix: path });
  t.after(() => other.close());
  await assert.rejects(unary(other, 'GetRootCaCertificate', {}), { code: 'UNIMPLEMENTED', message: new RegExp(path) });
});

test('no answer in time is UNREACHABLE; an abort is CANCELLED and reaches the handler', async (t) => {
  const gone: Promise<void>[] = [];
  const controller = new AbortController();
  const { client } = await start(t, {
    getNode: async ({ ref }, { signal }) => {
      const aborted = once(signal, 'abort').then(() => undefined);
      gone.push(aborted);
      if (ref === 'abort') controller.abort(new Error('enough'));
      await aborted;
      return { id: '' };
    },
  });
  await assert.rejects(unary(client, 'GetNode', {}, { timeoutMs: 50 }), { code: 'UNREACHABLE' });
  await assert.rejects(unary(client, 'GetNode', { ref: 'abort' }, { signal: controller.signal }), {
    code: 'CANCELLED',
    message: 'cancelled: enough',
  });
  assert.equal(gone.length, 2);
  await Promise.all(gone);
});

test('an error shows whether a call without an answer may have been executed', async (t) => {
  const events = new EventEmitter();
  const { path, dir, server, commands } = await start(t, {
    getNode: async ({ ref }) => {
      if (ref === '') throw swarmError('UNREACHABLE', { addr: 'another host', detail: 'gone' });
      events.emit('arrived');
      return new Promise(() => undefined);
    },
  });
  const silence = (calls: ControlClient, ref: string, timeoutMs = 60_000): Promise<unknown> =>
    local.unary(calls, 'GetNode', { ref }, { timeoutMs }).then(() => assert.fail(), local.classifyUnansweredCall);
  assert.equal(await silence(commands, ''), undefined, 'an answer, though it says the same of somebody else');
  assert.deepEqual(await silence(commands, 'n1', 50), { sent: true, timedOut: true });

  const mute = net.createServer().listen(join(dir, 'mute.sock'));
  const other = local.createLocalClient<ControlClient>('Control', join(dir, 'mute.sock'));
  const sockets: net.Socket[] = [];
  mute.on('connection', (socket) => sockets.push(socket));
  t.after(() => {
    other.close();
    for (const socket of sockets) socket.destroy();
    mute.close();
  });
  assert.deepEqual(await silence(other, 'n1', 50), { sent: false, timedOut: true });

  const arrived = once(events, 'arrived');
  const cut = silence(commands, 'n1');
  await arrived;
  await server.close({ graceMs: 0 });
  assert.deepEqual(await cut, { sent: true, timedOut: false });
  assert.deepEqual(await silence(commands, 'n1'), { sent: false, timedOut: false }, `nobody listens at ${path}`);
});

test('only its owner and group may open the socket', async (t) => {
  const { path } = await start(t, {});
  assert.equal((await stat(path)).mode & 0o777, 0o660);
});

test('a live socket and other files are left alone; a dead socket and an empty folder are replaced', async (t) => {
  const { path, dir } = await start(t, {});
  const second = new RpcServer({ clock: new SystemClock(), log: silentLog });
  t.after(() => second.close({ graceMs: 0 }));
  await assert.rejects(second.listenUnix(path), { code: 'ADDRESS_IN_USE', message: /another daemon answers/ });
  const file = join(dir, 'file');
  await writeFile(file, '');
  await assert.rejects(second.listenUnix(file), { code: 'ADDRESS_IN_USE', message: /no socket/ });

  await assert.rejects(second.listenUnix(dir), { code: 'ADDRESS_IN_USE', message: /no socket/ });

  const dead = await leaveDeadSocket(join(dir, 'dead.sock'));
  await second.listenUnix(dead);
  const folder = join(dir, 'folder.sock');
  await mkdir(folder);
  await second.listenUnix(folder);
});

test('close lets a call end within the grace period', async (t) => {
  const events = new EventEmitter();
  const arrived = once(events, 'arrived');
  const { client, server } = await start(t, {
    getNode: async ({ ref }) => {
      const finish = once(events, 'finish');
      events.emit('arrived');
      await finish;
      return { id: ref };
    },
  });
  const answer = unary(client, 'GetNode', { ref: 'n1' });
  await arrived;
  const closed = server.close({ graceMs: 60_000 });
  events.emit('finish');
  assert.equal((await answer).id, 'n1');
  await closed;
  await assert.rejects(unary(client, 'GetNode', {}), { code: 'UNREACHABLE' });
});

test('close cuts off what is still open after the grace period', async (t) => {
  const { client, server } = await start(t, { watch: (call) => void call.write({ synced: { index: 1 } }) });
  const stream = client.Watch({});
  const failed = once(stream, 'error');
  await once(stream, 'data');
  await server.close({ graceMs: 20 });
  const [error] = (await failed) as [Parameters<typeof toCallError>[2]];
  assert.ok(['UNREACHABLE', 'CANCELLED'].includes(toCallError(client, 'Watch', error).code));
});

test('a call that ends because the server stops may be tried elsewhere, unlike one that was cancelled', async (t) => {
  const events = new EventEmitter();
  const { client, server } = await start(t, {
    getNode: ({ ref }) => {
      if (ref === 'refused') throw swarmError('CANCELLED', { why: 'nobody waits' });
      events.emit('arrived');
      return new Promise(() => undefined);
    },
  });
  await assert.rejects(unary(client, 'GetNode', { ref: 'refused' }), { message: 'cancelled: nobody waits' });
  const arrived = once(events, 'arrived');
  const cut = assert.rejects(unary(client, 'GetNode', {}), { code: 'UNREACHABLE', retryable: true });
  await arrived;
  await server.close({ graceMs: 0 });
  await cut;
});

test('a quiet stream notices that the other side is gone', async (t) => {
  const { path, dir } = await start(t, { watch: (call) => void call.write({ synced: { index: 1 } }) });
  const between = join(dir, 'between.sock');
  const sockets: net.Socket[] = [];
  const relay = net.createServer((near) => {
    const far = net.connect(path);
    sockets.push(near, far);
    near.pipe(far).pipe(near);
  });
  relay.listen(between);
  const client = connect(Control, { unix: between }, { keepalive: 'often' });
  t.after(() => {
    client.close();
    relay.close();
    for (const socket of sockets) socket.destroy();
  });
  const stream = client.Watch({});
  await once(stream, 'data');
  for (const socket of sockets) socket.unpipe().pause();
  const [error] = (await once(stream, 'error')) as [Parameters<typeof toCallError>[2]];
  assert.equal(toCallError(client, 'Watch', error).code, 'UNREACHABLE');
});

/** Creates a socket file whose process is gone. A server leaves one if its file got a second link before it closed. */
async function leaveDeadSocket(path: string): Promise<string> {
  const server = net.createServer().listen(`${path}.first`);
  await once(server, 'listening');
  await link(`${path}.first`, path);
  server.close();
  await once(server, 'close');
  return path;
}

test('a connection without calls is ended', async (t) => {
  const dir = await mkdtemp(join(tmpdir(), 'swarm-rpc-'));
  const path = join(dir, 'swarm.sock');
  const server = new RpcServer({ clock: new SystemClock(), log: silentLog, idleMs: 50 });
  await server.listenUnix(path);
  t.after(async () => {
    await server.close({ graceMs: 0 });
    await rm(dir, { recursive: true });
  });
  const session = connectHttp2('http://localhost', { createConnection: () => net.connect(path) });
  await once(session, 'close', { signal: AbortSignal.timeout(10_000) });
});
