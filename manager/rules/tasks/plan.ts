/**
 * Defines the input of the leader's decisions, and `ReconcilePlan`, which collects the task and service changes of one
 * reconciliation of a service. A task is "prepared ahead" if an update has created it before its slot's turn.
 */
import { formatRfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { NO_ERROR, getTaskReason, type TaskError } from '../../../model/reasons.js';
import { isAtLeast, isDesiredToRun } from '../../../model/task/state.js';
import type { TalliesByVersion } from '../../../model/usage/requests.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Service, Task, TaskSpec, TaskState, TaskStatus } from '../../../proto/types.js';
import type { StoreChange, StoreMoment, StoreView } from '../../store/types.js';

export interface ReconcileContext extends StoreMoment {
  /** Creates the id of a new object. */
  newId: () => string;
  /** Request statistics for judging canaries. Without them, canaries are judged by their health alone. */
  requestStats?: CanaryRequestStats | undefined;
}

/**
 * Request statistics of the canary and the stable version. This is the only input that exists in the leader's memory
 * alone. A new leader receives the last three minutes again.
 */
export interface CanaryRequestStats {
  /**
   * Returns the requests to both versions since the service's update began, one entry per sampling period, oldest
   * first.
   */
  getPeriodsSinceUpdate(service: Service): readonly TalliesByVersion[];
  /** Returns the time up to which the samples of all connected nodes have arrived. */
  getCompleteUntil(): Millis;
}

/** The position that one running task fills: a replica number, or one node of a global service. */
export interface TaskSlot {
  place: { slot: number; canary?: boolean } | { node_id: string };
  /**
   * The slot's stored tasks, oldest first. The canaries of a slot count as a separate slot (canary.ts). A task that is
   * prepared ahead of an update is omitted (prepare-ahead.ts).
   */
  tasks: readonly Task[];
}

/** The reason why tasks of a service may not start yet: they wait for other services. */
export interface StartBlocker {
  /** The reason with counts, such as "waiting for service db to be healthy (0 of 1 tasks)". */
  message: string;
  /** The reason without counts, such as "service db to be healthy". */
  summary: string;
  /** Names of the awaited services. */
  services: string[];
}

/** Status message of a task that waits for the scheduler (as in swarmkit). */
export const PENDING_MESSAGE = 'pending task scheduling';

/** Status of a task in state `new` that only waits for the address allocator. The message is swarmkit's. */
export const AWAITS_ADDRESSES = { message: 'created', err: '', reason_code: 'awaits_addresses' } as const;

/** Error of an old task that must stop before its successor can start, although the update's order is start-first. */
export const STOPPED_FIRST: TaskError = {
  err: 'stopped first: its successor needs its place',
  reason_code: 'stopped_first',
};
/** Marks a task that is shut down because its service is stopped. The text is empty, since this is not an error. */
export const SERVICE_STOPPED: TaskError = { err: '', reason_code: 'service_stopped' };
/** Error shown by `service ps` for a stranded task: a task that stays assigned to a node that is down. */
const STRANDED: TaskError = { err: 'its node is down, and no other may run it', reason_code: 'node_down' };
/** Errors for a task that waits a limited time for its down node, which has its volume or may still run its job. */
const AWAITS_VOLUME: TaskError = {
  err: 'its node is down: waiting up to a minute for it, since its volume would be empty elsewhere',
  reason_code: 'awaits_node',
};
const AWAITS_JOB: TaskError = {
  err: 'its node is down: waiting up to a minute for it, since the task may still run there',
  reason_code: 'awaits_node',
};

const STOP_GRACE_DEFAULT = 10e9; // Docker reference, --stop-grace-period
/** Returns the stop grace period in nanoseconds. */
export const getStopGracePeriod = ({ container_spec: { stop_grace_period } }: TaskSpec): number =>
  stop_grace_period ?? STOP_GRACE_DEFAULT;

/**
 * The result of reconciling one service: the changes to commit, and when to reconcile again if no event comes first.
 * The plan also carries the input of the reconciliation, and caches values that many tasks need.
 */
export class ReconcilePlan implements ReconcileContext {
  readonly view: StoreView;
  readonly now: Millis;
  readonly newId: () => string;
  readonly requestStats: CanaryRequestStats | undefined;
  readonly changes: StoreChange[] = [];
  /** When to reconcile again. If undefined, only the next change triggers a reconciliation. */
  wakeAt: Millis | undefined;
  /** If set, new tasks of the current version wait in the state `new`. */
  waits: StartBlocker | undefined;
  /** Whether the service is starting again after a stop, and has not yet got past the wait for its dependencies. */
  isResuming = false;
  /** Names of other services whose task changes must trigger another reconciliation. */
  readonly watchedServices: string[] = [];
  /** Whether every state change of the service's own tasks must trigger another reconciliation. */
  watchesOwnTasks = false;
  /** Whether a task of the service waits for its node to return, or for another node that may run it. */
  isStranded = false;
  /**
   * Number of old tasks that this plan stops before their successors start, although the service's order is
   * start-first.
   */
  stopFirstCount = 0;
  /** Ids of the tasks that this plan stops. */
  readonly stoppingTaskIds = new Set<string>();
  /**
   * Ids of the tasks whose stop waits for another member of their quorum group: tasks, such as those of an etcd
   * cluster, that may stop only one at a time.
   */
  readonly deferredStopTaskIds = new Set<string>();
  /** Task template of the service, or undefined if the service was removed. */
  readonly #template: TaskSpec | undefined;
  readonly #changedTaskIds = new Set<string>();
  #remainder: (() => void) | undefined;
  #hasOpenNode: boolean | undefined;
  #trialPeriod: Millis | undefined;
  #saferTaskCount: number | undefined;
  #lastStarted: { task: Task | undefined } | undefined;
  #outage: { waits: StartBlocker | undefined } | undefined;
  #starting: { waits: StartBlocker | undefined } | undefined;

  constructor({ view, now, newId, requestStats }: ReconcileContext, template?: TaskSpec) {
    this.view = view;
    this.now = now;
    this.newId = newId;
    this.requestStats = requestStats;
    this.#template = template;
  }
  /** Whether the transaction is full. Later reconciliations make the remaining changes. */
  get isFull(): boolean {
    return this.changes.length >= limits.transaction_changes_max;
  }
  /** Calls `visit` for each item until the plan is full, or until `visit` returns false. */
  visitUntilFull<Item>(items: readonly Item[], visit: (item: Item) => boolean | void, start = 0): void {
    for (let index = start; index < items.length; index++) {
      if (this.isFull) return void (this.#remainder ??= () => this.visitUntilFull(items, visit, index));
      if (visit(items[index] as Item) === false) return;
    }
  }
  /**
   * Replaces the changes by those for the next items that `visitUntilFull` has left, and returns whether there were any.
   * That saves a forecast from reading all tasks again. The leader must not do this: its store changes meanwhile.
   */
  takeNextBatch(): boolean {
    const remainder = this.#remainder;
    this.#remainder = undefined;
    if (!remainder) return false;
    this.changes.length = 0;
    remainder();
    return true;
  }
  scheduleWakeup(at: Millis): void {
    this.wakeAt = Math.min(at, this.wakeAt ?? at);
  }
  /** Whether any node accepts tasks of the service. Caches the result of `compute`, since many tasks need it. */
  hasOpenNode(compute: () => boolean): boolean {
    return (this.#hasOpenNode ??= compute());
  }
  /** Returns how long a task of the current version must run before old tasks are stopped. Caches `compute`. */
  getTrialPeriod(compute: () => Millis): Millis {
    return (this.#trialPeriod ??= compute());
  }
  /**
   * Returns how many serving tasks run a "safer" version of the service: one for which there is more evidence that it
   * works than for the current version. Caches `compute`.
   */
  countSaferTasks(compute: () => number): number {
    return (this.#saferTaskCount ??= compute());
  }
  /** Returns the service's task that started running most recently. Caches `compute`. */
  findLastStartedTask(compute: () => Task | undefined): Task | undefined {
    return (this.#lastStarted ??= { task: compute() }).task;
  }
  /** Returns what restarts must wait for because a dependency is down. Caches `compute`. */
  findDependencyOutage(compute: () => StartBlocker | undefined): StartBlocker | undefined {
    return (this.#outage ??= { waits: compute() }).waits;
  }
  /** Returns the dependencies that prepared tasks let start first. Caches `compute`. */
  findStartingDependencies(compute: () => StartBlocker | undefined): StartBlocker | undefined {
    return (this.#starting ??= { waits: compute() }).waits;
  }

  updateService(service: Service): void {
    this.changes.push({ action: 'update', kind: 'service', object: service });
  }
  /** Creates a task. With `blocker`, the task stays in the state `new` for that reason. */
  createTask(task: Task, blocker?: StartBlocker): void {
    const object = blocker ? { ...task, status: buildWaitingStatus(task, 'new', blocker) } : task;
    this.changes.push({ action: 'create', kind: 'task', object });
  }
  /**
   * Passes a waiting task on to the scheduler (`pending`), or updates what it waits for (`new`): other services, or its
   * addresses.
   */
  setWaitingStatus(task: Task, state: 'new' | 'pending', blocker?: StartBlocker): void {
    this.#update(task, { status: { ...buildWaitingStatus(task, state, blocker), timestamp: formatRfc3339(this.now) } });
  }
  /** Shows what a prepared task waits for. */
  reportWait(task: Task, { message, services }: StartBlocker): void {
    const wait = { err: message, reason_code: 'awaits_dependencies', awaited_services: services };
    this.#update(task, { status: { ...task.status, ...wait } });
  }
  /** Shuts down a failed task without counting the failure as a restart attempt. */
  excuseFailure(task: Task): void {
    this.#update(task, { desired_state: 'shutdown', excused: true });
  }
  /** Sets the desired state. `cause` is the reason that `service ps` shows. */
  setDesiredState(task: Task, state: TaskState, cause?: TaskError): void {
    // If the task was stranded on a down node or waited for a volume, that error no longer applies.
    const reason = getTaskReason(task.status);
    const wasStranded = reason === 'node_down' || reason === 'awaits_node';
    const wasWaitingForVolume = state !== 'running' && (reason === 'awaits_volume' || reason === 'volume_held');
    const wasWaitingToStart = reason === 'awaits_dependencies' && task.status.state === 'ready';
    const error = cause ?? (wasStranded || wasWaitingForVolume || wasWaitingToStart ? NO_ERROR : {});
    // If an update lengthens the stop grace period, the tasks that it stops get the longer one too.
    const grace = this.#template ? getStopGracePeriod(this.#template) : 0;
    const graceChange =
      state !== 'running' && grace > getStopGracePeriod(task.spec) ? { stop_grace_period: grace } : {};
    this.#update(task, {
      status: { ...task.status, ...error },
      desired_state: state,
      awaited_member: null,
      ...graceChange,
    });
    if (!isDesiredToRun({ desired_state: state })) this.stoppingTaskIds.add(task.id);
  }
  /**
   * Records that the task's stop waits for another member of its clustered data store (such as etcd), to keep the
   * quorum. null clears the record.
   */
  awaitMember(task: Task, awaited_member: Task['awaited_member']): void {
    if (awaited_member) this.deferredStopTaskIds.add(task.id);
    if (!isSameMessage(awaited_member, task.awaited_member)) this.#update(task, { awaited_member });
  }
  /** Writes a task unchanged as an optimistic lock: the commit fails if another writer has changed the task first. */
  lockTask(task: Task): void {
    this.#update(task, {});
  }
  /** Lets a task that fits on no node take over the resources of `old`, once `old` has terminated. */
  startAfterTask(task: Task, old: Task): void {
    this.#update(task, { follows: old.id });
  }
  /** Turns a canary into an ordinary task. */
  promoteCanary(task: Task): void {
    this.#update(task, { canary: false });
  }
  /**
   * Turns a task that was prepared ahead into an ordinary task. `settings` are the fields that a new task would get
   * now.
   */
  activate(task: Task, settings: Partial<Task>): void {
    this.#update(task, { ...settings, prepared_ahead: false });
  }
  /** Sets the ports on which an up-to-date task gets requests from the reverse proxy. */
  setRoutePorts(task: Task, route_ports: number[]): void {
    this.#update(task, { route_ports });
  }
  requestListenerReport(task: Task): void {
    this.#update(task, { reports_listener: true });
  }
  /** Counts a job's task toward a later execution (`iteration`) of the job. */
  moveToRun(task: Task, iteration: number): void {
    this.#update(task, { job_iteration: { index: iteration } });
  }
  /** Keeps a task on its drained node, and stops trying to replace it. */
  giveUpMove(task: Task, move_failure: string): void {
    this.#update(task, { move_failure });
  }
  requestRelocation(task: Task, relocation: NonNullable<Task['relocation']>): void {
    this.#update(task, { relocation });
  }
  /** Cancels the request to move the task to another node. */
  cancelRelocation(task: Task): void {
    this.#update(task, { relocation: null });
  }
  /**
   * Marks a task that stays on a node that is down, with the reason. `status.unheard` means that the status is only the
   * last known one. With `until`, the task waits for the node only until that time.
   */
  markStranded(task: Task, until?: Millis): void {
    this.isStranded = true;
    if (until !== undefined) this.scheduleWakeup(until);
    const awaiting = task.job_iteration ? AWAITS_JOB : AWAITS_VOLUME;
    const error = until === undefined ? STRANDED : awaiting;
    const reason = getTaskReason(task.status);
    if (task.status.unheard && reason !== 'awaits_node' && reason !== 'awaits_volume') return;
    if (reason === error.reason_code || !isAtLeast(task.status.state, 'assigned')) return;
    this.#update(task, { status: { ...task.status, unheard: true, ...error } });
  }
  /** Marks a task that stays on a node that is down, because its data is there. */
  markStrandedWithVolume(task: Task, cause: TaskError): void {
    this.isStranded = true;
    if (task.status.err !== cause.err) this.#update(task, { status: { ...task.status, unheard: true, ...cause } });
  }

  /** Changes each task at most once per plan. A second change is dropped, and left to the next reconciliation. */
  #update(task: Task, change: Partial<Task>): void {
    if (this.#changedTaskIds.has(task.id)) return;
    this.#changedTaskIds.add(task.id);
    this.changes.push({ action: 'update', kind: 'task', object: { ...task, ...change } });
  }
}

/** Builds the status of a waiting task. The reason is repeated in `err`, which `docker service ps` shows. */
export function buildWaitingStatus(task: Task, state: 'new' | 'pending', blocker?: StartBlocker): TaskStatus {
  const status = { ...task.status, state, awaited_services: [] };
  if (state === 'pending') return { ...status, message: PENDING_MESSAGE, ...NO_ERROR };
  if (!blocker) return { ...status, ...AWAITS_ADDRESSES };
  const { message, services } = blocker;
  return { ...status, message, err: message, reason_code: 'awaits_dependencies', awaited_services: services };
}
