import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '../../../../lib/assert.js';
import { limits } from '../../../../lib/limits.js';
import { NETWORK_FACT_SENTENCES } from '../../../../model/network/fact-text.js';
import { createFact, computeNetworkFacts } from '../../../../model/network/facts.js';
import type { NetworkFact } from '../../../../proto/gen/swarm/v1/NetworkFact.js';
import { makeNode, makeService, makeTask } from '../../../../proto/objects.js';
import type { Endpoint } from '../../../../proto/types.js';
import type { StoreChange } from '../../../store/types.js';
import { change, cluster, report } from '../../../testing/dispatcher.js';
import { inNetwork, network, Told } from '../../../testing/networks.js';

test('networks: a node receives the networks it takes part in, with all their members, and no others', async () => {
  const { dispatcher, store, join } = await cluster(network('7', 7), network('8', 8));
  const [one, two] = [new Told(await join('n1')), new Told(await join('n2'))];
  await store.update(() => [
    inNetwork('a', 'n1', 'assigned', ['10.0.7.2']),
    inNetwork('b', 'n2', 'running', ['10.0.7.3', '10.0.8.2']),
  ]);
  assert.deepEqual([...one.take().records.networks.keys()], ['7']);
  assert.deepEqual([...one.records.endpoints.keys()].sort(), ['a/7', 'b/7']);
  assert.deepEqual([...one.records.peers.keys()], ['n2'], 'the others, not itself');
  assert.deepEqual([...two.take().records.networks.keys()].sort(), ['7', '8']);
  assert.deepEqual(one.serving(), ['b']);
  await change(store, 'a', { status: makeTask({ status: { state: 'failed' } }).status });
  assert.deepEqual([...one.take().records.networks.keys()], ['7'], 'kept for the next task');
  assert.deepEqual([...one.records.endpoints.keys(), ...one.records.peers.keys()], []);
  const ended = must(store.view.tasks.get('a'), 'task a');
  await store.update(() => [{ kind: 'task', action: 'remove', object: ended }]);
  assert.deepEqual([...one.take().records.networks.keys()], [], 'gone with the last task of it that is remembered');
  assert.deepEqual([...two.take().records.endpoints.keys()].sort(), ['b/7', 'b/8']);
  await dispatcher.stop();
});

test('networks: a task receives its stop order once every node confirms that it sends no more connections there', async () => {
  const { dispatcher, store, join, clock } = await cluster(network('7', 7));
  const [one, two] = [new Told(await join('n1')), new Told(await join('n2'))];
  await store.update(() => [
    inNetwork('a', 'n1', 'running', ['10.0.7.2']),
    inNetwork('b', 'n2', 'running', ['10.0.7.3']),
  ]);
  const assigned = one.agent.assignments.length;
  await change(store, 'a', { desired_state: 'shutdown' });
  assert.deepEqual([one.serving(), two.serving()], [['b'], ['b']]);
  assert.deepEqual(one.agent.assignments.slice(assigned), ['increment 3'], 'networks, and no word about the task');
  one.acknowledge();
  assert.equal(one.agent.assignments.length, assigned + 1, 'the other node has not said so');
  two.acknowledge();
  assert.equal(one.agent.assignments.length, assigned + 1, 'connections that were just made are still to be accepted');
  await clock.advance(limits.endpoint_settle_ms);
  assert.deepEqual(one.agent.assignments.slice(assigned + 1), ['increment 4 +a:shutdown']);
  await dispatcher.stop();
});

test('networks: a node that leaves a network is waited for until it confirms that, and no longer', async () => {
  const { dispatcher, store, join, clock } = await cluster(network('7', 7), network('8', 8));
  const [one, two] = [new Told(await join('n1')), new Told(await join('n2'))];
  const isStopped = (id: string): boolean => one.agent.assignments.some((each) => each.endsWith(`+${id}:shutdown`));
  await store.update(() => [
    inNetwork('a', 'n1', 'running', ['10.0.7.2']),
    inNetwork('b', 'n1', 'running', ['10.0.7.3']),
    inNetwork('c', 'n2', 'running', ['10.0.7.4']),
  ]);
  two.acknowledge();
  await change(store, 'c', { status: makeTask({ status: { state: 'failed' } }).status });
  await change(store, 'a', { desired_state: 'shutdown' });
  one.acknowledge();
  await clock.advance(limits.endpoint_settle_ms);
  assert.ok(!isStopped('a'), 'the other node still has the endpoint in force');
  two.acknowledge();
  await clock.advance(limits.endpoint_settle_ms);
  assert.ok(isStopped('a'));

  await store.update(() => [inNetwork('d', 'n2', 'running', ['10.0.8.2'])]);
  await change(store, 'b', { desired_state: 'shutdown' });
  one.acknowledge();
  await clock.advance(limits.endpoint_settle_ms);
  assert.ok(isStopped('b'), 'its changes in other networks do not count');
  await dispatcher.stop();
});

test('networks: slow confirmations delay the stop of a task by the same time again', async () => {
  const { dispatcher, store, join, clock } = await cluster(network('7', 7));
  const one = new Told(await join('n1'));
  await store.update(() => [inNetwork('a', 'n1', 'running', ['10.0.7.2'])]);
  const assigned = one.agent.assignments.length;
  await change(store, 'a', { desired_state: 'shutdown' });
  const took = 3 * limits.endpoint_settle_ms;
  await clock.advance(took);
  one.acknowledge();
  await clock.advance(took - 1);
  assert.equal(one.agent.assignments.length, assigned + 1, 'a connection may be on its way for as long');
  await clock.advance(1);
  assert.match(one.agent.assignments.at(-1) ?? '', /\+a:shutdown/);
  await dispatcher.stop();
});

test('networks: a node that does not confirm, or leaves, does not delay a stop for long', async () => {
  const { dispatcher, store, join, clock } = await cluster(network('7', 7));
  const [one, two] = [new Told(await join('n1')), new Told(await join('n2'))];
  await store.update(() => [
    inNetwork('a', 'n1', 'running', ['10.0.7.2']),
    inNetwork('b', 'n1', 'running', ['10.0.7.3']),
    inNetwork('c', 'n2', 'running', ['10.0.7.4']),
  ]);
  await change(store, 'a', { desired_state: 'shutdown' });
  one.acknowledge();
  const beats = Math.ceil(limits.endpoint_withdrawal_ms / 500);
  for (let beat = 0; beat < beats; beat++) {
    for (const each of [one, two]) each.agent.session.receive({ heartbeat: {} });
    await clock.advance(500);
  }
  assert.ok(
    one.agent.assignments.some((each) => each.endsWith('+a:shutdown')),
    'after a while it is told all the same',
  );
  await change(store, 'b', { desired_state: 'shutdown' });
  one.acknowledge();
  assert.ok(!one.agent.assignments.some((each) => each.endsWith('+b:shutdown')));
  two.agent.session.onClose();
  await clock.advance(limits.endpoint_settle_ms);
  assert.ok(
    one.agent.assignments.some((each) => each.endsWith('+b:shutdown')),
    'one without a session is not waited for',
  );
  await dispatcher.stop();
});

test('networks: a waiting task that ends by itself is released at once; an agent that reconnects sees it as wanted', async () => {
  const { dispatcher, store, join } = await cluster(network('7', 7));
  const first = new Told(await join('n1'));
  const two = new Told(await join('n2'));
  await store.update(() => [
    inNetwork('a', 'n1', 'running', ['10.0.7.2']),
    inNetwork('b', 'n2', 'running', ['10.0.7.3']),
  ]);
  await change(store, 'a', { desired_state: 'shutdown' });
  const again = new Told(await join('n1'));
  assert.ok(first.agent.ended, 'replaced');
  assert.deepEqual(again.agent.assignments, ['full 1 +a:running']);
  again.agent.session.receive(report(1, ['a', 'failed']));
  await store.update(() => []);
  await Promise.resolve();
  assert.ok(two.agent.ended === undefined);
  await change(store, 'a', { desired_state: 'remove' });
  assert.ok(again.agent.assignments.some((each) => each.endsWith('+a:remove')));
  await dispatcher.stop();
});

test('networks: a node that was away may still connect its clients to a task, so the stop order waits for it', async () => {
  const { dispatcher, store, join, clock } = await cluster(network('7', 7));
  const [first, two] = [new Told(await join('n1')), new Told(await join('n2'))];
  await store.update(() => [
    inNetwork('a', 'n1', 'running', ['10.0.7.2']),
    inNetwork('b', 'n2', 'running', ['10.0.7.3']),
  ]);
  first.agent.session.onClose();
  for (let passed = 0; passed < 16_000; passed += 500) {
    two.agent.session.receive({ heartbeat: {} });
    await clock.advance(500);
  }
  assert.equal(store.view.nodes.get('n1')?.status.state, 'down');
  await change(store, 'a', { desired_state: 'shutdown' });
  two.acknowledge(); // that it sends no more connections to the task

  const again = new Told(await join('n1'));
  assert.deepEqual([again.serving(), again.agent.assignments], [['b'], ['full 1 +a:running']]);
  two.acknowledge(); // that it no longer resets the task's connections
  await clock.advance(limits.endpoint_settle_ms);
  assert.equal(again.agent.assignments.length, 1, 'the others have given it up long before');
  again.acknowledge();
  await clock.advance(limits.endpoint_settle_ms);
  assert.deepEqual(again.agent.assignments.slice(1), ['increment 2 +a:shutdown']);
  await dispatcher.stop();
});

test('networks: a task that its node has not reported since it was down gets connections only from that node', async () => {
  const { dispatcher, store, join } = await cluster(network('7', 7));
  await store.update(() => [
    inNetwork('a', 'n1', 'running', ['10.0.7.2']),
    inNetwork('b', 'n2', 'running', ['10.0.7.3']),
  ]);
  await change(store, 'a', { status: makeTask({ status: { state: 'running', unheard: true } }).status });
  const [one, two] = [new Told(await join('n1')), new Told(await join('n2'))];
  assert.deepEqual([one.serving().sort(), two.serving()], [['a', 'b'], ['b']]);
  one.agent.session.receive(report(1, ['a', 'running']));
  while (store.view.tasks.get('a')?.status.unheard) await new Promise((resolve) => setImmediate(resolve));
  assert.deepEqual(
    [one.serving().sort(), two.serving().sort()],
    [
      ['a', 'b'],
      ['a', 'b'],
    ],
  );
  await dispatcher.stop();
});

test('networks: a port that moves from one service to another in one commit stays published', async () => {
  const published = (published_port: number): Endpoint => ({
    ports: [{ name: '', protocol: 'tcp', target_port: 80, published_port, publish_mode: 'ingress', host_ip: '' }],
    virtual_ips: [],
  });
  const service = (id: string, port: number): StoreChange => ({
    action: 'create',
    kind: 'service',
    object: makeService({ id, spec: { name: id }, endpoint: published(port) }),
  });
  const { dispatcher, store, join } = await cluster(network('5', 5, true), service('a', 8080), service('b', 8081));
  const one = new Told(await join('n1'));
  await store.update(({ services }) =>
    Object.entries({ a: 8081, b: 8082 }).map(([id, port]) => ({
      action: 'update',
      kind: 'service',
      object: { ...must(services.get(id), id), endpoint: published(port) },
    })),
  );
  const ports = [...one.take().records.ports.values()].map((port) => `${port.service_id} ${port.key}`);
  assert.deepEqual(ports.sort(), ['a tcp/8081', 'b tcp/8082']);
  await dispatcher.stop();
});

test('networks: a name that a service gives up lasts as long as the last task that has it', async () => {
  const { dispatcher, store, join } = await cluster(network('7', 7));
  const one = new Told(await join('n1'));
  const names = (): string[] | undefined => one.take().records.services.get('web/7')?.aliases;
  await store.update(() => [
    inNetwork('a', 'n1', 'running', ['10.0.7.2'], 'web', ['db', 'old']),
    inNetwork('b', 'n1', 'running', ['10.0.7.3'], 'web', ['db', 'old']),
  ]);
  const networks = [{ target: '7', aliases: ['new', 'db'] }];
  await store.update(({ services }) => {
    const service = must(services.get('web'), 'web');
    const spec = { ...service.spec, task_template: { ...service.spec.task_template, networks } };
    return [{ action: 'update', kind: 'service', object: makeService({ ...service, spec }) }];
  });
  assert.deepEqual(names(), ['new', 'db', 'old']);
  const ended = makeTask({ status: { state: 'shutdown' } }).status;
  await change(store, 'a', { status: ended });
  assert.deepEqual(names(), ['new', 'db', 'old']);
  await change(store, 'b', { status: ended });
  await store.update(() => [inNetwork('c', 'n1', 'running', ['10.0.7.4'], 'web', ['new', 'db'])]);
  assert.deepEqual(names(), ['new', 'db']);
  await dispatcher.stop();
});

test('networks: a new leader also waits for the nodes before it sends the stop orders that it finds', async () => {
  const stopping = inNetwork('a', 'n1', 'running', ['10.0.7.2']);
  Object.assign(stopping.object, { desired_state: 'shutdown' });
  const { dispatcher, join, clock } = await cluster(network('7', 7), stopping, {
    action: 'create',
    kind: 'node',
    object: makeNode({ id: 'n3', status: { state: 'ready' } }),
  });
  const one = new Told(await join('n1'));
  assert.ok(one.agent.assignments.at(-1)?.endsWith('+a:running'));
  for (let waited = 0; waited < limits.endpoint_withdrawal_ms; waited += 500) {
    one.agent.session.receive({ heartbeat: {} });
    await clock.advance(500);
  }
  assert.ok(one.agent.assignments.at(-1)?.endsWith('+a:shutdown'));
  await dispatcher.stop();
});

test('networks: rewording a sentence changes the output of a check, but not its differences', async (t) => {
  const { dispatcher, store, clock, join } = await cluster(network('7', 7));
  const told = new Told(await join('n1'));
  await store.update(() => [inNetwork('a', 'n1', 'running', ['10.0.7.2'])]);
  const applied = computeNetworkFacts(told.take().records, 'n1');
  const verify = async (coded_facts: NetworkFact[]) => {
    const result = dispatcher.checks.verifyAll();
    await clock.advance(0);
    const check = must(told.agent.got.findLast(({ network_check }) => network_check)?.network_check, 'a check');
    const empty = { check_id: check.check_id, sequence: 99, err: '', listeners: [], notes: ['a note'], paths: [] };
    told.agent.session.receive({ network_report: { ...empty, coded_facts, listening_ports: null } });
    const { missing, surplus, notes } = must(
      (await result).nodes.find(({ node_id }) => node_id === 'n1'),
      'the node',
    );
    assert.deepEqual(notes, ['a note']);
    return [missing, surplus];
  };
  t.mock.method(NETWORK_FACT_SENTENCES, 'network', (_name: string, vni: string) => `overlay ${vni}`);
  assert.deepEqual(await verify(applied), [[], []]);
  const others = applied.filter(({ code }) => code !== 'network');
  const missing = [`overlay ${applied.find(({ code }) => code === 'network')?.values[1] ?? ''}`];
  assert.deepEqual(await verify([...others, createFact.network('x', 1, 4789, [])]), [missing, ['overlay 1']]);
  await dispatcher.stop();
});

test('networks: requests for listeners that arrive during a query share the next one', async () => {
  const { dispatcher, clock, join } = await cluster();
  const agent = await join('n1');
  const find = async (port: string) =>
    (await dispatcher.checks.listeners.find({ ports: [port] })).listeners.map((listener) => listener.port);
  const listChecks = () => agent.got.flatMap(({ network_check }) => network_check ?? []);
  const answer = async () => {
    const { check_id, ports } = listChecks().at(-1)!;
    const listeners = ports.map((port) => ({ port, address: '', program: 'nginx' }));
    const report = {
      check_id,
      sequence: 0,
      err: '',
      notes: [],
      paths: [],
      coded_facts: [],
      listeners,
      listening_ports: null,
    };
    agent.session.receive({ network_report: report });
    await clock.advance(0);
  };
  const first = find('tcp/1');
  await clock.advance(0);
  const later = [find('tcp/2'), find('tcp/3')];
  await clock.advance(0);
  await answer();
  await answer();
  assert.deepEqual(
    listChecks().map(({ ports }) => ports),
    [['tcp/1'], ['tcp/2', 'tcp/3']],
  );
  assert.deepEqual(await Promise.all([first, ...later]), [['tcp/1'], ['tcp/2'], ['tcp/3']]);
  await dispatcher.stop();
});

test('networks: other nodes get an endpoint of the ingress network only once its task runs, and without names', async () => {
  const port = { protocol: 'tcp', target_port: 80, published_port: 80, publish_mode: 'ingress' } as const;
  const object = makeService({ id: 'shop', spec: { name: 'shop' }, endpoint: { ports: [port] } });
  const { store, join } = await cluster(network('5', 5, true), { action: 'create', kind: 'service', object });
  const [one, two] = [new Told(await join('n1')), new Told(await join('n2'))];
  const known = () => [one, two].map((told) => [...told.take().records.endpoints.values()].map((e) => e.lasting_names));
  await store.update(() => [inNetwork('a', 'n1', 'starting', ['10.0.5.9'], 'shop')]);
  assert.deepEqual(known(), [[[]], []]);
  await change(store, 'a', { status: makeTask({ status: { state: 'running' } }).status });
  assert.deepEqual(known(), [[[]], [[]]]);
  await change(store, 'a', { status: makeTask({ status: { state: 'failed' } }).status });
  assert.deepEqual(known(), [[], []]);
});
