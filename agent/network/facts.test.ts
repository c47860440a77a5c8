import assert from 'node:assert/strict';
import test from 'node:test';
import { computeNetworkFacts } from '../../model/network/facts.js';
import type { EngineNetworkDetails } from '../engine/engine.js';
import { formatAppliedFacts } from './facts.js';
import type { HostDevice } from './readback.js';
import { createDirtyRecords, NetworkRecordIndex } from './records.js';
import { changesOf, networkRecord } from '../testing/network.js';

test('facts: an IPv6 subnet is reported in its user’s notation, whatever the engine and the kernel use', () => {
  const ipam = [{ subnet: 'FD00:0001::/64', gateway: 'fd00:0001::0001' }];
  const records = new NetworkRecordIndex();
  records.apply(changesOf({ update_networks: [networkRecord('a', 1, { ipam })] }), 'full', createDirtyRecords());
  const plain = { mac: '', mtu: 1450, isUp: true, callsIptables: true, hairpin: false, learning: false };
  const vxlan = { vni: 4097, port: 4789, local: '', link: '', learning: false, proxy: true };
  const devices: HostDevice[] = [
    { ...plain, name: 'sw-1001', master: '', addresses: ['fd00:1::1/64'], vxlan: undefined },
    { ...plain, name: 'vx-1001', master: 'sw-1001', addresses: [], vxlan },
  ];
  const found = (subnet: string, gateway: string): EngineNetworkDetails => ({
    ...{ id: 'e1', name: 'net-a', driver: 'bridge', internal: false },
    labels: { 'com.docker.swarm.network.id': 'a' },
    options: { 'com.docker.network.bridge.name': 'sw-1001' },
    subnets: [{ subnet, gateway, range: '' }],
  });
  const inForce = (network: EngineNetworkDetails) =>
    formatAppliedFacts({ networks: [network], devices, entries: new Map() }, records);
  assert.deepEqual(
    inForce(found('fd00:1::/64', 'fd00:1::1')),
    computeNetworkFacts(records, 'self'),
    'engines from 29 on',
  );
  assert.deepEqual(
    inForce(found('FD00:0001::/64', 'fd00:0001::0001')),
    computeNetworkFacts(records, 'self'),
    'earlier ones',
  );
  assert.deepEqual(inForce(found('fd00:2::/64', 'fd00:1::1')), [
    { code: 'network', values: ['net-a', '4097', '4789', 'fd00:2::/64', 'fd00:1::1'] },
  ]);
});
