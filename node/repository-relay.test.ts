/** The whole path to a held repository, over real connections: restic, its node, a manager, and the holder. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { writeEmptyRepository } from '../agent/backups/held/create.js';
import { HolderClient, spliceStreams, type LinkToHolder } from '../agent/backups/held/link.js';
import { RepositorySocket } from '../agent/backups/held/socket.js';
import { TestHolder } from '../agent/holder/testing/holder.js';
import { NodeCallServer, type NodeCallHandlers } from '../agent/server/calls.js';
import { NodeServer } from '../agent/server/node-server.js';
import { FakeEngine } from '../agent/testing/volume-engine.js';
import { resticProgram } from '../e2e/images/restic.js';
import { available } from '../e2e/scenarios/available.js';
import { EngineProxy } from '../engine/proxy/proxy.js';
import { must } from '../lib/assert.js';
import { SystemClock } from '../lib/clock.js';
import { silentLog as log } from '../lib/log.js';
import { SystemRandom } from '../lib/random.js';
import { createNodeCaller } from '../manager/access/tunnels/node-calls.js';
import { TransferPacer } from '../manager/access/tunnels/pacer.js';
import { withRepositoryRelay } from '../manager/access/tunnels/relay.js';
import { TunnelBroker } from '../manager/access/tunnels/tunnels.js';
import { storeWith } from '../manager/testing/store.js';
import type { RepositoryGrant } from '../model/volume/calls/holder.js';
import { makeBackupTarget, makeNode } from '../proto/objects.js';
import type { ManagerDialer } from '../proto/rpc/transport.js';

const PASSWORD = 'the password of the repository';
const NODES = ['writer', 'holder', 'stranger'];
const [clock, random] = [new SystemClock(), new SystemRandom()];

async function startSwarm(t: TestContext) {
  const [holder, fake] = [new TestHolder(t, 2 ** 30), new FakeEngine(t)];
  const engine = new EngineProxy(fake.addr, clock);
  const nodes = NODES.map((id) => makeNode({ id, description: { hostname: id }, status: { state: 'ready' } }));
  const store = await storeWith(
    clock,
    nodes.map((object) => ({ action: 'create', kind: 'node', object })),
  );
  /** Stands in for TLS, which tells the manager the node of a tunnel. */
  const openTunnel = (nodeId: string, id: string): Socket => {
    const socket = connect((listener.address() as AddressInfo).port, '127.0.0.1').setNoDelay();
    socket.write(`${nodeId} ${id}`.padEnd(64));
    return socket;
  };
  const listener = createServer({ allowHalfOpen: true, noDelay: true }, (socket) =>
    socket.once('readable', () => {
      const [nodeId = '', id = ''] = String(socket.read(64)).split(' ');
      tunnels.accept(nodeId, id, socket);
    }),
  ).listen(0, '127.0.0.1');
  await once(listener, 'listening');
  let work = (_grant: RepositoryGrant): Promise<unknown> => Promise.resolve();
  const runWork = async ({ repository }: { repository: { grant?: RepositoryGrant | undefined } }) =>
    void (await work(must(repository.grant, 'a grant')));
  const holderRequests: object[] = [];
  const { calls } = holder.service;
  const handlers: Partial<NodeCallHandlers> = {
    'holder-open': (request, context) => (holderRequests.push(request), calls['holder-open'](request, context)),
    'backup-store': (request) => runWork(request).then(() => ({ snapshot: '', bytes: 0, addedBytes: 0, warnings: [] })),
    'backup-list': (request) => runWork(request).then(() => ({ backups: [] })),
  };
  const createNodeServer = (id: string): NodeServer =>
    new NodeServer({
      ...{ engine, volumes: fake.copies, clock, log, findLogRedaction: () => undefined, isTaskContainer: () => false },
      builtImages: { markRequested: () => Promise.resolve() },
      calls: new NodeCallServer(handlers, { clock, log }),
      ...(id === 'holder' && { holder: holder.service }),
    });
  const servers = new Map(NODES.map((id) => [id, createNodeServer(id)]));
  const tunnels = new TunnelBroker({
    ...{ store, clock, random, advertiseAddr: 'manager', leaderAddr: () => undefined },
    dialer: {} as ManagerDialer,
    barrier: () => Promise.resolve(),
    agents: {
      sendTo: (id, { tunnel_request }) => (servers.get(id)?.serve(openTunnel(id, tunnel_request?.id ?? '')), true),
    },
  });
  t.after(() => [listener, tunnels, engine, ...servers.values()].forEach((each) => each.close()));
  const parts = { tunnels, view: store.view, clock, random, pacer: new TransferPacer(clock) };
  const callNode = withRepositoryRelay(parts, createNodeCaller({ ...parts, dial: tunnels.dial.bind(tunnels) }));
  const linkAs =
    (nodeId: string): LinkToHolder =>
    ({ id, managerAddr }, stream) =>
      managerAddr === undefined ? holder.service.serve(id, stream) : spliceStreams(stream, openTunnel(nodeId, id));
  const target = makeBackupTarget({ spec: { credentials: { password: PASSWORD } } }).spec;
  /** Runs `use` on the node, as a part of the call. */
  const during = (name: 'backup-store' | 'backup-list', nodeId: string, id: string, use: typeof work) => {
    work = use;
    const repository = { target, clusterId: 'c1', volumeId: 'db', held: { id, nodeId: 'holder' } };
    const request = { repository, create: true, source: { kind: 'set' }, node: nodeId, generation: 1 } as const;
    return callNode(nodeId, name, request, { signal: t.signal });
  };
  const connectAs = (nodeId: string, grant: RepositoryGrant) => new HolderClient(linkAs(nodeId), grant, t.signal);
  return { holder, holderRequests, servers, during, linkAs, connectAs, openTunnel };
}

test('relay: restic backs up through a manager, and restores on another node and on the holder', async (t) => {
  const program = await available(t, resticProgram());
  if (!program) return;
  const { holder, holderRequests, during, linkAs, connectAs } = await startSwarm(t);
  const cwd = dirname(holder.folder);
  const content = randomBytes(20 * 2 ** 20);
  mkdirSync(join(cwd, 'data'));
  writeFileSync(join(cwd, 'data/file'), content);
  const restic = async (nodeId: string, grant: RepositoryGrant, ...args: string[]): Promise<void> => {
    const socket = new RepositorySocket(join(cwd, 'socket'), (stream) => (linkAs(nodeId)(grant, stream), true));
    await socket.listen({ uid: 0, gid: 0 });
    const env = { RESTIC_PASSWORD: PASSWORD, RESTIC_REPOSITORY: `rest:http+unix://${socket.path}:/` };
    await promisify(execFile)(program, ['--no-cache', ...args], { cwd, env }).finally(() => socket.close());
  };
  await during('backup-store', 'writer', 'r1', async (grant) => {
    await writeEmptyRepository(connectAs('writer', grant), PASSWORD);
    await restic('writer', grant, 'backup', 'data');
    await restic('writer', grant, 'check', '--read-data');
  });
  for (const nodeId of ['stranger', 'holder']) {
    await during('backup-list', nodeId, 'r1', async (grant) => {
      assert.equal(grant.managerAddr === undefined, nodeId === 'holder');
      await restic(nodeId, grant, 'restore', '--no-lock', '--target', nodeId, 'latest');
    });
    assert.ok(readFileSync(join(cwd, nodeId, 'data/file')).equals(content));
  }
  const keys = holder.listFiles().filter((path) => path.includes('/keys/'));
  assert.deepEqual(
    keys.map((path) => /"N":(\d+)/.exec(readFileSync(path, 'utf8'))?.[1]),
    ['2'],
  );
  assert.doesNotMatch(JSON.stringify(holderRequests), new RegExp(PASSWORD));
});

test('relay: a grant is for one node, one repository and one call, and a reader cannot delete', async (t) => {
  const { during, connectAs, openTunnel } = await startSwarm(t);
  const away = { code: 'HOLDER_AWAY' };
  const create = (id: string) => async (grant: RepositoryGrant) => {
    await connectAs('writer', grant).send('POST', '/?create=true');
    await connectAs('writer', grant).send('POST', '/config', Buffer.from(id));
  };
  for (const id of ['other', 'own']) await during('backup-store', 'writer', id, create(id));
  const used = Promise.withResolvers<{ grant: RepositoryGrant; closed: Promise<unknown> }>();
  await during('backup-list', 'writer', 'own', async (grant) => {
    const client = connectAs('writer', grant);
    assert.equal(String(await client.send('GET', '/config')), 'own');
    await assert.rejects(client.deleteSnapshot('0'.repeat(64)), /may only read/);
    for (const path of ['/../other/config', '/info', '/calls/holder-measure'])
      await assert.rejects(client.send('GET', path), /their repository is gone/);
    await assert.rejects(connectAs('stranger', grant).send('GET', '/config'), away);
    const tunnel = openTunnel('writer', grant.id).on('error', () => undefined);
    tunnel.write('HEAD /config HTTP/1.1\r\nHost: holder\r\n\r\n');
    await once(tunnel, 'data');
    used.resolve({ grant, closed: new Promise((resolve) => tunnel.on('close', resolve)) });
  });
  const { grant, closed } = await used.promise;
  await closed;
  await assert.rejects(connectAs('writer', grant).send('GET', '/config'), away);
});

test('relay: the loss of the holder ends the call at once', async (t) => {
  const { servers, during } = await startSwarm(t);
  const released = Promise.withResolvers<void>();
  const call = during('backup-store', 'writer', 'r1', () => (servers.get('holder')?.close(), released.promise));
  await assert.rejects(call, { code: 'HOLDER_AWAY', message: /cannot reach the backups on holder/ });
  released.resolve();
});
