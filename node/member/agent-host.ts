/**
 * Runs this node's agent, and passes the managers' updates on to the node's other parts. It keeps the managers' latest
 * notice (a message for this node's administrator). It also saves the managers' addresses, and whether this node may
 * read the cluster's state (`mayRead`), in node.json.
 */
import { dirname, join } from 'node:path';
import { Agent, type StopReason } from '../../agent/agent.js';
import { createJournalFile } from '../../agent/directories/journal-file.js';
import { DiskContentsMeter, createMeterClient } from '../../agent/disk/contents-meter.js';
import { ProxyOnDemand } from '../../agent/ingress/on-demand.js';
import type { CreateProxy } from '../../agent/ingress/proxy.js';
import type { AgentOwner, NodeUpdate } from '../../agent/owner.js';
import { sendProbe } from '../../agent/network/paths/probe.js';
import { sendSyn } from '../../agent/network/resets/syn.js';
import { createHostProbes } from '../../agent/ready/probes.js';
import { createNodeTunnelsFactory, type CreateTunnels } from '../../agent/tunnels.js';
import { createGrpcTransport } from '../../agent/transport-grpc.js';
import type { UsageMeter } from '../../agent/usage/meter.js';
import { readBootId } from '../../host/boot-id.js';
import { readDiskSpace } from '../../lib/disk.js';
import { generateId } from '../../lib/id.js';
import { toOwnListeners } from '../../model/node/listeners.js';
import { formatAddr, parseAddr } from '../../proto/rpc/address.js';
import { downloadFileset } from '../../proto/rpc/fileset-download.js';
import type { LiveIdentity } from '../../proto/rpc/identity.js';
import { computeTlsInfo } from '../../proto/rpc/roots.js';
import { createTlsDialer } from '../../proto/rpc/transport.js';
import { resolveDataPath } from '../address/data-path.js';
import { toLocalDialAddress } from '../address/interfaces.js';
import type { DiskSpaceMonitor } from '../disk-space.js';
import type { RootReconciler } from '../identity/root-reconciler.js';
import { createLogHost } from '../log-host.js';
import type { RoleReconciler } from '../membership/role-reconciler.js';
import type { LifecyclePart } from '../parts.js';
import type { RemoteReader } from '../remote-reads.js';
import { getLogsFolder, getProjectFilesFolder } from '../state/directory.js';
import type { NodeFile } from '../state/node-file.js';
import type { CloneGuard } from './clone-guard.js';
import type { MemberDependencies } from './dependencies.js';
import type { ManagerHost } from './manager-host.js';
import type { SuccessorSearch } from './successor-search.js';

interface AgentHostOptions extends MemberDependencies {
  identity: LiveIdentity;
  /** This node's stored settings (node.json). */
  file: NodeFile;
  /** Runs the manager on this node, if it is one, and knows the addresses of all managers. */
  manager: ManagerHost;
  /**
   * Is told if the managers find that this machine is a clone (`isCopy`): it has a copy of the state directory of a
   * node that still runs.
   */
  cloneGuard: CloneGuard;
  diskMonitor: DiskSpaceMonitor;
  /** Promotes or demotes this node. */
  roles: RoleReconciler;
  /** Follows a rotation of the cluster's root CA. */
  roots: RootReconciler;
  /** Reads the cluster's state through another node's manager. */
  remote: RemoteReader;
  successorSearch: SuccessorSearch;
}

export class AgentHost implements LifecyclePart, AgentOwner {
  readonly agent: Agent;
  readonly #options: AgentHostOptions;
  hasSession = false;
  #notice = '';
  #onAccepted!: () => void;
  /** Resolves when a manager has accepted this node for the first time. */
  readonly accepted = new Promise<void>((resolve) => (this.#onAccepted = resolve));

  constructor(options: AgentHostOptions) {
    this.#options = options;
    const { identity, file, manager, cloneGuard, interfaces, random } = options;
    /** Tells this run of the agent from every other run with the same node id. */
    const incarnationId = generateId(random);
    this.agent = new Agent({
      nodeId: identity.current.nodeId,
      transport: createGrpcTransport(identity, () => ({ name: incarnationId, isCopy: cloneGuard.isCopy })),
      tunnels: createTunnelsFactory(options),
      proxy: createProxyFactory(options),
      owner: this,
      managers: () => manager.addresses,
      ownPort: () => (manager.current ? parseAddr(file.state.listenAddr).port : undefined),
      /** The address on which this node sends and receives overlay traffic. */
      dataPath: () => resolveDataPath(file.state, interfaces()),
      engine: options.engine,
      probes: createHostProbes(options.engine, options.clock),
      stateDir: options.stateDir,
      journalStorage: (engineFolder) => createJournalFile(engineFolder, options.stateDir),
      tasksDir: options.tasksDir,
      dockerApi: options.dockerSocket,
      apiAt: options.apiAt && formatAddr(options.apiAt),
      /** The address of the web UI. */
      pageAt: options.pageAt && formatAddr(options.pageAt),
      listeners: [
        ...toOwnListeners({ '--listen-addr': parseAddr(file.state.listenAddr) }),
        ...(options.listeners ?? []),
      ],
      bootId: readBootId(),
      allowed: options.allowed,
      commands: options.commands,
      sendProbe,
      sendSyn,
      /** Returns the requirements for being a node that this host fails to meet. */
      findShortcomings: options.findShortcomings,
      disk: readDiskSpace,
      meter: createMeter(options),
      logHost: createLogHost(options.stateDir, options),
      clock: options.clock,
      random,
      log: options.log,
    });
  }

  start(): Promise<void> {
    return this.agent.start();
  }
  stop(reason?: StopReason): Promise<void> {
    return this.agent.stop(reason);
  }

  /** What the administrator should know: why no manager is connected, else what the managers report. "" if nothing. */
  get notice(): string {
    const { disconnectReason, isCutOff } = this.agent;
    if (disconnectReason === '') return this.#notice;
    const hint = isCutOff
      ? '. Check that the managers run. If their addresses have changed, run "swarm join-token worker" on one of them, and run the printed command here'
      : '';
    return `this node is not connected to a manager: ${disconnectReason}${hint}${this.lossAdvice && `. ${this.lossAdvice}`}`;
  }
  /** A sentence while this worker cannot reach its swarm's only manager, and otherwise "". */
  get lossAdvice(): string {
    const { role, managers } = this.#options.file.state;
    if (role !== 'worker' || managers.length !== 1 || !this.agent.isCutOff) return '';
    const step = this.#options.successorSearch.hasCopy
      ? '"swarm manager restore" here'
      : '"swarm manager restore FILE" here, with a file of "swarm manager backup"';
    return `If the only manager, ${managers[0]}, is lost for good, run ${step}`;
  }

  /**
   * Returns this node's part of the description that the agent sends to the managers. `faults` are the daemon's lasting
   * problems, such as a port that it cannot open.
   */
  describe(): ReturnType<AgentOwner['describe']> {
    const { identity, file, diskMonitor, faults } = this.#options;
    const notice = file.state.role === 'manager' ? diskMonitor.notice : '';
    return { tlsInfo: computeTlsInfo(identity.current), notice, faults: faults?.confirmed };
  }

  /**
   * Applies an update from the managers. `roots` are the root CA certificates to trust, and `rootsWithin` is the time
   * within which the node should get a new certificate after a rotation.
   */
  onUpdate(update: NodeUpdate): void {
    const { file, roles, roots, remote, log } = this.#options;
    const { notice, managers, mayRead } = update;
    if (notice !== '' && notice !== this.#notice) log.warn({}, `this node is ${notice}`);
    this.#notice = notice;
    this.hasSession = true;
    if (managers.length > 0) this.#handleAccepted(managers);
    roles.setDesiredRole(update.role);
    remote.setSession(update);
    if (mayRead !== (file.state.mayRead ?? false)) file.updateInBackground({ mayRead });
    roots.handleAnnouncedRoots(update.roots, update.rootsWithin);
  }
  onSessionEnded(): void {
    if (this.hasSession) this.#options.successorSearch.handleSessionEnd();
    this.hasSession = false;
    this.#options.remote.setSession(undefined);
  }
  onCopied(reason: Error): void {
    this.#options.cloneGuard.markAsClone(reason);
  }

  /** A machine that the managers accept is not a clone of another node, or is no longer one. */
  #handleAccepted(managers: readonly string[]): void {
    const { file, cloneGuard, roles } = this.#options;
    this.#onAccepted();
    const wasClone = cloneGuard.isCopy;
    if (managers.join() === file.state.managers.join() && !wasClone) return;
    file.updateInBackground({ managers: [...managers], ...(wasClone && { isCopy: false }) });
    if (wasClone) roles.handleChange();
  }
}

/**
 * Returns what measures this node's resource usage. If the engine's address is known, it also measures what fills the
 * disks, including the node's log archive (`keptLogs`). The `guard` of the engine's service unit refuses requests while
 * the engine is stopped.
 */
function createMeter({
  meter,
  engineAddr,
  engine: { unit },
  stateDir,
  clock,
  log,
}: AgentHostOptions): UsageMeter | undefined {
  if (!meter || engineAddr === undefined) return meter;
  const engine = createMeterClient(engineAddr, unit?.guard);
  return new DiskContentsMeter({ meter, engine, keptLogs: getLogsFolder(stateDir), clock, log });
}

/** Returns how the agent creates its HTTP reverse proxy, or undefined if this node serves no routes. */
function createProxyFactory({
  proxyDir,
  identity,
  engine,
  commands,
  clock,
  random,
  log,
}: AgentHostOptions): CreateProxy | undefined {
  if (proxyDir === undefined) return undefined;
  const { nodeId } = identity.current;
  return (events) => new ProxyOnDemand({ nodeId, proxyDir, engine, commands, clock, random, log }, events);
}

/**
 * Returns how the agent opens tunnels: connections from this node to a manager, through which the manager reaches the
 * node's containers, images and volumes. `projectFiles` configures the download of "filesets": the local files and
 * folders that a deploy has uploaded for tasks to mount.
 */
function createTunnelsFactory(options: AgentHostOptions): CreateTunnels | undefined {
  const { engineAddr, engine, identity, file, manager, stateDir, clock, random, log } = options;
  if (engineAddr === undefined) return undefined;
  const toDialAddress = (addr: string): string =>
    addr === file.state.advertiseAddr ? toLocalDialAddress(file.state.listenAddr) : addr;
  return createNodeTunnelsFactory({
    identity,
    engine: engineAddr,
    guard: engine.unit?.guard,
    reachedAt: toDialAddress,
    stateDir,
    socketsFolder: join(dirname(options.tasksDir), 'run-restic'),
    projectFiles: {
      folder: getProjectFilesFolder(stateDir),
      faults: options.faults,
      fetch: (download) => downloadFileset(createTlsDialer(identity, clock), { ...download, from: manager.addresses }),
    },
    clock,
    random,
    log,
  });
}
