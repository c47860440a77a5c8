// Tier: promises
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatRfc3339 } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { assertEvery } from '../../../lib/testing/every.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { AlertWorld } from '../../testing/alerts.js';
import { shop } from '../../testing/deploys.js';

const MINUTE = 60_000;
const on = (node: string): ServiceSpecInput => ({
  task_template: { placement: { constraints: [`node.id==${node}`] } },
});
const replicas = (count: number): ServiceSpecInput => ({ mode: { replicated: { replicas: count } } });
const web = (megabytes: number, more: ServiceSpecInput = {}): ServiceSpec =>
  shop('shop_web', 'web:1', {
    ...replicas(3),
    ...more,
    task_template: {
      container_spec: { env: [`PASSWORD=secret-${megabytes}`] },
      resources: { limits: { memory_bytes: megabytes * 2 ** 20 } },
    },
  });
const labelled = (spec: ServiceSpec, labels: object): ServiceSpec => ({
  ...spec,
  labels: { ...spec.labels, ...labels },
});

/** Five services that can run only on n1. */
async function fiveOnOneNode(): Promise<AlertWorld> {
  const world = await AlertWorld.start();
  world.fitsNode = (_, node) => node === 'n1';
  await world.deploy(['a', 'b', 'c', 'd', 'e'].map((name, at) => shop(name, 'app:1', at < 3 ? on('n1') : {})));
  return world;
}

test('a lost node with five services gives one message and one all-clear', async () => {
  const world = await fiveOnOneNode();
  await world.lose('n1');
  await world.pass(25_000);
  assert.deepEqual(world.messages, []);
  await world.pass(20 * MINUTE);
  assert.deepEqual(world.messages, ['firing: node n1 is down']);
  const [{ text, labels, channel_ids, severity } = assert.fail()] = world.notices;
  assert.match(text, /^node n1 is down \(heartbeat failure\)\. It had tasks of a, b, c, d, e\.\n/);
  assert.equal(text.match(/^- \w runs 0 of 1 task: node n1 is down$/gm)?.length, 5);
  assert.deepEqual([labels, channel_ids, severity], [{ node: 'n1' }, ['ops'], 'critical']);

  await world.bringBack('n1');
  await world.pass(110_000);
  assert.equal(world.notices.length, 1);
  await world.pass(MINUTE);
  assert.deepEqual(world.messages.slice(1), ['resolved: Over: node n1 is down']);
  assert.match(world.notices[1]!.text, /^Over after 2[01] minutes: node n1 is down\.$/);
  assert.equal(world.store.view.incidents.size, 0);
});

test('a lost worker is to be removed, and a lost manager to be replaced', async () => {
  const world = await AlertWorld.start();
  await world.lose('n1');
  await world.pass(20 * MINUTE);
  assert.match(world.notices.at(-1)!.text, /gone for good, use "swarm node rm n1"/);
  await world.addNode('m2', { spec: { name: 'm2' }, manager_status: { reachability: 'unreachable' } });
  await world.lose('m2');
  await world.pass(20 * MINUTE);
  assert.match(world.notices.at(-1)!.text, /use "swarm node rm --force m2", and then add or promote a manager/);
});

for (const at of [10_000, 40_000, 300_000]) {
  test(`it stays at these two if the leader dies after ${at / 1000} s`, async () => {
    const world = await fiveOnOneNode();
    await world.lose('n1');
    for (let time = 0; time < 10 * MINUTE; time += 5_000) {
      if (time === at) await world.changeLeader();
      if (time === 4 * MINUTE) await world.bringBack('n1');
      await world.tick(5_000);
    }
    assert.deepEqual(world.messages, ['firing: node n1 is down', 'resolved: Over: node n1 is down']);
  });
}

test('an incident that lasts writes nothing', async () => {
  const world = await fiveOnOneNode();
  await world.lose('n1');
  await world.pass(2 * MINUTE);
  const { index } = world.store.view;
  await world.clock.advance(30 * MINUTE);
  assert.equal(world.store.view.index, index);
});

test('nodes that are lost together are one message, and one that is lost later is another', async () => {
  const world = await AlertWorld.start();
  await world.lose('n1');
  await world.pass(10_000);
  await world.lose('n2');
  await world.pass(5 * MINUTE);
  await world.lose('n3');
  await world.pass(MINUTE);
  assert.deepEqual(world.messages, ['firing: 2 nodes are lost: n1, n2', 'firing: node n3 is down']);
});

test('one busy node gives no message, and most of them give one', async () => {
  const world = await AlertWorld.start();
  const set = (id: string, message: string, reason_code = message) =>
    world.setNode(id, { status: { state: 'ready', message, reason_code } });
  await set('n1', 'busy');
  await world.pass(5 * MINUTE);
  await set('n2', 'unreachable');
  await world.pass(5 * MINUTE);
  assert.deepEqual(world.messages, ['firing: 2 of 3 nodes are silent']);
  for (const id of ['n1', 'n2']) await set(id, '');
  await world.pass(10 * MINUTE);
  assert.deepEqual(world.messages.slice(1), ['resolved: Over: 2 of 3 nodes are silent']);
});

test('a node that comes and goes gives no further messages', async () => {
  const world = await AlertWorld.start();
  for (let round = 0; round < 5; round++) {
    await world.lose('n1');
    await world.clock.advance(MINUTE);
    await world.bringBack('n1');
    await world.clock.advance(90_000);
  }
  await world.clock.advance(MINUTE);
  assert.deepEqual(world.messages, ['firing: node n1 is down', 'resolved: Over: node n1 is down']);
});

for (const declares of [true, false]) {
  test(`a lost node takes in a service that needs one of its own, ${declares ? 'with' : 'without'} depends_on`, async () => {
    const world = await AlertWorld.start();
    world.fitsNode = (task, node) => (task.service_name === 'db') === (node === 'n1');
    const depends_on = declares ? [{ service: 'db', required: true }] : [];
    await world.deploy([shop('db', 'db:1', on('n1')), shop('app', 'app:1', { depends_on })]);
    await world.lose('n1');
    await world.pass(declares ? 5 * MINUTE : MINUTE);
    world.fails = (task) => task.service_name === 'app';
    await world.fail(world.wanted(world.named('app').id)[0]!, {});
    await world.pass(20 * MINUTE);
    assert.deepEqual(world.messages, ['firing: node n1 is down']);
  });
}

test('a lost node does not hide a bad deploy of a service that it has hurt', async () => {
  const world = await AlertWorld.start();
  await world.deploy([web(512, { mode: { global: {} } })]);
  await world.lose('n1');
  await world.pass(10 * MINUTE);
  await world.begin([web(128, { mode: { global: {} } })]);
  await world.pass(5 * MINUTE);
  assert.deepEqual(world.messages, ['firing: node n1 is down', 'firing: shop_web is out of memory']);
});

test('a deploy that lowers a memory limit gives one message that names it and its author', async () => {
  const world = await AlertWorld.start();
  const update_config = { parallelism: 0, monitor: 5e9 };
  await world.deploy([web(512, { update_config })]);
  await world.stacks.deploy(world.request([web(128, { update_config })]), 'ana');
  await world.pass(2 * MINUTE);
  await world.changeLeader();
  await world.pass(16 * MINUTE);
  assert.deepEqual(world.messages, ['firing: shop_web is out of memory']);
  const { text } = world.notices[0]!;
  assert.match(text, /^shop_web runs \d of 3 tasks: .*out of memory/);
  assert.match(
    text,
    / before, ana lowered its memory limit from 512M to 128M, and changed environment\.PASSWORD \(revision 2 of stack shop\)/,
  );
  assert.doesNotMatch(text, /secret-|because/);

  await world.deploy([web(1024, { update_config })]);
  await world.pass(3 * MINUTE);
  assert.deepEqual(world.messages.slice(1), ['resolved: Over: shop_web is out of memory']);
});

const ROLLBACKS = {
  'its update': [{ update_config: { parallelism: 1, failure_action: 'rollback', monitor: 5e9 } }, {}],
  'its deploy': [{}, { rollback_on_failure: true }],
} as const;
for (const [by, [more, request]] of Object.entries(ROLLBACKS)) {
  test(`a bad version that ${by} rolls back gives one message, and ends by itself`, async () => {
    const world = await AlertWorld.start();
    await world.deploy([web(512, more)]);
    await world.stacks.deploy(world.request([web(128, more)], request), 'ana');
    await world.until(() => world.notices.length > 0);
    await world.pass(10 * MINUTE);
    assert.deepEqual(
      world.notices.map(({ kind }) => kind),
      ['firing', 'resolved'],
    );
    assert.match(world.notices[0]!.text, /rolled back: out of memory.* before, ana lowered its memory limit/);
    assert.match(world.notices[1]!.text, /The failed change is not in effect\.$/);
  });
}

test('planned work gives no message', async () => {
  const world = await AlertWorld.start();
  const slowly = async (ms: number): Promise<void> => {
    await world.decide();
    await world.clock.advance(ms);
    await world.pass(MINUTE);
  };
  await world.begin([shop('one', 'app:1'), shop('many', 'app:1', replicas(4))]);
  await world.clock.advance(1);
  await slowly(5 * MINUTE);
  await world.begin([shop('one', 'app:2'), shop('many', 'app:2', { ...replicas(4), canary: { tasks: 1 } })]);
  await world.pass(20 * MINUTE);
  await world.deploy(world.revisions[0]!.services, { restores: 1 });
  await world.pass(MINUTE);
  const busy = world.wanted(world.named('one').id)[0]!.node_id;
  await world.setNode(busy, { spec: { name: busy, availability: 'drain' } });
  await slowly(5 * MINUTE);
  await world.lose(busy);
  await world.setStopped(true, 'one');
  await world.setService(world.named('many').id, replicas(0));
  await world.pass(10 * MINUTE);
  assert.deepEqual(world.messages, []);
});

test('nodes get time to return after the start of the cluster', async () => {
  const world = await fiveOnOneNode();
  await world.changeLeader();
  await world.lose('n1', 'n2');
  await world.pass(80_000);
  await world.bringBack('n1', 'n2');
  await world.pass(5 * MINUTE);
  assert.deepEqual(world.messages, []);
});

test('a warning that becomes an outage is told once more', async () => {
  const world = await AlertWorld.start();
  await world.deploy([shop('app', 'app:1', replicas(2))]);
  const setReady = async (at: number, isReady: boolean): Promise<void> => {
    const task = world.wanted(world.named('app').id)[at]!;
    await world.write({
      action: 'update',
      kind: 'task',
      object: { ...task, status: { ...task.status, not_ready: !isReady } },
    });
    await world.clock.advance(3 * MINUTE);
  };
  await setReady(0, false);
  for (const isReady of [false, true, false]) await setReady(1, isReady);
  assert.deepEqual(world.messages, ['firing: app has too few tasks', 'firing: app is down']);
});

test('labels turn alerts off, put them off, and choose their channel', async () => {
  const world = await AlertWorld.start();
  await world.addChannel('team');
  const add = (name: string, labels: Record<string, string>) =>
    world.addService(name, { ...shop(name, 'app:bad'), labels });
  await add('off', { 'swarm.alerts': 'Off' });
  await add('late', { 'swarm.alerts.after': '10m' });
  await add('own', { 'swarm.alerts.channel': 'team' });
  await add('typo', { 'swarm.alerts.channel': 'taem' });
  const told = (): string[] =>
    world.notices.map(({ labels, channel_ids }) => `${labels['service']} to ${channel_ids.join()}`).sort();
  await world.pass(9 * MINUTE);
  assert.deepEqual(told(), ['own to team', 'typo to ops,team']);
  await world.pass(3 * MINUTE);
  assert.deepEqual(told(), ['late to ops,team', 'own to team', 'typo to ops,team']);
});

test('a deploy whose services have their alerts off gives no message', async () => {
  const world = await AlertWorld.start();
  await world.deploy([web(512)]);
  await world.begin([labelled(web(128), { 'swarm.alerts': 'off' })]);
  await world.pass(5 * MINUTE);
  assert.deepEqual([world.history, world.messages], [['1 deployed succeeded', '2 deployed failed'], []]);
});

test('without a channel there is no notice, and a new channel learns what is open', async () => {
  const world = await AlertWorld.start();
  await world.write({ action: 'remove', kind: 'alert_channel', object: world.store.view.alertChannels.get('ops')! });
  await world.lose('n1');
  await world.clock.advance(MINUTE);
  assert.deepEqual([world.store.view.incidents.size, world.messages], [1, []]);
  await world.addChannel('new');
  await world.clock.advance(MINUTE);
  assert.deepEqual(world.messages, ['firing: node n1 is down']);
});

test('the alert delay shortens all times', async () => {
  const world = await AlertWorld.start();
  const cluster = world.store.view.cluster()!;
  await world.write({
    action: 'update',
    kind: 'cluster',
    object: { ...cluster, spec: { ...cluster.spec, alert_delay: 2e9 } },
  });
  await world.lose('n1');
  await world.clock.advance(3_000);
  await world.bringBack('n1');
  await world.clock.advance(9_000);
  assert.equal(world.notices.length, 2);
});

test('incidents, notices and texts are bounded', async () => {
  const world = await AlertWorld.start();
  const ids = Array.from({ length: limits.incidents_max + 20 }, (_, at) => `full-${at}`);
  for (const id of ids) await world.addNode(id, { spec: { name: id }, description: { notice: 'ü'.repeat(900) } });
  await world.clock.advance(12 * MINUTE);
  assert.equal(world.store.view.incidents.size, limits.incidents_max);
  for (const id of ids) await world.setNode(id, { description: {} });
  await world.lose(...ids);
  await world.clock.advance(5 * MINUTE);
  assert.equal(world.notices.length, 2 * limits.incidents_max + 1);
  assert.equal(world.store.view.notices.size, limits.notices_max);
  assertEvery(world.notices, ({ text }) => Buffer.byteLength(text) <= 1_000);
  assert.match(
    world.notices.find(({ rule }) => rule === 'node_down')!.text,
    /\n- and \d+ more: see "swarm status"\nCheck/,
  );
});

test('services of one stack that are broken by hand after its deploy give a message each', async () => {
  const world = await AlertWorld.start();
  await world.deploy([shop('a', 'app:1'), shop('b', 'app:1')]);
  for (const name of ['a', 'b']) {
    await world.setService(world.named(name).id, { task_template: { container_spec: { image: 'app:bad' } } });
    await world.pass(2 * MINUTE);
  }
  assert.deepEqual(
    world.notices.map(({ kind, labels }) => `${kind} ${labels['service']}`),
    ['firing a', 'firing b'],
  );
});

test('a planned reboot gives no message, also while its services start, unless it is given up', async () => {
  const world = await fiveOnOneNode();
  const services = Object.fromEntries([...world.store.view.services.values()].map(({ id }) => [id, 1]));
  const reboot = { state: 'prepared', until: formatRfc3339(world.clock.now() + 60 * MINUTE), services } as const;
  await world.setNode('n1', { reboot });
  await world.lose('n1');
  await world.pass(10 * MINUTE);
  await world.bringBack('n1');
  await world.pass(10_000);
  await world.setNode('n1', { reboot: null });
  await world.pass(20 * MINUTE);
  assert.deepEqual(world.messages, []);
  await world.setNode('n1', { reboot });
  await world.lose('n1');
  await world.pass(10 * MINUTE);
  await world.setNode('n1', { reboot: null });
  await world.pass(10_000);
  assert.deepEqual(world.messages, ['firing: node n1 is down']);
});
