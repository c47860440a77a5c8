/**
 * Runs one task on this node. One loop takes one step at a time, so its engine calls never overlap: container-watch.ts
 * tracks what is known about the container, step.ts decides the next step, and effects.ts executes it. The runner owns
 * the container, and the task's status from `assigned` on. It never moves a task to an earlier state, never fails a
 * task because the engine is unreachable, and never starts a container twice.
 *
 * A "pod" is a group of tasks that share the network namespace of one of them, its owner. "Project" files and mounts
 * are local files that were uploaded with the stack.
 */
import type { Backoff } from '../../lib/backoff.js';
import { formatRfc3339 } from '../../lib/clock.js';
import { hasCode, SwarmError } from '../../lib/errors.js';
import { classifyPullFailure, type PullFailure } from '../../model/image/pull-failure.js';
import { selectRegistryLogin } from '../../model/image/registry-login.js';
import { assertForwardTransition, isAtLeast, isTerminal } from '../../model/task/state.js';
import { isSameMessage } from '../../proto/objects.js';
import type { Task, TaskStatus } from '../../proto/types.js';
import { needsTaskFiles } from '../dependencies/task-files.js';
import type { WriteJournal } from '../directories/write-journal.js';
import { WriteRecorder } from '../directories/write-recorder.js';
import type { ContainerDetails, EngineEvent } from '../engine/engine.js';
import { getTaskReason, type TaskReason } from '../../model/reasons.js';
import { VolumeWriteWatcher } from '../project/write-watch.js';
import type { QuickCheckerDeps } from '../ready/quick-checks.js';
import type { AnonymousWriteWatcher } from '../volumes/anonymous-watch.js';
import { TaskChecks, type TaskCheckStatus } from './checks.js';
import {
  hasRemovablePolicy,
  isUncertain,
  getLastSeenContainer,
  applyWatchEvent,
  mayBeRunning,
  getRemainingRestartWindow,
  createContainerWatch,
  type ContainerWatch,
  type ContainerWatchEvent,
} from './container-watch.js';
import { TaskEffectExecutor, type TaskEffect, type TaskEffectDeps, type TaskRunnerHandle } from './effects.js';
import { watchHostFolders, type FolderWatchDeps } from './folder-watch.js';
import { RetryTracker } from './retry-tracker.js';
import { mayHaveFiles } from './prepare.js';
import { OomKillTracker } from './oom-kills.js';
import type { PodNamespaceState, PodCoordinator, PodTask } from './pod.js';
import { addRedaction } from './redaction.js';
import { decideRemovalStep, decideNextStep, type TaskStep, type TaskStepInput } from './step.js';
import { Wakeup } from './wakeup.js';

export interface TaskRunnerDeps extends TaskEffectDeps, QuickCheckerDeps, FolderWatchDeps {
  backoff: Backoff;
  onStatus: (taskId: string, status: TaskStatus) => void;
  /** Called whenever the task has no next step. */
  onWaiting: () => void;
  /**
   * Returns the name of a container that must exit before this task's container starts, or "". The result may change
   * after any runner's `onFreed`.
   */
  findBlockingContainer: (task: Task) => string;
  /** Called when the container of a task that has ended or is meant to stop has stopped running. */
  onFreed: () => void;
  pods: PodCoordinator;
  /** Records which services have run on this node with a writable volume or host folder. */
  journal: WriteJournal;
}

/** What is known about a task when its runner starts. */
export interface TaskRunnerInit {
  task: Task;
  /** The task's last known status. */
  status: TaskStatus;
  /** The task's container, if the engine has one. */
  containerId: string | undefined;
  /**
   * Whether a manager has assigned the task since the daemon's start. Otherwise the task was loaded from disk, without
   * its secrets.
   */
  isConfirmed: boolean;
  /** Whether the managers need the task's status, even if it has not changed. */
  isAwaited: boolean;
}

/**
 * `withdrawn`: the task gets no new connections, and is about to stop. `unheard`: its container stopped together with
 * the engine. `awaits_port`: it does not listen yet on a port that the reverse proxy routes to.
 */
type StatusUpdate = Pick<TaskStatus, 'state' | 'message' | 'err'> &
  Partial<Pick<TaskStatus, 'reason_code' | 'withdrawn' | 'unheard' | 'not_ready' | 'awaits_port'>>;
/** What managers have said about the task since the daemon's start. It only moves forward. */
type AssignmentState = 'unconfirmed' | 'confirmed' | 'removed';

export class TaskRunner implements PodTask {
  readonly #deps: TaskRunnerDeps;
  readonly #wakeup: Wakeup;
  readonly #effects: TaskEffectExecutor;
  readonly #retries: RetryTracker;
  readonly #checks: TaskChecks;
  readonly #writeWatcher: VolumeWriteWatcher;
  readonly #anonymousWatcher: AnonymousWriteWatcher | undefined;
  readonly #writes: WriteRecorder;
  readonly #oomKills: OomKillTracker;
  readonly #done: Promise<void>;
  #task: Task;
  #assignment: AssignmentState;
  #status: TaskStatus;
  #watch: ContainerWatch;
  /** What earlier steps pass on to the next decision. `cause` is why the task cannot continue, or "". */
  readonly #stepState: Pick<TaskStepInput, 'cause' | 'note' | 'hasFiles' | 'blockingContainer'>;
  /** Whether the status must be sent to the manager again. */
  #needsResend: boolean;
  #isHalted = false;
  #pullFailure: PullFailure | undefined;

  constructor(sharedDeps: TaskRunnerDeps, { task, status, containerId, isConfirmed, isAwaited }: TaskRunnerInit) {
    const deps = addRedaction(sharedDeps, task);
    this.#deps = deps;
    this.#wakeup = new Wakeup(deps.clock);
    this.#effects = new TaskEffectExecutor(deps, this.#createEffectsHandle(), this.#wakeup);
    this.#retries = new RetryTracker(task.id, deps);
    this.#checks = new TaskChecks(
      deps,
      () => this.#task,
      status,
      () => this.#wakeup.wake(),
    );
    this.#writeWatcher = new VolumeWriteWatcher(deps, (written_volumes) => this.#amendStatus({ written_volumes }));
    this.#anonymousWatcher = deps.keptVolumes?.watchWrites({
      getTask: () => this.#task,
      written: status.written_anonymous_volumes,
      onWritten: (written_anonymous_volumes) => this.#resendStatus({ ...this.#status, written_anonymous_volumes }),
    });
    this.#writes = new WriteRecorder(deps.journal, deps.clock, task);
    this.#oomKills = new OomKillTracker(deps.clock, status.oom_kills, (oom_kills) => this.#amendStatus({ oom_kills }));
    if (containerId !== undefined) this.#oomKills.markEventsMissed();
    this.#task = task;
    this.#assignment = isConfirmed ? 'confirmed' : 'unconfirmed';
    this.#status = status;
    this.#watch = createContainerWatch(containerId);
    this.#stepState = { cause: '', note: '', hasFiles: mayHaveFiles(task), blockingContainer: '' };
    this.#needsResend = isAwaited;
    this.#done = this.#run().then(() => {
      this.#writes.halt();
      return this.#stopChecks();
    });
  }

  get task(): Task {
    return this.#task;
  }
  get status(): TaskStatus {
    return this.#status;
  }
  /** Whether the task has ended or is meant to stop, but its container runs or may run. */
  get isLingering(): boolean {
    return this.#isEndedOrStopping && this.mayBeRunning;
  }
  get mayBeRunning(): boolean {
    return mayBeRunning(this.#watch);
  }
  get knownId(): string | undefined {
    return this.#watch.id;
  }
  get container(): ContainerDetails | undefined {
    return getLastSeenContainer(this.#watch);
  }
  get namespace(): PodNamespaceState {
    if (this.#isEndedOrStopping || this.#status.withdrawn) return 'ending';
    return this.container?.state === 'running' ? 'open' : 'coming';
  }
  wake(): void {
    this.#wakeup.wake();
  }
  /** Called when a manager sends the task (again), with another desired state or other changes. */
  update(task: Task): void {
    this.#task = task;
    if (this.#assignment === 'unconfirmed') this.#assignment = 'confirmed';
    this.#wakeup.wake();
  }
  /**
   * Call this when the manager lacks the status or has a different one. Reports the status, after an inspection if it
   * may be outdated.
   */
  resendStatus(): void {
    if (isUncertain(this.#watch)) this.#needsResend = true;
    else this.#deps.onStatus(this.#task.id, this.#status);
  }
  /** Makes the runner inspect its container, because the container has changed or may have changed. */
  refresh(exitCode?: number): void {
    this.#applyEvent({ is: 'hint', exitCode });
    this.#wakeup.wake();
  }
  /** Like `refresh`, after a period in which events may have been missed. */
  resync(): void {
    this.#applyEvent({ is: 'events-missed' });
    this.#oomKills.markEventsMissed();
    this.#wakeup.wake();
  }
  handleEvent({ kind, exitCode, signal }: Pick<EngineEvent, 'kind' | 'exitCode' | 'signal'>): void {
    if (kind === 'oom') return isTerminal(this.#status.state) ? undefined : this.#oomKills.recordKill();
    if (kind === 'kill') return this.#applyEvent({ is: 'signal', signal });
    // Ignore the creation and the first start, since the responses to the runner's own calls already report them.
    if (kind !== 'create' && (kind !== 'start' || isAtLeast(this.#status.state, 'running'))) this.refresh(exitCode);
  }
  /** Called when a container that may have blocked this task's container has exited. */
  handleContainerFreed(): void {
    if (this.#stepState.blockingContainer !== '') this.#wakeup.wake();
  }
  /**
   * Called when a container has left a network. Undefined stands for any container. Exiting containers leave their
   * networks too, but they cause other events.
   */
  handleNetworkDisconnect(containerId: string | undefined): void {
    const isAffected = containerId === undefined || containerId === this.#watch.id;
    if (isAffected && getLastSeenContainer(this.#watch)?.state === 'running' && !this.#isShutdownDesired)
      this.refresh();
  }
  /** Stops and removes the container, however long that takes. Resolves when nothing is left, or when halted. */
  remove(): Promise<void> {
    this.#assignment = 'removed';
    this.#wakeup.wake();
    return this.#done;
  }
  /** Stops all steps and reports, and leaves the container as it is. Resolves after the current step. */
  halt(): Promise<void> {
    this.#isHalted = true;
    this.#wakeup.wake();
    return this.#done;
  }
  /** Resolves to the container's id as soon as there is one, or to undefined if there will be none, or when aborted. */
  async waitForContainerId(signal: AbortSignal): Promise<string | undefined> {
    const abort = (): void => this.#wakeup.wake();
    signal.addEventListener('abort', abort);
    try {
      while (
        this.#watch.id === undefined &&
        !isTerminal(this.#status.state) &&
        !this.#isRemovedOrHalted &&
        !signal.aborted
      ) {
        await this.#wakeup.next;
      }
      return this.#watch.id;
    } finally {
      signal.removeEventListener('abort', abort);
    }
  }

  get #isEndedOrStopping(): boolean {
    return this.#assignment === 'removed' || isTerminal(this.#status.state) || this.#isShutdownDesired;
  }
  get #isRemovedOrHalted(): boolean {
    return this.#assignment === 'removed' || this.#isHalted;
  }
  get #isShutdownDesired(): boolean {
    return isAtLeast(this.#task.desired_state, 'shutdown');
  }
  #applyEvent(event: ContainerWatchEvent): void {
    this.#watch = applyWatchEvent(this.#watch, event);
  }
  /** Adds fields to the current status, and schedules it to be sent again. */
  #amendStatus(
    fields: Partial<Pick<TaskStatus, 'driver_volumes' | 'written_volumes' | 'oom_kills'> & TaskCheckStatus>,
  ): void {
    const status = { ...this.#status, ...fields };
    if (!isSameMessage(status, this.#status)) this.#resendStatus(status);
  }
  #resendStatus(status: TaskStatus): void {
    this.#status = status;
    this.#needsResend = true;
    this.#wakeup.wake();
  }
  #createEffectsHandle(): TaskRunnerHandle {
    return {
      task: () => this.#task,
      state: () => this.#status.state,
      watch: () => this.#watch,
      shouldRun: () => !this.#isRemovedOrHalted && !this.#isShutdownDesired,
      awaitsManager: () => this.#assignment === 'unconfirmed' && !this.#isHalted,
      networkOwner: () => this.#deps.pods.findOwner(this),
      applyEvent: (event) => this.#applyEvent(event),
      inspectAgain: () => this.refresh(),
      onCreated: ({ container, note, warning }) => {
        this.#applyEvent({ is: 'created', container });
        this.#stepState.note = note;
        this.#status = { ...this.#status, warning };
      },
      onDriverVolumes: (driver_volumes) => this.#amendStatus({ driver_volumes }),
      recordStart: () => this.#writes.beforeStart(),
      checkForWrites: async (id) => {
        // The successor of a task that has ended unobserved has newer data.
        if (!isTerminal(this.#status.state)) await this.#anonymousWatcher?.checkAtExit(id);
        await this.#writeWatcher.check(this.#task);
        await this.#writes.end(this.#status);
      },
      onReleased: () => {
        this.#stepState.hasFiles = false;
      },
    };
  }

  async #run(): Promise<void> {
    await Promise.resolve(); // let the worker register this runner first
    const { pods } = this.#deps;
    let wasLingering = false;
    while (!this.#isHalted) {
      this.#applyEvent({ is: 'between-steps' });
      if (wasLingering && !this.isLingering) this.#deps.onFreed();
      wasLingering = this.isLingering;
      pods.notifyPeers(this);
      this.#reconcileChecks();
      this.#updateJournal();
      const step =
        this.#assignment === 'removed'
          ? decideRemovalStep(this.#watch.observed, this.#stepState.hasFiles)
          : this.#decideStep();
      if (step.do === 'done') return;
      if (this.#needsResend && step.do !== 'inspect' && step.do !== 'report' && step.do !== 'withdraw') this.#send();
      if (step.do === 'wait' || (step.do === 'stop' && pods.hasRunningMembers(this))) {
        this.#deps.backoff.reset();
        this.#retries.clearError();
        this.#deps.onWaiting();
        await this.#wakeup.next;
      } else if (step.do === 'report') this.#report(step);
      else if (step.do === 'withdraw')
        this.#report({ state: this.#status.state, message: this.#status.message, ...step, withdrawn: true });
      else {
        if (step.do === 'stop' && step.cause !== '') this.#stepState.cause = step.cause;
        await this.#runEffect(step.do);
      }
    }
  }
  #reconcileChecks(): void {
    const container = getLastSeenContainer(this.#watch);
    const { state, withdrawn } = this.#status;
    if (this.#isRemovedOrHalted || this.#isShutdownDesired || withdrawn || isTerminal(state)) void this.#stopChecks();
    else if (container?.state === 'running') {
      this.#checks.observe(this.#task, this.#status, container, this.#deps.pods.findAddresses(this));
      this.#amendStatus(this.#checks.status);
      this.#writeWatcher.start(this.#task);
      this.#anonymousWatcher?.start(container.id);
      this.#deps.preparer.syncProjectFiles(this.#task);
    }
  }
  #updateJournal(): void {
    if (this.container?.state === 'running' && this.mayBeRunning) this.#writes.observe(this.#status);
    else if (this.#isEndedOrStopping && !this.mayBeRunning) void this.#writes.end(this.#status);
  }
  async #stopChecks(): Promise<void> {
    this.#writeWatcher.stop();
    this.#anonymousWatcher?.stop();
    this.#oomKills.stop();
    await this.#checks.stop();
  }
  #decideStep(): TaskStep {
    const { clock, findBlockingContainer, preparer } = this.#deps;
    const monotonic = clock.monotonic();
    this.#applyEvent({ is: 'time', now: clock.now(), monotonic });
    const { container_spec: spec, restart_policy: policy } = this.#task.spec;
    const container = getLastSeenContainer(this.#watch);
    const isCompletedJob = this.#task.job_iteration !== null && container?.exitCode === 0;
    this.#stepState.blockingContainer = container?.state === 'created' ? findBlockingContainer(this.#task) : '';
    const input: TaskStepInput = {
      ...this.#stepState,
      state: this.#status.state,
      desired: this.#task.desired_state,
      container: container
        ? this.#oomKills.withEffectiveOomFlag(this.#checks.withEffectiveHealth(container))
        : this.#watch.observed,
      awaitsManager:
        this.#assignment === 'unconfirmed' &&
        (needsTaskFiles(spec) || spec.variables.length > 0 || spec.pull_options !== null),
      isWithdrawn: this.#status.withdrawn,
      isUnready: this.#status.not_ready,
      awaitsPort: this.#status.awaits_port,
      ...this.#checks.stepInput,
      err: this.#status.err,
      reason: getTaskReason(this.#status),
      lostAddress: container && preparer.findLostAddress(this.#task, container),
      pid: this.#status.container_status?.pid ?? 0,
      mayBeRestarted: getRemainingRestartWindow(this.#watch, monotonic) > 0,
      isInterrupted: this.#watch.wasSignalled && policy?.condition === 'on_failure' && !isCompletedJob,
      endedWithEngine: container?.endedWithEngine === true && !isCompletedJob,
      hasRestartPolicy: hasRemovablePolicy(this.#watch),
    };
    return this.#deps.pods.decideMemberStep(this, input) ?? decideNextStep(input);
  }

  /**
   * Runs one effect. A permanent error is remembered and decides the next step. Temporary errors are retried with
   * backoff.
   */
  async #runEffect(effect: TaskEffect): Promise<void> {
    const { log, backoff } = this.#deps;
    const isStarting = effect === 'create' || effect === 'start';
    const cancelWatch = isStarting
      ? watchHostFolders(this.#deps, this.#task, (err) => this.#reportPaths(err))
      : undefined;
    try {
      await this.#effects.run(effect);
      if (effect === 'start') this.#reportBlocker('');
      if (effect === 'inspect') return; // an inspection does not show that an error is over
      this.#retries.resetTimeouts();
      backoff.reset();
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      if (hasCode(error, 'CONTAINER_NOT_FOUND')) this.#applyEvent({ is: 'not-found' });
      else if (isStarting && (!error.retryable || this.#retries.hasTimedOut(error))) {
        const { container_spec: spec } = this.#task.spec;
        this.#stepState.cause = error.message;
        this.#pullFailure = classifyPullFailure(error, selectRegistryLogin(spec.image, spec));
        if (effect === 'start') this.#applyEvent({ is: 'outdated' }); // the container has the exit code
        log.info({ task: this.#task.id, err: error.message }, `${effect} refused`);
      } else {
        const isPersistent = this.#retries.recordError(effect, error.message);
        if (hasCode(error, 'IMAGE_COPY_AWAITED')) this.#reportBlocker(error.message, 'awaits_image');
        else if (hasCode(error, 'DIRECTORY_IN_USE') || hasCode(error, 'DIRECTORY_LINKED'))
          this.#reportBlocker(error.message, 'directory_in_use');
        else if (isPersistent && isStarting) this.#reportBlocker(error.message);
        this.#applyEvent({ is: 'outdated' });
        if (hasCode(error, 'ADDRESS_STILL_USED')) backoff.reset(); // this clears quickly, and the service is waiting
        await this.#wakeup.pause(backoff.next());
      }
    } finally {
      cancelWatch?.();
    }
  }

  #report({
    state,
    message,
    err,
    reason_code = '',
    withdrawn = false,
    unheard = false,
    not_ready = false,
    awaits_port = false,
  }: StatusUpdate): void {
    const { clock, preparer } = this.#deps;
    assertForwardTransition(this.#status.state, state);
    if (state === 'running' && this.#status.state !== 'running') this.#checks.markRunning();
    this.#status = {
      timestamp: formatRfc3339(clock.now()),
      state,
      message,
      err,
      reason_code: (state === 'rejected' && this.#pullFailure) || reason_code,
      awaited_services: [],
      ...toContainerStatus(this.#watch.id, getLastSeenContainer(this.#watch)),
      withdrawn,
      unheard,
      not_ready,
      awaits_port,
      warning: this.#status.warning,
      driver_volumes: this.#status.driver_volumes,
      written_volumes: this.#status.written_volumes,
      written_anonymous_volumes: this.#status.written_anonymous_volumes,
      oom_kills: this.#oomKills.count,
      start_overrun: this.#checks.startOverrun,
      ...this.#checks.status,
      final: state === 'rejected' && preparer.hasPermanentSpecError(this.#task),
    };
    this.#send();
    this.#wakeup.wake();
  }
  /** Reports why the task makes no progress. "" means that nothing blocks it any more. */
  #reportBlocker(err: string, reason_code: TaskReason | '' = ''): void {
    if (err !== this.#status.err) this.#report({ ...this.#status, err, reason_code });
  }
  #reportPaths(err: string): void {
    if (this.#isHalted) return;
    if (err !== '') this.#reportBlocker(err, 'path_unresponsive');
    else if (getTaskReason(this.#status) === 'path_unresponsive') this.#reportBlocker('');
  }
  #send(): void {
    this.#needsResend = false;
    this.#deps.onStatus(this.#task.id, this.#status);
  }
}

/**
 * Returns the part of a task's status that describes its container. `container` is the result of the last inspection,
 * if any.
 */
function toContainerStatus(
  id: string | undefined,
  container: ContainerDetails | undefined,
): Pick<TaskStatus, 'container_status' | 'port_status'> {
  return {
    container_status:
      id === undefined ? null : { container_id: id, pid: container?.pid ?? 0, exit_code: container?.exitCode ?? 0 },
    port_status: (container?.ports ?? []).map((port) => ({
      name: '',
      protocol: port.protocol,
      target_port: port.targetPort,
      published_port: port.publishedPort,
      publish_mode: 'host',
      host_ip: port.hostIp,
    })),
  };
}
