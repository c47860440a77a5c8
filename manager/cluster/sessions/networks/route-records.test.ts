import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../../../../lib/clock.js';
import { SystemRandom } from '../../../../lib/random.js';
import { assertEvery } from '../../../../lib/testing/every.js';
import { PROXY_LABEL } from '../../../../model/route/settings.js';
import type { NetworkChanges } from '../../../../proto/gen/swarm/v1/NetworkChanges.js';
import type { RouteInput } from '../../../../proto/gen/swarm/v1/Route.js';
import type { SiteCertificateInput } from '../../../../proto/gen/swarm/v1/SiteCertificate.js';
import { getCodec } from '../../../../proto/messages.js';
import { makeSecret } from '../../../../proto/objects.js';
import type { SiteCertificate } from '../../../../proto/types.js';
import { createRoot } from '../../../access/ca/issue.js';
import { canaryWorld, imageOf, pass, promote, rest } from '../../../testing/canary.js';
import type { World } from '../../../testing/orchestrator.js';
import { NodeNetworkCursor } from './node-networks.js';
import { NetworkProjection } from './projection.js';

const HOST = 'shop.example.com';
const KINDS = ['proxies', 'routes', 'targets', 'certificates', 'lost', 'stopping'] as const;
const changesCodec = getCodec<object, NetworkChanges>('NetworkChanges');

type Records = { [K in (typeof KINDS)[number]]: Map<string, NetworkChanges[`update_${K}`][number]> };
const nothing = (): Records => ({
  proxies: new Map(),
  routes: new Map(),
  targets: new Map(),
  certificates: new Map(),
  lost: new Map(),
  stopping: new Map(),
});

function receive(has: Records, sent: NodeNetworkCursor): Records {
  const changes = changesCodec.decode(Buffer.concat(sent.takeDelta().fields));
  for (const kind of KINDS) {
    const records: Map<string, object> = has[kind];
    for (const key of changes[`remove_${kind}`]) records.delete(key);
    for (const record of changes[`update_${kind}`]) records.set(record.key, record);
  }
  return has;
}

/** Returns what the node has after all increments, which must be what a new manager would send it. */
function follow(w: World, nodeId: string): () => Records {
  const projection = new NetworkProjection(w.store.view);
  const sent = new NodeNetworkCursor(projection, nodeId, '');
  const has = receive(nothing(), sent);
  w.store.watch((commit) => void (projection.applyCommit(commit).nodes.has(nodeId) && sent.markStale()));
  return () => {
    const whole = receive(nothing(), new NodeNetworkCursor(new NetworkProjection(w.store.view), nodeId, ''));
    assert.deepEqual(receive(has, sent), whole);
    return has;
  };
}

const version = (image: string, ...routes: RouteInput[]) => ({
  task_template: { container_spec: { image } },
  routes: routes.map((route) => ({ host: HOST, port: 80, ...route })),
});

/** Only n1 runs a proxy. */
async function world(traffic?: number) {
  const w = await canaryWorld(2, {}, { canary: null });
  await w.addNetwork('ingress');
  await w.setNode('n2', { spec: { labels: { [PROXY_LABEL]: 'false' } } });
  const [n1, n2] = [follow(w, 'n1'), follow(w, 'n2')];
  assert.deepEqual(n1(), nothing(), 'without a route, there is no proxy');
  await w.setService('web', version('v1', {}));
  await pass(w, MINUTE);
  if (traffic !== undefined) await w.setService('web', { canary: { tasks: 1, traffic } });
  const targets = (): string[] =>
    [...n1().targets.values()]
      .map(({ key, port, canary }) => `${imageOf(w.store.view.tasks.get(key)!)}:${port}${canary ? ' canary' : ''}`)
      .sort();
  return { w, n1, n2, targets };
}

async function issue(w: World): Promise<void> {
  const input = { id: 'c', version: {}, host: HOST, issued: { chain: 'chain\n', key: 'key\n' } };
  const object = getCodec<SiteCertificateInput, SiteCertificate>('SiteCertificate').canonical(input);
  await w.write({ action: 'create', kind: 'certificate', object });
}

test('routes: only nodes with a proxy get records and keys, and only while there is a route', async () => {
  const { w, n1, n2, targets } = await world();
  await issue(w);
  assert.deepEqual(targets(), ['v1:0', 'v1:0']);
  assert.deepEqual([n1().proxies.size, n1().routes.size, n1().certificates.get(HOST)?.pem], [1, 1, 'chain\nkey\n']);
  assert.deepEqual(n2(), nothing());

  await w.setNode('n1', { spec: { availability: 'drain' } });
  assert.equal(n1().certificates.size, 1);
  await w.setNode('n1', { spec: { labels: { [PROXY_LABEL]: 'False' } } });
  assert.deepEqual(n1(), nothing());
  await w.setNode('n1', { spec: { labels: {} } });
  assert.equal(n1().certificates.size, 1);
  await w.removeService('web');
  assert.deepEqual(n1(), nothing());
});

test('routes: a further route restarts no task, and a moved port does so while old tasks keep theirs', async () => {
  const { w, n1, targets } = await world();
  const before = [...n1().targets.keys()];
  await w.setService('web', version('v1', {}, { path: '/api' }));
  await pass(w, MINUTE);
  assert.deepEqual([...n1().targets.keys()], before);

  await w.setService('web', version('v1', { port: 3000 }));
  assert.deepEqual(targets(), ['v1:80', 'v1:80']);
  await pass(w, MINUTE);
  assert.deepEqual(targets(), ['v1:0', 'v1:0']);
  assertEvery(before, (id) => !n1().targets.has(id));
});

test('routes: a port that was added without a restart is not taken for a moved one later', async () => {
  const { w, n1, targets } = await world();
  const before = [...n1().targets.keys()];
  await w.setService('web', version('v1', {}, { path: '/admin', port: 9090 }));
  await rest(w);
  await w.setService('web', version('v1', { path: '/admin', port: 9090 }));
  await pass(w, MINUTE);
  assert.deepEqual([[...n1().targets.keys()], targets()], [before, ['v1:0', 'v1:0']]);
  await w.setService('web', version('v2', { path: '/admin', port: 9091 }));
  assert.deepEqual(targets(), ['v1:9090', 'v1:9090']);
});

test('routes: canaries have their share until the promotion', async () => {
  const { w, n1, targets } = await world(10);
  await w.setService('web', version('v2', {}));
  await rest(w);
  assert.deepEqual([targets(), n1().routes.get('web')?.canary_percent], [['v1:0', 'v1:0', 'v2:0 canary'], 10]);
  await promote(w);
  await pass(w, MINUTE);
  assert.deepEqual([targets(), n1().routes.get('web')?.canary_percent], [['v2:0', 'v2:0'], undefined]);
});

test('routes: a certificate of the user serves until the leader has one', async () => {
  const { w, n1 } = await world();
  const { certificatePem, keyPem } = await createRoot('own', w.clock.now(), new SystemRandom());
  const object = makeSecret({ id: 's', spec: { name: 's', data: Buffer.from(`${keyPem}\r\n${certificatePem}`) } });
  const own = /^-----BEGIN CERTIFICATE-----\n[^\r]*-----END PRIVATE KEY-----\n$/;
  await w.write({ action: 'create', kind: 'secret', object });
  const served = () => n1().certificates.get(HOST)?.pem;
  await w.setService('web', version('v1', { tls: 'secret', secret_id: 's', secret_name: 's' }));
  assert.match(served()!, own);
  await w.setService('web', version('v1', {}));
  assert.match(served()!, own);
  await issue(w);
  assert.equal(served(), 'chain\nkey\n');
  await w.setService('web', version('v1', { tls: 'none' }));
  assert.equal(served(), undefined);
});

test('routes: a proxy gets the users of a route, with hashes of their passwords', async () => {
  const { w, n1 } = await world();

  const object = makeSecret({ id: 'team', spec: { name: 'team', data: Buffer.from('alice:wonderland') } });
  await w.write({ action: 'create', kind: 'secret', object });
  await w.setService('web', version('v1', { users: { secret_id: 'team', secret_name: 'team' } }));
  assert.match(JSON.stringify(n1().routes.get('web')?.user_lists), /"alice","hash":"\{SHA\}/);
});

test('routes: the tasks of a node are lost while it is down, and not when they only stop', async () => {
  const { w, n1 } = await world();
  const tasks = [...n1().targets.keys()].map((id) => w.store.view.tasks.get(id)!);
  const nodeId = tasks[0]!.node_id;
  const there = tasks.filter(({ node_id }) => node_id === nodeId).map(({ id }) => id);
  await w.setNode(nodeId, { status: { state: 'down' } });
  assert.deepEqual([...n1().lost.keys()].sort(), there.sort());
  await w.setNode(nodeId, { status: { state: 'ready' } });
  await w.setService('web', version('v2', {}));
  assert.equal(n1().lost.size, 0);
});

test('route records: a task is expected through a crash, but not in a crash loop', async () => {
  const { w, n1 } = await world();
  const seen: unknown[] = [];
  for (let crash = 0; crash < 3; crash++) {
    for (const task of w.wanted('web')) await w.report(task, 'failed');
    const atOnce = n1().routes.get('web')?.expects_task;
    await w.decide();
    seen.push([atOnce, n1().routes.get('web')?.expects_task]);
    await pass(w, 6_000);
  }
  assert.deepEqual(seen, [
    [true, true],
    [true, true],
    [false, false],
  ]);
  assert.equal(n1().routes.get('web')?.expects_task, true, 'its tasks run again');
});

test('route records: a service is upgrading until its first start has ended', async () => {
  const { w, n1 } = await world();
  const [task] = w.wanted('web');
  for (const [state, expected] of [
    ['ready', true],
    ['starting', true],
    ['running', false],
  ] as const) {
    const stored = w.store.view.tasks.get(task!.id)!;
    const object = { ...stored, first_start_time: 1e9, status: { ...stored.status, state } };
    await w.write({ action: 'update', kind: 'task', object });
    assert.equal(n1().routes.get('web')?.is_upgrading, expected, state);
  }
});

test('route records: a task that is prepared for a later batch of an update is not expected', async () => {
  const { w, n1 } = await world();
  for (const [index, task] of w.wanted('web').entries()) {
    const change = index === 0 ? { prepared_ahead: true } : { status: { ...task.status, reason_code: 'no_node' } };
    await w.write({ action: 'update', kind: 'task', object: { ...task, ...change } });
  }
  assert.equal(n1().routes.get('web')?.expects_task, false);
});

test('route records: no task is expected of a service that is stopped, has no replicas or waits for its data', async () => {
  const { w, n1 } = await world();
  const isExpected = async () => rest(w).then(() => n1().routes.get('web')?.expects_task);
  for (const [reason_code, expected] of [
    ['volume_held', true],
    ['awaits_volume', false],
  ] as const) {
    for (const task of w.wanted('web'))
      await w.write({ action: 'update', kind: 'task', object: { ...task, status: { ...task.status, reason_code } } });
    assert.equal(n1().routes.get('web')?.expects_task, expected, reason_code);
  }
  await w.setStopped(true, 'web');
  assert.equal(await isExpected(), false);
  await w.setStopped(false, 'web');
  assert.equal(await isExpected(), true);
  await w.setService('web', { mode: { replicated: { replicas: 0 } } });
  assert.equal(await isExpected(), false);
});

test('proxies learn that a task awaits its signal', async () => {
  const { w, n1 } = await world();
  const task = w.wanted('web')[0]!;
  await w.write({ action: 'update', kind: 'task', object: { ...task, desired_state: 'shutdown' } });
  assert.deepEqual([...n1().stopping.values()], [{ key: task.id, is_draining: false }]);
  await w.report(w.store.view.tasks.get(task.id)!, 'shutdown');
  assert.equal(n1().stopping.size, 0);
});
