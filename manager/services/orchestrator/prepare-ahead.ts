/**
 * Creates the tasks of a rolling update's next batch while the current batch is still being checked, so that their
 * images, networks and containers exist when the update reaches their slots. Pure.
 *
 * A prepared task has the flag `prepared_ahead`, and the desired state `ready` unless start-ahead.ts starts it. It is
 * omitted from its `TaskSlot`, so no other decision sees it: it cannot stop an old task or fail an update. The flag is
 * cleared only when the update reaches the slot (the slot's "turn"). At most `parallelism` prepared tasks of a service
 * are desired at once, and each slot is prepared only once.
 */
import type { Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { findQuorumGroup } from '../../../model/disruption/members.js';
import { isMeshPort, getPublishedPorts } from '../../../model/network/needs.js';
import { hasRuntimeFault } from '../../../model/node/faults.js';
import { isInCanaryTrial } from '../../../model/service/canary.js';
import { isUpdateDeferred, isRollingBack, isUpdating } from '../../../model/service/update-state.js';
import { isRunningAndReady } from '../../../model/task/readiness.js';
import { isAfter, isAtLeast, isDesiredToRun } from '../../../model/task/state.js';
import type { Service, ServiceSpec, Task } from '../../../proto/types.js';
import { fitsOnNode } from '../../rules/placement/node-fit.js';
import type { ReconcilePlan, TaskSlot } from '../../rules/tasks/plan.js';
import { isInPod } from '../../rules/tasks/pods.js';
import {
  isTaskOutdated,
  isUnschedulable,
  createTask,
  isRunningAsDesired,
  acceptsServiceTasks,
  listSlotTasks,
} from '../../rules/tasks/task.js';
import { computeTrialPeriod } from '../../rules/tasks/track-record.js';
import { getUpdateRules } from '../../rules/tasks/update-rules.js';
import { startsBesideOld } from '../../rules/volumes/task-order.js';
import type { StoreView } from '../../store/types.js';
import { allowsStartAhead, hasStartedAhead, isSoundAhead, mayRunAhead, startAhead } from './start-ahead.js';

/**
 * Whether the service is in a rolling update whose tasks can be created early without harm. They cannot if they hold
 * something scarce, share a network namespace with other tasks (a pod), or are members of a replicated database that
 * stop one at a time (a quorum group).
 */
function mayPrepareAhead(service: Service, view: StoreView): boolean {
  const isRolling = isUpdating(service) && !isUpdateDeferred(service) && !isInCanaryTrial(service) && !service.stopped;
  if (!isRolling || [...view.volumes.byOwner(service.spec.name)].some(({ in_use }) => in_use)) return false;
  if (reservesRoom(service.spec) && !allowsStartAhead(service)) return false;
  return !claimsResources(service.spec) && !isInPod(service, view) && !findQuorumGroup(service.spec);
}

function reservesRoom({ task_template: { resources } }: ServiceSpec): boolean {
  const { nano_cpus = 0, memory_bytes = 0 } = resources?.reservations ?? {};
  return nano_cpus + memory_bytes > 0;
}

/**
 * Whether a task holds something exclusive from the moment of its placement: a device, a host port, or data.
 * `project_mounts` are mounts of files that a deploy has uploaded.
 */
function claimsResources(spec: ServiceSpec): boolean {
  const { resources, placement, container_spec: container } = spec.task_template;
  return (
    (resources?.reservations?.generic_resources.length ?? 0) > 0 ||
    (placement?.max_replicas ?? 0) > 0 ||
    !getPublishedPorts(spec).every(isMeshPort) ||
    container.mounts.some(({ type }) => type !== 'tmpfs') ||
    container.project_mounts.length > 0
  );
}

/**
 * Removes the prepared tasks that the update will not use, and stops those that have become unusable. A stopped task
 * stays stored until its slot's turn, so that the slot is not prepared again. Returns whether any task was changed.
 */
export function dropPreparedTasks(plan: ReconcilePlan, service: Service): boolean {
  const { view } = plan;
  const prepared = listPreparedTasks(service, view);
  if (prepared.length === 0) return false;
  if (prepared.some(hasStartedAhead)) plan.watchesOwnTasks = true;
  const isAllowed = mayPrepareAhead(service, view);
  let remaining = getUpdateRules(service).parallelism;
  for (const task of prepared) {
    if (plan.isFull) break;
    const slot = listSlotTasks(view, task).filter(({ prepared_ahead }) => !prepared_ahead);
    const isNeeded = isAllowed && belongsToCurrentUpdate(task, service) && findServingOldTask(slot, service, view);
    if (!isNeeded || (isDesiredToRun(task) && remaining-- <= 0)) plan.setDesiredState(task, 'remove');
    else if (isDesiredToRun(task) && !isUsable(task, service, view)) plan.setDesiredState(task, 'shutdown');
  }
  return plan.changes.length > 0;
}

/** `waiting` are the slots that have not had their turn yet, in update order. */
export function prepareNextBatch(plan: ReconcilePlan, service: Service, waiting: readonly TaskSlot[]): void {
  const { view } = plan;
  if (!mayPrepareAhead(service, view)) return;
  const updated = [...view.tasks.byService(service.id)].filter(
    (task) => isDesiredToRun(task) && !task.prepared_ahead && !isTaskOutdated(task, service, view),
  );
  // Wait until one task of the new version runs, since many bad versions never start. A rollback need not wait: its
  // version has run before.
  if (!isRollingBack(service) && !updated.some(isRunningAndReady)) return;
  // Wait until the current batch is prepared, so that the next batch does not compete with it for addresses, registries
  // or engines. `watchesOwnTasks` asks for another reconciliation when these tasks change.
  if (!updated.every(({ status }) => isAtLeast(status.state, 'ready'))) {
    plan.watchesOwnTasks = true;
    return;
  }
  const { parallelism } = getUpdateRules(service);
  const isOnTrial = mayRunAhead(service, view) && computeTrialPeriod(plan, service) > 0;
  let remaining = parallelism - listPreparedTasks(service, view).filter(isDesiredToRun).length;
  for (const slot of waiting.slice(0, parallelism)) {
    const old = findServingOldTask(slot.tasks, service, view);
    if (!old || findPreparedTask(slot, service, view)) continue;
    if (remaining-- <= 0 || plan.isFull) return;
    /** With stop-first, the new task names the old task that must stop before it starts. */
    const follows = startsBesideOld(slot.tasks, service, view) ? '' : old.id;
    if (isOnTrial && follows === '') startAhead(plan, service, slot);
    else if (!reservesRoom(service.spec))
      plan.createTask(createTask(plan, service, slot.place, { desired_state: 'ready', prepared_ahead: true, follows }));
  }
}

/**
 * Returns the extra delay before the next batch, if that batch is prepared. A prepared batch starts almost at once, so
 * without this delay a bad version would reach more slots before its first failure shows. Preparing thus saves the time
 * of pulls and slow engines, but keeps a minimum interval between batches.
 */
export function getPreparedBatchDelay(service: Service, view: StoreView): Millis {
  return !isRollingBack(service) && listPreparedTasks(service, view).some(isDesiredToRun)
    ? limits.prepared_batch_margin_ms
    : 0;
}

/** Returns the slot's prepared task. It is usable if it is desired to run, and `dropPreparedTasks` changed nothing. */
export function findPreparedTask({ place }: TaskSlot, { id }: Service, view: StoreView): Task | undefined {
  return listSlotTasks(view, { service_id: id, slot: 0, node_id: '', ...place }).find(isPrepared);
}

const isPrepared = (task: Task): boolean => task.prepared_ahead && task.desired_state !== 'remove';

const listPreparedTasks = ({ id }: Service, view: StoreView): Task[] =>
  [...view.tasks.byService(id)].filter(isPrepared);

/** An update that resumes after a pause counts only the tasks that were created since it resumed. */
const belongsToCurrentUpdate = (task: Task, { spec_version, update_status }: Service): boolean =>
  task.spec_version.index === spec_version.index && task.created_at >= (update_status?.started_at ?? '');

/**
 * Returns the slot's only task that is desired to run, if that task is running and outdated. Any other slot gets a new
 * task without waiting.
 */
function findServingOldTask(tasks: readonly Task[], service: Service, view: StoreView): Task | undefined {
  const [task, another] = tasks.filter(isDesiredToRun);
  return task && !another && isRunningAsDesired(task, view) && isTaskOutdated(task, service, view) ? task : undefined;
}

/** Whether the task can still take its turn, and the scheduler could still choose its node. */
function isUsable(task: Task, service: Service, view: StoreView): boolean {
  const isSound = hasStartedAhead(task)
    ? isSoundAhead(task) && mayRunAhead(service, view)
    : !isAfter(task.status.state, 'ready');
  if (!isSound || isUnschedulable(task)) return false;
  if (task.node_id === '') return true;
  const node = view.nodes.get(task.node_id);
  return (
    node !== undefined &&
    acceptsServiceTasks(node, service) &&
    !hasRuntimeFault(node) &&
    fitsOnNode(view, task, node.id)
  );
}
