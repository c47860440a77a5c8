/**
 * Chooses how long the report of a task's status may be delayed, so that managers store fewer statuses, in fewer raft
 * commits. Pure.
 */
import type { Millis } from '../../lib/clock.js';
import { isAtLeast } from '../../model/task/state.js';
import type { Task, TaskStatus } from '../../proto/types.js';

/** The delay of a state before `running`. The next state usually replaces it within this time. */
const INTERMEDIATE_STATE_DELAY: Millis = 1_000;
/** The delay of `running`, which batches it with other tasks that are starting. Nomad's clients wait as long. */
const RUNNING_DELAY: Millis = 200;

/** `startedAmongOthers`: the task was not running before this status, and the engine is starting other containers. */
export function chooseReportDelay(task: Task, { state, err }: TaskStatus, startedAmongOthers: boolean): Millis {
  if (task.desired_state !== 'running' || err !== '' || needsEveryState(task)) return 0;
  if (!isAtLeast(state, 'running')) return INTERMEDIATE_STATE_DELAY;
  return state === 'running' && startedAmongOthers ? RUNNING_DELAY : 0;
}

/**
 * Whether no state may be skipped: for a task with mounts (`project_mounts` are files that a deploy has uploaded), a
 * job's task, or a one-off task of `swarm run` (`run`). If such a task's node is lost, managers use the states before
 * `running` to decide whether it may have written to its mounts, or done its work.
 */
function needsEveryState({ spec, job_iteration, run }: Task): boolean {
  const { mounts, project_mounts } = spec.container_spec;
  return mounts.length + project_mounts.length > 0 || job_iteration !== null || run !== null;
}
