/** Migrations of the statuses of tasks, nodes and updates. */
import { limits } from '../../../../lib/limits.js';
import { truncateToBytes } from '../../../../lib/truncate.js';
import type { NodeReason, TaskReason, UpdateReason } from '../../../../model/reasons.js';
import type { TaskStatus, UpdateStatus } from '../../../../proto/types.js';
import { planRewrites, type Migration } from '../migration.js';

type MessagePatterns<Code> = readonly (readonly [RegExp, Code])[];

// These are the messages of released versions, so they stay as they are when today's messages are reworded.
const TASK_ERRORS: ReadonlyMap<string, TaskReason> = new Map([
  ['its node is down, and no other may run it', 'node_down'],
  ['its node is down: waiting up to a minute for it, since its volume would be empty elsewhere', 'awaits_node'],
  ['its node is down: waiting up to a minute for it, since the task may still run there', 'awaits_node'],
  ['stopped first: its successor needs its place', 'stopped_first'],
  ['its container has ended', 'container_ended'],
]);
const OUT_OF_MEMORY = /^task: non-zero exit \(\d+\): out of memory$/;
const NODE_MESSAGES: MessagePatterns<NodeReason> = [
  [/^its daemon restarts$/, 'restarting'],
  [/^not alone: /, 'copied'],
  [/^refused: /, 'refused'],
  [/^in another swarm: /, 'in_another_swarm'],
];
const UPDATE_MESSAGES: MessagePatterns<UpdateReason> = [
  [/^update waits for /, 'awaits_dependencies'],
  [/the version before has failed too$/, 'previous_failed_too'],
];
const DEPENDENCY = /\bservice (\S+) to be /g;

function inferTaskReason({ state, message, err }: TaskStatus): TaskReason | '' {
  const reason = TASK_ERRORS.get(err);
  if (reason) return reason;
  if (state === 'failed' && message === 'starting') return 'start_failed';
  if (state === 'failed' && OUT_OF_MEMORY.test(err)) return 'out_of_memory';
  if (state !== 'new') return '';
  if (message === 'created') return 'awaits_addresses';
  return message.startsWith('waiting') ? 'awaits_dependencies' : '';
}

const findCode = <Code>(patterns: MessagePatterns<Code>, message: string): Code | '' =>
  patterns.find(([pattern]) => pattern.test(message))?.[1] ?? '';

function withReason<Status extends TaskStatus | UpdateStatus>(status: Status, reason_code: string): Status {
  if (status.reason_code !== '' || reason_code === '') return status;
  const names = reason_code === 'awaits_dependencies' ? status.message.matchAll(DEPENDENCY) : [];
  return { ...status, reason_code, awaited_services: Array.from(names, ([, name = '']) => name) };
}

/** The first versions stored only a message. */
export const REASON_CODES: Migration = {
  name: 'the reason codes of statuses',
  plan: planRewrites({
    task: (task) => ({ ...task, status: withReason(task.status, inferTaskReason(task.status)) }),
    service: (service) => {
      const { update_status: status } = service;
      return { ...service, update_status: status && withReason(status, findCode(UPDATE_MESSAGES, status.message)) };
    },
    node: (node) => {
      const reason_code = node.status.reason_code || findCode(NODE_MESSAGES, node.status.message);
      return { ...node, status: { ...node.status, reason_code } };
    },
  }),
};

const truncate = (text: string): string => truncateToBytes(text, limits.status_text_bytes_max);

/** The first versions stored texts of any length, so that a dozen tasks could exceed the size limit of a message. */
export const STATUS_LENGTHS: Migration = {
  name: 'the lengths of statuses',
  plan: planRewrites({
    task: (task) => ({
      ...task,
      status: { ...task.status, message: truncate(task.status.message), err: truncate(task.status.err) },
    }),
  }),
};

/** The first versions did not record when a node went down. That was at its last write, or earlier. */
export const DOWN_TIMES: Migration = {
  name: 'the times when nodes went down',
  plan: planRewrites({
    node: (node) =>
      node.status.state === 'down' && node.status.down_since === ''
        ? { ...node, status: { ...node.status, down_since: node.updated_at } }
        : node,
  }),
};

/** An incident did not record which of its problems its title names. */
export const INCIDENT_TITLES: Migration = {
  name: 'the problems in the titles of incidents',
  plan: planRewrites({
    incident: (incident) => (incident.titled.length > 0 ? incident : { ...incident, titled: incident.problems }),
  }),
};
