/**
 * Predicates for a task's readiness check (the key `x-ready` of a stack file), which is like a readiness probe in
 * Kubernetes. Readiness is unrelated to the task state `ready`, which means that the task's container is prepared. A
 * task without any check stays `starting` until it listens on the port to which its service's HTTP routes lead.
 */
import type { Task, TaskState } from '../../proto/types.js';
import { getTaskReason } from '../reasons.js';

type TaskWithStatus = Pick<Task, 'status'>;

/** Whether the task is running, and passes its readiness check if it has one. */
export const isRunningAndReady = ({ status }: TaskWithStatus): boolean =>
  status.state === 'running' && !status.not_ready;

/** Whether the task is running and was ready before, but currently fails its readiness check. */
export const isRunningButNotReady = ({ status }: TaskWithStatus): boolean =>
  status.state === 'running' && status.not_ready;

/** Whether the task is `starting` only because it does not listen on the target port of a route yet. */
export const isWaitingForPort = ({ status }: TaskWithStatus): boolean =>
  status.state === 'starting' && status.awaits_port;

/** Whether the task has taken so long to open its port that other operations have stopped waiting for the task. */
export const isPortOverdue = (task: TaskWithStatus): boolean =>
  isWaitingForPort(task) && getTaskReason(task.status) === 'port_overdue';

/**
 * Whether the task counts as running for other tasks (its peers), and for everything else except its HTTP routes. That
 * includes a task that is waiting for its port, since a program may need to reach its peers before it opens the port.
 */
export const isRunningOrWaitingForPort = (task: TaskWithStatus): boolean =>
  task.status.state === 'running' || isWaitingForPort(task);

/** Whether the task counts as ready for DNS names, virtual IPs, published ports and dependent services. */
export const isReadyForPeers = (task: TaskWithStatus): boolean => isRunningAndReady(task) || isWaitingForPort(task);

/**
 * Returns the state to show to clients that know nothing about readiness, such as Docker's. They assume that a running
 * task can serve: Traefik sends it requests, and the docker command reports success.
 */
export const getApparentState = (task: TaskWithStatus): TaskState =>
  isRunningButNotReady(task) ? 'starting' : task.status.state;
