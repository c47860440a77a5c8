import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../../lib/assert.js';
import { SimClock } from '../../../../lib/clock.js';
import { buildNameTables, listVirtualIpBackends } from '../../../../model/network/facts.js';
import type { TaskInput } from '../../../../proto/gen/swarm/v1/Task.js';
import { makeCluster, makeService, makeTask } from '../../../../proto/objects.js';
import { newNode, web } from '../../../testing/dispatcher.js';
import { network } from '../../../testing/networks.js';
import { storeWith } from '../../../testing/store.js';
import { computeNodeRecords } from './node-networks.js';
import { NetworkProjection } from './projection.js';

const [INGRESS, BACK] = [network('5', 5, true), network('7', 7)];
const STARTING = { status: { state: 'starting' } } as const;
const create = (task: TaskInput) => ({ action: 'create', kind: 'task', object: makeTask(task) }) as const;

/** Returns the slots to which the service's address and its hostname lead, on another node than theirs. */
async function lead(tasks: readonly TaskInput[], hostname = 'm1') {
  const spec = { container_spec: { hostname }, networks: [{ target: '7' }] };
  const endpoint = { virtual_ips: [{ network_id: '7', addr: '10.0.7.100/24' }] };
  const service = makeService({ id: 'db', spec: { name: 'db', task_template: spec }, endpoint });
  const attach = (host: number) => ['7', '5'].map((id) => ({ network_id: id, addresses: [`10.0.${id}.${host}/24`] }));
  const common = { desired_state: 'running', status: { state: 'running' } } as const;
  const own = { ...common, service_id: 'db', service_name: 'db', node_id: 'n1', spec };
  const store = await storeWith(new SimClock(), [
    { action: 'create', kind: 'cluster', object: makeCluster({ id: 'c' }) },
    ...[INGRESS, BACK, newNode('n1'), newNode('n2')],
    { action: 'create', kind: 'service', object: service },
    web,
    create({ ...common, id: 'client', service_id: 'web', node_id: 'n2', networks: attach(99) }),
    ...tasks.map((task, at) => create({ ...own, id: `t${at}`, slot: at + 1, networks: attach(at + 1), ...task })),
  ]);
  const records = computeNodeRecords(new NetworkProjection(store.view), 'n2');
  const inMesh = [...records.endpoints.values()].filter(({ network_id }) => network_id === '5');
  assert.deepEqual(new Set(inMesh.map(({ starting }) => starting)), new Set([false]));
  const toSlots = (addresses: readonly string[] = []): string => addresses.map((each) => each.at(-1)).join();
  const { backends } = must(listVirtualIpBackends(records)[0], 'its address');
  return [toSlots(backends), toSlots(buildNameTables(records).get('7')?.get(hostname))];
}

test('names lead to starting tasks only while none serves', async () => {
  assert.deepEqual(await lead([STARTING, STARTING]), ['1,2', '1,2']);
  assert.deepEqual(await lead([STARTING, {}]), ['2', '2']);
  assert.deepEqual(await lead([{}], 'mail.example.com'), ['1', '']);
});

test('names lead to no task that has failed its check, or must stop', async () => {
  const unfit: TaskInput[] = [
    { status: { state: 'running', not_ready: true } },
    { status: { state: 'starting', withdrawn: true } },
    { ...STARTING, desired_state: 'shutdown' },
  ];
  assert.deepEqual(await lead(unfit), ['', '']);
  assert.deepEqual(await lead([...unfit, STARTING]), ['4', '4']);
});
