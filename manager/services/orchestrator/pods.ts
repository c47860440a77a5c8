/**
 * Reconciles the tasks of a pod: services that share a network namespace (`network_mode: service:NAME`). The named
 * service is the owner, and the services that join its namespace are members. Their tasks are paired by slot, and are
 * placed, moved and stopped together. A member's `network_owner` names the owner, and its task's `owner_task` the task
 * that it has joined. Tasks of global services have slot 0. Pure.
 */
import type { Millis } from '../../../lib/clock.js';
import type { TaskError } from '../../../model/reasons.js';
import { createOwnerEndedError } from '../../../model/task/pod.js';
import { isAtLeast, isDesiredToRun } from '../../../model/task/state.js';
import type { Node, Service, Task } from '../../../proto/types.js';
import { TaskRequirements } from '../../rules/placement/task-requirements.js';
import { buildNodeInfoWithout } from '../../rules/placement/node-fit.js';
import { findAvailableDataNode, findPodRequirement } from '../../rules/placement/pod-requirement.js';
import { VolumePlacement } from '../../rules/placement/volume-placement.js';
import type { ReconcilePlan, StartBlocker } from '../../rules/tasks/plan.js';
import { requiresHealthyOwner, listPodMembers, findOwnerTask } from '../../rules/tasks/pods.js';
import { resolveSlotVersion } from '../../rules/tasks/slot-version.js';
import { hasTerminated, mayHaveContainer, isOnLostNode } from '../../rules/tasks/task.js';
import { findSlotDataNode } from '../../rules/volumes/data-node.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import { isVolumeLocated, listVolumeNeeds } from '../../rules/volumes/needs.js';
import type { StoreView } from '../../store/types.js';

const RECHECK_MS: Millis = 10_000; // no event reports that other services have freed resources

/** Returns the names of the other services in this service's pod, whose tasks affect its tasks. */
export function listPodServiceNames(service: Service, view: StoreView): string[] {
  const names = new Set(listPodMembers(service.spec.name, view).map(({ spec }) => spec.name));
  names.add(service.spec.task_template.network_owner);
  for (const { spec } of view.tasks.byService(service.id)) names.add(spec.network_owner);
  names.delete('');
  return [...names];
}

type PodAdmission = { owner: Task; waits?: never } | { owner?: never; waits: StartBlocker };

/** Returns the owner's task that a member's new task joins, or else what the new task waits for. */
export function admitToPod(task: Task, service: Service, view: StoreView): PodAdmission {
  const name = task.spec.network_owner;
  const blockOn = (summary: string): PodAdmission => ({
    waits: { message: `waiting for ${summary}`, summary, services: [name] },
  });
  const owner = findOwnerTask(task, service.spec, view);
  if (!owner) return blockOn(`service ${name}, whose network it shares, ${describeMissingOwner(task, service, view)}`);
  const unlocatedVolume = listVolumeNeeds(task, service, view).find((need) => !isVolumeLocated(need));
  if (unlocatedVolume) return blockOn(`the nodes to say who has volume ${unlocatedVolume.name}`);
  const dataNodeId = findAvailableDataNode(task, view) ?? owner.node_id;
  if (dataNodeId === owner.node_id) return { owner };
  const [dataNode, ownerNode] = [dataNodeId, owner.node_id].map((id) => formatNodeName(view, id));
  return blockOn(
    `service ${name}, whose network it shares, to come to its data on ${dataNode}. "swarm volume move" brings that to ${ownerNode}`,
  );
}

function describeMissingOwner({ spec, slot }: Task, service: Service, view: StoreView): string {
  const owner = view.services.byName(spec.network_owner);
  if (!owner) return 'to be created';
  if (owner.stopped) return 'to be started (it is stopped)';
  if (owner.spec.task_template.network_owner !== '') return 'to have a network of its own';
  if (service.spec.mode.replicated && slot > (owner.spec.mode.replicated?.replicas ?? 0))
    return `to have a replica ${slot}`;
  return `to be ${requiresHealthyOwner(service.spec, owner.spec.name) ? 'healthy' : 'started'}${slot === 0 ? ' on its node' : ''}`;
}

/** Returns why the task must be replaced for the sake of its pod, or undefined if it need not be. */
export function findPodStopReason(plan: ReconcilePlan, task: Task): TaskError | undefined {
  if (hasTerminated(task)) return undefined;
  if (task.owner_task)
    return hasLostOwner(task, task.owner_task.id, plan.view) ? createOwnerEndedError(task) : undefined;
  const member = mayHaveContainer(task, plan.view) ? findUnplacedMember(task, plan.view) : undefined;
  if (!member) return undefined;
  plan.scheduleWakeup(plan.now + RECHECK_MS);
  if (!mustFollowMembers(task, plan.view)) return undefined;
  const err = `service ${member.spec.name}, which shares its network, cannot run on its node`;
  return { err, reason_code: 'follows_member' };
}

/**
 * Whether the leader must stop a member's task because its owner's task is gone. If the owner's task is only being
 * stopped, and its node is reachable, the leader does nothing. That node then waits for the member's open requests,
 * stops the member, and stops the owner last.
 */
function hasLostOwner(task: Task, ownerId: string, view: StoreView): boolean {
  const owner = view.tasks.get(ownerId);
  if (!owner || hasTerminated(owner)) return true;
  return !isDesiredToRun(owner) && (isOnLostNode(owner, view) || !isAtLeast(task.status.state, 'assigned'));
}

/** Returns a member service whose task in the slot of this owner's task has no node yet. */
function findUnplacedMember({ service_id, service_name, slot }: Task, view: StoreView): Service | undefined {
  const isUnplaced = (task: Task): boolean => isDesiredToRun(task) && !isAtLeast(task.status.state, 'assigned');
  const members = slot === 0 ? [] : listPodMembers(service_name, view);
  const member = members.find(({ id }) => [...view.tasks.bySlot(id, slot)].some(isUnplaced));
  // Return the member only if the owner's task has no successor yet. A successor has already been placed with the
  // members' requirements in mind.
  return member && [...view.tasks.bySlot(service_id, slot)].filter(isDesiredToRun).length === 1 ? member : undefined;
}

/**
 * Whether the node of an owner's task does not suit the pod's members, while another node suits the whole pod. False
 * while the members' requirements are not known yet (`isUnsettled`).
 */
export function mustFollowMembers(task: Task, view: StoreView): boolean {
  const service = view.services.get(task.service_id);
  if (!service) return false;
  const tasks = [...view.tasks.bySlot(service.id, task.slot)];
  const version = resolveSlotVersion(tasks, service, view);
  const data_node_id = findSlotDataNode(tasks, version, view);
  const hypotheticalSuccessor = {
    ...task,
    spec: version.spec.task_template,
    node_id: '',
    replaces: '',
    follows: task.id,
    data_node_id,
  };
  const pod = findPodRequirement(hypotheticalSuccessor, view);
  const currentNode = view.nodes.get(task.node_id);
  if (!pod || !currentNode || pod.isUnsettled || pod.fits(buildNodeInfoWithout(view, currentNode, [task.id])))
    return false;
  const [requirements, volumePlacement] = [
    TaskRequirements.forTask(hypotheticalSuccessor, view, pod),
    new VolumePlacement(view, hypotheticalSuccessor),
  ];
  const suits = (node: Node): boolean =>
    volumePlacement.allows(node.id) && requirements.fits(buildNodeInfoWithout(view, node, []));
  return [...view.nodes.values()].some((node) => node !== currentNode && suits(node));
}
