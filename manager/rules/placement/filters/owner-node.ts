import { formatNodeCount, type PlacementFilter } from './filter.js';

/**
 * A scheduler filter. A task may join the network namespace of another service's task, like a container in a Kubernetes
 * pod. It must then run on the node of that `owner_task`. `spec.network_owner` is the name of the other service.
 * Returns undefined for other tasks. See manager/rules/tasks/pods.ts.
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
