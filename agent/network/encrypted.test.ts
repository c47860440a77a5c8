import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { must } from '../../lib/assert.js';
import { computeTunnelAddress } from '../../model/network/encryption.js';
import { assignedTask } from '../testing/agent.js';
import type { NodeNetworkController } from './network-controller.js';
import { changesOf, expected, networkRecord, node, peerRecord, WEB } from '../testing/network.js';

const KEY = 'hLYzZzwdnBJGK+66Ighbfr6lflgl9DyCVQieGGthvGY=';
const TASK = assignedTask('t1', { networks: [{ network_id: 'a', addresses: ['10.0.1.11/24'] }] });
const secret = { options: { encrypted: '' } };
const SECRET_WEB = {
  ...WEB,
  update_networks: [...(WEB.update_networks ?? []).slice(0, 1), networkRecord('a', 1, secret)],
  update_peers: [{ ...peerRecord(1), wireguard_key: KEY }],
};

/** Creates a node with WireGuard. */
function ableNode(t: TestContext) {
  const able = node(t);
  able.host.hasWireguard = true;
  return able;
}
/** Opens the networks of a node, with an encrypted one as far as it can exist. */
async function withSecrets(open: () => Promise<NodeNetworkController>): Promise<NodeNetworkController> {
  const networks = await open();
  networks.update(changesOf(SECRET_WEB), 'full');
  await networks.waitUntilSettled();
  return networks;
}

test('encrypted networks: packets go only through the tunnel, and only to peers with known keys', async (t) => {
  const { host, open } = ableNode(t);
  const networks = await open();
  networks.update(changesOf(SECRET_WEB), 'full');
  assert.deepEqual(await networks.waitUntilSettled(), { err: '' });
  await networks.attach(TASK);
  const end = computeTunnelAddress(networks.wireguardKey);
  assert.equal(host.devices.get('vx-1001')?.vxlan?.link, 'wg-swarm');
  assert.equal(host.devices.get('vx-1001')?.vxlan?.local, end);
  assert.deepEqual(host.devices.get('wg-swarm')?.addresses, [`${end}/64`]);
  assert.deepEqual([host.devices.get('wg-swarm')?.mtu, host.devices.get('vx-1001')?.mtu], [1440, 1370]);
  assert.deepEqual(
    [...host.tunnel.peers],
    [[KEY, { endpoint: '192.168.0.1:4790', allowed: `${computeTunnelAddress(KEY)}/128`, keepalive: '25' }]],
  );
  assert.equal(host.forwards.get('vx-1001 02:42:0a:00:01:0c'), computeTunnelAddress(KEY));
  assert.equal(host.forwards.get('vx-1000 02:42:0a:00:00:0c'), '192.168.0.1', 'others go as before');
  assert.equal(host.input6Rules.length, 2, 'VXLAN and the answers to probes may leave the tunnel');
  assert.deepEqual(await networks.readAppliedFacts(), expected(SECRET_WEB));
  await networks.close();
});

test('encrypted networks: the key and the device survive a restart of swarmd, are repaired, and disappear with the last network', async (t) => {
  const { host, open } = ableNode(t);
  const first = await withSecrets(open);
  const { wireguardKey } = first;
  await first.close();

  const second = await open();
  await second.waitUntilSettled();
  assert.equal(second.wireguardKey, wireguardKey);
  host.tunnel.peers.clear();
  assert.deepEqual(await second.check(), { err: '' });
  assert.equal(host.tunnel.peers.size, 1);
  await host.run(['ip', 'link', 'delete', 'dev', 'wg-swarm']);
  assert.equal(host.devices.has('vx-1001'), false, 'the kernel takes what sends by it along');
  assert.deepEqual(await second.check(), { err: '' });
  assert.deepEqual(await second.readAppliedFacts(), expected(SECRET_WEB));
  assert.equal(second.wireguardKey, wireguardKey);

  second.update(changesOf(WEB), 'full');
  await second.waitUntilSettled();
  assert.equal(host.devices.has('wg-swarm'), false);
  await second.check();
  assert.deepEqual([host.input6Rules, await second.waitUntilSettled()], [[], { err: '' }]);
  await second.close();
});

test('encrypted networks: the node knows its key before it describes itself, so that a restart keeps its tunnel', async (t) => {
  const { host, open } = ableNode(t);
  const run = host.run.bind(host);
  t.mock.method(host, 'run', async (argv: readonly string[], input?: string) => {
    if (argv[0] === 'wg') for (let i = 0; i < 100; i++) await turn();
    return run(argv, input);
  });
  const networks = await open();
  assert.notEqual(networks.wireguardKey, '');
  await networks.close();
});

test('encrypted networks: a host without the tools says what it lacks, and can encrypt once it has them', async (t) => {
  const { host, clock, open } = node(t);
  const networks = await open();
  networks.update(changesOf(SECRET_WEB), 'full');
  assert.match(
    (await networks.waitUntilSettled()).err,
    /it must be encrypted, and this node cannot encrypt: .*wireguard-tools/,
  );
  await assert.rejects(networks.attach(TASK), { code: 'NETWORK_UNUSABLE' });
  assert.equal(networks.wireguardKey, '');
  host.hasWireguard = true;
  await clock.advance(40_000);
  must(networks.wireguardKey || undefined, 'its key');
  assert.deepEqual(await networks.waitUntilSettled(), { err: '' });
  await networks.attach(TASK);
  await networks.close();
});

test('encrypted networks: if the tool disappears, all other networks keep working', async (t) => {
  const { host, open } = ableNode(t);
  const networks = await withSecrets(open);
  host.hasWireguard = false;
  assert.match((await networks.check()).err, /^(?=.*wg)(?=.*net-a)/s);
  host.forwards.delete('vx-1000 02:42:0a:00:00:0c');
  await networks.check();
  assert.equal(host.forwards.get('vx-1000 02:42:0a:00:00:0c'), '192.168.0.1');
  host.hasWireguard = true;
  assert.deepEqual(await networks.check(), { err: '' });
  await networks.close();
});

test('encrypted networks: a node reports a missing tool, and its return; meanwhile it keeps its key', async (t) => {
  for (const isInUse of [true, false]) {
    const { host, clock, abilities, open } = ableNode(t);
    const networks = isInUse ? await withSecrets(open) : await open();
    const { wireguardKey } = networks;
    host.hasWireguard = false;
    await clock.advance(30_000);
    assert.match(abilities.at(-1)?.encryption ?? '', /install wireguard-tools/);
    assert.equal(networks.wireguardKey, wireguardKey);
    host.hasWireguard = true;
    await clock.advance(30_000);
    assert.deepEqual(abilities.at(-1), { networks: '', encryption: '' });
    assert.equal(abilities.length, 2);
    assert.deepEqual(await networks.waitUntilSettled(), { err: '' });
    await networks.close();
  }
});

test('encrypted networks: the first one of a node reaches the others at once', async (t) => {
  const { host, open } = ableNode(t);
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  await networks.waitUntilSettled();
  networks.update(changesOf(SECRET_WEB), 'full');
  assert.deepEqual(await networks.waitUntilSettled(), { err: '' });
  assert.deepEqual([...host.tunnel.peers.keys()], [KEY]);
  await networks.close();
});

test('encrypted networks: if another program uses the port, the error says so', async (t) => {
  const { host, open } = ableNode(t);
  const networks = await open();
  // The device binds its port at `wg set` if it is up, otherwise when `ip` sets it up.
  for (const [program, said] of [
    ['wg', 'Unable to modify interface: Address already in use'],
    ['ip', 'RTNETLINK answers: Address already in use'],
  ] as const) {
    host.refuse = (line) => (line.startsWith(program) && /listen-port|-batch/.test(line) ? said : undefined);
    networks.update(changesOf(SECRET_WEB), 'full');
    assert.match((await networks.check()).err, /cannot encrypt: .*another program uses UDP port 4790/);
  }
  host.refuse = undefined;
  assert.deepEqual(await networks.check(), { err: '' });
  await networks.close();
});

test('encrypted networks: after a restart without the tool, running tasks keep the tunnel', async (t) => {
  const { host, clock, open } = ableNode(t);
  const first = await withSecrets(open);
  const { wireguardKey } = first;
  await first.close();

  host.hasWireguard = false;
  const second = await open();
  assert.equal(second.wireguardKey, wireguardKey, 'the others go on to use it');
  second.update(changesOf(SECRET_WEB), 'full');
  await second.waitUntilSettled();
  assert.equal(host.devices.get('vx-1001')?.vxlan?.link, 'wg-swarm');
  await assert.rejects(second.attach(TASK), /install wireguard-tools/);
  host.hasWireguard = true;
  await clock.advance(40_000);
  assert.deepEqual(await second.waitUntilSettled(), { err: '' });
  assert.equal(second.wireguardKey, wireguardKey);
  await second.close();

  host.hasWireguard = false;
  await host.run(['ip', 'link', 'delete', 'dev', 'wg-swarm']);
  const third = await open();
  assert.equal(third.wireguardKey, '', 'there is no tunnel');
  await third.close();
});

test('encrypted networks: a host without IPv6 cannot have them, and the attempt leaves no device', async (t) => {
  const { host, clock, open } = ableNode(t);
  host.failAlways.set('sysctl', 'cannot stat /proc/sys/net/ipv6');
  const networks = await open();
  await clock.advance(100);
  assert.deepEqual([networks.wireguardKey, host.devices.has('wg-swarm')], ['', false]);
  host.failAlways.clear();
  await clock.advance(40_000);
  assert.notEqual(networks.wireguardKey, '');
  await networks.close();
});

test('encrypted networks: managers never get an invalid key, whatever the tool prints', async (t) => {
  const { host, clock, open } = node(t);
  const run = host.run.bind(host);
  // like an incompatible tool
  host.run = async (argv, input) => (argv[0] === 'wg' ? { code: 0, stdout: '', stderr: '' } : run(argv, input));
  const networks = await open();
  await clock.advance(100);
  assert.equal(networks.wireguardKey, '');
  await networks.close();
});

test('encrypted networks: a peer that has answered from another address stays there, until its record changes', async (t) => {
  const { host, clock, repairs, open } = ableNode(t);
  const networks = await withSecrets(open);
  const peer = must(host.tunnel.peers.get(KEY), 'the peer');
  peer.endpoint = '192.168.0.77:31000';
  assert.deepEqual(await networks.readAppliedFacts(), expected(SECRET_WEB));
  await networks.check();
  assert.deepEqual([peer.endpoint, repairs.count], ['192.168.0.77:31000', 0]);

  const moved = { ...peerRecord(1), addr: '192.168.0.50', wireguard_key: KEY };
  networks.update(changesOf({ update_peers: [moved] }), 'increment');
  await networks.check();
  assert.deepEqual([peer.endpoint, repairs.count], ['192.168.0.50:4790', 0]);

  host.tunnel.silent.add(KEY);
  peer.endpoint = '192.168.0.77:4790';
  await networks.check();
  await clock.advance(20_000);
  assert.deepEqual([peer.endpoint, repairs.count], ['192.168.0.50:4790', 0], 'one that never answered has not roamed');
  await networks.close();
});

test('encrypted networks: peers that an earlier version has added get a keepalive', async (t) => {
  const { host, repairs, open } = ableNode(t);
  await (await withSecrets(open)).close();
  const peer = must(host.tunnel.peers.get(KEY), 'the peer');
  peer.keepalive = 'off';
  const networks = await withSecrets(open);
  assert.deepEqual([peer.keepalive, repairs.count], ['25', 0]);
  await networks.close();
});

test('encrypted networks: a node whose tool cannot set a key says so before it gets a task', async (t) => {
  const { host, open } = ableNode(t);
  host.refuse = (line) => (line.includes('private-key') ? 'fopen: Permission denied' : undefined);
  const networks = await open();
  assert.match(networks.problems.encryption, /cannot set the key: fopen: Permission denied/);
  assert.deepEqual([networks.wireguardKey, host.devices.has('wg-swarm')], ['', false]);
  await networks.close();
});
