import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import type { NetworkChanges } from '../../proto/gen/swarm/v1/NetworkChanges.js';
import { silentLog } from '../../lib/log.js';
import { diffEntries, toCommandBatches } from './batches.js';
import { ClaimMap } from './claims.js';
import { safeLine } from '../../host/network/safe-line.js';
import { planDevices } from './plan-devices.js';
import { computeRecordEntries } from './kernel-entries.js';
import { NetworkRecordFilter } from './record-filter.js';
import { createDirtyRecords, NetworkRecordIndex, type NetworkRecordId } from './records.js';
import {
  changesOf,
  endpointRecord,
  ingressRecord,
  networkRecord,
  peerRecord,
  serviceRecord,
} from '../testing/network.js';

const SELF = 'self';
const KEY = 'hLYzZzwdnBJGK+66Ighbfr6lflgl9DyCVQieGGthvGY=';

/** Two records of each kind. Tests change the first one. */
const good = (): NetworkChanges =>
  changesOf({
    update_networks: [
      networkRecord('b', 2, { range: '10.0.2.240/29', options: { encrypted: '' } }),
      networkRecord('a', 1),
      ingressRecord(),
    ],
    update_peers: [{ ...peerRecord(2), wireguard_key: KEY }, peerRecord(1)],
    update_services: [serviceRecord('db', 'a', '10.0.1.3'), serviceRecord('web', 'a', '10.0.1.2')],
    update_endpoints: [
      endpointRecord('t2', 'db', 'a', '10.0.1.12', { node_id: 'node1' }),
      endpointRecord('t1', 'web', 'a', '10.0.1.11', { node_id: 'node1' }),
    ],
    update_ports: [
      { key: 'tcp/8081', service_id: 'db', protocol: 'tcp', published_port: 8081, target_port: 80 },
      { key: 'tcp/8080', service_id: 'web', protocol: 'tcp', published_port: 8080, target_port: 80 },
      {
        ...{ key: 'tcp/8082/127.0.0.1', service_id: 'web', protocol: 'tcp', published_port: 8082 },
        ...{ target_port: 80, host_ip: '127.0.0.1' },
      },
    ],
  });

type Filter = (changes: NetworkChanges) => NetworkChanges;
const filter: Filter = (changes) => new NetworkRecordFilter(silentLog).filter(changes, 'full');
const noFilter: Filter = (changes) => changes;

/** Returns all lines that the programs of a new node get for these records. */
function linesOf(changes: NetworkChanges, admit: Filter): string[] {
  const records = new NetworkRecordIndex();
  const dirty = createDirtyRecords();
  records.apply(admit(changes), 'full', dirty);
  const want = new ClaimMap<NetworkRecordId>();
  for (const unit of dirty.recordIds) want.claim(unit, computeRecordEntries(unit, records, SELF), new Set());
  const { ipAdd, bridgeAdd, nft } = toCommandBatches(diffEntries(new Map(), want.toMap()));
  const seen = { networks: [], devices: [], routes: [], sysctls: new Map<string, string>() };
  const plan = planDevices([...records.networks.values()], seen, {
    nodeId: SELF,
    local: '192.168.0.9',
    firewall: 'iptables',
    tunnel: { address: 'fe80::9' },
  });
  const devices = [...plan.make.values()].flatMap(({ ip }) => ip);
  return [...ipAdd, ...bridgeAdd, ...nft, ...devices].flatMap((text) => text.split(/[\r\n]/));
}

/** All texts in the records: the list, such as "update_peers", and the path in its first record. */
const places = Object.entries(good()).flatMap(([list, [record]]) =>
  textsIn(record).map((path) => ({ list: list as keyof NetworkChanges, path })),
);
function textsIn(value: unknown, path: string[] = []): string[][] {
  if (typeof value === 'string') return [path];
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) => textsIn(inner, [...path, key]));
}
function put(record: unknown, [key = '', ...rest]: readonly string[], text: string): void {
  const parent = record as Record<string, unknown>;
  if (rest.length === 0) parent[key] = text;
  else put(parent[key], rest, text);
}

const EVIL = [
  '10.0.0.1\nnetns exec x sh',
  '02:42:0a:00:01:0c dev lo\nlink delete dev eth0',
  'fe80::1%eth0',
  '1.2.3.4 }; flush ruleset; #',
  '-force',
  '" . "',
];
const text = fc.oneof(fc.constantFrom(...EVIL), fc.string(), fc.string({ unit: 'binary' }));

for (const [name, admit] of Object.entries({ 'records that were checked': filter, 'records as they come': noFilter })) {
  test(`lines: no text in any field of a record adds a line: ${name}`, async () => {
    const most = linesOf(good(), admit).length;
    const property = fc.property(fc.constantFrom(...places), text, ({ list, path }, evil) => {
      const changes = good();
      put(changes[list][0], path, evil);
      const lines = linesOf(changes, admit);
      assert.ok(lines.length <= most, lines.join('\n'));
      for (const each of lines)
        assert.match(
          each,
          /^(?:address replace|neigh replace|fdb replace|link (?:add|set)|(?:add|flush) [a-z]+ inet swarm) /,
        );
    });
    await fc.assert(property, { seed: 15, numRuns: 200 });
  });
}

test('lines: an invalid record loses its own entries, and no others', () => {
  const changes = good();
  const [peer, other] = changes.update_peers;
  assert.ok(peer && other);
  const without = linesOf({ ...changes, update_peers: [other] }, filter);
  assert.deepEqual(linesOf({ ...changes, update_peers: [{ ...peer, addr: 'fe80::1%eth0' }, other] }, filter), without);
});

test('lines: a word with unsafe characters is refused', () => {
  assert.equal(safeLine`neigh del ${'fd00::1'} dev ${'vx-1001'}`, 'neigh del fd00::1 dev vx-1001');
  for (const bad of ['', 'a b', 'a\nb', 'a"', '-a', 'a;b', '{', 'fe80::1%eth0', '10.0.0.1\n'])
    assert.throws(() => safeLine`neigh del ${bad} dev lo`, { code: 'WORD_REFUSED' }, bad);
});
