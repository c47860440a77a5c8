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
import { isAtLeast, isDesiredToRun } from '../../../model/task/state.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { GenericResource, Node, Resources, Task } from '../../../proto/types.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import { hasTerminated } from '../../rules/tasks/task.js';
import { fitTransaction } from '../../store/transaction.js';
import type { StoreEventHandlers } from '../../store/watches.js';

/**
 * A changed node is checked again after this delay, since the scheduler may be about to commit a placement that is
 * based on the node's old resources.
 */
const RECHECK_DELAY_MS: Millis = 10_000;
/**
 * The loop's work queue is keyed by node id. The second check gets this prefix, since with the same key, the first
 * check would cancel its timer.
 */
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
  protected readonly watches: StoreEventHandlers = {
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

/**
 * Given all tasks of the node in any order, returns those that must stop: the youngest, and no more than necessary. A
 * node that is not active keeps its tasks (as in swarmkit), and so does a node that has not reported its resources yet.
 * A task's `follows` is the id of a predecessor that must stop before the task starts.
 */
export function findTasksToEvict({ spec, description }: Node, tasks: Iterable<Task>): Task[] {
  if (spec.availability !== 'active' || !description) return [];
  const free = new FreeResources(description.resources);
  const placed = [...tasks].filter(
    (task) => hasReservations(task) && isDesiredToRun(task) && isPlaced(task) && !hasTerminated(task),
  );
  const ids = new Set(placed.map(({ id }) => id));
  return placed
    .filter((task) => !ids.has(task.follows)) // a successor uses its predecessor's reservation
    .sort((a, b) => compare(a.created_at, b.created_at) || compare(a.id, b.id))
    .filter((task) => !free.reserve(task));
}

/** Whether the task reserves any resources of its node. */
function hasReservations({ spec: { resources }, assigned_generic_resources }: Task): boolean {
  const reserved = resources?.reservations;
  return (reserved?.nano_cpus ?? 0) > 0 || (reserved?.memory_bytes ?? 0) > 0 || assigned_generic_resources.length > 0;
}

/**
 * Whether the scheduler has placed the task. A global service's task has its node from the start, but uses no resources
 * until it is assigned.
 */
const isPlaced = ({ status }: Task): boolean => isAtLeast(status.state, 'assigned');

const compare = (a: string, b: string): number => (a === b ? 0 : a < b ? -1 : 1);

/** The resources of a node that are not reserved yet. */
class FreeResources {
  #cpus: number;
  #memory: number;
  readonly #generic = new Map<string, number>();

  constructor(resources: Resources) {
    this.#cpus = resources.nano_cpus;
    this.#memory = resources.memory_bytes;
    for (const resource of resources.generic_resources) {
      const [key, count] = toResourceUnits(resource);
      this.#generic.set(key, (this.#generic.get(key) ?? 0) + count);
    }
  }
  /** Subtracts the task's reservations. Returns false, and subtracts nothing, if any resource is insufficient. */
  reserve({ spec: { resources }, assigned_generic_resources }: Task): boolean {
    const cpus = this.#cpus - (resources?.reservations?.nano_cpus ?? 0);
    const memory = this.#memory - (resources?.reservations?.memory_bytes ?? 0);
    const generic = new Map<string, number>();
    for (const [key, count] of assigned_generic_resources.map(toResourceUnits))
      generic.set(key, (generic.get(key) ?? this.#generic.get(key) ?? 0) - count);
    if (cpus < 0 || memory < 0 || generic.values().some((count) => count < 0)) return false;
    this.#cpus = cpus;
    this.#memory = memory;
    for (const [key, count] of generic) this.#generic.set(key, count);
    return true;
  }
}

/**
 * Returns a resource's key and count. A named resource has the count 1. If the node has changed from named to counted
 * resources, or the reverse, the keys differ, so the old resource is missing.
 */
function toResourceUnits({
  named_resource_spec: named,
  discrete_resource_spec: counted,
}: GenericResource): [string, number] {
  return named ? [`${named.kind}/${named.value}`, 1] : [counted?.kind ?? '', counted?.value ?? 0];
}
