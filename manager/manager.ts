/**
 * One manager: the replicated store, the API on it, and the loops that decide while it leads.
 *
 * Owns: the raft member and its storage, the server on the cluster port. Watches: its leadership, and whether it is
 * still a member.
 * Writes: only through the loops and the API. Never: runs a loop while it does not lead; needs other managers to start,
 * except when it joins the group.
 */
import { join } from 'node:path';
import type { Cancel } from '../lib/clock.js';
import { messageOf, swarmError } from '../lib/errors.js';
import {
  Control,
  Dispatcher as DispatcherService,
  Membership,
  NodeCa,
  Outages,
  Raft,
  TimelineCopies,
  Tunnels as TunnelsService,
  UsageCopies,
} from '../proto/load.js';
import type { ControlHandlers } from '../proto/gen/swarm/v1/Control.js';
import type { NodeCertificateFacts } from '../proto/rpc/certificate.js';
import { parseAddr } from '../proto/rpc/address.js';
import { whoAnswers } from '../proto/rpc/probe.js';
import { RpcServer } from '../proto/rpc/server.js';
import type { RaftNode } from '../raft/node.js';
import type { GrpcRaftTransport } from '../raft/transport-grpc.js';
import { IncidentLoop } from './alerts/incident-loop.js';
import { Autolock } from './autolock.js';
import { Autoscaler } from './autoscale/autoscaler.js';
import { CpuUse } from './autoscale/cpu-use.js';
import { nodeCaHandlers, renewOwnCertificate } from './ca/node-ca.js';
import { rootsOf } from './ca/cluster.js';
import { wasDemoted } from './ca/demoted.js';
import { RootRotationLoop } from './ca/root-rotation.js';
import { Deliverer } from './channels/deliverer.js';
import { NoLeaderAlert } from './channels/no-leader.js';
import { askOutage, outageHandlers } from './channels/outage-service.js';
import { sender } from './channels/send.js';
import type { ClusterApi, TaskContainers } from '../model/cluster-api.js';
import { knownFeatures } from '../model/features/features.js';
import { clusterApi } from './control/api.js';
import { AutoUpdater } from './auto-update/auto-update.js';
import { digestOnHub } from './auto-update/docker-hub.js';
import { controlHandlers } from './control/grpc.js';
import type { NodeQuestions } from './control/through-leader.js';
import { decidingLoops } from './deciding-loops.js';
import { Dispatcher } from './dispatcher/dispatcher.js';
import { dispatcherHandlers } from './dispatcher/service.js';
import { TakenOver } from './dispatcher/taken-over.js';
import { writeCheck } from './features/guards.js';
import { checkReadable } from './features/levels.js';
import { ImageDistributor } from './images/distributor.js';
import { imageEngines } from './images/engines.js';
import { Leadership, LeaderTerm } from './leadership.js';
import { MergedLogs } from './logs/merged-logs.js';
import { PublishedLines } from './logs/published-lines.js';
import { EngineLines, type TaskLines } from './logs/task-lines.js';
import { timedProposer, type Probe } from './metrics/probe.js';
import { managerAddr, managerAddrs } from './members/addresses.js';
import { Departed } from './members/departed.js';
import { Admission } from './members/admission.js';
import { membershipHandlers } from './members/join-service.js';
import { tellOutages } from './members/leaderless.js';
import { membersFacts, MembersLoop, type MembersSource } from './members/members-loop.js';
import { openGroup, type OpenedGroup } from './members/open-group.js';
import { barrier } from './members/outage.js';
import { successor } from './members/plan.js';
import { untilExpelled } from './members/standing.js';
import type { ManagerOptions, Standing } from './options.js';
import { patientProposer } from './proposer.js';
import { backupOf } from './recovery/backup.js';
import type { SignIns } from '../model/access/sign-ins.js';
import { PageCertificates } from './access/page-certificates.js';
import { StoredSignIns } from './access/stored-sign-ins.js';
import { isReader } from '../model/node/readers.js';
import { MemoryStore } from './store/memory-store.js';
import type { ApplyResult, Store } from './store/types.js';
import { LastLines } from './timeline/last-lines.js';
import { NewLeader } from './timeline/new-leader.js';
import { copyHandlers, peersOf } from './timeline/peers.js';
import { Timeline } from './timeline/timeline.js';
import { Tunnels } from './tunnels/tunnels.js';
import { AuditEvents } from './tunnels/audit-events.js';
import { UsageHistory } from './usage/history/history.js';
import { usageHandlers, usagePeers } from './usage/history/peers.js';
import { RecentUse } from './usage/recent-use.js';
import { volumeLoops } from './volumes/loops.js';
import { nodeCalls } from './volumes/node-calls.js';

/** Time that running calls get to finish when the manager stops. */
const CLOSE_GRACE_MS = 1_000;

export class Manager {
  /** The control API, and its gRPC handlers, which also serve the local socket. */
  readonly api: ClusterApi;
  readonly control: ControlHandlers;
  /**
   * Issues a new certificate for this manager from its own CA. Does not depend on the present certificate, which may
   * have expired.
   */
  readonly renewCertificate: (csr: Buffer) => ReturnType<typeof renewOwnCertificate>;
  /** What nodes and tasks have used in the last minutes. Empty while this manager does not lead. */
  readonly recentUse: RecentUse;
  /** What they have used in the last weeks. */
  readonly usage: UsageHistory;
  /** What its metrics read. */
  readonly probe: Probe;
  /** What the page needs besides the control API. Both work without a majority. */
  readonly signIns: SignIns;
  readonly pageCertificates: PageCertificates;
  readonly #options: ManagerOptions;
  readonly #raft: RaftNode<ApplyResult>;
  readonly #transport: GrpcRaftTransport;
  readonly #store: MemoryStore;
  readonly #leadership: Leadership;
  readonly #members: MembersSource;
  readonly #autolock: Autolock;
  readonly #noLeader: NoLeaderAlert;
  readonly #server: RpcServer;
  readonly #tunnels: Tunnels;
  readonly #visits: AuditEvents;
  readonly #timeline: Timeline;
  readonly #logs: MergedLogs;
  readonly #stopping: AbortController;
  readonly #admission: Admission;
  /** Resolves once this manager's store has everything that was committed before the call. */
  readonly #barrier: () => Promise<void>;
  #leading = false;
  #unwatch: Cancel = () => undefined;
  #untold: Cancel = () => undefined;

  /**
   * Starts a manager, and resolves when it serves. With a raft log, or when it founds a group, it waits for no other
   * manager. Otherwise the leader must admit it first. If that takes more than some seconds, it rejects and may be
   * tried again. Throws MANAGER_UNREACHABLE, MANAGER_EXPELLED, ROLE_REFUSED, NODE_REMOVED, LIMIT_REACHED, UNREACHABLE,
   * RAFT_*, ADDRESS_IN_USE; and CANCELLED when `signal` was aborted.
   */
  static async open(options: ManagerOptions): Promise<Manager> {
    const { clock, log, identity, start, advertiseAddr, keys } = options;
    const store = new MemoryStore({ clock, check: writeCheck(knownFeatures) });
    const stopping = new AbortController();
    const abort = (): void => stopping.abort(swarmError('CANCELLED', { why: 'the manager is stopped' }));
    if (options.signal?.aborted) abort();
    options.signal?.addEventListener('abort', abort, { once: true });
    const admission = new Admission({
      ...options,
      addr: advertiseAddr,
      via: () => [...(start.kind === 'found' ? [] : start.via()), ...managerAddrs(store.view, undefined)],
      signal: stopping.signal,
    });
    let manager: Manager | undefined;
    const departed = new Departed(store);
    // Only the leader knows all removed nodes. Another manager may not have received a new node yet.
    const isRemoved = (nodeId: string): boolean =>
      departed.has(nodeId) || (manager !== undefined && manager.#leading && !store.view.nodes.get(nodeId));
    const isDemoted = (facts: NodeCertificateFacts): boolean => wasDemoted(store.view.nodes.get(facts.nodeId), facts);
    const mayRead = (nodeId: string): boolean => isReader(store.view.nodes.get(nodeId));
    const server = new RpcServer({ clock, log, isRemoved, wasDemoted: isDemoted, isReader: mayRead });
    const peers = () => peersOf(store.view, identity);
    const timeline = new Timeline({
      ...options,
      dir: join(options.dir, 'timeline'),
      cipher: keys.cipher,
      store,
      peers,
    });
    const usage = new UsageHistory({
      ...options,
      dir: join(options.dir, 'usage'),
      cipher: keys.cipher,
      view: store.view,
      peers: () => usagePeers(store.view, identity),
    });
    let listening: Promise<unknown> | undefined;
    const listen = async (): Promise<void> => {
      await (listening ??= server.listenTls(options.listenAddr, identity));
    };
    try {
      const found = start.kind === 'found';
      const group = await openGroup({ ...options, cipher: keys.cipher, store, found, admission, listen });
      manager = new Manager(options, { ...group, store, server, stopping, admission, timeline, usage });
      store.attach(timedProposer(patientProposer(group.raft, clock), manager.probe, clock));
      if (found) await store.update(() => start.seed);
      await listen();
      checkReadable(store.view.cluster());
      manager.#run();
      return manager;
    } catch (error) {
      stopping.abort();
      if (manager) await manager.close();
      else await Promise.all([server.close({ graceMs: 0 }), timeline.close(), usage.close()]);
      throw error;
    } finally {
      options.signal?.removeEventListener('abort', abort);
    }
  }

  private constructor(
    options: ManagerOptions,
    parts: OpenedGroup & {
      store: MemoryStore;
      server: RpcServer;
      stopping: AbortController;
      admission: Admission;
      timeline: Timeline;
      usage: UsageHistory;
    },
  ) {
    const { clock, random, log, onFatal, identity, advertiseAddr } = options;
    const { raft, transport, storage, store, server } = parts;
    this.#options = options;
    this.#raft = raft;
    this.#store = store;
    this.#transport = transport;
    this.#server = server;
    this.#timeline = parts.timeline;
    this.usage = parts.usage;
    this.#stopping = parts.stopping;
    this.#admission = parts.admission;
    this.#barrier = () => barrier({ group: raft, view: store.view, identity, clock, admission: parts.admission, log });
    const self = identity.current.nodeId;
    const addressOf = (id: string): string | undefined => (id === self ? advertiseAddr : transport.addressOf(id));
    const leaderAddr = (): string | undefined => {
      const { leader } = raft.status();
      return leader === undefined || leader === self ? undefined : addressOf(leader);
    };

    const term = new LeaderTerm();
    const asLeader = { store: store.asLeader(() => term.assertCurrent()), clock, random, log, onFatal };
    this.#members = { group: raft, store: asLeader.store, addressOf };
    this.recentUse = new RecentUse({ view: store.view, clock });
    this.recentUse.onMinute((minute) => void this.usage.record(minute));
    const dispatcher = new Dispatcher({
      ...asLeader,
      managers: () => managerAddrs(store.view, raft.status().leader),
      leader: { other: leaderAddr, onChange: (listener) => raft.onLeader(listener) },
      delay: () => raft.delay,
      barrier: () => raft.readBarrier(),
      onSample: (nodeId, sample) => this.recentUse.take(nodeId, sample),
    });
    this.probe = { store, raft, dispatcher, recentUse: this.recentUse };
    const dial: TaskContainers['dial'] = (nodeId, signal) => this.#tunnels.dial(nodeId, signal);
    const callNode = nodeCalls({ dial, view: store.view, clock });
    const cpuUse = new CpuUse({ recent: this.recentUse, view: store.view, dial, clock, log });
    const published = new PublishedLines({ store, random, agents: dispatcher });
    const lines = linesOf(store, new EngineLines(store, dial), published);
    const send = sender(clock);
    this.#noLeader = new NoLeaderAlert({ ...asLeader, store, send, group: raft, ask: askOutage(store.view, identity) });
    const useOf = this.recentUse.ofNode.bind(this.recentUse);
    this.#leadership = new Leadership(
      [
        this.recentUse,
        ...decidingLoops(asLeader),
        new AutoUpdater({
          ...asLeader,
          registry: options.registry,
          peekDigest: (tag, signal) => digestOnHub(tag, { log, signal }),
        }),
        new Autoscaler({ ...asLeader, cpuUse: (tasks, signal) => cpuUse.of(tasks, signal) }),
        new ImageDistributor({ ...asLeader, engines: imageEngines(dial) }),
        ...volumeLoops({ ...asLeader, callNode, dial, own: { nodeId: self, backup: () => this.backup() } }),
        new Deliverer({ ...asLeader, send, confirmLead: () => raft.readBarrier() }),
        new IncidentLoop({ ...asLeader, useOf }),
        new NewLeader({ ...asLeader, nodeId: self }),
        new LastLines({ ...asLeader, lines }),
        new RootRotationLoop(asLeader),
        new MembersLoop({ ...asLeader, ...this.#members, term }),
        dispatcher,
        new TakenOver({
          ...asLeader,
          ask: (addr) => whoAnswers(addr, clock),
          port: parseAddr(advertiseAddr).port,
        }),
      ],
      term,
      onFatal,
    );

    this.#autolock = new Autolock({ store, keys: options.keys, reseal: () => storage.reseal(), log, onFatal });
    const ca = {
      identity,
      store,
      clock,
      random,
      log,
      barrier: this.#barrier,
    };
    const questions: NodeQuestions = {
      verifyNetworks: () => dispatcher.verifyNetworks(),
      findListeners: (request) => dispatcher.findListeners(request),
    };
    this.#tunnels = new Tunnels({ ...ca, advertiseAddr, leaderAddr, agents: dispatcher });
    this.#visits = new AuditEvents({ ...ca, advertiseAddr });
    this.#logs = new MergedLogs({ store, clock, lines });
    this.api = clusterApi({
      ...ca,
      registry: options.registry,
      logs: this.#logs,
      timeline: this.#timeline.stream(this.#barrier),
      getUsage: this.usage.getUsage,
      dial,
      callNode,
      visits: this.#visits,
      group: raft,
      identity,
      leaderAddr,
      questions,
      useOf,
    });
    this.control = controlHandlers(this.api);
    this.signIns = new StoredSignIns(ca);
    this.pageCertificates = new PageCertificates(ca);
    this.renewCertificate = (csr) => renewOwnCertificate(ca, self, csr);
    // A manager's host is the one it advertises. The source address of its agent's connections varies:
    // loopback to the manager on the same host, perhaps another interface to other leaders.
    const hostOf = (nodeId: string): string | undefined => {
      const addr = nodeId === self ? advertiseAddr : managerAddr(store.view, nodeId);
      return addr === undefined ? undefined : parseAddr(addr).host;
    };
    server.addService(Control.service, this.control);
    server.addService(NodeCa.service, nodeCaHandlers(ca));
    server.addService(DispatcherService.service, dispatcherHandlers({ dispatcher, lines: published, addrOf: hostOf }));
    const hangUp = (nodeId: string): void => transport.hangUp(nodeId);
    server.addService(
      Membership.service,
      membershipHandlers({ store: asLeader.store, group: raft, identity, clock, log, hangUp }),
    );
    server.addService(TimelineCopies.service, copyHandlers(this.#timeline));
    server.addService(UsageCopies.service, usageHandlers(this.usage));
    server.addService(Outages.service, outageHandlers(this.#noLeader));
    server.addService(Raft.service, transport.handlers);
    server.addService(TunnelsService.service, { ...this.#tunnels.handlers, ...this.#visits.handlers });
    server.onTunnel = (nodeId, id, stream) => this.#tunnels.opened(nodeId, id, stream);
  }

  get standing(): Standing {
    const { id, role, leader, membership } = this.#raft.status();
    return {
      leader: role === 'leader',
      quorum: leader !== undefined,
      voter: membership.members.includes(id),
      managers: membership.members.length,
    };
  }
  /** Resolves once this manager is a full member of the group. */
  voting(): Promise<void> {
    return new Promise((resolve) => {
      const cancel = this.#raft.onMembership(() => {
        if (!this.standing.voter) return;
        queueMicrotask(() => cancel()); // the listener is called once before `cancel` is set
        resolve();
      });
    });
  }

  /**
   * Returns everything that the cluster has acknowledged, as a file (proto/backup-file.ts). Throws the errors of
   * `barrier`, and LIMIT_REACHED.
   */
  async backup(): Promise<Buffer> {
    const { identity, clock } = this.#options;
    await this.#barrier();
    return backupOf(this.#store, identity.current.nodeId, clock);
  }

  /**
   * Hands over the leadership if it has it, which saves the others an election of up to a second. Then accepts no new
   * work, stops the loops, ends the calls and closes the log.
   */
  async close(): Promise<void> {
    this.#untold();
    this.#noLeader.stop();
    this.#stopping.abort();
    await this.#handOver();
    await this.#leadership.stop();
    this.#logs.close();
    this.#tunnels.close();
    this.#visits.close();
    await this.#transport.close();
    await this.#server.close({ graceMs: CLOSE_GRACE_MS });
    await this.#autolock.stop();
    this.#unwatch();
    await this.#raft.close();
    await this.#timeline.close();
    await this.usage.close();
  }

  #run(): void {
    const { clock, random, log, onFatal, onRemoved } = this.#options;
    this.#autolock.start();
    this.#noLeader.start();
    void this.usage.catchUp();
    this.#followCluster();
    this.#raft.onLeadership((leading) => {
      this.#leading = leading;
      this.#leadership.set(leading);
    });
    this.#untold = tellOutages({ group: this.#raft, barrier: this.#barrier, log });
    const { signal } = this.#stopping;
    untilExpelled({ group: this.#raft, admission: this.#admission, clock, random, log, signal }).then((expelled) => {
      if (expelled) onRemoved();
    }, onFatal);
  }

  /**
   * Reports the roots also while this node's agent has no session that would deliver them: a manager needs them to
   * verify its peers. Also stops a manager that finds a level above its own in the log, after it went back to this
   * version.
   */
  #followCluster(): void {
    const tell = (): void => {
      const cluster = this.#store.view.cluster();
      if (!cluster) return;
      this.#options.onRoots(rootsOf(cluster));
      try {
        checkReadable(cluster);
      } catch (error) {
        this.#options.onFatal(error);
      }
    };
    this.#unwatch = this.#store.watch(({ events, reset }) => {
      if (reset || events.some(({ kind }) => kind === 'cluster')) tell();
    });
    tell();
  }

  /** Raft gives up a transfer after an election timeout, less than a second. */
  async #handOver(): Promise<void> {
    if (this.#raft.status().role !== 'leader') return;
    const to = successor(membersFacts(this.#members));
    if (to === undefined) return;
    try {
      await this.#raft.transferLeadership(to);
    } catch (error) {
      this.#options.log.warn({ to, reason: messageOf(error) }, 'the leadership was not handed over');
    }
  }
}

/** Reads each task's lines in the way that its node's version supports. */
const linesOf = (store: Store, today: TaskLines, earlier: TaskLines): TaskLines => ({
  read: (task, ...rest) =>
    (store.view.nodes.get(task.node_id)?.description?.tunnels ? today : earlier).read(task, ...rest),
});
