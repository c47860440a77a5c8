import type { Task } from '../../../proto/types.js';
import type { NodeInfo } from '../../rules/placement/node-info.js';
import { VolumePlacement } from '../../rules/placement/volume-placement.js';
import type { ClusterState } from './cluster-state.js';

/**
 * Keeps room on a node for tasks that are stopped during a move, backup or restore of their volume. Such a time-limited
 * stop is called a hold. The tasks are pending meanwhile, and must start again on the node that has the volume. So
 * until `release` is called, the scheduler counts their resources as used on that node. Otherwise another pending task
 * could take the room, and the stopped tasks would stay down after the hold. A scheduler "group" is a set of pending
 * tasks that are placed together.
 */
export class HoldReservations {
  readonly #reservations: { node: NodeInfo; standIn: Task }[] = [];

  constructor(state: ClusterState) {
    for (const group of state.listGroupsWithHolds()) {
      for (const task of group.listTasks()) {
        const node = state.nodes.get(new VolumePlacement(state.view, task).heldVolume?.node_id ?? '');
        if (!node) continue;
        /**
         * A copy of the task, which only takes up the resources. Its desired state is `shutdown`, so that it does not
         * count as an active replica on the node.
         */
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
