/**
 * The agent runs one node's tasks. This file wires its components together. The session receives assignments from a
 * manager, the worker reconciles them with the engine's containers, and the reporter sends task statuses back.
 *
 * Before the host or the engine stops, the agent "withdraws" this node's tasks: it takes them out of all nodes' load
 * balancing. "Tunnels" are connections that the node opens so that a manager can reach its containers and volumes. The
 * `owner` is the part of the daemon that runs this agent, and receives the managers' updates about this node.
 */
import { Backoff } from '../lib/backoff.js';
import { must } from '../lib/assert.js';
import type { Millis } from '../lib/clock.js';
import { isDefaultDockerSocket } from '../engine/docker-socket.js';
import { hasCode, getErrorMessage } from '../lib/errors.js';
import { isTerminal } from '../model/task/state.js';
import { keepText, type TextRedactor } from '../model/variables/redact.js';
import type { Task } from '../proto/types.js';
import { DataPathFinder } from './data-path.js';
import { describeNode } from './description.js';
import { NODE_LABEL } from '../engine/labels.js';
import { checkNoForeignServer, checkNoNewerWrites } from './directories/start-guard.js';
import { WriteJournal } from './directories/write-journal.js';
import type { EngineInfo } from './engine/engine.js';
import { RuntimeMonitor } from './engine/runtime-monitor.js';
import { watchEngine } from './engine/watch.js';
import { forwardsInternalQueries } from './dependencies/task-resolver.js';
import { TaskFolder, type TaskFileStore } from './dependencies/folder.js';
import { DependencyStore } from './dependencies/store.js';
import { createProxyCallHandlers } from './ingress/calls.js';
import type { Proxy } from './ingress/proxy.js';
import { LogKeeper } from './kept-logs/kept-logs.js';
import { LogPublisher } from './logs.js';
import { NameServer } from './network/dns/server.js';
import { EngineNameResolver } from './network/engine-names.js';
import { NodeNetworkController } from './network/network-controller.js';
import { flushNeighbour } from './neighbour.js';
import { NetworkSessionHandler } from './network-session.js';
import type { AgentOptions } from './options.js';
import { removeAllContainers } from './remove-all.js';
import { StatusReporter } from './reporter.js';
import type { AgentTunnels } from './tunnels.js';
import { createSessionHandlers } from './session-handlers.js';
import type { SessionSender } from './session-receiver.js';
import { SessionClient } from './session.js';
import { AgentState } from './state.js';
import { TaskPreparer } from './task/prepare.js';
import { ImageGarbageCollector } from './disk/image-gc.js';
import { ShortcomingMonitor } from './shortcomings.js';
import type { NodeUsageSample } from './usage/measured.js';
import { SampleOutbox } from './usage/outbox.js';
import { UsageSampler } from './usage/sampler.js';
import { TaskWithdrawer } from './withdrawal.js';
import { TaskWorker } from './worker.js';

/**
 * Why an agent stops. `restart`: the next agent starts soon, and the containers keep serving. `shutdown`: the host
 * stops, and the containers with it.
 */
export type StopReason = 'restart' | 'shutdown';

/**
 * Backoff between attempts to reach the engine, and between rounds of attempts to reach the managers. The backoff for
 * managers starts lower, because a leader election takes only half a second.
 */
const ENGINE_BACKOFF = { first: 200, most: 5_000 };
const MANAGER_BACKOFF = { first: 100, most: 5_000 };

export class Agent {
  readonly #options: AgentOptions;
  readonly #taskFiles: TaskFileStore;
  readonly #tunnels: AgentTunnels | undefined;
  /** Copies the tasks' logs to this node's disk, where they outlive the containers. */
  readonly #logKeeper: LogKeeper | undefined;
  readonly #stopController = new AbortController();
  #state: AgentState | undefined;
  #worker: TaskWorker | undefined;
  #networks: NodeNetworkController | undefined;
  readonly #imageGc: ImageGarbageCollector;
  /** Records which services have run on this node with a writable volume or folder. */
  readonly #writeJournal: WriteJournal;
  /** The reverse proxy for the services' HTTP routes. */
  #proxy: Proxy | undefined;
  #sessions: SessionClient | undefined;
  #withdrawal: TaskWithdrawer | undefined;
  #latestUsage: NodeUsageSample | undefined;
  #hostname: string;
  #sessionLoop = Promise.resolve();
  #sendDescription: () => void = () => undefined;

  constructor(options: AgentOptions) {
    this.#options = options;
    this.#taskFiles = options.taskFiles ?? new TaskFolder({ path: options.tasksDir });
    const { nodeId, engine, allowed, logHost, clock, log } = options;
    this.#hostname = nodeId;
    this.#logKeeper =
      logHost && new LogKeeper({ ...logHost, nodeId, hostname: () => this.#hostname, engine, clock, log });
    this.#imageGc = new ImageGarbageCollector({
      ...options,
      isNeeded: (digest) => this.#worker?.needsImage(digest) ?? true,
    });
    const findRedactor = (id: string): TextRedactor => this.#worker?.findRedactor(id) ?? keepText;
    const host = { nodeId, engine, puller: this.#imageGc, allowed, taskFiles: this.#taskFiles, findRedactor };
    const calls = {
      ...this.#logKeeper?.calls,
      ...this.#imageGc.calls,
      ...createProxyCallHandlers(() => this.#proxy),
    };
    const onVolumeRemoved = (): Promise<void> => this.#writeJournal.prune();
    this.#tunnels = options.tunnels?.((id) => this.#isTaskContainer(id), host, calls, onVolumeRemoved);
    this.#writeJournal = new WriteJournal({
      hasVolume: (name) => this.#hasVolume(name),
      onChange: () => this.#sendDescription(),
      clock,
      log,
    });
  }

  /**
   * Resolves when the agent's state has been loaded from disk. The agent connects to the engine and the managers in the
   * background.
   *
   * Among the options, `allowed` lists the extra privileges that tasks may have (`swarmd --allow`). `apiAt` and
   * `pageAt` are the addresses at which this host serves the Docker API and the web UI.
   */
  async start(): Promise<void> {
    const { nodeId, engine, clock, random, log, stateDir, transport, managers, bootId } = this.#options;
    const { allowed, apiAt = '', pageAt = '', listeners = [], commands, databases, meter, owner } = this.#options;
    const { state, tasks } = await AgentState.open({ stateDir, nodeId, clock, log, databases });
    const liveTaskIds = new Set(tasks.flatMap((task) => (isTerminal(task.status.state) ? [] : [task.id])));
    await this.#runBestEffort('cannot remove the files of tasks that have ended', async () => {
      await this.#taskFiles.sweep(liveTaskIds);
      await this.#tunnels?.projectMounts?.sweep(liveTaskIds);
    });
    let engineInfo: EngineInfo | undefined;
    const getEngineInfo = () => must(engineInfo, 'facts of the engine, which has to be up before a task is prepared');
    const dependencies = new DependencyStore();
    const dataPath = new DataPathFinder({ resolve: this.#options.dataPath, clock, log });
    const hasAddress = await dataPath.refresh();
    const engineNames = new EngineNameResolver({ engine, clock, log });
    /**
     * Runs this node's overlay networks. `besides` resolves the DNS names that only the engine knows. `onAbility` fires
     * when the node's ability to run overlay networks may have changed. `onPaths` and `onAvoided` fire when probes
     * change the known health of the network paths to other nodes, and so the remote tasks that this node avoids.
     */
    const networks = new NodeNetworkController({
      nodeId,
      engine,
      commands,
      stateDir,
      databases,
      selfAddr: () => dataPath.current.local,
      ownPort: this.#options.ownPort,
      listeners,
      nameServer:
        this.#options.nameServer ??
        new NameServer({
          clock,
          random,
          log,
          servers: {
            specified: (taskId) => worker.getNameservers(taskId),
            ofContainer: async (taskId) => {
              const id = await worker.waitForContainerId(taskId, this.#stopController.signal);
              return id === undefined ? [] : ((await engine.inspectContainer(id)).nameservers ?? []);
            },
          },
          besides: async (source, name, isStandalone) =>
            !isStandalone && forwardsInternalQueries(engineInfo?.version ?? '')
              ? []
              : engineNames.findAddresses(source, name),
        }),
      onEncryption: () => this.#sendDescription(),
      onAttached: (containers) => networkSession.reportAttached(containers),
      onLeft: (containerId) => worker.handleNetworkDisconnect(containerId),
      onFaults: () => this.#sendDescription(),
      onHostSubnets: () => this.#sendDescription(),
      onAbility: () => {
        this.#sendDescription();
        shortcomingMonitor?.recheck();
      },
      sendProbe: this.#options.sendProbe,
      sendSyn: this.#options.sendSyn,
      onPaths: () => this.#sendDescription(),
      onAvoided: () => networkSession.updateAvoidedTasks(),
      onRepaired: () => shortcomingMonitor?.recheck(),
      clock,
      random,
      log,
    });
    // If the administrator has moved the engine's socket, something else may be at the usual path.
    const dockerApi = isDefaultDockerSocket(engine.addr.replace('unix://', '')) ? this.#options.dockerApi : undefined;
    const volumes = { volumes: this.#tunnels?.volumeWork, driverOptions: () => this.#tunnels?.driverOptions };
    /**
     * What tasks need for their files. `projectMounts` provides the files that a deploy has uploaded from a Compose
     * project. `chownClone` gives the data of a new PostgreSQL replica to the container's user.
     */
    const files = {
      folder: this.#taskFiles,
      projectMounts: this.#tunnels?.projectMounts,
      chownClone: this.#tunnels?.chownClone,
    };
    /**
     * Refuses to start a task that would get outdated data, or whose data directory is in use by a server that the
     * managers do not know.
     */
    const checkDataDirectories = async (task: Task): Promise<void> => {
      checkNoNewerWrites(task, this.#writeJournal.records);
      await checkNoForeignServer(task, engine, (id) => this.#isTaskContainer(id));
    };
    const preparer = new TaskPreparer({
      nodeId,
      allowed,
      info: getEngineInfo,
      store: dependencies,
      networks,
      dockerApi,
      checkDirectories: checkDataDirectories,
      ...volumes,
      ...files,
    });
    const reporter = new StatusReporter({ clock });
    const runtime = new RuntimeMonitor({ engine, clock, log, onChange: () => this.#sendDescription() });
    /** `keptVolumes` retains anonymous volumes with data for a while after their container is removed. */
    const worker: TaskWorker = new TaskWorker(
      {
        engine,
        runtime,
        puller: this.#imageGc,
        store: dependencies,
        preparer,
        probes: this.#options.probes,
        clock,
        random,
        log,
        state,
        logs: this.#logKeeper,
        journal: this.#writeJournal,
        keptVolumes: this.#tunnels?.keptVolumes,
        countCores: () => getEngineInfo().cpus,
        onStatus: (taskId, status, delay) => reporter.report(taskId, status, delay),
        onWaiting: (taskId) => reporter.expedite(taskId),
        onForgotten: (taskId) => reporter.forget(taskId),
      },
      tasks,
    );
    const logPublisher = new LogPublisher({
      engine,
      nodeId,
      log,
      containerId: (taskId, signal) => worker.waitForContainerId(taskId, signal),
    });
    const sessions: SessionClient = new SessionClient({
      transport: {
        open: (addr) => transport.open(addr),
        canConnect: async (addr, over) => {
          const isReachable = await transport.canConnect(addr, over);
          if (!isReachable) await flushNeighbour(commands, addr);
          return isReachable;
        },
      },
      managers,
      clock,
      backoff: new Backoff({ ...MANAGER_BACKOFF, random }),
      random,
      log,
      reporter,
      handlers: createSessionHandlers(() => ({
        worker,
        networkSession,
        withdrawal,
        samples,
        shortcomingMonitor,
        logPublisher,
        logKeeper: this.#logKeeper,
        tunnels: this.#tunnels,
        owner,
      })),
    });
    const send: SessionSender = (message) => void sessions.send(message);
    const proxy = this.#options.proxy?.({
      onStatus: () => this.#sendDescription(),
      onOpenRequests: (taskIds) => networkSession.reportOpenRequests(taskIds),
      onRequests: (service, lines) => this.#logKeeper?.addRequests(service, lines),
    });
    const networkSession: NetworkSessionHandler = new NetworkSessionHandler({ networks, proxy, clock, send });
    const withdrawal = new TaskWithdrawer({ worker, reporter, send, clock, log });
    const samples = new SampleOutbox(sessions, clock);
    const { signal } = this.#stopController;
    let isEngineUp = false;
    const findShortcomings = this.#options.findShortcomings;
    /** Watches for "shortcomings": requirements that this host does not meet. */
    const shortcomingMonitor =
      findShortcomings &&
      new ShortcomingMonitor({ findShortcomings, onChange: () => this.#sendDescription(), clock, log });
    await this.#runBestEffort('this host cannot have overlay networks', () => networks.open());
    this.#sendDescription = () => {
      if (!isEngineUp) return;
      const { tlsInfo, notice = '', faults = [] } = owner?.describe() ?? {};
      const dataPathAddr = dataPath.current.announced;
      const { wireguardKey, problems, encryption } = networks;
      const nodeDetails = { allowed, dataPathAddr, wireguardKey, problems, tlsInfo, apiAt, pageAt, listeners, notice };
      sessions.setDescription(
        describeNode(getEngineInfo(), {
          ...nodeDetails,
          encryption,
          bootId,
          hostSubnets: networks.hostSubnets.subnets,
          shortcomings: shortcomingMonitor?.lines ?? [],
          faults: [...runtime.faults, ...networks.faults, ...(shortcomingMonitor?.faults ?? []), ...faults],
          proxy: proxy?.status,
          paths: networks.paths.status,
          dataPathMtu: networks.paths.mtu,
          writeRecords: this.#writeJournal.records,
        }),
      );
    };
    const onInfo = (newInfo: EngineInfo): void => {
      engineInfo = newInfo;
      this.#hostname = newInfo.hostname;
      void this.#imageGc.watch(newInfo.imagesDir, signal);
      isEngineUp = true;
      this.#sendDescription();
    };
    void watchEngine(
      {
        engine,
        nodeId,
        clock,
        backoff: new Backoff({ ...ENGINE_BACKOFF, random }),
        log,
        runtime,
        beforeUp: (newInfo) => this.#prepareEngine(newInfo),
        onUp: (newInfo, containers) => {
          // Check the host's requirements again: the engine may have fixed a problem, or the problem may have been that
          // the engine was down.
          if (engineInfo || shortcomingMonitor?.lines.length) shortcomingMonitor?.recheck();
          isEngineUp = true;
          onInfo(newInfo);
          worker.handleEngineUp(containers);
          this.#logKeeper?.handleEngineUp();
        },
        onInfo,
        onEvent: (event) => worker.handleEngineEvent(event),
        onStopping: ({ withHost }) => (withHost ? this.#beforeShutdown() : this.#beforeEngineStop()),
        onDown: () => {
          isEngineUp = false;
          if (!signal.aborted) sessions.setDescription(undefined); // if aborted, the agent is just stopping
        },
      },
      signal,
    );
    void shortcomingMonitor?.watch(signal);
    const onAddressChange = (): void => {
      this.#sendDescription();
      void networks.check();
    };
    const followAddress = async (): Promise<void> => {
      if (!hasAddress && (await dataPath.waitUntilFound(signal))) onAddressChange();
      await dataPath.watchInterface(signal, onAddressChange);
    };
    void followAddress();
    if (meter) {
      const onMeasured = (usage: NodeUsageSample, at: Millis): void => {
        this.#latestUsage = usage;
        samples.add(usage, at);
      };
      const getFolders = () => ({ engine: engineInfo?.rootDir, state: stateDir });
      const listRunningTasks = () => worker.listRunningTasks();
      const sources = { meter, engine, proxy, anonymousVolumes: this.#tunnels?.anonymousVolumes };
      void new UsageSampler({ ...sources, tasks: listRunningTasks, folders: getFolders, onMeasured, clock, log }).run(
        signal,
      );
    }
    this.#sessionLoop = sessions.run(signal);
    this.#state = state;
    this.#worker = worker;
    this.#networks = networks;
    this.#proxy = proxy;
    this.#sessions = sessions;
    this.#withdrawal = withdrawal;
  }

  /** Why this node has no session with a manager. "" if it has a session, or has not tried all managers yet. */
  get disconnectReason(): string {
    return this.#sessions?.getDisconnectReason(this.#options.ownPort() !== undefined) ?? '';
  }
  /** Whether this node has no session because it cannot reach the managers. */
  get isCutOff(): boolean {
    return this.#sessions?.isCutOff ?? false;
  }

  /** The resource usage of this node and its tasks. Undefined before the first measurement. */
  get latestUsage(): NodeUsageSample | undefined {
    return this.#latestUsage;
  }

  /**
   * Sends a new description of this node, after a change of its certificate, its trusted roots or its notice to users.
   */
  sendDescription(): void {
    this.#sendDescription();
  }

  /** Whether a service receives the connections to this port of the host. */
  isPublished(at: Parameters<NodeNetworkController['isPublished']>[0]): boolean {
    return this.#networks?.isPublished(at) ?? false;
  }

  /**
   * Ends the session, the tunnels and the connection to the engine. Tasks keep running, and the next agent with this
   * state directory takes them over.
   */
  async stop(reason?: StopReason): Promise<void> {
    await this.#stopComponents(reason);
    this.#tunnels?.close();
  }

  async #stopComponents(reason?: StopReason): Promise<void> {
    if (reason === 'shutdown') await this.#beforeShutdown();
    else await this.#withdrawal?.waitUntilIdle(); // the engine may be stopping at the same time
    if (reason === 'restart') await this.#sessions?.announceRestart();
    this.#stopController.abort();
    void this.#worker?.halt(); // do not wait for slow calls to the engine: the next agent finds their results
    await this.#sessionLoop;
    await this.#proxy?.stop();
    await this.#logKeeper?.close();
    await this.#writeJournal.close();
    await this.#networks?.close();
    await this.#state?.close();
    this.#state = undefined;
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
    await this.#sessions?.announceLeave();
    await this.#stopComponents();
    await this.#worker?.halt(); // otherwise a container that is being created would be missed
    await this.#runBestEffort('cannot remove the proxy', async () => this.#proxy?.remove());
    await removeAllContainers(engine, nodeId, log);
    const { err, left: leftovers } = (await this.#networks?.removeAll()) ?? { err: '', left: '' };
    if (err !== '') log.error({ err }, 'cannot remove all networks');
    await this.#runBestEffort('cannot remove the folder of files of tasks', () => this.#taskFiles.remove());
    return leftovers;
  }

  async #beforeShutdown(): Promise<void> {
    await this.#withdrawal?.run();
    await this.#sessions?.announceShutdown();
  }
  async #beforeEngineStop(): Promise<void> {
    // Query the engine again: the cached info may be a minute old, and a reload of the engine can change
    // `live-restore`.
    const keepsContainers = await this.#options.engine.info().then(
      ({ liveRestore }) => liveRestore,
      () => false, // if unknown, withdraw the tasks until the engine is back
    );
    await (keepsContainers ? this.#sessions?.announceEngineRestart() : this.#withdrawal?.run());
  }

  /** Runs each time the engine becomes reachable. Tasks wait until this method has succeeded. */
  async #prepareEngine({ rootDir }: EngineInfo): Promise<void> {
    try {
      await this.#tunnels?.volumeWork.removeLeftovers();
    } catch (error) {
      if (hasCode(error, 'ENGINE_UNREACHABLE')) throw error;
      this.#options.log.error({ err: getErrorMessage(error) }, 'cannot make the engine ready for tasks');
    }
    await this.#writeJournal.open(this.#options.journalStorage?.(rootDir));
  }

  #isTaskContainer(containerId: string): boolean {
    return this.#worker?.hasContainer(containerId) ?? false;
  }
  async #hasVolume(name: string): Promise<boolean> {
    try {
      await this.#tunnels?.volumeWork.check(name, { mustExist: true });
      return true;
    } catch (error) {
      if (hasCode(error, 'ENGINE_UNREACHABLE')) throw error;
      return !hasCode(error, 'VOLUME_MISSING');
    }
  }

  /** Runs `action`, and only logs a failure, since the agent can continue without it. */
  async #runBestEffort(failureMessage: string, action: () => Promise<void>): Promise<void> {
    try {
      await action();
    } catch (error) {
      this.#options.log.error({ err: getErrorMessage(error) }, failureMessage);
    }
  }
}
