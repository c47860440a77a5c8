/**
 * Runs one task on this node. One loop takes one step at a time, so its engine calls never overlap: container-watch.ts
 * tracks what is known about the container, step.ts decides the next step, and effects.ts executes it.
 *
 * Owns: the task's container, and its status from `assigned` on.
 * Watches: the assigned task (`update`, `remove`), and hints that the container may have changed (`refresh`).
 * Writes: the engine, and each new status through `onStatus`.
 * Never: goes back in state, treats an unreachable engine as a failure of the task, or starts a container twice.
 */
import type { Backoff } from '../../lib/backoff.js';
import { rfc3339 } from '../../lib/clock.js';
import { hasCode, SwarmError } from '../../lib/errors.js';
import { pullFailureIn, type PullFailure } from '../../model/image/pull-failure.js';
import { loginFor } from '../../model/image/registry-login.js';
import { assertForward, isAtLeast, isTerminal } from '../../model/task/state.js';
import { sameMessage } from '../../proto/objects.js';
import type { Task, TaskStatus } from '../../proto/types.js';
import { needsFiles } from '../dependencies/task-files.js';
import type { WriteJournal } from '../directories/write-journal.js';
import type { Container, EngineEvent } from '../engine/engine.js';
import { taskReason, type TaskReason } from '../../model/reasons.js';
import { WriteWatch } from '../project/write-watch.js';
import { Checker } from '../ready/checker.js';
import { FirstHealth } from '../ready/first-health.js';
import { PortWatch } from '../ready/port-watch.js';
import { QuickChecks, type QuickDeps, type QuickFacts } from '../ready/quick-checks.js';
import {
  hasRemovablePolicy,
  isUncertain,
  lastSeen,
  learn,
  mayRun,
  returnsWithin,
  watchOf,
  type ContainerWatch,
  type Fact,
} from './container-watch.js';
import { Effects, type Effect, type EffectDeps, type Runner } from './effects.js';
import { Hindrance } from './hindrance.js';
import { OomKills } from './oom-kills.js';
import type { Namespace, Pods, PodTask } from './pod.js';
import { addRedaction } from './redaction.js';
import { nextRemoval, nextStep, type Step, type TaskView } from './step.js';
import { Wakeup } from './wakeup.js';

export interface TaskDeps extends EffectDeps, QuickDeps {
  backoff: Backoff;
  onStatus: (taskId: string, status: TaskStatus) => void;
  /** Called whenever the task has no next step. */
  onWaiting?: () => void;
  /**
   * Returns the name of a container that must exit before this task's container starts, or "". The result may change
   * after any runner's `onFreed`.
   */
  obstacle: (task: Task) => string;
  /** Called when the container of a task that is over has stopped running. */
  onFreed: () => void;
  pods: Pods;
  journal?: Pick<WriteJournal, 'noteTask'> | undefined;
}

/** What is known about a task when its runner starts. */
export interface TaskStart {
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

type Report = Pick<TaskStatus, 'state' | 'message' | 'err'> &
  Partial<Pick<TaskStatus, 'reason_code' | 'withdrawn' | 'unheard' | 'not_ready' | 'awaits_port'>>;
/** What managers have said about the task since the daemon's start. It only moves forward. */
type Assignment = 'unconfirmed' | 'confirmed' | 'removed';

export class TaskRunner implements PodTask {
  readonly #deps: TaskDeps;
  readonly #wakeup: Wakeup;
  readonly #effects: Effects;
  readonly #hindrance: Hindrance;
  readonly #checker: Checker;
  readonly #ports: PortWatch;
  readonly #health: FirstHealth;
  readonly #quick: QuickChecks;
  readonly #writes: WriteWatch;
  readonly #oomKills: OomKills;
  readonly #ended: Promise<void>;
  #task: Task;
  #assignment: Assignment;
  #status: TaskStatus;
  #watch: ContainerWatch;
  /** The state that earlier steps pass on to the next decision. */
  readonly #past: Pick<TaskView, 'cause' | 'note' | 'hasFiles' | 'obstacle'>;
  /** Whether the status must be sent to the manager again. */
  #isAwaited: boolean;
  #isHalted = false;
  #pullFailure: PullFailure | undefined;

  constructor(shared: TaskDeps, { task, status, containerId, isConfirmed, isAwaited }: TaskStart) {
    const deps = addRedaction(shared, task);
    this.#deps = deps;
    this.#wakeup = new Wakeup(deps.clock);
    this.#effects = new Effects(deps, this.#forEffects(), this.#wakeup);
    this.#hindrance = new Hindrance(task.id, deps);
    this.#checker = new Checker(deps, () => this.#wakeup.wake());
    this.#ports = new PortWatch(
      deps,
      () => this.#task,
      () => this.#wakeup.wake(),
    );
    this.#health = new FirstHealth(deps, status, () => this.#wakeup.wake());
    this.#quick = new QuickChecks(deps, status, () => this.#wakeup.wake());
    this.#writes = new WriteWatch(deps, (written_volumes) => this.#amend({ written_volumes }));
    this.#oomKills = new OomKills(deps.clock, status.oom_kills, (oom_kills) => this.#amend({ oom_kills }));
    if (containerId !== undefined) this.#oomKills.missedEvents();
    this.#task = task;
    this.#assignment = isConfirmed ? 'confirmed' : 'unconfirmed';
    this.#status = status;
    this.#watch = watchOf(containerId);
    const hasFiles = needsFiles(task.spec.container_spec) || task.spec.container_spec.project_mounts.length > 0;
    this.#past = { cause: '', note: '', hasFiles, obstacle: '' };
    this.#isAwaited = isAwaited;
    this.#ended = this.#run().then(() => this.#endChecks());
  }

  get task(): Task {
    return this.#task;
  }
  get status(): TaskStatus {
    return this.#status;
  }
  /** Whether the task is over, but its container runs or may run. */
  get lingers(): boolean {
    return this.#isOver && this.mayRun;
  }
  get mayRun(): boolean {
    return mayRun(this.#watch);
  }
  get knownId(): string | undefined {
    return this.#watch.id;
  }
  get container(): Container | undefined {
    return lastSeen(this.#watch);
  }
  get namespace(): Namespace {
    if (this.#isOver || this.#status.withdrawn) return 'ending';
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
  retell(): void {
    if (isUncertain(this.#watch)) this.#isAwaited = true;
    else this.#deps.onStatus(this.#task.id, this.#status);
  }
  /** Makes the runner inspect its container, because the container has changed or may have changed. */
  look(exitCode?: number): void {
    this.#learn({ is: 'hint', exitCode });
    this.#wakeup.wake();
  }
  /** Like `refresh`, after a period in which events may have been missed. */
  resync(): void {
    this.#learn({ is: 'events-missed' });
    this.#oomKills.missedEvents();
    this.#wakeup.wake();
  }
  heard({ kind, exitCode, signal }: Pick<EngineEvent, 'kind' | 'exitCode' | 'signal'>): void {
    if (kind === 'oom') return isTerminal(this.#status.state) ? undefined : this.#oomKills.heard();
    if (kind === 'kill') return this.#learn({ is: 'signal', signal });
    // Ignore the creation and the first start, since the responses to the runner's own calls already report them.
    if (kind !== 'create' && (kind !== 'start' || isAtLeast(this.#status.state, 'running'))) this.look(exitCode);
  }
  /** Called when a container that may have blocked this task's container has exited. */
  freed(): void {
    if (this.#past.obstacle !== '') this.#wakeup.wake();
  }
  /**
   * Called when a container has left a network. Undefined stands for any container. Exiting containers leave their
   * networks too, but they cause other events.
   */
  left(containerId: string | undefined): void {
    const isMeant = containerId === undefined || containerId === this.#watch.id;
    if (isMeant && lastSeen(this.#watch)?.state === 'running' && !this.#isShutDown) this.look();
  }
  /** Stops and removes the container, however long that takes. Resolves when nothing is left, or when halted. */
  remove(): Promise<void> {
    this.#assignment = 'removed';
    this.#wakeup.wake();
    return this.#ended;
  }
  /** Stops all steps and reports, and leaves the container as it is. Resolves after the current step. */
  halt(): Promise<void> {
    this.#isHalted = true;
    this.#wakeup.wake();
    return this.#ended;
  }
  /** Resolves to the container's id as soon as there is one, or to undefined if there will be none, or when aborted. */
  async containerId(signal: AbortSignal): Promise<string | undefined> {
    const abort = (): void => this.#wakeup.wake();
    signal.addEventListener('abort', abort);
    try {
      while (this.#watch.id === undefined && !isTerminal(this.#status.state) && !this.#isEnding && !signal.aborted) {
        await this.#wakeup.next;
      }
      return this.#watch.id;
    } finally {
      signal.removeEventListener('abort', abort);
    }
  }

  get #isOver(): boolean {
    return this.#assignment === 'removed' || isTerminal(this.#status.state) || this.#isShutDown;
  }
  get #isEnding(): boolean {
    return this.#assignment === 'removed' || this.#isHalted;
  }
  get #isShutDown(): boolean {
    return isAtLeast(this.#task.desired_state, 'shutdown');
  }
  #learn(fact: Fact): void {
    this.#watch = learn(this.#watch, fact);
  }
  /** Adds fields to the current status, and schedules it to be sent again. */
  #amend(facts: Partial<Pick<TaskStatus, 'driver_volumes' | 'written_volumes' | 'oom_kills'> & QuickFacts>): void {
    const status = { ...this.#status, ...facts };
    if (sameMessage(status, this.#status)) return;
    this.#status = status;
    this.#isAwaited = true;
    this.#wakeup.wake();
  }
  #forEffects(): Runner {
    return {
      task: () => this.#task,
      state: () => this.#status.state,
      watch: () => this.#watch,
      isWanted: () => !this.#isEnding && !this.#isShutDown,
      awaitsManager: () => this.#assignment === 'unconfirmed' && !this.#isHalted,
      ownerContainerId: () => this.#deps.pods.ownerOf(this)?.knownId,
      learn: (fact) => this.#learn(fact),
      inspectAgain: () => this.look(),
      onCreated: ({ container, note, warning }) => {
        this.#learn({ is: 'created', container });
        this.#past.note = note;
        this.#status = { ...this.#status, warning };
      },
      onDriverVolumes: (driver_volumes) => this.#amend({ driver_volumes }),
      lookForWrites: () => this.#writes.look(this.#task),
      onReleased: () => {
        this.#past.hasFiles = false;
      },
    };
  }

  async #run(): Promise<void> {
    await Promise.resolve(); // let the worker register this runner first
    const { pods } = this.#deps;
    let lingered = false;
    while (!this.#isHalted) {
      this.#learn({ is: 'between-steps' });
      if (lingered && !this.lingers) this.#deps.onFreed();
      lingered = this.lingers;
      pods.note(this);
      this.#tendChecks();
      this.#noteWrites();
      const step =
        this.#assignment === 'removed' ? nextRemoval(this.#watch.observed, this.#past.hasFiles) : this.#next();
      if (step.do === 'done') return;
      if (this.#isAwaited && step.do !== 'inspect' && step.do !== 'report' && step.do !== 'withdraw') this.#send();
      if (step.do === 'wait' || (step.do === 'stop' && pods.hasRunningMembers(this))) {
        this.#deps.backoff.reset();
        this.#hindrance.passed();
        this.#deps.onWaiting?.();
        await this.#wakeup.next;
      } else if (step.do === 'report') this.#report(step);
      else if (step.do === 'withdraw')
        this.#report({ state: this.#status.state, message: this.#status.message, ...step, withdrawn: true });
      else {
        if (step.do === 'stop' && step.cause !== '') this.#past.cause = step.cause;
        await this.#attempt(step.do);
      }
    }
  }
  /** The checks run from the container's start until the task is about to end. */
  #tendChecks(): void {
    const container = lastSeen(this.#watch);
    const { state, withdrawn } = this.#status;
    if (this.#isEnding || this.#isShutDown || withdrawn || isTerminal(state)) void this.#endChecks();
    else if (container?.state === 'running') {
      this.#health.note(this.#task, container);
      if (this.#health.hasPassed) this.#quick.noteConfirmed();
      this.#amend(this.#quick.facts);
      const addresses = this.#deps.pods.addressesOf(this);
      if (addresses) {
        this.#checker.begin(this.#task, this.#status, container, addresses);
        this.#quick.begin(this.#task, container, this.#checker.target);
      }
      this.#ports.begin(this.#status, container);
      this.#writes.begin(this.#task);
      this.#deps.preparer.followProjectFiles(this.#task);
    }
  }
  #noteWrites(): void {
    const isRunning = this.#status.state === 'running' && this.container?.state === 'running';
    this.#deps.journal?.noteTask(this.#task, this.#status, isRunning);
  }
  async #endChecks(): Promise<void> {
    this.#writes.end();
    this.#oomKills.end();
    await Promise.all([this.#checker.end(), this.#ports.end(), this.#health.end(), this.#quick.end()]);
  }
  #next(): Step {
    const { clock, obstacle, preparer } = this.#deps;
    const monotonic = clock.monotonic();
    this.#learn({ is: 'time', now: clock.now(), monotonic });
    const { container_spec: spec } = this.#task.spec;
    const container = lastSeen(this.#watch);
    const isDone = this.#task.job_iteration !== null && container?.exitCode === 0;
    this.#past.obstacle = container?.state === 'created' ? obstacle(this.#task) : '';
    const view: TaskView = {
      ...this.#past,
      state: this.#status.state,
      desired: this.#task.desired_state,
      container: container
        ? this.#oomKills.judged(this.#quick.judged(this.#health.judged(container)))
        : this.#watch.observed,
      awaitsManager:
        this.#assignment === 'unconfirmed' &&
        (needsFiles(spec) || spec.variables.length > 0 || spec.pull_options !== null),
      isWithdrawn: this.#status.withdrawn,
      isUnready: this.#status.not_ready,
      awaitsPort: this.#status.awaits_port,
      ports: this.#ports.wait,
      wasHealthy: this.#health.hasPassed,
      readiness: this.#checker.verdict,
      err: this.#status.err,
      reason: taskReason(this.#status),
      lostAddress: container && preparer.lostAddress(this.#task, container),
      pid: this.#status.container_status?.pid ?? 0,
      mayReturn: returnsWithin(this.#watch, monotonic) > 0,
      endedWithEngine: container?.endedWithEngine === true && !isDone,
      restarts: hasRemovablePolicy(this.#watch),
    };
    return this.#deps.pods.stepOfMember(this, view) ?? nextStep(view);
  }

  /**
   * Runs one effect. A permanent error is remembered and decides the next step. Temporary errors are retried with
   * backoff.
   */
  async #attempt(effect: Effect): Promise<void> {
    const { log, backoff } = this.#deps;
    try {
      await this.#effects.run(effect);
      if (effect === 'start') this.#explain('');
      if (effect === 'inspect') return; // an inspection does not show that an error is over
      this.#hindrance.progressed();
      backoff.reset();
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      const isStarting = effect === 'create' || effect === 'start';
      if (hasCode(error, 'CONTAINER_NOT_FOUND')) this.#learn({ is: 'not-found' });
      else if (isStarting && (!error.retryable || this.#hindrance.isStuck(error))) {
        const { container_spec: spec } = this.#task.spec;
        this.#past.cause = error.message;
        this.#pullFailure = pullFailureIn(error, loginFor(spec.image, spec));
        if (effect === 'start') this.#learn({ is: 'outdated' }); // the container has the exit code
        log.info({ task: this.#task.id, err: error.message }, `${effect} refused`);
      } else {
        const lasts = this.#hindrance.met(effect, error.message);
        if (hasCode(error, 'IMAGE_COPY_AWAITED')) this.#explain(error.message, 'awaits_image');
        else if (hasCode(error, 'DIRECTORY_IN_USE')) this.#explain(error.message, 'directory_in_use');
        else if (lasts && isStarting) this.#explain(error.message);
        this.#learn({ is: 'outdated' });
        if (hasCode(error, 'ADDRESS_STILL_USED')) backoff.reset(); // this clears quickly, and the service is waiting
        await this.#wakeup.pause(backoff.next());
      }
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
  }: Report): void {
    const { clock, preparer } = this.#deps;
    assertForward(this.#status.state, state);
    if (state === 'running' && this.#status.state !== 'running') this.#quick.noteRunning();
    this.#status = {
      timestamp: rfc3339(clock.now()),
      state,
      message,
      err,
      reason_code: (state === 'rejected' && this.#pullFailure) || reason_code,
      awaited_services: [],
      ...containerStatus(this.#watch.id, lastSeen(this.#watch)),
      withdrawn,
      unheard,
      not_ready,
      awaits_port,
      warning: this.#status.warning,
      driver_volumes: this.#status.driver_volumes,
      written_volumes: this.#status.written_volumes,
      oom_kills: this.#oomKills.count,
      start_overrun: this.#health.overrun,
      ...this.#quick.facts,
      final: state === 'rejected' && preparer.isHopeless(this.#task),
    };
    this.#send();
    this.#wakeup.wake();
  }
  /** Reports why the task makes no progress. "" means that nothing blocks it any more. */
  #explain(err: string, reason_code: TaskReason | '' = ''): void {
    if (err !== this.#status.err) this.#report({ ...this.#status, err, reason_code });
  }
  #send(): void {
    this.#isAwaited = false;
    this.#deps.onStatus(this.#task.id, this.#status);
  }
}

/**
 * Returns the part of a task's status that describes its container. `container` is the result of the last inspection,
 * if any.
 */
function containerStatus(
  id: string | undefined,
  container: Container | undefined,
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
