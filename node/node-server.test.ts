import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, request, type IncomingMessage } from 'node:http';
import { connect, createServer as createTcpServer, type AddressInfo } from 'node:net';
import { PassThrough, type Duplex } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import test, { type TestContext } from 'node:test';
import { must } from '../lib/assert.js';
import { SystemClock } from '../lib/clock.js';
import { swarmError } from '../lib/errors.js';
import { silentLog } from '../lib/log.js';
import { SystemRandom } from '../lib/random.js';
import type { Visit, VisitInput } from '../proto/gen/swarm/v1/Visit.js';
import type { TaskContainer, TaskContainerAccess } from '../model/cluster-api.js';
import { makeCluster, makeNode } from '../proto/objects.js';
import type { Node } from '../proto/types.js';
import { EngineProxy } from '../engine/proxy/proxy.js';
import { connectToPort } from '../agent/server/port.js';
import { NodeServer } from '../agent/server/node-server.js';
import { VolumeArchiveService } from '../agent/volumes/volumes.js';
import { ask, stage } from '../api/testing/api.js';

const OWN = 'a'.repeat(64);
const OTHER = 'b'.repeat(64);
const PROGRAM = 'c'.repeat(64);

/** Starts an engine with a container of a task and one that was run by hand, behind the node's server. */
async function node(t: TestContext, containers: Record<string, object> = {}) {
  const seen: string[] = [];
  const programs: Record<string, string> = { [PROGRAM]: OWN, [`${PROGRAM}0`]: OTHER };
  const engine = createServer((asked, response) => {
    const { pathname } = new URL(must(asked.url, 'a path').replace(/^\/v1\.\d+/, ''), 'http://engine');
    const [, program = ''] = /^\/exec\/(\w+)\/json$/.exec(pathname) ?? [];
    const [, container = ''] = /^\/containers\/(\w{64})\/json$/.exec(pathname) ?? [];
    const known =
      (pathname === '/version' && { ApiVersion: '1.41', MinAPIVersion: '1.12' }) ||
      (program !== '' && { ContainerID: programs[program], ExitCode: 7 }) ||
      containers[container] ||
      containers[pathname];
    if (!known) seen.push(`${asked.method} ${asked.url}`);
    response.end(JSON.stringify(known || (pathname === '/containers/json' ? [] : { Id: PROGRAM })));
  });
  engine.on('upgrade', (asked, socket) => {
    seen.push(`${asked.method} ${asked.url}`);
    socket.write('HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n');
    socket.on('data', (bytes: Buffer) => socket.write(bytes.toString().toUpperCase())).on('end', () => socket.end());
  });
  await new Promise<void>((resolve) => engine.listen(0, '127.0.0.1', resolve));
  const clock = new SystemClock();
  const engineProxy = new EngineProxy(`tcp://127.0.0.1:${(engine.address() as AddressInfo).port}`, clock);
  const volumes = new VolumeArchiveService(engineProxy.client, { clock, random: new SystemRandom(), log: silentLog });
  const asked: string[] = [];
  const nodeServer = new NodeServer({
    builtImages: { markRequested: (name) => Promise.resolve(void asked.push(name)) },
    clock,
    engine: engineProxy,
    volumes,
    calls: undefined,
    findLogRedaction: () => undefined,
    isTaskContainer: (id) => id === OWN,
    log: silentLog,
  });
  t.after(() => {
    tunnels.close();
    nodeServer.close();
    engineProxy.close();
    engine.closeAllConnections();
    engine.close();
  });
  const tunnels = createTcpServer({ allowHalfOpen: true }, (socket) => nodeServer.serve(socket));
  await new Promise<void>((resolve) => tunnels.listen(0, '127.0.0.1', resolve));
  const { port } = tunnels.address() as AddressInfo;
  const dial = () => connect({ host: '127.0.0.1', port, allowHalfOpen: true });
  return { seen, asked, dial };
}

async function status(dial: () => Duplex, line: string, headers = {}) {
  const [method, path] = line.split(' ');
  const call = request({ method, path, headers, createConnection: dial });
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    call.on('response', resolve).on('error', reject).end();
  });
  return `${answer.statusCode} ${(await buffer(answer)).toString().trim()}`;
}

test('node server: a manager can inspect the containers of tasks, and work in them', async (t) => {
  const { seen, asked, dial } = await node(t);
  const wanted = [
    ...['json', 'top', 'logs?stdout=1', 'stats', 'archive?path=%2F'].map((what) => `GET /containers/${OWN}/${what}`),
    `HEAD /containers/${OWN}/archive?path=%2F`,
    `PUT /containers/${OWN}/archive?path=%2F`,
    `POST /containers/${OWN}/exec`,
    `POST /containers/${OWN}/kill?signal=HUP`,
    `POST /exec/${PROGRAM}/resize?h=10&w=20`,
    'GET /images/shop/web%3A7/json',
    'GET /images/shop/web%3A7/get',
    'POST /images/load?quiet=1',
    'POST /images/create?fromImage=debian&tag=13',
    'POST /build?t=swarm.internal%2Fshop%2Fweb%3Adraft-a1',
    'POST /images/a1/tag?repo=swarm.internal%2Fshop%2Fweb&tag=b2',
    'DELETE /images/swarm.internal/shop/web%3Adraft-a1',
  ];
  for (const line of wanted) assert.match(await status(dial, line), /^200/, line);
  assert.deepEqual(seen, wanted);
  assert.deepEqual(asked, ['shop/web:7'], 'a deploy may rely on this image');
});

test('node server: all other requests are refused, even from a manager', async (t) => {
  const { seen, dial } = await node(t);
  const foreign = ['json', 'logs', 'archive?path=%2F', 'top'].map((what) => `GET /containers/${OTHER}/${what}`);
  for (const line of [
    ...foreign,
    `POST /containers/${OTHER}/exec`,
    `POST /exec/${PROGRAM}0/start`,
    `GET /containers/aaa/json`,
  ])
    assert.match(await status(dial, line), /^404 .*No such container/, line);
  for (const line of [
    ...['start', 'stop', 'restart', 'pause', 'update', 'rename?name=x'].map(
      (what) => `POST /containers/${OWN}/${what}`,
    ),
    `DELETE /containers/${OWN}`,
    `GET /containers/${OWN}/export`,
    'POST /containers/create',
    'POST /containers/prune',
    'GET /images/json',
    'GET /images/get?names=web',
    'DELETE /images/web',
    'POST /images/create?fromSrc=-&repo=web',
    'POST /images/create?fromImage=&repo=web',
    'POST /build',
    'POST /build?t=swarm.internal%2Fshop%2Fweb%3A1&t=nginx',
    'POST /images/a1/tag?repo=nginx&tag=latest',
    'DELETE /images/swarm.internal/shop/web%3Ab2',
    'POST /volumes/create',
    'GET /services',
    `GET /containers/${OWN}/../../images/json`,
    `GET /node/x/containers/${OWN}/json`,
  ])
    assert.match(await status(dial, line), /^403 .*managers may not call/, line);
  const asForm = { 'content-type': 'application/x-www-form-urlencoded' };
  assert.match(await status(dial, 'POST /images/create?fromImage=web', asForm), /^403/);
  assert.deepEqual(seen, []);
});

test('node server: lists and events only show containers of tasks', async (t) => {
  const { seen, dial } = await node(t);
  await status(dial, 'GET /v1.41/containers/json?all=1');
  await status(dial, `GET /events?filters=${encodeURIComponent('{"label":["a=b"]}')}`);
  const filters = seen.map((line): unknown => {
    return JSON.parse(new URL(line.split(' ')[1] ?? '', 'http://x').searchParams.get('filters') ?? '');
  });
  assert.deepEqual(filters, [
    { label: { 'com.docker.swarm.task.id': true } },
    { label: { 'a=b': true, 'com.docker.swarm.task.id': true } },
  ]);
});

test('node server: containers appear in the swarm’s networks, as on the node itself', async (t) => {
  const mesh = { Id: 'e1', Name: '0-swarm-ingress', Labels: { 'com.docker.swarm.network.id': 'n1' } };
  const container = { Id: OWN, NetworkSettings: { Networks: { '0-swarm-ingress': { NetworkID: 'e1' } } } };
  const { dial } = await node(t, { [OWN]: container, '/containers/json': [container], '/networks': [mesh] });
  const wanted = { Id: OWN, NetworkSettings: { Networks: { ingress: { NetworkID: 'n1' } } } };
  assert.equal(await status(dial, 'GET /v1.41/containers/json'), `200 ${JSON.stringify([wanted])}`);
  assert.equal(await status(dial, `GET /v1.41/containers/${OWN}/json`), `200 ${JSON.stringify(wanted)}`);
});

test('node server: a port of a container can be reached from outside', async (t) => {
  const server = createTcpServer({ allowHalfOpen: true }, (socket) => {
    let text = '';
    socket.on('data', (bytes: Buffer) => (text += bytes.toString())).on('end', () => socket.end(`heard ${text}`));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => server.close());
  const { port } = server.address() as AddressInfo;
  const { dial } = await node(t, { [OWN]: { State: { Running: true }, HostConfig: { NetworkMode: 'host' } } });
  const headers = { Connection: 'Upgrade', Upgrade: 'tcp' };
  const open = (to: number) => {
    const call = request({ method: 'POST', path: `/containers/${OWN}/port/${to}`, headers, createConnection: dial });
    return new Promise<Duplex>((resolve, reject) => {
      call.on('upgrade', (_, stream) => resolve(stream)).on('error', reject);
      call.on('response', (answer) => void buffer(answer).then((said) => reject(new Error(said.toString())))).end();
    });
  };
  const stream = await open(port);
  stream.end('a word');
  assert.equal((await buffer(stream)).toString(), 'heard a word');
  await assert.rejects(open(1), /nothing answers at port 1/);
});

test('node server: a client that disconnects before its port answers leaves no connection to the container', async (t) => {
  const server = createTcpServer({ allowHalfOpen: true });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => server.close());
  const closed = new Promise((resolve) => {
    server.on('connection', (socket) => socket.resume().on('error', resolve).on('close', resolve).on('end', resolve));
  });
  const found = { State: { Running: true }, HostConfig: { NetworkMode: 'host' } };
  const engine = { find: <Answer>() => Promise.resolve(found as Answer) };
  const stream = new PassThrough().on('error', () => undefined).destroy();
  await once(stream, 'close');
  const { port } = server.address() as AddressInfo;
  await connectToPort({ engine, container: OWN, port, stream, head: Buffer.alloc(0) });
  await closed;
});

test('node router: programs can run in containers of other nodes as in local ones', async (t) => {
  const far = await node(t);
  const container: TaskContainer = {
    id: OWN,
    task: 'web.2',
    taskId: 't2',
    nodeId: 'n2',
    node: 'h2',
    refusalReason: undefined,
  };
  const find = (ref: string) => (OWN.startsWith(ref) || ref === 'web.2' ? container : undefined);
  const announced: (string | undefined)[] = [];
  const containers = {
    find,
    list: () => Promise.resolve([]),
    findNode: () => undefined,
    dial: () => Promise.resolve(far.dial()),
    findVolumeRefusal: () => undefined,
    publishAuditEvent: ({ action, attributes }: VisitInput) => void announced.push(`${action} ${attributes?.['task']}`),
    recordImageLoad: () => undefined,
    onAuditEvent: () => () => undefined,
  };
  const cluster = { containers };
  const local = `GET /containers/${'d'.repeat(64)}/json`;
  const { socket, seen } = await stage(t, {
    cluster,
    status: { state: 'active', node_id: 'n1' },
    engine: { [local]: {} },
  });

  const created = await ask(socket, 'POST /v1.41/containers/web.2/exec', { body: '{"Cmd":["sh"]}' });
  assert.deepEqual([created.status, JSON.parse(created.text) as unknown], [200, { Id: PROGRAM }]);
  const headers = { Connection: 'Upgrade', Upgrade: 'tcp' };
  const call = request({ socketPath: socket, method: 'POST', path: `/v1.41/exec/${PROGRAM}/start`, headers });
  const stream = await new Promise<Duplex>((resolve) => call.on('upgrade', (_, upgraded) => resolve(upgraded)).end());
  stream.end('loud');
  assert.equal((await buffer(stream)).toString(), 'LOUD');
  assert.equal((await ask(socket, `GET /exec/${PROGRAM}/json`)).text.match(/"ExitCode":7/)?.length, 1);
  assert.deepEqual(far.seen, [`POST /v1.41/containers/${OWN}/exec`, `POST /v1.41/exec/${PROGRAM}/start`]);
  assert.deepEqual(announced, ['exec web.2']);

  assert.equal((await ask(socket, local)).status, 200);
  assert.equal((await ask(socket, 'GET /containers/unknown/top')).status, 404);
  assert.deepEqual(
    seen.map(({ url }) => url),
    ['/containers/web.2/json', local.split(' ')[1], '/containers/unknown/top'],
  );

  container.refusalReason = 'it is so';
  const refused = await ask(socket, 'POST /containers/web.2/exec', { body: '{"Cmd":["sh"]}' });
  assert.deepEqual([refused.status, /container of .*web\.2 is not allowed: it is so/.test(refused.text)], [403, true]);
  assert.equal((await ask(socket, `GET /containers/${OWN.slice(0, 12)}/top`)).status, 200, 'who looks changes nothing');
});

test('node router: a program that another manager started is found, since clients may call several managers by one name', async (t) => {
  const far = await node(t);
  const nodes = new Map([
    [OWN, 'n2'],
    [OTHER, 'n3'],
  ]);
  let tell = (_: Visit): void => assert.fail('nobody listens');
  const containers: TaskContainerAccess = {
    find: (id) => ({ ...OWN_TASK, id, nodeId: nodes.get(id) ?? 'n1' }),
    list: () => Promise.resolve([]),
    findNode: () => undefined,
    dial: (id) => (id === 'n2' ? Promise.resolve(far.dial()) : Promise.reject(new Error('it does not answer'))),
    findVolumeRefusal: () => undefined,
    publishAuditEvent: () => undefined,
    recordImageLoad: () => undefined,
    onAuditEvent: (listener) => {
      tell = listener;
      return () => undefined;
    },
  };
  const cluster = { containers, watch: () => new Promise<void>(() => undefined) };
  const { socket } = await stage(t, { cluster, status: { state: 'active', node_id: 'n1' } });
  assert.equal((await ask(socket, `GET /exec/${PROGRAM}/json`)).status, 404);
  for (const container_id of [OWN, OTHER]) tell({ action: 'exec', container_id, attributes: {}, time: '' });
  assert.match((await ask(socket, `GET /exec/${PROGRAM}/json`)).text, /"ExitCode":7/);
  assert.equal((await ask(socket, `POST /exec/${PROGRAM}/resize?h=1&w=2`)).status, 200);
  assert.deepEqual(far.seen, [`POST /exec/${PROGRAM}/resize?h=1&w=2`]);
});

const OWN_TASK: TaskContainer = {
  id: OWN,
  task: 'web.1',
  taskId: 't1',
  nodeId: 'n1',
  node: 'h1',
  refusalReason: undefined,
};

test('node router: requests about this host’s own containers go straight to its engine, even if they name the host', async (t) => {
  const dial = () => Promise.reject(new Error('nobody is called'));
  const { socket, seen } = await stage(t, {
    cluster: {
      getNode: () => Promise.resolve(makeNode({ id: 'n1', description: { hostname: 'h1' } })),
      containers: {
        find: () => OWN_TASK,
        list: () => Promise.resolve([]),
        findNode: () => undefined,
        dial,
        findVolumeRefusal: () => undefined,
        publishAuditEvent: () => undefined,
        recordImageLoad: () => undefined,
        onAuditEvent: () => () => undefined,
      },
    },
    status: { state: 'active', node_id: 'n1' },
    engine: { [`POST /containers/${OWN}/exec`]: { Id: PROGRAM }, [`GET /exec/${PROGRAM}/json`]: { ExitCode: 0 } },
  });
  const paths = [`POST /node/h1/containers/${OWN}/exec`, `GET /node/h1/exec/${PROGRAM}/json`];
  for (const path of paths) assert.equal((await ask(socket, path)).status, 200, path);
  assert.deepEqual(
    seen.map(({ url }) => url),
    [`/containers/${OWN}/exec`, `/exec/${PROGRAM}/json`],
  );
});

test('node router: `docker info` for another node shows its engine, and that it is in the swarm', async (t) => {
  const far = await node(t, { '/info': { Name: 'h2', Containers: 3, Swarm: { LocalNodeState: 'inactive' } } });
  const found = makeNode({ id: 'n2', description: { hostname: 'h2' }, status: { addr: '10.0.0.2' } });
  let getNode = (): Promise<Node> => Promise.resolve(found);
  const { socket } = await stage(t, {
    cluster: {
      getNode: () => getNode(),
      listNodes: () => Promise.resolve({ nodes: [found] }),
      getCluster: () => Promise.resolve(makeCluster({ id: 'c1' })),
      containers: {
        ...{
          find: () => undefined,
          list: () => Promise.resolve([]),
          findNode: () => found,
          dial: () => Promise.resolve(far.dial()),
        },
        findVolumeRefusal: () => undefined,
        publishAuditEvent: () => undefined,
        recordImageLoad: () => undefined,
        onAuditEvent: () => () => undefined,
      },
    },
    status: { state: 'active', node_id: 'n1' },
  });
  const { Name, Containers, Swarm } = JSON.parse((await ask(socket, 'GET /node/h2/v1.41/info')).text) as {
    [key: string]: unknown;
    Swarm: Record<string, unknown>;
  };
  const { NodeID, NodeAddr, LocalNodeState, ControlAvailable } = Swarm;
  assert.deepEqual(
    [Name, Containers, NodeID, NodeAddr, LocalNodeState, ControlAvailable],
    ['h2', 3, 'n2', '10.0.0.2', 'active', true],
  );
  getNode = () => Promise.reject(swarmError('RAFT_NO_QUORUM', { seconds: 5 }));
  const { headers } = await ask(socket, 'HEAD /node/h2/_ping'); // sent before every command, so it waits for no leader
  assert.deepEqual([headers.swarm, headers['api-version']], ['active/manager', '1.41']);
});

test('node router: a local container with the name of its task is requested from this host’s engine, by its id', async (t) => {
  const nodeServer = await node(t, { [OWN]: { State: { Running: true } } });
  let dialed = 0;
  const dial = () => {
    dialed += 1;
    return Promise.resolve(nodeServer.dial());
  };
  const find = (ref: string) => (['web', 'web.1', OWN].includes(ref) ? OWN_TASK : undefined);
  const calls = ['GET export', 'POST pause', 'POST unpause', 'POST stop', 'POST start', 'POST exec', 'GET json'];
  const lines = calls.map((call) => call.replace(' ', ` /containers/${OWN}/`));
  const removal = `DELETE /containers/${OWN}`;
  const { socket, seen } = await stage(t, {
    cluster: {
      containers: {
        find,
        list: () => Promise.resolve([]),
        findNode: () => undefined,
        dial,
        findVolumeRefusal: () => undefined,
        publishAuditEvent: () => undefined,
        recordImageLoad: () => undefined,
        onAuditEvent: () => () => undefined,
      },
    },
    status: { state: 'active', node_id: 'n1' },
    engine: Object.fromEntries([...lines, removal].map((line) => [line, { Id: PROGRAM }])),
    upgrade: (asked, stream) => {
      stream.end(`HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n${asked.method} ${asked.url}`);
    },
  });
  for (const line of [...lines, removal]) {
    const answer = await ask(socket, line.replace(OWN, 'web.1'));
    assert.equal(answer.status, 200, line);
    const { method, url } = must(seen.at(-1), 'a request');
    if (!line.endsWith('json')) assert.equal(`${method} ${url}`, line);
  }
  for (const line of ['GET /containers/web/json', 'DELETE /containers/web'])
    assert.equal((await ask(socket, line)).status, 404, 'that is the service');

  const headers = { Connection: 'Upgrade', Upgrade: 'tcp' };
  const open = (path: string) => {
    const call = request({ socketPath: socket, method: 'POST', path, headers });
    return new Promise<string>((resolve, reject) => {
      call.on('upgrade', (_, stream: Duplex, head: Buffer) => {
        void buffer(stream).then((rest) => resolve(Buffer.concat([head, rest]).toString()), reject);
      });
      call.on('response', (answer) => void buffer(answer).then((said) => resolve(said.toString()), reject)).end();
    });
  };
  assert.equal(await open('/v1.41/containers/web.1/attach?stream=1'), `POST /v1.41/containers/${OWN}/attach?stream=1`);
  assert.equal(dialed, 0);
  assert.match(await open('/containers/web.1/port/80'), /it is in no network/, 'no engine knows this call');
  assert.equal(dialed, 1);
});

test('node router: a local container that was run by hand takes precedence over a service of the same name', async (t) => {
  const dial = () => Promise.reject(new Error('nobody is called'));
  const visits: unknown[] = [];
  const names = ['web', OWN.slice(0, 2)];
  const { socket } = await stage(t, {
    cluster: {
      containers: {
        ...{
          find: () => ({ ...OWN_TASK, nodeId: 'n2', refusalReason: 'it is so' }),
          list: () => Promise.resolve([]),
          findNode: () => undefined,
          dial,
        },
        ...{
          findVolumeRefusal: () => undefined,
          publishAuditEvent: (visit: VisitInput) => void visits.push(visit),
          recordImageLoad: () => undefined,
          onAuditEvent: () => () => undefined,
        },
      },
    },
    status: { state: 'active', node_id: 'n1' },
    engine: {
      [`GET /exec/${PROGRAM}/json`]: { ExitCode: 0 },
      ...Object.fromEntries(names.map((name) => [`GET /containers/${name}/json`, { Id: OTHER }])),
      ...Object.fromEntries(names.map((name) => [`POST /containers/${name}/exec`, { Id: PROGRAM }])),
    },
  });
  for (const name of names) {
    assert.equal((await ask(socket, `POST /containers/${name}/exec`, { body: '{"Cmd":["sh"]}' })).status, 200, name);
    assert.equal((await ask(socket, `GET /exec/${PROGRAM}/json`)).status, 200, 'the program is here, too');
  }
  assert.deepEqual(visits, [], 'nobody works in the container of a task');
});

test('node router: a volume can be copied, unless access to its data is forbidden', async (t) => {
  const far = await node(t);
  const closed: Record<string, string> = { secret: 'why not' };
  const containers = {
    find: () => undefined,
    list: () => Promise.resolve([]),
    findNode: () => undefined,
    dial: () => Promise.resolve(far.dial()),
    findVolumeRefusal: (name: string) => closed[name],
    publishAuditEvent: () => undefined,
    recordImageLoad: () => undefined,
    onAuditEvent: () => () => undefined,
  };
  const getNode = () => Promise.resolve(makeNode({ id: 'n2', description: { hostname: 'h2' } }));
  const { socket } = await stage(t, { cluster: { containers, getNode } });
  assert.match(
    (await ask(socket, 'GET /node/h2/volumes/secret/archive')).text,
    /access to the volume secret is not allowed: why not/,
  );
  assert.deepEqual(far.seen, []);
  await ask(socket, 'GET /node/h2/volumes/data/archive');
  assert.ok(far.seen.length > 0, 'the other node’s engine is asked');
});
