import { assert } from '../../lib/assert.js';
import type { Task, TaskState } from '../../proto/types.js';

/** The order of the values of Task.State. A test compares this table with objects.proto. */
export const TASK_STATE_ORDER = {
  new: 0,
  pending: 64,
  assigned: 192,
  accepted: 256,
  preparing: 320,
  ready: 384,
  starting: 448,
  running: 512,
  complete: 576,
  shutdown: 640,
  failed: 704,
  rejected: 768,
  remove: 800,
  orphaned: 832,
} as const satisfies Record<TaskState, number>;

/** Returns a negative number if `a` comes before `b`. */
export function compareStates(a: TaskState, b: TaskState): number {
  return TASK_STATE_ORDER[a] - TASK_STATE_ORDER[b];
}

export const isAfter = (a: TaskState, b: TaskState): boolean => compareStates(a, b) > 0;
export const isAtLeast = (a: TaskState, b: TaskState): boolean => compareStates(a, b) >= 0;

/**
 * Whether the state is past `running`: the container has exited or will never start, and the task cannot run any more.
 */
export const isTerminal = (state: TaskState): boolean => isAfter(state, 'running');

/** Whether the task's desired state is `ready` or `running`. Any other task has terminated, or must be stopped. */
export const isDesiredToRun = ({ desired_state }: Pick<Task, 'desired_state'>): boolean =>
  !isAfter(desired_state, 'running');

/**
 * Whether the task uses resources on its node. It does until its container has exited, whatever its desired state is.
 */
export function occupiesNode(task: Task): boolean {
  return task.node_id !== '' && isAtLeast(task.status.state, 'assigned') && !isAfter(task.status.state, 'running');
}

/** Whether this is a terminal state that a task reaches by itself, without being told to stop. */
export const isSelfTerminated = (state: TaskState): boolean =>
  state === 'complete' || state === 'failed' || state === 'rejected';

/** Asserts that a task's state does not move backward. */
export function assertForwardTransition(from: TaskState, to: TaskState): void {
  assert(isAtLeast(to, from), `a task went back from ${from} to ${to}`);
}

/** Whether the task's program may have written to its directories. */
export const hasStarted = ({ running_since, status: { state } }: Task): boolean =>
  running_since !== '' || state === 'starting' || state === 'running' || state === 'complete';
