// Tier: promises
/**
 * During updates and moves, the number of tasks always stays within the limits of order, parallelism and replicas. Beside
 * these, at most one batch is prepared ahead, and none of it starts.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { formatRfc3339 } from '../../../lib/clock.js';
import { assertEvery } from '../../../lib/testing/every.js';
import type { UpdateConfigInput } from '../../../proto/gen/swarm/v1/UpdateConfig.js';
import type { Task } from '../../../proto/types.js';
import { World } from '../../testing/orchestrator.js';

const NODES = ['n1', 'n2', 'n3'];
const image = (task: Task): string => task.spec.container_spec.image;
const template = (image: string) => ({ task_template: { container_spec: { image }, networks: [{ target: 'net' }] } });
const serving = (w: World): Task[] =>
  w.wanted('s').filter((task) => task.desired_state === 'running' && task.status.state === 'running');

async function running(replicas: number, update_config: UpdateConfigInput, seed: number): Promise<World> {
  const w = new World(seed);
  await w.createCluster();
  for (const id of NODES) await w.addNode(id);
  // Each task needs addresses in two networks, and the service a published port.
  await w.addNetwork('ingress');
  await w.addNetwork('net');
  const endpoint_spec = { ports: [{ target_port: 80 }] };
  await w.addService('s', { mode: { replicated: { replicas } }, ...template('a'), endpoint_spec, update_config });
  await w.settle();
  await w.clock.advance(60_000); // the first version has passed its trial
  assert.equal(serving(w).length, replicas);
  return w;
}
async function decideAll(w: World): Promise<void> {
  while ((await w.decide()).changed);
}

const order = fc.constantFrom('stop_first' as const, 'start_first' as const);
type Step =
  | { do: 'image'; to: string }
  | { do: 'label'; to: string }
  | { do: 'drain'; node: string; on: boolean }
  | { do: 'move'; nth: number; to: string }
  | { do: 'wait' }
  | { do: 'work' };
const step: fc.Arbitrary<Step> = fc.oneof(
  fc.record({ do: fc.constant('image' as const), to: fc.constantFrom('a', 'b', 'c') }),
  fc.record({ do: fc.constant('label' as const), to: fc.constantFrom('x', 'y') }),
  fc.record({ do: fc.constant('drain' as const), node: fc.constantFrom('n1', 'n2'), on: fc.boolean() }),
  fc.record({ do: fc.constant('move' as const), nth: fc.nat(9), to: fc.constantFrom(...NODES) }),
  fc.constant({ do: 'wait' as const }),
  { weight: 7, arbitrary: fc.constant({ do: 'work' as const }) },
);

async function take(w: World, s: Step): Promise<void> {
  switch (s.do) {
    case 'image':
      return w.setService('s', template(s.to));
    case 'label':
      return w.setService('s', { labels: { a: s.to } });
    case 'drain':
      return w.setNode(s.node, { spec: { availability: s.on ? 'drain' : 'active' } });
    case 'move': {
      const [task] = serving(w).slice(s.nth);
      const relocation = { reason: 'rebalance', requested_at: formatRfc3339(w.clock.now()), node_id: s.to };
      return task && w.write({ action: 'update', kind: 'task', object: { ...task, relocation } });
    }
    case 'wait':
      return w.clock.advance(1_500);
    case 'work':
      return void (await w.work(0.6));
  }
}

test('updates, newer updates, drains and moves together: never too few tasks serve, and never too many are wanted', async () => {
  let checksWithPrepared = 0;
  await fc.assert(
    fc.property(
      fc.array(step, { maxLength: 50, size: 'max' }),
      fc.integer({ min: 1, max: 5 }),
      fc.integer({ min: 0, max: 3 }),
      order,
      fc.constantFrom(0, 1),
      fc.nat(),
      async (steps, replicas, parallelism, order, monitor, seed) => {
        const w = await running(replicas, { parallelism, order, monitor }, seed);
        const atOnce = parallelism === 0 ? replicas : parallelism;
        const check = (): void => {
          const [up, wanted] = [serving(w).length, w.wanted('s').filter((task) => !task.prepared_ahead)];
          const prepared = w.wanted('s').filter((task) => task.prepared_ahead);
          assert.ok(prepared.length <= atOnce, `${prepared.length} are prepared`);
          assert.ok(!prepared.some((task) => task.desired_state !== 'ready'));
          if (prepared.length > 0) checksWithPrepared++;
          if (order === 'start_first') {
            assert.ok(up >= replicas, `${up} of ${replicas} serve`);
            assert.ok(wanted.length <= replicas + atOnce, `${wanted.length} are wanted`);
          } else {
            assert.ok(up >= replicas - atOnce, `${up} of ${replicas} serve`);
            assert.ok(wanted.filter((task) => task.desired_state === 'running').length <= replicas);
          }
        };
        w.afterDecision = check;
        for (const s of steps) {
          await w.clock.advance(1); // an update counts the tasks created since its start
          await take(w, s);
          await decideAll(w);
          check();
        }
        await w.settle();
        assert.equal(serving(w).length, replicas);
        assert.equal(w.wanted('s').length, replicas);
        const drained = NODES.filter((id) => w.store.view.nodes.get(id)?.spec.availability === 'drain');
        assertEvery(serving(w), (task) => !drained.includes(task.node_id) && task.relocation === null);
        const now = w.service('s').spec.task_template.container_spec.image;
        assertEvery(serving(w), (task) => image(task) === now);
        assert.ok(['none', 'completed'].includes(w.service('s').update_status?.state ?? 'none'));
      },
    ),
    { numRuns: 150, seed: 11 },
  );
  assert.ok(checksWithPrepared > 0);
});

test('an update whose tasks fail stops after its failure ratio and one batch', async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 6 }),
      fc.integer({ min: 0, max: 3 }),
      fc.constantFrom(0, 0.2, 0.5, 0.9),
      order,
      fc.constantFrom('pause' as const, 'rollback' as const),
      fc.constantFrom('when prepared' as const, 'when started' as const, 'when it runs' as const),
      fc.nat(),
      async (replicas, parallelism, max_failure_ratio, order, failure_action, fault, seed) => {
        const w = await running(replicas, { parallelism, max_failure_ratio, order, failure_action }, seed);
        const runsFirst = fault === 'when it runs';
        w.rejects = (task) => fault === 'when prepared' && image(task) === 'bad';
        w.fails = (task) => fault === 'when started' && image(task) === 'bad';
        await w.setService('s', template('bad'));
        const most = Math.min(replicas, Math.floor(max_failure_ratio * replicas) + (parallelism || replicas));
        const touched = new Set<number>();
        w.afterDecision = () => {
          for (const task of w.tasks('s')) if (image(task) === 'bad' && !task.prepared_ahead) touched.add(task.slot);
          assert.ok(touched.size <= most, `${touched.size} slots were tried, ${most} are allowed`);
          // A task that ran, even for a moment, has replaced the old task.
          if (fault === 'when prepared' || (order === 'start_first' && !runsFirst))
            assert.ok(serving(w).length >= replicas);
          else assert.ok(serving(w).length >= replicas - most);
        };
        const states = ['paused', 'rollback_completed'];
        const state = (): string => w.service('s').update_status?.state ?? 'none';
        for (let i = 0; i < 300 && !states.includes(state()); i++) {
          await decideAll(w);
          await w.work(0.7);
          await decideAll(w);
          await w.clock.advance(500);
          for (const task of runsFirst ? serving(w) : []) if (image(task) === 'bad') await w.report(task, 'failed');
        }
        assert.equal(state(), failure_action === 'pause' ? 'paused' : 'rollback_completed');
        if (failure_action === 'rollback') assertEvery(serving(w), (task) => image(task) === 'a');
      },
    ),
    { numRuns: 90, seed: 12 },
  );
});
