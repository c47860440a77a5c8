import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { computeNetworkFacts } from '../../model/network/facts.js';
import type { NetworkChanges, NetworkChangesInput } from '../../proto/gen/swarm/v1/NetworkChanges.js';
import { diffEntries, toCommandBatches } from './batches.js';
import { ClaimMap } from './claims.js';
import { formatAppliedFacts } from './facts.js';
import { FakeTable } from '../testing/fake-table.js';
import { getBridgeName, BRIDGE_OPTION, getVxlanName } from '../../host/network/device-names.js';
import { NETWORK_LABEL } from '../../engine/labels.js';
import { computeRecordEntries } from './kernel-entries.js';
import { parseNftTable, type HostDevice } from './readback.js';
import { createDirtyRecords, NetworkRecordIndex, type NetworkRecordId } from './records.js';
import { buildTableScript } from '../../host/network/table.js';
import {
  changesOf,
  endpointRecord,
  ingressRecord,
  networkRecord,
  peerRecord,
  serviceRecord,
} from '../testing/network.js';
import { parseTunnelDump } from './wireguard.js';

const SELF = 'self';

/** Records and their kernel entries, updated by increments. */
class Program {
  readonly records = new NetworkRecordIndex();
  readonly want = new ClaimMap<NetworkRecordId>();

  /** Returns the keys that may have changed. */
  apply(changes: NetworkChanges, kind: 'full' | 'increment'): Set<string> {
    const dirty = createDirtyRecords();
    const touched = new Set<string>();
    this.records.apply(changes, kind, dirty);
    for (const unit of dirty.recordIds) this.want.claim(unit, computeRecordEntries(unit, this.records, SELF), touched);
    return touched;
  }
  get entries(): Map<string, string> {
    return new Map([...this.want.toMap()].sort(([a], [b]) => (a < b ? -1 : 1)));
  }
  static of(input: NetworkChangesInput): Program {
    const program = new Program();
    program.apply(changesOf(input), 'full');
    return program;
  }
}

const WEB: NetworkChangesInput = {
  update_networks: [ingressRecord(), networkRecord('a', 1)],
  update_peers: [peerRecord(1)],
  update_services: [serviceRecord('web', 'a', '10.0.1.2')],
  update_endpoints: [
    endpointRecord('t1', 'web', 'a', '10.0.1.11'),
    endpointRecord('t2', 'web', 'a', '10.0.1.12', { node_id: 'node1' }),
    endpointRecord('t1', 'web', 'ing', '10.0.0.11'),
    endpointRecord('t2', 'web', 'ing', '10.0.0.12', { node_id: 'node1' }),
  ],
  update_ports: [
    { key: 'tcp/8080', service_id: 'web', protocol: 'tcp', published_port: 8080, target_port: 80 },
    {
      key: 'udp/53/127.0.0.1',
      service_id: 'web',
      protocol: 'udp',
      published_port: 53,
      target_port: 5353,
      host_ip: '127.0.0.1',
    },
  ],
};

test('program: entries of two networks, a service with a published port, and a container elsewhere', () => {
  const lines = [...Program.of(WEB).entries].map(([key, value]) => (value === '' ? key : `${key} = ${value}`));
  assert.deepEqual(lines, [
    'address sw-1000 10.0.0.7/32',
    'address sw-1001 10.0.1.2/32',
    'chain a2_127.0.0.1_udp_53',
    'chain from_c9',
    'chain n2_10.0.1.2',
    'chain p2_tcp_8080',
    'element back 201 = 02:53:0a:00:00:c9',
    'element backends 10.0.1.2 . 0 = 10.0.1.11',
    'element backends 10.0.1.2 . 1 = 10.0.1.12',
    'element bridges sw-1000',
    'element bridges sw-1001',
    'element gateways sw-1000 . 10.0.0.1',
    'element gateways sw-1000 . 10.0.0.7',
    'element gateways sw-1001 . 10.0.1.1',
    'element ingress sw-1000',
    'element inside 10.0.0.0/24',
    'element inside 10.0.1.0/24',
    'element led tcp . 8080',
    'element led_at 127.0.0.1 . udp . 53',
    'element led_vips sw-1001 . 10.0.1.2',
    'element marks 02:53:0a:00:00:c9 = goto from_c9',
    'element members 192.168.0.1',
    'element nets 10.0.0.0/24',
    'element nets 10.0.1.0/24',
    'element node_addresses sw-1000 = 10.0.0.7',
    'element nodes 10.0.0.201',
    'element nodes 10.0.0.7',
    'element pairs sw-1000 . sw-1000',
    'element pairs sw-1001 . sw-1001',
    'element plain 192.168.0.1',
    'element port_at_backends 127.0.0.1 . udp . 53 . 0 = 10.0.0.11',
    'element port_at_backends 127.0.0.1 . udp . 53 . 1 = 10.0.0.12',
    'element port_at_targets 127.0.0.1 . udp . 53 = 5353',
    'element port_backends tcp . 8080 . 0 = 10.0.0.11',
    'element port_backends tcp . 8080 . 1 = 10.0.0.12',
    'element port_targets tcp . 8080 = 80',
    'element ports tcp . 8080 = goto p2_tcp_8080',
    'element ports_at 127.0.0.1 . udp . 53 = goto a2_127.0.0.1_udp_53',
    'element self 10.0.0.11 . 10.0.0.11',
    'element self 10.0.1.11 . 10.0.1.11',
    'element vips sw-1001 . 10.0.1.2 = goto n2_10.0.1.2',
    'element vxlan_ports 4789',
    'forward vx-1000 02:42:0a:00:00:0c = 192.168.0.1',
    'forward vx-1000 02:53:0a:00:00:c9 = 192.168.0.1',
    'forward vx-1001 02:42:0a:00:01:0c = 192.168.0.1',
    'neighbour vx-1000 10.0.0.12 = 02:42:0a:00:00:0c',
    'neighbour vx-1000 10.0.0.201 = 02:53:0a:00:00:c9',
    'neighbour vx-1001 10.0.1.12 = 02:42:0a:00:01:0c',
    'port vx-1000 02:42:0a:00:00:0c',
    'port vx-1000 02:53:0a:00:00:c9',
    'port vx-1001 02:42:0a:00:01:0c',
  ]);
});

test('program: if the ingress network has IPv6, published ports lead to both addresses of a task', () => {
  const [ingress, peer] = [ingressRecord(), peerRecord(1)];
  const ipam = [...(ingress.ipam ?? []), { subnet: 'fd00:0::/64', gateway: 'fd00::1' }];
  const task = (id: string, n: number, node_id: string) =>
    endpointRecord(id, 'web', 'ing', `10.0.0.${n}`, { node_id, addresses: [`10.0.0.${n}`, `fd00::0${n}`] });
  const published = { service_id: 'web', protocol: 'tcp', published_port: 8080, target_port: 80 } as const;
  const input = {
    update_networks: [{ ...ingress, ipam, node_address6: 'fd00::7/64' }],
    update_peers: [{ ...peer, ingress_address6: 'fd00::c9' }],
    update_endpoints: [task('t1', 11, 'self'), task('t2', 12, 'node1')],
    update_ports: [{ key: 'tcp/8080', ...published }],
  };
  const ofIpv6 = ([key, value]: [string, string]): string[] =>
    /fd00|6 /.test(`${key} ${value}`) ? [value === '' ? key : `${key} = ${value}`] : [];
  assert.deepEqual([...Program.of(input).entries].flatMap(ofIpv6), [
    'address sw-1000 fd00::7/128',
    'element inside6 fd00::/64',
    'element led6 tcp . 8080',
    'element nets6 fd00::/64',
    'element node_addresses6 sw-1000 = fd00::7',
    'element nodes6 fd00::7',
    'element nodes6 fd00::c9',
    'element port_backends6 tcp . 8080 . 0 = fd00::11',
    'element port_backends6 tcp . 8080 . 1 = fd00::12',
    'element self6 fd00::11 . fd00::11',
    'neighbour vx-1000 fd00::12 = 02:42:0a:00:00:0c',
    'neighbour vx-1000 fd00::c9 = 02:53:0a:00:00:c9',
  ]);
  const older = [endpointRecord('t3', 'web', 'ing', '10.0.0.13')];
  const mixed = Program.of({ ...input, update_endpoints: [...input.update_endpoints, ...older] });
  assert.ok(![...mixed.entries.keys()].some((key) => key.startsWith('element port_backends6')), 'all or none');
});

test('program: the client’s address chooses the backend of a sticky service', () => {
  const [service, ...services] = WEB.update_services ?? [];
  const ports = (WEB.update_ports ?? []).map((port) => ({ ...port, sticky: true }));
  const { entries } = Program.of({
    ...WEB,
    update_services: [{ ...service, sticky: true }, ...services],
    update_ports: ports,
  });
  const chains = [...entries].flatMap(([key, value]) =>
    key.startsWith('chain') ? [key] : value.startsWith('goto') ? [value] : [],
  );
  assert.deepEqual([...new Set(chains)].sort(), [
    'chain A2',
    'chain N2',
    'chain P2',
    'chain from_c9',
    'goto A2',
    'goto N2',
    'goto P2',
    'goto from_c9',
  ]);
});

test('program: services with as many backends count their turns separately', () => {
  const { entries } = Program.of({
    update_networks: [networkRecord('a', 1)],
    update_services: [serviceRecord('web', 'a', '10.0.1.2'), serviceRecord('db', 'a', '10.0.1.3')],
    update_endpoints: ['web', 'web', 'db', 'db'].map((service, i) =>
      endpointRecord(`t${i}`, service, 'a', `10.0.1.${10 + i}`),
    ),
  });
  const rules = toCommandBatches(diffEntries(new Map(), entries)).nft.filter((line) => line.startsWith('add rule'));
  assert.deepEqual(rules, [
    'add rule inet swarm n2_10.0.1.2 meta priority set numgen inc mod 2 goto to_vip',
    'add rule inet swarm n2_10.0.1.3 meta priority set numgen inc mod 2 goto to_vip',
  ]);
});

test('program: a task that stops serving changes only the elements of its service', () => {
  const services = Array.from({ length: 50 }, (_, i) => serviceRecord(`s${i}`, 'a', `10.0.1.${100 + i}`));
  const endpoints = services.map(({ service_id }, i) => endpointRecord(`x${i}`, service_id, 'a', `10.0.1.${20 + i}`));
  const program = Program.of({
    ...WEB,
    update_services: [...(WEB.update_services ?? []), ...services],
    update_endpoints: [...(WEB.update_endpoints ?? []), ...endpoints],
  });
  const before = program.entries;
  const withdrawn = endpointRecord('t2', 'web', 'a', '10.0.1.12', { node_id: 'node1', serving: false });
  const touched = program.apply(changesOf({ update_endpoints: [withdrawn] }), 'increment');
  assert.ok(touched.size < 10, [...touched].join('; '));
  const batches = toCommandBatches(diffEntries(before, program.entries));
  assert.deepEqual(batches, {
    ipAdd: [],
    bridgeAdd: [],
    bridgeRemove: [],
    ipRemove: [],
    nft: [
      'delete element inet swarm backends { 10.0.1.2 . 1 : 10.0.1.12 }',
      'delete element inet swarm vips { "sw-1001" . 10.0.1.2 : goto n2_10.0.1.2 }',
      'add element inet swarm vips { "sw-1001" . 10.0.1.2 : goto n1 }',
      'flush chain inet swarm n2_10.0.1.2',
      'delete chain inet swarm n2_10.0.1.2',
    ],
    refused: new Set(),
  });
});

// ---- random histories

const id = (prefix: string, count: number) => fc.integer({ min: 1, max: count }).map((n) => `${prefix}${n}`);
const NETWORKS = ['ing', 'n1', 'n2'];
const numberOf = (networkId: string): number => NETWORKS.indexOf(networkId);

const networkChange = fc.constantFrom(...NETWORKS).map((networkId): NetworkChangesInput => {
  const more = networkId === 'n2' ? { options: { encrypted: '' } } : {};
  const record = networkId === 'ing' ? ingressRecord() : networkRecord(networkId, numberOf(networkId), more);
  return { update_networks: [record] };
});
const peerChange = fc.integer({ min: 1, max: 3 }).map((n): NetworkChangesInput => {
  return { update_peers: [{ ...peerRecord(n), wireguard_key: n === 3 ? '' : `key${n}` }] };
});
const serviceChange = fc
  .tuple(id('s', 3), fc.constantFrom('n1', 'n2'), fc.boolean())
  .map(([service, networkId, hasVip]): NetworkChangesInput => {
    const virtualIp = hasVip ? `10.0.${numberOf(networkId)}.10${service.slice(1)}` : '';
    return { update_services: [serviceRecord(service, networkId, virtualIp, [`alias-${service}`, 'shared'])] };
  });
const endpointChange = fc
  .tuple(
    fc.integer({ min: 1, max: 8 }),
    id('s', 3),
    fc.constantFrom(...NETWORKS),
    fc.constantFrom('self', 'node1', 'node2', 'node9'),
    fc.boolean(),
  )
  .map(([task, service, networkId, node_id, serving]): NetworkChangesInput => {
    const address = `10.0.${numberOf(networkId)}.1${task}`;
    return { update_endpoints: [endpointRecord(`t${task}`, service, networkId, address, { node_id, serving })] };
  });
const portChange = fc
  .tuple(
    fc.integer({ min: 1, max: 3 }),
    id('s', 3),
    fc.constantFrom('tcp' as const, 'udp' as const),
    fc.constantFrom('', '127.0.0.1'),
  )
  .map(([n, service_id, protocol, host_ip]): NetworkChangesInput => {
    const key = `${protocol}/808${n}${host_ip && `/${host_ip}`}`;
    return { update_ports: [{ key, service_id, protocol, published_port: 8080 + n, target_port: 80, host_ip }] };
  });
const removal = fc.oneof(
  fc.constantFrom(...NETWORKS).map((each): NetworkChangesInput => ({ remove_networks: [each] })),
  fc.integer({ min: 1, max: 3 }).map((n): NetworkChangesInput => ({ remove_peers: [`node${n}`] })),
  fc
    .tuple(id('s', 3), fc.constantFrom('n1', 'n2'))
    .map(([s, n]): NetworkChangesInput => ({ remove_services: [`${s}/${n}`] })),
  fc
    .tuple(id('t', 8), fc.constantFrom(...NETWORKS))
    .map(([t, n]): NetworkChangesInput => ({ remove_endpoints: [`${t}/${n}`] })),
  fc
    .tuple(fc.constantFrom('tcp', 'udp'), id('808', 3))
    .map(([p, n]): NetworkChangesInput => ({ remove_ports: [`${p}/${n}`] })),
);
const history = fc.array(
  fc.oneof(networkChange, peerChange, serviceChange, endpointChange, endpointChange, portChange, removal),
  {
    minLength: 1,
    maxLength: 40,
  },
);

test('program: after any history, the entries and the table equal those of a fresh start', async () => {
  await fc.assert(
    fc.property(history, (changes) => {
      const program = new Program();
      const table = new FakeTable();
      table.load(buildTableScript());
      let have = new Map<string, string>();
      for (const change of changes) {
        const touched = program.apply(changesOf(change), 'increment');
        const want = program.entries;
        const differing = diffEntries(have, want);
        for (const { key } of differing) assert.ok(touched.has(key), `${key} changed unseen`);
        assert.equal(table.load(toCommandBatches(differing).nft.join('\n') || 'table inet swarm'), '');
        have = want;
      }
      const fresh = new Program();
      fresh.apply(program.records.toChanges(), 'full');
      assert.deepEqual(program.entries, fresh.entries);
      const inTable = [...program.entries].filter(([key]) => /^(element|chain) /.test(key));
      assert.deepEqual([...parseNftTable(table.json()).entries].sort(), inTable.sort());
    }),
    { numRuns: 200 },
  );
});

test('program: reads a range of addresses that somebody has added to our table, and removes it', () => {
  const elem = [{ prefix: { addr: '10.8.0.0', len: 16 } }, { range: ['10.9.0.5', '10.9.0.9'] }];
  const { entries } = parseNftTable(JSON.stringify({ nftables: [{ set: { name: 'inside', elem } }] }));
  const wanted = new Map([...entries].filter(([key]) => key.includes('10.8.0.0/16')));
  assert.deepEqual(toCommandBatches(diffEntries(entries, wanted)).nft, [
    'delete element inet swarm inside { 10.9.0.5-10.9.0.9 }',
  ]);
});

test('program: what is read back equals what the managers derive from the same records', async () => {
  await fc.assert(
    fc.property(history, (changes) => {
      const program = new Program();
      for (const change of changes) program.apply(changesOf(change), 'increment');
      const networks = [...program.records.networks.values()];
      const engineNetworks = networks.map(({ id: networkId, name, vni, ipam }) => ({
        id: networkId,
        name,
        driver: 'bridge',
        labels: { [NETWORK_LABEL]: networkId },
        options: { [BRIDGE_OPTION]: getBridgeName(vni) },
        internal: false,
        subnets: ipam.map(({ subnet, gateway }) => ({ subnet, gateway, range: '' })),
      }));
      const devices = networks.flatMap(({ vni, ipam, data_path_port: port }): HostDevice[] => {
        const [bridge, vxlan] = [getBridgeName(vni), getVxlanName(vni)];
        const plain = {
          mac: '',
          mtu: 1450,
          isUp: true,
          addresses: [],
          vxlan: undefined,
          callsIptables: true,
          hairpin: false,
          learning: false,
        };
        return [
          { ...plain, name: bridge, master: '', addresses: ipam.map(({ gateway }) => `${gateway}/24`) },
          {
            ...plain,
            name: vxlan,
            master: bridge,
            vxlan: { vni, port, local: '', link: '', learning: false, proxy: true },
          },
        ];
      });
      const { entries, records } = program;
      const keys = [...records.peers.values()].flatMap(({ wireguard_key }) => wireguard_key || []);
      const tunnel = parseTunnelDump(['own', ...keys].join('\n'));
      assert.deepEqual(
        formatAppliedFacts({ networks: engineNetworks, devices, entries, tunnel }, records),
        computeNetworkFacts(records, SELF),
      );
    }),
    { numRuns: 200 },
  );
});
