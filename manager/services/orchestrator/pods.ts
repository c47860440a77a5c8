/**
 * Reconciles the tasks of a pod: services that share a network namespace (`network_mode: service:NAME`). The named
 * service is the owner, and the services that join its namespace are members. Their tasks are paired by slot, and are
 * placed, moved and stopped together. Pure.
 */
import type { Millis } from '../../../lib/clock.js';
import type { TaskError } from '../../../model/reasons.js';
import { ownerEnded } from '../../../model/task/pod.js';
import { isAtLeast, isWanted } from '../../../model/task/state.js';
import type { Node, Service, Task } from '../../../proto/types.js';
import { Demands } from '../../rules/placement/demands.js';
import { nodeWithout } from '../../rules/placement/place.js';
import { dataHomeOf, podDemand } from '../../rules/placement/pod-demand.js';
import { VolumeTerms } from '../../rules/placement/volume-terms.js';
import type { Plan, Waits } from '../../rules/tasks/plan.js';
import { awaitsHealth, membersOf, ownerTaskFor } from '../../rules/tasks/pods.js';
import { versionFor } from '../../rules/tasks/slot-version.js';
import { hasEnded, isAlive, isLost } from '../../rules/tasks/task.js';
import { dataNodeOf } from '../../rules/volumes/data-node.js';
import { shownNode } from '../../rules/volumes/find.js';
import { isKnown, needsOf } from '../../rules/volumes/needs.js';
import type { StoreView } from '../../store/types.js';

const CHECK_MS: Millis = 10_000; // no event reports that other services have freed resources

/** Returns the names of the other services in this service's pod, whose tasks affect its tasks. */
export function podNamesOf(service: Service, view: StoreView): string[] {
  const names = new Set(membersOf(service.spec.name, view).map(({ spec }) => spec.name));
  names.add(service.spec.task_template.network_owner);
  for (const { spec } of view.tasks.byService(service.id)) names.add(spec.network_owner);
  names.delete('');
  return [...names];
}

type Admission = { owner: Task; waits?: never } | { owner?: never; waits: Waits };

/** Returns the owner's task that a member's new task joins, or else what the new task waits for. */
export function admission(task: Task, service: Service, view: StoreView): Admission {
  const name = task.spec.network_owner;
  const waitingFor = (summary: string): Admission => ({
    waits: { message: `waiting for ${summary}`, summary, services: [name] },
  });
  const owner = ownerTaskFor(task, service.spec, view);
  if (!owner) return waitingFor(`service ${name}, whose network it shares, ${lackOfOwner(task, service, view)}`);
  const unknown = needsOf(task, service, view).find((need) => !isKnown(need));
  if (unknown) return waitingFor(`the nodes to say who has volume ${unknown.name}`);
  const home = dataHomeOf(task, view) ?? owner.node_id;
  if (home === owner.node_id) return { owner };
  const [there, here] = [home, owner.node_id].map((id) => shownNode(view, id));
  return waitingFor(
    `service ${name}, whose network it shares, to come to its data on ${there}. "swarm volume move" brings that to ${here}`,
  );
}

function lackOfOwner({ spec, slot }: Task, service: Service, view: StoreView): string {
  const owner = view.services.byName(spec.network_owner);
  if (!owner) return 'to be created';
  if (owner.stopped) return 'to be started (it is stopped)';
  if (owner.spec.task_template.network_owner !== '') return 'to have a network of its own';
  if (service.spec.mode.replicated && slot > (owner.spec.mode.replicated?.replicas ?? 0))
    return `to have a replica ${slot}`;
  return `to be ${awaitsHealth(service.spec, owner.spec.name) ? 'healthy' : 'started'}${slot === 0 ? ' on its node' : ''}`;
}

/** Returns why the task must be replaced for the sake of its pod, or undefined if it need not be. */
export function whyOffPod(plan: Plan, task: Task): TaskError | undefined {
  if (hasEnded(task)) return undefined;
  if (task.owner_task) return hasLostOwner(task, task.owner_task.id, plan.view) ? ownerEnded(task) : undefined;
  const member = isAlive(task, plan.view) ? waitingMemberOf(task, plan.view) : undefined;
  if (!member) return undefined;
  plan.wake(plan.now + CHECK_MS);
  if (!mustFollowMembers(task, plan.view)) return undefined;
  const err = `service ${member.spec.name}, which shares its network, cannot run on its node`;
  return { err, reason_code: 'follows_member' };
}

/** While the owner's node is up, that node stops the member itself: after the last request, and before the owner. */
function hasLostOwner(task: Task, ownerId: string, view: StoreView): boolean {
  const owner = view.tasks.get(ownerId);
  if (!owner || hasEnded(owner)) return true;
  return !isWanted(owner) && (isLost(owner, view) || !isAtLeast(task.status.state, 'assigned'));
}

function waitingMemberOf({ service_id, service_name, slot }: Task, view: StoreView): Service | undefined {
  const isUnplaced = (task: Task): boolean => isWanted(task) && !isAtLeast(task.status.state, 'assigned');
  const members = slot === 0 ? [] : membersOf(service_name, view);
  const member = members.find(({ id }) => [...view.tasks.bySlot(id, slot)].some(isUnplaced));
  // If the owner's task already has a successor, that was placed with the members' requirements in mind.
  return member && [...view.tasks.bySlot(service_id, slot)].filter(isWanted).length === 1 ? member : undefined;
}

/** Whether the node of an owner's task does not suit the pod's members, while another node suits the whole pod. */
export function mustFollowMembers(task: Task, view: StoreView): boolean {
  const service = view.services.get(task.service_id);
  if (!service) return false;
  const tasks = [...view.tasks.bySlot(service.id, task.slot)];
  const version = versionFor(tasks, service, view);
  const data_node_id = dataNodeOf(tasks, version, view);
  const next = { ...task, spec: version.spec.task_template, node_id: '', replaces: '', follows: task.id, data_node_id };
  const pod = podDemand(next, view);
  const here = view.nodes.get(task.node_id);
  if (!pod || !here || pod.isUnsettled || pod.fits(nodeWithout(view, here, [task.id]))) return false;
  const [demands, terms] = [Demands.of(next, view, pod), new VolumeTerms(view, next)];
  const suits = (node: Node): boolean => terms.allows(node.id) && demands.fits(nodeWithout(view, node, []));
  return [...view.nodes.values()].some((node) => node !== here && suits(node));
}
