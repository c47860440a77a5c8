/**
 * The evictor: stops tasks on nodes whose resources no longer cover the tasks' reservations. (The orchestrator handles
 * constraints and platforms.)
 *
 * - Owns: the invariant that an active node has the resources that its tasks reserve.
 * - Watches: nodes whose resources or availability change.
 * - Writes: `desired_state` of the evicted tasks, with the reason. The orchestrator replaces them, like any stopped
 *   task.
 * - Never: checks unchanged nodes, except once when it starts; stops more tasks than necessary; stops a task without
 *   reservations.
 */
import type { Millis } from '../../../lib/clock.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Node, Task } from '../../../proto/types.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import { fitTransaction } from '../../store/transaction.js';
import type { Watches } from '../../store/watches.js';
import { findTasksToEvict } from './eviction.js';

/**
 * A changed node is checked again after this delay, since the scheduler may be about to commit a placement that is
 * based on the node's old resources.
 */
const RECHECK_DELAY_MS: Millis = 10_000;
/** The key prefix for the second check. With the same key, the first check would cancel the timer. */
const RECHECK_PREFIX = 'again ';

const toEvicted = (task: Task): Task => ({
  ...task,
  desired_state: 'shutdown',
  status: { ...task.status, err: 'assigned node no longer has what is reserved', reason_code: 'evicted' },
});

export class Evictor extends KeyedLoop {
  readonly name = 'evictor';

  protected async reconcile(key: string): Promise<void> {
    const nodeId = key.replace(RECHECK_PREFIX, '');
    const { store, log } = this.options;
    let hasMore = false;
    let evictedIds: string[] = [];
    await store.update((view) => {
      const node = view.nodes.get(nodeId);
      const tasks = node ? findTasksToEvict(node, view.tasks.byNode(nodeId)) : [];
      const changes = fitTransaction(
        tasks.map((task) => ({ action: 'update', kind: 'task', object: toEvicted(task) })),
      );
      hasMore = changes.length < tasks.length;
      evictedIds = tasks.slice(0, changes.length).map((task) => task.id);
      return changes;
    });
    if (evictedIds.length > 0)
      log.warn({ node: nodeId, tasks: evictedIds }, 'stopped: their node has less than they reserve');
    if (hasMore) this.enqueue(nodeId);
  }
  protected enqueueAll(): void {
    for (const node of this.options.store.view.nodes.values()) this.enqueue(node.id);
  }
  protected readonly watches: Watches = {
    node: (event) => {
      if (event.action === 'remove') return;
      if (event.action === 'update' && isSameMessage(getCapacityFields(event.old), getCapacityFields(event.object)))
        return;
      this.enqueue(event.object.id);
      this.enqueueAfter(RECHECK_PREFIX + event.object.id, RECHECK_DELAY_MS);
    },
  };
}

const getCapacityFields = ({ spec, description }: Node) => ({
  availability: spec.availability,
  resources: description?.resources,
});
