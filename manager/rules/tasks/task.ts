/** Whether the task is in a terminal state. */
import { parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { needsAddresses, getPublishedPorts } from '../../../model/network/needs.js';
import { hasRuntimeFault } from '../../../model/node/faults.js';
import { isSchedulableOrSuspect } from '../../../model/node/schedulable.js';
import { getTaskReason } from '../../../model/reasons.js';
import { listRoutePorts } from '../../../model/route/ports.js';
import { isGlobal } from '../../../model/service/job-runs.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { listAwaitedPorts } from '../../../model/stack/copy-ports.js';
import { deriveHostname, findLastHostname, getSlotKey, getsDefaultHostname } from '../../../model/task/hostname.js';
import { isAtLeast, isSelfTerminated, isTerminal, isDesiredToRun } from '../../../model/task/state.js';
import { isUpToDate } from '../../../model/task/up-to-date.js';
import { hasAwaitedVolumes } from '../../../model/volume/binding.js';
import { makeTask } from '../../../proto/objects.js';
import type { Node, Service, Task } from '../../../proto/types.js';
import { listSlotAnonymousVolumes } from './anonymous-volumes.js';
import type { StoreView } from '../../store/types.js';
import { needsListenerReport } from './waiting-sites.js';
import { AWAITS_ADDRESSES, PENDING_MESSAGE, type ReconcileContext } from './plan.js';
import { computeWaitEnd } from './wait.js';

const BLANK_TASK = makeTask({});

export const hasTerminated = (task: Task): boolean => isTerminal(task.status.state);

/**
 * Whether the task terminated without being told to stop. Restart policies and failure actions apply only to such
 * tasks. A task that was lost with its node or engine (`unheard`) does not count.
 */
export function exitedOnItsOwn({ status: { state, unheard } }: Task): boolean {
  return !unheard && isSelfTerminated(state);
}

/** Whether the task completed successfully, and its restart policy does not replace it. */
export function isFinished({ status, job_iteration, spec }: Task): boolean {
  return status.state === 'complete' && (job_iteration !== null || (spec.restart_policy?.condition ?? 'any') !== 'any');
}

/** Whether the task was told to stop because a user has stopped its service. */
export const wasStoppedWithService = (task: Task | undefined): boolean =>
  task?.desired_state === 'shutdown' && getTaskReason(task.status) === 'service_stopped';

/**
 * Whether the task currently cannot be placed: the scheduler found no node, or the allocator no address. Waiting for a
 * volume hold does not count, since a hold ends by itself.
 */
export function isUnschedulable({ status }: Task): boolean {
  const { state, err } = status;
  if (err === '') return false;
  const reason = getTaskReason(status);
  return state === 'pending' ? reason !== 'volume_held' : state === 'new' && reason === 'awaits_addresses';
}

/** Whether the task's node was removed or is down. */
export function isOnLostNode(task: Task, view: StoreView): boolean {
  if (task.node_id === '') return false;
  const node = view.nodes.get(task.node_id);
  return node === undefined || node.status.state === 'down';
}

/** Whether the task may have a container on a node that responds. */
export function mayHaveContainer(task: Task, view: StoreView): boolean {
  const isAssigned = task.node_id !== '' && isAtLeast(task.status.state, 'assigned');
  return isAssigned && !hasTerminated(task) && !isOnLostNode(task, view);
}

/** Whether the task is desired to run and is running on a node that is up, as far as the managers know. */
export function isRunningAsDesired(task: Task, view: StoreView): boolean {
  return isDesiredToRun(task) && task.status.state === 'running' && !isOnLostNode(task, view);
}

/** Whether the task's container is up but has not passed its first check. Requests may already be waiting for it. */
export const isAboutToRun = (task: Task): boolean =>
  task.desired_state === 'running' && task.status.state === 'starting';

export function isRunningReplica(task: Task, service: Service): boolean {
  return Boolean(service.spec.mode.replicated) && task.status.state === 'running' && task.desired_state === 'running';
}

/**
 * Whether a task that must leave a drained node is moved like in a rolling update instead of being stopped at once (see
 * relocate.ts). It then stays if no other node can take it.
 */
export function needsRollingMove(task: Task, service: Service): boolean {
  return isRunningReplica(task, service) || (Boolean(service.spec.mode.replicated) && isAboutToRun(task));
}

/**
 * Whether the task is on a node where it must not run: the node is removed, down (unless no other node may run the
 * task, see `isStranded`) or drained, or no longer meets the task's constraints. A task may stay on a drained node
 * while it is being moved, or if its move has failed.
 */
export function isMisplaced(task: Task, service: Service, view: StoreView, isStranded: boolean): boolean {
  if (task.node_id === '') return false;
  const node = view.nodes.get(task.node_id);
  if (node === undefined) return true;
  if (node.status.state === 'down') return !isStranded;
  if (node.spec.availability === 'drain') return !needsRollingMove(task, service) && task.move_failure === '';
  return violatesPlacement(task, service, view);
}

/**
 * Whether the task is stranded: its node is down, and no other available node may run it, for example because its
 * constraints name the node with its data, or because the service is global. Replacing the task would gain nothing. It
 * may still be running there, and continues when the node is back.
 */
export function isStranded(task: Task, service: Service, view: StoreView, hasAvailableNode: () => boolean): boolean {
  const node = view.nodes.get(task.node_id);
  if (node?.status.state !== 'down' || node.spec.availability === 'drain') return false;
  if (violatesPlacement(task, service, view)) return false;
  return isGlobal(service) || !hasAvailableNode();
}

/**
 * Returns until when a task waits for its down node although other nodes could run it, or undefined if it does not
 * wait. Waiting is worthwhile, since a daemon, engine or host usually restarts quickly. On another node, the task would
 * start with an empty volume, or a job would do its work twice.
 */
export function computeNodeWaitDeadline(
  task: Task,
  service: Service,
  view: StoreView,
  now: Millis,
): Millis | undefined {
  const node = view.nodes.get(task.node_id);
  if (node?.spec.availability === 'drain') return undefined;
  const hasData = task.running_since !== '' || task.data_node_id === task.node_id;
  const isWorthWait = hasAwaitedVolumes(task, service, { isReboot: Boolean(node?.reboot) });
  if (!mayBeRunningJob(task) && !(hasData && isWorthWait)) return undefined;
  if (violatesPlacement(task, service, view)) return undefined;
  return node && computeNodeReturnDeadline(node, now);
}

/** Returns until when a down node is expected back, or undefined if it is not down or has been down for too long. */
export function computeNodeReturnDeadline({ status, reboot }: Node, now: Millis): Millis | undefined {
  if (status.state !== 'down') return undefined;
  const defaultDeadline = computeWaitEnd(parseTime(status.down_since), limits.node_patience_ms, now);
  const until = reboot ? Math.max(defaultDeadline, parseTime(reboot.until)) : defaultDeadline;
  return until > now ? until : undefined;
}

/** Whether the task belongs to a replicated job and may be running, whatever its node has reported. */
function mayBeRunningJob({ job_iteration, slot, status, desired_state }: Task): boolean {
  return job_iteration !== null && slot !== 0 && desired_state === 'running' && isAtLeast(status.state, 'assigned');
}

/** Whether any node accepts tasks of the service, and has a working container runtime. */
export function hasAvailableNode(service: Service, view: StoreView): boolean {
  for (const node of view.nodes.values()) if (acceptsServiceTasks(node, service) && !hasRuntimeFault(node)) return true;
  return false;
}

/**
 * Whether the node is ready and active, and meets the service's constraints and platforms. Free resources are not
 * considered.
 */
export function acceptsServiceTasks(node: Node, service: Service): boolean {
  return isSchedulableOrSuspect(node) && fitsPlacement(node, service);
}

/** Whether the task's node no longer meets the placement constraints. */
export function violatesPlacement(task: Task, service: Service, view: StoreView): boolean {
  const node = view.nodes.get(task.node_id);
  // If the service's constraints have changed, its rolling update moves the task instead. A paused node keeps its tasks
  // (as in swarmkit).
  return node?.spec.availability === 'active' && !isTaskOutdated(task, service, view) && !fitsPlacement(node, service);
}

/** Whether the task must be replaced because its service has changed. */
export const isTaskOutdated = (task: Task, service: Service, view: StoreView): boolean =>
  !isUpToDate(task, service, view.nodes);

/**
 * Creates a task for a slot (replicated) or a node (global). `fields` are copied into the task, and mostly carry over
 * what is known about the slot's earlier tasks. It begins as `new` if it needs addresses from the allocator or a
 * network namespace to join, and otherwise as `pending`. While the service waits for its `depends_on`, the task is
 * stored as `new` in any case (see dependencies.ts).
 */
export function createTask(
  { view, newId, now }: ReconcileContext,
  service: Service,
  place: { slot?: number; node_id?: string; canary?: boolean },
  fields: Partial<
    Pick<
      Task,
      'crashes' | 'ran_well' | 'extra_start_time' | 'first_start_time' | 'quick_checks' | 'data_node_id' | 'follows'
    >
  > & {
    desired_state: 'ready' | 'running';
    start_after?: string;
    replaces?: string;
    move_failure?: string;
    prepared_ahead?: boolean;
  },
): Task {
  /**
   * The ports to which the reverse proxy sends the service's requests. With `checks_ports`, a task without a health
   * check only counts as running once they accept connections.
   */
  const route_ports = listRoutePorts(service.spec);
  const awaitedPorts = listAwaitedPorts({ route_ports, service_labels: service.spec.labels });
  const created: Task = {
    ...BLANK_TASK,
    id: newId(),
    service_id: service.id,
    service_name: service.spec.name,
    service_labels: service.spec.labels,
    ...place,
    spec_version: service.spec_version,
    job_iteration: service.job_status?.job_iteration ?? null,
    ports: getPublishedPorts(service.spec),
    route_ports,
    checks_ports: awaitedPorts.length > 0,
    reports_listener: needsListenerReport(service, view),
    default_hostname: chooseDefaultHostname(view, service, place),
    // A canary runs beside the task that has the slot's volumes.
    anonymous_volumes: place.canary ? [] : listSlotAnonymousVolumes(view, service.spec, place),
    confinement: service.confinement,
    status: { ...BLANK_TASK.status, state: 'pending', timestamp: formatRfc3339(now), message: PENDING_MESSAGE },
    ...fields,
    // The service's own object, not a copy, so that the raft log and the managers' memory hold it only once (see
    // manager/store).
    spec: service.spec.task_template,
  };
  const isBlocked = needsAddresses(created) || created.spec.network_owner !== '';
  return isBlocked ? { ...created, status: { ...created.status, state: 'new', ...AWAITS_ADDRESSES } } : created;
}

/** A slot keeps the name that it has, even a container's id, since its data may be under it. */
function chooseDefaultHostname(
  view: StoreView,
  { id, spec, restored_hostnames }: Service,
  { slot = 0, node_id = '' }: Partial<Pick<Task, 'slot' | 'node_id'>>,
): string {
  if (!getsDefaultHostname(spec, listSlotAnonymousVolumes(view, spec, { slot, node_id }))) return '';
  return (
    findLastHostname(listSlotTasks(view, { service_id: id, slot, node_id })) ??
    restored_hostnames[getSlotKey({ slot, node_id })] ??
    deriveHostname({ service_name: spec.name, slot, node_id })
  );
}

/** Returns all tasks in the same slot as the given task, oldest first. */
export function listSlotTasks(
  view: StoreView,
  { service_id, slot, node_id }: Pick<Task, 'service_id' | 'slot' | 'node_id'>,
): Task[] {
  if (slot !== 0) return [...view.tasks.bySlot(service_id, slot)];
  return [...view.tasks.byNode(node_id)].filter((task) => task.service_id === service_id && task.slot === 0);
}
