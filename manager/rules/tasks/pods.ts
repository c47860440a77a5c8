/**
 * Determines which services and tasks form a pod, that is, share a network namespace (`network_mode: service:NAME`).
 * The named service is the "owner", and the services that join its namespace are "members". Pure.
 */
import { isJobService } from '../../../model/service/job-runs.js';
import { isReadyForPeers } from '../../../model/task/readiness.js';
import { isAtLeast, isDesiredToRun } from '../../../model/task/state.js';
import type { Service, ServiceSpec, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { mayHaveContainer } from './task.js';

/**
 * Returns the services that join the network namespace of the named service. Jobs are left out, since they join a pod
 * only temporarily.
 */
export const listPodMembers = (ownerName: string, view: StoreView): Service[] =>
  [...view.services.byNetworkOwner(ownerName)].filter((member) => !isJobService(member));

export const isInPod = (service: Service, view: StoreView): boolean =>
  !isJobService(service) &&
  (service.spec.task_template.network_owner !== '' || listPodMembers(service.spec.name, view).length > 0);

/** Returns the other services of the service's pod, which run on the same nodes. */
export function listPodPeers(service: Service, view: StoreView): Service[] {
  if (!isInPod(service, view)) return [];
  const name = service.spec.task_template.network_owner || service.spec.name;
  return [view.services.byName(name) ?? [], listPodMembers(name, view)].flat().filter(({ id }) => id !== service.id);
}

/** Returns the other tasks in the task's network namespace that are desired to run. */
export function listPodPeerTasks(task: Task, view: StoreView): Task[] {
  const getOwnerTaskId = ({ id, owner_task }: Task): string => owner_task?.id ?? id;
  if (!task.owner_task && [...view.services.byNetworkOwner(task.service_name)].length === 0) return [];
  return [...view.tasks.byNode(task.node_id)].filter(
    (other) => other.id !== task.id && isDesiredToRun(other) && getOwnerTaskId(other) === getOwnerTaskId(task),
  );
}

/**
 * Returns the owner's task whose network namespace a member's task can join now: the task on the same node if the
 * member has a node, and otherwise the task in the same slot. A job, a one-off task of `swarm run` (`task.run`) and the
 * task of a global service (slot 0) fall back to any task of the owner. `spec` is the specification of the member's
 * service. An owner's task is `unconfirmed` if it has not passed its engine's health check yet.
 */
export function findOwnerTask(task: Task, spec: ServiceSpec, view: StoreView): Task | undefined {
  const owner = view.services.byName(task.spec.network_owner);
  if (!owner) return undefined;
  const needsHealth = requiresHealthyOwner(spec, owner.spec.name);
  const isJoinable = (other: Task): boolean =>
    canShareNetwork(other, view) &&
    (!needsHealth || (isReadyForPeers(other) && !other.status.unconfirmed)) &&
    [other.node_id, ''].includes(task.node_id);
  const sameSlotTask = task.slot === 0 ? undefined : [...view.tasks.bySlot(owner.id, task.slot)].find(isJoinable);
  const acceptsAnySlot = task.slot === 0 || task.job_iteration !== null || task.run !== null;
  return sameSlotTask ?? (acceptsAnySlot ? [...view.tasks.byService(owner.id)].find(isJoinable) : undefined);
}

/**
 * Whether the member depends on the owner being healthy. This applies to each task of the owner separately, because an
 * owner such as a VPN client protects its namespace only once it is healthy.
 */
export const requiresHealthyOwner = ({ depends_on }: ServiceSpec, ownerName: string): boolean =>
  depends_on.some(({ service, condition }) => service === ownerName && condition === 'healthy');

/**
 * Whether others can join the task's network namespace. They cannot if it is unhealthy and being stopped (`withdrawn`),
 * is on a node that is down (`unheard`), only tries a new version (`canary`), or is a member itself.
 */
function canShareNetwork(task: Task, view: StoreView): boolean {
  const { state, withdrawn, unheard } = task.status;
  const isUp = task.desired_state === 'running' && mayHaveContainer(task, view) && isAtLeast(state, 'starting');
  return isUp && !withdrawn && !unheard && !task.canary && task.spec.network_owner === '';
}

export const withOwnerTask = (task: Task, { id, node_id }: Task): Task => ({ ...task, owner_task: { id, node_id } });
