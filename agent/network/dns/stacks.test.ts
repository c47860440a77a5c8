/** From stack files to the answers of a node's name server, for stacks that share a network. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { SimClock } from '../../../lib/clock.js';
import { SeededRandom } from '../../../lib/random.js';
import { computeNodeRecords } from '../../../manager/cluster/sessions/networks/node-networks.js';
import { NetworkProjection } from '../../../manager/cluster/sessions/networks/projection.js';
import type { StoreChange } from '../../../manager/store/types.js';
import { localStore } from '../../../manager/testing/store.js';
import { STACK_LABEL } from '../../../model/labels.js';
import type { NetworkRecords } from '../../../model/network/facts.js';
import { makeNetwork, makeNode, makeService, makeServiceSpec, makeTask } from '../../../proto/objects.js';
import type { Service, ServiceSpec, Task } from '../../../proto/types.js';
import { convertSharing } from '../../../stackfiles/testing/shared-network.js';
import { question, told } from '../../testing/dns.js';
import { resolveQuery } from './answer.js';
import { parseQuery } from './message.js';
import { DnsNameTable } from './names.js';

/** Runs the services on one node. `edit` changes their tasks. */
async function runServices(specs: ServiceSpec[], edit = (task: Task): Task => task) {
  const networks = [...new Set(specs.flatMap((spec) => spec.task_template.networks.map(({ target }) => target)))];
  /** What each address belongs to: "shop_api" for a virtual one, "shop_api.1" for that of a task. */
  const owners = new Map<string, string>();
  const allocate = (network: string, owner: string): string => {
    const address = `10.0.${networks.indexOf(network)}.${owners.size + 2}`;
    owners.set(address, owner);
    return `${address}/24`;
  };
  const services = specs.map((spec): Service => {
    const attached = spec.endpoint_spec?.mode === 'dnsrr' ? [] : spec.task_template.networks;
    const virtual_ips = attached.map(({ target }) => ({ network_id: target, addr: allocate(target, spec.name) }));
    return makeService({ id: spec.name, spec, endpoint: { virtual_ips } });
  });
  const tasks = specs.flatMap(({ name, labels, mode, task_template: spec }) =>
    Array.from({ length: mode.replicated?.replicas ?? 1 }, (_, index) => {
      const id = `${name}.${index + 1}`;
      return makeTask({
        ...{ id: `${name}-${index}`, service_id: name, service_name: name, service_labels: labels, slot: index + 1 },
        ...{ spec, node_id: 'n1', desired_state: 'running', status: { state: 'running' } },
        networks: spec.networks.map(({ target }) => ({ network_id: target, addresses: [allocate(target, id)] })),
      });
    }),
  );
  const description = { hostname: 'h1', platform: { os: 'linux' } };
  const objects = {
    network: networks.map((name, index) => {
      const ipam = [{ subnet: `10.0.${index}.0/24`, gateway: `10.0.${index}.1` }];
      return makeNetwork({ id: name, spec: { name }, state: { vni: 4097 + index, ipam } });
    }),
    node: [makeNode({ id: 'n1', description, status: { state: 'ready', addr: '192.0.2.1' } })],
    service: services,
    task: tasks.map(edit),
  };
  const store = localStore(new SimClock());
  for (const [kind, list] of Object.entries(objects))
    await store.update(() => list.map((object) => ({ action: 'create', kind, object }) as StoreChange));
  const records = computeNodeRecords(new NetworkProjection(store.view), 'n1');

  /** Returns the owners of the addresses in the answer. It must be the same at each gateway of the task. */
  const ask = (task: string, name: string, table = new DnsNameTable(records, 'n1')): string => {
    const query = parseQuery(question(name));
    assert.ok(query && !('reply' in query));
    const answers = [...owners.keys()]
      .filter((address) => owners.get(address) === task)
      .map((source) => {
        const asked = { source, gateway: source.replace(/\d+$/, '1'), overTcp: false };
        const decision = resolveQuery(query, { table, asked, random: new SeededRandom(1) });
        if (!('reply' in decision)) return 'forwarded';
        const [code = '', ...addresses] = told(decision.reply).split(' ');
        const found = addresses.map((address) => owners.get(address)).sort();
        return found.join(' ') || code;
      });
    return [...new Set(answers)].join(' or ');
  };
  return { ask, records, owners };
}

const BOTH = 'networks: [default, proxy]';
const SHARED = { web: BOTH, api: BOTH };

test('stacks: if two have a name in a shared network, each reaches only its own service', async () => {
  const api = 'networks: { default: {}, proxy: { aliases: [Rest] } }';
  const { ask } = await runServices(['shop', 'trial'].flatMap((stack) => convertSharing(stack, { web: BOTH, api })));
  for (const [own, other] of [
    ['shop', 'trial'],
    ['trial', 'shop'],
  ]) {
    for (const name of ['api', 'API', 'rest', 'api.proxy', 'rest.proxy'])
      assert.equal(ask(`${own}_web.1`, name), `${own}_api`, name);
    for (const name of ['tasks.api', 'tasks.rest', 'tasks.api.proxy', '1.tasks.api', '1.tasks.rest.proxy'])
      assert.equal(ask(`${own}_web.1`, name), `${own}_api.1`, name);
    assert.equal(ask(`${own}_web.1`, `${other}_api`), `${other}_api`);
    for (const name of [`tasks.${other}_api`, `1.tasks.${other}_api`])
      assert.equal(ask(`${own}_web.1`, name), `${other}_api.1`, name);
  }
});

test("stacks: a preview in a shared network does not take the name of production's private service", async () => {
  // "proxy" sorts between these two.
  for (const stack of ['blog', 'shop']) {
    const preview = convertSharing('pr-3', { ...SHARED, mail: BOTH });
    const { ask } = await runServices([...convertSharing(stack, { web: BOTH, api: '' }), ...preview]);
    assert.equal(ask(`${stack}_web.1`, 'api'), `${stack}_api`);
    assert.equal(ask(`${stack}_web.1`, 'tasks.api'), `${stack}_api.1`);
    assert.equal(ask(`${stack}_web.1`, 'api.proxy'), 'pr-3_api', 'it has asked for that network');
    assert.equal(ask(`${stack}_web.1`, 'mail'), 'pr-3_mail', 'only one stack has this name');
    assert.equal(ask(`${stack}_web.1`, 'example.com'), 'forwarded');
  }
});

test('stacks: the names of a service without tasks lead to no other stack, and not outside', async () => {
  const preview = convertSharing('pr-3', { api: `${BOTH}, hostname: "es0{{.Task.Slot}}"`, es07: BOTH });
  for (const [mode, expected] of Object.entries({ vip: 'shop_api', dnsrr: 'NXDOMAIN' })) {
    for (const networks of [BOTH, 'networks: [default]']) {
      const api = `${networks}, hostname: "ES0{{ .Task.Slot }}", deploy: { replicas: 0, endpoint_mode: ${mode} }`;
      const { ask } = await runServices([...convertSharing('shop', { web: BOTH, api }), ...preview]);
      assert.equal(ask('shop_web.1', 'api'), expected);
      for (const name of ['tasks.api', '1.tasks.api', '2.tasks.api', 'es01'])
        assert.equal(ask('shop_web.1', name), 'NXDOMAIN', name);
      assert.equal(ask('shop_web.1', 'es07'), 'pr-3_es07', 'a service that only looks like one of its tasks');
      for (const name of ['es08', 'www.tasks.api']) assert.equal(ask('shop_web.1', name), 'forwarded', name);
    }
  }
});

test('stacks: the name of a global task does not lead to another stack on that node', async () => {
  const { ask } = await runServices(
    [
      ...convertSharing('shop', { web: BOTH, agent: 'deploy: { replicas: 0 }' }),
      ...convertSharing('pr-3', { web: BOTH, agent: BOTH }),
    ],
    (task) => (task.service_name === 'pr-3_agent' ? { ...task, slot: 0 } : task),
  );
  assert.equal(ask('pr-3_web.1', 'h1.tasks.agent'), 'pr-3_agent.1');
  assert.equal(ask('shop_web.1', 'h1.tasks.agent'), 'NXDOMAIN');
});

test("stacks: no alias takes a stack's own full name, and no service without a stack takes its short one", async () => {
  const { ask } = await runServices([
    ...convertSharing('shop', { web: BOTH, api: '' }),
    ...convertSharing('pr-3', { thief: 'networks: { proxy: { aliases: [shop_api, api.shop_default] } }' }),
    makeServiceSpec({ name: 'api', task_template: { networks: [{ target: 'proxy' }] } }),
  ]);
  for (const name of ['api', 'shop_api', 'api.shop_default']) assert.equal(ask('shop_web.1', name), 'shop_api', name);
  assert.equal(ask('pr-3_thief.1', 'api'), 'api');
});

test("stacks: only a task's own networks count, and only the label of its service", async () => {
  const container_spec = { labels: { [STACK_LABEL]: 'shop' } };
  const { ask } = await runServices([
    ...convertSharing('shop', { web: BOTH, api: BOTH, edge: 'networks: [proxy]', db: '' }),
    ...convertSharing('data', { db: BOTH, api: BOTH }),
    makeServiceSpec({
      name: 'tool',
      task_template: { container_spec, networks: [{ target: 'proxy', aliases: ['web'] }] },
    }),
  ]);
  assert.equal(ask('shop_edge.1', 'db'), 'data_db');
  assert.equal(ask('shop_edge.1', 'web'), 'shop_web');
  assert.equal(ask('tool.1', 'api'), 'data_api shop_api');
});

test('stacks: a starting task reaches itself, although another stack serves its name', async () => {
  const { ask } = await runServices(
    [...convertSharing('shop', { api: '', db: BOTH }), ...convertSharing('pr-3', { api: BOTH, db: BOTH })],
    (task) => (task.service_name === 'shop_db' ? { ...task, status: { ...task.status, state: 'starting' } } : task),
  );
  assert.equal(ask('shop_db.1', 'db'), 'shop_db.1');
  assert.equal(ask('shop_api.1', 'db'), 'shop_db');
});

test('stacks: a task of "swarm run" belongs to its stack, and a task follows a new label of its service', async () => {
  const run = { service_id: 'shop_web', renewed_at: '', exclusive: false, end_reason: '' };
  const { ask } = await runServices(
    ['shop', 'pr-3'].flatMap((stack) => convertSharing(stack, SHARED)),
    (task) =>
      task.service_name === 'shop_web' ? { ...task, service_id: task.id, run } : { ...task, service_labels: {} },
  );
  assert.equal(ask('shop_web.1', 'api'), 'shop_api');
  assert.equal(ask('pr-3_web.1', 'tasks.api'), 'pr-3_api.1');
});

const editRecords = (records: NetworkRecords, edit: <T extends { key: string }>(record: T) => T[]): NetworkRecords => ({
  ...records,
  endpoints: new Map([...records.endpoints.values()].flatMap(edit).map((each) => [each.key, each])),
  services: new Map([...records.services.values()].flatMap(edit).map((each) => [each.key, each])),
});

test('stacks: the tasks of a removed stack reach no other stack by its short names', async () => {
  const { ask, records } = await runServices(['shop', 'pr-3'].flatMap((stack) => convertSharing(stack, SHARED)));
  const services = new Map([...records.services].filter(([, { stack }]) => stack !== 'pr-3'));
  const table = new DnsNameTable({ ...records, services }, 'n1');
  for (const name of ['api', 'api.proxy', 'tasks.api'])
    assert.doesNotMatch(ask('pr-3_web.1', name, table), /shop|forw/);
  assert.equal(ask('pr-3_web.1', 'shop_api', table), 'shop_api');
  assert.equal(ask('shop_web.1', 'api', table), 'shop_api');
});

test('stacks: while the kernel lacks a new service, its name does not keep the address of another stack', async () => {
  const { ask, records, owners } = await runServices(
    ['shop', 'pr-3'].flatMap((stack) => convertSharing(stack, SHARED)),
  );
  const table = new DnsNameTable(records, 'n1', {
    isArriving: (_network, address) => must(owners.get(address), address).startsWith('shop_api'),
    before: () => editRecords(records, (record) => (record.key.startsWith('shop_api') ? [] : [record])),
  });
  for (const name of ['api', 'tasks.api']) assert.equal(ask('shop_web.1', name, table), 'NXDOMAIN', name);
});
