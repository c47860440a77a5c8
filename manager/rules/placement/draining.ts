/**
 * Decides when a replaced task may keep its open requests beyond the drain timeout (`Task.draining`), and what ends
 * that. Nothing but a node's drain waits for a draining task, so whatever needs it gone must be a reason here. Pure.
 */
import { formatRfc3339, millisToNanos, parseTime, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { formatDuration } from '../../../lib/units.js';
import { listKeptDirectories } from '../../../model/directories/shared-writers.js';
import { findQuorumGroup } from '../../../model/disruption/members.js';
import { getDrainDeadline } from '../../../model/node/drain.js';
import type { TaskError } from '../../../model/reasons.js';
import { getServiceDrainTimeout, isDraining } from '../../../model/route/drain.js';
import { formatTaskName } from '../../../model/task/name.js';
import { isDesiredToRun, occupiesNode } from '../../../model/task/state.js';
import { writesToVolume } from '../../../model/volume/names.js';
import type { Service, Task } from '../../../proto/types.js';
import type { StoreMoment, StoreView } from '../../store/types.js';
import { fitsOnNode } from './node-fit.js';
import { listVolumeNeeds } from '../volumes/needs.js';
import { findVolumeStopReason } from '../volumes/slot-volumes.js';
import { movesStartFirst, updatesStartFirst } from '../volumes/task-order.js';
import { isOnLostNode, isRunningAsDesired, isTaskOutdated, listSlotTasks } from '../tasks/task.js';
import { computeWaitEnd } from '../tasks/wait.js';

const MORE_TIME_ADVICE = 'For more time, raise stop_grace_period';

export function isTaskDraining(taskId: string, view: StoreView): boolean {
  const task = view.tasks.get(taskId);
  return task !== undefined && isDraining(task);
}

/** Returns the task as draining, or undefined if it may not drain. Call it for a task whose requests take long. */
export function beginDraining(task: Task, moment: StoreMoment): Task | undefined {
  const { view, now } = moment;
  if (task.draining || !isStopping(task) || hasError(task)) return undefined;
  if (!listSlotTasks(view, task).some((other) => isRunningAsDesired(other, view) && !other.prepared_ahead))
    return undefined;
  const draining = { ...task, draining: { since: formatRfc3339(now), has_ended: false } };
  return findEndReason(draining, moment, []) === undefined ? draining : undefined;
}

/**
 * Returns the task with the end of its draining and the reason, or undefined if it may go on. `unplaced` are the tasks
 * of all services that find no node or no address.
 */
export function endDraining(task: Task, moment: StoreMoment, unplaced: readonly Task[]): Task | undefined {
  const reason = task.draining ? findEndReason(task, moment, unplaced) : undefined;
  if (!task.draining || reason === undefined) return undefined;
  const error: TaskError = { err: `its open requests got no more time: ${reason}`, reason_code: 'draining_ended' };
  return { ...withError(task, error), draining: { ...task.draining, has_ended: true } };
}

/** Returns the task with an error that reports its cut requests, or undefined if it needs no change. */
export function recordCutRequests(task: Task, view: StoreView): Task | undefined {
  const spec = view.services.get(task.service_id)?.spec;
  if (!spec || !isStopping(task) || hasError(task)) return undefined;
  const time = `${formatDuration(millisToNanos(getServiceDrainTimeout(spec)))}${task.draining ? ' without progress' : ''}`;
  return withError(task, {
    err: `open requests were cut after ${time}. ${MORE_TIME_ADVICE}`,
    reason_code: 'requests_cut',
  });
}

const isStopping = (task: Task): boolean => !isDesiredToRun(task) && task.status.state === 'running';
/** Other decisions depend on the reason for which a task was stopped, so it is never replaced. */
const hasError = ({ status }: Task): boolean => status.err !== '' || status.reason_code !== '';
const withError = (task: Task, error: TaskError): Task =>
  hasError(task) ? task : { ...task, status: { ...task.status, ...error } };

/** Returns when a draining task's time is over, if nothing else ends it before. */
export const computeDrainingDeadline = (task: Task, moment: StoreMoment): Millis =>
  Math.min(computeTimeLimit(task, moment), findNodeDeadline(task, moment.view));

function computeTimeLimit({ service_id, draining }: Task, { view, now }: StoreMoment): Millis {
  const spec = view.services.get(service_id)?.spec;
  const duration = Math.max(limits.route_transfer_ms_max, spec ? getServiceDrainTimeout(spec) : 0);
  return computeWaitEnd(parseTime(draining?.since ?? ''), duration, now);
}

function findNodeDeadline({ node_id }: Task, view: StoreView): Millis {
  const node = view.nodes.get(node_id);
  return node?.spec.availability === 'drain' ? getDrainDeadline(node) : Infinity;
}

function findEndReason(task: Task, moment: StoreMoment, unplaced: readonly Task[]): string | undefined {
  const { view, now } = moment;
  const service = view.services.get(task.service_id);
  if (!service) return 'its service was removed';
  if (service.stopped) return 'its service was stopped';
  if (task.desired_state === 'remove' || !listSlotTasks(view, task).some(isDesiredToRun)) return 'it has no successor';
  if (wasRolledBack(task, service, view)) return 'its version was rolled back';
  if (isOnLostNode(task, view)) return 'its node is down';
  if (view.nodes.get(task.node_id)?.reboot) return 'its host reboots';
  if (task.status.withdrawn) return 'its host or its container shuts down';
  if (findNodeDeadline(task, view) <= now) return "the deadline of its node's drain has passed";
  if (computeTimeLimit(task, moment) <= now) return `they have reached the time limit. ${MORE_TIME_ADVICE}`;
  if (findVolumeStopReason(task, service, view)) return 'a backup, a move or a restore needs its volume';
  if (!mayRunBesideSuccessors(task, service, view)) return 'the next task of its service may not run beside it';
  if (task.networks.some(({ network_id }) => view.networks.get(network_id)?.pending_delete))
    return 'its network was removed';
  const blocked = unplaced.find((other) => isBlockedByDraining(other, task, view));
  return blocked && `${formatTaskName(blocked)} needs its resources`;
}

/** A version that was rolled back may do harm besides its requests, as by background jobs. */
const wasRolledBack = (task: Task, service: Service, view: StoreView): boolean =>
  (service.update_status?.state.startsWith('rollback') ?? false) && isTaskOutdated(task, service, view);

/** Whether the service's tasks of today may run beside this earlier one. */
export function mayRunBesideSuccessors(task: Task, service: Service, view: StoreView): boolean {
  if (findQuorumGroup(service.spec) || listKeptDirectories(task, view).length > 0) return false;
  // The scheduler makes later writers of such a volume wait for one that is stopping.
  if (listVolumeNeeds(task, service, view).some(({ name, isShared }) => !isShared && writesToVolume(task, name)))
    return false;
  return (isTaskOutdated(task, service, view) ? updatesStartFirst : movesStartFirst)(task, service, view);
}

/** Whether the task has begun to drain, and still has its resources, even if its draining has ended. */
export const holdsResourcesForDraining = (task: Task): boolean => task.draining !== null && occupiesNode(task);

/** Whether `waiting` lacks an address in a network of `draining`, or would fit on its node without the draining tasks. */
export function isBlockedByDraining(waiting: Task, draining: Task, view: StoreView): boolean {
  if (waiting.status.state === 'new')
    return draining.networks.some(({ network_id }) => needsAddressFromNetwork(waiting, network_id, view));
  const { node_id: nodeId } = draining;
  if (waiting.node_id !== '' && waiting.node_id !== nodeId) return false;
  const leaving = [...view.tasks.byNode(nodeId)].filter(holdsResourcesForDraining);
  return fitsOnNode(view, waiting, nodeId, ...leaving) && !fitsOnNode(view, waiting, nodeId);
}

function needsAddressFromNetwork({ spec, route_ports, ports }: Task, networkId: string, view: StoreView): boolean {
  if (!view.networks.get(networkId)?.spec.ingress) return spec.networks.some(({ target }) => target === networkId);
  return route_ports.length > 0 || ports.some(({ publish_mode }) => publish_mode === 'ingress');
}
