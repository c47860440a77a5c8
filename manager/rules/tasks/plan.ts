import { rfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { NO_ERROR, taskReason, type TaskError } from '../../../model/reasons.js';
import { isAtLeast, isWanted } from '../../../model/task/state.js';
import type { Sides } from '../../../model/usage/requests.js';
import { sameMessage } from '../../../proto/objects.js';
import type { Service, Task, TaskSpec, TaskState, TaskStatus } from '../../../proto/types.js';
import type { StoreChange, StoreView } from '../../store/types.js';

/** Input of every decision. */
export interface Moment {
  view: StoreView;
  now: Millis;
}
export interface Context extends Moment {
  /** Creates the id of a new object. */
  newId: () => string;
  /** Without it, canaries are judged by their health alone. */
  answers?: CanaryAnswers | undefined;
}

/** The one input that is only in the leader's memory. A new leader gets the last three minutes again. */
export interface CanaryAnswers {
  /** Returns the requests to both versions since the service's update began, by period, the oldest first. */
  ofTrial(service: Service): readonly Sides[];
  /** Returns the time up to which the samples of all connected nodes have arrived. */
  knownUntil(): Millis;
}

/** Place of one running task: a replica's number, or one node of a global service. */
export interface Slot {
  place: { slot: number; canary?: boolean } | { node_id: string };
  /**
   * Its stored tasks, oldest first. The canaries of a slot count as a slot of their own (canary.ts). A task that
   * is prepared ahead is left out (prepare-ahead.ts).
   */
  tasks: readonly Task[];
}

/** Why tasks of a service may not start yet. */
export interface Waits {
  /** With counts, such as "waiting for service db to be healthy (0 of 1 tasks)". */
  message: string;
  /** Without counts, such as "service db to be healthy". */
  summary: string;
  /** Their names. */
  services: string[];
}

/** Status message of a task that waits for the scheduler (as in swarmkit). */
export const PENDING_MESSAGE = 'pending task scheduling';

/** Status of a task in state `new` while only the allocator must handle it. The message is swarmkit's. */
export const AWAITS_ADDRESSES = { message: 'created', err: '', reason_code: 'awaits_addresses' } as const;

/** Error of an old task that must stop before its successor can start, although the update's order is start-first. */
export const STOPPED_FIRST: TaskError = {
  err: 'stopped first: its successor needs its place',
  reason_code: 'stopped_first',
};
/** Marks a task that ends because its service is stopped. It has no text, since that is no error. */
export const SERVICE_STOPPED: TaskError = { err: '', reason_code: 'service_stopped' };
/** Error in `service ps` of a task that stays on a node that is down. */
const STRANDED: TaskError = { err: 'its node is down, and no other may run it', reason_code: 'node_down' };
/** The same, while the task waits for the node with its volume, or while its job may still run on that node. */
const AWAITS_VOLUME: TaskError = {
  err: 'its node is down: waiting up to a minute for it, since its volume would be empty elsewhere',
  reason_code: 'awaits_node',
};
const AWAITS_JOB: TaskError = {
  err: 'its node is down: waiting up to a minute for it, since the task may still run there',
  reason_code: 'awaits_node',
};

const STOP_GRACE_DEFAULT = 10e9; // Docker reference, --stop-grace-period
/** In nanoseconds. */
export const stopGraceOf = ({ container_spec: { stop_grace_period } }: TaskSpec): number =>
  stop_grace_period ?? STOP_GRACE_DEFAULT;

/** One decision about a service: its input, its changes, and when to decide again if no event comes before. */
export class Plan implements Context {
  readonly view: StoreView;
  readonly now: Millis;
  readonly newId: () => string;
  readonly answers: CanaryAnswers | undefined;
  readonly changes: StoreChange[] = [];
  /** Time of the next decision. Undefined: after the next change only. */
  wakeAt: Millis | undefined;
  /** If set, new tasks of the present version wait in the state `new`. */
  waits: Waits | undefined;
  /** The service is starting again after a stop, and has not got past its dependencies yet. */
  isResuming = false;
  /** Names of other services whose tasks may cause another decision. */
  readonly heeded: string[] = [];
  /** Every state change of the service's own tasks may cause another decision. */
  isAttentive = false;
  /** A task of the service waits for its node to return, or for another node that may run it. */
  isStranded = false;
  /**
   * Number of old tasks that this plan stops before their successors start, although the service's order is
   * start-first.
   */
  gaps = 0;
  /** Ids of the tasks that end through this plan. */
  readonly stopping = new Set<string>();
  /** Ids of the tasks whose stop waits for another member of their clustered store. */
  readonly waiting = new Set<string>();
  /** Task template of the service. Undefined: the service was removed. */
  readonly #template: TaskSpec | undefined;
  readonly #changed = new Set<string>();
  #hasOpenNode: boolean | undefined;
  #trial: Millis | undefined;
  #saferTasks: number | undefined;
  #lastStarted: { task: Task | undefined } | undefined;
  #outage: { waits: Waits | undefined } | undefined;

  constructor({ view, now, newId, answers }: Context, template?: TaskSpec) {
    this.view = view;
    this.now = now;
    this.newId = newId;
    this.answers = answers;
    this.#template = template;
  }
  /** Whether the transaction is full. Later decisions make the remaining changes. */
  get full(): boolean {
    return this.changes.length >= limits.transaction_changes_max;
  }
  wake(at: Millis): void {
    this.wakeAt = Math.min(at, this.wakeAt ?? at);
  }
  /** Whether a node is open for the plan's service. Calls `look` only once, since many tasks need the result. */
  hasOpenNode(look: () => boolean): boolean {
    return (this.#hasOpenNode ??= look());
  }
  /** How long a task of the service's present version must run before old tasks stop for it. Calls `look` only once. */
  trial(look: () => Millis): Millis {
    return (this.#trial ??= look());
  }
  /** How many tasks serve in a version that is better tried than the present one. Calls `look` only once. */
  saferTasks(look: () => number): number {
    return (this.#saferTasks ??= look());
  }
  /** The service's task that has begun to run last. Calls `look` only once. */
  lastStarted(look: () => Task | undefined): Task | undefined {
    return (this.#lastStarted ??= { task: look() }).task;
  }
  /** What restarts wait for, since a dependency is down. Calls `look` only once. */
  outage(look: () => Waits | undefined): Waits | undefined {
    return (this.#outage ??= { waits: look() }).waits;
  }

  updateService(service: Service): void {
    this.changes.push({ action: 'update', kind: 'service', object: service });
  }
  /** With `waits`, the task stays in the state `new` for that reason. */
  create(task: Task, waits?: Waits): void {
    const object = waits ? { ...task, status: waitingStatus(task, 'new', waits) } : task;
    this.changes.push({ action: 'create', kind: 'task', object });
  }
  /**
   * Passes a waiting task on to the scheduler (`pending`), or updates what it waits for (`new`): other services, or its
   * addresses.
   */
  report(task: Task, state: 'new' | 'pending', waits?: Waits): void {
    this.#update(task, { status: { ...waitingStatus(task, state, waits), timestamp: rfc3339(this.now) } });
  }
  /** Gives up a task that has failed, without counting it as a restart attempt. */
  excuse(task: Task): void {
    this.#update(task, { desired_state: 'shutdown', excused: true });
  }
  /** Sets the desired state. `why` is the reason in `service ps`. */
  desire(task: Task, state: TaskState, why?: TaskError): void {
    // The task may have stayed on a node that is down. Its reason for that no longer holds.
    const reason = taskReason(task.status);
    const hasStayed = reason === 'node_down' || reason === 'awaits_node';
    const hasWaited = state !== 'running' && (reason === 'awaits_volume' || reason === 'volume_held');
    const error = why ?? (hasStayed || hasWaited ? NO_ERROR : {});
    // If an update lengthens the stop grace period, the tasks that it stops get the longer one too.
    const grace = this.#template ? stopGraceOf(this.#template) : 0;
    const more = state !== 'running' && grace > stopGraceOf(task.spec) ? { stop_grace_period: grace } : {};
    this.#update(task, { status: { ...task.status, ...error }, desired_state: state, awaited_member: null, ...more });
    if (!isWanted({ desired_state: state })) this.stopping.add(task.id);
  }
  /** Records for which member the task's stop waits. null: for none. */
  awaitMember(task: Task, awaited_member: Task['awaited_member']): void {
    if (awaited_member) this.waiting.add(task.id);
    if (!sameMessage(awaited_member, task.awaited_member)) this.#update(task, { awaited_member });
  }
  /** Writes a task unchanged, so that the plan is refused if another writer has come first. */
  lock(task: Task): void {
    this.#update(task, {});
  }
  /** Lets a task that found no place start in the place of `old`, after `old` has ended. */
  follow(task: Task, old: Task): void {
    this.#update(task, { follows: old.id });
  }
  /** Makes an ordinary task of a canary. */
  adopt(task: Task): void {
    this.#update(task, { canary: false });
  }
  /** Makes an ordinary task of one that was prepared ahead. `settings`: those that a new task would get now. */
  activate(task: Task, settings: Partial<Task>): void {
    this.#update(task, { ...settings, prepared_ahead: false });
  }
  /** Records that a task of the present version serves these ports too, or only these. */
  route(task: Task, route_ports: number[]): void {
    this.#update(task, { route_ports });
  }
  /** Lets a job's task count for a later run. */
  moveToRun(task: Task, iteration: number): void {
    this.#update(task, { job_iteration: { index: iteration } });
  }
  /** Keeps a task on its drained node, without further replacements. */
  giveUpMove(task: Task, move_failure: string): void {
    this.#update(task, { move_failure });
  }
  /** Cancels the request that the task moves to another node. */
  stay(task: Task): void {
    this.#update(task, { relocation: null });
  }
  /**
   * Marks a task that stays on a node that is down, with the reason. With `until`, it waits for the node only until
   * then.
   */
  strand(task: Task, until?: Millis): void {
    this.isStranded = true;
    if (until !== undefined) this.wake(until);
    const awaiting = task.job_iteration ? AWAITS_JOB : AWAITS_VOLUME;
    const error = until === undefined ? STRANDED : awaiting;
    const reason = taskReason(task.status);
    if (task.status.unheard && reason !== 'awaits_node' && reason !== 'awaits_volume') return;
    if (reason === error.reason_code || !isAtLeast(task.status.state, 'assigned')) return;
    this.#update(task, { status: { ...task.status, unheard: true, ...error } });
  }
  /** Marks a task that stays on a node that is down, because its data is there. */
  strandWithVolume(task: Task, why: TaskError): void {
    this.isStranded = true;
    if (task.status.err !== why.err) this.#update(task, { status: { ...task.status, unheard: true, ...why } });
  }

  /** Changes a task once. A second change of the same task waits for the next decision. */
  #update(task: Task, change: Partial<Task>): void {
    if (this.#changed.has(task.id)) return;
    this.#changed.add(task.id);
    this.changes.push({ action: 'update', kind: 'task', object: { ...task, ...change } });
  }
}

/** The reason is also in `err`, which `docker service ps` shows. */
export function waitingStatus(task: Task, state: 'new' | 'pending', waits?: Waits): TaskStatus {
  const status = { ...task.status, state, awaited_services: [] };
  if (state === 'pending') return { ...status, message: PENDING_MESSAGE, ...NO_ERROR };
  if (!waits) return { ...status, ...AWAITS_ADDRESSES };
  const { message, services } = waits;
  return { ...status, message, err: message, reason_code: 'awaits_dependencies', awaited_services: services };
}
