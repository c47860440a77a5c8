/** This node's overlay networks, its name server and its reverse proxy. */
import { DataPathFinder } from '../data-path.js';
import { forwardsInternalQueries } from '../dependencies/task-resolver.js';
import type { LocalNodeInfo } from '../description.js';
import type { Proxy } from '../ingress/proxy.js';
import type { LogKeeper } from '../kept-logs/kept-logs.js';
import { NetworkSessionHandler } from '../network-session.js';
import { NameServer } from '../network/dns/server.js';
import { EngineNameResolver } from '../network/engine-names.js';
import { NodeNetworkController } from '../network/network-controller.js';
import type { AgentOptions } from '../options.js';
import type { SessionSender } from '../session-receiver.js';
import { runBestEffort } from './best-effort.js';
import type { EngineSubsystem } from './engine.js';
import type { TaskLookup } from './task-lookup.js';

interface NetworkDependencies {
  engine: Pick<EngineSubsystem, 'lastInfo'>;
  tasks: Pick<TaskLookup, 'getNameservers' | 'waitForContainerId' | 'handleNetworkDisconnect' | 'publishesPort'>;
  logKeeper: Pick<LogKeeper, 'addRequests'> | undefined;
  send: SessionSender;
  /** Called when the result of `describe`, or the controller's faults, have changed. */
  onChange: () => void;
  /** Called when the host may have gained or lost something that networks require. */
  onHostChange: () => void;
  /** Aborted when the agent stops. */
  signal: AbortSignal;
}

type NetworkDescription = Pick<
  LocalNodeInfo,
  'dataPathAddr' | 'wireguardKey' | 'problems' | 'encryption' | 'hostSubnets' | 'proxy' | 'paths' | 'dataPathMtu'
>;

export class NetworkSubsystem {
  readonly controller: NodeNetworkController;
  readonly proxy: Proxy | undefined;
  readonly sessionHandler: NetworkSessionHandler;
  readonly #options: AgentOptions;
  readonly #deps: NetworkDependencies;
  readonly #dataPath: DataPathFinder;
  #hasAddress = false;

  constructor(options: AgentOptions, deps: NetworkDependencies) {
    const { clock, log } = options;
    const { logKeeper, send, onChange } = deps;
    this.#options = options;
    this.#deps = deps;
    this.#dataPath = new DataPathFinder({ resolve: options.dataPath, clock, log });
    this.controller = this.#createController();
    this.proxy = options.proxy?.({
      onStatus: onChange,
      onOpenRequests: (requests) => this.sessionHandler.reportOpenRequests(requests),
      onRequests: (service, lines) => logKeeper?.addRequests(service, lines),
    });
    this.sessionHandler = new NetworkSessionHandler({ networks: this.controller, proxy: this.proxy, clock, send });
  }

  /** Call this before `open`. */
  async findAddress(): Promise<void> {
    this.#hasAddress = await this.#dataPath.refresh();
  }

  open(): Promise<void> {
    return runBestEffort(this.#options.log, 'this host cannot have overlay networks', () => this.controller.open());
  }

  /** Follows the address of the data path until the agent stops. */
  async watchAddress(): Promise<void> {
    const { signal, onChange } = this.#deps;
    const handleChange = (): void => {
      onChange();
      void this.controller.check();
    };
    if (!this.#hasAddress && (await this.#dataPath.waitUntilFound(signal))) handleChange();
    await this.#dataPath.watchInterface(signal, handleChange);
  }

  describe(): NetworkDescription {
    const { wireguardKey, problems, encryption, hostSubnets, paths } = this.controller;
    return {
      dataPathAddr: this.#dataPath.current.announced,
      wireguardKey,
      problems,
      encryption,
      hostSubnets: hostSubnets.subnets,
      proxy: this.proxy?.status,
      paths: paths.status,
      dataPathMtu: paths.mtu,
    };
  }

  /** The networks stay in the kernel, so that containers keep serving. */
  close(): Promise<void> {
    return this.controller.close();
  }

  /** Call this after `close`. Returns a description of what could not be removed, or "". */
  async remove(): Promise<string> {
    const { err, left } = await this.controller.removeAll();
    if (err !== '') this.#options.log.error({ err }, 'cannot remove all networks');
    return left;
  }

  #createController(): NodeNetworkController {
    const { nodeId, engine, commands, stateDir, databases, ownPort, listeners = [] } = this.#options;
    const { nameServer, sendProbe, sendSyn, clock, random, log } = this.#options;
    const { tasks, onChange, onHostChange } = this.#deps;
    return new NodeNetworkController({
      ...{ nodeId, engine, commands, stateDir, databases, ownPort, listeners, sendProbe, sendSyn, clock, random, log },
      selfAddr: () => this.#dataPath.current.local,
      nameServer: nameServer ?? this.#createNameServer(),
      onEncryption: onChange,
      onFaults: onChange,
      onHostSubnets: onChange,
      onPaths: onChange,
      onCapabilitiesChange: () => {
        onChange();
        onHostChange();
      },
      onRepaired: onHostChange,
      ownsListener: (listener) => tasks.publishesPort(listener.port) || this.proxy?.ownsListener(listener) === true,
      onAttached: (containers) => this.sessionHandler.reportAttached(containers),
      onAvoidedTasksChange: () => this.sessionHandler.updateAvoidedTasks(),
      onLeft: (containerId) => tasks.handleNetworkDisconnect(containerId),
    });
  }

  #createNameServer(): NameServer {
    const { engine, clock, random, log } = this.#options;
    const { tasks, signal } = this.#deps;
    const engineNames = new EngineNameResolver({ engine, clock, log });
    return new NameServer({
      clock,
      random,
      log,
      servers: {
        specified: (taskId) => tasks.getNameservers(taskId),
        ofContainer: async (taskId) => {
          const id = await tasks.waitForContainerId(taskId, signal);
          return id === undefined ? [] : ((await engine.inspectContainer(id)).nameservers ?? []);
        },
      },
      lookUpEngineName: async (source, name, isStandalone) =>
        !isStandalone && forwardsInternalQueries(this.#deps.engine.lastInfo?.version ?? '')
          ? []
          : engineNames.findAddresses(source, name),
    });
  }
}
