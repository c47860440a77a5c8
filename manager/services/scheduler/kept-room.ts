import type { Task } from '../../../proto/types.js';
import type { NodeInfo } from '../../rules/placement/node-info.js';
import { VolumeTerms } from '../../rules/placement/volume-terms.js';
import type { ClusterState } from './cluster-state.js';

/**
 * Reserves resources for pending tasks that wait for the end of a hold (a time-limited stop of a volume's tasks, for a
 * move, backup or restore). Until `release`, each such task counts on the node with its volume. Otherwise another
 * pending task could take those resources, and a short stop would never end.
 */
export class KeptRoom {
  readonly #kept: { node: NodeInfo; standIn: Task }[] = [];

  constructor(state: ClusterState) {
    for (const group of state.groupsWithHolds()) {
      for (const task of group.tasks()) {
        const node = state.nodes.get(new VolumeTerms(state.view, task).awaitedHold?.node_id ?? '');
        if (!node) continue;
        const standIn: Task = { ...task, desired_state: 'shutdown', assigned_generic_resources: node.assign(task) };
        node.add(standIn);
        state.keptNodes.add(node.id);
        this.#kept.push({ node, standIn });
      }
    }
  }
  restore(): void {
    for (const { node, standIn } of this.#kept.splice(0)) node.remove(standIn);
  }
}
