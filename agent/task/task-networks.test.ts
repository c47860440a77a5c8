import assert from 'node:assert/strict';
import test from 'node:test';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { FakeEngine } from '../testing/fake-engine.js';
import type { TaskNetworks } from './prepare.js';
import { setUp, TO_RUNNING } from '../testing/task.js';

/** Simulates the node's networks "front" and "back", with one address in each. */
function inNetworks(attach: () => void = () => undefined): TaskNetworks & { starts: number } {
  const networks = {
    starts: 0,
    attach: () => {
      attach();
      const endpoint = (network: string, address: string) => ({
        network,
        endpoint: { addresses: [address], mac: '', options: {} },
      });
      const endpoints = [endpoint('front', '10.0.1.5'), endpoint('back', '10.0.2.5')];
      return Promise.resolve({ mode: 'front', endpoints, nameservers: ['10.0.1.1'] });
    },
    prepare: (): ReturnType<TaskNetworks['prepare']> => networks.attach(),
    handleTaskStarted: () => Promise.resolve(void networks.starts++),
    disconnectContainer: () => Promise.resolve(),
  };
  return networks;
}
async function makeNetworks(engine: FakeEngine): Promise<string[]> {
  const make = (name: string) => engine.createNetwork({ name, labels: {}, options: {}, internal: false, subnets: [] });
  return Promise.all(['front', 'back'].map(make));
}

for (const [apiVersion, calls] of [
  ['1.41', ['pull', 'create', 'connect-network', 'start', 'inspect']],
  ['1.51', ['pull', 'create', 'start', 'inspect']],
] as const) {
  test(`task: its container is in all of its networks before it starts, and the node learns when it runs (API ${apiVersion})`, async () => {
    const networks = inNetworks();
    const { clock, engine, statuses, run } = setUp({ app: {} }, networks);
    engine.facts.apiVersion = apiVersion;
    const ids = await makeNetworks(engine);
    engine.calls.splice(0);
    run();
    await clock.advance(0);
    assert.equal(statuses.last('t1')?.state, 'running');
    assert.deepEqual(engine.calls, calls);
    assert.equal(networks.starts, 1);
    const found = await Promise.all(ids.map((id) => engine.listNetworkContainers([id], () => true)));
    assert.deepEqual(
      found.map(([container]) => container?.addresses),
      [['10.0.1.5'], ['10.0.2.5']],
    );
  });
}

test('task: fails if someone disconnects its container from a network; other containers that leave one are ignored', async () => {
  const { clock, engine, statuses, run } = setUp({ app: {} }, inNetworks());
  await makeNetworks(engine);
  const networks = ['10.0.1.5', '10.0.2.5'].map((address, i) => ({
    network_id: `n${i}`,
    addresses: [`${address}/24`],
  }));
  const runner = run({ networks });
  await clock.advance(0);
  assert.equal(statuses.last('t1')?.state, 'running');
  const { id } = engine.ofTask('t1');
  runner.handleNetworkDisconnect('another');
  await engine.disconnectNetwork('back', id);
  engine.calls.splice(0);
  runner.handleNetworkDisconnect(id);
  await clock.advance(20_000);
  assert.deepEqual(engine.calls, ['inspect', 'stop', 'inspect']);
  assert.equal(statuses.last('t1')?.state, 'failed');
  assert.match(statuses.last('t1')?.err ?? '', /disconnected from a network: 10\.0\.2\.5 is gone$/);
  assert.deepEqual(statuses.states('t1'), [...TO_RUNNING, 'running', 'failed'], 'nobody is led to it meanwhile');
});

test('task: waits for networks that are not ready yet, and is rejected if one is unusable', async () => {
  let error: Error | undefined = swarmError('NETWORK_NOT_READY', {
    name: 'front',
    detail: 'the engine has not created it',
  });
  const networks = inNetworks(() => {
    if (error) throw error;
  });
  const { clock, engine, statuses, run } = setUp({ app: {} }, networks);
  await makeNetworks(engine);
  run();
  await clock.advance(5_000);
  assert.equal(statuses.last('t1')?.state, 'preparing');
  error = undefined;
  await clock.advance(1_000);
  assert.equal(statuses.last('t1')?.state, 'running');

  const detail = 'its subnet 10.0.1.0/24 overlaps with the route to 10.0.0.0/16 by tun0';
  const refused = setUp(
    { app: {} },
    inNetworks(() => {
      throw swarmError('NETWORK_UNUSABLE', { name: 'front', detail });
    }),
  );
  refused.run();
  await refused.clock.advance(0);
  const { state, err } = refused.statuses.last('t1') ?? {};
  assert.deepEqual([state, err], ['rejected', `this node cannot create network front: ${detail}`]);
});

test('task: waits for an address that an ending container still has, and fails if another keeps it', async () => {
  const { clock, engine, statuses, run } = setUp({ app: {} }, inNetworks());
  await makeNetworks(engine);
  const NetworkingConfig = { EndpointsConfig: { front: { IPAMConfig: { IPv4Address: '10.0.1.5' } } } };
  const ending = { name: 'ending', Image: 'app', Labels: {}, HostConfig: { NetworkMode: 'front' }, NetworkingConfig };
  const { id } = await engine.createContainer(ending);
  await engine.startContainer(id);
  run();
  await clock.advance(10_000);
  assert.equal(statuses.last('t1')?.state, 'starting');
  engine.exit(id, 0);
  await clock.advance(2_000);
  assert.equal(statuses.last('t1')?.state, 'running');

  const stuck = setUp({ app: {} }, inNetworks());
  await makeNetworks(stuck.engine);
  await stuck.engine.startContainer((await stuck.engine.createContainer(ending)).id);
  stuck.run();
  await stuck.clock.advance(limits.address_release_ms + 2_000);
  assert.equal(stuck.statuses.last('t1')?.state, 'failed');
  assert.match(stuck.statuses.last('t1')?.err ?? '', /IP address is still used by another container on this node/);
});

test('task: a lasting obstacle to its start is in its status, until it passes', async () => {
  let error: Error | undefined = swarmError('NETWORK_NOT_READY', { name: 'front', detail: 'the bridge is missing' });
  const networks = inNetworks(() => {
    if (error) throw error;
  });
  const { clock, engine, statuses, run } = setUp({ app: { hasHealthcheck: true } }, networks);
  await makeNetworks(engine);
  const { message } = error;
  const told = (): unknown[] => [statuses.last('t1')?.state, statuses.last('t1')?.err];
  run();
  await clock.advance(3_000);
  assert.deepEqual(told(), ['preparing', '']);
  await clock.advance(60_000);
  assert.deepEqual(told(), ['preparing', message]);
  assert.deepEqual(statuses.states('t1'), ['accepted', 'preparing', 'preparing'], 'once');
  engine.latency.create = 1_100;
  error = undefined;
  await clock.advance(1_050);
  error = swarmError('NETWORK_NOT_READY', { name: 'front', detail: 'the bridge is missing' });
  await clock.advance(10_000);
  assert.deepEqual(told(), ['starting', message]);
  error = undefined;
  await clock.advance(2_000);
  assert.deepEqual([engine.ofTask('t1').state, ...told()], ['running', 'starting', '']);
});
