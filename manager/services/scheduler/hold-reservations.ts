import type { Task } from '../../../proto/types.js';
import type { NodeInfo } from '../../rules/placement/node-info.js';
import { VolumePlacement } from '../../rules/placement/volume-placement.js';
import type { ClusterState } from './cluster-state.js';

/**
 * Reserves resources for pending tasks that wait for the end of a hold (a time-limited stop of a volume's tasks, for a
 * move, backup or restore). Until `release`, each such task counts on the node with its volume. Otherwise another
 * pending task could take those resources, and a short stop would never end.
 */
export class HoldReservations {
  readonly #reservations: { node: NodeInfo; standIn: Task }[] = [];

  constructor(state: ClusterState) {
    for (const group of state.listGroupsWithHolds()) {
      for (const task of group.listTasks()) {
        const node = state.nodes.get(new VolumePlacement(state.view, task).heldVolume?.node_id ?? '');
        if (!node) continue;
        const standIn: Task = {
          ...task,
          desired_state: 'shutdown',
          assigned_generic_resources: node.chooseGenericResources(task),
        };
        node.add(standIn);
        state.nodesWithHeldRoom.add(node.id);
        this.#reservations.push({ node, standIn });
      }
    }
  }
  release(): void {
    for (const { node, standIn } of this.#reservations.splice(0)) node.remove(standIn);
  }
}
