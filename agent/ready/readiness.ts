/**
 * Turns the results of a task's readiness check into its readiness. A pure state machine. Each change of the readiness
 * is stored by the managers and sent to all nodes, so changes are damped, however much the results flap.
 */
import { nanosToMillis, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { formatDuration } from '../../lib/units.js';
import type { ReadyCheck, TaskStatus } from '../../proto/types.js';
import { taskReason } from '../../model/reasons.js';
import { runsReady } from '../../model/task/readiness.js';

/** How one check has failed. `output` is what the task responded or printed, which may differ each time. */
export interface Failure {
  how: string;
  said: string;
}
export type ProbeResult = 'passed' | Failure;

export interface Verdict {
  isReady: boolean;
  /** Why the task is not ready, for its status. "" if it is ready, or has only just started. */
  why: string;
  /** Set if the task has not been ready for its whole start period. Describes the last failure. */
  overdue: string | undefined;
}

/** The readiness of a task that has no check. */
export const READY: Verdict = { isReady: true, why: '', overdue: undefined };

export interface Readiness extends Verdict {
  /** When `isReady` last changed, or the checks began. Monotonic, like all times here. */
  since: Millis;
  /** Consecutive failures while the task is ready. */
  failures: number;
  /** How long the task stays unready after `since`, even if its check passes. */
  rest: Millis;
  /** The failure that `why` describes, and when it was first reported. */
  told: { how: string; at: Millis };
}

/** Continues from the task's last status, so that a restart of the daemon changes nothing. */
export function readinessOf(status: TaskStatus, now: Millis): Readiness {
  const isReady = runsReady({ status });
  const why = taskReason(status) === 'not_ready' ? status.err : '';
  return { isReady, why, overdue: undefined, since: now, failures: 0, rest: 0, told: { how: '', at: now } };
}

/** Returns the state after one more result. `check` must have all defaults filled in. */
export function answered(before: Readiness, answer: ProbeResult, check: ReadyCheck, now: Millis): Readiness {
  if (answer !== 'passed') return (before.isReady ? failedWhileIn : failedWhileOut)(before, answer, check, now);
  if (before.isReady) return { ...before, failures: 0 };
  return now - before.since < before.rest ? before : { ...before, ...READY, since: now, failures: 0 };
}

function failedWhileIn(before: Readiness, failure: Failure, { retries }: ReadyCheck, now: Millis): Readiness {
  const failures = before.failures + 1;
  if (failures < retries) return { ...before, failures };
  // A task that flaps stays unready for longer each time.
  const { ready_rest_ms_min: least, ready_rest_ms_max: most } = limits;
  const rest = now - before.since > 2 * most ? least : Math.min(Math.max(2 * before.rest, least), most);
  return { ...before, ...telling(failure, now), isReady: false, since: now, rest };
}

function failedWhileOut(before: Readiness, failure: Failure, { start_period }: ReadyCheck, now: Millis): Readiness {
  const isNews = failure.how !== before.told.how && now - before.told.at >= limits.ready_reason_ms;
  const isOverdue = now - before.since >= nanosToMillis(start_period);
  const overdue = isOverdue ? `not ready within ${formatDuration(start_period)}: ${textOf(failure)}` : undefined;
  return { ...before, ...(isNews && telling(failure, now)), overdue };
}

const telling = (failure: Failure, at: Millis): Pick<Readiness, 'why' | 'told'> => ({
  why: `not ready: ${textOf(failure)}`,
  told: { how: failure.how, at },
});

const textOf = ({ how, said }: Failure): string => (said === '' ? how : `${how}: ${said}`);
