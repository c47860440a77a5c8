/**
 * A manager: the replicated store, the API that it serves, and the loops that run while it is the leader.
 *
 * - Owns: the raft member and its storage, and the server on the cluster port.
 * - Watches: its leadership, and whether it is still a member.
 * - Writes: only through the loops and the API.
 * - Never: runs a loop while it is not the leader; needs other managers to start, except when it joins the raft group.
 */
import type { Cancel, Millis } from '../lib/clock.js';
import { messageOf } from '../lib/errors.js';
import type { Pieces } from '../lib/pieces.js';
import type { SignIns } from '../model/access/sign-ins.js';
import type { ClusterApi } from '../model/cluster-api.js';
import type { ControlHandlers } from '../proto/gen/swarm/v1/Control.js';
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
import { rootsOf } from './access/ca/cluster.js';
import { nodeCaHandlers, renewOwnCertificate } from './access/ca/node-ca.js';
import { PageCertificates } from './access/roles/page-certificates.js';
import { StoredSignIns } from './access/roles/stored-sign-ins.js';
import { nodeCalls } from './access/tunnels/node-calls.js';
import { Pacer } from './access/tunnels/pacer.js';
import { serveAgents, type AgentSide } from './agent-side.js';
import { Autolock } from './cluster/members/autolock.js';
import { membershipHandlers } from './cluster/members/join-service.js';
import { tellOutages } from './cluster/members/leaderless.js';
import { membersFacts } from './cluster/members/members-loop.js';
import { successor } from './cluster/members/plan.js';
import { untilExpelled } from './cluster/members/standing.js';
import { backupOf } from './cluster/recovery/backup.js';
import { returnWithin } from './cluster/sessions/timing.js';
import { clusterApi } from './control/api.js';
import { controlHandlers } from './control/grpc.js';
import { LeaderLink } from './control/leader-link.js';
import { guardingPasswords } from './data/backups/password-guard.js';
import { Filesets } from './data/filesets/filesets.js';
import { openFoundation, type Foundation } from './foundation.js';
import { leaderLoops } from './leader-loops.js';
import { Leadership, LeaderTerm, WRITES_FIRST } from './loops/leadership.js';
import { timedProposer, type Probe } from './metrics/probe.js';
import { Contact } from './monitoring/alerts/contact.js';
import { Sightings } from './monitoring/alerts/sightings.js';
import { NoLeaderAlert } from './monitoring/channels/no-leader.js';
import { askOutage, outageHandlers } from './monitoring/channels/outage-service.js';
import { sender } from './monitoring/channels/send.js';
import { MergedLogs } from './monitoring/logs/merged-logs.js';
import { copyHandlers } from './monitoring/timeline/peers.js';
import type { UsageHistory } from './monitoring/usage/history/history.js';
import { usageHandlers } from './monitoring/usage/history/peers.js';
import type { RecentUse } from './monitoring/usage/recent-use.js';
import type { ManagerOptions, Standing } from './options.js';
import { checkReadable } from './rules/objects/levels.js';
import { Images } from './services/images/images.js';
import { LayerUploads } from './services/images/uploads.js';
import { pullEngines } from './services/pulls/engines.js';
import { supplyResticImage } from './services/pulls/restic-image.js';
import { ImageSources } from './services/pulls/sources.js';
import { patientProposer } from './store/proposer.js';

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
  /** The resource usage of nodes and tasks in the last minutes. Empty while this manager is not the leader. */
  readonly recentUse: RecentUse;
  /** The history of resource usage in the last weeks. */
  readonly usage: UsageHistory;
  /** The sources of this manager's Prometheus metrics. */
  readonly probe: Probe;
  /** What the web UI needs besides the control API: sign-ins and its certificates. Both work without a quorum. */
  readonly signIns: SignIns;
  readonly pageCertificates: PageCertificates;
  readonly #options: ManagerOptions;
  readonly #foundation: Foundation;
  readonly #agents: AgentSide;
  readonly #leadership: Leadership;
  readonly #autolock: Autolock;
  readonly #noLeader: NoLeaderAlert;
  readonly #contact: Contact;
  readonly #images: Images;
  readonly #filesets: Filesets;
  readonly #logs: MergedLogs;
  readonly #leaderLink: LeaderLink;
  #unwatch: Cancel = () => undefined;
  #untold: Cancel = () => undefined;

  /**
   * Starts a manager, and resolves when it serves. If it has a raft log, or creates a new cluster, it does not wait for
   * other managers. Otherwise the leader must admit it first. If that takes more than a few seconds, the call rejects
   * and may be retried. Throws MANAGER_UNREACHABLE, MANAGER_EXPELLED, ROLE_REFUSED, NODE_REMOVED, LIMIT_REACHED,
   * UNREACHABLE, RAFT_*, ADDRESS_IN_USE; and CANCELLED if `signal` is aborted.
   */
  static async open(options: ManagerOptions): Promise<Manager> {
    const { clock, start } = options;
    const foundation = await openFoundation(options);
    const { store, raft } = foundation;
    const manager = new Manager(options, foundation);
    try {
      store.attach(timedProposer(patientProposer(raft, clock), manager.probe, clock));
      if (start.kind === 'found') await store.update(() => start.seed);
      await foundation.listen();
      checkReadable(store.view.cluster());
      manager.#run();
      return manager;
    } catch (error) {
      await manager.close();
      throw error;
    }
  }

  private constructor(options: ManagerOptions, foundation: Foundation) {
    const { transport: dialer, disk, keys, registry, clock, random, log, onFatal } = options;
    const { raft, raftTransport, storage, store, server, timeline, usage, barrier, leaderAddr } = foundation;
    const { identity } = dialer;
    const { view } = store;
    const term = new LeaderTerm();
    // After an election, the loops wait for pending writes, and for the previous leader's agents to reconnect: the
    // loops' first pass would slow down their handshakes. A single manager is the leader from its start, so nothing has
    // waited.
    const startDelay = (): Millis =>
      raft.status().membership.members.length > 1 ? WRITES_FIRST + returnWithin(view) : 0;
    const asLeader = { store: store.asLeader(() => term.assertCurrent()), clock, random, log, onFatal, startDelay };
    const agents = serveAgents(options, foundation, asLeader);
    const { dispatcher, recentUse, questions, dial, lines, visits } = agents;
    const pacer = new Pacer(clock);
    const calls = options.callNode ?? nodeCalls({ dial, view, clock, pacer });
    const contact = new Contact({ openDb: (onLost) => disk.history('contact', onLost), group: raft, clock, onFatal });
    const seen = new Sightings();
    const backup = (): Promise<Pieces> => this.backup();
    const { nodeId } = identity.current;
    const reach = { dial, callNode: calls, pacer };
    const images = new Images({ ...reach, disk, registry, store, nodeId, clock, random, log, onFatal });
    const engines = pullEngines(images.cache.supply, (load) => visits.noteLoad(load));
    const pulls = { engines, sources: new ImageSources({ store, clock, log, engines, callNode: calls }) };
    // A simulation replaces `callNode`, and has no tunnels through which images could be inspected.
    const callNode = guardingPasswords(store, options.callNode ?? supplyResticImage(pulls.sources, calls));
    const filesets = new Filesets({ folder: disk.filesetsFolder, store, dialer, barrier, clock, log });
    const parts = { foundation, agents, asLeader, term, callNode, images, pulls, filesets, contact, seen, backup };
    const loops = leaderLoops(options, parts);
    this.#images = images;
    this.#filesets = filesets;
    this.#contact = contact;
    this.#options = options;
    this.#foundation = foundation;
    this.#agents = agents;
    this.#leadership = new Leadership(loops, term, onFatal);
    this.#autolock = new Autolock({ store, keys, reseal: () => storage.reseal(), log, onFatal });
    const ask = askOutage(view, dialer);
    this.#noLeader = new NoLeaderAlert({ ...asLeader, store, send: sender(clock), group: raft, ask });
    this.#logs = new MergedLogs({ store, clock, lines, callNode });
    this.#leaderLink = new LeaderLink(dialer);
    raft.onLeader(() => this.#leaderLink.hangUp());

    const ca = { identity, store, clock, random, log, barrier };
    this.api = clusterApi({
      ...{ ...ca, registry: images.registry, dialer, dial, callNode, visits, leaderAddr, questions },
      logs: this.#logs,
      uploads: new LayerUploads({ supply: images.cache.supply, holders: () => this.api.holders, clock, random }),
      filesets: () => this.#filesets,
      leaderLink: this.#leaderLink,
      timeline: timeline.stream(barrier),
      getUsage: usage.getUsage,
      group: raft,
      measured: recentUse,
      sinceOf: seen.sinceOf,
      wasExplained: seen.wasExplained,
    });
    this.control = controlHandlers(this.api);
    this.signIns = new StoredSignIns(ca);
    this.pageCertificates = new PageCertificates(ca);
    this.renewCertificate = (csr) => renewOwnCertificate(ca, identity.current.nodeId, csr);
    this.recentUse = recentUse;
    this.usage = usage;
    this.probe = { store, raft, dispatcher, recentUse, requests: recentUse.requests };

    const hangUp = (nodeId: string): void => raftTransport.hangUp(nodeId);
    server.addService(Control.service, this.control);
    server.addService(NodeCa.service, nodeCaHandlers(ca, recentUse.clocks));
    server.addService(Membership.service, membershipHandlers({ ...asLeader, group: raft, dialer, hangUp }));
    server.addService(TimelineCopies.service, copyHandlers(timeline));
    server.addService(UsageCopies.service, usageHandlers(usage));
    server.addService(FilesetService.service, this.#filesets.handlers);
    server.addService(Outages.service, outageHandlers(this.#noLeader));
    server.addService(Raft.service, raftTransport.handlers);
  }

  /** This manager's role in the raft group, as far as it knows. */
  get standing(): Standing {
    const { id, role, leader, membership } = this.#foundation.raft.status();
    return {
      leader: role === 'leader',
      quorum: leader !== undefined,
      voter: membership.members.includes(id),
      managers: membership.members.length,
    };
  }
  /** Resolves once this manager is a voting member of the raft group. */
  voting(): Promise<void> {
    return new Promise((resolve) => {
      const cancel = this.#foundation.raft.onMembership(() => {
        if (!this.standing.voter) return;
        queueMicrotask(() => cancel()); // the listener is called once before `cancel` is set
        resolve();
      });
    });
  }

  /**
   * Returns all committed state as a backup file (proto/backup-file.ts). Throws the errors of `barrier`, and
   * LIMIT_REACHED.
   */
  async backup(): Promise<Pieces> {
    const { transport, clock } = this.#options;
    await this.#foundation.barrier();
    return backupOf(this.#foundation.store, transport.identity.current.nodeId, clock);
  }

  /**
   * Transfers the leadership if this manager has it, which saves the others an election of up to a second. Then stops
   * accepting work, stops the loops, ends the calls and closes the raft log.
   */
  async close(): Promise<void> {
    const { raft, raftTransport, server, stopping, timeline, usage } = this.#foundation;
    this.#untold();
    this.#noLeader.stop();
    stopping.abort();
    await this.#handOver();
    await this.#leadership.stop();
    this.#logs.close();
    await this.#images.stop();
    await this.#filesets.stop();
    this.#agents.close();
    await raftTransport.close();
    await server.close({ graceMs: CLOSE_GRACE_MS });
    await this.#autolock.stop();
    this.#unwatch();
    await raft.close();
    this.#leaderLink.hangUp();
    await timeline.close();
    await usage.close();
    await this.#contact.stop();
  }

  #run(): void {
    const { clock, random, log, onFatal, onRemoved } = this.#options;
    const { raft: group, admission, barrier, stopping } = this.#foundation;
    this.#agents.start();
    this.#autolock.start();
    this.#noLeader.start();
    this.#contact.start();
    this.#images.start();
    this.#filesets.start();
    void this.usage.catchUp();
    this.#followCluster();
    group.onLeadership((leading) => this.#leadership.set(leading));
    this.#untold = tellOutages({ group, barrier, log });
    untilExpelled({ group, admission, clock, random, log, signal: stopping.signal }).then((expelled) => {
      if (expelled) onRemoved();
    }, onFatal);
  }

  /**
   * Reports the root certificates from the store, since a manager needs them to verify its peers even while its agent
   * has no session that would deliver them. Also stops a manager that was downgraded and finds a feature level above
   * its own in the log.
   */
  #followCluster(): void {
    const { store } = this.#foundation;
    const tell = (): void => {
      const cluster = store.view.cluster();
      if (!cluster) return;
      this.#options.onRoots(rootsOf(cluster));
      try {
        checkReadable(cluster);
      } catch (error) {
        this.#options.onFatal(error);
      }
    };
    this.#unwatch = store.watch(({ events, reset }) => {
      if (reset || events.some(({ kind }) => kind === 'cluster')) tell();
    });
    tell();
  }

  /** Raft abandons a transfer after an election timeout, so this takes less than a second. */
  async #handOver(): Promise<void> {
    const { raft, store, addressOf } = this.#foundation;
    if (raft.status().role !== 'leader') return;
    const to = successor(membersFacts({ group: raft, store, addressOf }));
    if (to === undefined) return;
    try {
      await raft.transferLeadership(to);
    } catch (error) {
      this.#options.log.warn({ to, reason: messageOf(error) }, 'the leadership was not handed over');
    }
  }
}
