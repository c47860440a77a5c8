import assert from 'node:assert/strict';
import test from 'node:test';
import { changesOf, node, WEB } from '../testing/network.js';

const FILTERS = new Map(['1000', '1001'].map((vni) => [`vx-${vni}`, [`icmpin-${vni}`, `icmpin-${vni}`]]));

test('MTU errors: each network has its way for them, which is repaired, and removed with the network', async (t) => {
  const { host, open } = node(t);
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  const state = () => [host.filters.targets, host.devices.get('icmp-1001')?.master];
  assert.deepEqual(state(), [FILTERS, 'sw-1001']);

  host.ran('');
  await networks.check();
  assert.deepEqual(
    host.ran('').filter((run) => run.includes('icmp')),
    [],
  );

  for (const damage of ['link delete dev icmp-1001', 'link set dev icmp-1001 master other']) {
    await host.run(['ip', '-batch', '-'], damage);
    host.filters.targets.set('vx-1000', []);
    await networks.check();
    assert.deepEqual(state(), [FILTERS, 'sw-1001'], damage);
  }

  networks.update(changesOf({}), 'full');
  await networks.waitUntilSettled();
  assert.deepEqual([host.filters.targets, [...host.devices.keys()]], [new Map(), ['eth0']]);
  await networks.close();
});

test('MTU errors: only the routes of our bridges get a locked MTU, and only once', async (t) => {
  const { host, open } = node(t);
  const routes = [
    { dst: '192.168.0.0/24', dev: 'eth0', prefsrc: '192.168.0.100' },
    { dst: '10.0.0.0/24', dev: 'sw-1000', prefsrc: '10.0.0.1', metrics: [{ mtu: 1500 }] },
    { dst: '10.0.1.0/24', dev: 'sw-1001', prefsrc: '10.0.1.1' },
  ];
  host.routes = routes;
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  const lines = host.ran('ip').flatMap((run) => run.split('\n').filter((line) => line.startsWith('route change')));
  const locked = 'route change 10.0.1.0/24 dev sw-1001 proto kernel scope link src 10.0.1.1 mtu lock 1500';
  assert.deepEqual([...new Set(lines)], [locked]);
  await networks.close();
});

test('MTU errors: networks work on a host that cannot create the way', async (t) => {
  const { host, open } = node(t);
  host.refused.add('veth');
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  assert.deepEqual(await networks.waitUntilSettled(), { err: '' });
  assert.equal(host.filters.targets.size, 0);
  await networks.close();
});
