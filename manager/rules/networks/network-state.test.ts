import assert from 'node:assert/strict';
import test from 'node:test';
import { parseBlock } from '../../../lib/ip.js';
import { NETWORK_OPTIONS } from '../../../model/network/options.js';
import type { NetworkSpecInput } from '../../../proto/gen/swarm/v1/NetworkSpec.js';
import { makeNetwork } from '../../../proto/objects.js';
import type { NetworkState } from '../../../proto/types.js';
import { allocateNetworkState, type NetworkClaim } from './network-state.js';

const START = { lastVni: 0, lastSubnet: '' };
const has = (name: string, vni: number, ...subnets: string[]): NetworkClaim => ({
  name,
  vni,
  subnets: subnets.map((subnet) => parseBlock(subnet)!),
});
const small = { default_addr_pool: ['10.0.0.0/28', '10.1.0.0/29'], subnet_size: 29 };
function given(
  spec: NetworkSpecInput,
  over: Partial<Parameters<typeof allocateNetworkState>[2]> = {},
  cursor = START,
  pools = small,
) {
  return allocateNetworkState(
    makeNetwork({ id: 'n', spec: { name: 'n', ...spec } }),
    pools,
    { taken: [], requested: [], hosts: [], routed: [], ...over },
    cursor,
  );
}
const subnetOf = ({ ipam, err }: NetworkState): string => ipam[0]?.subnet ?? err;

test('without any request: the first identifier, the second subnet of the pools, its first address as the gateway', () => {
  assert.deepEqual(given({}), {
    vni: 4096,
    ipam: [{ subnet: '10.0.0.8/29', ip_range: '', gateway: '10.0.0.9' }],
    err: '',
  });
  const defaults = allocateNetworkState(
    makeNetwork({ id: 'n' }),
    undefined,
    { taken: [], requested: [], hosts: [], routed: [] },
    START,
  );
  assert.equal(subnetOf(defaults), '10.237.1.0/24');
});

test('an ingress network gets a large subnet from the end of the pools, or the largest that is free', () => {
  const table: [pools: string[], prefix: number, taken: string[], subnet: string][] = [
    [[], 0, [], '10.255.0.0/16'],
    [[], 0, ['10.255.3.4/32', '10.254.0.0/24'], '10.253.0.0/16'],
    [[], 0, ['10.128.0.0/9'], '10.127.0.0/16'],
    [[], 12, [], '10.240.0.0/12'],
    [['10.20.0.0/16'], 26, [], '10.20.240.0/20'],
    [['10.64.0.0/12', '192.168.0.0/20'], 24, [], '10.79.0.0/16'],
    [['10.20.0.0/22'], 24, [], '10.20.3.0/24'],
    [
      ['10.20.0.0/16'],
      24,
      ['10.20.0.0/17', '10.20.128.0/18', '10.20.192.0/19', '10.20.224.0/20', '10.20.255.0/24'],
      '10.20.240.0/21',
    ],
    [
      ['10.20.0.0/24'],
      24,
      ['10.20.0.9/32'],
      'no subnet is free: 10.20.0.0/24 in pieces of /24 are in use by networks or hosts. Set other pools with "swarm update --default-addr-pool"',
    ],
  ];
  for (const [default_addr_pool, subnet_size, taken, subnet] of table) {
    const others = { taken: [has('other', 4096, ...taken)] };
    assert.equal(subnetOf(given({ ingress: true }, others, START, { default_addr_pool, subnet_size })), subnet);
  }
});

test('subnets are cut one after the other, over all pools, and start again after the last', () => {
  const seen: string[] = [];
  for (let last = '', i = 0; i < 5; i++) {
    last = subnetOf(given({}, {}, { lastVni: 0, lastSubnet: last }));
    seen.push(last);
  }
  assert.deepEqual(seen, ['10.0.0.8/29', '10.1.0.0/29', '10.0.0.0/29', '10.0.0.8/29', '10.1.0.0/29']);
});

test('what others have or request is skipped; when nothing is left, the error says so', () => {
  const taken = [has('a', 4096, '10.0.0.0/29')];
  const requested = [has('b', 4097, '10.0.0.12/30')];
  assert.deepEqual(
    [given({}, { taken, requested })].map((state) => [state.vni, subnetOf(state)]),
    [[4098, '10.1.0.0/29']],
  );
  assert.deepEqual(given({}, { taken: [has('a', 5000, '10.0.0.0/8')] }), {
    vni: 0,
    ipam: [],
    err: 'no subnet is free: 10.0.0.0/28, 10.1.0.0/29 in pieces of /29 are in use by networks or hosts. Set other pools with "swarm update --default-addr-pool"',
  });
});

test('a search skips a large subnet of another network as a whole', () => {
  const pools = { default_addr_pool: ['10.0.0.0/8'], subnet_size: 24 };
  const taken = [has('a', 1, '10.0.0.0/9'), has('b', 2, '10.128.0.128/25'), has('c', 3, '10.128.1.0/24')];
  assert.equal(subnetOf(given({}, { taken }, { ...START, lastSubnet: '10.0.0.0/24' }, pools)), '10.128.2.0/24');
});

test('a user’s configuration is used unchanged, and completed', () => {
  const configs = [
    { subnet: 'fd00:9::/64' },
    { subnet: '172.20.0.0/16', ip_range: '172.20.9.7/24', gateway: '172.20.0.254' },
  ];
  const options = { [NETWORK_OPTIONS.vxlanId]: '9000' };
  assert.deepEqual(given({ ipv6_enabled: true, ipam: { configs }, driver_config: { options } }), {
    vni: 9000,
    ipam: [
      { subnet: '172.20.0.0/16', ip_range: '172.20.9.0/24', gateway: '172.20.0.254' },
      { subnet: 'fd00:9::/64', ip_range: '', gateway: 'fd00:9::1' },
    ],
    err: '',
  });
});

test('IPv6 on request: a separate subnet for each identifier', () => {
  const ipam = (lastVni: number) => given({ ipv6_enabled: true }, {}, { lastVni, lastSubnet: '' }).ipam[1];
  assert.deepEqual(ipam(0), { subnet: 'fd00:5357:10::/64', ip_range: '', gateway: 'fd00:5357:10::1' });
  assert.notEqual(ipam(4096)?.subnet, ipam(4097)?.subnet);
});

test('of two networks that request the same, one gets it, and the other gets an error', () => {
  const ipam = { configs: [{ subnet: '172.20.0.0/24' }] };
  assert.equal(
    given({ ipam }, { taken: [has('a', 1, '172.20.0.0/16')] }).err,
    'subnet 172.20.0.0/24 overlaps with network a (172.20.0.0/16)',
  );
  assert.equal(given({ ipam }, { requested: [has('a', 1, '172.20.0.0/16')] }).err, '');
  const driver_config = { options: { [NETWORK_OPTIONS.vxlanId]: '9000' } };
  assert.equal(
    given({ driver_config }, { taken: [has('a', 9000)] }).err,
    'VXLAN identifier 9000 is in use by network a',
  );
});

test('identifiers continue after the last one, and start again after the highest', () => {
  const vni = (lastVni: number, ...taken: NetworkClaim[]) => given({}, { taken }, { lastVni, lastSubnet: '' }).vni;
  assert.equal(vni(5000), 5001);
  assert.equal(vni(2 ** 24 - 1), 4096);
  assert.equal(vni(2 ** 24 - 2, has('a', 2 ** 24 - 1), has('b', 4096)), 4097);
});

test('subnets avoid the routes of hosts, and ignore the widest ones only if nothing else is left', () => {
  const PRIVATE = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16'];
  const table: [pools: string[], routes: string[], last: string, ordinary: string, ingress: string][] = [
    [[], [], '10.0.3.0/24', '10.0.4.0/24', '10.255.0.0/16'],
    [[], ['10.0.0.0/16'], '10.0.3.0/24', '10.1.0.0/24', '10.255.0.0/16'],
    [[], [], '10.255.255.0/24', '10.237.0.0/24', '10.255.0.0/16'],
    [[], ['10.237.1.7/32', '10.255.9.0/24'], '', '10.237.2.0/24', '10.254.0.0/16'],
    [[], ['10.0.0.0/8'], '10.237.1.0/24', '172.16.1.0/24', '172.16.240.0/20'],
    [['10.0.0.0/8'], PRIVATE, '', '198.18.1.0/24', '198.19.224.0/19'],
    [['10.20.0.0/16'], [...PRIVATE, '10.20.0.0/22'], '', '10.20.4.0/24', '10.20.240.0/20'],
  ];
  for (const [default_addr_pool, routes, lastSubnet, ...expected] of table) {
    const routed = routes.map((route) => parseBlock(route)!);
    const chosen = [false, true].map((ingress) =>
      subnetOf(given({ ingress }, { routed }, { lastVni: 0, lastSubnet }, { default_addr_pool, subnet_size: 0 })),
    );
    assert.deepEqual(chosen, expected, routes.join());
  }
});
