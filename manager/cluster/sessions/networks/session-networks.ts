/**
 * Distributes network records (endpoints, services, ports and peers, which the `projection` derives from the cluster
 * store) to the agents that have a session with this manager. The records that go to the same nodes form a
 * `RecordGroup`, to which sessions subscribe.
 *
 * Also holds back the instruction to stop a task until its endpoints are withdrawn, that is, until no node sends it new
 * connections. For that, this manager asks the leader whether every node has applied the change (an `InForceQuestion`).
 * The leader passes the question to all managers, and sends the answer once their nodes have applied the change.
 */
import { must } from '../../../../lib/assert.js';
import type { Clock, Millis } from '../../../../lib/clock.js';
import { millisToNanos } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import type { Log } from '../../../../lib/log.js';
import { getServiceDrainTimeout } from '../../../../model/route/drain.js';
import { isTraefikRoutingToTasks } from '../../../../model/service/traefik.js';
import { isRunningOrWaitingForPort } from '../../../../model/task/readiness.js';
import { isAtLeast } from '../../../../model/task/state.js';
import type { AgentHello } from '../../../../proto/gen/swarm/v1/AgentHello.js';
import type { InForceAnswer } from '../../../../proto/gen/swarm/v1/InForceAnswer.js';
import type { InForceQuestion } from '../../../../proto/gen/swarm/v1/InForceQuestion.js';
import type { NetworkAck } from '../../../../proto/gen/swarm/v1/NetworkAck.js';
import type { ToLeader } from '../../../../proto/gen/swarm/v1/ToLeader.js';
import type { Task } from '../../../../proto/types.js';
import { isTaskDraining } from '../../../rules/placement/draining.js';
import type { Commit, StoreEvent, StoreView } from '../../../store/types.js';
import type { AppliedIndexNotifier } from '../index-waiters.js';
import type { SessionOutbox } from '../session.js';
import { NetworkConfirmer } from './confirmations.js';
import { NodeNetworkCursor } from './node-networks.js';
import { SessionPacker, SharedPackingDictionary } from './packing.js';
import { NetworkProjection, type ProjectionChanges } from './projection.js';
import { findIngressNetwork, isReadyAndDesired, isServing, type RecordGroup } from './records.js';
import { isRouted } from './route-records.js';
import { computeWithdrawalTimeout, WithdrawalTracker, type EndpointWithdrawal } from './withdrawals.js';

/** Removed records are remembered for at least this long. An agent that was away for longer may need all records. */
const REMOVAL_RETENTION: Millis = 60_000;

export interface NetworkDistributorOptions {
  view: StoreView;
  clock: Clock;
  log: Log;
  /**
   * Identifies the raft group and the manager's version. An agent can keep the records of an earlier session only if
   * they have the same source.
   */
  source: string;
  applied: AppliedIndexNotifier;
  sendToLeader: (message: Partial<ToLeader>) => void;
  findSession: (nodeId: string) => SessionOutbox | undefined;
  /** Schedules the delivery of the session's pending changes. */
  scheduleFlush: (session: SessionOutbox) => void;
}

export class NetworkDistributor {
  readonly #options: NetworkDistributorOptions;
  readonly #withdrawals: WithdrawalTracker;
  readonly #confirmer: NetworkConfirmer;
  /** Shared by the sessions whose agents accept records in a compact ("packed") encoding. */
  readonly #packing = new SharedPackingDictionary();
  /**
   * Sessions whose agent has sent its first message (the hello), but has not got its first, full set of assignments
   * yet. Afterwards they move to `#started`.
   */
  readonly #awaitingFullSet = new Set<SessionOutbox>();
  readonly #started = new Set<SessionOutbox>();
  readonly #subscribers = new Map<RecordGroup, Set<SessionOutbox>>();
  /**
   * Sessions that get no more records of a group, but have not acknowledged that. Their nodes may still use the old
   * records.
   */
  readonly #unsubscribing = new Set<{ session: SessionOutbox; group: RecordGroup }>();
  /**
   * By task id: until when a stopping task keeps serving (`computeLingerTime`). Every manager tracks this, since the
   * task's node may move to any manager.
   */
  readonly #lingerDeadlines = new Map<string, Millis>();
  #projection: NetworkProjection | undefined;
  #lastPrune = { at: 0, index: 0 };

  constructor(options: NetworkDistributorOptions) {
    const { sendToLeader } = options;
    this.#options = options;
    this.#withdrawals = new WithdrawalTracker({ ...options, sendQuestion: (question) => sendToLeader({ question }) });
    this.#confirmer = new NetworkConfirmer({
      ...options,
      listSessions: (networkIds) => this.#listSessionsInNetworks(networkIds),
      sendAnswer: (id) => sendToLeader({ answer: { id } }),
    });
  }

  /** Derives everything from the store. There must be no session. */
  rebuild(): void {
    const { view } = this.#options;
    this.#projection = new NetworkProjection(view);
    this.#lingerDeadlines.clear();
    for (const task of view.tasks.values()) if (needsWithdrawal(task)) this.#startLinger(task);
  }
  stop(): void {
    this.#confirmer.clear();
  }
  get projection(): NetworkProjection {
    return must(this.#projection, 'the projection of networks, once sessions are served');
  }

  createCursor(nodeId: string): NodeNetworkCursor {
    return new NodeNetworkCursor(this.projection, nodeId, this.#options.source);
  }
  handleHello(session: SessionOutbox, { network_position }: AgentHello): void {
    this.#awaitingFullSet.add(session);
    if (network_position) session.networks.resumeFrom(network_position);
    session.networks.packer = new SessionPacker(this.#packing);
    session.networks.onGroupChange = (group, isMember) => {
      this.#subscribe(session, group, isMember);
      if (!isMember) this.#trackLeaving(session, group);
    };
  }
  /**
   * Returns the tasks of a session's first, full set of assignments as the agent must see them: a task that waits for
   * its withdrawal keeps the desired state `running`. A node that was disconnected may still send its own clients to
   * endpoints that the others have removed, so its confirmation is always needed.
   */
  prepareFullSet(session: SessionOutbox, tasks: readonly Task[]): Task[] {
    this.#awaitingFullSet.delete(session);
    this.#started.add(session);
    const withdrawals = tasks.filter(needsWithdrawal).map((task) => this.#delayTaskStop(session, task));
    this.#withdrawals.begin(withdrawals, this.projection.index);
    return tasks.map((task) => (needsWithdrawal(task) ? { ...task, desired_state: 'running' } : task));
  }
  handleSessionEnd(session: SessionOutbox): void {
    this.#awaitingFullSet.delete(session);
    if (this.#started.delete(session)) {
      this.#withdrawals.cancel(session.nodeId);
      for (const { id } of this.#options.view.tasks.byNode(session.nodeId)) this.#withdrawals.cancel(id);
    }
    for (const group of session.networks.groups) this.#subscribe(session, group, false);
    // The node's proxy outlives the session. The next question about a draining task reaches the node's next session.
    session.networkAcks.abandon((id) => isTaskDraining(id, this.#options.view));
  }

  /** Processes a commit. Returns the sessions that have something to send. */
  handleCommit(commit: Commit): Set<SessionOutbox> {
    const changed = this.#collectAffectedSessions(this.projection.applyCommit(commit));
    for (const { networkAcks: progress } of changed) progress.recordChange();
    const withdrawals = commit.events.flatMap((event) => this.#handleTaskEvent(event) ?? []);
    this.#withdrawals.begin(withdrawals, commit.index);
    this.#pruneOldRemovals();
    return changed;
  }
  /**
   * For a node that shuts down: sends it a `withdrawal_ack` once all nodes that may send connections to its tasks have
   * applied what is stored now.
   */
  withdrawNode(session: SessionOutbox): void {
    if (!session.isStarted) return;
    const tasks = [...this.#options.view.tasks.byNode(session.nodeId)];
    const { networkIds, routedIds } = this.#findClients(tasks);
    const onWithdrawn = (): void => session.send({ withdrawal_ack: {} });
    // No time for draining open requests or for serving on (`linger`): a host that shuts down cannot wait that long.
    const times = { drain: 0, linger: 0, timeout: limits.endpoint_withdrawal_ms };
    this.#withdrawals.begin(
      [{ id: session.nodeId, networkIds, routedIds, ...times, onWithdrawn }],
      this.projection.index,
    );
  }
  handleAck(session: SessionOutbox, { sequence, err }: NetworkAck): void {
    const { log } = this.#options;
    if (err !== '') log.warn({ node: session.nodeId, err }, 'a node could not change its networks; it tries again');
    else session.networkAcks.acknowledge(sequence);
  }

  /** Called when a new stream to the leader is established. */
  handleNewLink(): void {
    this.#confirmer.clear();
    this.#withdrawals.resendQuestions();
  }
  handleQuestion(question: InForceQuestion): void {
    this.#confirmer.handleQuestion(question);
  }
  handleAnswer({ id }: InForceAnswer): void {
    this.#withdrawals.handleAnswer(id);
  }

  #collectAffectedSessions({ groups, networks, nodes }: ProjectionChanges): Set<SessionOutbox> {
    const { findSession } = this.#options;
    const staleSessions = [...nodes]
      .flatMap((nodeId) => findSession(nodeId) ?? [])
      .filter(({ isStarted }) => isStarted);
    for (const id of networks)
      for (const session of this.#started) if (session.networks.has(id)) staleSessions.push(session);
    for (const session of staleSessions) session.networks.markStale();
    const affected = new Set(staleSessions);
    for (const group of groups) for (const session of this.#subscribers.get(group) ?? []) affected.add(session);
    return affected;
  }
  *#listSessionsInNetworks(networkIds: readonly string[]): Iterable<SessionOutbox> {
    for (const id of networkIds) yield* this.#subscribers.get(id) ?? [];
    for (const { session, group } of this.#unsubscribing) if (networkIds.includes(group)) yield session;
    for (const session of this.#awaitingFullSet)
      if (this.projection.isNodeInNetworks(session.nodeId, networkIds)) yield session;
  }
  #subscribe(session: SessionOutbox, group: RecordGroup, isMember: boolean): void {
    const sessions = this.#subscribers.get(group) ?? new Set();
    if (isMember) this.#subscribers.set(group, sessions.add(session));
    else if (sessions.delete(session) && sessions.size === 0) this.#subscribers.delete(group);
  }
  #trackLeaving(session: SessionOutbox, group: RecordGroup): void {
    if (session.networkAcks.isSettled([])) return;
    const leaving = { session, group };
    this.#unsubscribing.add(leaving);
    session.networkAcks.onSettled([], () => this.#unsubscribing.delete(leaving));
  }

  /** Returns the withdrawal that the event begins, if the task's node has its session with this manager. */
  #handleTaskEvent(event: StoreEvent): EndpointWithdrawal | undefined {
    if (event.kind !== 'task' || event.object.networks.length === 0) return undefined;
    const { object: task } = event;
    if (event.action === 'remove' || !needsWithdrawal(task)) {
      this.#lingerDeadlines.delete(task.id);
      this.#withdrawals.complete(task.id);
      return undefined;
    }
    if (event.action !== 'update' || !isReadyAndDesired(event.old)) return undefined;
    this.#startLinger(task);
    const session = this.#options.findSession(task.node_id);
    return session?.isStarted ? this.#delayTaskStop(session, task) : undefined;
  }
  #startLinger(task: Task): void {
    const { view, clock } = this.#options;
    const linger = computeLingerTime(task, view);
    if (linger > 0) this.#lingerDeadlines.set(task.id, clock.monotonic() + linger);
  }
  #delayTaskStop(session: SessionOutbox, task: Task): EndpointWithdrawal {
    const { view, clock, scheduleFlush } = this.#options;
    session.hold(task.id);
    const onWithdrawn = (): void => {
      const stored = view.tasks.get(task.id);
      if (!stored) return;
      session.release(stored);
      scheduleFlush(session);
    };
    const linger = Math.max(0, (this.#lingerDeadlines.get(task.id) ?? 0) - clock.monotonic());
    const { networkIds, routedIds } = this.#findClients([task]);
    const spec = view.services.get(task.service_id)?.spec;
    const drain = spec ? millisToNanos(getServiceDrainTimeout(spec)) : 0;
    const timeout = computeWithdrawalTimeout({ task_ids: routedIds, drain }, view);
    const mayWaitLonger = (): boolean => isTaskDraining(task.id, view);
    return { id: task.id, networkIds, routedIds, drain, linger, timeout, mayWaitLonger, onWithdrawn };
  }
  /**
   * Returns what must be settled before these tasks stop. If sites wait for a task's service, that includes all
   * proxies, and the open requests of these sites.
   */
  #findClients(tasks: readonly Task[]): Pick<EndpointWithdrawal, 'networkIds' | 'routedIds'> {
    const { view } = this.#options;
    const siteIds = tasks.flatMap((task) => this.projection.listSitesUsing(task));
    const ingress = siteIds.length > 0 ? findIngressNetwork(view) : undefined;
    return {
      networkIds: [...new Set([...tasks.flatMap(listNetworkIds), ...(ingress ? [ingress.id] : [])])],
      routedIds: [...tasks.filter((task) => isRouted(task, view)).map(({ id }) => id), ...new Set(siteIds)],
    };
  }

  #pruneOldRemovals(): void {
    const now = this.#options.clock.monotonic();
    if (now - this.#lastPrune.at < REMOVAL_RETENTION) return;
    this.projection.pruneRemovals(this.#lastPrune.index);
    this.#lastPrune = { at: now, index: this.projection.index };
  }
}

/** Whether the task is running in a network and must stop. */
const needsWithdrawal = ({ networks, status, desired_state }: Task): boolean =>
  networks.length > 0 && isRunningOrWaitingForPort({ status }) && isAtLeast(desired_state, 'shutdown');

const listNetworkIds = ({ networks }: Task): string[] => networks.map(({ network_id }) => network_id);

/**
 * Returns how long a stopping task still receives requests. Zero if no other task could take them, or if its version is
 * being rolled back: waiting would then do harm.
 *
 * Traefik polls the list of tasks every 15 seconds, and sends requests to their addresses until the next poll: no DNS
 * name, virtual address or event tells it that a task will stop. So tasks behind Traefik linger: they keep serving for
 * that time after they have left the list.
 */
function computeLingerTime(task: Task, view: StoreView): Millis {
  const service = view.services.get(task.service_id);
  if (!service || !isTraefikRoutingToTasks(service.spec.labels) || service.update_status?.state === 'rollback_started')
    return 0;
  for (const other of view.tasks.byService(service.id)) if (isServing(other, view)) return limits.endpoint_linger_ms;
  return 0;
}
