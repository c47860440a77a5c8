/**
 * Turns the results of a task's readiness check into its readiness. A pure state machine. Each change of the readiness
 * is stored by the managers and sent to all nodes, so changes are damped, however much the results flap.
 */
import { nanosToMillis, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { formatDuration } from '../../lib/units.js';
import type { ReadyCheck, TaskStatus } from '../../proto/types.js';
import { getTaskReason } from '../../model/reasons.js';
import { isRunningAndReady } from '../../model/task/readiness.js';

/** How one check has failed. `output` is what the task responded or printed, which may differ each time. */
export interface ProbeFailure {
  summary: string;
  output: string;
}
export type ReadinessProbeResult = 'passed' | ProbeFailure;

export interface ReadinessStatus {
  isReady: boolean;
  /** Why the task is not ready, for its status. "" if it is ready, or has only just started. */
  message: string;
  /** Set if the task has not been ready for its whole start period. Describes the last failure. */
  overdue: string | undefined;
}

/** The readiness of a task that has no check. */
export const READY: ReadinessStatus = { isReady: true, message: '', overdue: undefined };

export interface ReadinessState extends ReadinessStatus {
  /** When `isReady` last changed, or the checks began. Monotonic, like all times here. */
  since: Millis;
  /** Consecutive failures while the task is ready. */
  failures: number;
  /** How long the task stays unready after `since`, even if its check passes. */
  backoff: Millis;
  /** The summary (`how`) of the failure that `why` describes, and when it was first reported. */
  reported: { how: string; at: Millis };
}

/**
 * Builds the initial state from the task's last status, so that a restart of the daemon does not change the task's
 * readiness.
 */
export function restoreReadiness(status: TaskStatus, now: Millis): ReadinessState {
  const isReady = isRunningAndReady({ status });
  const message = getTaskReason(status) === 'not_ready' ? status.err : '';
  return { isReady, message, overdue: undefined, since: now, failures: 0, backoff: 0, reported: { how: '', at: now } };
}

/** Returns the state after one more result. `check` must have all defaults filled in. */
export function applyProbeResult(
  before: ReadinessState,
  result: ReadinessProbeResult,
  check: ReadyCheck,
  now: Millis,
): ReadinessState {
  if (result !== 'passed')
    return (before.isReady ? applyFailureWhileReady : applyFailureWhileUnready)(before, result, check, now);
  if (before.isReady) return { ...before, failures: 0 };
  return now - before.since < before.backoff ? before : { ...before, ...READY, since: now, failures: 0 };
}

function applyFailureWhileReady(
  before: ReadinessState,
  failure: ProbeFailure,
  { retries }: ReadyCheck,
  now: Millis,
): ReadinessState {
  const failures = before.failures + 1;
  if (failures < retries) return { ...before, failures };
  // A task that flaps stays unready for longer each time.
  const { ready_rest_ms_min: minBackoff, ready_rest_ms_max: maxBackoff } = limits;
  const backoff =
    now - before.since > 2 * maxBackoff ? minBackoff : Math.min(Math.max(2 * before.backoff, minBackoff), maxBackoff);
  return { ...before, ...toReasonFields(failure, now), isReady: false, since: now, backoff };
}

function applyFailureWhileUnready(
  before: ReadinessState,
  failure: ProbeFailure,
  { start_period }: ReadyCheck,
  now: Millis,
): ReadinessState {
  const isNewReason = failure.summary !== before.reported.how && now - before.reported.at >= limits.ready_reason_ms;
  const isOverdue = now - before.since >= nanosToMillis(start_period);
  const overdue = isOverdue ? `not ready within ${formatDuration(start_period)}: ${formatFailure(failure)}` : undefined;
  return { ...before, ...(isNewReason && toReasonFields(failure, now)), overdue };
}

const toReasonFields = (failure: ProbeFailure, at: Millis): Pick<ReadinessState, 'message' | 'reported'> => ({
  message: `not ready: ${formatFailure(failure)}`,
  reported: { how: failure.summary, at },
});

const formatFailure = ({ summary, output }: ProbeFailure): string =>
  output === '' ? summary : `${summary}: ${output}`;
