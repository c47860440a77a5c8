/**
 * The agent runs one node's tasks. This file creates its components and wires them together. The session receives
 * assignments from a manager, the worker reconciles them with the containers in the Docker engine, and the reporter
 * sends task statuses back through the session.
 *
 * A "withdrawal" removes this node's endpoints from the routing of all nodes, before its host or its engine stops.
 */
import { Backoff } from '../lib/backoff.js';
import { must } from '../lib/assert.js';
import type { Millis } from '../lib/clock.js';
import { isDockersSocket } from '../engine/docker-socket.js';
import { hasCode, messageOf } from '../lib/errors.js';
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
import { TaskFolder, type TaskFiles } from './dependencies/folder.js';
import { DependencyStore } from './dependencies/store.js';
import { proxyCalls } from './ingress/calls.js';
import type { Proxy } from './ingress/proxy.js';
import { KeptLogs } from './kept-logs/kept-logs.js';
import { Logs } from './logs.js';
import { NameServer } from './network/dns/server.js';
import { EngineNames } from './network/engine-names.js';
import { Networks } from './network/networks.js';
import { flushNeighbour } from './neighbour.js';
import { NetworkTalk } from './network-talk.js';
import type { AgentOptions } from './options.js';
import { removeAllContainers } from './remove-all.js';
import { Reporter } from './reporter.js';
import type { Tunnels } from './tunnels.js';
import type { SessionSender } from './session-receiver.js';
import { Sessions } from './session.js';
import { AgentState } from './state.js';
import { Preparer } from './task/prepare.js';
import { RoomForImages } from './disk/room-for-images.js';
import { Shortcomings } from './shortcomings.js';
import type { Measured } from './usage/measured.js';
import { SampleOutbox } from './usage/outbox.js';
import { Sampler } from './usage/sampler.js';
import { Withdrawal } from './withdrawal.js';
import { Worker } from './worker.js';

/**
 * Why an agent stops. `restart`: the next agent starts soon, and the containers keep serving. `shutdown`: the host
 * stops, and the containers with it.
 */
export type StopReason = 'restart' | 'shutdown';

/**
 * Backoff between attempts to reach the engine, and between rounds of attempts to reach the managers. The backoff for
 * managers starts lower, because a leader election takes only half a second.
 */
const RECONNECT = { first: 200, most: 5_000 };
const ROUNDS = { first: 100, most: 5_000 };

export class Agent {
  readonly #options: AgentOptions;
  readonly #folder: TaskFiles;
  readonly #tunnels: Tunnels | undefined;
  readonly #kept: KeptLogs | undefined;
  readonly #stop = new AbortController();
  #state: AgentState | undefined;
  #worker: Worker | undefined;
  #networks: Networks | undefined;
  readonly #room: RoomForImages;
  readonly #journal: WriteJournal;
  #proxy: Proxy | undefined;
  #sessions: Sessions | undefined;
  #withdrawal: Withdrawal | undefined;
  #measured: Measured | undefined;
  #hostname: string;
  #talking = Promise.resolve();
  #describe: () => void = () => undefined;

  constructor(options: AgentOptions) {
    this.#options = options;
    this.#folder = options.taskFiles ?? new TaskFolder({ path: options.tasksDir });
    const { nodeId, engine, allowed, logHost, clock, log } = options;
    this.#hostname = nodeId;
    this.#kept = logHost && new KeptLogs({ ...logHost, nodeId, hostname: () => this.#hostname, engine, clock, log });
    this.#room = new RoomForImages({ ...options, isNeeded: (digest) => this.#worker?.needsImage(digest) ?? true });
    const findRedactor = (id: string): TextRedactor => this.#worker?.findRedactor(id) ?? keepText;
    const host = { nodeId, engine, puller: this.#room, allowed, taskFiles: this.#folder, findRedactor };
    const calls = { ...this.#kept?.calls, ...this.#room.calls, ...proxyCalls(() => this.#proxy) };
    const onVolumeRemoved = (): Promise<void> => this.#journal.prune();
    this.#tunnels = options.tunnels?.((id) => this.#isTask(id), host, calls, onVolumeRemoved);
    this.#journal = new WriteJournal({
      hasVolume: (name) => this.#hasVolume(name),
      onChange: () => this.#describe(),
      clock,
      log,
    });
  }

  /**
   * Resolves when the agent's state has been loaded from disk. The agent connects to the engine and the managers in the
   * background.
   */
  async start(): Promise<void> {
    const { nodeId, engine, clock, random, log, stateDir, transport, managers, bootId } = this.#options;
    const { allowed, apiAt = '', pageAt = '', listeners = [], commands, databases, meter, owner } = this.#options;
    const { state, tasks } = await AgentState.open({ stateDir, nodeId, clock, log, databases });
    const live = new Set(tasks.flatMap((task) => (isTerminal(task.status.state) ? [] : [task.id])));
    await this.#tidy('cannot remove the files of tasks that have ended', async () => {
      await this.#folder.sweep(live);
      await this.#tunnels?.projectMounts?.sweep(live);
    });
    let facts: EngineInfo | undefined;
    const info = () => must(facts, 'facts of the engine, which has to be up before a task is prepared');
    const store = new DependencyStore();
    const dataPath = new DataPathFinder({ look: this.#options.dataPath, clock, log });
    const hasAddress = await dataPath.look();
    const engineNames = new EngineNames({ engine, clock, log });
    const networks = new Networks({
      nodeId,
      engine,
      commands,
      stateDir,
      databases,
      selfAddr: () => dataPath.known.local,
      ownPort: this.#options.ownPort,
      listeners,
      nameServer:
        this.#options.nameServer ??
        new NameServer({
          clock,
          random,
          log,
          servers: {
            specified: (taskId) => worker.nameservers(taskId),
            ofContainer: async (taskId) => {
              const id = await worker.containerId(taskId, this.#stop.signal);
              return id === undefined ? [] : ((await engine.inspectContainer(id)).nameservers ?? []);
            },
          },
          besides: (source, name) => engineNames.addressesOf(source, name),
        }),
      onEncryption: () => this.#describe(),
      onAttached: (containers) => talk.attached(containers),
      onLeft: (containerId) => worker.containerLeft(containerId),
      onFaults: () => this.#describe(),
      onHostSubnets: () => this.#describe(),
      onAbility: () => {
        this.#describe();
        shortcomings?.lookAgain();
      },
      sendProbe: this.#options.sendProbe,
      sendSyn: this.#options.sendSyn,
      onPaths: () => this.#describe(),
      onAvoided: () => talk.avoid(),
      onRepaired: () => shortcomings?.lookAgain(),
      clock,
      random,
      log,
    });
    // If the administrator has moved the engine's socket, something else may be at the usual path.
    const dockerApi = isDockersSocket(engine.addr.replace('unix://', '')) ? this.#options.dockerApi : undefined;
    const volumes = { volumes: this.#tunnels?.volumeWork, driverOptions: () => this.#tunnels?.driverOptions };
    const files = {
      folder: this.#folder,
      projectMounts: this.#tunnels?.projectMounts,
      chownClone: this.#tunnels?.chownClone,
    };
    const checkDirectories = async (task: Task): Promise<void> => {
      checkNoNewerWrites(task, this.#journal.records);
      await checkNoForeignServer(task, engine, (id) => this.#isTask(id));
    };
    const preparer = new Preparer({
      nodeId,
      allowed,
      info,
      store,
      networks,
      dockerApi,
      checkDirectories,
      ...volumes,
      ...files,
    });
    const reporter = new Reporter({ clock });
    const runtime = new RuntimeMonitor({ engine, clock, log, onChange: () => this.#describe() });
    const worker: Worker = new Worker(
      {
        engine,
        runtime,
        puller: this.#room,
        store,
        preparer,
        probes: this.#options.probes,
        clock,
        random,
        log,
        state,
        logs: this.#kept,
        journal: this.#journal,
        keptVolumes: this.#tunnels?.keptVolumes,
        countCores: () => info().cpus,
        onStatus: (taskId, status, delay) => reporter.report(taskId, status, delay),
        onWaiting: (taskId) => reporter.expedite(taskId),
        onForgotten: (taskId) => reporter.forget(taskId),
      },
      tasks,
    );
    const logs = new Logs({ engine, nodeId, log, containerId: (taskId, signal) => worker.containerId(taskId, signal) });
    const sessions = new Sessions({
      transport: {
        open: (addr) => transport.open(addr),
        knock: async (addr, over) => {
          const answers = await transport.knock(addr, over);
          if (!answers) await flushNeighbour(commands, addr);
          return answers;
        },
      },
      managers,
      clock,
      backoff: new Backoff({ ...ROUNDS, random }),
      random,
      log,
      reporter,
      handlers: {
        onAssignments: (assignments, reply) => {
          talk.assigned(assignments, reply);
          void this.#tunnels?.projectMounts?.wanted.assign(assignments);
          worker.assign(assignments);
        },
        onNetworkCheck: (check, sequence, reply) => talk.check(check, sequence, reply),
        onBegun: (welcome) => {
          talk.begun();
          withdrawal.begun(welcome);
          samples.begun(welcome);
          shortcomings?.connected();
        },
        onWithdrawn: () => withdrawal.confirmed(),
        onCopied: (reason) => {
          worker.standDown();
          owner?.onCopied(reason);
        },
        onManagers: ({ addrs, role, notice, roots, roots_within, may_read }, addr) =>
          owner?.onUpdate({
            addr,
            mayRead: may_read,
            managers: addrs,
            role,
            notice,
            roots: roots.toString('utf8'),
            rootsWithin: roots_within,
          }),
        onLogRules: (rules) => this.#kept?.obey(rules),
        onLogRequest: (request, link) => void logs.publish(request, link.publishLogs()),
        onTunnelRequest: (request) => this.#tunnels?.open(request),
        onLogCancel: (subscriptionId) => logs.cancel(subscriptionId),
        onEnded: () => {
          logs.cancelAll();
          withdrawal.ended();
          samples.ended();
          owner?.onSessionEnded();
        },
      },
    });
    const send: SessionSender = (message) => void sessions.send(message);
    const proxy = this.#options.proxy?.({
      onStatus: () => this.#describe(),
      onOpenRequests: (taskIds) => talk.openRequests(taskIds),
      onRequests: (service, lines) => this.#kept?.addRequests(service, lines),
    });
    const talk: NetworkTalk = new NetworkTalk({ networks, proxy, clock, send });
    const withdrawal = new Withdrawal({ worker, reporter, send, clock, log });
    const samples = new SampleOutbox(sessions, clock);
    const { signal } = this.#stop;
    let isUp = false;
    const look = this.#options.shortcomings;
    const shortcomings = look && new Shortcomings({ look, onChange: () => this.#describe(), clock, log });
    await this.#tidy('this host cannot have overlay networks', () => networks.open());
    this.#describe = () => {
      if (!isUp) return;
      const { tlsInfo, notice = '', faults = [] } = owner?.describe() ?? {};
      const dataPathAddr = dataPath.known.announced;
      const { wireguardKey, problems, encryption } = networks;
      const own = { allowed, dataPathAddr, wireguardKey, problems, tlsInfo, apiAt, pageAt, listeners, notice };
      sessions.describe(
        describeNode(info(), {
          ...own,
          encryption,
          bootId,
          hostSubnets: networks.hostSubnets.known,
          shortcomings: shortcomings?.known ?? [],
          faults: [...runtime.faults, ...networks.faults, ...(shortcomings?.faults ?? []), ...faults],
          proxy: proxy?.status,
          paths: networks.paths.status,
          dataPathMtu: networks.paths.mtu,
          writeRecords: this.#journal.records,
        }),
      );
    };
    const onInfo = (told: EngineInfo): void => {
      facts = told;
      this.#hostname = told.hostname;
      void this.#room.watch(told.imagesDir, signal);
      isUp = true;
      this.#describe();
    };
    void watchEngine(
      {
        engine,
        nodeId,
        clock,
        backoff: new Backoff({ ...RECONNECT, random }),
        log,
        runtime,
        beforeUp: (told) => this.#prepare(told),
        onUp: (told, containers) => {
          // The engine may have fixed a problem of this host, or the problem may have been that the engine was down.
          if (facts || shortcomings?.known.length) shortcomings?.lookAgain();
          isUp = true;
          onInfo(told);
          worker.engineUp(containers);
          this.#kept?.engineUp();
        },
        onInfo,
        onEvent: (event) => worker.engineEvent(event),
        onStopping: ({ withHost }) => (withHost ? this.#beforeShutdown() : this.#beforeEngineStop()),
        onDown: () => {
          isUp = false;
          if (!signal.aborted) sessions.describe(undefined); // if aborted, the agent is just stopping
        },
      },
      signal,
    );
    void shortcomings?.watch(signal);
    const onAddress = (): void => {
      this.#describe();
      void networks.check();
    };
    const followAddress = async (): Promise<void> => {
      if (!hasAddress && (await dataPath.untilFound(signal))) onAddress();
      await dataPath.follow(signal, onAddress);
    };
    void followAddress();
    if (meter) {
      const onMeasured = (measured: Measured, at: Millis): void => {
        this.#measured = measured;
        samples.add(measured, at);
      };
      const folders = () => ({ engine: facts?.rootDir, state: stateDir });
      const running = () => worker.running();
      const sources = { meter, engine, proxy, anonymousVolumes: this.#tunnels?.anonymousVolumes };
      void new Sampler({ ...sources, tasks: running, folders, onMeasured, clock, log }).run(signal);
    }
    this.#talking = sessions.run(signal);
    this.#state = state;
    this.#worker = worker;
    this.#networks = networks;
    this.#proxy = proxy;
    this.#sessions = sessions;
    this.#withdrawal = withdrawal;
  }

  /** Why this node has no session with a manager. "" if it has a session, or has not tried all managers yet. */
  get absence(): string {
    return this.#sessions?.absence(this.#options.ownPort() !== undefined) ?? '';
  }
  /** Whether this node has no session because it cannot reach the managers. */
  get isCutOff(): boolean {
    return this.#sessions?.isCutOff ?? false;
  }

  /** The resource usage of this node and its tasks. Undefined before the first measurement. */
  get measured(): Measured | undefined {
    return this.#measured;
  }

  /**
   * Sends a new description of this node, after a change of its certificate, its trusted roots or its notice to users.
   */
  describe(): void {
    this.#describe();
  }

  /** Whether a service receives the connections to this port of the host. */
  isPublished(at: Parameters<Networks['isPublished']>[0]): boolean {
    return this.#networks?.isPublished(at) ?? false;
  }

  /**
   * Ends the session, the tunnels and the connection to the engine. Tasks keep running, and the next agent with this
   * state directory adopts them.
   */
  async stop(reason?: StopReason): Promise<void> {
    await this.#stopWork(reason);
    this.#tunnels?.close();
  }

  async #stopWork(reason?: StopReason): Promise<void> {
    if (reason === 'shutdown') await this.#beforeShutdown();
    else await this.#withdrawal?.settled(); // the engine may be stopping at the same time
    if (reason === 'restart') await this.#sessions?.announceRestart();
    this.#stop.abort();
    void this.#worker?.halt(); // do not wait for slow calls to the engine: the next agent finds their results
    await this.#talking;
    await this.#proxy?.stop();
    await this.#kept?.close();
    await this.#journal.close();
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
    await this.#stopWork();
    await this.#worker?.halt(); // otherwise a container that is being created would be missed
    await this.#tidy('cannot remove the proxy', async () => this.#proxy?.remove());
    await removeAllContainers(engine, nodeId, log);
    const { err, left } = (await this.#networks?.removeAll()) ?? { err: '', left: '' };
    if (err !== '') log.error({ err }, 'cannot remove all networks');
    await this.#tidy('cannot remove the folder of files of tasks', () => this.#folder.remove());
    return left;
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
      () => false, // an unneeded withdrawal ends when the engine is back
    );
    await (keepsContainers ? this.#sessions?.announceEngineRestart() : this.#withdrawal?.run());
  }

  /** Runs each time the engine becomes reachable. Tasks wait until this method has succeeded. */
  async #prepare({ rootDir }: EngineInfo): Promise<void> {
    try {
      await this.#tunnels?.volumeWork.removeLeft();
    } catch (error) {
      if (hasCode(error, 'ENGINE_UNREACHABLE')) throw error;
      this.#options.log.error({ err: messageOf(error) }, 'cannot make the engine ready for tasks');
    }
    await this.#journal.open(this.#options.journalStorage?.(rootDir));
  }

  #isTask(containerId: string): boolean {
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
  async #tidy(failure: string, remove: () => Promise<void>): Promise<void> {
    try {
      await remove();
    } catch (error) {
      this.#options.log.error({ err: messageOf(error) }, failure);
    }
  }
}
