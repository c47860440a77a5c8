/**
 * Reconciles one service: computes the changes that bring its tasks toward its spec. The parts are:
 * - reconcile-replicated.ts, reconcile-global.ts and reconcile-jobs.ts: which slots should exist
 * - slot.ts: the tasks of one slot
 * - anonymous-volumes.ts: which anonymous volumes the slots keep
 * - dependencies.ts: whether new tasks may start
 * - app-upgrade.ts: the wait for the backup before an app upgrade
 * - slot-version.ts: which version a slot runs while an update waits or is paused
 * - relocate.ts: moves to other nodes
 * - pods.ts: services that share a network namespace
 * - tmpfs-moves.ts: services that share a tmpfs volume
 * - canary.ts: canaries, which are tasks of a new version that run beside those of the old ("stable") version
 * - update.ts, update-progress.ts and update-status.ts: rolling updates
 * - prepare-ahead.ts and start-ahead.ts: the next batch of an update
 * - voluntary-stop.ts: when a member of a quorum group may stop
 * - stopped.ts: services that a user has stopped
 */
import { formatRfc3339 } from '../../../lib/clock.js';
import { listGroupServices } from '../../../model/disruption/availability.js';
import { listRoutePorts } from '../../../model/route/ports.js';
import { isInCanaryTrial } from '../../../model/service/canary.js';
import { isGlobal, isJobService } from '../../../model/service/job-runs.js';
import { isUpdateDeferred, isUpdatePaused } from '../../../model/service/update-state.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Service, Task, UpdateStatus } from '../../../proto/types.js';
import { needsListenerReport } from '../../rules/tasks/waiting-sites.js';
import { ReconcilePlan, type ReconcileContext, type StartBlocker } from '../../rules/tasks/plan.js';
import { findStableVersion } from '../../rules/tasks/slot-version.js';
import { isTaskOutdated } from '../../rules/tasks/task.js';
import { recordAnonymousVolumes, recordVolumesOfRemovedService } from './anonymous-volumes.js';
import { findGateBlocker, recordUpgradeStart } from './app-upgrade.js';
import { beginCanaries, promoteOrStopCanaryTasks, reconcileCanaries } from './canary.js';
import {
  admitNewTasks,
  hasLeftStateNew,
  waitsForDependents,
  findAssetWaitEnd,
  findDependencyBlocker,
} from './dependencies.js';
import { endTasksOfLeftNodes } from './left-nodes.js';
import { isResuming } from './outage.js';
import { listPodServiceNames } from './pods.js';
import { dropPreparedTasks } from './prepare-ahead.js';
import { reconcileGlobal } from './reconcile-global.js';
import { endEarlierRuns, endTasksOfRemovedNodes, reconcileReplicatedJob } from './reconcile-jobs.js';
import { reconcileReplicated, markForRemoval } from './reconcile-replicated.js';
import { relocateService } from './relocate.js';
import { carryOverTasks, endScheduledRun, applySchedule, isBetweenRuns } from './job-schedule.js';
import { stopTask } from './slot.js';
import { reconcileStopped } from './stopped.js';
import { requestTmpfsMove } from './tmpfs-moves.js';
import { countTurnsTaken } from './update-progress.js';
import { setUpdateStartTime, forgetPreviousSpec, reconcileUpdate } from './update.js';
import { clearEndedWaits } from './voluntary-stop.js';

/**
 * Returns a plan with the next changes, which may be only a part. Call it again after each commit, until the plan is
 * empty. A plan holds the writes of one transaction. `plan.waits` is set while new tasks must wait for `depends_on`,
 * and a change of any service in `plan.watchedServices` triggers another reconciliation.
 */
export function reconcileServiceById(context: ReconcileContext, serviceId: string): ReconcilePlan {
  const { view } = context;
  const service = view.services.get(serviceId);
  const plan = new ReconcilePlan(context, service?.spec.task_template);
  endTasksOfLeftNodes(plan, view.tasks.byService(serviceId));
  if (plan.changes.length > 0) return plan;
  if (!service) {
    if (recordVolumesOfRemovedService(plan, serviceId)) return plan;
    if (!view.tasks.get(serviceId)?.run) markForRemoval(plan, view.tasks.byService(serviceId)); // a one-off task of `swarm run` has no service, and stays
    return plan;
  }
  if (recordAnonymousVolumes(plan, service) || recordUpgradeStart(plan, service)) return plan;
  if (dropPreparedTasks(plan, service)) return plan;
  if (service.stopped) {
    reconcileStopped(plan, service);
    return plan;
  }
  if (service.run_skipped && !isJobService(service)) {
    // `run_skipped` marks a run-once service, such as a database migration, that a rollback has restored. It must not
    // run again. Its tasks are stopped but not removed, since their logs show why a deploy has failed.
    for (const task of view.tasks.byService(serviceId)) if (isDesiredToRun(task) && !plan.isFull) stopTask(plan, task);
    return plan;
  }
  plan.isResuming = isResuming(service, view);
  plan.waits = findGateBlocker(service) ?? findDependencyBlocker(plan, service);
  if (plan.waits)
    plan.watchedServices.push(
      ...new Set([...service.spec.depends_on.map((dependency) => dependency.service), ...plan.waits.services]),
    );
  // Also watch the members of the service's quorum group. If one of them is waiting, this service may have to start
  // before its dependencies: see `isDependencyDeadlock`.
  if (plan.waits) plan.watchedServices.push(...listGroupServices(view, service).map(({ spec }) => spec.name));
  plan.watchedServices.push(...listPodServiceNames(service, view));
  if (isJobService(service)) reconcileJob(plan, service);
  else reconcileLongRunning(plan, service);
  admitNewTasks(plan, service);
  if (plan.changes.length === 0) clearEndedWaits(plan, service);
  return plan;
}

/** Jobs have no rolling updates. A change of the job or its schedule starts a new run. */
function reconcileJob(plan: ReconcilePlan, job: Service): void {
  const isScheduled = job.spec.schedule !== '';
  if (isScheduled && (carryOverTasks(plan, job) || applySchedule(plan, job))) return;
  if (isScheduled && isBetweenRuns(job)) return endTasksOfRemovedNodes(plan, job);
  endEarlierRuns(plan, job);
  if (plan.changes.length > 0 || job.run_skipped) return;
  if (isGlobal(job)) reconcileGlobal(plan, job);
  else reconcileReplicatedJob(plan, job);
  if (isScheduled && plan.changes.length === 0) endScheduledRun(plan, job);
}

/**
 * Reconciles a service that is not a job. The first steps return true if they have planned a change or must wait, which
 * ends this round. `countTurnsTaken` counts the slots whose task is starting or not ready, to limit how many move at
 * once.
 */
function reconcileLongRunning(plan: ReconcilePlan, service: Service): void {
  if (setUpdateStartTime(plan, service) || forgetPreviousSpec(plan, service) || syncRoutePorts(plan, service)) return;
  if (requestListenerReports(plan, service) || waitsForDependents(plan, service)) return;
  const hasCanaries = isInCanaryTrial(service);
  if (plan.waits && !hasCanaries && deferUpdate(plan, service, plan.waits)) return;
  if ((!plan.waits && beginCanaries(plan, service)) || promoteOrStopCanaryTasks(plan, service)) return;
  const slots = isGlobal(service)
    ? reconcileGlobal(plan, service)
    : reconcileReplicated(plan, service, service.spec.mode.replicated?.replicas ?? 1);
  // Moves and the rolling update need slots that are reconciled. If the slots have changes, the next reconciliation
  // continues here.
  if (plan.changes.length > 0) return;
  if (hasCanaries) return reconcileCanaries(plan, service, slots);
  if (requestTmpfsMove(plan, service)) return;
  relocateService(plan, service, slots, () => countTurnsTaken(plan, service, slots));
  if (plan.changes.length > 0 || plan.waits) return;
  const wasDeferred = isUpdateDeferred(service);
  const undeferred = wasDeferred ? { ...service, update_status: null } : service;
  reconcileUpdate(plan, undeferred, slots);
  if (wasDeferred && plan.changes.length === 0) plan.updateService(undeferred); // nothing is left to update
}

/**
 * Keeps `route_ports` (the container ports to which the service's HTTP routes lead) of up-to-date tasks current, since
 * routes change without a restart. When a later version changes the ports, the old tasks must still know the ports that
 * they served. Returns whether it changed any task.
 */
function syncRoutePorts(plan: ReconcilePlan, service: Service): boolean {
  const ports = listRoutePorts(service.spec);
  if (ports.length === 0 && !service.previous_spec?.routes.length) return false;
  for (const task of plan.view.tasks.byService(service.id)) {
    const hasOtherPorts = isDesiredToRun(task) && task.route_ports.join() !== ports.join();
    if (hasOtherPorts && !plan.isFull && !isTaskOutdated(task, service, plan.view)) plan.setRoutePorts(task, ports);
  }
  return plan.changes.length > 0;
}

/** A site may begin to depend on a service whose tasks exist already. Returns whether it changed any task. */
function requestListenerReports(plan: ReconcilePlan, service: Service): boolean {
  if (!needsListenerReport(service, plan.view)) return false;
  for (const task of plan.view.tasks.byService(service.id))
    if (isDesiredToRun(task) && !task.reports_listener && !plan.isFull) plan.requestListenerReport(task);
  return plan.changes.length > 0;
}

/**
 * Records that the update waits for dependencies, if an earlier version is running. That version keeps running until
 * the dependencies are ready (slot-version.ts), and then the update begins as usual. Returns whether it changed the
 * service.
 */
function deferUpdate(plan: ReconcilePlan, service: Service, blocker: StartBlocker): boolean {
  const { view } = plan;
  // A rollback that waits for its assets must not become an update, which could have canaries, or be rolled back itself.
  const assetWaitEnd = findAssetWaitEnd(service, view);
  if (assetWaitEnd !== undefined && !findGateBlocker(service)) {
    plan.scheduleWakeup(assetWaitEnd);
    return false;
  }
  // A task of the stable (old) version also counts while it is in the state `new`, which happens when its restart waits
  // for a dependency.
  const isStableVersion = (task: Task): boolean =>
    !isTaskOutdated(task, findStableVersion(service, view) ?? service, view);
  const runsEarlierVersion = (task: Task): boolean =>
    isDesiredToRun(task) && isTaskOutdated(task, service, view) && (hasLeftStateNew(task) || isStableVersion(task));
  const mustDefer = isUpdateDeferred(service) || [...view.tasks.byService(service.id)].some(runsEarlierVersion);
  const message = `update waits for ${blocker.summary}`;
  const { message: currentMessage, started_at } = service.update_status ?? { message: '', started_at: '' };
  if (!mustDefer || currentMessage === message || isUpdatePaused(service)) return false;
  const update_status: UpdateStatus = {
    state: 'updating',
    started_at: started_at || formatRfc3339(plan.now),
    completed_at: '',
    undated: false,
    message,
    reason_code: 'awaits_dependencies',
    awaited_services: blocker.services,
    canary: null,
  };
  plan.updateService({ ...service, update_status });
  return true;
}
