/**
 * Scheduler filters that depend on the tasks that a node already has. A filter returns the task's requirement on nodes,
 * or undefined if it has none. Equal requirements have the same `key`. `listRejections` says why one node does not fit,
 * and `explain` sums that up for `count` nodes.
 */
import { listHostPorts } from '../node-info.js';
import { formatNodeCount, type PlacementFilter } from './filter.js';

/** Requires a node on which the task's host-mode ports are free. */
export const requireFreeHostPorts: PlacementFilter = (task) => {
  const requested = listHostPorts(task);
  if (requested.length === 0) return undefined;
  return {
    key: requested.map(({ published_port, protocol, host_ip }) => `${host_ip}:${published_port}/${protocol}`).join(' '),
    dependsOnNodeOnly: false,
    fits: (info) => !requested.some((port) => info.isPortTaken(port)),
    listRejections: (info) =>
      requested
        .filter((port) => info.isPortTaken(port))
        .map((port) => `host-mode port ${port.published_port}/${port.protocol} is in use`),
    explain: (count) => `host-mode port already in use on ${formatNodeCount(count)}`,
  };
};

/** Requires a node that has fewer tasks of the service than `max_replicas`. 0 means no limit. */
export const requireReplicaLimit: PlacementFilter = (task) => {
  const limit = task.spec.placement?.max_replicas ?? 0;
  if (limit === 0) return undefined;
  return {
    key: `${limit} of ${task.service_id}`,
    dependsOnNodeOnly: false,
    fits: (info) => info.countServiceTasks(task.service_id) < limit,
    listRejections: (info) => [
      `max replicas per node: ${info.countServiceTasks(task.service_id)} of ${limit} are there`,
    ],
    explain: () => 'max replicas per node limit exceed',
  };
};
