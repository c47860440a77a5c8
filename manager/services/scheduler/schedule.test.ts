import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { SimClock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { runToCompletion } from '../../../lib/slices.js';
import { makeNode, makeService, makeTask } from '../../../proto/objects.js';
import type { Node, Task } from '../../../proto/types.js';
import type { MemoryStore } from '../../store/memory-store.js';
import type { StoreChange } from '../../store/types.js';
import { localStore, storeWith } from '../../testing/store.js';
import { ClusterState } from './cluster-state.js';
import { runSchedulingPass, type SchedulingDecision } from './schedule.js';
import { Scheduler } from './scheduler.js';

const create = (kind: 'node' | 'task', object: Node | Task): StoreChange =>
  ({ action: 'create', kind, object }) as StoreChange;
const service: StoreChange = {
  action: 'create',
  kind: 'service',
  object: makeService({ id: 'web', spec: { name: 'web' } }),
};

function node(id: string, zone: string, cpus: number): Node {
  return makeNode({
    id,
    spec: { labels: { zone } },
    status: { state: 'ready' },
    description: { resources: { nano_cpus: cpus, memory_bytes: 0 } },
  });
}
function task(id: number, options: { cpus: number; max: number; spread: boolean }): Task {
  return makeTask({
    id: `t${id}`,
    service_id: 'web',
    slot: id,
    spec_version: { index: 1 },
    status: { state: 'pending' },
    desired_state: 'running',
    spec: {
      resources: { reservations: { nano_cpus: options.cpus } },
      placement: {
        max_replicas: options.max,
        preferences: options.spread ? [{ spread: { spread_descriptor: 'node.labels.zone' } }] : [],
      },
    },
  });
}

/** Places tasks by checking every node and every earlier placement again for each task. */
function slowly(nodes: readonly Node[], tasks: readonly Task[]): Map<string, string> {
  const placed = new Map<string, string>();
  for (const one of tasks) {
    const on = (id: string): number => [...placed.values()].filter((nodeId) => nodeId === id).length;
    const placement = must(one.spec.placement, 'placement');
    const cpus = one.spec.resources?.reservations?.nano_cpus ?? 0;
    const fitting = nodes.filter(({ id, description }) => {
      const hasCpus = (description?.resources.nano_cpus ?? 0) >= (on(id) + 1) * cpus;
      return hasCpus && (placement.max_replicas === 0 || on(id) < placement.max_replicas);
    });
    const zoneOf = (n: Node): string => (placement.preferences.length > 0 ? (n.spec.labels['zone'] ?? '') : '');
    const inZone = (zone: string): number =>
      nodes.filter((n) => zoneOf(n) === zone).reduce((sum, n) => sum + on(n.id), 0);
    const order = (n: Node): [number, string, number, string] => [inZone(zoneOf(n)), zoneOf(n), on(n.id), n.id];
    const [best] = [...fitting].sort((a, b) => compare(order(a), order(b)));
    if (best) placed.set(one.id, best.id);
  }
  return placed;
}
function compare(a: readonly (number | string)[], b: readonly (number | string)[]): number {
  const at = a.findIndex((value, i) => value !== b[i]);
  return at < 0 ? 0 : must(a[at], 'a') < must(b[at], 'b') ? -1 : 1;
}

test('scheduler: the placement equals that of a check of every node for every task', async () => {
  for (let seed = 1; seed <= 60; seed++) {
    const random = new SeededRandom(seed);
    const nodes = Array.from({ length: random.int(7) }, (_, i) =>
      node(`n${i}`, 'abc'.charAt(random.int(3)), random.int(5)),
    );
    const options = { cpus: random.int(2), max: random.int(3), spread: random.int(2) === 1 };
    const tasks = Array.from({ length: 1 + random.int(12) }, (_, i) => task(i + 1, options));
    const clock = new SimClock();
    const store = await storeWith(clock, [
      ...nodes.map((one) => create('node', one)),
      service,
      ...tasks.map((one) => create('task', one)),
    ]);
    const decisions = runToCompletion(
      runSchedulingPass(runToCompletion(ClusterState.load(store.view, clock)), clock.now()),
    );
    const placed = new Map(decisions.flatMap((d) => (d.node ? [[d.from.id, d.node.id] as const] : [])));
    assert.deepEqual(placed, slowly(nodes, tasks), `seed ${seed}`);
    assert.equal(decisions.length, tasks.length, `every task is placed or told why (seed ${seed})`);
  }
});

test('scheduler: tasks beyond the limit of one pass stay due, and the next passes place them as a single one would', async () => {
  const clock = new SimClock();
  const waiting = Array.from({ length: 9 }, (_, i) => create('task', task(i + 1, { cpus: 1, max: 0, spread: true })));
  const nodes = [node('n1', 'a', 2), node('n2', 'b', 3), node('n3', 'b', 2)].map((one) => create('node', one));
  const store = await storeWith(clock, [...nodes, service, ...waiting]);
  const state = runToCompletion(ClusterState.load(store.view, clock));
  const passes = [];
  while (state.hasWork) passes.push(runToCompletion(runSchedulingPass(state, clock.now(), 2)));
  assert.deepEqual(
    passes.map((decisions) => decisions.length),
    [2, 2, 2, 3],
    'the last one tells those that are left why',
  );
  const inOnePass = runToCompletion(
    runSchedulingPass(runToCompletion(ClusterState.load(store.view, clock)), clock.now()),
  );
  const nodesOf = (decisions: SchedulingDecision[]) => decisions.map((d) => [d.from.id, d.node?.id, d.to.status.err]);
  assert.deepEqual(nodesOf(passes.flat()), nodesOf(inOnePass));
});

test('scheduler: a second pass over the same state decides nothing', async () => {
  const clock = new SimClock();
  const waiting = [1, 2, 3].map((id) => create('task', task(id, { cpus: 2, max: 0, spread: false })));
  const store = await storeWith(clock, [create('node', node('n1', 'a', 2)), service, ...waiting]);
  const state = runToCompletion(ClusterState.load(store.view, clock));
  assert.equal(runToCompletion(runSchedulingPass(state, clock.now())).length, 3);
  state.nodesChanged = true;
  assert.deepEqual(runToCompletion(runSchedulingPass(state, clock.now())), []);
});

function started(store: MemoryStore, clock: SimClock, startDelay = 0): Scheduler {
  const scheduler = new Scheduler({
    store,
    clock,
    random: new SeededRandom(1),
    log: silentLog,
    onFatal: (error) => assert.ifError(error),
    startDelay: () => startDelay,
  });
  scheduler.start();
  return scheduler;
}

test('scheduler: it places nothing during the delay after its start, which a stop ends', async () => {
  const clock = new SimClock();
  const store = await storeWith(clock, [create('node', node('n1', 'a', 0)), service]);
  const placed = () => [...store.view.tasks.values()].map(({ node_id }) => node_id);
  await started(store, clock, 100).stop();
  const scheduler = started(store, clock, 100);
  await store.update(() => [create('task', task(1, { cpus: 0, max: 0, spread: false }))]);
  await clock.advance(99);
  assert.deepEqual(placed(), ['']);
  await clock.advance(1);
  assert.deepEqual(placed(), ['n1']);
  await scheduler.stop();
});

test('scheduler: a large service is committed in batches', async () => {
  const clock = new SimClock();
  const store = await storeWith(clock, [create('node', node('n1', 'a', 0)), service]);
  const tasks = Array.from({ length: 450 }, (_, i) => create('task', task(i + 1, { cpus: 0, max: 0, spread: false })));
  for (let at = 0; at < 450; at += 150) await store.update(() => tasks.slice(at, at + 150));
  const sizes: number[] = [];
  store.watch((commit) => sizes.push(commit.events.length));
  const scheduler = started(store, clock);
  await clock.advance(0);
  assert.deepEqual(sizes, [200, 200, 50]);
  await scheduler.stop();
});

test('scheduler: a store that fails for a while gets the writes again, and nothing is counted twice', async () => {
  const clock = new SimClock();
  const store = localStore(clock);
  const pair = [1, 2].map((id) => create('task', task(id, { cpus: 1, max: 0, spread: false })));
  await store.update(() => [create('node', node('n1', 'a', 2)), service, ...pair]);
  const update = store.update.bind(store);
  let failures = 3;
  store.update = (decide) =>
    failures-- > 0 ? Promise.reject(swarmError('RAFT_NOT_LEADER', { hint: '' })) : update(decide);
  const scheduler = started(store, clock);
  await clock.advance(0);
  assert.equal(store.view.tasks.get('t1')?.status.state, 'pending');
  await clock.advance(10_000);
  assert.deepEqual(
    [...store.view.tasks.values()].map((one) => one.node_id),
    ['n1', 'n1'],
  );
  await scheduler.stop();
});

test('scheduler: a node that is drained before the decision is committed does not get the task', async () => {
  const clock = new SimClock();
  const store = await storeWith(clock, [
    create('node', node('n1', 'a', 1)),
    create('node', node('n2', 'a', 1)),
    service,
  ]);
  const scheduler = started(store, clock);
  const update = store.update.bind(store);
  let isFirst = true;
  store.update = async (decide) => {
    if (isFirst) {
      isFirst = false;
      const n1 = must(store.view.nodes.get('n1'), 'n1');
      const drained = { ...n1, spec: { ...n1.spec, availability: 'drain' as const } };
      await update(() => [{ action: 'update', kind: 'node', object: drained }]);
    }
    return update(decide);
  };
  await update(() => [create('task', task(1, { cpus: 1, max: 0, spread: false }))]);
  await clock.advance(0);
  assert.equal(store.view.tasks.get('t1')?.node_id, 'n2');
  await scheduler.stop();
});

test('scheduler: a replica goes to its own copy of a volume, however full that node is, unless a filter refuses it', async () => {
  const mounts = [{ type: 'volume' as const, source: 'data', target: '/data' }];
  const [full, empty] = [node('n1', 'a', 9), node('n2', 'a', 9)];
  const web = makeService({
    id: 'web',
    spec: { name: 'web', mode: { replicated: { replicas: 4 } }, task_template: { container_spec: { mounts } } },
  });
  const others = [1, 2, 3].map((id) => ({
    ...task(id, { cpus: 1, max: 0, spread: false }),
    node_id: 'n1',
    status: makeTask({ status: { state: 'running' } }).status,
  }));
  const placed = async (cpus: number, data_node_id: string, home = full): Promise<string | undefined> => {
    const one = task(4, { cpus, max: 0, spread: false });
    const spec = makeTask({ spec: { ...one.spec, container_spec: { mounts } } }).spec;
    const all = [...others, { ...one, spec, data_node_id }].map((each) => create('task', each));
    const store = await storeWith(new SimClock(), [
      create('node', home),
      create('node', empty),
      { action: 'create', kind: 'service', object: web },
      ...all,
    ]);
    return runToCompletion(runSchedulingPass(runToCompletion(ClusterState.load(store.view, new SimClock())), 0))[0]?.to
      .node_id;
  };
  assert.equal(await placed(1, ''), 'n2');
  assert.equal(await placed(1, 'n1'), 'n1');
  assert.equal(await placed(7, 'n1'), 'n2', 'there is no room for it');
  assert.equal(await placed(1, 'n1', { ...full, spec: { ...full.spec, availability: 'drain' } }), 'n2');
  assert.equal(await placed(1, 'gone'), 'n2');
});

test('scheduler: a node that reaches no other gets tasks in overlay networks only when the others are full', async () => {
  const paths = { broken: [{ node_id: 'n2', mtu: 1450 }], reaches_nobody: true };
  const isolated = makeNode({ ...node('n1', 'a', 0), description: { resources: { nano_cpus: 9 }, paths } });
  const placesIn = async (networks: { target: string }[]): Promise<(string | undefined)[]> => {
    const clock = new SimClock();
    const tasks = [1, 2, 3, 4].map((id) => task(id, { cpus: 1, max: 0, spread: true }));
    const store = await storeWith(clock, [
      ...[isolated, node('n2', 'b', 3)].map((one) => create('node', one)),
      service,
      ...tasks.map((one) => create('task', makeTask({ ...one, spec: { ...one.spec, networks } }))),
    ]);
    return runToCompletion(runSchedulingPass(runToCompletion(ClusterState.load(store.view, clock)), clock.now())).map(
      (one) => one.node?.id,
    );
  };
  assert.deepEqual(await placesIn([{ target: 'overlay' }]), ['n2', 'n2', 'n2', 'n1']);
  assert.deepEqual(await placesIn([]), ['n1', 'n2', 'n1', 'n2']);
});
