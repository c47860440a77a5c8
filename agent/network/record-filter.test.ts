import assert from 'node:assert/strict';
import test from 'node:test';
import { silentLog } from '../../lib/log.js';
import { NetworkRecordStore } from './record-store.js';
import { createDirtyRecords, NetworkRecordIndex } from './records.js';
import { changesOf, endpointRecord, expected, node, peerRecord, WEB, toSentences } from '../testing/network.js';
import type { NetworkFact } from '../../proto/gen/swarm/v1/NetworkFact.js';

/** Records with errors: a node with a link-local address, and a container whose hardware address has two lines. */
const INVALID = {
  update_peers: [{ ...peerRecord(2), addr: 'fe80::1%eth0' }],
  update_endpoints: [
    endpointRecord('t9', 'web', 'a', '10.0.1.19', { node_id: 'node2', mac: '02:42:0a:00:01:13\nlink' }),
  ],
};
const NOT_USED = [
  'not used: endpoint/t9/a: mac "02:42:0a:00:01:13?link": a hardware address of six pairs, as in 02:42:0a:00:01:05',
  'not used: peer/node2: addr "fe80::1%eth0": an IP address without a zone',
];
const withThem = (facts: readonly NetworkFact[]): string[] => [...toSentences(facts), ...NOT_USED].sort();

test('networks: an invalid record loses only its own entries, and a check reports it', async (t) => {
  const { host, open } = node(t);
  const networks = await open();
  networks.update(changesOf(WEB), 'full');
  networks.update(changesOf(INVALID), 'increment');
  assert.deepEqual(await networks.waitUntilSettled(), { err: '' });
  assert.deepEqual(toSentences(await networks.readAppliedFacts()), withThem(expected(WEB)));

  // A record that becomes invalid loses its entries.
  const spoilt = { update_peers: [{ ...peerRecord(1), addr: '10.0.0.1\nlink delete dev eth0' }] };
  networks.update(changesOf(spoilt), 'increment');
  await networks.waitUntilSettled();
  assert.deepEqual(host.table.elements('members'), []);
  assert.ok(host.devices.has('eth0'));

  networks.update(changesOf({ ...WEB, remove_peers: ['node2'], remove_endpoints: ['t9/a'] }), 'increment');
  await networks.waitUntilSettled();
  assert.deepEqual(await networks.readAppliedFacts(), expected(WEB));
  await networks.close();
});

test('networks: an invalid record on disk does no harm, and is deleted', async (t) => {
  const { open, stateDir } = node(t);
  const records = new NetworkRecordIndex();
  const store = new NetworkRecordStore({ stateDir, nodeId: 'self', records, log: silentLog });
  await store.open();
  const dirty = createDirtyRecords();
  for (const changes of [WEB, INVALID]) records.apply(changesOf(changes), 'increment', dirty);
  store.write(dirty.recordIds);
  await store.close();

  const networks = await open();
  assert.deepEqual(await networks.waitUntilSettled(), { err: '' });
  assert.deepEqual(toSentences(await networks.readAppliedFacts()), withThem(expected(WEB)));
  await networks.close();
  const again = await open();
  assert.deepEqual(await again.readAppliedFacts(), expected(WEB));
  await again.close();
});
