import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '../lib/assert.js';
import { generateId } from '../lib/id.js';
import { SeededRandom } from '../lib/random.js';
import { computeBridgeMac, computeContainerMac } from '../model/network/facts.js';
import type { NetworkEndpoint } from './gen/swarm/v1/NetworkEndpoint.js';
import type { NetworkPeer } from './gen/swarm/v1/NetworkPeer.js';
import { createEmptyNetworkChanges } from './network-changes.js';
import { RecordPacker, RecordUnpacker, type PackedRecord } from './packed-records.js';

const random = new SeededRandom(1);
const [network_id, service_id, node_id] = [generateId(random), generateId(random), generateId(random)];

function endpoint(slot: number, more: Partial<NetworkEndpoint> = {}, task_id = generateId(random)): NetworkEndpoint {
  const address = `10.0.255.${slot}`;
  return {
    ...{ key: `${task_id}/${network_id}`, network_id, task_id, service_id, node_id, name: `web.${slot}.${task_id}` },
    ...{
      addresses: [address],
      mac: computeContainerMac(address),
      aliases: [],
      serving: true,
      starting: false,
      replaced: false,
      stack: 'shop',
      lasting_names: [`${slot}.tasks.web`],
    },
    ...more,
  };
}
const peer: NetworkPeer = {
  ...{ node_id, addr: '192.168.0.200', ingress_address: '10.0.0.7', ingress_mac: computeBridgeMac('10.0.0.7') },
  ...{ wireguard_key: '', ingress_address6: '', encryption: 'unable', other_addrs: [], mtu: 0 },
};

const bytesOf = (record: PackedRecord | undefined): Buffer => {
  const { words, item } = must(record, 'a packed record');
  return Buffer.concat([...words.map(({ definition }) => definition), item]);
};
function unpacked(bytes: Buffer) {
  const changes = createEmptyNetworkChanges();
  new RecordUnpacker().unpack(bytes, changes);
  return [...changes.update_endpoints, ...changes.update_peers];
}

test('packed records are read as they were', () => {
  const packer = new RecordPacker();
  const id = generateId(random);
  const endpoints = [
    endpoint(1),
    endpoint(2, { serving: false, lasting_names: [] }),
    endpoint(3, { addresses: ['10.0.255.3', 'fd00::3'], aliases: ['a'] }),
    endpoint(4, { name: `agent.${node_id}.${id}`, lasting_names: ['h1.example.tasks.agent'] }, id),
    endpoint(5, { name: '5.5..5', lasting_names: ['db-5', '5.tasks.5', '5.tasks.ü'] }),
    endpoint(6, { name: '', lasting_names: ['.a..b'] }),
    endpoint(7, { name: 'web.run', lasting_names: [] }),
    endpoint(8, {}, '0'.repeat(25)),
    endpoint(9, {}, 'z'.repeat(25)),
  ];
  const peers = [peer, { ...peer, wireguard_key: 'a2V5', ingress_address6: 'fd00::7' }];
  const records = [
    ...endpoints.map((each) => packer.packEndpoint(each)),
    ...peers.map((each) => packer.packPeer(each)),
  ];
  assert.deepEqual(unpacked(Buffer.concat(records.map(bytesOf))), [...endpoints, ...peers]);
});

test('the tasks of a service share their words, and each takes less than 30 bytes', () => {
  const packer = new RecordPacker();
  for (let slot = 1; slot < 100; slot++)
    assert.ok(must(packer.packEndpoint(endpoint(slot, { serving: slot % 2 === 0 })), 'a record').item.length < 30);
  assert.equal(packer.size, 2);
});

test('a record that would be read differently is not packed', () => {
  const packer = new RecordPacker();
  const unusual: Partial<NetworkEndpoint>[] = [
    ...[{ key: 'other' }, { task_id: '' }, { node_id: 'N'.repeat(25) }, { mac: '02:42:00:00:00:01' }],
    ...[{ addresses: [] }, { addresses: ['fd00::1'] }, { addresses: ['10.0.255.01'] }, { addresses: ['10.0.255.257'] }],
    ...[{ name: 'web.\x01' }, { lasting_names: ['\x03'] }],
  ];
  for (const more of unusual) assert.equal(packer.packEndpoint(endpoint(1, more)), undefined, JSON.stringify(more));
  for (const more of [{ addr: 'fd00::1' }, { ingress_address: '' }, { ingress_mac: '' }, { node_id: 'n1' }])
    assert.equal(packer.packPeer({ ...peer, ...more }), undefined, JSON.stringify(more));
});

test('damaged bytes are refused', () => {
  const record = must(new RecordPacker().packEndpoint(endpoint(1)), 'a record');
  const bytes = bytesOf(record);
  for (let cut = 1; cut < record.item.length; cut++) assert.throws(() => unpacked(bytes.subarray(0, -cut)));
  assert.throws(() => unpacked(Buffer.from(record.item)), /pattern/);
  assert.throws(() => unpacked(Buffer.from([9, 0])), /unknown tag 9/);
});
