/**
 * A node may run quick checks (health checks ahead of their interval) on a new task, so that the task serves before the
 * container engine's first health check confirms it. The time between the two is the task's "head start". Some versions
 * only break after a while, so the head start does not count as uptime. Pure.
 */
import { nanosToMillis, parseTime, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { Task } from '../../../proto/types.js';
import { exitedOnItsOwn, hasTerminated } from './task.js';

/**
 * Whether the task's version has taken over its slot. A task that failed during its head start does not count, because
 * without quick checks it would never have been reported as running.
 */
export const hasTakenOverSlot = (task: Task): boolean =>
  task.running_since !== '' && !(task.status.unconfirmed && exitedOnItsOwn(task));

/** Returns the length of the task's head start, or 0 until the engine has confirmed the task's health. */
export const getHeadStart = ({ status }: Task): Millis => nanosToMillis(status.head_start);

/**
 * Returns how long the task's head start delays an update. The result is the maximum while the task is unconfirmed, and
 * shrinks to the actual head start once the engine confirms its health.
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
