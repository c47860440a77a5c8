/** How long a status may wait, so that managers store fewer of them, in fewer commits. Pure. */
import type { Millis } from '../../lib/clock.js';
import { isAtLeast } from '../../model/task/state.js';
import type { Task, TaskStatus } from '../../proto/types.js';

/** A step of a start waits for the next one, which replaces it. */
const STEP_DELAY: Millis = 1_000;
/** A task that has begun to run waits for others that the engine is starting. Nomad's clients wait as long. */
const RUNNING_DELAY: Millis = 200;

/** `endsStartAmongOthers`: the task did not run before, and the engine is starting other containers. */
export function chooseReportDelay(task: Task, { state, err }: TaskStatus, endsStartAmongOthers: boolean): Millis {
  if (task.desired_state !== 'running' || err !== '' || areStepsNeeded(task)) return 0;
  if (!isAtLeast(state, 'running')) return STEP_DELAY;
  return state === 'running' && endsStartAmongOthers ? RUNNING_DELAY : 0;
}

/** Managers judge by the steps whether a task on a lost node may have written to its mounts, or done its job. */
function areStepsNeeded({ spec, job_iteration, run }: Task): boolean {
  const { mounts, project_mounts } = spec.container_spec;
  return mounts.length + project_mounts.length > 0 || job_iteration !== null || run !== null;
}
