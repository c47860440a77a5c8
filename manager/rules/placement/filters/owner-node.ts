import { formatNodeCount, type PlacementFilter } from './filter.js';

/**
 * If the task joins another task's network namespace, requires the node of that owner task (see
 * manager/rules/tasks/pods.ts).
 */
export const requireOwnerNode: PlacementFilter = ({ owner_task: owner, spec }) => {
  if (!owner) return undefined;
  const reason = `no task of ${spec.network_owner} to share a network with`;
  return {
    key: `${spec.network_owner} ${owner.node_id}`,
    dependsOnNodeOnly: true,
    fits: ({ id }) => id === owner.node_id,
    listRejections: () => [`it has ${reason}`],
    explain: (count) => `${reason} on ${formatNodeCount(count)}`,
  };
};
