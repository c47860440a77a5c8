import type { Task } from '../../../proto/types.js';
import type { NodeInfo } from '../../rules/placement/node-info.js';
import type { Standing } from '../../rules/placement/tally.js';
import type { ClusterState } from './cluster-state.js';

interface Old {
  node: NodeInfo;
  /** `task` is the stored task. `leaving` is the copy that is counted on the node until `restore`. */
  task: Task;
  leaving: Task;
}

/**
 * Adjusts the node counts for one scheduling pass, to account for predecessors: tasks that stop when their pending
 * successors are prepared (`Task.follows`). Until `restore`, they count as stopping tasks: spreading ignores them, but
 * they still occupy resources, which are free only for their successors.
 *
 * Spreading also ignores outgoing tasks, whose successors start beside them. For everything else these count normally,
 * since both tasks run for a while.
 */
export class Predecessors {
  readonly #byId = new Map<string, Old>();
  /** The nodes of the outgoing tasks, by service id and task id. */
  readonly #outgoing = new Map<string, Map<string, NodeInfo>>();

  constructor(state: ClusterState) {
    for (const { follows } of state.successors()) {
      const old = state.placed(follows);
      if (!old || this.#byId.has(follows)) continue;
      const leaving: Task = { ...old.task, desired_state: 'shutdown' };
      old.node.replace(old.task, leaving);
      this.#byId.set(follows, { ...old, leaving });
    }
    for (const { task, node } of [...state.outgoing(), ...state.superseded()]) {
      if (this.#byId.has(task.id)) continue;
      const nodes = this.#outgoing.get(task.service_id) ?? new Map<string, NodeInfo>();
      this.#outgoing.set(task.service_id, nodes.set(task.id, node));
    }
  }
  /** Returns the spread statistics of the task's service as they will be when the outgoing tasks have stopped. */
  afterwards({ service_id }: Task, standing: Standing<NodeInfo>): Standing<NodeInfo> {
    const nodes = this.#outgoing.get(service_id);
    if (!nodes) return standing;
    const counts = new Map(standing.counts);
    for (const node of nodes.values()) {
      const left = (counts.get(node) ?? 0) - 1;
      if (left > 0) counts.set(node, left);
      else counts.delete(node);
    }
    return { ...standing, counts };
  }
  /** Returns the node of the task that `successor` follows. */
  nodeOf(successor: Task): NodeInfo | undefined {
    return this.#byId.get(successor.follows)?.node;
  }
  /** Calls `evaluate` while the successor's predecessor is not counted on the node, and returns its result. */
  without<T>(successor: Task, node: NodeInfo, look: () => T): T {
    const old = this.#byId.get(successor.follows);
    if (old?.node !== node) return look();
    node.remove(old.leaving);
    const found = look();
    node.add(old.leaving);
    return found;
  }
  restore(): void {
    for (const { node, task, leaving } of this.#byId.values()) node.replace(leaving, task);
    this.#byId.clear();
  }
}
