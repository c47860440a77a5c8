/** The tasks of a simulated node. They start and stop at once. Otherwise they are treated as by agent/worker.ts. */
import type { StatusReporter } from '../../agent/reporter.js';
import { formatRfc3339, type Clock } from '../../lib/clock.js';
import { isAfter, isAtLeast, isTerminal } from '../../model/task/state.js';
import type { Assignments } from '../../proto/gen/swarm/v1/Assignments.js';
import type { TaskStatusInput } from '../../proto/gen/swarm/v1/TaskStatus.js';
import { makeTask, isSameMessage } from '../../proto/objects.js';
import type { Task, TaskStatus } from '../../proto/types.js';
import type { Run } from './orders.js';

type Goal = TaskStatusInput & Pick<TaskStatus, 'state'>;

/** A task with this label of its container fails at its start. */
export const CRASH_LABEL = 'simulated.crash';
const FAILED: Goal = { state: 'failed', err: 'task: non-zero exit (1)', container_status: { exit_code: 1 } };

export interface SimulatedTasksOptions {
  clock: Clock;
  reporter: StatusReporter;
  onRun: (what: Run['what'], task: Task) => void;
}

export class SimulatedTasks {
  readonly running = new Map<string, Task>();
  /** Whether the managers have confirmed every status. */
  areStored = true;
  readonly #options: SimulatedTasksOptions;
  /** The last status that was reported of each task. */
  readonly #statuses = new Map<string, TaskStatus>();

  constructor(options: SimulatedTasksOptions) {
    this.#options = options;
  }

  assign({ kind, update_tasks, remove_task_ids }: Assignments): void {
    for (const message of update_tasks) this.#want(makeTask(message));
    if (kind === 'full') {
      const wanted = new Set(update_tasks.map(({ id }) => id));
      for (const id of this.#statuses.keys()) if (!wanted.has(id)) this.#forget(id);
    }
    for (const id of remove_task_ids) this.#forget(id);
  }

  failOne(): void {
    const [id] = this.running.keys();
    if (id !== undefined) this.#advance(id, FAILED);
  }

  #want(task: Task): void {
    const own = this.#statuses.get(task.id);
    if (!own && isTerminal(task.status.state)) return;
    const goal = goalOf(task);
    if (!own || (!isTerminal(own.state) && isAfter(goal.state, own.state))) {
      if (goal.state === 'running') this.#start(task);
      this.#advance(task.id, goal);
    } else if (!isAfter(task.status.state, own.state) && !isSameMessage(task.status, own)) this.#report(task.id, own);
  }
  #forget(id: string): void {
    this.#stop(id);
    this.#statuses.delete(id);
    this.#options.reporter.forget(id);
  }
  #start(task: Task): void {
    this.running.set(task.id, task);
    this.#options.onRun('started', task);
  }
  #stop(id: string): void {
    const task = this.running.get(id);
    this.running.delete(id);
    if (task) this.#options.onRun('stopped', task);
  }
  #advance(id: string, next: Goal): void {
    const { status } = makeTask({ status: { ...next, timestamp: formatRfc3339(this.#options.clock.now()) } });
    if (isTerminal(status.state)) this.#stop(id);
    this.#statuses.set(id, status);
    this.#report(id, status);
  }
  #report(id: string, status: TaskStatus): void {
    const { reporter } = this.#options;
    reporter.report(id, status);
    if (!this.areStored) return;
    this.areStored = false;
    void reporter.waitUntilStored().then(() => (this.areStored = true));
  }
}

/** Returns the status that the task reaches by what the managers want. */
function goalOf({ id, desired_state, spec }: Task): Goal {
  if (isAtLeast(desired_state, 'shutdown')) return { state: 'shutdown' };
  if (desired_state === 'ready') return { state: 'ready' };
  if (spec.container_spec.labels[CRASH_LABEL]) return FAILED;
  return { state: 'running', container_status: { container_id: id, pid: 1 } };
}
