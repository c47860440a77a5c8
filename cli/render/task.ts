/** The rows and columns of task lists, such as `swarm service ps`. */
import { parseTime, type Millis } from '../../lib/clock.js';
import type { Task } from '../../proto/types.js';
import { isDraining } from '../../model/route/drain.js';
import { isRunningButNotReady } from '../../model/task/readiness.js';
import {
  capitalize,
  truncateToWidth,
  formatFamiliarImage,
  formatHumanDuration,
  compareNaturally,
  shortenId,
} from '../../lib/human.js';
import type { ListColumn } from './list.js';
import { formatPortList } from './service.js';

const ERROR_WIDTH = 30;

export interface TaskRow {
  task: Task;
  /** "web.2" or "web.2 (canary)". As in Docker, " \_ " precedes the name if a newer task has the same slot. */
  name: string;
  node: string;
}

export interface TaskNames {
  /** Whether to show services by name, not by id. */
  resolve: boolean;
  nodes: ReadonlyMap<string, string>;
}

/**
 * Returns tasks sorted by name, with the newest of a slot first, and the older ones marked. Nodes without a name in
 * `names` are shown by id.
 */
export function toTaskRows(tasks: readonly Task[], names: TaskNames): TaskRow[] {
  const rows = tasks.map((task) => {
    const service = names.resolve ? task.service_name || task.service_id : task.service_id;
    const slotOrNode = task.slot > 0 ? String(task.slot) : task.node_id;
    return {
      task,
      name: `${service}.${slotOrNode}${task.canary ? ' (canary)' : ''}`,
      node: names.nodes.get(task.node_id) ?? task.node_id,
    };
  });
  rows.sort((a, b) => compareNaturally(a.name, b.name) || compareNewestFirst(a.task, b.task));
  return rows.map((row, i) => (row.name === rows[i - 1]?.name ? { ...row, name: ` \\_ ${row.name}` } : row));
}

function compareNewestFirst(a: Task, b: Task): number {
  return b.created_at === a.created_at ? b.version.index - a.version.index : b.created_at < a.created_at ? -1 : 1;
}

/** `now` is needed to show how long ago a state was reached. */
export function buildTaskColumns({ now, trunc }: { now: Millis; trunc: boolean }): readonly ListColumn<TaskRow>[] {
  return [
    { key: 'ID', header: 'ID', value: ({ task }) => (trunc ? shortenId(task.id) : task.id) },
    { key: 'Name', header: 'NAME', value: ({ name }) => name },
    { key: 'Image', header: 'IMAGE', value: ({ task }) => formatImage(task, trunc) },
    { key: 'Node', header: 'NODE', value: ({ node }) => node },
    { key: 'DesiredState', header: 'DESIRED STATE', value: ({ task }) => capitalize(task.desired_state) },
    { key: 'CurrentState', header: 'CURRENT STATE', value: ({ task }) => formatCurrentState(task, now) },
    { key: 'Error', header: 'ERROR', value: ({ task }) => formatError(task.status.err, trunc) },
    { key: 'Ports', header: 'PORTS', value: ({ task }) => formatPortList(task.status.port_status) },
    // The fields above are Docker's, formatted for a table. The fields below are raw values for --format.
    { key: 'Service', header: 'SERVICE', value: ({ task }) => task.service_name, extra: true },
    { key: 'Slot', header: 'SLOT', value: ({ task }) => task.slot, extra: true },
    { key: 'State', header: 'STATE', value: ({ task }) => task.status.state, extra: true },
    { key: 'Since', header: 'SINCE', value: ({ task }) => task.status.timestamp, extra: true },
  ];
}

function formatImage(task: Task, trunc: boolean): string {
  const { image } = task.spec.container_spec;
  return trunc ? formatFamiliarImage(image) : image;
}

function formatCurrentState(task: Task, now: Millis): string {
  const { status, draining } = task;
  if (draining && isDraining(task)) return formatStateSince('Draining', draining.since, now);
  return formatStateSince(isRunningButNotReady(task) ? 'Not ready' : capitalize(status.state), status.timestamp, now);
}

function formatStateSince(state: string, timestamp: string, now: Millis): string {
  const since = parseTime(timestamp);
  return Number.isNaN(since) ? state : `${state} ${formatHumanDuration(now - since).toLowerCase()} ago`;
}

function formatError(err: string, trunc: boolean): string {
  return err === '' ? '' : `"${trunc ? truncateToWidth(err, ERROR_WIDTH) : err}"`;
}
