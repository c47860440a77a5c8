/**
 * Whether a task passes its readiness check (`x-ready`). This has nothing to do with the state `ready`, which means
 * that its container is prepared.
 */
import type { Task, TaskState } from '../../proto/types.js';
import { taskReason } from '../reasons.js';

type Reported = Pick<Task, 'status'>;

/** Whether the task runs, and passes its check if it has one. */
export const runsReady = ({ status }: Reported): boolean => status.state === 'running' && !status.not_ready;

/** Whether the task runs and has been ready, but fails its check at present. */
export const runsUnready = ({ status }: Reported): boolean => status.state === 'running' && status.not_ready;

/** Whether the task is `starting` only because a routed port has not opened yet. */
export const awaitsPort = ({ status }: Reported): boolean => status.state === 'starting' && status.awaits_port;

/** Whether that has lasted so long that nobody waits for the task any more. */
export const isPortOverdue = (task: Reported): boolean =>
  awaitsPort(task) && taskReason(task.status) === 'port_overdue';

/** Whether all but its routes treat the task as running. A program may need its peers in order to open its port. */
export const runsForPeers = (task: Reported): boolean => task.status.state === 'running' || awaitsPort(task);

/** Like `runsReady`, for names, virtual addresses, published ports and dependent services. */
export const isReadyForPeers = (task: Reported): boolean => runsReady(task) || awaitsPort(task);

/**
 * Returns the state for those who know only states, such as Docker's clients. They take a running task for one that
 * serves: Traefik sends it requests, and the docker command reports success.
 */
export const apparentState = (task: Reported): TaskState => (runsUnready(task) ? 'starting' : task.status.state);
