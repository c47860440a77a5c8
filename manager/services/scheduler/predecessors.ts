import type { Task } from '../../../proto/types.js';
import type { NodeInfo } from '../../rules/placement/node-info.js';
import type { Standing } from '../../rules/placement/tally.js';
import type { ClusterState } from './cluster-state.js';

interface Old {
  node: NodeInfo;
  /** The task as it is stored, and as it counts until `restore`. */
  task: Task;
  leaving: Task;
}

/**
 * Tasks that stop when their successors are prepared (`Task.follows`). Until `restore`, they count as tasks that are
 * being stopped: spreading ignores them, but they take up room. This room is free only for their successors.
 *
 * Spreading also ignores tasks whose successors start beside them. For all else these count, since both run for a while.
 */
export class Predecessors {
  readonly #byId = new Map<string, Old>();
  /** The nodes of the tasks that run beside their successors, by service and task. */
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
  /** Returns the standing of the task's service as it will be when the old tasks have stopped. */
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
  /** Returns the node of the task that this one follows. */
  nodeOf(successor: Task): NodeInfo | undefined {
    return this.#byId.get(successor.follows)?.node;
  }
  /** Returns the result of `look`, which runs while the successor's predecessor does not count on the node. */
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
