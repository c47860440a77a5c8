/**
 * A manager: the replicated store, the API that it serves, and the loops that run while it is the leader.
 *
 * - Owns: the raft member and its storage, and the server on the cluster port.
 * - Watches: its leadership, and whether it is still a member.
 * - Writes: only through the loops and the API.
 * - Never: runs a loop while it is not the leader; needs other managers to start, except when it joins the raft group.
 */
import type { Cancel, Millis } from '../lib/clock.js';
import { getErrorMessage } from '../lib/errors.js';
import type { BufferList } from '../lib/pieces.js';
import type { SignInService } from '../model/access/sign-ins.js';
import type { ClusterApi } from '../model/cluster-api.js';
import type { ControlHandlers } from '../proto/gen/swarm/v1/Control.js';
import type { NodeCaHandlers } from '../proto/gen/swarm/v1/NodeCa.js';
import {
  Control,
  Filesets as FilesetService,
  Membership,
  NodeCa,
  Outages,
  Raft,
  TimelineCopies,
  UsageCopies,
} from '../proto/load.js';
import { getTrustedRootsPem } from './access/ca/cluster.js';
import { createNodeCaHandlers, renewOwnCertificate } from './access/ca/node-ca.js';
import { WebUiCertificateIssuer } from './access/roles/web-ui-certificates.js';
import { ClusterSignInStore } from './access/roles/stored-sign-ins.js';
import { serveAgents, type AgentServices } from './agent-services.js';
import { AutolockReconciler } from './cluster/members/autolock.js';
import { createMembershipHandlers } from './cluster/members/join-service.js';
import { logLeaderOutages } from './cluster/members/leaderless.js';
import { readRaftGroupState } from './cluster/members/members-loop.js';
import { pickSuccessor } from './cluster/members/plan.js';
import { waitUntilExpelled } from './cluster/members/expulsion.js';
import { MIGRATIONS } from './cluster/migrations/list.js';
import { checkMigrationsKnown } from './cluster/migrations/run.js';
import { createManagerBackup, createWorkerCopy } from './cluster/recovery/backup.js';
import { SuccessionGuard } from './cluster/recovery/succession-guard.js';
import { computeReconnectWindow } from './cluster/sessions/timing.js';
import { createClusterApi } from './control/api.js';
import { createControlHandlers } from './control/grpc.js';
import { LeaderLink } from './control/leader-link.js';
import { openFoundation, type ManagerFoundation } from './foundation.js';
import { createLeaderLoops } from './leader-loops.js';
import type { LoopOptions } from './loops/keyed-loop.js';
import { LeaderLoopRunner, LeaderTerm, POST_ELECTION_DELAY } from './loops/leadership.js';
import { withProposalTiming, type ManagerMetricsSource } from './metrics/metrics-source.js';
import { LeaderContactTracker } from './monitoring/alerts/leader-contact.js';
import { ProblemTracker } from './monitoring/alerts/problem-tracker.js';
import { NoLeaderAlerter } from './monitoring/channels/no-leader.js';
import { createOutageQuery, createOutageHandlers } from './monitoring/channels/outage-service.js';
import { createChannelSender } from './monitoring/channels/send.js';
import { LogBroker } from './monitoring/logs/merged-logs.js';
import { createTimelineCopyHandlers } from './monitoring/timeline/peers.js';
import type { UsageHistory } from './monitoring/usage/history/history.js';
import { createUsageCopyHandlers } from './monitoring/usage/history/peers.js';
import { createNodeClients, type NodeClients } from './node-clients.js';
import type { ManagerOptions, ManagerRaftStatus } from './options.js';
import { checkStateReadable } from './rules/objects/levels.js';
import { LayerUploads } from './services/images/uploads.js';
import { createRetryingProposer } from './store/proposer.js';

/** The grace period for calls in progress when the manager stops. */
const CLOSE_GRACE_MS = 1_000;

export class Manager {
  /** The control API, and its gRPC handlers, which also serve the local socket. */
  readonly api: ClusterApi;
  readonly control: ControlHandlers;
  /**
   * Issues a new certificate for this manager from its own CA. Does not depend on the current certificate, which may
   * have expired.
   */
  readonly renewCertificate: (csr: Buffer) => ReturnType<typeof renewOwnCertificate>;
  /** The history of resource usage in the last weeks. */
  readonly usage: UsageHistory;
  /**
   * The components from which this manager's Prometheus metrics are read. Unrelated to liveness or readiness probes.
   */
  readonly metricsSource: ManagerMetricsSource;
  /** The users' sign-ins to the web UI. Works without a quorum. */
  readonly signIns: SignInService;
  /** Issues the certificates of the web UI (the "page"). Works without a quorum. */
  readonly pageCertificates: WebUiCertificateIssuer;
  readonly #options: ManagerOptions;
  /**
   * The basic parts that the others build on, such as the raft member, the cluster store, the gRPC server and the event
   * history (`timeline`).
   */
  readonly #foundation: ManagerFoundation;
  readonly #agents: AgentServices;
  readonly #leadership: LeaderLoopRunner;
  readonly #successionGuard: SuccessionGuard;
  readonly #autolock: AutolockReconciler;
  readonly #noLeaderAlert: NoLeaderAlerter;
  /** Records when this manager last had a leader, so that a new leader can report how long the cluster had none. */
  readonly #leaderContactTracker: LeaderContactTracker;
  readonly #nodes: NodeClients;
  readonly #logs: LogBroker;
  readonly #leaderLink: LeaderLink;
  #stopWatchingCluster: Cancel = () => undefined;
  #stopOutageLog: Cancel = () => undefined;

  /**
   * Starts a manager, and resolves when it serves. If it has a raft log, or bootstraps a new cluster, it does not wait
   * for other managers. Otherwise the leader must admit it first. If that takes more than a few seconds, the call
   * rejects and may be retried. Throws MANAGER_UNREACHABLE, MANAGER_EXPELLED, ROLE_REFUSED, NODE_REMOVED,
   * LIMIT_REACHED, UNREACHABLE, RAFT_*, ADDRESS_IN_USE; and CANCELLED if `signal` is aborted.
   */
  static async open(options: ManagerOptions): Promise<Manager> {
    const { clock, start } = options;
    const foundation = await openFoundation(options);
    const { store, raft } = foundation;
    const manager = new Manager(options, foundation);
    try {
      store.attach(withProposalTiming(createRetryingProposer(raft, clock), manager.metricsSource, clock));
      // `found` means that this manager founds (bootstraps) a new cluster. `seed` has that cluster's first objects.
      if (start.kind === 'found') await store.update(() => start.seed);
      await foundation.listen();
      checkStateReadable(store.view.cluster());
      checkMigrationsKnown(store.view.cluster(), MIGRATIONS);
      manager.#startComponents();
      return manager;
    } catch (error) {
      await manager.close();
      throw error;
    }
  }

  private constructor(options: ManagerOptions, foundation: ManagerFoundation) {
    const { transport: dialer, disk, keys, clock, random, log, onFatal } = options;
    const { raft, storage, store, usage, barrier } = foundation;
    const { identity } = dialer;
    const term = new LeaderTerm();
    const asLeader = buildLeaderLoopOptions(options, foundation, term);
    const agents = serveAgents(options, foundation, asLeader);
    const { dispatcher, recentUse, logReader } = agents;
    const leaderContact = new LeaderContactTracker({
      openDb: (onLost) => disk.history('contact', onLost),
      group: raft,
      clock,
      onFatal,
    });
    const problemTracker = new ProblemTracker();
    const nodes = createNodeClients(options, foundation, agents);
    const loops = createLeaderLoops(options, {
      ...{ foundation, agents, nodes, asLeader, term, leaderContact, problemTracker },
      previewQuestions: async (spec, signal) => {
        const request = { specs: [spec], remove_services: [], networks: [] };
        return (await this.api.preview(request, { caller: { kind: 'local' }, signal })).questions;
      },
      backup: () => this.backup(),
    });
    this.#options = options;
    this.#foundation = foundation;
    this.#agents = agents;
    this.#nodes = nodes;
    this.#leaderContactTracker = leaderContact;
    this.#leadership = new LeaderLoopRunner(loops, term, onFatal);
    this.#successionGuard = new SuccessionGuard({
      ...{ store, dialer, clock, onFatal },
      setLeading: (isLeading) => this.#leadership.set(isLeading),
      onReplaced: async (addr) =>
        options.onRemoved({ addr, backup: await createWorkerCopy(store, identity.current.nodeId, clock) }),
    });
    this.#autolock = new AutolockReconciler({ store, keys, reseal: () => storage.reseal(), log, onFatal });
    this.#noLeaderAlert = new NoLeaderAlerter({
      ...asLeader,
      store,
      send: createChannelSender(clock),
      group: raft,
      queryManager: createOutageQuery(store.view, dialer),
    });
    this.#logs = new LogBroker({ store, clock, logReader, callNode: nodes.callNode });
    this.#leaderLink = new LeaderLink(dialer);
    raft.onLeader(() => this.#leaderLink.disconnect());

    const ca = { identity, store, clock, random, log, barrier };
    this.api = this.#createApi(problemTracker);
    this.control = createControlHandlers(this.api);
    this.signIns = new ClusterSignInStore(ca);
    this.pageCertificates = new WebUiCertificateIssuer(ca);
    this.renewCertificate = (csr) => renewOwnCertificate(ca, identity.current.nodeId, csr);
    this.usage = usage;
    this.metricsSource = { store, raft, dispatcher, recentUse, requests: recentUse.requests };
    this.#addRpcServices(asLeader, createNodeCaHandlers(ca, recentUse.clocks));
  }

  #createApi({ findSince, wasExplained }: ProblemTracker): ClusterApi {
    const { transport: dialer, clock, random, log } = this.#options;
    const { raft, store, timeline, usage, barrier, leaderAddr } = this.#foundation;
    const { recentUse, networkDiagnostics, dial, auditEvents } = this.#agents;
    const { callNode, images, filesets } = this.#nodes;
    const { layerSupply } = images.cache;
    return createClusterApi({
      ...{ identity: dialer.identity, store, clock, random, log, barrier, dialer, leaderAddr },
      ...{ dial, callNode, auditEvents, networkDiagnostics, findSince, wasExplained },
      registry: images.registry,
      sshKeys: this.#options.followRunner,
      liveLogs: this.#options.followRunner?.liveLogs,
      logs: this.#logs,
      uploads: new LayerUploads({ layerSupply, holders: () => this.api.holders, clock, random }),
      filesets: () => filesets,
      leaderLink: this.#leaderLink,
      timeline: timeline.createStreamHandler(barrier),
      getUsage: usage.getUsage,
      group: raft,
      samples: recentUse,
    });
  }

  #addRpcServices(asLeader: LoopOptions, nodeCa: NodeCaHandlers): void {
    const { transport: dialer } = this.#options;
    const { raft, raftTransport, server, timeline, usage } = this.#foundation;
    const closeConnections = (nodeId: string): void => raftTransport.disconnect(nodeId);
    const membership = createMembershipHandlers({ ...asLeader, group: raft, dialer, closeConnections });
    server.addService(Control.service, this.control);
    server.addService(NodeCa.service, nodeCa);
    server.addService(Membership.service, membership);
    server.addService(TimelineCopies.service, createTimelineCopyHandlers(timeline));
    server.addService(UsageCopies.service, createUsageCopyHandlers(usage));
    server.addService(FilesetService.service, this.#nodes.filesets.handlers);
    server.addService(Outages.service, createOutageHandlers(this.#noLeaderAlert));
    server.addService(Raft.service, raftTransport.handlers);
  }

  /** This manager's raft status, as far as it knows: whether it leads, knows a leader (`quorum`), and may vote. */
  get raftStatus(): ManagerRaftStatus {
    const { id, role, leader, membership } = this.#foundation.raft.status();
    return {
      leader: role === 'leader',
      quorum: leader !== undefined,
      voter: membership.members.includes(id),
      managers: membership.members.length,
    };
  }
  /** Resolves once this manager is a voting member of the raft group. */
  waitUntilVoter(): Promise<void> {
    return new Promise((resolve) => {
      const cancel = this.#foundation.raft.onMembership(() => {
        if (!this.raftStatus.voter) return;
        queueMicrotask(() => cancel()); // the listener is called once before `cancel` is set
        resolve();
      });
    });
  }

  /**
   * Returns all committed state as a backup file (proto/backup-file.ts). Throws the errors of `barrier` (a raft read
   * barrier), and LIMIT_REACHED.
   */
  async backup(): Promise<BufferList> {
    const { transport, clock } = this.#options;
    await this.#foundation.barrier();
    return createManagerBackup(this.#foundation.store, transport.identity.current.nodeId, clock);
  }

  /**
   * Transfers the leadership if this manager has it, which saves the others an election of up to a second. Then stops
   * accepting work, stops the loops, ends the calls and closes the raft log.
   */
  async close(): Promise<void> {
    const { raft, raftTransport, server, migrator, stopping, timeline, usage } = this.#foundation;
    this.#stopOutageLog();
    this.#noLeaderAlert.stop();
    stopping.abort();
    await this.#transferLeadership();
    migrator.stop();
    this.#successionGuard.stop();
    await this.#leadership.stop();
    this.#logs.close();
    await this.#nodes.images.stop();
    await this.#nodes.filesets.stop();
    this.#agents.close();
    await raftTransport.close();
    await server.close({ graceMs: CLOSE_GRACE_MS });
    await this.#autolock.stop();
    this.#stopWatchingCluster();
    await raft.close();
    this.#leaderLink.disconnect();
    await timeline.close();
    await usage.close();
    await this.#leaderContactTracker.stop();
  }

  #startComponents(): void {
    const { clock, random, log, onFatal, onRemoved } = this.#options;
    const { raft: group, joinClient, migrator, barrier, stopping } = this.#foundation;
    this.#agents.start();
    this.#autolock.start();
    this.#noLeaderAlert.start();
    this.#leaderContactTracker.start();
    this.#nodes.images.start();
    this.#nodes.filesets.start();
    void this.usage.catchUp();
    this.#watchCluster();
    migrator.start((leading) => this.#successionGuard.set(leading));
    this.#stopOutageLog = logLeaderOutages({ group, barrier, log });
    waitUntilExpelled({ group, joinClient, clock, random, log, signal: stopping.signal }).then((expelled) => {
      if (expelled) onRemoved();
    }, onFatal);
  }

  /**
   * Passes the root CA certificates from the store to `onRoots`, since a manager needs them to verify its peers even
   * while its agent has no session that would deliver them. Also stops this manager if the cluster's feature level or its
   * number of migrations is above its own, as after a downgrade.
   */
  #watchCluster(): void {
    const { store } = this.#foundation;
    const reportCluster = (): void => {
      const cluster = store.view.cluster();
      if (!cluster) return;
      this.#options.onRoots(getTrustedRootsPem(cluster));
      try {
        checkStateReadable(cluster);
        checkMigrationsKnown(cluster, MIGRATIONS);
      } catch (error) {
        this.#options.onFatal(error);
      }
    };
    this.#stopWatchingCluster = store.watch(({ events, reset }) => {
      if (reset || events.some(({ kind }) => kind === 'cluster')) reportCluster();
    });
    reportCluster();
  }

  /** Raft abandons a transfer after an election timeout, so this takes less than a second. */
  async #transferLeadership(): Promise<void> {
    const { raft, store, addressOf } = this.#foundation;
    if (raft.status().role !== 'leader') return;
    const to = pickSuccessor(readRaftGroupState({ group: raft, store, findAddress: addressOf }));
    if (to === undefined) return;
    try {
      await raft.transferLeadership(to);
    } catch (error) {
      this.#options.log.warn({ to, reason: getErrorMessage(error) }, 'the leadership was not handed over');
    }
  }
}

/** The store of the result accepts writes only while `term` is current. */
function buildLeaderLoopOptions(
  { clock, random, log, onFatal }: ManagerOptions,
  { raft, store }: ManagerFoundation,
  term: LeaderTerm,
): LoopOptions {
  // After an election, the loops wait for pending writes, and for the previous leader's agents to reconnect, since
  // the loops' first pass would slow down the agents' handshakes. A single manager needs no delay, since it is the
  // leader from its start.
  const startDelay = (): Millis =>
    raft.status().membership.members.length > 1 ? POST_ELECTION_DELAY + computeReconnectWindow(store.view) : 0;
  return { store: store.asLeader(() => term.assertCurrent()), clock, random, log, onFatal, startDelay };
}
