/**
 * If a stack file marks a local volume with `x-shared`, all tasks of one or more services run on the node with one copy
 * of that volume, and use it together. If several nodes have a copy, each with its own record (`Volume`) in the cluster
 * store, this file chooses one. A service is "bound" to a record if its tasks must run on that record's node. The
 * leader and the dry run of a deploy both call this, so that they agree. Pure.
 */
import { isDesiredToRun } from '../task/state.js';
import type { Node, Task, Volume } from '../../proto/types.js';
import { hasBoundServices, isServiceBoundTo } from './copies.js';

/** A service that mounts the volume. */
export interface MountingService {
  name: string;
  writes: boolean;
  /** Whether the service has `x-shared` for the volume. */
  shares: boolean;
  /** The service's tasks that mount the volume. */
  tasks: readonly Task[];
}

export interface SharedRecordCandidates {
  /** The cluster store's records with the volume's name. Replicas without `x-shared` leave one record for each node. */
  records: readonly Volume[];
  getNode: (volume: Volume) => Node | undefined;
  /** Whether a service with `x-shared` may run on the node with this record's data. */
  isPlaceable: (volume: Volume) => boolean;
}

/** Returns the node with the task's data. For an unassigned task, that is the node of the previous task in its slot. */
export const getDataNodeId = ({ node_id, data_node_id }: Task): string => node_id || data_node_id;

/**
 * Returns the record to which all services with `x-shared` are bound, or undefined if they need a new record. A copy
 * that was only read is empty or outdated, so a writer's copy is preferred.
 */
export function chooseSharedRecord(
  mountingServices: readonly MountingService[],
  { records, getNode, isPlaceable }: SharedRecordCandidates,
): Volume | undefined {
  const isUsedByService = (volume: Volume, { name, tasks }: MountingService): boolean =>
    isServiceBoundTo(volume, name) ||
    (volume.node_id !== '' && tasks.some((task) => isDesiredToRun(task) && getDataNodeId(task) === volume.node_id));
  const isAlreadyShared = (volume: Volume): boolean => volume.policy.shared_by_tasks && volume.services.length > 0;
  const isCandidate = (volume: Volume): boolean =>
    isAlreadyShared(volume) ||
    mountingServices.some((service) => service.shares && isUsedByService(volume, service)) ||
    isPlaceable(volume);
  /** The criteria, most important first. Each narrows the candidates, unless none of them meets it. */
  const preferences: readonly ((volume: Volume) => boolean)[] = [
    isAlreadyShared,
    (volume) => mountingServices.some(({ name, writes, shares }) => writes && shares && isServiceBoundTo(volume, name)),
    ({ has_data }) => has_data,
    (volume) => mountingServices.some((service) => service.writes && isUsedByService(volume, service)),
    (volume) => mountingServices.some(({ name, shares }) => shares && isServiceBoundTo(volume, name)),
    hasBoundServices,
    (volume) => getNode(volume)?.status.state === 'ready',
  ];
  const best = preferences.reduce(
    (remaining, isPreferred) => (remaining.some(isPreferred) ? remaining.filter(isPreferred) : remaining),
    records.filter(isCandidate),
  );
  // A dry run must name the copy that the leader will choose, so ties are broken by the immutable id.
  return best.toSorted((a, b) => (a.id < b.id ? -1 : 1))[0];
}
