/**
 * Runs this node's agent, and passes the managers' updates on to the node's other parts: the role and root CA
 * reconcilers, remote reads and the clone guard.
 *
 * Owns: the agent, and the managers' notice for this node's administrator.
 * Writes: the managers' addresses and the permission to read, in node.json.
 */
import { Agent, type StopReason } from '../../agent/agent.js';
import { createJournalFile } from '../../agent/directories/journal-file.js';
import { ContentsMeter, meterClient } from '../../agent/disk/contents-meter.js';
import { ProxyOnDemand } from '../../agent/ingress/on-demand.js';
import type { CreateProxy } from '../../agent/ingress/proxy.js';
import type { AgentOwner, NodeUpdate } from '../../agent/owner.js';
import { sendProbe } from '../../agent/network/paths/probe.js';
import { sendSyn } from '../../agent/network/resets/syn.js';
import { hostProbes } from '../../agent/ready/probes.js';
import { nodeTunnels, type CreateTunnels } from '../../agent/tunnels.js';
import { grpcTransport } from '../../agent/transport-grpc.js';
import type { Meter } from '../../agent/usage/meter.js';
import { bootId } from '../../host/boot-id.js';
import { diskSpace } from '../../lib/disk.js';
import { newId } from '../../lib/id.js';
import { listenersAt } from '../../model/node/listeners.js';
import { formatAddr, parseAddr } from '../../proto/rpc/address.js';
import { downloadFileset } from '../../proto/rpc/fileset-download.js';
import type { LiveIdentity } from '../../proto/rpc/identity.js';
import { tlsInfoOf } from '../../proto/rpc/roots.js';
import { tlsDialer } from '../../proto/rpc/transport.js';
import { dataPath } from '../address/data-path.js';
import { ownAddress } from '../address/interfaces.js';
import type { DiskRoom } from '../disk-room.js';
import type { RootReconciler } from '../identity/root-reconciler.js';
import { logHost } from '../log-host.js';
import type { RoleReconciler } from '../membership/role-reconciler.js';
import type { Part } from '../parts.js';
import type { RemoteReads } from '../remote-reads.js';
import { logsFolder, projectFilesFolder } from '../state/directory.js';
import type { NodeFile } from '../state/node-file.js';
import type { CopyGuard } from './copy-guard.js';
import type { MemberDependencies } from './dependencies.js';
import type { ManagerHost } from './manager-host.js';

interface Options extends MemberDependencies {
  identity: LiveIdentity;
  file: NodeFile;
  manager: ManagerHost;
  copy: CopyGuard;
  room: DiskRoom;
  roles: RoleReconciler;
  roots: RootReconciler;
  remote: RemoteReads;
}

export class AgentHost implements Part, AgentOwner {
  readonly agent: Agent;
  readonly #options: Options;
  hasSession = false;
  #notice = '';
  #onAccepted!: () => void;
  /** Resolves when a manager has accepted this node for the first time. */
  readonly accepted = new Promise<void>((resolve) => (this.#onAccepted = resolve));

  constructor(options: Options) {
    this.#options = options;
    const { identity, file, manager, copy, interfaces, random } = options;
    const start = newId(random);
    this.agent = new Agent({
      nodeId: identity.current.nodeId,
      transport: grpcTransport(identity, () => ({ name: start, isCopy: copy.isCopy })),
      tunnels: tunnelsOf(options),
      proxy: proxyOf(options),
      owner: this,
      managers: () => manager.addresses,
      ownPort: () => (manager.current ? parseAddr(file.state.listenAddr).port : undefined),
      dataPath: () => dataPath(file.state, interfaces()),
      engine: options.engine,
      probes: hostProbes(options.engine, options.clock),
      stateDir: options.stateDir,
      journalStorage: (engineFolder) => createJournalFile(engineFolder, options.stateDir),
      tasksDir: options.tasksDir,
      dockerApi: options.dockerSocket,
      apiAt: options.apiAt && formatAddr(options.apiAt),
      pageAt: options.pageAt && formatAddr(options.pageAt),
      listeners: [...listenersAt({ '--listen-addr': parseAddr(file.state.listenAddr) }), ...(options.listeners ?? [])],
      bootId: bootId(),
      allowed: options.allowed,
      commands: options.commands,
      sendProbe,
      sendSyn,
      shortcomings: options.shortcomings,
      disk: diskSpace,
      meter: meterOf(options),
      logHost: logHost(options.stateDir, options),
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
    const { absence, isCutOff } = this.agent;
    if (absence === '') return this.#notice;
    const hint = isCutOff
      ? '. Check that the managers run. If their addresses have changed, run "swarm join-token worker" on one of them, and run the printed command here'
      : '';
    return `this node is not connected to a manager: ${absence}${hint}`;
  }

  describe(): ReturnType<AgentOwner['describe']> {
    const { identity, file, room, faults } = this.#options;
    const notice = file.state.role === 'manager' ? room.notice : '';
    return { tlsInfo: tlsInfoOf(identity.current), notice, faults: faults?.lasting };
  }

  onUpdate(update: NodeUpdate): void {
    const { file, roles, roots, remote, log } = this.#options;
    const { notice, managers, mayRead } = update;
    if (notice !== '' && notice !== this.#notice) log.warn({}, `this node is ${notice}`);
    this.#notice = notice;
    this.hasSession = true;
    if (managers.length > 0) this.#acceptedBy(managers);
    roles.told(update.role);
    remote.follow(update);
    if (mayRead !== (file.state.mayRead ?? false)) file.remember({ mayRead });
    roots.told(update.roots, update.rootsWithin);
  }
  onSessionEnded(): void {
    this.hasSession = false;
    this.#options.remote.follow(undefined);
  }
  onCopied(reason: Error): void {
    this.#options.copy.standDown(reason);
  }

  /** A machine that the managers accept is not a clone of another node, or is no longer one. */
  #acceptedBy(managers: readonly string[]): void {
    const { file, copy, roles } = this.#options;
    this.#onAccepted();
    const wasCopy = copy.isCopy;
    if (managers.join() === file.state.managers.join() && !wasCopy) return;
    file.remember({ managers: [...managers], ...(wasCopy && { isCopy: false }) });
    if (wasCopy) roles.changed();
  }
}

function meterOf({ meter, engineAddr, engine: { unit }, stateDir, clock, log }: Options): Meter | undefined {
  if (!meter || engineAddr === undefined) return meter;
  const engine = meterClient(engineAddr, unit?.guard);
  return new ContentsMeter({ meter, engine, keptLogs: logsFolder(stateDir), clock, log });
}

function proxyOf({ proxyDir, identity, engine, commands, clock, random, log }: Options): CreateProxy | undefined {
  if (proxyDir === undefined) return undefined;
  const { nodeId } = identity.current;
  return (events) => new ProxyOnDemand({ nodeId, proxyDir, engine, commands, clock, random, log }, events);
}

function tunnelsOf(options: Options): CreateTunnels | undefined {
  const { engineAddr, engine, identity, file, manager, stateDir, clock, random, log } = options;
  if (engineAddr === undefined) return undefined;
  const reachedAt = (addr: string): string =>
    addr === file.state.advertiseAddr ? ownAddress(file.state.listenAddr) : addr;
  return nodeTunnels({
    identity,
    engine: engineAddr,
    guard: engine.unit?.guard,
    reachedAt,
    projectFiles: {
      folder: projectFilesFolder(stateDir),
      faults: options.faults,
      fetch: (download) => downloadFileset(tlsDialer(identity, clock), { ...download, from: manager.addresses }),
    },
    clock,
    random,
    log,
  });
}
