import { nodes, type Filter } from './filter.js';

/**
 * If the task joins another task's network namespace, requires the node of that owner task (see
 * manager/rules/tasks/pods.ts).
 */
export const ownerNode: Filter = ({ owner_task: owner, spec }) => {
  if (!owner) return undefined;
  const lack = `no task of ${spec.network_owner} to share a network with`;
  return {
    key: `${spec.network_owner} ${owner.node_id}`,
    isOfNode: true,
    fits: ({ id }) => id === owner.node_id,
    refusals: () => [`it has ${lack}`],
    explain: (count) => `${lack} on ${nodes(count)}`,
  };
};
