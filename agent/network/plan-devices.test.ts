import assert from 'node:assert/strict';
import test from 'node:test';
import type { EngineNetworkDetails } from '../engine/engine.js';
import { must } from '../../lib/assert.js';
import { planDevices, parseRoutes, parseSysctls, type ObservedHostState } from './plan-devices.js';
import { parseDevices, type HostDevice } from './readback.js';
import { changesOf, ingressRecord, networkRecord } from '../testing/network.js';

const SELF = { nodeId: 'self', local: '192.168.0.100', firewall: 'iptables', tunnel: { problem: 'no wg' } };
const records = (...inputs: Parameters<typeof networkRecord>[2][]) =>
  changesOf({ update_networks: inputs.map((more) => ({ ...more })) }).update_networks;
const front = () => records(networkRecord('a', 1));

const plain: HostDevice = {
  name: 'eth0',
  mac: '02:00:00:00:00:01',
  mtu: 1500,
  isUp: true,
  master: '',
  addresses: ['192.168.0.100/24'],
  vxlan: undefined,
  callsIptables: false,
  hairpin: false,
  learning: false,
};
const bridge: HostDevice = { ...plain, name: 'sw-1001', addresses: ['10.0.1.1/24'], callsIptables: true };
const vxlan: HostDevice = {
  ...plain,
  name: 'vx-1001',
  mtu: 1450,
  master: 'sw-1001',
  addresses: [],
  vxlan: { vni: 4097, port: 4789, local: '192.168.0.100', link: '', learning: false, proxy: true },
};
const known: EngineNetworkDetails = {
  id: 'e1',
  name: 'net-a',
  driver: 'bridge',
  labels: { 'com.docker.swarm.network.id': 'a', 'com.docker.swarm.node.id': 'self' },
  options: { 'com.docker.network.bridge.name': 'sw-1001', 'com.docker.network.driver.mtu': '1450' },
  internal: false,
  subnets: [{ subnet: '10.0.1.0/24', gateway: '10.0.1.1', range: '10.0.1.1/32' }],
};
const seen = (more: Partial<ObservedHostState> = {}): ObservedHostState => ({
  networks: [],
  devices: [plain],
  routes: [],
  sysctls: new Map([['net.ipv4.ip_forward', '1']]),
  ...more,
});
const whole = (...devices: HostDevice[]) => seen({ networks: [known], devices: [plain, bridge, vxlan, ...devices] });

test('devices: containers are disconnected from a network without a bridge; otherwise, a new configuration waits for them', () => {
  const evicts = (networks: EngineNetworkDetails[], devices: HostDevice[]) =>
    planDevices(front(), seen({ networks, devices }), SELF).make.get('a')?.evict;
  assert.deepEqual(evicts([known], [plain, vxlan]), ['e1']);
  assert.deepEqual(evicts([{ ...known, internal: true }], [plain, bridge, vxlan]), []);
  assert.deepEqual(
    evicts([{ ...known, internal: true }], [plain, vxlan]),
    ['e1'],
    'nor is one of another shape of use',
  );
});

test('devices: an engine that uses nftables leaves only the ingress network unprotected, and an old one is replaced', () => {
  const wanted = [...records(ingressRecord()), ...front()];
  const made = (firewall: string, networks: EngineNetworkDetails[] = []) =>
    planDevices(wanted, seen({ networks, devices: [plain, { ...plain, name: 'sw-1000' }] }), { ...SELF, firewall })
      .make;
  const mode = (firewall: string, id: string) =>
    made(firewall).get(id)?.network?.options['com.docker.network.bridge.gateway_mode_ipv4'];
  assert.deepEqual(
    [mode('nftables', 'ing'), mode('nftables', 'a'), mode('iptables', 'ing')],
    ['nat-unprotected', undefined, undefined],
  );
  assert.equal(mode('nftables+firewalld', 'ing'), 'nat-unprotected');
  const config = must(made('iptables').get('ing')?.network, 'what the engine is told');
  const before = { ...config, id: 'e0', driver: 'bridge' };
  assert.deepEqual(made('iptables', [before]).get('ing')?.remove, []);
  assert.deepEqual(made('nftables', [before]).get('ing')?.remove, ['e0']);
});

test('devices: a missing network gets the engine’s network, the VXLAN device, and a bridge that uses the rules for IP', () => {
  const { make, ...rest } = planDevices(front(), seen(), SELF);
  assert.deepEqual(rest, { sysctls: [], removeNetworks: [], deleteLinks: [], problems: new Map() });
  assert.deepEqual(make.get('a'), {
    evict: [],
    remove: [],
    clear: [],
    network: {
      name: known.name,
      labels: known.labels,
      options: known.options,
      internal: false,
      subnets: known.subnets,
    },
    ip: [
      'link set dev sw-1001 type bridge nf_call_iptables 1 nf_call_ip6tables 1',
      'link add vx-1001 type vxlan id 4097 dstport 4789 local 192.168.0.100 nolearning proxy',
      'link set dev vx-1001 mtu 1450 addrgenmode none master sw-1001',
      'link set dev vx-1001 type bridge_slave learning off',
      'link set dev vx-1001 up',
    ],
    sysctls: [],
  });
});

test('devices: correct ones stay unchanged', () => {
  assert.deepEqual(planDevices(front(), whole(), SELF), {
    sysctls: [],
    removeNetworks: [],
    deleteLinks: [],
    make: new Map(),
    problems: new Map(),
  });
});

test('devices: an IPv6 subnet is the same in its user’s and in the engine’s notation', () => {
  const ipv4 = { subnet: '10.0.1.0/24', gateway: '10.0.1.1' };
  const ipv6 = { subnet: 'FD00:0001::/64', gateway: 'fd00:0001::0001' };
  const wanted = records(networkRecord('a', 1, { ipam: [ipv4, ipv6] }));
  const ofEngine = { subnet: 'fd00:1::/64', gateway: 'fd00:1::1', range: 'fd00:1::1/128' };
  const networks = [{ ...known, subnets: [...known.subnets, ofEngine] }];
  const devices = [plain, { ...bridge, addresses: [...bridge.addresses, 'fd00:1::1/64'] }, vxlan];
  const sysctls = new Map([['net.ipv6.conf.vx-1001.disable_ipv6', '0']]);
  assert.deepEqual(planDevices(wanted, seen({ networks, devices, sysctls }), SELF).make, new Map());
  sysctls.set('net.ipv6.conf.vx-1001.disable_ipv6', '1');
  const making = planDevices(wanted, seen({ networks, devices, sysctls }), SELF).make.get('a');
  assert.deepEqual(making?.sysctls, ['net.ipv6.conf.vx-1001.disable_ipv6=0'], 'an administrator has turned it off');
});

test('devices: containers that are run by hand get IPv6 addresses too, which no task or other node has', () => {
  const ipv4 = { subnet: '10.0.1.0/24', gateway: '10.0.1.1' };
  const rangeIn = (subnet: string, range: string, ip_range = ''): string | undefined => {
    const ipam = [ipv4, { subnet, gateway: 'fd00:1::1', ip_range }];
    const wanted = records(networkRecord('a', 1, { ipam, range, attachable: range !== '' }));
    return planDevices(wanted, seen(), SELF).make.get('a')?.network?.subnets[1]?.range;
  };
  assert.equal(rangeIn('fd00:1::/64', '10.0.1.240/29'), 'fd00:1::1:a00:1f0/125');
  const none = 'fd00:1::1/128';
  assert.equal(rangeIn('fd00:1::/64', ''), none, 'nobody can join it');
  assert.equal(rangeIn('fd00:1::/96', '10.0.1.240/29'), none, 'tasks may have all addresses');
  assert.equal(
    rangeIn('fd00:1::/64', '10.0.1.240/29', 'fd00:1::1:0:0/96'),
    none,
    'tasks have addresses that a user chose',
  );
});

test('devices: the ingress bridge has the node’s hardware address, a name that sorts first, and allows 127.0.0.1', () => {
  const making = must(planDevices(records(ingressRecord()), seen(), SELF).make.get('ing'), 'the ingress network');
  assert.equal(making.network?.name, '0-swarm-ingress');
  assert.ok(making.ip.includes('link set dev sw-1000 address 02:53:0a:00:00:07'));
  assert.deepEqual(making.sysctls, ['net.ipv4.conf.sw-1000.route_localnet=1']);
});

test('devices: the MTU is that of the underlay without VXLAN’s bytes, or the network’s option', () => {
  const mtu = (more: Parameters<typeof networkRecord>[2], local = SELF.local): string | undefined =>
    planDevices(
      records(networkRecord('a', 1, more)),
      seen({ devices: [{ ...plain, mtu: 9000, addresses: ['192.168.0.100/24', 'fd00::1/64'] }] }),
      {
        ...SELF,
        local,
      },
    ).make.get('a')?.network?.options['com.docker.network.driver.mtu'];
  assert.deepEqual(
    [mtu({}), mtu({}, 'fd00::1'), mtu({ options: { 'com.docker.network.driver.mtu': '1400' } })],
    ['8950', '8930', '1400'],
  );
  const small = records(networkRecord('a', 1, { options: { 'com.docker.network.driver.mtu': '1279' } }));
  const lines = planDevices(small, seen(), SELF).make.get('a')?.ip ?? [];
  assert.ok(lines.includes('link set dev vx-1001 mtu 1279 master sw-1001'), lines.join('; '));
});

test('devices: if the MTU of the host shrinks, the VXLAN device still takes what containers send', () => {
  const smaller = { ...plain, mtu: 1400 };
  assert.equal(
    planDevices(front(), { ...whole(), devices: [smaller, bridge, vxlan] }, SELF).make.size,
    0,
    'the device keeps its 1450 bytes',
  );
  const larger = planDevices(front(), { ...whole(), devices: [{ ...plain, mtu: 9000 }, bridge, vxlan] }, SELF);
  assert.ok(larger.make.get('a')?.ip.some((line) => line.includes('vx-1001 mtu 8950')));
});

test('devices: repairs a port that is down or learns, another VTEP, and a bridge that bypasses the rules', () => {
  const broken = (part: Partial<HostDevice>, of = vxlan) => {
    const devices = [plain, bridge, vxlan].map((each) => (each === of ? { ...each, ...part } : each));
    return planDevices(front(), seen({ networks: [known], devices }), SELF).make.get('a')?.ip ?? [];
  };
  for (const part of [{ isUp: false }, { learning: true }, { master: '' }]) {
    assert.ok(
      !broken(part).some((line) => /link (add|delete)/.test(line)) && broken(part).length > 0,
      JSON.stringify(part),
    );
  }
  assert.match(
    broken({ vxlan: { ...must(vxlan.vxlan, 'its kind'), local: '192.168.0.99' } }).join('; '),
    /link delete dev vx-1001; link add vx-1001/,
  );
  assert.deepEqual(broken({ callsIptables: false }, bridge), [
    'link set dev sw-1001 type bridge nf_call_iptables 1 nf_call_ip6tables 1',
  ]);
});

test('devices: a bridge that is down is set up, and gets a lost gateway back', () => {
  const with_ = (part: Partial<HostDevice>) =>
    planDevices(front(), seen({ networks: [known], devices: [plain, { ...bridge, ...part }, vxlan] }), SELF);
  assert.deepEqual(with_({ isUp: false }).make.get('a')?.ip, ['link set dev sw-1001 up']);
  assert.deepEqual(with_({ addresses: ['10.0.1.2/32'] }).make.get('a')?.ip, [
    'address replace 10.0.1.1/24 dev sw-1001',
  ]);
});

test('devices: leftovers of any node are removed, foreign ones stay', () => {
  const labels = { 'com.docker.swarm.network.id': 'old', 'com.docker.swarm.node.id': 'another' };
  const old: EngineNetworkDetails = {
    ...known,
    id: 'e2',
    name: 'old',
    labels,
    options: { 'com.docker.network.bridge.name': 'sw-2000' },
  };
  const foreign: EngineNetworkDetails = { ...known, id: 'e3', name: 'mine', labels: {}, options: {} };
  const names = ['sw-2000', 'vx-2000', 'sw-3000', 'vx-ffffff', 'vx-100', 'sw-1', 'sw-own-bridge', 'br-1', 'vxlan1'];
  const devices = [plain, bridge, vxlan, ...names.map((name) => ({ ...plain, name }))];
  const plan = planDevices(front(), seen({ networks: [known, old, foreign], devices }), SELF);
  assert.deepEqual([plan.removeNetworks, plan.deleteLinks], [['e2'], ['vx-2000', 'sw-3000', 'vx-ffffff']]);
});

test('devices: a network is created again after a change, or if its bridge is lost or in the way', () => {
  const changed = records(networkRecord('a', 1, { range: '10.0.1.240/29', attachable: true }));
  const making = must(planDevices(changed, whole(), SELF).make.get('a'), 'the network');
  assert.deepEqual([making.remove, making.network?.subnets[0]?.range], [['e1'], '10.0.1.240/29']);
  const lost = must(planDevices(front(), seen({ networks: [known] }), SELF).make.get('a'), 'the network');
  assert.deepEqual([lost.remove, lost.network?.name], [['e1'], 'net-a']);
  const inTheWay = must(planDevices(front(), seen({ devices: [plain, bridge] }), SELF).make.get('a'), 'the network');
  assert.deepEqual(inTheWay.clear, ['link delete dev sw-1001']);
});

test('devices: a network may not overlap with a route of the host, except the default one', () => {
  const routes = parseRoutes(
    '[{"dst":"default","gateway":"10.0.0.254","dev":"eth0"},{"dst":"10.0.1.0/24","dev":"sw-1001"},{"dst":"10.0.1.9","dev":"tun0"}]',
  );
  assert.deepEqual(
    routes.map(({ subnet }) => subnet),
    ['10.0.1.0/24', '10.0.1.9'],
  );
  assert.match(
    planDevices(front(), seen({ routes }), SELF).problems.get('a') ?? '',
    /overlaps with the route to 10\.0\.1\.9 by tun0/,
  );
  assert.deepEqual(parseRoutes(''), []);
  const parts = ['0.0.0.0/1', '128.0.0.0/1', '2000::/4', 'fc00::/7'].map((dst) => ({ dst, dev: 'tun0' }));
  assert.deepEqual(parseRoutes(JSON.stringify(parts)), [], 'nor is one in parts, as VPNs write it');
});

test('devices: reads the output of the tool', () => {
  const json = `[{"ifname":"vx-1001","flags":["BROADCAST","UP"],"mtu":1450,"master":"sw-1001","address":"ae:be:de:b6:44:bb","linkinfo":{"info_kind":"vxlan",
    "info_data":{"id":4097,"local":"192.168.0.100","port":4789,"learning":false,"proxy":true},"info_slave_kind":"bridge","info_slave_data":{"hairpin":false,"learning":false}},
    "addr_info":[{"family":"inet6","local":"fe80::1","prefixlen":64,"scope":"link"}]},{}]`;
  assert.deepEqual(parseDevices(json), [{ ...vxlan, mac: 'ae:be:de:b6:44:bb' }]);
});

test('devices: forwarding is turned on again if somebody turned it off, but only on a host with networks', () => {
  const off = new Map([['net.ipv4.ip_forward', '0']]);
  assert.deepEqual(planDevices(front(), seen({ sysctls: off }), SELF).sysctls, ['net.ipv4.ip_forward=1']);
  assert.deepEqual(planDevices([], seen({ sysctls: off }), SELF).sysctls, []);
  assert.deepEqual(
    planDevices(front(), seen({ sysctls: new Map() }), SELF).sysctls,
    [],
    'what cannot be read is not touched',
  );
  assert.deepEqual(
    parseSysctls('net.ipv4.ip_forward = 1\nnet.x.y = 0 5\n'),
    new Map([
      ['net.ipv4.ip_forward', '1'],
      ['net.x.y', '0 5'],
    ]),
  );
});
