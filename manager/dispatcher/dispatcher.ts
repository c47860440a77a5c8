/**
 * The dispatcher: the leader's side of every agent's session.
 * Owns: state, message, addr and description of nodes; the status of tasks from `assigned` on, except for the
 * orchestrator's mark on tasks that remain on a node that is down.
 * Watches: tasks (by node), nodes and the cluster's heartbeat period in every commit; which manager leads.
 * Writes: node status and description when they change; task status as agents report it, only forwards.
 * Never: decides what should run or where; changes specs or desired states; creates or removes objects; sends out tasks
 * before a majority has confirmed that this manager leads.
 */
import { must } from '../../lib/assert.js';
import { millisToNanos, nanosToMillis, type Cancel, type Millis } from '../../lib/clock.js';
import { hasCode, messageOf, SwarmError, swarmError } from '../../lib/errors.js';
import { newId } from '../../lib/id.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { NO_MESSAGE, nodeReason } from '../../model/reasons.js';
import type { AgentMessage } from '../../proto/gen/swarm/v1/AgentMessage.js';
import type { ManagerMessageInput } from '../../proto/gen/swarm/v1/ManagerMessage.js';
import type { NodeDescription } from '../../proto/gen/swarm/v1/NodeDescription.js';
import type { FindListenersRequest } from '../../proto/gen/swarm/v1/FindListenersRequest.js';
import type { FindListenersResponse } from '../../proto/gen/swarm/v1/FindListenersResponse.js';
import type { VerifyNetworksResponse } from '../../proto/gen/swarm/v1/VerifyNetworksResponse.js';
import type { Sample } from '../../proto/gen/swarm/v1/Sample.js';
import type { StatusReport } from '../../proto/gen/swarm/v1/StatusReport.js';
import { makeNodeDescription, sameMessage } from '../../proto/objects.js';
import { isLoopback } from '../../model/network/reach.js';
import { parseAddr } from '../../proto/rpc/address.js';
import type { Node } from '../../proto/types.js';
import { rootsOf } from '../ca/cluster.js';
import type { LoopOptions } from '../keyed-loop.js';
import { roleOf } from '../members/role.js';
import { isReader } from '../../model/node/readers.js';
import { notLeader } from '../not-leader.js';
import type { Commit, LeaderLoop } from '../store/types.js';
import { assignmentChanges, isAssigned } from './assignments.js';
import { NodeDependencies, nodesConcerned } from './dependencies.js';
import { Election, type LeaderInfo } from './election.js';
import { SessionNetworks, listenersOf, verifyAll } from './networks/session-networks.js';
import { Presence } from './presence.js';
import { Session, type Wire } from './session.js';
import { StatusWriter } from './status-writer.js';
import type { Arrival } from './clones.js';

const HEARTBEAT_PERIOD_DEFAULT: Millis = 1_000;
/**
 * When the root is rotated, renewals are spread over this time per node. A certificate takes 7 ms of processor time,
 * and the node's new session some more.
 */
const RENEWAL_MS: Millis = 20;
/** What agents cannot expect of a leader of an earlier version. */
const ABILITIES = { answers_heartbeats: true, confirms_withdrawals: true, takes_samples: true };

export interface DispatcherOptions extends LoopOptions {
  /**
   * Returns the managers' addresses (host:port) for agents to reconnect to, the leader first. Called while this manager
   * leads.
   */
  managers: () => string[];
  leader: LeaderInfo;
  /** Returns by how much the managers are late at present, beyond the usual delay. */
  delay: () => Millis;
  /** Resolves once a majority has confirmed that this store has everything that was committed before the call. */
  barrier: () => Promise<void>;
  /** Takes each sample that has passed the checks. */
  onSample: (nodeId: string, sample: Sample) => void;
}

/** One agent's stream, as the transport uses it. */
export interface AgentSession {
  receive(message: AgentMessage): void;
  /** The stream accepts messages again, after a `send` that returned false. */
  drained(): void;
  /** The stream has ended. */
  closed(): void;
}

export class Dispatcher implements LeaderLoop {
  readonly name = 'dispatcher';
  readonly #options: DispatcherOptions;
  readonly #log: Log;
  readonly #sessions = new Map<string, Session>();
  #sessionsOpened = 0;
  readonly #networks: SessionNetworks;
  readonly #presence: Presence;
  readonly #election: Election;
  #writer: StatusWriter | undefined;
  #unwatch: Cancel | undefined;
  #period: Millis = HEARTBEAT_PERIOD_DEFAULT;
  #managers: string[] = [];

  constructor(options: DispatcherOptions) {
    this.#options = options;
    this.#log = options.log.child({ component: this.name });
    this.#networks = new SessionNetworks({
      ...options,
      sessions: this.#sessions,
      sendTo: (nodeId, message) => this.sendTo(nodeId, message),
    });
    this.#election = new Election(options.clock, options.leader);
    this.#presence = new Presence({
      ...options,
      log: this.#log,
      period: () => this.#period,
      sessions: this.#sessions,
      endSession: (session, error) => this.#end(session, error),
    });
  }

  start(): void {
    const { store } = this.#options;
    this.#writer = new StatusWriter(store, this.#log);
    this.#period = this.#storedPeriod();
    this.#managers = this.#options.managers();
    this.#networks.start();
    this.#presence.start(this.#writer);
    this.#unwatch = store.watch((commit) => this.#note(commit));
    this.#election.leadsHere = true;
  }

  async stop(): Promise<void> {
    this.#election.leadsHere = false;
    this.#unwatch?.();
    this.#presence.stop();
    const writer = this.#writer;
    this.#writer = undefined;
    this.#endAll(this.#notLeader());
    this.#networks.stop();
    await writer?.stop();
  }

  /**
   * Resolves when this or another manager is known to lead, at the latest after a time limit or when `signal` is
   * aborted.
   */
  untilElected(signal: AbortSignal): Promise<void> {
    return this.#election.over(signal);
  }

  /**
   * Begins a node's session and ends its earlier one. Throws NODE_REMOVED for a node that is not stored,
   * RAFT_NOT_LEADER with the leader's address while this loop does not run, NODE_COPIED, INVALID_FIELD for a node that
   * was refused recently, LIMIT_REACHED.
   */
  openSession(node: Arrival, wire: Wire): AgentSession {
    const writer = this.#writer;
    if (!writer) throw this.#notLeader();
    const stored = this.#options.store.view.nodes.get(node.id);
    if (!stored) throw swarmError('NODE_REMOVED', { id: node.id });
    this.#presence.checkMayCome(node, stored.status.addr);
    const before = this.#sessions.get(node.id);
    if (!before && this.#sessions.size >= limits.sessions_max) {
      throw swarmError('LIMIT_REACHED', { what: 'the number of sessions', limit: limits.sessions_max });
    }
    if (before) this.#end(before, swarmError('SESSION_REPLACED', { id: node.id }));
    const session = new Session({
      id: newId(this.#options.random),
      nodeId: node.id,
      wire: {
        ...wire,
        close: (error) => {
          this.#forget(session);
          wire.close(error);
        },
      },
      dependencies: new NodeDependencies(this.#options.store.view, node.id),
      networks: this.#networks.forNode(node.id),
    });
    this.#sessions.set(node.id, session);
    this.#sessionsOpened++;
    this.#presence.came(node.id);

    let isGreeted = false;
    return {
      receive: (message) => {
        if (session.isOver) return;
        this.#presence.heard(node.id);
        if (isGreeted === Boolean(message.hello)) {
          const expected = 'hello as the first message, once';
          return this.#end(session, swarmError('INVALID_FIELD', { field: 'message', value: 'other', expected }));
        }
        isGreeted = true;
        if (message.heartbeat) return void session.push({ heartbeat: {} });
        this.#endOnError(session, this.#receive(writer, session, node.addr, message));
      },
      drained: () => session.drained(),
      closed: () => {
        if (!session.isOver) this.#presence.heard(node.id); // it may reconnect soon
        this.#end(session);
      },
    };
  }

  /** How many sessions there are, and how many there have been. */
  get sessions(): { open: number; opened: number } {
    return { open: this.#sessions.size, opened: this.#sessionsOpened };
  }

  /** Sends a message over the node's session. Returns false if no session has started. */
  sendTo(nodeId: string, message: ManagerMessageInput): boolean {
    const session = this.#sessions.get(nodeId);
    if (!session?.isStarted) return false;
    session.push(message);
    return !session.isOver;
  }

  /**
   * Compares the networks in force on each node with those that should be. Throws RAFT_NOT_LEADER if this manager does
   * not lead.
   */
  async verifyNetworks(): Promise<VerifyNetworksResponse> {
    if (!this.#writer) throw this.#notLeader();
    return verifyAll(this.#networks.checks, this.#options.store.view);
  }

  /**
   * Returns the programs on the nodes' hosts that listen on the ports. Throws RAFT_NOT_LEADER if this manager does not
   * lead.
   */
  async findListeners({ ports }: FindListenersRequest): Promise<FindListenersResponse> {
    if (!this.#writer) throw this.#notLeader();
    return listenersOf(this.#networks.checks, this.#options.store.view, ports);
  }

  async #receive(writer: StatusWriter, session: Session, addr: string, said: AgentMessage): Promise<void> {
    const { view } = this.#options.store;
    const node = view.nodes.get(session.nodeId);
    if (!node) return; // it was removed, and its session ends
    const message = this.#presence.checked(said, { node, isHere: this.#isHere(addr), view });
    if (message.hello) await this.#greet(writer, session, addr, message.hello.description);
    else if (message.description)
      await writer.node(session.nodeId, { description: makeNodeDescription(message.description) });
    else if (message.status_report) await this.#report(writer, session, message.status_report);
    else if (message.sample) this.#options.onSample(session.nodeId, message.sample);
    else if (message.network_ack) this.#networks.acknowledged(session, message.network_ack);
    else if (message.network_report) this.#networks.checks.answered(message.network_report);
    else if (message.withdrawal_request) this.#networks.confirmWithdrawal(session.nodeId);
    else if (message.farewell) await this.#presence.noteFarewell(session.nodeId, message.farewell);
    else if (message.attached) await writer.node(session.nodeId, { attached: message.attached.containers });
  }

  #isHere(addr: string): boolean {
    const [own] = this.#managers; // the leader's
    return isLoopback(addr) || (own !== undefined && parseAddr(own).host === addr);
  }

  /**
   * Before a node gets its tasks, its state is stored, and a majority confirms that this manager leads. Storing alone
   * does not prove that, since nothing is written about an unchanged node. A manager that others have replaced would
   * send outdated tasks.
   */
  async #greet(
    writer: StatusWriter,
    session: Session,
    addr: string,
    description: NodeDescription | null,
  ): Promise<void> {
    const { nodeId } = session;
    const status = { state: 'ready', ...NO_MESSAGE, addr, down_since: '' } as const;
    await this.#presence.greet(nodeId, async () => {
      await writer.node(nodeId, description ? { status, description: makeNodeDescription(description) } : { status });
      await this.#options.barrier();
    });
    if (session.isOver) return;
    const tasks = [...this.#options.store.view.tasks.byNode(nodeId)].filter(isAssigned);
    const heartbeat_period = millisToNanos(this.#period);
    const welcome = { session_id: session.id, heartbeat_period, ...ABILITIES };
    session.start([{ welcome }, this.#managerList(nodeId)], this.#networks.fullSet(session, tasks));
    this.#log.info({ node: nodeId, addr, tasks: tasks.length }, 'session started');
  }

  async #report(writer: StatusWriter, session: Session, report: StatusReport): Promise<void> {
    if (report.updates.length > limits.status_batch_max) {
      throw swarmError('LIMIT_REACHED', { what: 'the number of updates in a report', limit: limits.status_batch_max });
    }
    const stored = report.updates.flatMap(({ task_id, status }) =>
      status ? [writer.task(session.nodeId, task_id, status)] : [],
    );
    await Promise.all(stored);
    if (!session.isOver) session.push({ status_ack: { sequence: report.sequence } });
  }

  #note(commit: Commit): void {
    if (commit.reset) return this.#endAll(this.#notLeader()); // only another leader sends a whole state: `stop` follows
    const rewired = this.#networks.note(commit);
    const changed = new Set(rewired);
    const toTell = new Set<string>();
    let managersChanged = false;
    let everybody = false;
    for (const event of commit.events) {
      for (const change of assignmentChanges(event)) {
        const session = this.#sessions.get(change.nodeId);
        if (!session) continue;
        session.note(change);
        changed.add(session);
      }
      for (const session of this.#sessionsOf(nodesConcerned(event))) {
        session.noteDependencies();
        changed.add(session);
      }
      if (event.kind === 'cluster') {
        this.#adoptPeriod();
        if (event.action !== 'update' || rootsOf(event.old) !== rootsOf(event.object)) everybody = true;
      }
      if (event.kind !== 'node') continue;
      if (event.action === 'remove') this.#removeNode(event.object.id);
      const before = event.action === 'update' ? event.old : undefined;
      if (!sameMessage(before?.manager_status ?? null, event.object.manager_status)) managersChanged = true;
      if (before && isNews(before, event.object)) toTell.add(before.id);
    }
    for (const session of changed) session.flush();
    for (const session of rewired) this.#networks.told(session);
    if (managersChanged && this.#adoptManagers()) everybody = true;
    if (everybody) for (const nodeId of this.#sessions.keys()) toTell.add(nodeId);
    for (const nodeId of toTell) if (this.#sessions.has(nodeId)) this.sendTo(nodeId, this.#managerList(nodeId));
  }

  #sessionsOf(nodes: readonly string[] | 'all'): Iterable<Session> {
    return nodes === 'all' ? this.#sessions.values() : nodes.flatMap((id) => this.#sessions.get(id) ?? []);
  }

  #removeNode(nodeId: string): void {
    this.#presence.forget(nodeId);
    const session = this.#sessions.get(nodeId);
    if (session) this.#end(session, swarmError('NODE_REMOVED', { id: nodeId }));
  }

  /** Updates the managers' addresses. Returns false if they have not changed. */
  #adoptManagers(): boolean {
    const managers = this.#options.managers();
    if (managers.join() === this.#managers.join()) return false;
    this.#managers = managers;
    return true;
  }

  #managerList(nodeId: string): ManagerMessageInput {
    const node = must(this.#options.store.view.nodes.get(nodeId), nodeId);
    const { view } = this.#options.store;
    const cluster = view.cluster();
    const roots = Buffer.from(cluster ? rootsOf(cluster) : '');
    const roots_within = view.nodes.size * RENEWAL_MS;
    const own = { role: roleOf(node), notice: noticeFor(node), may_read: isReader(node) };
    return { managers: { addrs: this.#managers, ...own, roots, roots_within } };
  }

  /**
   * Agents use the heartbeat period of their `welcome`. A new period ends all sessions, and applies when agents
   * reconnect.
   */
  #adoptPeriod(): void {
    const period = this.#storedPeriod();
    if (period === this.#period) return;
    this.#period = period;
    this.#endAll(swarmError('SESSION_RENEWED', { why: 'the heartbeat period has changed' }));
  }

  #storedPeriod(): Millis {
    const nanos = this.#options.store.view.cluster()?.spec.heartbeat_period ?? 0;
    return nanos > 0 ? nanosToMillis(nanos) : HEARTBEAT_PERIOD_DEFAULT;
  }

  #endOnError(session: Session, work: Promise<void>): void {
    work.catch((error: unknown) => {
      if (error instanceof SwarmError) this.#end(session, error);
      else this.#options.onFatal(error);
    });
  }

  #endAll(error: Error): void {
    for (const session of [...this.#sessions.values()]) this.#end(session, error);
  }

  #end(session: Session, error?: Error): void {
    if (session.isOver) return;
    this.#log.info({ node: session.nodeId, why: error ? messageOf(error) : 'the agent left' }, 'session ended');
    session.end(error && hasCode(error, 'RAFT_NOT_LEADER') ? this.#notLeader() : error);
  }

  /** Returns the error for agents. The store's own error may name the leader, but agents need its address. */
  #notLeader(): SwarmError {
    return notLeader(this.#options.leader.other());
  }

  #forget(session: Session): void {
    if (this.#sessions.get(session.nodeId) !== session) return;
    this.#sessions.delete(session.nodeId);
    this.#presence.left(session.nodeId);
    this.#networks.ended(session.nodeId);
  }
}

/** Returns the message that the administrator of a working node should see. The node shows it too. */
const noticeFor = ({ status }: Node): string => (nodeReason(status) === 'copied' ? status.message : '');
/** Whether the node's agent must learn about the change. */
const isNews = (before: Node, now: Node): boolean =>
  roleOf(before) !== roleOf(now) || noticeFor(before) !== noticeFor(now) || isReader(before) !== isReader(now);
