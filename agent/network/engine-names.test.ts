import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import type { EngineNetworkDetails, NetworkContainer } from '../engine/engine.js';
import { EngineNameResolver } from './engine-names.js';
import { NETWORK_LABEL } from '../../engine/labels.js';

const network = (name: string, labels: Record<string, string> = {}): EngineNetworkDetails => ({
  ...{ id: `id-${name}`, name, labels },
  ...{ driver: 'bridge', options: {}, internal: false, subnets: [] },
});
const container = (name: string, within: string, address: string, aliases: string[] = []): NetworkContainer => ({
  ...{ id: `id-${name}`, name, networkId: `id-${within}`, addresses: [address], aliases },
  ...{ labels: {}, mac: '' },
});

function setUp(containers: NetworkContainer[]) {
  const networks = [
    network('bridge'),
    network('shop_default'),
    network('other'),
    network('web', { [NETWORK_LABEL]: 'w' }),
  ];
  const calls = { lists: 0 };
  const engine = {
    listNetworks: () => Promise.resolve(networks),
    listNetworkContainers: (ids: readonly string[], isWanted: (one: NetworkContainer) => boolean) => {
      calls.lists += 1;
      return Promise.resolve(containers.filter((one) => ids.includes(one.networkId) && isWanted(one)));
    },
  };
  const clock = new SimClock();
  return { names: new EngineNameResolver({ engine, clock, log: silentLog }), clock, calls };
}
const app = [container('shop-app-1', 'web', '10.0.1.241'), container('shop-app-1', 'shop_default', '172.18.0.2')];

test('engine names: come from the networks of the container that asks, without ours and the default bridge', async () => {
  const { names } = setUp([
    ...app,
    container('shop-app-1', 'bridge', '172.17.0.2'),
    container('shop-db-1', 'shop_default', '172.18.0.3', ['db']),
    container('shop-db-2', 'shop_default', '172.18.0.4', ['db']),
    container('secret', 'other', '172.19.0.2'),
    container('plain', 'bridge', '172.17.0.3'),
    container('tool', 'web', '10.0.1.242'),
  ]);
  const found = (name: string) => names.findAddresses('10.0.1.241', name);
  assert.deepEqual(await found('DB'), ['172.18.0.3', '172.18.0.4']);
  assert.deepEqual(await found('shop-db-1.shop_default'), ['172.18.0.3']);
  for (const name of ['secret', 'plain', 'tool', 'example.com']) assert.deepEqual(await found(name), [], name);
});

test('engine names: wait until a container is listed, and are cached for a second', async () => {
  const containers: NetworkContainer[] = [];
  const { names, clock, calls } = setUp(containers);
  const first = names.findAddresses('10.0.1.241', 'db');
  await clock.advance(50);
  containers.push(...app, container('shop-db-1', 'shop_default', '172.18.0.3', ['db']));
  await clock.advance(100);
  assert.deepEqual(await first, ['172.18.0.3']);
  const { lists } = calls;
  containers.push(container('shop-cache-1', 'shop_default', '172.18.0.4', ['cache']));
  assert.deepEqual(await names.findAddresses('10.0.1.241', 'cache'), []);
  assert.equal(calls.lists, lists);
  await clock.advance(1000);
  assert.deepEqual(await names.findAddresses('10.0.1.241', 'cache'), ['172.18.0.4']);
});

test('engine names: an engine that hangs delays an answer by a second, and gets no further request meanwhile', async () => {
  const clock = new SimClock();
  let asked = 0;
  const hangs = (): Promise<never> => {
    asked += 1;
    return new Promise(() => undefined);
  };
  const names = new EngineNameResolver({
    engine: { listNetworks: hangs, listNetworkContainers: hangs },
    clock,
    log: silentLog,
  });
  for (let i = 0; i < 3; i++) {
    const answer = names.findAddresses('10.0.1.241', 'example.com');
    await clock.advance(1000);
    assert.deepEqual(await answer, []);
  }
  assert.equal(asked, 1);
});
