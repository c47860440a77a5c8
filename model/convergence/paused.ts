/** Tells users what they can do about a rolling update that has been paused because its new tasks failed. */
import { shellQuote } from '../../lib/shell-quote.js';
import type { Service, Task } from '../../proto/types.js';
import type { UpgradeSet } from '../app-upgrade/sets.js';
import { findCurrentAppUpgrade, wouldRollBackUpgrade } from '../app-upgrade/state.js';
import { formatUpgradeRestore } from '../app-upgrade/text.js';
import { adviseOnPullFailure } from '../image/pull-failure.js';
import { STACK_LABEL } from '../labels.js';
import { getTaskReason, getUpdateReason, type TaskReason } from '../reasons.js';
import { isOneOffJob } from '../service/mode.js';
import { isUpdateDeferred } from '../service/update-state.js';
import { isDesiredToRun } from '../task/state.js';

export interface RollbackChoice {
  /** The revision before the failed version, if that is not simply the previous version. */
  toRevision?: number | undefined;
  /** False if the caller knows that no rollback would work. */
  mayRollBack?: boolean;
  /** The set that undoes the service's upgrade, or null if none can be restored. Only the managers can tell. */
  upgradeSet?: UpgradeSet | null;
}

/** Returns the command that rolls back a failed version, and what it does, if one can be recommended. */
export function adviseOnRollback(
  service: Service,
  { toRevision, mayRollBack = true, upgradeSet }: RollbackChoice = {},
): string | undefined {
  const rollback = mayRollBack ? formatRollback(service, toRevision) : undefined;
  if (!wouldRollBackUpgrade(service)) return rollback;
  return (
    adviseOnUpgradeRestore(service, upgradeSet) ??
    (rollback && `${rollback}, which may not read what the new image has converted`)
  );
}

/** A service still names the set before its upgrade when that has expired, or its holder is away. */
function adviseOnUpgradeRestore({ spec, app_upgrade: upgrade }: Service, set?: UpgradeSet | null): string | undefined {
  if (!upgrade?.has_started || upgrade.backup_set === '' || set === null) return undefined;
  if (!set) return '"swarm status" for the way back from the upgrade';
  const command = formatUpgradeRestore(spec.labels[STACK_LABEL] ?? '', set);
  return `${command} to bring back the images and the data from before the upgrade`;
}

function formatRollback(service: Service, toRevision?: number): string | undefined {
  const scope = findRollbackScope(service);
  if (!scope) return undefined;
  if (!scope.stack && toRevision !== undefined)
    return `"swarm service rollback --to ${toRevision} ${scope.service}" to return to the version before that change`;
  return scope.stack
    ? `"swarm stack rollback ${shellQuote(scope.stack)}" to return the whole stack to an earlier revision`
    : `"swarm service rollback ${scope.service}" to return to the previous version`;
}

/**
 * Returns what to roll back to undo the service's current version: its stack if a deploy has created that version, and
 * otherwise the service. The unused field of the result is "". `stack_revision` numbers the stack's deploys from 1, so
 * a stack rollback is possible only from the second deploy on.
 */
export function findRollbackScope(service: Service): { stack: string; service: string } | undefined {
  const { spec, previous_spec: previousSpec, stack_revision: stackRevision } = service;
  const stack = spec.labels[STACK_LABEL];
  if (stack !== undefined && stackRevision > 1) return { stack, service: '' };
  // A job may be a database migration. Its rollback would run the old migration on newer data.
  return !previousSpec || isOneOffJob(spec) ? undefined : { stack: '', service: spec.name };
}

/** Returns what to do next, or undefined if no update is paused. */
export function describeNextSteps(service: Service, choice?: RollbackChoice): string | undefined {
  const { spec, update_status: status } = service;
  const { name, labels } = spec;
  if (status?.state !== 'paused' && status?.state !== 'rollback_paused') return undefined;
  // Suggests both commands, since a task that never started has no logs, but has an error in "service ps".
  const diagnosis = `Use "swarm service ps --no-trunc ${name}" and "swarm service logs ${name}" to see why`;
  const canRollbackHelp = status.state === 'paused' && getUpdateReason(status) !== 'previous_failed_too';
  const restore = findCurrentAppUpgrade(service) ? undefined : adviseOnUpgradeRestore(service, choice?.upgradeSet);
  const rollback = canRollbackHelp ? adviseOnRollback(service, choice) : restore;
  const stack = labels[STACK_LABEL];
  if (stack !== undefined) {
    // For a stack's service, this does not suggest "service update", since the next deploy would undo that change.
    const advice = `${diagnosis}. Then correct the stack file and deploy stack ${stack} again`;
    return rollback ? `${advice}, or use ${rollback}` : advice;
  }
  return `${diagnosis}, and ${rollback ?? `"swarm service update ${name}" to try again`}`;
}

/**
 * Like `describeNextSteps`, but adds what the tasks reveal about the cause: a failed image pull, or a new task that
 * failed while the old task of its slot was still running.
 */
export function adviseOnPausedUpdate(
  service: Service,
  tasks: readonly Task[],
  choice?: RollbackChoice,
): string | undefined {
  const steps = adviseOnFailedPull(service, tasks, choice) ?? describeNextSteps(service, choice);
  const overlap = adviseOnOverlap(service, tasks);
  return steps && overlap ? `${steps}. ${overlap}` : steps;
}

/**
 * Returns the remedy if a failed image pull has paused the update. In that case the specification needs no correction.
 */
function adviseOnFailedPull(service: Service, tasks: Iterable<Task>, choice?: RollbackChoice): string | undefined {
  const since = service.update_status?.started_at ?? '';
  const [remedy] = [...tasks].flatMap((task) => (task.created_at >= since && adviseOnPullFailure(task)) || []);
  if (remedy === undefined) return undefined;
  const rollback = service.update_status?.state === 'paused' ? adviseOnRollback(service, choice) : undefined;
  return `${remedy}. Then try again${rollback ? `, or use ${rollback}` : ''}`;
}

/** Returns a line for each service whose update is paused, or waits for other services. */
export function formatPausedUpdates(services: readonly Service[]): string[] {
  return services.flatMap((service) => {
    if (isUpdateDeferred(service)) return [`${service.spec.name}: ${service.update_status?.message}.`];
    const steps = describeNextSteps(service);
    return steps === undefined ? [] : [`${service.spec.name}: ${service.update_status?.message}. ${steps}.`];
  });
}

/**
 * Suggests the order stop-first if a task of the paused start-first update has failed while the old task of its slot
 * kept running: a lock that the old task holds can cause the failure.
 */
export function adviseOnOverlap({ spec, update_status: status }: Service, tasks: Iterable<Task>): string | undefined {
  if (status?.state !== 'paused' || spec.update_config?.order !== 'start_first') return undefined;
  const allTasks = [...tasks];
  const oldTasks = allTasks.filter((task) => task.created_at < status.started_at && isDesiredToRun(task));
  const hasOverlapped = allTasks.some(
    (task) =>
      task.created_at >= status.started_at &&
      !task.canary &&
      hasHungOrExited(task) &&
      oldTasks.some(({ slot, status: { state } }) => slot === task.slot && state === 'running'),
  );
  if (!hasOverlapped) return undefined;
  const setting = STACK_LABEL in spec.labels ? 'deploy.update_config.order: stop-first' : '--update-order stop-first';
  return `The old task ran meanwhile. If two must not run at once, set ${setting}`;
}

const HANG_REASONS: readonly (TaskReason | undefined)[] = ['never_ready', 'port_overdue', 'unhealthy'];

const hasHungOrExited = ({ status }: Task): boolean =>
  HANG_REASONS.includes(getTaskReason(status)) || (status.state === 'failed' && getTaskReason(status) === undefined);
