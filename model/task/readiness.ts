/**
 * Predicates for a task's readiness check (`x-ready`). Readiness is unrelated to the task state `ready`, which means
 * that the task's container is prepared.
 */
import type { Task, TaskState } from '../../proto/types.js';
import { taskReason } from '../reasons.js';

type Reported = Pick<Task, 'status'>;

/** Whether the task is running, and passes its readiness check if it has one. */
export const runsReady = ({ status }: Reported): boolean => status.state === 'running' && !status.not_ready;

/** Whether the task is running and was ready before, but currently fails its readiness check. */
export const runsUnready = ({ status }: Reported): boolean => status.state === 'running' && status.not_ready;

/** Whether the task is `starting` only because it does not listen on the target port of a route yet. */
export const awaitsPort = ({ status }: Reported): boolean => status.state === 'starting' && status.awaits_port;

/** Whether the task has waited so long for its port to open that nothing waits for the task any more. */
export const isPortOverdue = (task: Reported): boolean =>
  awaitsPort(task) && taskReason(task.status) === 'port_overdue';

/**
 * Whether the task counts as running for everything except its routes. That includes a task that is waiting for its
 * port, since a program may need to reach its peers before it opens the port.
 */
export const runsForPeers = (task: Reported): boolean => task.status.state === 'running' || awaitsPort(task);

/** Whether the task counts as ready for DNS names, virtual IPs, published ports and dependent services. */
export const isReadyForPeers = (task: Reported): boolean => runsReady(task) || awaitsPort(task);

/**
 * Returns the state to show to clients that know nothing about readiness, such as Docker's. They assume that a running
 * task can serve: Traefik sends it requests, and the docker command reports success.
 */
export const apparentState = (task: Reported): TaskState => (runsUnready(task) ? 'starting' : task.status.state);
