/** The services, their tasks and the nodes that the events of Control.Watch describe, and the progress of a service. */
import type { WatchEvent } from '../../proto/gen/swarm/v1/WatchEvent.js';
import { makeNode, makeService, makeStackRevision, makeTask } from '../../proto/objects.js';
import { taskReason } from '../reasons.js';
import { isPortOverdue } from '../task/readiness.js';
import { isTerminal, isWanted } from '../task/state.js';
import type { Node, Service, StackRevision, Task, TaskState } from '../../proto/types.js';

export interface Observed {
  services: Map<string, Service>;
  /** Tasks by service, then by id, so that an event of one service costs nothing for the others. */
  tasks: Map<string, Map<string, Task>>;
  nodes: Map<string, Node>;
  /** By number, if the watch is for a stack. */
  revisions: Map<number, StackRevision>;
  synced: boolean;
  /** The tasks that were there at the beginning, with their states at that time. */
  first: ReadonlyMap<string, TaskState>;
}

export interface SlotProgress {
  /** "2/5", or a node's id for a global service or job. */
  name: string;
  state: TaskState;
  /** The error of the last failed attempt, or what a task waits for before it may start. */
  err: string;
}

export interface Verdict {
  /**
   * - `ended`: tasks that do not run have ended successfully and will not restart, so nothing more will happen.
   * - `awaits_promotion`: nothing happens until a user promotes canaries. It is neither success nor failure.
   */
  phase: 'waiting' | 'converged' | 'ended' | 'awaits_promotion' | 'failed' | 'removed';
  /** Running tasks. For a job, completed ones. */
  running: number;
  wanted: number;
  /** Only for a job: the number of active tasks, and how many there may be at once. */
  active?: { now: number; most: number };
  /** The next step of a job with a schedule, if this change did not run it: "runs next at …". */
  outlook?: string;
  /** Set for a job that a rollback has brought back without running it. */
  isSkipped?: true;
  /** The tasks that are counted are canaries. */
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
  /** What an update waits for by its own settings: a delay, or the time for which it monitors tasks. */
  pause?: string;
  /** Set in a wait, if neither an error nor a pause tells what the service waits for. */
  awaited?: string;
  /** Set if the service only waits for tasks that fail each time: the message for the user. */
  loop?: string;
  /** Set if a task has waited too long for the source of a bind mount: its reason. */
  lack?: string;
  /** Why the service failed, or the message of an update or rollback. */
  message: string;
}

export function emptyObserved(): Observed {
  return {
    services: new Map(),
    tasks: new Map(),
    nodes: new Map(),
    revisions: new Map(),
    synced: false,
    first: new Map(),
  };
}

/** Applies one event. */
export function observe(seen: Observed, event: WatchEvent): void {
  const gone = event.action === 'remove';
  if (event.service) {
    if (gone) seen.services.delete(event.service.id);
    else seen.services.set(event.service.id, makeService(event.service));
  } else if (event.task) {
    const { id, service_id: service } = event.task;
    const tasks = seen.tasks.get(service) ?? new Map<string, Task>();
    seen.tasks.set(service, tasks);
    if (gone) tasks.delete(id);
    else tasks.set(id, makeTask(event.task));
  } else if (event.node) {
    if (gone) seen.nodes.delete(event.node.id);
    else seen.nodes.set(event.node.id, makeNode(event.node));
  } else if (event.stack_revision) {
    if (gone) seen.revisions.delete(event.stack_revision.number);
    else seen.revisions.set(event.stack_revision.number, makeStackRevision(event.stack_revision));
  } else if (event.synced) {
    seen.synced = true;
    const all = [...seen.tasks.values()].flatMap((tasks) => [...tasks.values()]);
    seen.first = new Map(all.map(({ id, status }) => [id, status.state]));
  }
}

/** Returns whether a service is removed, and none of its tasks runs any more. */
export function hasEnded(seen: Observed, serviceId: string): boolean {
  const tasks = [...(seen.tasks.get(serviceId)?.values() ?? [])];
  return (
    seen.synced &&
    !seen.services.has(serviceId) &&
    tasks.every((task) => isTerminal(task.status.state) || isLost(seen, task))
  );
}

/**
 * A task on a node that is down keeps its last known state. It must not delay a wait. (Docker counts in the same way.)
 */
export function isLost(seen: Observed, task: Task): boolean {
  return (
    task.node_id !== '' && seen.nodes.size > 0 && (seen.nodes.get(task.node_id)?.status.state ?? 'down') === 'down'
  );
}

export const slotOf = (task: Task): string => (task.slot > 0 ? String(task.slot) : task.node_id);

/**
 * After this many failures in a row, a command does not wait for the next attempt. The pauses grow, so this takes half
 * a minute with the default restart policy. That is time enough for what the service may need to start.
 */
const CRASHES_MIN = 5;
/**
 * Tasks that end successfully are restarted without longer pauses. They are counted by those that still exist, and
 * managers keep only a few.
 */
const ENDINGS_MIN = 4;

/** Returns the message for a slot that is in such a loop. `tasks`: those of its current version. */
export function loopOf(tasks: readonly Task[], latest: Task, err: string): string | undefined {
  const { state } = latest.status;
  if (isPortOverdue(latest)) return `a task does not become ready: ${latest.status.err}`;
  if (state === 'starting' || state === 'running') return undefined;
  // Each of these attempts takes a whole start period, so one is enough.
  const ended = tasks.findLast((task) => isTerminal(task.status.state));
  if (ended && taskReason(ended.status) === 'never_ready') return `a task does not become ready: ${ended.status.err}`;
  if (latest.crashes >= CRASHES_MIN) return `a task fails at every start: ${err}`;
  const endings = tasks.filter((task) => task.status.state === 'complete').length;
  return endings >= ENDINGS_MIN ? 'a task ends after every start (exit code 0)' : undefined;
}

/** Returns what a task without an error waits for: other services (depends_on). */
export function waitsFor({ status }: Task): string {
  return status.state === 'new' && taskReason(status) === 'awaits_dependencies' ? status.message : '';
}

/** Returns by slot which volume a task waits for, and what ends the wait. Such a task may be on a node that is down. */
export function awaitedVolumes(tasks: Iterable<Task>): Map<string, string> {
  const waiting = [...tasks].filter((task) => isWanted(task) && taskReason(task.status) === 'awaits_volume');
  return new Map(waiting.map((task) => [slotOf(task), task.status.err]));
}

/** Whether the task's container has run, and so may have written logs. */
export function hasRun({ status }: Task): boolean {
  const { state } = status;
  return state === 'running' || state === 'complete' || (state === 'failed' && taskReason(status) !== 'start_failed');
}
