/** The ingress network grows by extensions: from the request to the addresses, with the running loop. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { must } from '../../../lib/assert.js';
import { SimClock } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { runToCompletion } from '../../../lib/slices.js';
import { computeAddressUsage } from '../../../model/health/networks.js';
import type { NetworkSpecInput } from '../../../proto/gen/swarm/v1/NetworkSpec.js';
import { makeNetwork, makeNode, makeService, makeTask } from '../../../proto/objects.js';
import { NetworkRemover } from '../../services/cleanup/network-remover.js';
import type { StoreChange } from '../../store/types.js';
import { localStore } from '../../testing/store.js';
import { NetworkApi } from '../networks/requests.js';
import { Allocator } from './allocator.js';

const subnet = (text: string): NetworkSpecInput => ({ ipam: { configs: [{ subnet: text }] } });

/** Returns a swarm whose five ingress addresses belong to the node n1, the service, and the tasks t1 to t3. */
async function fullSwarm(t: TestContext, ingress: NetworkSpecInput = {}) {
  const clock = new SimClock();
  const store = localStore(clock);
  const { view } = store;
  const options = { store, clock, random: new SeededRandom(1), log: silentLog, onFatal: assert.ifError };
  for (const loop of [new Allocator(options), new NetworkRemover(options)]) {
    loop.start();
    t.after(() => loop.stop());
  }
  const api = new NetworkApi(options);
  const settled = async (request: Promise<unknown>): Promise<void> => {
    await request;
    await clock.advance(0);
  };
  const write = (change: StoreChange): Promise<void> => settled(store.update(() => [change]));
  const ports = [{ target_port: 80, published_port: 80 }];
  const swarm = {
    view,
    create: (spec: NetworkSpecInput) => settled(api.create({ spec: makeNetwork({ spec }).spec })),
    grow: (name: string, spec: NetworkSpecInput = {}) => swarm.create({ name, extension: true, ...spec }),
    remove: (ref: string) => settled(api.remove({ ref, when_unused: false })),
    node: (id: string) => {
      const stored = view.nodes.get(id);
      return write({
        action: stored ? 'update' : 'create',
        kind: 'node',
        object: makeNode({ ...stored, id }),
      });
    },
    task: (id: string) =>
      write({
        action: 'create',
        kind: 'task',
        object: makeTask({ id, service_id: 'web', ports, desired_state: 'running', status: { state: 'new' } }),
      }),
    end: (id: string) => write({ action: 'remove', kind: 'task', object: must(view.tasks.get(id), id) }),
    /** Returns the attachments of a node or task, each as the network's name and the first address. */
    of: (id: string): string[] =>
      (view.nodes.get(id)?.attachments ?? must(view.tasks.get(id), id).networks).map(({ network_id, addresses }) =>
        [view.networks.get(network_id)?.spec.name, ...addresses.slice(0, 1)].join(' '),
      ),
  };
  await swarm.create({ name: 'ingress', ingress: true, ...subnet('10.0.0.0/29'), ...ingress });
  await swarm.node('n1');
  await write({
    action: 'create',
    kind: 'service',
    object: makeService({ id: 'web', spec: { name: 'web', endpoint_spec: { ports } } }),
  });
  for (const id of ['t1', 't2', 't3']) await swarm.task(id);
  return swarm;
}

test('extension: waiting nodes and tasks get addresses in it, and the others keep theirs', async (t) => {
  const swarm = await fullSwarm(t);
  const uses = () =>
    runToCompletion(computeAddressUsage(swarm.view)).map(({ network, used, total }) => [
      network.spec.name,
      used,
      total,
    ]);
  await swarm.node('n2');
  await swarm.task('t4');
  assert.equal(
    swarm.view.tasks.get('t4')?.status.err,
    'network ingress: 5 of 5 addresses in use. Add addresses with "swarm network grow ingress"',
  );
  assert.deepEqual(uses(), [['ingress', 5, 5]]);
  await swarm.grow('more');
  assert.deepEqual(['n1', 'n2', 't1', 't4'].map(swarm.of), [
    ['ingress 10.0.0.2/29', 'more'],
    ['more 10.255.0.2/16'],
    ['ingress 10.0.0.4/29'],
    ['more 10.255.0.3/16'],
  ]);
  assert.deepEqual(uses(), [['ingress', 7, 65_538]]);
});

test('extension: it has the settings of the ingress network, and a subnet whose marks differ', async (t) => {
  const options = { encrypted: '', 'com.docker.network.driver.mtu': '1300' };
  const driver_config = { options: { ...options, 'com.docker.network.driver.overlay.vxlanid_list': '77' } };
  const swarm = await fullSwarm(t, { ipv6_enabled: true, driver_config, ...subnet('172.255.0.0/29') });
  await assert.rejects(swarm.grow('twin', subnet('11.255.0.0/24')), /only in its first number/);
  await swarm.grow('more', { internal: true });
  const { spec, state } = must(swarm.view.networks.byName('more'), 'the extension');
  assert.deepEqual([spec.ingress, spec.internal, spec.driver_config?.options], [true, false, options]);
  assert.deepEqual([state?.ipam[0]?.subnet, state?.ipam.length], ['10.254.0.0/16', 2]);
  await assert.rejects(swarm.create({ name: 'second', ingress: true }), { code: 'INGRESS_EXISTS' });
});

test('extension: if the pools have no subnet left, it is refused unless it brings its own', async (t) => {
  const swarm = await fullSwarm(t, subnet('172.20.0.0/29'));
  await swarm.create({ name: 'huge', ...subnet('10.0.0.0/8') });
  await assert.rejects(swarm.grow('more'), { code: 'NO_SUBNET_LEFT' });
  await swarm.grow('more', subnet('172.21.0.0/16'));
});

test('extension: once it is removed, it gives out no more addresses, and goes with its last task', async (t) => {
  const swarm = await fullSwarm(t);
  await swarm.grow('wrong');
  await swarm.node('n2');
  await swarm.task('t4');
  await swarm.grow('right', subnet('10.9.0.0/24'));
  await swarm.remove('wrong');
  await swarm.task('t5');
  assert.deepEqual(['t4', 't5'].map(swarm.of), [['wrong 10.255.0.3/16'], ['right 10.9.0.2/24']]);
  await swarm.end('t4');
  assert.equal(swarm.view.networks.byName('wrong'), undefined);
  assert.deepEqual(['n1', 'n2'].map(swarm.of), [['ingress 10.0.0.2/29', 'right'], ['right 10.9.0.3/24']]);
});

test('extension: it needs the ingress network, which stays as long as the extension', async () => {
  const clock = new SimClock();
  const store = localStore(clock);
  const write = (action: 'create' | 'remove', id: string): Promise<void> =>
    store.update((view) => {
      const made = makeNetwork({ id, spec: { name: id, ingress: true, extension: id === 'more' } });
      return [{ action, kind: 'network', object: view.networks.get(id) ?? made }];
    });
  await assert.rejects(write('create', 'more'), { code: 'NOT_FOUND' });
  await write('create', 'ingress');
  await write('create', 'more');
  await assert.rejects(write('remove', 'ingress'), { code: 'IN_USE', message: /extension: more/ });
  await write('remove', 'more');
  await write('remove', 'ingress');
});
