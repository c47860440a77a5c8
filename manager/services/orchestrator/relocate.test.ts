import assert from 'node:assert/strict';
import test from 'node:test';
import { parseTime, formatRfc3339 } from '../../../lib/clock.js';
import { assertEvery } from '../../../lib/testing/every.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import type { Service, ServiceSpec, Task } from '../../../proto/types.js';
import { fitsOnNode } from '../../rules/placement/node-fit.js';
import { apiWith } from '../../testing/api.js';
import { World } from '../../testing/orchestrator.js';
import { localCall } from '../../testing/timeline.js';

/** Creates a service with `replicas` tasks on n1, and n2 and n3 without tasks. */
async function world(replicas: number, spec: ServiceSpecInput = {}): Promise<World> {
  const w = new World();
  await w.addNode('n1');
  await w.addService('web', { mode: { replicated: { replicas } }, ...spec });
  await w.settle();
  await w.addNode('n2');
  await w.addNode('n3');
  return w;
}
const drain = (w: World, drain_deadline = ''): Promise<void> =>
  w.setNode('n1', { spec: { availability: 'drain', drain_deadline } });
const serving = (w: World): Task[] => w.wanted('web').filter((t) => t.status.state === 'running');
const on = (w: World, node: string): Task[] => w.wanted('web').filter((t) => t.node_id === node);

async function decideAll(w: World): Promise<void> {
  while ((await w.decide()).changed);
}
/** Moves every task on by one state, with all decisions that follow. */
async function step(w: World, times = 1): Promise<void> {
  for (let i = 0; i < times; i++) {
    await decideAll(w);
    await w.work();
  }
  await decideAll(w);
}
/** Returns the lowest and highest result of `count` until the decisions come to an end. */
async function extremes(w: World, count: (w: World) => number): Promise<[number, number]> {
  const seen: number[] = [];
  w.afterDecision = () => seen.push(count(w));
  await w.settle();
  return [Math.min(...seen), Math.max(...seen)];
}

test('drain: one task at a time moves, the new one starts first, and none is ever missing', async () => {
  const w = await world(3);
  await drain(w);
  await decideAll(w);
  const successors = w.wanted('web').filter((t) => t.replaces !== '');
  assert.deepEqual(
    successors.map((t) => [t.slot, t.desired_state]),
    [[1, 'running']],
  );
  assert.deepEqual(await extremes(w, (w) => serving(w).length), [3, 3]);
  assert.equal(on(w, 'n1').length, 0);
  assert.equal(serving(w).length, 3);
  assert.deepEqual(await w.decide(), { changed: false, wakeAt: undefined });
});

test('drain keeps to the parallelism and the order of the service’s updates', async () => {
  const two = await world(4, { update_config: { parallelism: 2, order: 'start_first' } });
  await drain(two);
  assert.deepEqual(await extremes(two, (w) => w.wanted('web').length), [4, 6]);
  const all = await world(4, { update_config: { parallelism: 0, order: 'start_first' } });
  await drain(all);
  await decideAll(all);
  assert.equal(all.wanted('web').length, 8);
});

test('stop first: the successor is placed and prepared before the old task stops', async () => {
  const w = await world(2, { update_config: { parallelism: 1, order: 'stop_first' } });
  await drain(w);
  await step(w, 2);
  const [next] = w.wanted('web').filter((t) => t.replaces !== '');
  assert.deepEqual([next?.status.state, next?.desired_state, serving(w).length], ['preparing', 'ready', 2]);
  await step(w);
  assert.deepEqual([serving(w).length, on(w, 'n1').length], [1, 1], 'prepared: the old one is told to stop');
  assert.deepEqual(await extremes(w, (w) => serving(w).length), [1, 2]);
  assert.equal(on(w, 'n1').length, 0);
});

const exclusive: readonly [string, ServiceSpecInput][] = [
  ['a port of the host', { endpoint_spec: { ports: [{ target_port: 80, publish_mode: 'host' }] } }],
  ['a volume', { task_template: { container_spec: { mounts: [{ type: 'volume', target: '/data' }] } } }],
];
for (const [what, spec] of exclusive) {
  test(`without an update configuration, a service with ${what} stops the old task first`, async () => {
    const w = await world(1, spec);
    await drain(w);
    let both = 0;
    w.afterDecision = () =>
      (both = Math.max(both, w.wanted('web').filter((t) => t.desired_state === 'running').length));
    await w.settle();
    assert.equal(both, 1);
    assert.equal(serving(w).length, 1);
  });
}

async function live(w: World, seconds: number, each = async (): Promise<void> => {}): Promise<void> {
  for (let i = 0; i < seconds; i++) {
    await step(w);
    await w.clock.advance(1_000);
    await each();
  }
}

/** What goes wrong on all nodes but n1. It is called each second. */
const TROUBLES: Record<string, (w: World) => unknown> = {
  'fits nowhere': (w) => (w.fitsNode = (_, node) => node === 'n1'),
  'is rejected': (w) => (w.rejects = (t) => t.node_id !== 'n1'),
  'does not start': (w) => (w.fails = (t) => t.node_id !== 'n1'),
  'crashes after a second': async (w) => {
    for (const task of serving(w)) if (task.node_id !== 'n1') await w.report(task, 'failed');
  },
};
for (const [trouble, cause] of Object.entries(TROUBLES))
  for (const order of ['start_first', 'stop_first'] as const)
    for (const condition of ['any', 'none'] as const)
      test(`drain, ${order}, restart ${condition}: tasks stay until a deadline if the replacement ${trouble}`, async () => {
        const w = await world(2, {
          update_config: { parallelism: 1, order, monitor: 5e9 },
          task_template: { restart_policy: { condition } },
        });
        const keeps = (least: number) => async (): Promise<void> => {
          await cause(w);
          assert.ok(serving(w).filter((t) => t.node_id === 'n1').length >= least);
        };
        await cause(w);
        await drain(w);
        await live(w, 60, keeps(order === 'start_first' ? 2 : 1));
        await live(w, 60, keeps(2));
        await drain(w, formatRfc3339(w.clock.now()));
        await live(w, 60, keeps(0));
        assert.equal(on(w, 'n1').length, 0);
      });

for (const order of ['start_first', 'stop_first'] as const)
  test(`drain, ${order}: a move that was given up is tried again when the user repeats the drain`, async () => {
    const w = await world(1, { update_config: { order }, task_template: { restart_policy: { condition: 'none' } } });
    w.fails = (t) => t.node_id !== 'n1';
    await drain(w);
    await w.settle();
    w.fails = () => false;
    await w.settle();
    assert.equal(serving(w)[0]?.node_id, 'n1');
    const { spec, version } = w.store.view.nodes.get('n1')!;
    await apiWith(w).updateNode({ ref: 'n1', version: version.index, spec, force: false }, localCall());
    await w.settle();
    assert.deepEqual([serving(w).length, on(w, 'n1').length], [1, 0]);
  });

test('with a deadline, such a task keeps running until then', async () => {
  const w = await world(2);
  w.fitsNode = (_, node) => node === 'n1';
  const deadline = w.clock.now() + 300_000;
  await drain(w, formatRfc3339(deadline));
  await step(w, 5);
  assert.equal(serving(w).length, 2);
  assert.equal((await w.decide()).wakeAt, deadline);
  await w.clock.advance(300_000);
  await step(w, 2);
  assert.equal(serving(w).length, 0);
});

test('room that is freed before the deadline is used', async () => {
  const w = await world(1);
  w.fitsNode = (_, node) => node === 'n1';
  await drain(w, formatRfc3339(w.clock.now() + 300_000));
  await step(w, 3);
  w.fitsNode = () => true;
  await live(w, 12);
  assert.deepEqual([serving(w).length, on(w, 'n1').length], [1, 0]);
});

test('at the deadline, all tasks that have not moved yet stop', async () => {
  const w = await world(3);
  w.fails = (t) => t.replaces !== '';
  await drain(w, formatRfc3339(w.clock.now() + 20_000));
  await step(w, 6);
  assert.equal(serving(w).length, 3, 'a successor that fails costs nothing');
  w.fails = () => false;
  await w.clock.advance(20_000);
  await decideAll(w);
  assert.equal(on(w, 'n1').length, 0);
  await w.settle();
  assert.equal(serving(w).length, 3);
});

test('a successor that fails is replaced after the restart delay, and the drain waits for it', async () => {
  const w = await world(2);
  w.fails = (t) => t.replaces !== '';
  await drain(w);
  await step(w, 6);
  for (let i = 0; i < 20; i++) {
    await w.clock.advance(1_000);
    await step(w);
    assert.equal(on(w, 'n1').length, 2);
  }
  const tries = w.tasks('web').filter((t) => t.replaces !== '').length;
  assert.ok(tries >= 2 && tries <= 6, `${tries} tries in 20 s`);
  w.fails = () => false;
  await w.settle();
  assert.deepEqual([serving(w).length, on(w, 'n1').length], [2, 0]);
});

test('a successor that cannot be prepared is retried once in each restart delay', async () => {
  const w = await world(1);
  await drain(w);
  const begin = w.clock.now();
  const made: number[] = [];
  while (made.length < 4) {
    const { changed, wakeAt } = await w.decide();
    const next = w.wanted('web').find((t) => t.replaces !== '' && t.status.state === 'pending');
    if (next) {
      made.push(parseTime(next.created_at) - begin);
      await w.report({ ...next, node_id: 'n2' }, 'rejected');
    } else if (!changed && wakeAt !== undefined) await w.clock.advance(wakeAt - w.clock.now());
  }
  assert.deepEqual(made, [0, 0, 5_000, 10_000]);
  assert.equal(serving(w).length, 1);
});

test('stop first: a successor that fails after the old task has stopped delays the next move', async () => {
  const w = await world(3, { update_config: { parallelism: 1, order: 'stop_first' } });
  w.fails = () => true;
  await drain(w);
  for (let i = 0; i < 60; i++) {
    await w.clock.advance(1_000);
    await step(w);
    assert.ok(serving(w).length >= 2);
  }
  w.fails = () => false;
  await w.settle();
  assert.deepEqual([serving(w).length, on(w, 'n1').length], [3, 0]);
});

test('a task that leaves a drained node records where its volume is', async () => {
  const w = await world(1, {
    task_template: { container_spec: { mounts: [{ type: 'volume', source: 'data', target: '/data' }] } },
  });
  await drain(w);
  await w.settle();
  const [moved] = serving(w);
  assert.deepEqual([moved?.node_id === 'n1', moved?.data_node_id], [false, 'n1']);
});

test('a node that becomes active again keeps the tasks that have not moved yet', async () => {
  const w = await world(3);
  await drain(w);
  await step(w, 2);
  const before = new Set(serving(w).map((t) => t.id));
  await w.setNode('n1', { spec: { availability: 'active' } });
  await w.settle();
  assert.deepEqual(new Set(w.wanted('web').map((t) => t.id)), before);
});

for (const lost of ['down', 'removed'] as const) {
  test(`a node that is ${lost} while it is drained loses all its tasks at once`, async () => {
    const w = await world(3);
    await drain(w);
    await step(w, 2);
    if (lost === 'down') await w.setNode('n1', { status: { state: 'down' }, spec: { availability: 'drain' } });
    else await w.write({ action: 'remove', kind: 'node', object: w.store.view.nodes.get('n1')! });
    await decideAll(w);
    assert.equal(on(w, 'n1').length, 0);
    assert.equal(w.wanted('web').length, 3);
    await w.settle();
    assert.equal(serving(w).length, 3);
  });
}

test('a drained task stays if its successor’s node goes down, and no other node is open', async () => {
  const w = await world(1);
  await w.setNode('n3', { spec: { availability: 'pause' } });
  const [{ id }] = w.wanted('web') as [Task];
  await drain(w);
  await step(w, 2);
  assert.equal(w.wanted('web').find((task) => task.id !== id)?.node_id, 'n2');
  await w.setNode('n2', { status: { state: 'down' } });
  await w.settle();
  assert.deepEqual(
    w.wanted('web').map((task) => task.node_id),
    ['n1', ''],
    'the last of its successors waits for a node',
  );
});

test('tasks that have not started, and those of global services, are removed from a drained node at once', async () => {
  const w = await world(1);
  await w.addService('agent', { mode: { global: {} } });
  await w.addService('slow', { mode: { replicated: { replicas: 2 } } });
  w.fitsNode = (t, node) => t.service_id !== 'slow' || node === 'n1';
  await w.settle();
  for (const task of w.wanted('slow')) await w.report(task, 'preparing');
  await drain(w);
  await decideAll(w);
  assert.equal(w.wanted('agent').filter((t) => t.node_id === 'n1').length, 0);
  assertEvery(w.wanted('slow'), (t) => t.node_id === '');
});

test('a starting task stays through a drain or an update while its successor has no place', async () => {
  const update = (w: World) => w.setService('slow', { task_template: { container_spec: { image: 'v2' } } });
  for (const act of [drain, update]) {
    const w = await world(0);
    await w.addService('slow', { mode: { replicated: { replicas: 1 } }, update_config: { order: 'stop_first' } });
    w.fitsNode = (_task, node) => node === 'n1';
    await w.settle();
    const task = w.wanted('slow')[0] ?? assert.fail('no task');
    await w.report(task, 'starting');
    await act(w);
    await decideAll(w);
    assert.deepEqual(
      w.wanted('slow').map(({ id, desired_state }) => [id === task.id, desired_state]),
      [
        [true, 'running'],
        [false, 'ready'],
      ],
    );
  }
});

test('pausing a node stops and moves no task', async () => {
  const w = await world(2);
  await w.setNode('n1', { spec: { availability: 'pause' } });
  assert.deepEqual(await w.decide(), { changed: false, wakeAt: undefined });
});

test('an update during a drain, and a drain during an update, both complete', async () => {
  for (const first of ['drain', 'update'] as const) {
    const w = await world(4, { update_config: { parallelism: 1, order: 'start_first' } });
    const update = (): Promise<void> => w.setService('web', { task_template: { container_spec: { image: 'v2' } } });
    await (first === 'drain' ? drain(w) : update());
    await step(w, 2);
    await (first === 'drain' ? update() : drain(w));
    let least = 4;
    w.afterDecision = () => (least = Math.min(least, serving(w).length));
    await w.settle();
    assert.equal(least, 4);
    assert.deepEqual([serving(w).length, on(w, 'n1').length], [4, 0]);
    assertEvery(serving(w), (t) => t.spec.container_spec.image === 'v2');
    assert.equal(w.service('web').update_status?.state, 'completed');
  }
});

test('while an update waits for room, drained tasks stay until a deadline', async () => {
  const w = await world(3, { update_config: { parallelism: 1, order: 'start_first' } });
  w.fitsNode = (task, node) => fitsOnNode(w.store.view, task, node);
  const resources = { reservations: { memory_bytes: 1 } }; // the nodes have no memory
  await w.setService('web', { task_template: { resources } });
  await live(w, 20);
  assert.equal(serving(w).length, 3);
  await drain(w);
  await live(w, 20);
  assert.equal(serving(w).length, 3);
  await drain(w, formatRfc3339(w.clock.now()));
  await step(w);
  assert.equal(on(w, 'n1').length, 0);
});

test('a paused update does not block the drain of a node', async () => {
  const w = await world(2);
  w.fails = (t) => t.spec.container_spec.image === 'v2';
  await w.setService('web', { task_template: { container_spec: { image: 'v2' } } });
  await step(w, 8);
  assert.equal(w.service('web').update_status?.state, 'paused');
  w.fails = () => false;
  await drain(w);
  await w.settle();
  assert.deepEqual([serving(w).length, on(w, 'n1').length], [2, 0]);
});

const ask = async (w: World, to: string): Promise<void> => {
  for (const task of w.wanted('web')) {
    const relocation = { reason: 'rebalance', requested_at: formatRfc3339(w.clock.now()), node_id: to };
    const now = w.store.view.tasks.get(task.id)!;
    await w.write({ action: 'update', kind: 'task', object: { ...now, relocation } });
  }
};

test('a drain does not wait for new replicas, but a lost one takes a turn', async () => {
  const w = await world(2);
  const moving = (cluster: World): number => cluster.wanted('web').filter((t) => t.replaces !== '').length;
  await w.setService('web', { mode: { replicated: { replicas: 5 } } });
  await step(w);
  await drain(w);
  await decideAll(w);
  assert.equal(moving(w), 1);

  const other = await world(2);
  await other.clock.advance(1_000);
  await other.report(other.wanted('web')[0]!, 'shutdown');
  await drain(other);
  await decideAll(other);
  assert.equal(moving(other), 0);
});

test('tasks that are asked to move go to the requested node', async () => {
  const w = await world(2);
  await ask(w, 'n3');
  assert.deepEqual(await extremes(w, (w) => serving(w).length), [2, 2]);
  assert.deepEqual([on(w, 'n3').length, serving(w).length], [2, 2]);
  assertEvery(w.wanted('web'), (t) => t.relocation === null);
});

for (const [why, spoil] of [
  ['has no room', (w: World) => void (w.fitsNode = (_, node) => node !== 'n3')],
  ['is drained', (w: World) => w.setNode('n3', { spec: { availability: 'drain' } })],
  [
    'is none for the service any more',
    (w: World) => w.setService('web', { task_template: { placement: { constraints: ['node.id!=n3'] } } }),
  ],
  ['runs the successor into a failure', (w: World) => void (w.fails = (t) => t.node_id === 'n3')],
] as const) {
  test(`a task that was only asked to move stays when the new node ${why}`, async () => {
    const w = await world(2);
    const before = w.wanted('web').map((t) => t.id);
    await ask(w, 'n3');
    await step(w, 2);
    await spoil(w);
    await w.settle();
    assert.equal(serving(w).length, 2);
    assertEvery(w.wanted('web'), (t) => t.relocation === null);
    assert.ok(before.some((id) => w.wanted('web').some((t) => t.id === id)));
  });
}

test('a task that ends while its successor has no room is replaced on any node', async () => {
  const w = await world(1);
  w.fitsNode = (_, node) => node !== 'n3';
  await ask(w, 'n3');
  await decideAll(w);
  await w.work();
  await w.report(on(w, 'n1')[0]!, 'failed');
  await w.settle();
  assert.equal(serving(w).length, 1);
  assert.notEqual(serving(w)[0]?.node_id, 'n3');
});

test('drain: a read-only mount, and update settings without an order, leave no gap', async () => {
  const mounts = [{ type: 'bind', source: '/etc/localtime', target: '/etc/localtime', read_only: true }] as const;
  const least = async (spec: ServiceSpecInput): Promise<number> => {
    const w = await world(1, spec);
    await drain(w);
    const [fewest] = await extremes(w, () => serving(w).length);
    assert.deepEqual(on(w, 'n1'), []);
    return fewest;
  };
  assert.equal(await least({ task_template: { container_spec: { image: 'web:1', mounts: [...mounts] } } }), 1);
  assert.equal(await least({ update_config: { parallelism: 1, failure_action: 'rollback', order_unset: true } }), 1);
  assert.equal(await least({ update_config: { parallelism: 1, order: 'stop_first' } }), 0);
});

test('recording that an order is unset keeps the version that a rollback returns to', async () => {
  const w = await world(1, { update_config: { parallelism: 1 } });
  await w.createCluster();
  const update = async (edit: (spec: ServiceSpec) => void): Promise<Service> => {
    const api = apiWith(w);
    const { spec, version } = structuredClone(await api.getService({ ref: 'web' }, localCall()));
    edit(spec);
    await api.updateService(
      { ref: 'web', version: version.index, spec, rollback: false, registry_auth_from: 'spec', note_reapplied: false },
      localCall(),
    );
    await w.settle();
    return api.getService({ ref: 'web' }, localCall());
  };
  const { previous_spec: first } = await update((spec) => (spec.task_template.container_spec.image = 'web:2'));
  const { spec, previous_spec } = await update(({ update_config }) => (update_config!.order_unset = true));
  assert.ok(first && spec.update_config?.order_unset);
  assert.deepEqual(previous_spec, first);
});
