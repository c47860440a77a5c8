/**
 * Writes a service's `update_status`, and pauses or rolls back an update that has failed. The writes are added to
 * `plan`, which collects the changes of one reconciliation of the service.
 */
import { parseTime } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { formatRfc3339 } from '../../../lib/clock.js';
import { allowAddedRoutes } from '../../../model/access/confinement-update.js';
import type { UpdateMessage } from '../../../model/reasons.js';
import { isPortOverdue, isRunningButNotReady } from '../../../model/task/readiness.js';
import type { Service, Task, UpdateStatus } from '../../../proto/types.js';
import { awaitsWriteReport, mayRollBackTo } from '../../rules/datasets/changes.js';
import { getPreviousVersionOutcome } from '../../rules/specs/good-version.js';
import { withLatestCredentials, buildRevisionedWrites } from '../../rules/specs/service-history.js';
import type { ReconcilePlan } from '../../rules/tasks/plan.js';
import { buildStatusAfterFailedPull, buildStatusAfterRollback } from '../../rules/tasks/track-record.js';
import { isMigration } from '../../rules/tasks/slot-version.js';
import { getUpdateRules } from '../../rules/tasks/update-rules.js';
import { judgeImageAgainstData } from '../../rules/tasks/image-verdict.js';

/**
 * Why an update cannot continue. `because` completes a sentence that begins like "update paused". `port_overdue` means
 * that a task did not listen on its port in time, and `answered_worse` that the new version's HTTP responses were worse
 * than the old one's.
 */
export interface UpdateFailure {
  /** The task that caused the failure. Undefined if no single task did. */
  failedTask?: Task;
  because: string;
  reason_code: 'task_failed' | 'port_overdue' | 'answered_worse';
}

export function toUpdateFailure(failedTask: Task): UpdateFailure {
  const { id, status } = failedTask;
  if (isPortOverdue(failedTask))
    return { failedTask, reason_code: 'port_overdue', because: `since task ${id} is not ready: ${status.err}` };
  const because = isRunningButNotReady(failedTask)
    ? `since task ${id} is ${status.err}`
    : `due to failure or early termination of task ${id}`;
  return { failedTask, reason_code: 'task_failed', because };
}

/**
 * Handles a failed update. Rolls it back if its failure action says so, and otherwise pauses it. It
 * also pauses if the previous version has failed too, would get older data than the service has last written, or has
 * an older image than the data.
 */
export function pauseOrRollBack(
  plan: ReconcilePlan,
  service: Service,
  { failedTask, because, reason_code }: UpdateFailure,
): void {
  const { previous_spec: previous } = service;
  /** A database schema migration is never rolled back automatically, since the schema may already be newer. */
  const mayRollBack = getUpdateRules(service).failureAction === 'rollback' && !isMigration(service, plan.view);
  const previousImage = mayRollBack && previous && judgeImageAgainstData(plan.view, service, previous.task_template);
  if (service.update_status?.state === 'rollback_started') {
    // A rollback is never rolled back. The messages are swarmkit's, which says "rollback" only if the failure action is
    // `rollback`.
    const message = `${mayRollBack ? 'rollback' : 'update'} paused ${because}`;
    setUpdateStatus(plan, service, { state: 'rollback_paused', message, reason_code });
  } else if (previousImage === 'older') {
    const message = `update paused ${because}; the new image may have converted the data`;
    setUpdateStatus(plan, service, { state: 'paused', message, reason_code });
  } else if (previousImage === 'unknown') {
    // A pull has failed in one slot, while the new image may be starting in another.
    plan.watchesOwnTasks = true;
  } else if (mayRollBack && getPreviousVersionOutcome(plan, service) === 'failed') {
    const message = `update paused ${because}; the version before has failed too`;
    setUpdateStatus(plan, service, { state: 'paused', message, reason_code: 'previous_failed_too' });
  } else if (mayRollBack && previous && !mayRollBackTo(plan.view, previous)) {
    const isRecent = failedTask && plan.now < parseTime(failedTask.updated_at) + limits.write_record_wait_ms;
    if (isRecent && awaitsWriteReport(plan.view, service))
      return plan.scheduleWakeup(plan.now + limits.write_check_first_ms);
    const message = `update paused ${because}; the version before would get older data`;
    setUpdateStatus(plan, service, { state: 'paused', message, reason_code });
  } else if (mayRollBack && previous) {
    /**
     * The node rejected the task before the new version could run, as after a failed pull. A `final` rejection means
     * that the version itself is invalid.
     */
    const isUntried = failedTask?.status.state === 'rejected' && !failedTask.status.final;
    /** Tells the periodic check for newer images whether to try this image again, or to skip it. */
    const auto_update_status = isUntried
      ? buildStatusAfterFailedPull(service, failedTask.status.err, plan.now)
      : buildStatusAfterRollback(service, previous);
    const restored: Service = {
      ...service,
      spec: withLatestCredentials(plan.view, service, previous),
      previous_spec: null,
      versions_before_scaling: [],
      auto_update_status,
      update_status: null,
    };
    const next = withUpdateStatus(restored, {
      state: 'rollback_started',
      started_at: formatRfc3339(plan.now),
      message: `update rolled back ${because}`,
      reason_code,
    });
    // If a user with a restricted role made the failed update, the rollback keeps that user's restrictions
    // (`confinement`).
    const attribution = service.confinement && {
      confinement: allowAddedRoutes(service.confinement, service.spec, next.spec),
    };
    plan.changes.push(
      ...buildRevisionedWrites(plan, service, next, {
        ...attribution,
        cause: 'rolled_back',
        hasFailed: !isUntried,
        isAutomatic: true,
      }),
    );
  } else setUpdateStatus(plan, service, { state: 'paused', message: `update paused ${because}`, reason_code });
}

/** A message can only be changed together with its reason code. */
type StatusChange = Partial<Omit<UpdateStatus, keyof UpdateMessage>> & (UpdateMessage | { message?: never });

export function setUpdateStatus(plan: ReconcilePlan, service: Service, change: StatusChange): void {
  plan.updateService(withUpdateStatus(service, change));
}

function withUpdateStatus(service: Service, change: StatusChange): Service {
  const old = service.update_status ?? {
    state: 'none',
    started_at: '',
    completed_at: '',
    message: '',
    undated: false,
    reason_code: '',
    awaited_services: [],
    canary: null,
  };
  return { ...service, update_status: { ...old, ...change } };
}
