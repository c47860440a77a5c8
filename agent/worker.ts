/**
 * Manages the tasks of this node: reconciles the managers' assignments with the containers in the engine. Each assigned
 * task gets a runner (task/task.ts). The worker saves the tasks on disk, and passes their statuses on to the manager.
 *
 * Managers send a full set of assignments, and then changes. The worker removes "stray" containers, which have this
 * node's label but belong to no assigned task. It never removes anything before a manager has sent a full set since
 * this process started, and never touches containers without the label.
 */
import { isTaskContainer } from '../engine/own-containers.js';
import type { LogRedaction } from '../engine/proxy/redacted-logs.js';
import { Backoff } from '../lib/backoff.js';
import type { Cancel, Clock, Millis } from '../lib/clock.js';
import { getErrorMessage, swarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import type { Log } from '../lib/log.js';
import type { Random } from '../lib/random.js';
import { getImageDigest } from '../model/image/reference.js';
import { isRunningOrWaitingForPort } from '../model/task/readiness.js';
import { makeTask, isSameMessage } from '../proto/objects.js';
import { formatContainerName } from '../model/task/name.js';
import { isAfter, isAtLeast, isTerminal } from '../model/task/state.js';
import { createLogRedactor, keepText, type SealedValues, type TextRedactor } from '../model/variables/redact.js';
import type { Assignments } from '../proto/gen/swarm/v1/Assignments.js';
import { formatListenerPort } from '../model/network/listeners.js';
import type { PortConfig, Task, TaskStatus } from '../proto/types.js';
import { TASK_LABEL } from '../engine/labels.js';
import type { WriteJournal } from './directories/write-journal.js';
import type { ContainerSummary, Engine, EngineEvent } from './engine/engine.js';
import type { RuntimeStatus } from './engine/runtime-monitor.js';
import { NO_ERROR } from '../model/reasons.js';
import type { DependencyStore } from './dependencies/store.js';
import { findSealedValues } from './dependencies/variables.js';
import type { TaskLogs } from './kept-logs/kept-logs.js';
import type { ContainerProbes } from './ready/checker.js';
import type { AgentState } from './state.js';
import { ConcurrencyLimiter } from './task/concurrency-limiter.js';
import type { FolderWatchDeps } from './task/folder-watch.js';
import { ImageCoordinator, type ImagePuller } from './task/images.js';
import { PodCoordinator } from './task/pod.js';
import type { TaskPreparer } from './task/prepare.js';
import { removeTaskContainer, stopContainerIfExists, type RemovalHooks } from './task/removal.js';
import { chooseReportDelay } from './task/report-delay.js';
import { mustAwaitTask } from './task/succession.js';
import { TaskRunner } from './task/task.js';
import type { RunningTask } from './usage/sampler.js';

export interface TaskWorkerOptions extends RemovalHooks {
  engine: Engine;
  runtime: RuntimeStatus;
  /** Returns the number of CPU cores of the engine's host. Called only after `handleEngineUp`. */
  countCores: () => number;
  puller: ImagePuller;
  /** Secrets and configs that managers have sent. `preparer` reads them when it prepares a task's container. */
  store: DependencyStore;
  preparer: TaskPreparer;
  probes: ContainerProbes;
  clock: Clock;
  random: Random;
  log: Log;
  state: Pick<AgentState, 'put' | 'remove'>;
  logs: TaskLogs | undefined;
  /** Records which services have run on this node with which writable directories. */
  journal: WriteJournal;
  listUnresponsivePaths: FolderWatchDeps['listUnresponsivePaths'];
  /**
   * Called with each status for the manager. Only the latest status of each task matters. Its report may be delayed by
   * `delay`.
   */
  onStatus: (taskId: string, status: TaskStatus, delay: Millis) => void;
  /** Called when a starting task has to wait for something, so that no new status will soon replace its last status. */
  onWaiting: (taskId: string) => void;
  /** Called when no further status of a task is needed. */
  onForgotten: (taskId: string) => void;
}

interface TaskEntry {
  task: Task;
  status: TaskStatus;
  /** Whether a manager has sent the task since this process started. Otherwise it was loaded from disk. */
  isConfirmed: boolean;
  /** Undefined until the engine has listed its containers. */
  runner: TaskRunner | undefined;
}

const hasEndpoints = ({ task, status }: TaskEntry): boolean =>
  isRunningOrWaitingForPort({ status }) && task.networks.length > 0;

const RETRY_BACKOFF: { first: Millis; most: Millis } = { first: 200, most: 10_000 };

export class TaskWorker {
  readonly #options: TaskWorkerOptions;
  readonly #images: ImageCoordinator;
  readonly #startLimiter: ConcurrencyLimiter;
  readonly #checkLimiter: ConcurrencyLimiter;
  /** Coordinates the tasks that share a network namespace, like the containers of a Kubernetes pod. */
  readonly #pods = new PodCoordinator(() => this.#listRunners());
  readonly #entries = new Map<string, TaskEntry>();
  /** Runners of tasks that are no longer assigned, until their containers are removed. */
  readonly #removing = new Map<string, TaskRunner>();
  /** By task id. A task prints its last lines when its values have already left the store, so they are kept here. */
  readonly #sealedValues = new Map<string, SealedValues>();
  /** The container ids from the engine's last listing, by task id. Undefined before the first listing. */
  #listedContainers: Map<string, string> | undefined;
  readonly #straysInRemoval = new Set<string>();
  #cancelStrayRetry: Cancel = () => undefined;
  #hasFullAssignments = false;
  #isHalted = false;
  /**
   * Whether the tasks are reported as withdrawn (to be taken out of load balancing), because the engine is about to
   * stop, or has stopped and not come back.
   */
  #isWithdrawn = false;

  /** `tasks` are the tasks that were saved before a restart. They continue from there, with or without a manager. */
  constructor(options: TaskWorkerOptions, tasks: readonly Task[]) {
    this.#options = options;
    this.#images = new ImageCoordinator(options.puller, options.clock);
    this.#checkLimiter = new ConcurrencyLimiter(limits.quick_checks_concurrent_max, options.clock);
    this.#startLimiter = new ConcurrencyLimiter(limits.task_starts_concurrent_max, options.clock, options.countCores);
    for (const task of tasks) {
      this.#entries.set(task.id, { task, status: task.status, isConfirmed: false, runner: undefined });
      options.logs?.updateTask(task);
    }
  }

  assign(assignments: Assignments): void {
    this.#options.store.update(assignments);
    const updated = new Set<string>();
    for (const message of assignments.update_tasks) {
      const task = makeTask(message);
      updated.add(task.id);
      this.#upsertTask(task);
    }
    if (assignments.kind === 'full') {
      for (const taskId of [...this.#entries.keys()]) if (!updated.has(taskId)) this.#removeTask(taskId);
      this.#hasFullAssignments = true;
      this.#removeStrays();
      this.#options.logs?.resume();
    }
    for (const taskId of assignments.remove_task_ids) this.#removeTask(taskId);
  }

  /**
   * Stops all tasks gracefully and starts none, because this machine is a clone of another node's machine, and the
   * tasks run on the original. Their containers are not removed.
   */
  shutDownAll(): void {
    for (const entry of this.#entries.values()) {
      if (isAtLeast(entry.task.desired_state, 'shutdown')) continue;
      entry.task = { ...entry.task, desired_state: 'shutdown' };
      this.#options.state.put({ ...entry.task, status: entry.status });
      entry.runner?.update(entry.task);
    }
  }

  /**
   * Reports the tasks that have network endpoints as withdrawn, so that they get no new connections, until the next
   * `handleEngineUp`. Returns how many tasks were newly withdrawn. Neither the runners nor the state on disk learn of
   * this, so a container that survives serves again.
   */
  withdraw(): number {
    if (this.#isWithdrawn) return 0;
    this.#isWithdrawn = true;
    const withEndpoints = [...this.#entries.values()].filter(hasEndpoints);
    for (const entry of withEndpoints) this.#report(entry);
    return withEndpoints.length;
  }

  /** Called when the engine becomes reachable, with all containers of this node. */
  handleEngineUp(containers: readonly ContainerSummary[]): void {
    const taskContainers = containers.filter(
      (container) => isTaskContainer(container) || this.hasContainer(container.id),
    );
    this.#listedContainers = new Map(taskContainers.map(({ id, labels }) => [labels[TASK_LABEL] ?? id, id]));
    for (const entry of this.#entries.values()) {
      if (entry.runner) entry.runner.resync();
      else this.#startRunner(entry);
      if (this.#isWithdrawn && hasEndpoints(entry)) entry.runner?.resendStatus();
    }
    this.#isWithdrawn = false;
    for (const runner of this.#removing.values()) runner.refresh();
    this.#removeStrays();
  }
  handleEngineEvent(event: EngineEvent): void {
    if (!isTaskContainer(event) && !this.hasContainer(event.containerId)) return;
    const taskId = event.labels[TASK_LABEL] ?? '';
    const runner = this.#entries.get(taskId)?.runner ?? this.#removing.get(taskId);
    if (runner) return runner.handleEvent(event);
    // The engine finishes requests from before a restart of `swarmd`, so a container may appear after the listing.
    if (event.kind !== 'create' || !this.#listedContainers || this.#entries.has(taskId)) return;
    this.#listedContainers.set(taskId, event.containerId);
    this.#removeStrays();
  }
  /**
   * Called when a container has left a network of the engine, which a running task must not do. An undefined id stands
   * for any container.
   */
  handleNetworkDisconnect(containerId: string | undefined): void {
    for (const { runner } of this.#entries.values()) runner?.handleNetworkDisconnect(containerId);
  }
  /** Stops all runners. Containers keep running. Resolves when no call to the engine is under way. */
  async halt(): Promise<void> {
    this.#isHalted = true;
    this.#cancelStrayRetry();
    await Promise.all([...this.#listRunners()].map((runner) => runner.halt()));
  }
  /** Returns the name servers in a task's specification. */
  getNameservers(taskId: string): readonly string[] {
    return this.#entries.get(taskId)?.task.spec.container_spec.dns_config?.nameservers ?? [];
  }
  /** Whether a task of this node publishes the port ("tcp/8080") in host mode. */
  publishesPort(port: string): boolean {
    const isPort = (each: PortConfig): boolean => each.publish_mode === 'host' && formatListenerPort(each) === port;
    return this.#entries.values().some(({ task }) => task.ports.some(isPort));
  }
  /** Whether a task of this node uses the image with this digest. */
  needsImage(digest: string): boolean {
    return this.#entries.values().some(({ task }) => getImageDigest(task.spec.container_spec.image) === digest);
  }
  /** Whether a task that this node has or had uses this container. */
  hasContainer(id: string): boolean {
    return this.#entries.values().some(({ status }) => status.container_status?.container_id === id);
  }
  /**
   * Returns a function that removes the container's secret variable values from a text. A container that belongs to no
   * task has no such values.
   */
  findRedactor(containerId: string): TextRedactor {
    const task = this.#findTask(containerId);
    return task ? this.#options.preparer.createRedactor(task) : keepText;
  }
  /** Returns undefined if the container has no sealed values. Throws LOG_WITHHELD if the node does not know them. */
  findLogRedaction(containerId: string): LogRedaction | undefined {
    const task = this.#findTask(containerId);
    if (task?.spec.container_spec.variables.length === 0) return undefined;
    const sealed = task && this.#rememberSealedValues(task);
    if (!sealed) throw swarmError('LOG_WITHHELD', {});
    const redact = createLogRedactor(sealed);
    return redact && { redact, tty: task.spec.container_spec.tty };
  }
  /**
   * Returns the tasks whose containers are running, including those that are not healthy yet. A pid of 0 means that no
   * process runs.
   */
  listRunningTasks(): RunningTask[] {
    return [...this.#entries.values()].flatMap(({ task, status }) => {
      const { container_id: id = '', pid = 0 } = status.container_status ?? {};
      return pid > 0 && !isTerminal(status.state) ? [{ task, container: { id, pid } }] : [];
    });
  }
  /** Whether the task is assigned to this node, and has not ended. */
  isUnfinished(taskId: string): boolean {
    const entry = this.#entries.get(taskId);
    return entry !== undefined && !isTerminal(entry.status.state);
  }
  /** Resolves to the container of a task once there is one, or to undefined if there will be none. */
  async waitForContainerId(taskId: string, signal: AbortSignal): Promise<string | undefined> {
    return this.#entries.get(taskId)?.runner?.waitForContainerId(signal);
  }

  #findTask(containerId: string): Task | undefined {
    const tasks = [...this.#entries.values(), ...this.#removing.values()];
    return tasks.find(({ status }) => status.container_status?.container_id === containerId)?.task;
  }
  #rememberSealedValues({ id, spec: { container_spec } }: Task): SealedValues | undefined {
    const sealed = container_spec.variables.length > 0 && findSealedValues(container_spec, this.#options.store);
    if (sealed) this.#sealedValues.set(id, sealed);
    return this.#sealedValues.get(id);
  }
  #upsertTask(task: Task): void {
    const { state } = this.#options;
    this.#rememberSealedValues(task);
    const entry = this.#entries.get(task.id);
    if (!entry) {
      // The managers set the flag `unheard` when they lose contact with the node. The flag is no part of the task's own
      // status, so it is cleared here.
      const status = task.status.unheard ? { ...task.status, unheard: false, ...NO_ERROR } : task.status;
      const newEntry: TaskEntry = { task, status, isConfirmed: true, runner: undefined };
      this.#entries.set(task.id, newEntry);
      state.put({ ...task, status });
      if (this.#listedContainers) this.#startRunner(newEntry);
      return;
    }
    // The desired state only moves forward: a manager that lags behind may not know yet that this node was told to stop
    // the task.
    const desired_state = isAfter(entry.task.desired_state, task.desired_state)
      ? entry.task.desired_state
      : task.desired_state;
    entry.task = { ...task, desired_state };
    entry.isConfirmed = true;
    if (!entry.runner && isAfter(task.status.state, entry.status.state)) entry.status = task.status;
    state.put({ ...entry.task, status: entry.status });
    entry.runner?.update(entry.task);
    // Report the status again: the manager may have missed it, and the state on disk does not say whether it was
    // acknowledged.
    if (!isAfter(task.status.state, entry.status.state) && !isSameMessage(task.status, entry.status)) {
      if (entry.runner) entry.runner.resendStatus();
      else this.#report(entry);
    }
  }
  #removeTask(taskId: string): void {
    const { state, onForgotten } = this.#options;
    const entry = this.#entries.get(taskId);
    if (!entry) return;
    this.#entries.delete(taskId);
    state.remove(taskId);
    onForgotten(taskId);
    if (!entry.runner) return void this.#sealedValues.delete(taskId); // its container is later removed as a stray
    this.#removing.set(taskId, entry.runner);
    void entry.runner.remove().then(() => {
      this.#removing.delete(taskId);
      this.#sealedValues.delete(taskId);
      this.#listedContainers?.delete(taskId);
      if (!this.#isHalted) this.#options.logs?.forgetTask(taskId);
    });
  }
  #startRunner(entry: TaskEntry): void {
    const { engine, runtime, preparer, probes, clock, random, log, state, logs, keptVolumes, journal } = this.#options;
    const report = (taskId: string, status: TaskStatus): void => {
      if (this.#isHalted) return;
      const wasStarting = !isAtLeast(entry.status.state, 'running');
      entry.status = status;
      logs?.updateTask({ ...entry.task, status }, entry.runner?.container);
      if (!this.#entries.has(taskId)) return;
      state.put({ ...entry.task, status });
      this.#report(entry, chooseReportDelay(entry.task, status, wasStarting && this.#startLimiter.isBusy));
    };
    const onWaiting = (): void => {
      if (!isAtLeast(entry.status.state, 'running')) this.#options.onWaiting(entry.task.id);
    };
    const backoff = new Backoff({ ...RETRY_BACKOFF, random });
    const findBlockingContainer = (candidate: Task): string => this.#findBlockingContainer(candidate);
    const onFreed = (): void => [...this.#listRunners()].forEach((runner) => runner.handleContainerFreed());
    const limiters = { limiter: this.#startLimiter, checkLimiter: this.#checkLimiter };
    const commonDeps = {
      engine,
      preparer,
      probes,
      images: this.#images,
      ...limiters,
      clock,
      log,
      findBlockingContainer,
      onFreed,
      journal,
      listUnresponsivePaths: this.#options.listUnresponsivePaths,
      sqlite: this.#options.sqlite,
    };
    const { task, status, isConfirmed } = entry;
    /**
     * `unheard` means that the managers have lost contact with the node. They then await the task's status, even if it
     * has not changed.
     */
    const isAwaited = task.status.unheard;
    const runnerInit = { task, status, isConfirmed, isAwaited, containerId: this.#listedContainers?.get(task.id) };
    logs?.updateTask({ ...task, status });
    const deps = { ...commonDeps, runtime, pods: this.#pods, logs, keptVolumes, backoff, onStatus: report, onWaiting };
    entry.runner = new TaskRunner(deps, runnerInit);
  }
  #report(entry: TaskEntry, delay: Millis = 0): void {
    const { task, status } = entry;
    const reported = this.#isWithdrawn && hasEndpoints(entry) ? { ...status, withdrawn: true } : status;
    this.#options.onStatus(task.id, reported, delay);
  }

  *#listRunners(): Iterable<TaskRunner> {
    for (const { runner } of this.#entries.values()) if (runner) yield runner;
    yield* this.#removing.values();
  }
  /**
   * Returns the name of another task's container that must be gone before this task can start, or "" if there is none.
   */
  #findBlockingContainer(task: Task): string {
    for (const other of this.#listRunners()) {
      if (other.isLingering && mustAwaitTask(task, other.task, other.status.state, this.#options.journal.records))
        return formatContainerName(other.task);
    }
    return '';
  }

  #removeStrays(): void {
    if (!this.#hasFullAssignments) return;
    for (const [taskId, containerId] of this.#listedContainers ?? []) {
      if (this.#entries.has(taskId) || this.#removing.has(taskId) || this.#straysInRemoval.has(containerId)) continue;
      this.#straysInRemoval.add(containerId);
      void this.#removeStray(taskId, containerId).then(() => this.#straysInRemoval.delete(containerId));
    }
  }
  async #removeStray(taskId: string, id: string): Promise<void> {
    const { engine, logs, log } = this.#options;
    try {
      await stopAndRemoveContainer(engine, id, this.#options);
      logs?.forgetTask(taskId);
      this.#listedContainers?.delete(taskId);
      log.info({ container: id }, 'removed a container without a task');
    } catch (error) {
      log.warn({ container: id, err: getErrorMessage(error) }, 'cannot remove a container without a task');
      if (this.#isHalted) return;
      this.#cancelStrayRetry(); // one retry timer for all strays
      this.#cancelStrayRetry = this.#options.clock.after(RETRY_BACKOFF.most, () => this.#removeStrays());
    }
  }
}

/** Stops a container with its grace period, then removes it. It is no error if the container does not exist. */
async function stopAndRemoveContainer(engine: Engine, id: string, hooks: RemovalHooks): Promise<void> {
  await stopContainerIfExists(engine, id);
  await removeTaskContainer({ ...hooks, engine }, id);
}
