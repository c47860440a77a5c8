/**
 * The client-side copy of services, tasks and nodes that is built from the events of Control.Watch, and the types and
 * helpers with which a service's progress toward its desired state is reported.
 */
import type { WatchEvent } from '../../proto/gen/swarm/v1/WatchEvent.js';
import { makeNode, makeService, makeStackRevision, makeTask } from '../../proto/objects.js';
import { getTaskReason } from '../reasons.js';
import { isPortOverdue } from '../task/readiness.js';
import { isTerminal, isDesiredToRun } from '../task/state.js';
import type { Node, Service, StackRevision, Task, TaskState } from '../../proto/types.js';

export interface ObservedState {
  services: Map<string, Service>;
  /** Tasks by service id, then by task id, so that an event of one service costs nothing for the others. */
  tasks: Map<string, Map<string, Task>>;
  nodes: Map<string, Node>;
  /** The stack's revisions by number, if a stack is watched. */
  revisions: Map<number, StackRevision>;
  /** Whether the initial snapshot is complete. */
  synced: boolean;
  /** When a watch took the snapshot, by the managers' clock. */
  syncedAt?: string | undefined;
  /** The state of each task in the initial snapshot, by task id. */
  initialTaskStates: ReadonlyMap<string, TaskState>;
}

export interface SlotProgress {
  /** "2/5", or a node's id for a global service or job. */
  name: string;
  state: TaskState;
  /** The error of the last failed attempt, or what a task waits for before it may start. */
  err: string;
}

/** How far a service is from its desired state. */
export interface ConvergenceVerdict {
  /**
   * - "ended": the tasks that do not run have completed successfully and will not restart, so nothing more will happen.
   * - "awaits_promotion": nothing happens until a user promotes the canaries. This is neither success nor failure.
   */
  phase: 'waiting' | 'converged' | 'ended' | 'awaits_promotion' | 'failed' | 'removed';
  /** The number of running tasks. For a job, the number of completed tasks. */
  running: number;
  wanted: number;
  /** Only for a job: the number of active tasks, and the maximum that may be active at once. */
  active?: { now: number; most: number };
  /** For a scheduled job that this change did not run: what happens next, e.g. "runs next at …". */
  scheduleNote?: string;
  /** Set for a job that a rollback has restored without running it. */
  isSkipped?: true;
  /** Set if `running` and `wanted` count canaries. */
  ofCanaries?: true;
  /** Set if the service is stopped. `unreachable`: its tasks on nodes that are down, which may still run there. */
  stopped?: { unreachable: number };
  rollingBack: boolean;
  slots: SlotProgress[];
  /**
   * Set for a global service or job without a task on any node: the orchestrator has not processed it yet, or no node
   * fits.
   */
  noNode?: true;
  /** Describes a wait that the update's own settings cause: its delay, or the time for which it monitors tasks. */
  pause?: string;
  /** Describes what the service waits for, if neither an error nor `pause` explains the wait. */
  awaited?: string;
  /** A task that is in the first start of an upgrade. */
  firstStart?: Task;
  /** The message for the user, if the service only waits for tasks that are in a crash loop. */
  loop?: string;
  /** The task's error, if a task has waited too long for the source of a bind mount. */
  pathWaitError?: string;
  /** Why the service failed, or the message of an update or rollback. */
  message: string;
}

export function createObservedState(): ObservedState {
  return {
    services: new Map(),
    tasks: new Map(),
    nodes: new Map(),
    revisions: new Map(),
    synced: false,
    initialTaskStates: new Map(),
  };
}

/** Updates `observed` with one event. */
export function applyWatchEvent(observed: ObservedState, event: WatchEvent): void {
  const isRemoval = event.action === 'remove';
  if (event.service) {
    if (isRemoval) observed.services.delete(event.service.id);
    else observed.services.set(event.service.id, makeService(event.service));
  } else if (event.task) {
    const { id, service_id: service } = event.task;
    const tasks = observed.tasks.get(service) ?? new Map<string, Task>();
    observed.tasks.set(service, tasks);
    if (isRemoval) tasks.delete(id);
    else tasks.set(id, makeTask(event.task));
  } else if (event.node) {
    if (isRemoval) observed.nodes.delete(event.node.id);
    else observed.nodes.set(event.node.id, makeNode(event.node));
  } else if (event.stack_revision) {
    if (isRemoval) observed.revisions.delete(event.stack_revision.number);
    else observed.revisions.set(event.stack_revision.number, makeStackRevision(event.stack_revision));
  } else if (event.synced) {
    observed.synced = true;
    observed.syncedAt = event.synced.time;
    const all = [...observed.tasks.values()].flatMap((tasks) => [...tasks.values()]);
    observed.initialTaskStates = new Map(all.map(({ id, status }) => [id, status.state]));
  }
}

/** Returns whether a service is removed, and none of its tasks runs any more. */
export function isServiceGone(observed: ObservedState, serviceId: string): boolean {
  const tasks = [...(observed.tasks.get(serviceId)?.values() ?? [])];
  return (
    observed.synced &&
    !observed.services.has(serviceId) &&
    tasks.every((task) => isTerminal(task.status.state) || isOnDownNode(observed, task))
  );
}

/**
 * Whether the task's node is down. Such a task keeps its last known state, so a command must not wait for it. Docker
 * counts the same way. Returns false if no nodes are observed.
 */
export function isOnDownNode(observed: ObservedState, task: Task): boolean {
  return (
    task.node_id !== '' &&
    observed.nodes.size > 0 &&
    (observed.nodes.get(task.node_id)?.status.state ?? 'down') === 'down'
  );
}

/** Returns the slot number, or the node's id for a task of a global service. */
export const getSlotKey = (task: Task): string => (task.slot > 0 ? String(task.slot) : task.node_id);

/**
 * After this many consecutive failures, a command does not wait for the next attempt. With the backoff of the default
 * restart policy, that takes half a minute, which is enough for the service's dependencies to start.
 */
const CRASH_LOOP_FAILURES = 5;
/**
 * The same limit for tasks that exit successfully, which restart without backoff. Only the tasks that still exist can
 * be counted, and managers keep only a few.
 */
const EXIT_LOOP_COMPLETIONS = 4;

/**
 * Returns a message if a slot's tasks keep failing or exiting. `tasks`: the slot's tasks of the current version.
 * `isPortOverdue` means that a task has not opened the port of its HTTP routes in time.
 */
export function describeCrashLoop(tasks: readonly Task[], latest: Task, err: string): string | undefined {
  const { state } = latest.status;
  if (isPortOverdue(latest)) return `a task does not become ready: ${latest.status.err}`;
  if (state === 'starting' || state === 'running') return undefined;
  // An attempt that never becomes ready takes a whole start period, so one such attempt is enough.
  const lastTerminal = tasks.findLast((task) => isTerminal(task.status.state));
  if (lastTerminal && getTaskReason(lastTerminal.status) === 'never_ready')
    return `a task does not become ready: ${lastTerminal.status.err}`;
  if (latest.crashes >= CRASH_LOOP_FAILURES) return `a task fails at every start: ${err}`;
  const completions = tasks.filter((task) => task.status.state === 'complete').length;
  return completions >= EXIT_LOOP_COMPLETIONS ? 'a task ends after every start (exit code 0)' : undefined;
}

/** Returns the task's status message if it waits for other services (depends_on), and otherwise "". */
export function describeDependencyWait({ status }: Task): string {
  return status.state === 'new' && getTaskReason(status) === 'awaits_dependencies' ? status.message : '';
}

/**
 * Returns, by slot, the errors of tasks that wait for a volume. Each error names the volume and what would end the
 * wait. Such a task may be on a node that is down.
 */
export function collectVolumeWaits(tasks: Iterable<Task>): Map<string, string> {
  const waiting = [...tasks].filter((task) => isDesiredToRun(task) && getTaskReason(task.status) === 'awaits_volume');
  return new Map(waiting.map((task) => [getSlotKey(task), task.status.err]));
}

/** Whether the task's container has run, and so may have written logs. */
export function hasRun({ status }: Task): boolean {
  const { state } = status;
  return (
    state === 'running' || state === 'complete' || (state === 'failed' && getTaskReason(status) !== 'start_failed')
  );
}
