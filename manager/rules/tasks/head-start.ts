/**
 * Tasks that serve before their engine's first health check, because their node's quick checks have passed. That time
 * is a task's head start. Some versions break only after a while, so it does not count as time that a task has run. Pure.
 */
import { nanosToMillis, parseTime, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { Task } from '../../../proto/types.js';
import { endedByItself, hasEnded } from './task.js';

/** Whether the task's version has taken over its slot. Without its head start, one that fails in it would not have. */
export const hasTakenOver = (task: Task): boolean =>
  task.running_since !== '' && !(task.status.unconfirmed && endedByItself(task));

/** 0 until the engine has confirmed the task's health. */
export const headStartOf = ({ status }: Task): Millis => nanosToMillis(status.head_start);

/** Returns for how long the task's head start holds an update back. It shrinks when the engine confirms the task. */
export const holdOf = (task: Task): Millis =>
  Math.min(task.status.unconfirmed && !hasEnded(task) ? Infinity : headStartOf(task), limits.head_start_hold_ms_max);

/** Returns how long a task that has ended ran with a confirmed health. -Infinity: not at all. */
export function lifeOf(task: Task): Millis {
  if (task.running_since === '' || task.status.unconfirmed) return -Infinity;
  return parseTime(task.updated_at) - parseTime(task.running_since) - headStartOf(task);
}
