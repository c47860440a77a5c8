import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { formatRfc3339, SimClock } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import type { NetworkSpecInput } from '../../../proto/gen/swarm/v1/NetworkSpec.js';
import { makeNetwork, makeNode, makeService, makeServiceSpec, makeTask } from '../../../proto/objects.js';
import { NetworkApi } from '../../routes/networks/requests.js';
import { allocateAll } from '../../testing/allocator.js';
import { storeWith } from '../../testing/store.js';
import { ServiceApi } from '../requests/services.js';
import { NetworkRemover } from './network-remover.js';

/** Creates a service with one task in the network "back". */
async function setUp() {
  const clock = new SimClock();
  const random = new SeededRandom(1);
  const status = { state: 'ready', addr: '192.168.7.5' } as const;
  const store = await storeWith(clock, [
    { action: 'create', kind: 'node', object: makeNode({ id: 'n1', status, description: { hostname: 'alpha' } }) },
  ]);
  const networks = new NetworkApi({ store, random, clock });
  const services = new ServiceApi({ store, random, clock });
  const onFatal = (error: unknown): void => {
    throw error;
  };
  const remover = new NetworkRemover({ store, clock, random, log: silentLog, onFatal });
  await networks.create({ spec: makeNetwork({ spec: { name: 'back' } }).spec });
  const spec = makeServiceSpec({
    name: 'web',
    task_template: { container_spec: { image: 'x' }, networks: [{ target: 'back' }] },
  });
  const web = await services.create({ spec });
  const task = makeTask({ id: 't1', service_id: web.id, service_name: 'web', slot: 1, desired_state: 'running' });
  const object = { ...task, node_id: 'n1', spec: web.spec.task_template };
  await store.update(() => [{ action: 'create', kind: 'task', object }]);
  await allocateAll(store);
  const remove = (when_unused: boolean): Promise<void> => networks.remove({ ref: 'back', when_unused });
  const endTask = () =>
    store.update((view) => [{ action: 'remove', kind: 'task', object: must(view.tasks.get('t1'), 't1') }]);
  return { clock, store, networks, services, spec, remover, remove, endTask };
}

test('network remover: a network is deleted with the last task of a service that was removed before it', async () => {
  const { clock, store, services, spec, remover, remove, endTask } = await setUp();
  remover.start();
  await assert.rejects(remove(true), { message: "network 'back' is in use by the following service: web" });
  await services.remove({ ref: 'web' });
  await assert.rejects(remove(false), { message: "network 'back' is in use by the following task: web.1" });
  await remove(true);
  await clock.advance(0);
  assert.equal(store.view.networks.size, 1, 'its task has not stopped');
  await assert.rejects(services.create({ spec }), { code: 'NETWORK_UNKNOWN' }, 'nobody may join it any more');
  await endTask();
  await clock.advance(0);
  assert.equal(store.view.networks.size, 0);
  await remover.stop();
});

test('network remover: the refusal names the node of a task that cannot be stopped because the node is down', async () => {
  const { store, services, remove } = await setUp();
  await services.remove({ ref: 'web' });
  const node = must(store.view.nodes.get('n1'), 'n1');
  const down = { ...node, status: { ...node.status, state: 'down' as const } };
  await store.update(() => [{ action: 'update', kind: 'node', object: down }]);
  await assert.rejects(remove(false), {
    message: "network 'back' is in use by the following task: web.1 on node alpha, which is down",
  });
});

test('network remover: a user who creates a removed network again sees which tasks still use it', async () => {
  const { clock, store, networks, services, remover, remove, endTask } = await setUp();
  remover.start();
  await services.remove({ ref: 'web' });
  await remove(true);
  const create = (spec: NetworkSpecInput) => networks.create({ spec: makeNetwork({ spec }).spec });
  const subnet = must(store.view.networks.byName('back')?.state?.ipam[0], 'its subnet').subnet;
  const sameSubnet = { name: 'other', ipam: { configs: [{ subnet }] } };
  const why = 'network with name back already exists: it was removed, ';
  const going = { code: 'NETWORK_GOING', message: `${why}and disappears when its last tasks have ended (task: web.1)` };
  for (const spec of [{ name: 'back' }, { name: 'Back' }, sameSubnet]) await assert.rejects(create(spec), going);
  const node = must(store.view.nodes.get('n1'), 'n1');
  const status = { ...node.status, state: 'down', down_since: formatRfc3339(clock.now()) } as const;
  await store.update(() => [{ action: 'update', kind: 'node', object: { ...node, status } }]);
  await clock.advance(59_000);
  await assert.rejects(create({ name: 'back' }), { code: 'NETWORK_GOING' }, 'its host may have been restarted');
  await clock.advance(1_000);
  await assert.rejects(create({ name: 'back' }), {
    code: 'NETWORK_HELD',
    message: `${why}but a lost node may still run tasks in it (task: web.1 on node alpha, which is down). Start the node, or remove it with "swarm node rm alpha", and try again`,
  });
  await endTask();
  await clock.advance(0);
  assert.equal((await create({ name: 'back' })).spec.name, 'back');
  await remover.stop();
});

test('network remover: a new leader completes the removals of the last one', async () => {
  const { clock, store, services, remover, remove, endTask } = await setUp();
  await services.remove({ ref: 'web' });
  await remove(true);
  await endTask();
  assert.equal(store.view.networks.size, 1);
  remover.start();
  await clock.advance(0);
  assert.equal(store.view.networks.size, 0);
  await remover.stop();
});

test('network remover: a removed ingress network takes no new service, and a service that has one can change', async () => {
  const { store, services } = await setUp();
  const published = makeServiceSpec({
    name: 'shop',
    task_template: { container_spec: { image: 'x' } },
    endpoint_spec: { ports: [{ target_port: 80, published_port: 8080 }] },
  });
  const ingress = makeNetwork({ id: 'mesh', spec: { name: 'ingress', ingress: true }, pending_delete: true });
  await store.update(() => [{ action: 'create', kind: 'network', object: ingress }]);
  await assert.rejects(services.create({ spec: published }), { code: 'INGRESS_MISSING' });
  // An earlier version accepted it, or it was created in the same moment in which the network was removed.
  const object = makeService({ id: 's1', spec: published });
  await store.update(() => [{ action: 'create', kind: 'service', object }]);
  const { index } = must(store.view.services.get('s1'), 's1').version;
  const spec = makeServiceSpec({ ...published, mode: { replicated: { replicas: 2 } } });
  await services.update({
    ref: 's1',
    version: index,
    spec,
    rollback: false,
    registry_auth_from: 'spec',
    note_reapplied: false,
  });
});

test('network remover: a network is deleted with a service that got into it when it was removed, and has no tasks', async () => {
  for (const ingress of [false, true]) {
    const { clock, store, services, remover } = await setUp();
    const network = makeNetwork({ id: 'going', spec: { name: 'going', ingress }, pending_delete: true });
    const spec = {
      name: 'late',
      task_template: { container_spec: { image: 'x' }, networks: ingress ? [] : [{ target: 'going' }] },
      endpoint_spec: { ports: ingress ? [{ target_port: 80, published_port: 8080 }] : [] },
    };
    await store.update(() => [
      { action: 'create', kind: 'network', object: network },
      { action: 'create', kind: 'service', object: makeService({ id: 's1', spec }) },
    ]);
    remover.start();
    await clock.advance(0);
    assert.ok(store.view.networks.get('going'));
    await services.remove({ ref: 'late' });
    await clock.advance(0);
    assert.equal(store.view.networks.get('going'), undefined);
    await remover.stop();
  }
});
