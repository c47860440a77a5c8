import { occupiesNode } from '../../../model/task/state.js';
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { SimClock } from '../../../lib/clock.js';
import { runToCompletion } from '../../../lib/slices.js';
import { makeNode, makeService, makeTask } from '../../../proto/objects.js';
import type { GenericResource, Node, Task } from '../../../proto/types.js';
import { countReservedByKind, groupResourcesByKind } from '../../rules/placement/generic-resources.js';
import type { MemoryStore } from '../../store/memory-store.js';
import type { StoreChange } from '../../store/types.js';
import { storeWith } from '../../testing/store.js';
import { ClusterState } from './cluster-state.js';
import { runSchedulingPass } from './schedule.js';

const NODES = ['n1', 'n2', 'n3'];
/** Services, and how many of their tasks a node may have. 0: any number. */
const MOST: Readonly<Record<string, number>> = { web: 2, db: 0 };
const SERVICES = Object.keys(MOST);

const resource = (named: string[], count: number): GenericResource[] => [
  ...named.map((value) => ({ named_resource_spec: { kind: 'gpu', value } })),
  { discrete_resource_spec: { kind: 'ssd', value: count } },
];

const nodes = fc.tuple(
  ...NODES.map((id) =>
    fc
      .record({
        nano_cpus: fc.integer({ min: 0, max: 5 }),
        gpus: fc.subarray(['a', 'b', 'c']),
        ssd: fc.integer({ min: 0, max: 3 }),
        zone: fc.constantFrom('x', 'y'),
        availability: fc.constantFrom('active' as const, 'active' as const, 'drain' as const),
      })
      .map(({ nano_cpus, gpus, ssd, zone, availability }) =>
        makeNode({
          id,
          spec: { availability, labels: { zone } },
          status: { state: 'ready' },
          description: { resources: { nano_cpus, generic_resources: resource(gpus, ssd) } },
        }),
      ),
  ),
);

const task = fc
  .record({
    service_id: fc.constantFrom(...SERVICES),
    version: fc.integer({ min: 0, max: 2 }),
    nano_cpus: fc.integer({ min: 0, max: 2 }),
    gpu: fc.integer({ min: 0, max: 2 }),
    ssd: fc.integer({ min: 0, max: 2 }),
    named: fc.constantFrom([], [], ['a'], ['a', 'c']),
    port: fc.constantFrom(0, 0, 80, 81),
    spread: fc.boolean(),
    node_id: fc.constantFrom('', '', '', ...NODES),
  })
  .map((it) => ({
    service_id: it.service_id,
    node_id: it.node_id,
    spec_version: { index: it.version },
    desired_state: 'running' as const,
    status: { state: 'pending' as const },
    ports: it.port > 0 ? [{ published_port: it.port, publish_mode: 'host' as const }] : [],
    spec: {
      resources: {
        reservations: {
          nano_cpus: it.nano_cpus,
          generic_resources: [
            { discrete_resource_spec: { kind: 'gpu', value: it.gpu } },
            { discrete_resource_spec: { kind: 'ssd', value: it.ssd } },
            ...it.named.map((value) => ({ named_resource_spec: { kind: 'gpu', value } })),
          ],
        },
      },
      placement: {
        max_replicas: MOST[it.service_id] ?? 0,
        preferences: it.spread ? [{ spread: { spread_descriptor: 'node.labels.zone' } }] : [],
      },
    },
  }));

/** Tasks of the same version must be alike, so all get the demands of the first one. */
const tasks = fc.array(task, { maxLength: 20 }).map((inputs) => {
  const first = new Map<string, (typeof inputs)[number]>();
  return inputs.map((input, at) => {
    const version = `${input.service_id}@${input.spec_version.index}`;
    const like = input.spec_version.index === 0 ? input : (first.get(version) ?? input);
    first.set(version, like);
    return makeTask({ ...like, id: `t${String(at).padStart(2, '0')}`, node_id: input.node_id, slot: at + 1 });
  });
});

async function stored(clock: SimClock, all: readonly Node[], waiting: readonly Task[]): Promise<MemoryStore> {
  return storeWith(clock, [
    ...SERVICES.map((id): StoreChange => {
      return { action: 'create', kind: 'service', object: makeService({ id, spec: { name: id } }) };
    }),
    ...all.map((object): StoreChange => ({ action: 'create', kind: 'node', object })),
    ...waiting.map((object): StoreChange => ({ action: 'create', kind: 'task', object })),
  ]);
}

/** Writes the decisions, and returns the stored tasks. */
async function place(store: MemoryStore, clock: SimClock): Promise<Task[]> {
  const decisions = runToCompletion(
    runSchedulingPass(runToCompletion(ClusterState.load(store.view, clock)), clock.now()),
  );
  await store.update(() => decisions.map(({ to }) => ({ action: 'update', kind: 'task', object: to })));
  return [...store.view.tasks.values()];
}

const sum = (values: number[]): number => values.reduce((a, b) => a + b, 0);

function assertWithinBounds(node: Node, there: readonly Task[]): void {
  const reservations = there.flatMap(({ spec }) => spec.resources?.reservations ?? []);
  assert.ok(sum(reservations.map((r) => r.nano_cpus)) <= (node.description?.resources.nano_cpus ?? 0), 'cpus');
  const offered = groupResourcesByKind(node.description?.resources.generic_resources ?? []);
  for (const kind of ['gpu', 'ssd']) {
    const asked = sum(reservations.map((r) => countReservedByKind(r).get(kind) ?? 0));
    assert.ok(asked <= (offered.get(kind)?.total ?? 0), `${kind} on ${node.id}`);
  }
  const names = there.flatMap((t) => t.assigned_generic_resources.flatMap((r) => r.named_resource_spec?.value ?? []));
  assert.equal(new Set(names).size, names.length, 'a named resource has one task');
  assert.deepEqual(
    names.filter((name) => !offered.get('gpu')?.names?.includes(name)),
    [],
  );
  const ports = there.flatMap((t) => t.ports.map((p) => p.published_port));
  assert.equal(new Set(ports).size, ports.length, 'a port has one task');
  assert.ok(there.length === 0 || node.spec.availability === 'active', 'a drained node gets nothing');
  assert.ok(there.filter(({ service_id }) => service_id === 'web').length <= 2, 'max replicas');
}

test('scheduler: no node gives more than it has, and each task gets what it reserves', async () => {
  await fc.assert(
    fc.property(nodes, tasks, async (all, waiting) => {
      const clock = new SimClock();
      const placed = (await place(await stored(clock, all, waiting), clock)).filter(occupiesNode);
      for (const node of all) {
        assertWithinBounds(
          node,
          placed.filter((t) => t.node_id === node.id),
        );
      }
      for (const { spec, assigned_generic_resources: got } of placed) {
        const asked = countReservedByKind(
          spec.resources?.reservations ?? { nano_cpus: 0, memory_bytes: 0, pids: 0, generic_resources: [] },
        );
        const kinds = new Map<string, number>();
        for (const { named_resource_spec: name, discrete_resource_spec: count } of got) {
          const kind = name?.kind ?? count?.kind ?? '';
          kinds.set(kind, (kinds.get(kind) ?? 0) + (name ? 1 : (count?.value ?? 0)));
        }
        assert.deepEqual([...kinds].sort(), [...asked].sort());
        for (const { named_resource_spec: name } of spec.resources?.reservations?.generic_resources ?? [])
          if (name)
            assert.ok(
              got.some((one) => one.named_resource_spec?.value === name.value),
              'the one it names',
            );
      }
    }),
    { numRuns: 150 },
  );
});

test('scheduler: each task can be followed by a similar one, and no node gives more than it has after the old ones have left', async () => {
  await fc.assert(
    fc.property(nodes, tasks, async (all, first) => {
      const clock = new SimClock();
      const store = await stored(clock, all, first);
      const tried = await place(store, clock);
      const old = tried.filter(occupiesNode);
      const unplaced = tried.filter((task) => !occupiesNode(task));
      await store.update(() => unplaced.map((object) => ({ action: 'remove', kind: 'task', object })));
      const successors = old.map((one) => {
        const { service_id, slot, ports, spec, spec_version } = one;
        const like = { service_id, slot, ports, spec, spec_version, status: { state: 'pending' as const } };
        return makeTask({ ...like, id: `${one.id}b`, desired_state: 'ready', follows: one.id });
      });
      await store.update(() => successors.map((object) => ({ action: 'create', kind: 'task', object })));
      // When a successor is placed, its predecessor stops, which makes room for those that had to wait.
      const left = new Set(old.map(({ id }) => id));
      for (let next = [...left]; next.length > 0;) {
        const placed = new Set((await place(store, clock)).filter(occupiesNode).map(({ follows }) => follows));
        next = [...left].filter((id) => placed.has(id));
        await store.update((view) =>
          next.map((id) => ({ action: 'remove', kind: 'task', object: view.tasks.get(id)! })),
        );
        for (const id of next) left.delete(id);
      }
      // The limit of web's tasks on a node is not room of their own: a task with a choice may take another one's place.
      const waiting = successors.filter(({ follows, service_id }) => left.has(follows) && service_id !== 'web');
      assert.deepEqual(waiting, []);
      const there = [...store.view.tasks.values()].filter((task) => occupiesNode(task) && !left.has(task.id));
      for (const node of all) {
        assertWithinBounds(
          node,
          there.filter((task) => task.node_id === node.id),
        );
      }
    }),
    { numRuns: 150 },
  );
});

test('scheduler: the same cluster always gets the same placement, and then no further decisions', async () => {
  await fc.assert(
    fc.property(nodes, tasks, async (all, waiting) => {
      const clock = new SimClock();
      const store = await stored(clock, all, waiting);
      const first = runToCompletion(
        runSchedulingPass(runToCompletion(ClusterState.load(store.view, clock)), clock.now()),
      );
      assert.deepEqual(
        runToCompletion(runSchedulingPass(runToCompletion(ClusterState.load(store.view, clock)), clock.now())),
        first,
      );
      await place(store, clock);
      const again = runToCompletion(
        runSchedulingPass(runToCompletion(ClusterState.load(store.view, clock)), clock.now()),
      );
      assert.deepEqual(again, [], 'who waits has been told why, and the others are placed');
    }),
    { numRuns: 100 },
  );
});
