/**
 * Decides what one service needs. Its parts:
 * - reconcile-replicated.ts, reconcile-global.ts and reconcile-jobs.ts: which slots there should be
 * - slot.ts: the tasks of one slot
 * - dependencies.ts: whether new tasks may start
 * - slot-version.ts: which version a slot runs meanwhile
 * - relocate.ts: moves to other nodes
 * - pods.ts: services that share a network namespace
 * - canary.ts: a new version beside the stable one
 * - update.ts: rolling updates
 * - prepare-ahead.ts: the next batch of an update
 * - voluntary-stop.ts: when a member of a clustered store may stop
 * - stopped.ts: services that a user has stopped
 */
import { rfc3339 } from '../../../lib/clock.js';
import { listGroupServices } from '../../../model/disruption/availability.js';
import { routePortsOf } from '../../../model/route/ports.js';
import { isOnTrial } from '../../../model/service/canary.js';
import { isGlobal, isJob } from '../../../model/service/job-runs.js';
import { isPutOff, isUpdatePaused } from '../../../model/service/update-state.js';
import { isWanted } from '../../../model/task/state.js';
import type { Service, Task, UpdateStatus } from '../../../proto/types.js';
import { Plan, type Context, type Waits } from '../../rules/tasks/plan.js';
import { stableVersion } from '../../rules/tasks/slot-version.js';
import { isDirty } from '../../rules/tasks/task.js';
import { beginCanaries, settleCanaries, tryCanaries } from './canary.js';
import { admit, hasBeenPastNew, waitsForDependents, waitsOf } from './dependencies.js';
import { endTasksOfLeftNodes } from './left-nodes.js';
import { isResuming } from './outage.js';
import { podNamesOf } from './pods.js';
import { dropPreparedTasks } from './prepare-ahead.js';
import { reconcileGlobal } from './reconcile-global.js';
import { endEarlierRuns, endTasksOfRemovedNodes, reconcileReplicatedJob } from './reconcile-jobs.js';
import { reconcileReplicated, removeAll } from './reconcile-replicated.js';
import { relocateService } from './relocate.js';
import { carryOver, endRun, followSchedule, isBetweenRuns } from './schedule.js';
import { dismiss } from './slot.js';
import { reconcileStopped } from './stopped.js';
import { dateUpdate, forgetPreviousSpec, turnsTaken, updateService } from './update.js';
import { clearEndedWaits } from './voluntary-stop.js';
import { noteZoneWarning, type ZoneWarning } from './zone-check.js';

/**
 * Returns a plan with the next changes, which may be only a part. Call it again after each commit, until the plan is
 * empty.
 */
export function reconcile(context: Context, serviceId: string, zoneWarning: ZoneWarning = () => ''): Plan {
  const { view } = context;
  const service = view.services.get(serviceId);
  const plan = new Plan(context, service?.spec.task_template);
  endTasksOfLeftNodes(plan, view.tasks.byService(serviceId));
  if (plan.changes.length > 0) return plan;
  if (!service) {
    if (!view.tasks.get(serviceId)?.run) removeAll(plan, view.tasks.byService(serviceId)); // not the task of a `swarm run`
    return plan;
  }
  if (noteZoneWarning(plan, service, zoneWarning) || dropPreparedTasks(plan, service)) return plan;
  if (service.stopped) {
    reconcileStopped(plan, service);
    return plan;
  }
  if (service.run_skipped && !isJob(service)) {
    // The tasks are stopped but not removed, since their logs show why a release has failed.
    for (const task of view.tasks.byService(serviceId)) if (isWanted(task) && !plan.full) dismiss(plan, task);
    return plan;
  }
  plan.isResuming = isResuming(service, view);
  plan.waits = waitsOf(plan, service);
  if (plan.waits)
    plan.heeded.push(...new Set([...service.spec.depends_on.map((one) => one.service), ...plan.waits.services]));
  // If any member of the quorum group is waiting, this service may start before its dependencies: see
  // `isDependencyDeadlock`.
  if (plan.waits) plan.heeded.push(...listGroupServices(view, service).map(({ spec }) => spec.name));
  plan.heeded.push(...podNamesOf(service, view));
  if (isJob(service)) reconcileJob(plan, service);
  else reconcileService(plan, service);
  admit(plan, service);
  if (plan.changes.length === 0) clearEndedWaits(plan, service);
  return plan;
}

/** Jobs have no rolling updates. A change of the job or its schedule starts a new run. */
function reconcileJob(plan: Plan, job: Service): void {
  const isScheduled = job.spec.schedule !== '';
  if (isScheduled && (carryOver(plan, job) || followSchedule(plan, job))) return;
  if (isScheduled && isBetweenRuns(job)) return endTasksOfRemovedNodes(plan, job);
  endEarlierRuns(plan, job);
  if (plan.changes.length > 0 || job.run_skipped) return;
  if (isGlobal(job)) reconcileGlobal(plan, job);
  else reconcileReplicatedJob(plan, job);
  if (isScheduled && plan.changes.length === 0) endRun(plan, job);
}

function reconcileService(plan: Plan, service: Service): void {
  if (dateUpdate(plan, service) || forgetPreviousSpec(plan, service) || followRoutes(plan, service)) return;
  if (waitsForDependents(plan, service)) return;
  const hasCanaries = isOnTrial(service);
  if (plan.waits && !hasCanaries && putOffUpdate(plan, service, plan.waits)) return;
  if ((!plan.waits && beginCanaries(plan, service)) || settleCanaries(plan, service)) return;
  const slots = isGlobal(service)
    ? reconcileGlobal(plan, service)
    : reconcileReplicated(plan, service, service.spec.mode.replicated?.replicas ?? 1);
  // Moves and the rolling update need slots that are reconciled. If the slots have changes, the next reconciliation
  // continues here.
  if (plan.changes.length > 0) return;
  if (hasCanaries) return tryCanaries(plan, service, slots);
  relocateService(plan, service, slots, () => turnsTaken(plan, service, slots));
  if (plan.changes.length > 0 || plan.waits) return;
  const wasPutOff = isPutOff(service);
  const fresh = wasPutOff ? { ...service, update_status: null } : service;
  updateService(plan, fresh, slots);
  if (wasPutOff && plan.changes.length === 0) plan.updateService(fresh); // nothing is left to update
}

/**
 * Keeps `route_ports` of up-to-date tasks current, since routes change without a restart. A task must know its last
 * ports when a later version changes them. Returns whether it changed any task.
 */
function followRoutes(plan: Plan, service: Service): boolean {
  const ports = routePortsOf(service.spec);
  if (ports.length === 0 && !service.previous_spec?.routes.length) return false;
  for (const task of plan.view.tasks.byService(service.id)) {
    const differs = isWanted(task) && task.route_ports.join() !== ports.join();
    if (differs && !plan.full && !isDirty(task, service, plan.view)) plan.route(task, ports);
  }
  return plan.changes.length > 0;
}

/**
 * Records that the update waits for dependencies, if an earlier version is running. That version continues until they
 * are met (slot-version.ts), and then the update begins as usual. Returns whether it changed the service.
 */
function putOffUpdate(plan: Plan, service: Service, waits: Waits): boolean {
  const { view } = plan;
  // A task of the stable version may be `new` too, while its restart waits for a dependency.
  const isOfStable = (task: Task): boolean => !isDirty(task, stableVersion(service, view) ?? service, view);
  const isEarlier = (task: Task): boolean =>
    isWanted(task) && isDirty(task, service, view) && (hasBeenPastNew(task) || isOfStable(task));
  const isDue = isPutOff(service) || [...view.tasks.byService(service.id)].some(isEarlier);
  const message = `update waits for ${waits.summary}`;
  const { message: told, started_at } = service.update_status ?? { message: '', started_at: '' };
  if (!isDue || told === message || isUpdatePaused(service)) return false;
  const update_status: UpdateStatus = {
    state: 'updating',
    started_at: started_at || rfc3339(plan.now),
    completed_at: '',
    undated: false,
    message,
    reason_code: 'awaits_dependencies',
    awaited_services: waits.services,
    canary: null,
  };
  plan.updateService({ ...service, update_status });
  return true;
}
