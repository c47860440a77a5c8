/**
 * Reason codes. A status has a message for people, and beside it a code for programs. Programs decide only by the code,
 * so that a message can be reworded. Codes are stored, and read by other versions: add new ones, and never rename one.
 *
 * Whoever changes a message sets its code in the same change. An older leader does not know the field, and drops it
 * from each object that it writes. So a status may lack its code, but never has the code of an earlier message.
 * Readers then find the code by the message, in the tables at the end of this file.
 */
import { isErrorCode, type ErrorCode } from '../lib/errors.js';
import type { NodeStatus, TaskStatus, UpdateStatus } from '../proto/types.js';

/** A task that advances as usual has no reason: its state says it all. */
const TASK_REASONS = [
  'awaits_addresses', // it is `new`, and only the allocator must handle it
  'awaits_dependencies', // it is `new`, and waits for other services
  'no_node', // the scheduler finds no node for it
  'node_down', // its node is down, and no other may run it
  'awaits_node', // its node is down, and it waits a while before it moves
  'awaits_volume', // it needs the data of a volume or a host folder, and cannot run on the node that has it
  'awaits_path', // no node that could run it has the source of its bind mount, or the data in it
  'directory_in_use', // it would be a second server on a data directory
  'older_data', // it would start on older data than its service has last written, and no user has accepted that
  'volume_held', // it is stopped or waits, since a move, a backup or a restore needs its volume for a moment
  'volume_replaced', // it is stopped, since another copy of its volume has become the true one
  'node_unfit', // it is stopped, since its node no longer meets its constraints
  'node_unhealthy', // it is stopped before it has run, since its node cannot start containers
  'owner_ended', // it is stopped, since the task whose network it shares ends
  'follows_member', // it is stopped, since a service that shares its network needs another node
  'node_left',
  'evicted', // it is stopped, since its node no longer has what it has reserved
  'stopped_first', // it is stopped before its successor starts, although the update's order is start-first
  'service_stopped', // it is stopped, since a user has stopped its service. This reason has no message
  'answered_worse', // it is stopped, since the canaries answer requests worse than the stable tasks
  'awaits_image', // its pull has failed, and it waits for a copy from another node
  'login_refused', // it is rejected, since the registry refuses its stored login
  'no_room_for_image', // it is rejected, since its image does not fit on the node's disk
  'start_failed', // its container never ran
  'not_ready', // it starts or runs, and fails its readiness check
  'never_ready', // it is stopped or has failed, since it has not passed that check within its start period
  'port_closed', // it starts or runs, and a routed port has not accepted a connection yet
  'port_overdue', // it has waited so long for a routed port that its deploy fails. It is not stopped for that
  'unhealthy', // it is stopped or has failed, since its health check fails
  'out_of_memory', // it has failed, since the kernel has killed a process of its container
  'container_ended', // it is withdrawn until it is certain that the engine does not start its container again
] as const;

const NODE_REASONS = [
  'busy', // it is suspect: its host answers, but its daemon is late
  'unreachable', // it is suspect: its host does not answer, or only its `down_after` keeps it from being down
  'restarting', // its daemon has announced that it returns
  'copied', // another machine also runs as this node
  'refused', // it has reported something impossible
  'no_heartbeat',
  'farewell', // it has ended its session, and said why
  'in_another_swarm',
] as const;

const UPDATE_REASONS = [
  'awaits_dependencies', // it has not begun
  'in_progress',
  'watching', // all its tasks have passed their quick checks, and only time can show more
  'completed',
  'task_failed',
  'port_overdue', // the routed port of a new task does not open
  'answered_worse', // its canaries answer requests worse than the stable tasks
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

type OfTask = Pick<TaskStatus, 'state' | 'message' | 'err' | 'reason_code'>;
type OfOther = Pick<NodeStatus | UpdateStatus, 'message' | 'reason_code'>;

/** Undefined: it has none, or one that only a newer version knows. The same holds for nodes and updates. */
export function taskReason(status: OfTask): TaskReason | undefined {
  return status.reason_code === '' ? olderTaskReason(status) : known(TASK_REASONS, status.reason_code);
}
export function nodeReason({ message, reason_code: code }: OfOther): NodeReason | undefined {
  return code === '' ? lookUp(OLDER_NODE_MESSAGES, message) : known(NODE_REASONS, code);
}
export function updateReason(status: OfOther | null): UpdateReason | undefined {
  if (!status) return undefined;
  const { message, reason_code: code } = status;
  return code === '' ? lookUp(OLDER_UPDATE_MESSAGES, message) : known(UPDATE_REASONS, code);
}

/** Whether the task waits because its start would put data at risk. Only a user can end that. */
export const isHeldForData = ({ reason_code }: Pick<OfTask, 'reason_code'>): boolean =>
  reason_code === 'directory_in_use' || reason_code === 'older_data';

/** Returns the names of the services that a task or an update with the reason `awaits_dependencies` waits for. */
export function awaitedServices(status: TaskStatus | UpdateStatus): readonly string[] {
  if (status.reason_code !== '') return status.awaited_services;
  return [...status.message.matchAll(OLDER_DEPENDENCY)].map(([, name = '']) => name);
}

/** Returns the code of an answer by which a swarmd refuses an HTTP request. Undefined: an engine has refused it. */
export function refusalReason(refusal: { swarmCode: string | undefined; message: string }): ErrorCode | undefined {
  const { swarmCode: code, message } = refusal;
  if (code === undefined) return lookUp(OLDER_REFUSALS, message);
  return isErrorCode(code) ? code : undefined;
}

const known = <Code extends string>(codes: readonly Code[], code: string): Code | undefined =>
  codes.find((one) => one === code);

/*
 * The messages that versions without codes write, and that programs must recognize. These are facts about released
 * versions: they stay as they are when a message is reworded, and new codes need no row.
 */

type Messages<Code> = readonly (readonly [RegExp, Code])[];

const OLDER_TASK_ERRORS: ReadonlyMap<string, TaskReason> = new Map([
  ['its node is down, and no other may run it', 'node_down'],
  ['its node is down: waiting up to a minute for it, since its volume would be empty elsewhere', 'awaits_node'],
  ['its node is down: waiting up to a minute for it, since the task may still run there', 'awaits_node'],
  ['stopped first: its successor needs its place', 'stopped_first'],
  ['its container has ended', 'container_ended'],
]);
const OLDER_OUT_OF_MEMORY = /^task: non-zero exit \(\d+\): out of memory$/;
const OLDER_NODE_MESSAGES: Messages<NodeReason> = [
  [/^its daemon restarts$/, 'restarting'],
  [/^not alone: /, 'copied'],
  [/^refused: /, 'refused'],
  [/^in another swarm: /, 'in_another_swarm'],
];
const OLDER_UPDATE_MESSAGES: Messages<UpdateReason> = [
  [/^update waits for /, 'awaits_dependencies'],
  [/the version before has failed too$/, 'previous_failed_too'],
];
const OLDER_DEPENDENCY = /\bservice (\S+) to be /g;
const OLDER_REFUSALS: Messages<ErrorCode> = [[/^managers may not call /, 'NOT_FOR_MANAGERS']];

function olderTaskReason({ state, message, err }: OfTask): TaskReason | undefined {
  const reason = OLDER_TASK_ERRORS.get(err);
  if (reason) return reason;
  if (state === 'failed' && message === 'starting') return 'start_failed';
  if (state === 'failed' && OLDER_OUT_OF_MEMORY.test(err)) return 'out_of_memory';
  if (state !== 'new') return undefined;
  if (message === 'created') return 'awaits_addresses';
  return message.startsWith('waiting') ? 'awaits_dependencies' : undefined;
}

const lookUp = <Code>(messages: Messages<Code>, message: string): Code | undefined =>
  messages.find(([pattern]) => pattern.test(message))?.[1];
