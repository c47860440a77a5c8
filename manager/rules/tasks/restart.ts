/**
 * Applies the restart policy. Decisions depend on stored tasks alone, so a new leader reaches the same ones without
 * in-memory state. The task reaper keeps as many terminated tasks as `max_attempts` needs.
 */
import { nanosToMillis, parseTime, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { isSelfTerminated, isDesiredToRun } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import { computeConfirmedUptime } from './head-start.js';
import { exitedOnItsOwn } from './task.js';
import { computeWaitEnd } from './wait.js';

// Defaults of the Docker reference ("docker service create", --restart-delay and --restart-condition).
const DELAY_DEFAULT_MS = 5_000;

// Docker's services have no backoff, so the first restarts use the policy's plain delay. Later restarts follow Docker
// Engine: the delay begins at 100 ms and doubles each time, until a container has run for 10 s ("docker run",
// --restart).
const CRASHES_TOLERATED = 3;
const BACKOFF_MIN_MS = 100;
/**
 * A task that was lost with its node or engine is replaced at once, whatever its restart policy is. `max_attempts: 0`
 * means no limit.
 */
const LOST_TASK_POLICY = { delay: 0, max_attempts: 0 };
/** A task that fails after running this long has not crashed, so the backoff is reset. */
export const STABLE_UPTIME_MS = 10_000;

/**
 * Returns how long after `task` terminated its replacement may start: the policy's delay, or longer in a crash loop. A
 * policy with `max_attempts` gets no backoff, because with longer delays its window might never contain that many
 * attempts.
 */
function computeRestartDelay(task: Task, service: Service): Millis {
  const policy = exitedOnItsOwn(task) ? task.spec.restart_policy : LOST_TASK_POLICY;
  const delay = policy?.delay === undefined ? DELAY_DEFAULT_MS : nanosToMillis(policy.delay);
  const doublings = countConsecutiveCrashes(task, service) - CRASHES_TOLERATED;
  if (doublings <= 0 || (policy?.max_attempts ?? 0) > 0) return delay;
  return Math.max(delay, Math.min(limits.restart_backoff_ms_max, Math.max(delay, BACKOFF_MIN_MS) * 2 ** doublings));
}

/**
 * Whether the replacement of a failed task is only created after the restart delay. Usually it is created at once, so
 * that its node prepares it during the delay. But if the failed task could not even be prepared (`rejected`), for
 * example for lack of its image, immediate replacements would ask for the image in a tight loop. `start_after` is set
 * if the task was itself a delayed restart.
 */
export const isReplacedAfterDelay = (task: Task): boolean =>
  task.status.state === 'rejected' && task.start_after !== '';

/**
 * Returns when the replacement of a terminated task may start. The delay applies only once, whether the replacement is
 * created before or after it.
 */
export function computeRestartTime(task: Task, service: Service, now: Millis): Millis {
  const hasDelayPassed = isReplacedAfterDelay(task) && !isDesiredToRun(task); // shutdown shows that its delay has ended
  return computeWaitEnd(parseTime(task.updated_at), hasDelayPassed ? 0 : computeRestartDelay(task, service), now);
}

/** Returns how many tasks of the current spec have crashed in a row, up to and including `task`. */
export function countConsecutiveCrashes(task: Task | undefined, service: Service): number {
  const isCurrentVersion = task?.spec_version.index === service.spec_version.index;
  return task && isCurrentVersion && hasCrashed(task) ? task.crashes + 1 : 0;
}

/**
 * Whether the task failed before it ran, or soon after. This includes a task that was lost with its node or engine
 * (`status.unheard` is then set), since the task may have caused that failure.
 */
export function hasCrashed(task: Task): boolean {
  const { state, unheard } = task.status;
  if (!isSelfTerminated(state) || (state === 'complete' && !unheard)) return false;
  return computeConfirmedUptime(task) < STABLE_UPTIME_MS;
}

/**
 * Whether the restart condition calls for replacing the exited task, provided that attempts are left. `status.final`
 * means that a replacement would be rejected in the same way.
 */
function matchesRestartCondition({ status, spec, job_iteration }: Task): boolean {
  const condition = spec.restart_policy?.condition ?? 'any';
  if (status.final || condition === 'none') return false;
  // A job's task that completed successfully never runs again, whatever the condition is (as in swarmkit).
  return status.state !== 'complete' || (condition === 'any' && job_iteration === null);
}

/** Whether the replacement of the exited task depends only on how many restart attempts are left. */
export const hasAttemptLimit = (task: Task): boolean =>
  matchesRestartCondition(task) && (task.spec.restart_policy?.max_attempts ?? 0) > 0;

/**
 * Whether the task has used one of the restart attempts of its slot. A failure does not count (it is `excused`) if a
 * service that the task depends on was down.
 */
export const countsAsRestartAttempt = (task: Task): boolean => exitedOnItsOwn(task) && !task.excused;

/**
 * Whether the restart policy replaces a task that exited on its own. `slotTasks` holds all stored tasks of its slot.
 * Attempts with another version of the service's spec do not count.
 */
export function shouldRestart(task: Task, slotTasks: readonly Task[], now: Millis): boolean {
  if (!matchesRestartCondition(task)) return false;
  const policy = task.spec.restart_policy;
  if (!policy || policy.max_attempts === 0 || task.excused) return true;
  // If the task has been shut down already, evaluate the window as of then, so that the decision does not change.
  const endedAt = isDesiredToRun(task) ? now : parseTime(task.updated_at);
  const windowStart = policy.window ? endedAt - nanosToMillis(policy.window) : -Infinity;
  const earlierAttempts = slotTasks.slice(0, slotTasks.indexOf(task)).filter((other) => {
    const sameSpec = other.spec_version.index === task.spec_version.index;
    return sameSpec && countsAsRestartAttempt(other) && parseTime(other.updated_at) > windowStart;
  });
  return earlierAttempts.length < policy.max_attempts;
}
