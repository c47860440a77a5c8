/**
 * Builds the details of a service's tasks for the web UI: recent failures, start times, and terminated tasks. These
 * details supplement the cluster summary that each browser tab keeps, which has only the current tasks (`isInSummary`).
 * `MirrorState` is the server's cache of the cluster state.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import { formatFamiliarImage } from '../../../lib/human.js';
import { hasCurrentContainerSpec } from '../../../model/task/up-to-date.js';
import { hasRun, getSlotKey } from '../../../model/convergence/observed.js';
import { hasFailed } from '../../../model/health/slots.js';
import { isSameTaskTemplate } from '../../../model/revision/version.js';
import { isSelfTerminated, isTerminal, isDesiredToRun } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import type { EndedTask, ServiceTaskDetails, TaskNote } from '../../protocol/services.js';
import type { MirrorState } from '../mirror.js';
import { isCancelledBeforeAssignment, isInSummary } from '../picture/summaries.js';

/** Once a task has run this long, the failure of its predecessor is no longer shown. */
const STABLE_AFTER_MS: Millis = 5 * 60_000;
const ENDED_MAX = 50;
const ERROR_BYTES_MAX = 1_000;

/** Returns the service's tasks, the oldest first, without those that were cancelled before they got a node. */
export const listTasksByAge = ({ id }: Service, state: MirrorState): Task[] =>
  [...state.tasks.byService(id)]
    .filter((task) => !isCancelledBeforeAssignment(task))
    .sort((a, b) => parseTime(a.created_at) - parseTime(b.created_at) || a.slot - b.slot);

export function buildServiceTaskDetails(
  service: Service,
  state: MirrorState,
  now: Millis,
): Omit<ServiceTaskDetails, 'progress'> {
  const tasks = listTasksByAge(service, state);
  const current = tasks.filter((task) => isInSummary(task, state));
  const slots = Map.groupBy(tasks, getHistoryKey);
  const ended = tasks.filter((task) => isTerminal(task.status.state) || !isInSummary(task, state));
  return {
    present: Object.fromEntries(
      current.map((task) => [task.id, buildTaskNote(task, slots.get(getHistoryKey(task)) ?? [], now)]),
    ),
    oldImages: [...new Set(current.filter((task) => !hasCurrentContainerSpec(task, service)).map(getTaskImage))],
    ended: ended
      .sort((a, b) => parseTime(getEndTime(b)) - parseTime(getEndTime(a)))
      .slice(0, ENDED_MAX)
      .map((task) => toEndedTask(task, state)),
    moreEnded: Math.max(0, ended.length - ENDED_MAX),
  };
}

/** Returns the key under which a task is grouped with its predecessors: its slot. A canary is grouped separately. */
const getHistoryKey = (task: Task): string => `${getSlotKey(task)}${task.canary ? '/canary' : ''}`;
const getTaskImage = ({ spec }: Task): string => formatFamiliarImage(spec.container_spec.image);
const getEndTime = ({ status, updated_at }: Task): string =>
  (isTerminal(status.state) && status.timestamp) || updated_at;

export const formatTaskLabel = ({ slot, node_id }: Task, state: MirrorState): string =>
  `Task${slot > 0 ? ` ${slot}` : ''}${node_id && ` on ${state.getNodeName(node_id)}`}`;

function buildTaskNote(task: Task, slotTasks: readonly Task[], now: Millis): TaskNote {
  const lastEnded = isTerminal(task.status.state) ? task : slotTasks[slotTasks.indexOf(task) - 1];
  const isStable = lastEnded !== task && now - parseTime(task.running_since) > STABLE_AFTER_MS;
  const hasRecentFailure =
    lastEnded &&
    hasFailed(lastEnded) &&
    isDesiredToRun(task) &&
    !isStable &&
    isSameTaskTemplate(lastEnded.spec, task.spec);
  return {
    ...(task.running_since !== '' && { runsSince: parseTime(task.running_since) }),
    ...(task.start_after !== '' && task.desired_state === 'ready' && { startsAt: parseTime(task.start_after) }),
    ...(hasRecentFailure && { failure: describeFailure(lastEnded) }),
  };
}

/** `crashes` counts the consecutive failures in the slot before this task. */
const describeFailure = (task: Task): NonNullable<TaskNote['failure']> => ({
  task: task.id,
  at: getEndTime(task),
  error: getErrorText(task),
  inARow: task.crashes + 1,
  hasLogs: hasRun(task),
});

const getErrorText = ({ status }: Task): string => truncateToBytes(status.err.replace(/^task: /, ''), ERROR_BYTES_MAX);

const END_BY_STATE: Partial<Record<Task['status']['state'], EndedTask['end']>> = {
  failed: 'failed',
  rejected: 'rejected',
  complete: 'done',
  shutdown: 'stopped',
  remove: 'stopped',
};

export const getEndKind = ({ status }: Task): EndedTask['end'] => END_BY_STATE[status.state] ?? 'lost';

function toEndedTask(task: Task, state: MirrorState): EndedTask {
  const { id, status, running_since } = task;
  /**
   * The last stage of the task's life that the server has seen (such as starting or running), with its start and end
   * times.
   */
  const lastSpan = state.stages.listSpans(task).at(-1);
  return {
    id,
    label: formatTaskLabel(task, state),
    end: getEndKind(task),
    at: getEndTime(task),
    ranFor: lastSpan?.stage === 'running' && lastSpan.to !== null ? lastSpan.to - lastSpan.from : null,
    exitCode: isSelfTerminated(status.state) && hasRun(task) ? (status.container_status?.exit_code ?? null) : null,
    error: getErrorText(task).replace(/^non-zero exit \(\d+\)(: )?/, ''),
    image: getTaskImage(task),
    hasLogs: hasRun(task) || running_since !== '',
  };
}
