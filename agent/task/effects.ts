/**
 * Executes the "effects" of one task: the steps that call the engine or change the host. The task's runner (the loop
 * that executes the task on this node) chooses each step and handles its errors. This class tells the runner what each
 * call revealed about the container.
 *
 * The effect `await-return` waits in case somebody is restarting the container. `forbid-restart` removes the
 * container's restart policy, and `release` removes the task's files from the host. The runner executes the other steps
 * itself: `wait`, `report` (a status) and `withdraw` (from load balancing).
 */
import { assertNever } from '../../lib/assert.js';
import { nanosToMillis, type Cancel, type Clock, type Millis } from '../../lib/clock.js';
import { hasCode, getErrorMessage, SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { listTaskVolumes } from '../../model/service/local-volumes.js';
import { formatContainerName } from '../../model/task/name.js';
import { isTerminal } from '../../model/task/state.js';
import type { Task, TaskState } from '../../proto/types.js';
import type { ContainerDetails, Engine } from '../engine/engine.js';
import type { RuntimeStatus } from '../engine/runtime-monitor.js';
import type { ContainerProbes } from '../ready/checker.js';
import { mayMountSingleFile } from '../sqlite/recovery.js';
import { waitForBacklog } from './connection-backlog.js';
import {
  getLastSeenContainer,
  getRemainingRestartWindow,
  type ContainerWatch,
  type ContainerWatchEvent,
} from './container-watch.js';
import { ImageCopyWaiter } from './copy-wait.js';
import type { CreatedTaskContainer } from './create.js';
import type { ConcurrencyLimiter } from './concurrency-limiter.js';
import type { ImageCoordinator } from './images.js';
import type { NetworkOwner, TaskPreparer } from './prepare.js';
import { removeTaskContainer, type RemovalHooks } from './removal.js';
import type { TaskStep } from './step.js';
import type { Wakeup } from './wakeup.js';

export type TaskEffect = Exclude<TaskStep['do'], 'wait' | 'report' | 'withdraw'> | 'remove';

/** A health check that fails again causes no event, so the container must be polled. */
const HEALTH_POLL_PERIOD: Millis = 5_000;

export interface TaskEffectDeps extends RemovalHooks {
  engine: Engine;
  probes: ContainerProbes;
  runtime: RuntimeStatus;
  preparer: TaskPreparer;
  images: ImageCoordinator;
  /** Limits the number of concurrent calls to the engine. */
  limiter: ConcurrencyLimiter;
  clock: Clock;
  log: Log;
}

/** The task's runner, as its effects see it. The results of these methods may change during any call to the engine. */
export interface TaskRunnerHandle {
  task(): Task;
  state(): TaskState;
  /** What is known about the task's container. */
  watch(): ContainerWatch;
  /** Whether the task should still get a running container. */
  shouldRun(): boolean;
  /**
   * Whether the task is known only from the agent's disk, and so without its secrets, because no manager has sent it
   * yet.
   */
  awaitsManager(): boolean;
  networkOwner(): NetworkOwner | undefined;
  applyEvent(event: ContainerWatchEvent): void;
  inspectAgain(): void;
  onCreated(created: CreatedTaskContainer): void;
  /**
   * Reports the task's volumes that have a driver. A volume cannot be replaced while a container uses it, so the list
   * stays valid.
   */
  onDriverVolumes(names: string[]): void;
  /** Stores the task's write records. Throws WRITE_RECORD_UNSTORED. */
  recordStart(): Promise<void>;
  /** Looks for the last writes of a container that has exited. */
  checkForWrites(containerId: string): Promise<void>;
  onReleased(): void;
}

export class TaskEffectExecutor {
  readonly #deps: TaskEffectDeps;
  readonly #runner: TaskRunnerHandle;
  readonly #wakeup: Wakeup;
  readonly #imageCopyWaiter = new ImageCopyWaiter();
  #hasInspectedVolumes = false;
  #cancelHealthPoll: Cancel | undefined;

  constructor(deps: TaskEffectDeps, runner: TaskRunnerHandle, wakeup: Wakeup) {
    this.#deps = deps;
    this.#runner = runner;
    this.#wakeup = wakeup;
  }

  async run(effect: TaskEffect): Promise<void> {
    const { clock, engine, preparer } = this.#deps;
    const runner = this.#runner;
    const id = runner.watch().id ?? formatContainerName(runner.task());
    switch (effect) {
      case 'inspect': {
        // The volumes of an adopted task may not be reported yet. Not awaited, since a volume plugin that hangs must
        // not hide the container's exit.
        if (runner.state() === 'running') void this.#reportDriverVolumes();
        const requestedAt = clock.monotonic();
        const container = await engine.inspectContainer(id);
        const answeredIn = clock.monotonic() - requestedAt;
        // The terminal status must include the task's last writes, or its successor might start without that data.
        if (container.state === 'exited') {
          if (!isTerminal(runner.state())) await this.#tryRecoverDatabases(id);
          await runner.checkForWrites(id);
        }
        return runner.applyEvent({ is: 'inspected', container: await this.#verifyHealth(container), answeredIn });
      }
      case 'create':
        return this.#create();
      case 'start':
        return this.#start(id);
      case 'stop': {
        if (isTerminal(runner.state())) await this.#disconnect(id);
        const container = getLastSeenContainer(runner.watch());
        if (container && runner.state() === 'running') await waitForBacklog(this.#deps, runner.task(), container.pid);
        const { stop_grace_period: grace } = runner.task(); // undefined: use the container's own
        runner.applyEvent({ is: 'stop-sent' });
        const wasRunning = await engine.stopContainer(id, grace === undefined ? undefined : nanosToMillis(grace));
        return runner.applyEvent({ is: 'stop-answered', wasRunning });
      }
      case 'await-return':
        return this.#awaitRestartWindow();
      case 'forbid-restart':
        return this.#forbidRestart(id);
      case 'remove':
        await removeTaskContainer(this.#deps, id, runner.task());
        return runner.applyEvent({ is: 'removed' });
      case 'release':
        await preparer.release(runner.task());
        return runner.onReleased();
      default:
        assertNever(effect);
    }
  }

  async #recoverDatabases(id: string): Promise<void> {
    if (mayMountSingleFile(this.#runner.task())) await this.#deps.sqlite?.recover(id);
  }
  /** A failure must not hide the container's exit. The next task with that file tries again, and waits. */
  async #tryRecoverDatabases(id: string): Promise<void> {
    try {
      await this.#recoverDatabases(id);
    } catch (error) {
      if (!hasCode(error, 'SQLITE_LOG_UNRECOVERED')) throw error;
      this.#deps.log.warn({ task: this.#runner.task().id, err: getErrorMessage(error) }, 'cannot recover a database');
    }
  }

  /**
   * While the container runtime (containerd) is stalled, every health check fails. The container then counts as not
   * checked yet.
   */
  async #verifyHealth(container: ContainerDetails): Promise<ContainerDetails> {
    const { runtime, clock } = this.#deps;
    this.#cancelHealthPoll?.();
    if (container.health !== 'unhealthy' || !this.#runner.shouldRun()) return container;
    const now = clock.now();
    if (await runtime.hasBeenResponsiveFor(now - (container.checkedAt ?? now))) return container;
    this.#cancelHealthPoll = clock.after(HEALTH_POLL_PERIOD, () => this.#runner.inspectAgain());
    return { ...container, health: 'starting' };
  }

  /**
   * Creates the container. Then marks the volumes that get their first data from this task, so that they count as
   * authoritative if other nodes have volumes of the same names.
   */
  async #create(task = this.#runner.task()): Promise<void> {
    const { engine, limiter, images, preparer, keptVolumes, log } = this.#deps;
    const config = await preparer.buildConfig(task, this.#runner.networkOwner());
    const whileWanted = (work: Promise<void>): Promise<boolean> => this.#waitUnlessCancelled(work);
    const created = await this.#imageCopyWaiter.createContainer(
      { engine, limiter, images, spec: task.spec.container_spec, expectsImage: task.expects_image, whileWanted },
      config,
    );
    if (!created) return;
    // Only the container shows which image its name has led to.
    const outdated = await keptVolumes
      ?.listCachesOfReplacedImage(created.container.id, task)
      .catch(async (error: unknown) => {
        await engine.removeContainer(created.container.id);
        throw error;
      });
    if (outdated?.length) {
      await engine.removeContainer(created.container.id);
      return this.#create({
        ...task,
        reused_volumes: task.reused_volumes.filter(({ name }) => !outdated.includes(name)),
      });
    }
    this.#runner.onCreated(created);
    await preparer.markVolumes(task);
    if (created.warning !== '') log.warn({ task: task.id }, `the engine warns: ${created.warning}`);
    if (created.note !== '') log.warn({ task: task.id }, `created${created.note}`);
  }
  /**
   * Returns whether `work` finished before the task was cancelled. If the task is cancelled, `work` continues in the
   * background.
   */
  async #waitUnlessCancelled(work: Promise<void>): Promise<boolean> {
    let done = false;
    const watched = work.then(() => {
      done = true;
    });
    while (!done && this.#runner.shouldRun()) await Promise.race([watched, this.#wakeup.next]);
    if (!done)
      watched.catch((error: unknown) =>
        this.#deps.log.debug({ err: error }, 'pulling an image failed, but no task needs it any more'),
      );
    return done && this.#runner.shouldRun();
  }

  /**
   * Prepares the container's files and networks, and starts it. `writeProjectFiles` writes the files that the deploy
   * uploaded from the stack's folder. `chownClone` gives a PostgreSQL standby's volume to the container's user. The
   * event `outdated` makes the runner inspect the container again.
   */
  async #start(id: string): Promise<void> {
    const { engine, runtime, limiter, preparer } = this.#deps;
    const runner = this.#runner;
    if (runner.awaitsManager() && (await this.#needsManager())) return this.#awaitManager();
    await preparer.beforeStart(runner.task(), (archive) => engine.unpackInto(id, archive), runner.networkOwner());
    await this.#recoverDatabases(id);
    await preparer.writeProjectFiles(runner.task(), id);
    await preparer.chownClone(runner.task(), id);
    await this.#reportDriverVolumes();
    for (const { network, endpoint } of await preparer.listPendingEndpoints(runner.task())) {
      await engine.connectNetwork(network, id, endpoint);
    }
    await runner.recordStart();
    const start = async (): Promise<void> => {
      if (!runner.shouldRun()) return; // it may have been cancelled while queued
      const started = engine.startContainer(id);
      await runtime.trackStart(runner.task().spec, started);
    };
    await limiter.run(start, { urgent: true });
    runner.applyEvent({ is: 'outdated' });
    await preparer.handleStarted(runner.task());
  }
  /**
   * Reports the task's volumes that have a driver. Does nothing once it has succeeded. After an error of the engine,
   * the next inspection tries again.
   */
  async #reportDriverVolumes(): Promise<void> {
    if (this.#hasInspectedVolumes) return;
    this.#hasInspectedVolumes = true;
    try {
      const volumes = (await this.#deps.preparer.inspectVolumes(this.#runner.task())).filter(
        (volume) => volume.hasDriver,
      );
      this.#runner.onDriverVolumes(volumes.slice(0, limits.task_driver_volumes_max).map(({ name }) => name));
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      this.#hasInspectedVolumes = false;
      this.#deps.log.debug({ task: this.#runner.task().id, err: error.message }, 'cannot look at its volumes');
    }
  }
  /**
   * Whether the task must wait for a manager before it starts. Only a manager knows whether this node still has the
   * true copy of a volume, and only a manager has the secret and config files that were lost with the host's memory.
   */
  async #needsManager(): Promise<boolean> {
    const task = this.#runner.task();
    return listTaskVolumes(task).length > 0 || !(await this.#deps.preparer.hasFiles(task));
  }
  async #awaitManager(): Promise<void> {
    if (this.#runner.awaitsManager()) await this.#wakeup.next;
  }

  /**
   * Disconnects a container that was restarted after its task terminated, since other tasks may now have its addresses.
   */
  async #disconnect(id: string): Promise<void> {
    const { preparer, log } = this.#deps;
    const task = this.#runner.task();
    log.warn({ task: task.id, container: id }, 'stopping a container that was started again after its task had ended');
    try {
      await preparer.disconnect(task, id);
    } catch (error) {
      log.warn({ task: task.id, err: getErrorMessage(error) }, 'cannot disconnect it from its networks first');
    }
  }
  async #awaitRestartWindow(): Promise<void> {
    await this.#wakeup.pause(getRemainingRestartWindow(this.#runner.watch(), this.#deps.clock.monotonic()));
    this.#runner.applyEvent({ is: 'outdated' });
  }
  async #forbidRestart(id: string): Promise<void> {
    const { engine, log } = this.#deps;
    const task = this.#runner.task().id;
    try {
      await engine.disableRestart(id);
      log.warn({ task }, 'removed a restart policy that somebody had given to the container');
    } catch (error) {
      if (!hasCode(error, 'ENGINE_REFUSED')) throw error;
      this.#runner.applyEvent({ is: 'policy-change-refused' });
      log.warn(
        { task, err: getErrorMessage(error) },
        'cannot remove a restart policy that somebody gave to the container',
      );
    }
    this.#runner.applyEvent({ is: 'outdated' });
  }
}
