/**
 * Reason codes of tasks, nodes and updates. In the comments, a "routed port" is a port to which the reverse proxy sends
 * requests, and a "canary" is a trial task of a new version.
 *
 * A status has a message for people, and a code for programs. Programs decide only by the code, so that a message can
 * be reworded. Codes are stored, and other versions read them: add new codes, but never rename one.
 *
 * Every write that changes a message also sets its code.
 */
import { isErrorCode, type ErrorCode } from '../lib/errors.js';
import type { NodeStatus, TaskStatus, UpdateStatus } from '../proto/types.js';

/** Why a task waits, was stopped, or failed. A task that progresses normally has no reason code. */
const TASK_REASONS = [
  'awaits_addresses', // `new`: waits only for the address allocator
  'awaits_dependencies', // `new` or `ready`: waits for other services
  'no_node', // the scheduler finds no node for the task
  'node_down', // the task's node is down, and no other node may run it
  'awaits_node', // the task's node is down, and the task waits a while before it moves
  'awaits_volume', // cannot run on the node with its data, or a task on a down node may still write to that data
  'awaits_path', // no eligible node has the source of the task's bind mount, or the data in it
  'path_unresponsive', // the file system with the source of the task's bind mount hangs
  'directory_in_use', // the task would be a second server on a data directory
  'older_data', // would start on outdated data, which no user has confirmed
  'volume_held', // stopped or waiting: a move, a backup or a restore briefly needs the task's volume
  'volume_replaced', // stopped: another copy of the task's volume has become the true copy
  'node_unfit', // stopped: the node no longer meets the task's constraints
  'node_unhealthy', // stopped before running: the node cannot start containers
  'owner_ended', // stopped: the task whose network namespace it shares is terminating
  'follows_member', // stopped: a service that shares its network namespace needs another node
  'node_left',
  'never_started', // stopped: the node went down while the task was only prepared
  'evicted', // stopped: the node no longer has the resources that the task reserved
  'stopped_first', // stopped before its replacement starts, although the update order is start-first
  'draining_ended', // stopped: a replaced task may no longer keep its open requests
  'requests_cut', // stopped: a proxy has ended open requests that ran out of time
  'service_stopped', // stopped: a user has stopped the service. This reason has no message
  'answered_worse', // stopped: the canaries serve requests worse than the stable tasks
  'awaits_image', // the image pull failed, and the task waits for a copy from another node
  'login_refused', // rejected: the registry refuses the stored login
  'no_room_for_image', // rejected: the image does not fit on the node's disk
  'start_failed', // the container never ran
  'not_ready', // starting or running, but fails its readiness check
  'never_ready', // stopped or failed: did not pass its readiness check within the start period
  'port_closed', // starting or running, but a routed port has not accepted a connection yet
  'port_overdue', // a routed port stayed closed so long that the deploy fails. The task is not stopped
  'unhealthy', // stopped or failed: the health check fails
  'out_of_memory', // failed: the kernel has killed a process of the container
  'container_ended', // gets no traffic until it is certain that the engine will not restart its container
] as const;

const NODE_REASONS = [
  'busy', // silent but not down: the host answers, but the daemon is late
  'unreachable', // silent but not down: the host does not answer, or only `down_after` keeps the node from being down
  'restarting', // the daemon has announced that it will return
  'copied', // another machine also runs as this node
  'refused', // the node has reported something impossible
  'no_heartbeat',
  'farewell', // the node has ended its session with a shutdown notice that gives the reason
  'in_another_swarm',
] as const;

const UPDATE_REASONS = [
  'awaits_dependencies', // the update has not begun
  'in_progress',
  'watching', // all tasks have passed their early health checks, and are monitored for late failures
  'completed',
  'task_failed',
  'port_overdue', // the routed port of a new task does not open
  'answered_worse', // the canaries serve requests worse than the stable tasks
  'gate_failed', // what must come before an app upgrade has failed, so no task was changed
  'previous_failed_too', // a task has failed, and a rollback would not help
] as const;

export type TaskReason = (typeof TASK_REASONS)[number];
export type NodeReason = (typeof NODE_REASONS)[number];
export type UpdateReason = (typeof UPDATE_REASONS)[number];

/** The parts of a status that change together. Spread them into the status. */
export interface TaskError {
  err: string;
  reason_code: TaskReason | '';
}
export interface NodeMessage {
  message: string;
  reason_code: NodeReason | '';
}
export interface UpdateMessage {
  message: string;
  reason_code: UpdateReason;
}

export const NO_ERROR: TaskError = { err: '', reason_code: '' };
export const NO_MESSAGE: NodeMessage = { message: '', reason_code: '' };

type StatusFields = Pick<TaskStatus | NodeStatus | UpdateStatus, 'reason_code'>;

/**
 * Returns undefined if the task has no reason code, or a code that only a newer version knows. The functions for nodes
 * and updates do the same.
 */
export const getTaskReason = ({ reason_code }: StatusFields): TaskReason | undefined =>
  findKnownCode(TASK_REASONS, reason_code);
export const getNodeReason = ({ reason_code }: StatusFields): NodeReason | undefined =>
  findKnownCode(NODE_REASONS, reason_code);
export const getUpdateReason = (status: StatusFields | null): UpdateReason | undefined =>
  findKnownCode(UPDATE_REASONS, status?.reason_code ?? '');

/** Whether the task waits because its start would put data at risk. Only a user can end the wait. */
export const isHeldForData = ({ reason_code }: StatusFields): boolean =>
  reason_code === 'directory_in_use' || reason_code === 'older_data';

/**
 * Returns the error code with which a swarmd has refused an HTTP request. Returns undefined if an engine refused the
 * request.
 */
export const getRefusalCode = ({ swarmCode: code }: { swarmCode: string | undefined }): ErrorCode | undefined =>
  code !== undefined && isErrorCode(code) ? code : undefined;

const findKnownCode = <Code extends string>(codes: readonly Code[], code: string): Code | undefined =>
  codes.find((known) => known === code);
