import assert from 'node:assert/strict';
import test from 'node:test';
import { buildNameTables } from '../../../model/network/facts.js';
import type { NodeNetwork } from '../../../proto/gen/swarm/v1/NodeNetwork.js';
import { parseReverseName, DnsNameTable } from './names.js';
import { endpoint, network, records, service } from '../../testing/dns.js';

const front = network('front', { '10.0.1.0/24': '10.0.1.1', 'fd00:1::/64': 'fd00:1::1' });
const back = network('back', { '10.0.2.0/24': '10.0.2.1' });
const apart = network('apart', { '10.0.3.0/24': '10.0.3.1' });
const mesh = network('ingress', { '10.0.0.0/24': '10.0.0.1' }, { ingress: true });
const some = records(
  [front, back, apart, mesh],
  [
    endpoint('web.1.x', { in: 'front', addresses: ['10.0.1.5', 'fd00:1:0:0::5'] }),
    endpoint('web.1.x', { in: 'back', addresses: ['10.0.2.5'] }),
    endpoint('web.1.x', { in: 'ingress', addresses: ['10.0.0.5'] }),
    endpoint('db.1.y', { in: 'back', addresses: ['10.0.2.6'], node_id: 'other' }),
    endpoint('spare.1.z', { in: 'back', addresses: ['10.0.2.7'], serving: false, node_id: 'other' }),
    endpoint('spare.1.z', { in: 'front', addresses: ['10.0.1.7'], serving: false, node_id: 'other' }),
    // A user gives this container the name of the database.
    endpoint('db', {
      in: 'back',
      addresses: ['10.0.2.99'],
      task_id: '',
      service_id: '',
      key: 'bad/id-back',
      aliases: ['WEB', 'tasks.web', 'mine'],
    }),
    endpoint('Hand', { in: 'apart', addresses: ['10.0.3.9'], task_id: '', key: 'c0ffee/id-apart', aliases: ['h'] }),
  ],
  [
    service('web', { in: 'front', virtual_ip: '10.0.1.2', aliases: ['WWW'] }),
    service('web', { in: 'back', virtual_ip: '10.0.2.2' }),
    service('db', { in: 'back' }),
    service('spare', { in: 'back' }),
    service('spare', { in: 'front', virtual_ip: '' }),
  ],
);
const table = new DnsNameTable(some, 'self');
const within = (...networks: NodeNetwork[]) => ({ stack: '', networks });

test('names: finds the asker by its address, only on this node; the network of the query is first', () => {
  const cases: [string, string, string | undefined][] = [
    ['10.0.1.5', '10.0.1.1', 'task-web.1.x: front back ingress'],
    ['fd00:1::5', 'fd00:1::1', 'task-web.1.x: front back ingress'],
    ['10.0.2.5', '10.0.2.1', 'task-web.1.x: back front ingress'],
    ['10.0.3.9', '10.0.3.1', 'c0ffee: apart'],
    ['10.0.2.6', '10.0.2.1', undefined], // a container of another node
    ['10.0.1.1', '10.0.1.1', undefined], // the host itself
  ];
  for (const [source, gateway, expected] of cases) {
    const asker = table.findClient(source, gateway);
    const got = asker && `${asker.id}: ${asker.networks.map(({ name }) => name).join(' ')}`;
    assert.equal(got, expected, source);
  }
});

test('names: services, tasks, containers and aliases, also with the name of their network', () => {
  const cases: [string, readonly string[] | undefined][] = [
    ['web', ['10.0.1.2']],
    ['www', ['10.0.1.2']],
    ['tasks.web', ['10.0.1.5', 'fd00:1:0:0::5']],
    ['web.1.x', ['10.0.1.5', 'fd00:1:0:0::5']],
    ['web.back', ['10.0.2.2']],
    ['web.1.x.back', ['10.0.2.5']],
    ['db', ['10.0.2.6']],
    ['mine', ['10.0.2.99']],
    ['tasks.web.back', ['10.0.2.5']],
    ['spare', []], // the name exists, but nothing serves
    ['spare.1.z', ['10.0.1.7']], // the container has its own name anyway
    ['hand', undefined], // in another network
    ['web.apart', undefined],
    ['web.ingress', undefined],
    ['nobody.front', undefined],
    ['.front', undefined],
    ['', undefined],
  ];
  for (const [name, expected] of cases)
    assert.deepEqual(table.findAddresses(within(front, back, mesh), name), expected, name);
  assert.deepEqual(table.findAddresses(within(back, front), 'web'), ['10.0.2.2']);
  assert.deepEqual(table.findAddresses(within(apart), 'h'), ['10.0.3.9']);
});

test('names: lasting names belong to a task from its start, then only to a serving one; a service’s name takes precedence', () => {
  const at = (task: string, address: string, lasting_names: string[], serving = true) =>
    endpoint(task, { in: 'back', addresses: [address], lasting_names, serving });
  const hand = { in: 'back', task_id: '', key: 'tool/id-back', aliases: ['db-3'] };
  const names = buildNameTables(
    records(
      [back],
      [
        at('db.1.old', '10.0.2.11', ['db-1'], false),
        at('db.1.new', '10.0.2.12', ['db-1']),
        at('db.2.young', '10.0.2.13', ['db-2', 'mine'], false),
        at('db.3.a', '10.0.2.14', ['DB-3'], false),
        at('db.4.a', '10.0.2.15', ['db-4']),
        endpoint('tool', { ...hand, addresses: ['10.0.2.99'] }),
      ],
      [service('db-4', { in: 'back', virtual_ip: '10.0.2.4' })],
    ),
  ).get('id-back');
  const expected = {
    'db-1': '10.0.2.12',
    'db-2': '10.0.2.13',
    mine: '10.0.2.13',
    'db-3': '10.0.2.14',
    'db-4': '10.0.2.4',
  };
  for (const [name, address] of Object.entries(expected)) assert.deepEqual(names?.get(name), [address], name);
});

test('names: ended addresses disappear at once, new ones wait for the kernel, and a name never lacks an address in between', () => {
  const at = (task: string, address: string, more: { serving?: boolean } = {}) =>
    endpoint(task, { in: 'back', addresses: [address], ...more });
  const before = records(
    [back],
    [
      at('db.1.a', '10.0.2.11'),
      at('db.2.b', '10.0.2.12'),
      at('one.1.d', '10.0.2.14'),
      at('ill.1.f', '10.0.2.16'),
      at('dead.1.h', '10.0.2.18'),
    ],
    ['db', 'one', 'ill', 'dead'].map((name) => service(name, { in: 'back' })),
  );
  const now = records(
    [back],
    [
      ...[at('db.2.b', '10.0.2.12'), at('db.3.c', '10.0.2.13')],
      ...[at('one.1.d', '10.0.2.14', { serving: false }), at('one.2.e', '10.0.2.15'), at('dead.2.i', '10.0.2.19')],
      ...[at('ill.1.f', '10.0.2.16', { serving: false }), at('young.1.g', '10.0.2.17')],
    ],
    [
      ...['db', 'one', 'ill', 'dead'].map((name) => service(name, { in: 'back' })),
      service('young', { in: 'back', virtual_ip: '10.0.2.2' }),
    ],
  );
  const cases: [string, readonly string[] | undefined][] = [
    ['db', ['10.0.2.12']],
    ['tasks.db', ['10.0.2.12']],
    ['db.1.a', undefined],
    ['db.3.c', []],
    ['one', ['10.0.2.14']],
    ['ill', []],
    ['dead', []],
    ['young', []],
    ['tasks.young', []],
  ];
  const arriving = new Set(['10.0.2.13', '10.0.2.15', '10.0.2.17', '10.0.2.19', '10.0.2.2']);
  const isArriving = (networkId: string, address: string): boolean => networkId === back.id && arriving.has(address);
  const between = new DnsNameTable(now, 'self', { isArriving, before: () => before });
  for (const [name, expected] of cases) assert.deepEqual(between.findAddresses(within(back), name), expected, name);
  arriving.clear();
  assert.deepEqual(between.findAddresses(within(back), 'db'), ['10.0.2.12', '10.0.2.13']);
  assert.deepEqual(between.findAddresses(within(back), 'young'), ['10.0.2.2']);
});

test('names: reverse look-ups; other addresses of these subnets have no names, and the rest is not ours', () => {
  const cases: [string, readonly string[] | undefined][] = [
    ['10.0.1.5', ['web.1.x.front']],
    ['fd00:1::5', ['web.1.x.front']],
    ['10.0.2.6', ['db.1.y.back']],
    ['10.0.1.2', []],
    ['10.0.0.5', []],
    ['10.0.3.9', undefined],
    ['fd00:2::1', undefined],
    ['192.0.2.1', undefined],
  ];
  for (const [address, expected] of cases)
    assert.deepEqual(table.findNamesByAddress([front, back, mesh], address), expected, address);
});

test('names: reads the address in the name of a reverse look-up', () => {
  const digits = '5.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.1.0.0.0.0.0.d.f';
  const cases: [string, string | undefined][] = [
    ['5.1.0.10.in-addr.arpa', '10.0.1.5'],
    ['256.1.0.10.in-addr.arpa', undefined],
    ['1.0.10.in-addr.arpa', undefined],
    [`${digits}.ip6.arpa`, 'fd00:1::5'],
    [`${digits.slice(2)}.ip6.arpa`, undefined],
    ['web', undefined],
  ];
  for (const [name, expected] of cases) assert.equal(parseReverseName(name), expected, name);
});

test('names: a network gets the same names whether they are computed alone or with all networks', () => {
  const all = buildNameTables(some);
  for (const { id } of some.networks.values()) assert.deepEqual(buildNameTables(some, id).get(id), all.get(id));
  assert.equal(all.size, 3);
});
