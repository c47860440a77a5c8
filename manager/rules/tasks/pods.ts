/** Which services and tasks form a pod. Pure. */
import { isJob } from '../../../model/service/job-runs.js';
import { isReadyForPeers } from '../../../model/task/readiness.js';
import { isAtLeast, isWanted } from '../../../model/task/state.js';
import type { Service, ServiceSpec, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { isAlive } from './task.js';

/** Returns the services that share the network of this one. Jobs are left out: they only visit a pod. */
export const membersOf = (ownerName: string, view: StoreView): Service[] =>
  [...view.services.byNetworkOwner(ownerName)].filter((member) => !isJob(member));

export const isInPod = (service: Service, view: StoreView): boolean =>
  !isJob(service) && (service.spec.task_template.network_owner !== '' || membersOf(service.spec.name, view).length > 0);

/** Returns the other services that run on the same nodes as this one. */
export function peersOf(service: Service, view: StoreView): Service[] {
  if (!isInPod(service, view)) return [];
  const name = service.spec.task_template.network_owner || service.spec.name;
  return [view.services.byName(name) ?? [], membersOf(name, view)].flat().filter(({ id }) => id !== service.id);
}

/** Returns the other wanted tasks in the task's network namespace. */
export function peerTasksOf(task: Task, view: StoreView): Task[] {
  const ownerOf = ({ id, owner_task }: Task): string => owner_task?.id ?? id;
  if (!task.owner_task && [...view.services.byNetworkOwner(task.service_name)].length === 0) return [];
  return [...view.tasks.byNode(task.node_id)].filter(
    (other) => other.id !== task.id && isWanted(other) && ownerOf(other) === ownerOf(task),
  );
}

/**
 * Returns the task whose network namespace a member's task can join now: the one of its node if it has a node, and
 * otherwise that of its slot. A job or a run takes any other if it must. `spec`: that of the member's service.
 */
export function ownerTaskFor(task: Task, spec: ServiceSpec, view: StoreView): Task | undefined {
  const owner = view.services.byName(task.spec.network_owner);
  if (!owner) return undefined;
  const needsHealth = awaitsHealth(spec, owner.spec.name);
  const isOpen = (other: Task): boolean =>
    offersNetwork(other, view) &&
    (!needsHealth || (isReadyForPeers(other) && !other.status.unconfirmed)) &&
    [other.node_id, ''].includes(task.node_id);
  const own = task.slot === 0 ? undefined : [...view.tasks.bySlot(owner.id, task.slot)].find(isOpen);
  const takesAny = task.slot === 0 || task.job_iteration !== null || task.run !== null;
  return own ?? (takesAny ? [...view.tasks.byService(owner.id)].find(isOpen) : undefined);
}

/** A VPN client protects the namespace only once it is healthy, so the condition holds for each of its tasks. */
export const awaitsHealth = ({ depends_on }: ServiceSpec, ownerName: string): boolean =>
  depends_on.some(({ service, condition }) => service === ownerName && condition === 'healthy');

function offersNetwork(task: Task, view: StoreView): boolean {
  const { state, withdrawn, unheard } = task.status;
  const isUp = task.desired_state === 'running' && isAlive(task, view) && isAtLeast(state, 'starting');
  return isUp && !withdrawn && !unheard && !task.canary && task.spec.network_owner === '';
}

export const joined = (task: Task, { id, node_id }: Task): Task => ({ ...task, owner_task: { id, node_id } });
