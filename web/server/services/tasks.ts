/**
 * Builds the details of a service's tasks that the cluster summary omits: recent failures, start times, and terminated
 * tasks.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { cut } from '../../../lib/cut.js';
import { groupBy } from '../../../lib/group-by.js';
import { familiarImage } from '../../../lib/human.js';
import { hasPresentContainer } from '../../../model/task/up-to-date.js';
import { hasRun, slotOf } from '../../../model/convergence/observed.js';
import { hasFailed } from '../../../model/health/slots.js';
import { isSameTask } from '../../../model/revision/version.js';
import { isOwnEnd, isTerminal, isWanted } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import type { EndedTask, ServiceTasks, TaskNote } from '../../protocol/services.js';
import type { State } from '../mirror.js';
import { isCalledOff, isPresent } from '../picture/summaries.js';

/** Once a task has run this long, the failure of its predecessor is no longer shown. */
const SETTLED: Millis = 5 * 60_000;
const ENDED_MAX = 50;
const ERROR_BYTES_MAX = 1_000;

/** Returns the service's tasks, the oldest first, without those that were cancelled before they got a node. */
export const tasksOf = ({ id }: Service, state: State): Task[] =>
  [...state.tasks.byService(id)]
    .filter((task) => !isCalledOff(task))
    .sort((a, b) => parseTime(a.created_at) - parseTime(b.created_at) || a.slot - b.slot);

export function serviceTasks(service: Service, state: State, now: Millis): Omit<ServiceTasks, 'progress'> {
  const all = tasksOf(service, state);
  const present = all.filter((task) => isPresent(task, state));
  const slots = groupBy(all, placeOf);
  const ended = all.filter((task) => isTerminal(task.status.state) || !isPresent(task, state));
  return {
    present: Object.fromEntries(present.map((task) => [task.id, noteOf(task, slots.get(placeOf(task)) ?? [], now)])),
    oldImages: [...new Set(present.filter((task) => !hasPresentContainer(task, service)).map(imageOf))],
    ended: ended
      .sort((a, b) => parseTime(timeOf(b)) - parseTime(timeOf(a)))
      .slice(0, ENDED_MAX)
      .map((task) => endedTask(task, state)),
    moreEnded: Math.max(0, ended.length - ENDED_MAX),
  };
}

/** A canary has its own history, separate from that of the other tasks in its slot. */
const placeOf = (task: Task): string => `${slotOf(task)}${task.canary ? '/canary' : ''}`;
const imageOf = ({ spec }: Task): string => familiarImage(spec.container_spec.image);
const timeOf = ({ status, updated_at }: Task): string => (isTerminal(status.state) && status.timestamp) || updated_at;

export const labelOf = ({ slot, node_id }: Task, state: State): string =>
  `Task${slot > 0 ? ` ${slot}` : ''}${node_id && ` on ${state.nameOfNode(node_id)}`}`;

function noteOf(task: Task, slot: readonly Task[], now: Millis): TaskNote {
  const last = isTerminal(task.status.state) ? task : slot[slot.indexOf(task) - 1];
  const isSettled = last !== task && now - parseTime(task.running_since) > SETTLED;
  const isHurt = last && hasFailed(last) && isWanted(task) && !isSettled && isSameTask(last.spec, task.spec);
  return {
    ...(task.running_since !== '' && { runsSince: parseTime(task.running_since) }),
    ...(task.start_after !== '' && task.desired_state === 'ready' && { startsAt: parseTime(task.start_after) }),
    ...(isHurt && { failure: failureOf(last) }),
  };
}

const failureOf = (task: Task): NonNullable<TaskNote['failure']> => ({
  task: task.id,
  at: timeOf(task),
  error: errorOf(task),
  inARow: task.crashes + 1,
  hasLogs: hasRun(task),
});

const errorOf = ({ status }: Task): string => cut(status.err.replace(/^task: /, ''), ERROR_BYTES_MAX);

const ENDS: Partial<Record<Task['status']['state'], EndedTask['end']>> = {
  failed: 'failed',
  rejected: 'rejected',
  complete: 'done',
  shutdown: 'stopped',
  remove: 'stopped',
};

export const endOf = ({ status }: Task): EndedTask['end'] => ENDS[status.state] ?? 'lost';

function endedTask(task: Task, state: State): EndedTask {
  const { id, status, running_since } = task;
  const last = state.stages.spansOf(task).at(-1);
  return {
    id,
    label: labelOf(task, state),
    end: endOf(task),
    at: timeOf(task),
    ranFor: last?.stage === 'running' && last.to !== null ? last.to - last.from : null,
    exitCode: isOwnEnd(status.state) && hasRun(task) ? (status.container_status?.exit_code ?? null) : null,
    error: errorOf(task).replace(/^non-zero exit \(\d+\)(: )?/, ''),
    image: imageOf(task),
    hasLogs: hasRun(task) || running_since !== '',
  };
}
