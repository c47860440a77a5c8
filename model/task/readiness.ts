/**
 * Whether a task passes its readiness check (`x-ready`). This has nothing to do with the state `ready`, which means
 * that its container is prepared.
 */
import type { Task, TaskState } from '../../proto/types.js';

type Reported = Pick<Task, 'status'>;

/** Whether the task runs, and passes its check if it has one. */
export const runsReady = ({ status }: Reported): boolean => status.state === 'running' && !status.not_ready;

/** Whether the task runs and has been ready, but fails its check at present. */
export const runsUnready = ({ status }: Reported): boolean => status.state === 'running' && status.not_ready;

/**
 * Returns the state for those who know only states, such as Docker's clients. They take a running task for one that
 * serves: Traefik sends it requests, and the docker command reports success.
 */
export const apparentState = (task: Reported): TaskState => (runsUnready(task) ? 'starting' : task.status.state);
