import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { SeededRandom, type Random } from '../../../lib/random.js';
import type { ManagerMessageInput } from '../../../proto/gen/swarm/v1/ManagerMessage.js';
import { makeService, makeTask } from '../../../proto/objects.js';
import type { TaskState } from '../../../proto/types.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { decoded } from '../../testing/dispatcher.js';
import { storeWith } from '../../testing/store.js';
import { listAssignmentChanges, isAssigned } from './assignments.js';
import { NodeDependencyTracker } from './dependencies.js';
import { NodeNetworkCursor } from './networks/node-networks.js';
import { NetworkProjection } from './networks/projection.js';
import { SessionOutbox } from './session.js';

const STATES: TaskState[] = ['pending', 'assigned', 'running', 'failed'];
const pick = <T>(random: Random, values: readonly T[]): T => values[random.int(values.length)] as T;

function anyChange(view: StoreView, random: Random): StoreChange {
  const id = `t${random.int(3)}`;
  const old = view.tasks.get(id);
  if (old && random.int(4) === 0) return { action: 'remove', kind: 'task', object: old };
  const object = makeTask({
    ...old,
    id,
    service_id: 'web',
    slot: 1,
    node_id: pick(random, ['', 'n1', 'n2']),
    status: { state: pick(random, STATES) },
    desired_state: pick(random, ['running', 'shutdown']),
  });
  return { action: old ? 'update' : 'create', kind: 'task', object };
}

/** An agent's state after the messages: the wanted state of each task it knows. */
class Model {
  readonly tasks = new Map<string, string>();
  #sequence = 0;

  take({ assignments }: ManagerMessageInput): void {
    if (!assignments) return;
    assert.equal(assignments.sequence, ++this.#sequence);
    if (assignments.kind === 'full') this.tasks.clear();
    for (const task of assignments.update_tasks ?? []) this.tasks.set(String(task.id), String(task.desired_state));
    for (const id of assignments.remove_task_ids ?? []) {
      assert.ok(!assignments.update_tasks?.some((task) => task.id === id), 'a message says one thing about a task');
      this.tasks.delete(id);
    }
  }
}

test('dispatcher: increments, even late and combined ones, lead to the same state as a full set', async () => {
  for (let seed = 1; seed <= 30; seed++) {
    const random = new SeededRandom(seed);
    const service = makeService({ id: 'web', spec: { name: 'web' } });
    const store = await storeWith(new SimClock(), [{ action: 'create', kind: 'service', object: service }]);
    const model = new Model();
    let takesMore = true;
    const send = (message: Buffer): boolean => {
      model.take(decoded(message));
      return takesMore;
    };
    const wire = { send, close: () => assert.fail('the session goes on') };
    const dependencies = new NodeDependencyTracker(store.view, 'n1');
    const networks = new NodeNetworkCursor(new NetworkProjection(store.view), 'n1', 'test');
    const session = new SessionOutbox({ id: 's', nodeId: 'n1', stream: wire, dependencies, networks });
    session.start([]);
    store.watch(({ events }) => {
      for (const change of events.flatMap(listAssignmentChanges))
        if (change.nodeId === 'n1') session.recordChange(change);
      session.flush();
    });
    for (let step = 0; step < 60; step++) {
      takesMore = random.int(5) === 0;
      if (takesMore) session.handleDrain();
      await store.update((view) => [anyChange(view, random)]);
      if (!takesMore) continue;
      const wanted = [...store.view.tasks.byNode('n1')].filter(isAssigned).map((t) => [t.id, t.desired_state] as const);
      assert.deepEqual(model.tasks, new Map(wanted), `seed ${seed}, step ${step}`);
    }
  }
});
