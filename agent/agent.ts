/**
 * The agent runs one node's tasks. This file connects its subsystems, starts and stops them in order, and assembles
 * the node's description from what they publish.
 */
import type { FindLogRedaction } from '../engine/proxy/redacted-logs.js';
import { NODE_LABEL } from '../engine/labels.js';
import { TaskFolder, type TaskFileStore } from './dependencies/folder.js';
import { describeNode } from './description.js';
import { ImageGarbageCollector } from './disk/image-gc.js';
import { createFilesystemCheck } from './host-paths/calls.js';
import { createProxyCallHandlers } from './ingress/calls.js';
import { LogKeeper } from './kept-logs/kept-logs.js';
import type { NodeNetworkController } from './network/network-controller.js';
import type { AgentOptions } from './options.js';
import { removeAllContainers } from './remove-all.js';
import { SharedFolderGuard } from './shared-folders/guard.js';
import { ShortcomingMonitor } from './shortcomings.js';
import { runBestEffort } from './subsystems/best-effort.js';
import { createSqliteRecovery } from './sqlite/recovery.js';
import { DataSubsystem } from './subsystems/data.js';
import { EngineSubsystem } from './subsystems/engine.js';
import { NetworkSubsystem } from './subsystems/networks.js';
import { SessionSubsystem } from './subsystems/session.js';
import { TaskLookup } from './subsystems/task-lookup.js';
import { loadSavedTasks, TaskSubsystem } from './subsystems/tasks.js';
import type { AgentTunnels } from './tunnels.js';
import type { NodeUsageSample } from './usage/measured.js';
import { UsageSampler } from './usage/sampler.js';

/**
 * Why an agent stops. `restart`: the next agent starts soon, and the containers keep serving. `shutdown`: the host
 * stops, and the containers with it.
 */
export type StopReason = 'restart' | 'shutdown';

export class Agent {
  readonly #options: AgentOptions;
  readonly #stopController = new AbortController();
  readonly #taskLookup = new TaskLookup();
  readonly #taskFiles: TaskFileStore;
  readonly #sharedFolders: SharedFolderGuard | undefined;
  readonly #engine: EngineSubsystem;
  readonly #session: SessionSubsystem;
  readonly #shortcomings: ShortcomingMonitor | undefined;
  readonly #logKeeper: LogKeeper | undefined;
  readonly #images: ImageGarbageCollector;
  readonly #networks: NetworkSubsystem;
  readonly #tunnels: AgentTunnels | undefined;
  readonly #data: DataSubsystem;
  /** Undefined until `start` has succeeded. */
  #tasks: TaskSubsystem | undefined;
  #latestUsage: NodeUsageSample | undefined;
  readonly findLogRedaction: FindLogRedaction = (id) => this.#taskLookup.findLogRedaction(id);

  constructor(options: AgentOptions) {
    const { nodeId, engine, findShortcomings, logHost, clock, log } = options;
    const { signal } = this.#stopController;
    const tasks = this.#taskLookup;
    const onChange = (): void => this.sendDescription();
    const hostname = (): string => this.#engine.lastInfo?.hostname ?? nodeId;
    this.#options = options;
    this.#taskFiles = options.taskFiles ?? new TaskFolder({ path: options.tasksDir, log });
    this.#sharedFolders =
      engine.client && new SharedFolderGuard({ ...options, seesEngineFiles: createFilesystemCheck(engine.client) });
    this.#engine = new EngineSubsystem(options, { onChange, signal });
    this.#session = new SessionSubsystem(options);
    this.#shortcomings = findShortcomings && new ShortcomingMonitor({ findShortcomings, onChange, clock, log });
    this.#logKeeper =
      logHost &&
      new LogKeeper({ ...logHost, nodeId, hostname, engine, findLogRedaction: this.findLogRedaction, clock, log });
    this.#images = new ImageGarbageCollector({ ...options, isNeeded: (digest) => tasks.needsImage(digest) });
    this.#networks = new NetworkSubsystem(options, {
      engine: this.#engine,
      tasks,
      logKeeper: this.#logKeeper,
      send: this.#session.send,
      onChange,
      onHostChange: () => this.#shortcomings?.recheck(),
      signal,
    });
    this.#tunnels = this.#createTunnels();
    this.#data = new DataSubsystem(options, {
      tasks,
      volumes: this.#tunnels?.volumeWork,
      probe: this.#tunnels?.directoryProbe,
      onChange,
    });
  }

  /** Resolves when the state is loaded from disk. The agent connects to the engine and the managers afterwards. */
  async start(): Promise<void> {
    const { signal } = this.#stopController;
    const tasks = await this.#restoreTasks();
    await this.#networks.open();
    void this.#watchEngine(tasks, signal);
    void this.#shortcomings?.watch(signal);
    void this.#networks.watchAddress();
    void this.#sampleUsage(tasks, signal);
    this.#startSession(tasks, signal);
    this.#tasks = tasks;
  }

  /** Why this node has no session with a manager. "" if it has a session, or has not tried all managers yet. */
  get disconnectReason(): string {
    return this.#tasks ? this.#session.client.getDisconnectReason(this.#options.ownPort() !== undefined) : '';
  }
  /** Set while this node's manager is too old for it. */
  get versionError(): Error | undefined {
    return this.#session.client.versionError;
  }
  /** Resolves when the version of a manager is known for the first time. */
  get versionChecked(): Promise<void> {
    return this.#session.client.versionChecked;
  }
  /** Whether this node has no session because it cannot reach the managers. */
  get isCutOff(): boolean {
    return this.#session.client.isCutOff;
  }

  /** The resource usage of this node and its tasks. Undefined before the first measurement. */
  get latestUsage(): NodeUsageSample | undefined {
    return this.#latestUsage;
  }

  /** Whether a service receives the connections to this port of the host. */
  isPublished(at: Parameters<NodeNetworkController['isPublished']>[0]): boolean {
    return this.#tasks !== undefined && this.#networks.controller.isPublished(at);
  }

  /** Sends this node's description again. The owner calls this when its own part of the description has changed. */
  sendDescription(): void {
    if (!this.#engine.isUp) return;
    const { allowed, apiAt = '', pageAt = '', listeners, bootId, owner } = this.#options;
    const { tlsInfo, notice, faults: ownerFaults = [] } = owner.describe();
    const faults = [
      ...this.#engine.faults,
      ...this.#networks.controller.faults,
      ...this.#data.journal.faults,
      ...(this.#shortcomings?.faults ?? []),
      ...ownerFaults,
    ];
    const description = describeNode(this.#engine.info, {
      ...{ allowed, apiAt, pageAt, listeners, bootId, tlsInfo, notice, faults },
      ...this.#networks.describe(),
      ...this.#data.describe(),
      backupsEvictedAt: this.#tunnels?.holder?.evictedAt,
      shortcomings: this.#shortcomings?.lines ?? [],
    });
    this.#session.client.setDescription(description);
  }

  /**
   * Ends the session, the tunnels and the connection to the engine. Tasks keep running, and the next agent with this
   * state directory takes them over.
   */
  async stop(reason?: StopReason): Promise<void> {
    await this.#announceStop(reason);
    await this.#closeSubsystems();
    this.#tunnels?.close();
  }

  /**
   * Stops the agent, then removes all its containers and networks, because the node leaves the cluster. Returns a
   * description of the network resources that could not be removed, or "" if there are none. Throws before changing
   * anything if the engine is unreachable. Tunnels stay open until `stop`, so that their clients see the containers
   * exit.
   */
  async leave(): Promise<string> {
    const { engine, nodeId, log } = this.#options;
    await engine.listContainers({ [NODE_LABEL]: nodeId });
    await this.#session.client.announceLeave();
    await this.#announceStop();
    await this.#closeSubsystems();
    await this.#tasks?.worker.halt(); // otherwise a container that is being created would be missed
    await runBestEffort(log, 'cannot remove the proxy', async () => this.#networks.proxy?.remove());
    await removeAllContainers(engine, nodeId, log, createSqliteRecovery(engine, this.#options));
    const leftovers = await this.#networks.remove();
    await runBestEffort(log, 'cannot remove the folder of files of tasks', () => this.#taskFiles.remove());
    await runBestEffort(log, 'cannot unmount shared folders', async () => this.#sharedFolders?.pins.sweep(new Set()));
    await runBestEffort(log, 'cannot remove the private copies', async () => this.#tunnels?.freezes?.removeCopies());
    return leftovers;
  }

  #createTunnels(): AgentTunnels | undefined {
    const { nodeId, engine, allowed, tunnels } = this.#options;
    const tasks = this.#taskLookup;
    const findRedactor = (id: string) => tasks.findRedactor(id);
    const findReadyCheck = (id: string) => tasks.findReadyCheck(id);
    return tunnels?.(
      { isTaskContainer: (id) => tasks.hasContainer(id), findLogRedaction: this.findLogRedaction },
      {
        nodeId,
        engine,
        puller: this.#images,
        allowed,
        taskFiles: this.#taskFiles,
        sharedFolders: this.#sharedFolders,
        findRedactor,
        findReadyCheck,
      },
      { ...this.#logKeeper?.calls, ...this.#images.calls, ...createProxyCallHandlers(() => this.#networks.proxy) },
      { onVolumeRemoved: () => this.#data.handleVolumeRemoved(), onEviction: () => this.sendDescription() },
    );
  }

  async #restoreTasks(): Promise<TaskSubsystem> {
    const deps = {
      engine: this.#engine,
      session: this.#session,
      networks: this.#networks.controller,
      data: this.#data,
      images: this.#images,
      files: this.#taskFiles,
      sharedFolders: this.#sharedFolders,
      logKeeper: this.#logKeeper,
      tunnels: this.#tunnels,
    };
    const saved = await loadSavedTasks(this.#options, deps);
    await this.#networks.findAddress();
    const tasks = new TaskSubsystem(this.#options, deps, saved);
    this.#taskLookup.attach(tasks.worker);
    return tasks;
  }

  #watchEngine(tasks: TaskSubsystem, signal: AbortSignal): Promise<void> {
    return this.#engine.watch({
      beforeUp: (info) => this.#data.open(info),
      onReachable: (wasUpBefore) => {
        // The engine may have fixed a shortcoming, or the shortcoming may have been that the engine was down.
        if (wasUpBefore || this.#shortcomings?.lines.length) this.#shortcomings?.recheck();
      },
      onInfo: ({ imagesDir }) => {
        void this.#images.watch(imagesDir, signal);
        this.sendDescription();
      },
      onUp: (_, containers) => {
        tasks.worker.handleEngineUp(containers);
        this.#logKeeper?.resume();
      },
      onEvent: (event) => tasks.worker.handleEngineEvent(event),
      onStopping: ({ withHost }) => (withHost ? this.#announceStop('shutdown') : this.#announceEngineStop(tasks)),
      onDown: () => {
        if (!signal.aborted) this.#session.client.setDescription(undefined); // if aborted, the agent is just stopping
      },
    });
  }

  async #sampleUsage({ worker }: TaskSubsystem, signal: AbortSignal): Promise<void> {
    const { meter, engine, stateDir, clock, log } = this.#options;
    if (!meter) return;
    const sampler = new UsageSampler({
      ...{ meter, engine, clock, log },
      proxy: this.#networks.proxy,
      tasks: () => worker.listRunningTasks(),
      folders: () => ({ engine: this.#engine.lastInfo?.rootDir, state: stateDir }),
      onMeasured: (usage, at) => {
        this.#latestUsage = usage;
        this.#session.samples.add(usage, at);
      },
    });
    await sampler.run(signal);
  }

  #startSession({ worker, withdrawal }: TaskSubsystem, signal: AbortSignal): void {
    const consumers = {
      ...{ worker, withdrawal },
      networkSession: this.#networks.sessionHandler,
      shortcomingMonitor: this.#shortcomings,
      sharedFolders: this.#sharedFolders,
      logKeeper: this.#logKeeper,
      tunnels: this.#tunnels,
      owner: this.#options.owner,
    };
    this.#session.start(consumers, signal);
  }

  async #announceStop(reason?: StopReason): Promise<void> {
    if (!this.#tasks) return;
    const { withdrawal } = this.#tasks;
    if (reason === 'shutdown') {
      await withdrawal.run();
      return this.#session.client.announceShutdown();
    }
    await withdrawal.waitUntilIdle(); // the engine may be stopping at the same time
    if (reason === 'restart') await this.#session.client.announceRestart();
  }

  async #announceEngineStop({ withdrawal }: TaskSubsystem): Promise<void> {
    const keepsContainers = await this.#engine.checkLiveRestore();
    await (keepsContainers ? this.#session.client.announceEngineRestart() : withdrawal.run());
  }

  async #closeSubsystems(): Promise<void> {
    this.#stopController.abort();
    if (!this.#tasks) return;
    void this.#tasks.worker.halt(); // do not wait for slow calls to the engine: the next agent finds their results
    await this.#session.close();
    await this.#networks.proxy?.stop();
    await this.#logKeeper?.close();
    await this.#data.close();
    await this.#networks.close();
    await this.#tasks.close();
  }
}
