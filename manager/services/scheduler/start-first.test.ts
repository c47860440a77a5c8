import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { runToCompletion } from '../../../lib/slices.js';
import type { TaskInput } from '../../../proto/gen/swarm/v1/Task.js';
import { makeNode, makeService, makeTask } from '../../../proto/objects.js';
import type { StoreChange } from '../../store/types.js';
import { localStore } from '../../testing/store.js';
import { ClusterState } from './cluster-state.js';
import { runSchedulingPass } from './schedule.js';

/**
 * Slot 1 runs on n1 and slot 2 on n2. Returns the node of a task that starts beside the one of `slot`. With
 * `batchNode`, it is prepared ahead while the new task of slot 1 runs on that node.
 */
async function nodeOfSuccessor(slot: number, max_replicas = 0, batchNode?: string): Promise<string | undefined> {
  const clock = new SimClock();
  const store = localStore(clock);
  const task = (id: string, more: TaskInput): StoreChange => ({
    action: 'create',
    kind: 'task',
    object: makeTask({ id, service_id: 'web', spec: { placement: { max_replicas } }, ...more }),
  });
  const old = { spec_version: { index: 1 }, desired_state: 'running', status: { state: 'running' } } as const;
  await store.update(() => [
    ...['web', 'a', 'b'].map((id): StoreChange => ({
      action: 'create',
      kind: 'service',
      object: makeService({ id, spec: { name: id } }),
    })),
    ...[1, 2].flatMap((n): StoreChange[] => [
      { action: 'create', kind: 'node', object: makeNode({ id: `n${n}`, status: { state: 'ready' } }) },
      task(`old${n}`, { ...old, slot: n, node_id: `n${n}` }),
    ]),
    ...(batchNode ? [task('batch', { ...old, spec_version: { index: 2 }, slot: 1, node_id: batchNode })] : []),
    // Among equal nodes, the one with fewer tasks would win.
    ...(batchNode ? ['a', 'b'] : []).map((id) => task(id, { ...old, service_id: id, slot: 1, node_id: 'n1' })),
    task('new', {
      slot,
      spec_version: { index: 2 },
      desired_state: 'ready',
      status: { state: 'pending' },
      prepared_ahead: batchNode !== undefined,
    }),
  ]);
  const state = runToCompletion(ClusterState.load(store.view, clock));
  return runToCompletion(runSchedulingPass(state, clock.now()))[0]?.node?.id;
}

test('a task that starts beside its predecessor stays away from the other replicas', async () => {
  assert.deepEqual([await nodeOfSuccessor(1), await nodeOfSuccessor(2)], ['n1', 'n2']);
});

test('its predecessor still counts against the replicas per node, since both run for a while', async () => {
  assert.equal(await nodeOfSuccessor(2, 1), undefined);
});

test('a task that is prepared ahead stays away from the present batch, and not from the old tasks that this replaces', async () => {
  assert.deepEqual([await nodeOfSuccessor(2, 0, 'n1'), await nodeOfSuccessor(2, 0, 'n2')], ['n2', 'n1']);
});
