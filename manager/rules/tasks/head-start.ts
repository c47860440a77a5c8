/**
 * Docker Engine runs a container's first health check only after the check's interval. To let a new task serve sooner,
 * its node may run the same check earlier ("quick checks"). The task is `unconfirmed` until the engine's own check
 * passes too, and that time is the task's "head start". Some versions of a service only break after a while, so the
 * head start does not count as uptime. Pure.
 */
import { nanosToMillis, parseTime, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { Task } from '../../../proto/types.js';
import { exitedOnItsOwn, hasTerminated } from './task.js';

/**
 * Whether the task has ever counted as running in its slot. A task that failed during its head start does not count,
 * because without quick checks it would never have been reported as running.
 */
export const hasTakenOverSlot = (task: Task): boolean =>
  task.running_since !== '' && !(task.status.unconfirmed && exitedOnItsOwn(task));

/** Returns the length of the task's head start, or 0 until the engine has confirmed the task's health. */
export const getHeadStart = ({ status }: Task): Millis => nanosToMillis(status.head_start);

/**
 * Returns how long the task's head start delays a rolling update. While the task is unconfirmed, that is the limit
 * `head_start_hold_ms_max`. Once the engine confirms its health, it is the actual head start, up to that limit.
 */
export const computeHeadStartDelay = (task: Task): Millis =>
  Math.min(
    task.status.unconfirmed && !hasTerminated(task) ? Infinity : getHeadStart(task),
    limits.head_start_hold_ms_max,
  );

/** Returns how long a terminated task ran with confirmed health, or -Infinity if it never did. */
export function computeConfirmedUptime(task: Task): Millis {
  if (task.running_since === '' || task.status.unconfirmed) return -Infinity;
  return parseTime(task.updated_at) - parseTime(task.running_since) - getHeadStart(task);
}
