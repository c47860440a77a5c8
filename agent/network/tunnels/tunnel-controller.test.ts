import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { must } from '../../../lib/assert.js';
import { limits } from '../../../lib/limits.js';
import type { EncryptionMode } from '../../../model/network/encryption.js';
import type { NetworkPeerInput } from '../../../proto/gen/swarm/v1/NetworkPeer.js';
import { changesOf, expected, node, peerRecord, WEB } from '../../testing/network.js';
import type { NodeNetworkController } from '../network-controller.js';
import { parseNftTable } from '../readback.js';

const KEY = 'hLYzZzwdnBJGK+66Ighbfr6lflgl9DyCVQieGGthvGY=';
const REMOTE_MAC = '02:42:0a:00:01:0c';

const recordsWith = (encryption: EncryptionMode, peer: NetworkPeerInput = {}) => ({
  ...WEB,
  update_networks: (WEB.update_networks ?? []).map((network) => ({ ...network, encryption })),
  update_peers: [{ ...peerRecord(1), wireguard_key: KEY, encryption: 'ready' as const, ...peer }],
});

/** A node with WireGuard, whose peer is silent at first. */
async function pair(t: TestContext) {
  const { host, clock, open } = node(t);
  host.hasWireguard = true;
  host.tunnel.silent.add(KEY);
  let networks: NodeNetworkController = await open();
  return {
    host,
    clock,
    networks: () => networks,
    async tell(...told: Parameters<typeof recordsWith>) {
      networks.update(changesOf(recordsWith(...told)), 'full');
      await networks.waitUntilSettled();
    },
    async restart() {
      await networks.close();
      networks = await open();
      await networks.waitUntilSettled();
    },
    /** What the kernel does with the peer's packets. */
    way(): string {
      const devices = ['vx-1001', 'vw-1001'].filter((device) => host.forwards.has(`${device} ${REMOTE_MAC}`));
      const accepts = parseNftTable(host.table.json()).entries.has('element plain 192.168.0.1');
      return `sends by ${devices.join() || 'nothing'}, ${accepts ? 'accepts' : 'drops'} plain`;
    },
  };
}
const PLAIN = 'sends by vx-1001, accepts plain';
const TUNNEL = 'sends by vw-1001, drops plain';

test('tunnels: a new pair uses plain VXLAN only after both sides have tried in vain', async (t) => {
  const it = await pair(t);
  await it.tell('on', { encryption: 'idle' });
  await it.clock.advance(3 * limits.tunnel_handshake_ms);
  await it.tell('on');
  await it.clock.advance(limits.tunnel_handshake_ms - 1);
  assert.equal(it.way(), TUNNEL);
  await it.clock.advance(2_000);
  assert.deepEqual([it.way(), it.networks().encryption.plain_peers], [PLAIN, ['node1']]);
  await it.restart();
  assert.equal(it.way(), PLAIN);
  await it.tell('required');
  assert.equal(it.way(), TUNNEL);
  await it.networks().close();
});

test('tunnels: traffic that flows changes over when the peer is ready and has answered', async (t) => {
  const it = await pair(t);
  await it.tell('off');
  await it.tell('on');
  assert.equal(it.way(), PLAIN);
  await it.tell('on', { encryption: 'idle' });
  it.host.tunnel.silent.clear();
  await it.clock.advance(60_000);
  assert.equal(it.way(), PLAIN);
  await it.tell('on');
  assert.equal(it.way(), 'sends by vw-1001, accepts plain');
  await it.clock.advance(limits.tunnel_switch_ms);
  assert.equal(it.way(), TUNNEL);
  assert.deepEqual(await it.networks().readAppliedFacts(), expected(recordsWith('on')));
  await it.networks().close();
});

test('tunnels: a pair that has had one never falls back, until encryption is turned off', async (t) => {
  const it = await pair(t);
  it.host.tunnel.silent.clear();
  await it.tell('on');
  await it.clock.advance(2_000);
  it.networks().update(changesOf({}), 'full');
  await it.networks().waitUntilSettled();
  it.host.tunnel.silent.add(KEY);
  await it.restart();
  await it.tell('on');
  await it.clock.advance(3 * limits.tunnel_handshake_ms);
  assert.equal(it.way(), TUNNEL);
  await it.tell('on', { wireguard_key: '', encryption: 'unable' });
  assert.equal(it.way(), 'sends by nothing, drops plain');
  await it.tell('off');
  assert.deepEqual([it.way(), it.host.devices.has('wg-swarm')], [PLAIN, false]);
  await it.networks().close();
});

test('tunnels: the addresses of a silent peer take turns, and one that answers stays, also after a restart', async (t) => {
  const it = await pair(t);
  await it.tell('required', { other_addrs: ['203.0.113.7', '2001:db8::7'] });
  const peer = must(it.host.tunnel.peers.get(KEY), 'the peer');
  const tried = new Set<string>();
  for (let second = 0; second < 15; second++) {
    tried.add(peer.endpoint);
    await it.clock.advance(1_000);
  }
  assert.deepEqual([...tried], ['192.168.0.1:4790', '203.0.113.7:4790', '[2001:db8::7]:4790']);
  it.host.tunnel.silent.clear();
  peer.endpoint = '203.0.113.8:31000';
  await it.restart();
  await it.tell('required', { other_addrs: ['203.0.113.8'] });
  await it.clock.advance(60_000);
  assert.equal(peer.endpoint, '203.0.113.8:31000');
  await it.tell('required', { other_addrs: ['203.0.113.9'] });
  assert.equal(peer.endpoint, '203.0.113.9:4790', 'the managers have seen it move');
  await it.networks().close();
});

test('tunnels: in a large swarm, only a node behind NAT keeps sending keepalives', async (t) => {
  const it = await pair(t);
  const update_peers = Array.from({ length: limits.tunnel_keepalive_peers_max + 1 }, (_, i) => ({
    node_id: `node${i}`,
    addr: `192.168.1.${i + 1}`,
    wireguard_key: Buffer.alloc(32, i).toString('base64'),
    encryption: 'ready' as const,
  }));
  for (const behind_nat of [false, true]) {
    const update_networks = recordsWith('on').update_networks.map((network) => ({ ...network, behind_nat }));
    it.networks().update(changesOf({ update_networks, update_peers }), 'full');
    await it.networks().waitUntilSettled();
    await it.clock.advance(2_000);
    const keepalives = new Set([...it.host.tunnel.peers.values()].map(({ keepalive }) => keepalive));
    assert.deepEqual([...keepalives], [behind_nat ? '25' : 'off']);
  }
  await it.networks().close();
});

test('tunnels: a peer that answers at another address than the announced one is reported', async (t) => {
  const it = await pair(t);
  it.host.tunnel.silent.clear();
  await it.tell('on', { other_addrs: ['203.0.113.1'] });
  const detoursAt = async (addr: string) => {
    await it.host.run(['wg', 'set', 'wg-swarm', 'peer', KEY, 'endpoint', `${addr}:4790`]);
    await it.networks().check();
    return it.networks().encryption.detours;
  };
  assert.deepEqual(await detoursAt('203.0.113.1'), [{ node_id: 'node1', addr: '203.0.113.1' }]);
  assert.deepEqual(await detoursAt('192.168.0.1'), []);
  await it.networks().close();
});
