/**
 * Decides which members of a quorum group are available, and so whether another member may stop. A quorum group
 * consists of the replicas of a clustered data store, such as etcd, which must stop one at a time.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { compareNaturally } from '../../lib/human.js';
import { limits } from '../../lib/limits.js';
import type { MemberWait } from '../../proto/gen/swarm/v1/MemberWait.js';
import type { Node, Service, Task } from '../../proto/types.js';
import { getNodeReason, getTaskReason } from '../reasons.js';
import { hasHealthOrReadyCheck } from '../service/monitor.js';
import { isPortOverdue, isRunningAndReady } from '../task/readiness.js';
import { isTerminal, isDesiredToRun } from '../task/state.js';
import { type VolumeLookup } from '../volume/binding.js';
import { listRecordsUsedByTask } from '../volume/host-folder.js';
import { findQuorumGroup } from './members.js';

/** The parts of the cluster state that these rules read. */
export interface MemberLookup extends VolumeLookup {
  readonly nodes: { get(id: string): Node | undefined };
  readonly services: { get(id: string): Service | undefined; values(): Iterable<Service> };
  readonly tasks: { byService(serviceId: string): Iterable<Task> };
}

/** One slot of a service in a quorum group. */
export interface QuorumMember {
  /** Such as "etcd.2". */
  name: string;
  service: Service;
  slot: number;
  /** The task that serves, or else the newest desired task. */
  task: Task | undefined;
  state: 'available' | MemberWait['state'];
  /**
   * When the member becomes available, if it only needs to finish its warm-up: the time for which a new task must have
   * run before it counts as available.
   */
  availableAt?: Millis;
}

export type UnavailableMember = QuorumMember & { state: MemberWait['state'] };

type MemberStatus = Pick<QuorumMember, 'state' | 'availableAt'>;

/** The most severe state comes first. The first three need a user's action. */
const STATES_BY_SEVERITY: readonly MemberWait['state'][] = ['down', 'stopped', 'not_ready', 'stopping', 'starting'];

/** Returns all members of the service's quorum group, sorted by name. Empty if the service is in no group. */
export function listQuorumMembers(view: MemberLookup, service: Service, now: Millis): QuorumMember[] {
  return listGroupServices(view, service).flatMap((groupService) => listServiceMembers(view, groupService, now));
}

/**
 * Returns the services of the service's quorum group, sorted by name. Only a group that the user has named
 * (`quorum.group`) can span several services.
 */
export function listGroupServices(view: MemberLookup, service: Service): Service[] {
  const group = findQuorumGroup(service.spec);
  if (!group) return [];
  if (!service.spec.quorum?.group) return [service];
  return [...view.services.values()]
    .filter(({ spec }) => spec.quorum?.group && findQuorumGroup(spec)?.key === group.key)
    .sort((a, b) => compareNaturally(a.spec.name, b.spec.name));
}

/**
 * Returns an unavailable member that forbids stopping `tasks` together, or undefined if they may stop. A task that does
 * not serve may always stop, since otherwise no fix could reach a broken data store. `stopping`: the ids of tasks whose
 * stop is decided, but not committed yet.
 */
export function findUnavailableMember(
  view: MemberLookup,
  tasks: readonly Task[],
  now: Millis,
  stopping: ReadonlySet<string> = new Set(),
): UnavailableMember | undefined {
  const serving = tasks.filter((task) => servesAsMember(task, view));
  const isOther = ({ service, slot }: QuorumMember): boolean =>
    !serving.some((task) => task.service_id === service.id && task.slot === slot);
  return [...new Set(serving.flatMap(({ service_id }) => view.services.get(service_id) ?? []))]
    .flatMap((service) => listQuorumMembers(view, service, now))
    .filter(isOther)
    .map((member): QuorumMember => (stopping.has(member.task?.id ?? '') ? { ...member, state: 'stopping' } : member))
    .filter((member): member is UnavailableMember => member.state !== 'available')
    .sort((a, b) => STATES_BY_SEVERITY.indexOf(a.state) - STATES_BY_SEVERITY.indexOf(b.state))[0];
}

/**
 * Whether the data store may rely on the task, so that stopping the task would cost a member. A canary does not count.
 * Neither does a `withdrawn` task, which is unhealthy and is being stopped.
 */
export function servesAsMember(task: Task, view: Pick<MemberLookup, 'nodes'>): boolean {
  if (!isDesiredToRun(task) || task.canary || !isRunningAndReady(task) || task.status.withdrawn) return false;
  return !isNodeDown(task, view);
}

const isNodeDown = ({ node_id }: Task, { nodes }: Pick<MemberLookup, 'nodes'>): boolean =>
  node_id !== '' && (nodes.get(node_id)?.status.state ?? 'down') === 'down';

function listServiceMembers(view: MemberLookup, service: Service, now: Millis): QuorumMember[] {
  const serviceTasks = [...view.tasks.byService(service.id)].filter(({ canary }) => !canary);
  const bySlot = Map.groupBy(serviceTasks, ({ slot }) => slot);
  // After a scale-down, the remaining slot numbers may have gaps.
  const slots = new Set(serviceTasks.filter(isDesiredToRun).map(({ slot }) => slot));
  for (let slot = 1; slots.size < (service.spec.mode.replicated?.replicas ?? 0); slot++) slots.add(slot);
  return [...slots]
    .sort((a, b) => a - b)
    .map((slot) => {
      const tasks = bySlot.get(slot) ?? [];
      const task = tasks.find((candidate) => servesAsMember(candidate, view)) ?? tasks.findLast(isDesiredToRun);
      const status: MemberStatus = service.stopped ? { state: 'stopped' } : assessSlot(view, task, tasks, now);
      return { name: `${service.spec.name}.${slot}`, service, slot, task, ...status };
    });
}

/**
 * Returns the state of one member. `task`: the task that represents its slot. `tasks`: all tasks of the slot. A volume
 * has a `hold` while its tasks must stop for a move, a backup or a restore. A status is `unheard` if it is only the
 * last one known from before the node went down.
 */
function assessSlot(view: MemberLookup, task: Task | undefined, tasks: readonly Task[], now: Millis): MemberStatus {
  if (!task) return { state: 'down' };
  const node = view.nodes.get(task.node_id);
  // Right after a reboot, a task's status may still be the status from before the reboot.
  if (node?.reboot && node.reboot.state !== 'preparing') return { state: 'stopping' };
  if (isNodeDown(task, view)) return { state: 'down' };
  const isStopping = (other: Task): boolean =>
    !isDesiredToRun(other) && other.status.state === 'running' && !isNodeDown(other, view);
  if (tasks.some(isStopping)) return { state: 'stopping' };
  if (!node || !servesAsMember(task, view)) return { state: assessNonServingTask(task) };
  if (listRecordsUsedByTask(task, view).some(({ hold }) => hold) || isNetworkOwnerStopping(task, view))
    return { state: 'stopping' };
  if (node.status.state !== 'ready' || getNodeReason(node.status) === 'unreachable') return { state: 'not_ready' };
  if (task.status.unheard) return { state: 'starting' };
  const warmUpMs = hasHealthOrReadyCheck(task.spec) ? limits.member_checked_ms : limits.member_unchecked_ms;
  const age = now - parseTime(task.running_since);
  // `Math.abs`: a start time far in the future means that the clock was set back, and the member then counts as warmed
  // up.
  if (!(Math.abs(age) < warmUpMs)) return { state: 'available' };
  return { state: task.crashes > 0 ? 'not_ready' : 'starting', availableAt: now + warmUpMs - age };
}

/** The reason `volume_held` means that the task waits while its volume is moved, backed up or restored. */
function assessNonServingTask(task: Task): MemberWait['state'] {
  const { state, err } = task.status;
  if (state === 'pending' && err !== '') return getTaskReason(task.status) === 'volume_held' ? 'stopping' : 'down';
  return state === 'running' || isTerminal(state) || task.crashes > 0 || isPortOverdue(task) ? 'not_ready' : 'starting';
}

/** A task stops together with its owner, which is the task whose network namespace it shares. */
function isNetworkOwnerStopping({ owner_task: owner, spec }: Task, view: MemberLookup): boolean {
  if (!owner) return false;
  const service = [...view.services.values()].find((candidate) => candidate.spec.name === spec.network_owner);
  return ![...view.tasks.byService(service?.id ?? '')].some((task) => task.id === owner.id && isDesiredToRun(task));
}
