import type { Task } from '../../../proto/types.js';
import type { NodeInfo } from '../../rules/placement/node-info.js';
import type { SpreadStats } from '../../rules/placement/task-counter.js';
import type { ClusterState } from './cluster-state.js';

interface Predecessor {
  node: NodeInfo;
  /**
   * `task` is the stored task. `leaving` is a copy with the desired state `shutdown`, so that the node counts it as
   * stopping. The copy replaces the task in the node's counts until `restore` is called.
   */
  task: Task;
  leaving: Task;
}

/**
 * Adjusts the scheduler's per-node task counts for one scheduling pass, so that new tasks are spread as if the old
 * tasks that they replace were gone. There are two kinds of old tasks:
 *
 * - A "predecessor" stops before its pending successor starts. The successor names it in `Task.follows`. Until
 *   `restore`, it counts as stopping: spreading ignores it, and its resources are free only for its successor.
 * - An "outgoing" task keeps running while its successor starts. Spreading ignores it too, but otherwise it counts
 *   normally. Old tasks that stop before a pending task of a later update batch starts (`superseded`) are treated in
 *   the same way.
 */
export class PredecessorTracker {
  readonly #byId = new Map<string, Predecessor>();
  /** The nodes of the outgoing tasks, by service id and task id. */
  readonly #outgoing = new Map<string, Map<string, NodeInfo>>();

  constructor(state: ClusterState) {
    for (const { follows } of state.listSuccessors()) {
      const old = state.findPlaced(follows);
      if (!old || this.#byId.has(follows)) continue;
      const leaving: Task = { ...old.task, desired_state: 'shutdown' };
      old.node.replace(old.task, leaving);
      this.#byId.set(follows, { ...old, leaving });
    }
    for (const { task, node } of [...state.listOutgoing(), ...state.superseded()]) {
      if (this.#byId.has(task.id)) continue;
      const nodes = this.#outgoing.get(task.service_id) ?? new Map<string, NodeInfo>();
      this.#outgoing.set(task.service_id, nodes.set(task.id, node));
    }
  }
  /** Returns the spread statistics of the task's service as they will be when the outgoing tasks have stopped. */
  withoutOutgoing({ service_id }: Task, stats: SpreadStats<NodeInfo>): SpreadStats<NodeInfo> {
    const nodes = this.#outgoing.get(service_id);
    if (!nodes) return stats;
    const counts = new Map(stats.counts);
    for (const node of nodes.values()) {
      const remaining = (counts.get(node) ?? 0) - 1;
      if (remaining > 0) counts.set(node, remaining);
      else counts.delete(node);
    }
    return { ...stats, counts };
  }
  /** Returns the node of the task that `successor` follows. */
  findPredecessorNode(successor: Task): NodeInfo | undefined {
    return this.#byId.get(successor.follows)?.node;
  }
  /** Calls `evaluate` while the successor's predecessor is not counted on the node, and returns its result. */
  withoutPredecessor<T>(successor: Task, node: NodeInfo, evaluate: () => T): T {
    const old = this.#byId.get(successor.follows);
    if (old?.node !== node) return evaluate();
    node.remove(old.leaving);
    const result = evaluate();
    node.add(old.leaving);
    return result;
  }
  /** Undoes the adjustments, at the end of the scheduling pass. */
  restore(): void {
    for (const { node, task, leaving } of this.#byId.values()) node.replace(leaving, task);
    this.#byId.clear();
  }
}
