/** Whatever happens during a hold, a version serves in place of the stable one only after its promotion. */
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { MINUTE, formatRfc3339 } from '../../../lib/clock.js';
import { hasCode } from '../../../lib/errors.js';
import { isAwaitingPromotion, getCanaryPhase } from '../../../model/service/canary.js';
import type { Task } from '../../../proto/types.js';
import { isServing } from '../../cluster/sessions/networks/records.js';
import { canariesOf, canaryWorld, imageOf, pass, promote, stableOf } from '../../testing/canary.js';
import type { World } from '../../testing/orchestrator.js';
import { setImage } from '../../testing/update.js';
import { findTasksToReap, toSlotRef } from './reap.js';

const node = fc.constantFrom('n1', 'n2');
const nth = fc.nat(7);
const just = <const Do extends string>(what: Do) => fc.constant({ do: what });
const step = fc.oneof(
  { weight: 2, arbitrary: fc.record({ do: fc.constant('image' as const), to: fc.constantFrom('v2', 'v3') }) },
  fc.record({ do: fc.constant('label' as const), to: fc.constantFrom('x', 'y') }),
  fc.record({ do: fc.constant('scale' as const), to: fc.integer({ min: 1, max: 4 }) }),
  fc.record({ do: fc.constant('drain' as const), node, on: fc.boolean() }),
  fc.record({ do: fc.constant('down' as const), node, on: fc.boolean() }),
  fc.record({ do: fc.constant('move' as const), nth, node }),
  fc.record({ do: fc.constant('fail' as const), nth }),
  just('repeat'),
  just('abort'),
  just('reap'),
  just('wait'),
  { weight: 3, arbitrary: just('rest') },
  { weight: 6, arbitrary: just('work') },
  { weight: 6, arbitrary: just('decide') },
);
type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;

async function take(w: World, s: Step): Promise<void> {
  const running = w.wanted('web').filter(({ status }) => status.state === 'running');
  const task = 'nth' in s ? running[s.nth % Math.max(1, running.length)] : undefined;
  switch (s.do) {
    case 'image':
      return setImage(w, s.to);
    case 'label':
      return w.setService('web', { labels: { a: s.to } });
    case 'scale':
      return w.setService('web', { mode: { replicated: { replicas: s.to } } });
    case 'drain':
      return w.setNode(s.node, { spec: { availability: s.on ? 'drain' : 'active' } });
    case 'down':
      return w.setNode(s.node, { status: { state: s.on ? 'down' : 'ready' } });
    case 'move': {
      const relocation = { reason: 'rebalance', requested_at: formatRfc3339(w.clock.now()), node_id: s.node };
      return task && w.write({ action: 'update', kind: 'task', object: { ...task, relocation } });
    }
    case 'fail':
      return task && w.report(task, 'failed');
    case 'repeat':
      return w.setService('web', {});
    case 'abort':
      return isAwaitingPromotion(w.service('web')) ? w.rollBack('web') : undefined;
    case 'reap': {
      const old = new Set(w.tasks('web').flatMap((each) => findTasksToReap(w.store.view, toSlotRef(each))));
      return w.write(...[...old].map((object) => ({ action: 'remove', kind: 'task', object }) as const));
    }
    case 'wait':
      return w.clock.advance(20_000);
    case 'rest':
      return pass(w, 20_000);
    case 'work':
      return void (await w.work(0.7));
    case 'decide':
      return void (await w.decide());
  }
}

const settings = fc.record({
  replicas: fc.integer({ min: 1, max: 4 }),
  canary: fc.constantFrom({ tasks: 1 }, { tasks: 2, traffic: 0 }, { tasks: 0, traffic: 0 }),
  update_config: fc.record({
    parallelism: fc.nat(2),
    order: fc.constantFrom('stop_first' as const, 'start_first' as const),
    failure_action: fc.constantFrom('pause' as const, 'rollback' as const, 'continue' as const),
  }),
  seed: fc.nat(),
});

test('without a promotion, the stable version keeps every slot; after one, the promoted version gets them all', async () => {
  await fc.assert(
    fc.property(settings, fc.array(step, { maxLength: 50, size: 'max' }), async (given, steps) => {
      const { replicas, canary, update_config, seed } = given;
      const w = await canaryWorld(replicas, canary, { update_config }, seed);
      await w.keepTasks(1);
      const isNew = (task: Task): boolean => imageOf(task) !== 'v1';
      w.afterDecision = () => {
        assert.deepEqual(stableOf(w).filter(isNew), []);
        const served = w.tasks('web').filter((task) => isNew(task) && isServing(task, w.store.view));
        if ('traffic' in canary) assert.deepEqual(served, []);
      };
      for (const s of [{ do: 'image', to: 'v2' } as const, ...steps]) {
        await w.clock.advance(1);
        await take(w, s);
      }
      for (const id of ['n1', 'n2'])
        await w.setNode(id, { status: { state: 'ready' }, spec: { availability: 'active' } });
      await pass(w, 5 * MINUTE);
      const { spec } = w.service('web');
      const wanted = spec.mode.replicated!.replicas;
      const upIn = (tasks: Task[]): string[] => tasks.map((task) => `${imageOf(task)} ${task.status.state}`);
      const isHolding = getCanaryPhase(w.service('web')) === 'holding';
      const newest = `${spec.task_template.container_spec.image} running`;
      assert.deepEqual(upIn(stableOf(w)), Array(wanted).fill('v1 running'));
      assert.deepEqual(
        upIn(canariesOf(w)),
        Array(isHolding ? Math.min(canary.tasks || wanted, wanted) : 0).fill(newest),
      );
      if (!isHolding)
        return assert.throws(
          () => promote(w),
          (error) => hasCode(error, 'NO_CANARIES'),
        );
      w.afterDecision = () => undefined;
      await promote(w);
      await w.settle();
      assert.deepEqual([upIn(stableOf(w)), canariesOf(w)], [Array(wanted).fill(newest), []]);
      assert.equal(w.service('web').update_status?.state, 'completed');
    }),
    { numRuns: 100 },
  );
});
