import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import test, { type TestContext } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { swarmError } from '../lib/errors.js';
import { makeCluster, makeConfig, makeNetwork, makeNode, makeSecret, makeService, makeTask } from '../proto/objects.js';
import type { ClusterApi } from '../model/cluster-api.js';
import { toDockerJson } from '../model/json/docker-json.js';
import { ask, stage } from './testing/api.js';

const COUNT = 40;
const labels = { large: 'x'.repeat(300_000) };
const config = makeConfig({ id: 'c', spec: { labels, data: Buffer.from('data') } });

/** A cluster whose lists have COUNT large objects each. It counts those that the API has looked at. */
async function largeCluster(t: TestContext, lookedUp = COUNT) {
  const used = new Set<object>();
  const many = <Item extends object>(item: Item): Item[] =>
    Array.from({ length: COUNT }, () => {
      const copy = { ...item };
      return new Proxy(copy, {
        get: (_, name) => (name === 'then' ? undefined : used.add(copy) && (Reflect.get(copy, name) as unknown)),
      });
    });
  const service = makeService({ spec: { labels } });
  const counts = { running_tasks: 0, desired_tasks: 0, completed_tasks: 0 };
  const cluster: Partial<ClusterApi> = {
    getCluster: () => Promise.resolve(makeCluster({})),
    getConfig: () => Promise.resolve(many(config)[0]!),
    listConfigs: () => Promise.resolve({ configs: many(config) }),
    listSecrets: () => Promise.resolve({ secrets: many(makeSecret({ spec: { labels } })) }),
    listNodes: () => Promise.resolve({ nodes: many(makeNode({ spec: { labels } })).slice(0, lookedUp) }),
    listNetworks: () => Promise.resolve({ networks: many(makeNetwork({ spec: { labels } })).slice(0, lookedUp) }),
    listServices: () => Promise.resolve({ services: many({ service, ...counts }) }),
    listTasks: () => Promise.resolve({ tasks: many(makeTask({ spec: { container_spec: { labels } } })) }),
  };
  return { used, ...(await stage(t, { cluster, engine: { 'GET /networks': [] } })) };
}

/** Sends the requests on one connection, and reads no more than the beginning of the first answer. */
async function unread(t: TestContext, socket: string, paths: string[]): Promise<Socket> {
  const client = connect(socket).on('error', () => undefined);
  t.after(() => client.destroy());
  const last = (i: number): string => (i === paths.length - 1 ? 'Connection: close\r\n' : '');
  client.write(paths.map((path, i) => `GET ${path} HTTP/1.1\r\nHost: x\r\n${last(i)}\r\n`).join(''));
  await once(client, 'readable');
  for (let i = 0; i < 4 * COUNT; i++) await nextTurn(); // enough for a server that does not wait
  return client;
}

for (const path of ['/configs', '/secrets', '/services', '/tasks', '/nodes', '/networks'])
  test(`GET ${path}: an unread list is not converted, and a client that reads gets all of it`, async (t) => {
    const { socket, used } = await largeCluster(t, path === '/tasks' ? 0 : COUNT); // tasks look up networks and nodes
    await unread(t, socket, [path]);
    assert.ok(used.size < COUNT / 4, `${used.size} objects are converted`);
    assert.equal((JSON.parse((await ask(socket, `GET ${path}`)).text) as object[]).length, COUNT);
  });

test('lists: short and long ones have the same JSON, and short ones have a length', async (t) => {
  const small = makeConfig({ id: 'é', spec: { data: Buffer.from('data') } });
  let configs = [small];
  const { socket } = await stage(t, { cluster: { listConfigs: () => Promise.resolve({ configs }) } });
  for (configs of [[], [small], [small, small], [config], [small, config, config, small]]) {
    const { text: got, headers } = await ask(socket, 'GET /configs');
    assert.equal(got, `${JSON.stringify(configs.map(toDockerJson))}\n`);
    assert.equal(headers['content-type'], 'application/json');
    assert.equal(headers['content-length'], configs.includes(config) ? undefined : String(Buffer.byteLength(got)));
  }
});

test('lists: one ends when its client goes', async (t) => {
  const events = new EventEmitter();
  function* endless() {
    try {
      for (;;) yield config;
    } finally {
      events.emit('closed');
    }
  }
  const { socket } = await stage(t, { cluster: { listConfigs: () => Promise.resolve({ configs: endless() }) } });
  (await unread(t, socket, ['/configs'])).destroy();
  await once(events, 'closed');
});

test('lists: a failure is an error status before the first slice, and a broken connection after it', async (t) => {
  let before = 0;
  function* failing() {
    for (let i = 0; i < before; i++) yield config;
    throw swarmError('NO_MANAGER', {});
  }
  const { socket } = await stage(t, { cluster: { listConfigs: () => Promise.resolve({ configs: failing() }) } });
  assert.equal((await ask(socket, 'GET /configs')).status, 503);
  before = 1;
  await assert.rejects(ask(socket, 'GET /configs'), { code: 'ECONNRESET' });
});

test('pipelined requests: each begins when the answers before it are sent', async (t) => {
  const { socket, used } = await largeCluster(t);
  const client = await unread(t, socket, [...Array<string>(COUNT).fill('/configs/c'), '/configs', '/secrets']);
  assert.ok(used.size < COUNT / 4, `${used.size} objects are converted`);
  assert.equal((await text(client)).match(/HTTP\/1\.1 200 /g)?.length, COUNT + 2);
});

test('pipelined requests: too many close their connection', async (t) => {
  const { socket } = await stage(t, { cluster: { listSecrets: () => new Promise(() => undefined) } });
  const client = connect(socket).on('error', () => undefined);
  client.resume().write('GET /secrets HTTP/1.1\r\nHost: x\r\n\r\n'.repeat(1_000));
  await new Promise((resolve) => client.on('close', resolve));
});
