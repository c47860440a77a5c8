/**
 * How long the allocator holds the thread in a large cluster, on a store in memory. A turn includes the store's own
 * work for the commit. Its length is the lesser of processor time and real time: the first includes other threads, and the second other programs.
 */
import { nextTurn, SystemClock } from '../lib/clock.js';
import { silentLog } from '../lib/log.js';
import { SeededRandom } from '../lib/random.js';
import { FEATURE_LEVEL } from '../lib/version.js';
import { Allocator } from '../manager/routes/allocator/allocator.js';
import { needsAddresses } from '../manager/routes/allocator/tasks.js';
import { NetworkApi } from '../manager/routes/networks/requests.js';
import { MemoryStore } from '../manager/store/memory-store.js';
import type { StoreChange } from '../manager/store/types.js';
import type { NetworkSpecInput } from '../proto/gen/swarm/v1/NetworkSpec.js';
import { makeCluster, makeNetwork, makeNode, makeService, makeTask } from '../proto/objects.js';

const [NODES, NETWORKS, SERVICES, REPLICAS] = [5_000, 1_000, 5_000, 10];
/** The allocator is at rest after this many turns without work. */
const QUIET_TURNS = 20;
const IDLE_MS = 0.5;

const clock = new SystemClock();
const store = new MemoryStore({ clock });
let index = 0;
store.attach({ propose: (data) => nextTurn().then(() => store.apply(++index, data)) });
const onFatal = (error: unknown): never => {
  throw error;
};
const allocator = new Allocator({ store, clock, random: new SeededRandom(1), log: silentLog, onFatal });

const api = new NetworkApi({ store, clock, random: new SeededRandom(2) });
const create = (spec: NetworkSpecInput): Promise<unknown> => api.create({ spec: makeNetwork({ spec }).spec });

const times = <T>(count: number, make: (i: number) => T): T[] => Array.from({ length: count }, (_, i) => make(i));
async function write(changes: readonly StoreChange[]): Promise<void> {
  for (let at = 0; at < changes.length; at += 100) await store.update(() => changes.slice(at, at + 100));
}
const network = (id: string, spec: NetworkSpecInput = {}): StoreChange => ({
  action: 'create',
  kind: 'network',
  object: makeNetwork({ id, spec: { name: id, ...spec } }),
});
const node = (i: number): StoreChange => ({
  action: 'create',
  kind: 'node',
  object: makeNode({
    id: `node${i}`,
    description: { feature_level: FEATURE_LEVEL },
    status: { state: 'ready', addr: `10.128.${i >> 8}.${i & 255}` },
  }),
});
function service(id: string, target: string, replicas: number, publishes: boolean): StoreChange[] {
  const ports = publishes ? [{ target_port: 80 }] : [];
  const object = makeService({
    id,
    spec: { name: id, task_template: { networks: [{ target }] }, endpoint_spec: { ports } },
  });
  const tasks = times(replicas, (i): StoreChange => {
    const task = makeTask({
      id: `${id}.${i}`,
      service_id: id,
      slot: i + 1,
      ports,
      desired_state: 'running',
      status: { state: 'new' },
    });
    return { action: 'create', kind: 'task', object: { ...task, spec: object.spec.task_template } };
  });
  return [{ action: 'create', kind: 'service', object }, ...tasks];
}

function processorMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}
async function measure(what: string, change: () => unknown): Promise<void> {
  let [all, longest] = [0, 0];
  let last = { processor: processorMs(), wall: clock.monotonic() };
  const changed = change();
  for (let quiet = 0, seen = index; quiet < QUIET_TURNS; seen = index) {
    await nextTurn();
    const now = { processor: processorMs(), wall: clock.monotonic() };
    const turn = Math.min(now.processor - last.processor, now.wall - last.wall);
    last = now;
    all += turn;
    longest = Math.max(longest, turn);
    quiet = turn < IDLE_MS && seen === index ? quiet + 1 : 0;
  }
  await changed;
  const waiting = [...store.view.tasks.values()].filter(needsAddresses).length;
  console.log(`| ${what} | ${all.toFixed(0)} | ${longest.toFixed(0)} | ${waiting} |`);
}

await write([
  { action: 'create', kind: 'cluster', object: makeCluster({ id: 'cluster', ingress_made: true }) },
  network('ingress', { ingress: true }),
  ...times(NETWORKS, (i) => network(`net${i}`, { attachable: i % 10 === 0 })),
  ...times(NODES, node),
  ...times(SERVICES, (i) => service(`service${i}`, `net${i % NETWORKS}`, REPLICAS, i % 5 === 0)).flat(),
]);
console.log(`${NODES} nodes, ${NETWORKS} networks, ${SERVICES * REPLICAS} tasks; ms\n`);
console.log('| | in all | longest turn | tasks that wait |\n| --- | --- | --- | --- |');
await measure('give everything its addresses', () => allocator.start());
await allocator.stop();
await measure('start on a new leader', () => allocator.start());
await measure('create a network with --subnet', () =>
  create({ name: 'small', ipam: { configs: [{ subnet: '10.99.0.0/24' }] } }),
);
await measure('create an attachable network', () => create({ name: 'tools', attachable: true }));
await measure('grow the ingress network', () => create({ name: 'more', extension: true }));
await measure('a node joins', () => write([node(NODES)]));
const crowd = service('crowd', store.view.networks.byName('small')?.id ?? '', 10_000, false);
await measure('10,000 tasks in a /24', () => write(crowd));
const ended = store.view.tasks.get('crowd.0');
await measure('one of them is removed', () => write(ended ? [{ action: 'remove', kind: 'task', object: ended }] : []));
await allocator.stop();
