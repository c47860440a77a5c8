/**
 * The sessions of the agents that have connected to this manager, whether it leads or not. The manager sends
 * assignments from its own store, and relays everything else to the leader over one stream, its link. A session begins
 * with the agent's hello. Once the leader admits it, the manager answers with a "welcome" message, which sets the
 * heartbeat period.
 *
 * Owns: these sessions. Watches: every commit of its own store; the agents' heartbeats; the link to the leader. Writes:
 * assignments to the agents; to the leader, whatever must be decided or stored.
 * Never: writes to the store; decides that a node is down; sends tasks before the leader has admitted the session, and
 * this store has everything that the leader had then.
 */
import { must } from '../../../lib/assert.js';
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import { isErrorCode, getErrorMessage, SwarmError, swarmError } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import type { Random } from '../../../lib/random.js';
import { RecentMax } from '../../../lib/recent-max.js';
import type { AgentHello } from '../../../proto/gen/swarm/v1/AgentHello.js';
import type { AgentMessage } from '../../../proto/gen/swarm/v1/AgentMessage.js';
import type { Farewell } from '../../../proto/gen/swarm/v1/Farewell.js';
import type { FromLeader } from '../../../proto/gen/swarm/v1/FromLeader.js';
import type { ManagerMessageInput } from '../../../proto/gen/swarm/v1/ManagerMessage.js';
import type { OpenRequests } from '../../../proto/gen/swarm/v1/OpenRequests.js';
import type { SessionArrival } from '../../../proto/gen/swarm/v1/SessionArrival.js';
import type { SessionDeparture } from '../../../proto/gen/swarm/v1/SessionDeparture.js';
import type { SessionEnd } from '../../../proto/gen/swarm/v1/SessionEnd.js';
import type { ToLeader } from '../../../proto/gen/swarm/v1/ToLeader.js';
import type { HostProbeResult } from '../../../proto/rpc/host-probe.js';
import { createNotLeaderError } from '../../loops/not-leader.js';
import type { Commit, Store } from '../../store/types.js';
import { findInvalidAgentField, truncateAgentTexts, toInvalidFieldError } from './agent-check.js';
import { NodeDependencyTracker } from './dependencies.js';
import { AssignmentFeed } from './feed.js';
import { HeartbeatMonitor } from './heartbeat-monitor.js';
import { AppliedIndexNotifier } from './index-waiters.js';
import type { NetworkProjection } from './networks/projection.js';
import { NetworkDistributor } from './networks/session-networks.js';
import { managerMessageCodec, SessionOutbox, type AgentStream } from './session.js';
import { computeConnectTimeout, computeGracePeriod, computeHeartbeatPeriod } from './timing.js';
import { Uplink, type LeaderRoute } from './uplink.js';

const ON_TIME_HEARTBEAT = managerMessageCodec.encode({ heartbeat: {} });
/**
 * The heartbeat period grows with the number of nodes. After the cluster has shrunk, the earlier, longer period is
 * still accepted for this long. That is enough for an agent that has not received the shorter period to find another
 * manager.
 */
const PERIOD_RETENTION: Millis = 120_000;

export interface SessionServerOptions {
  /** This manager's node. */
  self: { nodeId: string };
  store: Pick<Store, 'view' | 'watch'>;
  clock: Clock;
  random: Random;
  log: Log;
  /** Returns the managers' addresses (host:port), the leader first. */
  getManagerAddrs: () => string[];
  /** Returns undefined while there is no leader. */
  leader: () => LeaderRoute | undefined;
  /** Returns host:port of the leader. Undefined if there is none, or if it is this manager. */
  leaderAddr: () => string | undefined;
  /** Returns how late the managers' timers currently are, beyond the usual delay. */
  delay: () => Millis;
  probeHost: (addr: string) => Promise<HostProbeResult>;
  /**
   * Identifies the raft group and the manager's version. An agent can keep the network state from an earlier session
   * only if that session's manager had the same `source`.
   */
  source: string;
}

/** A node that asks for a session. */
export interface ConnectingNode {
  id: string;
  addr: string;
  /** The incarnation id of the node's daemon, which changes with each start. */
  start: string;
  /** A leader has refused this machine because it is a clone: another machine runs with the same node identity. */
  isCopy?: boolean;
}

/** The callbacks that the transport calls for one agent's stream. */
export interface AgentStreamEvents {
  receive(message: AgentMessage): void;
  /** The stream accepts messages again, after a `send` that returned false. */
  onDrain(): void;
  /** The stream has ended. */
  onClose(): void;
}

/** A session, with what each new leader must learn about it. */
interface SessionEntry {
  session: SessionOutbox;
  node: ConnectingNode;
  /** What the leader is told about the session's start. Undefined before the agent's hello. */
  arrival?: SessionArrival;
  /** The agent's announcement that it is shutting down. */
  shutdownNotice?: Farewell;
  /** The agent's last report of open requests, if a new leader needs it. */
  longRequests?: OpenRequests | undefined;
  /** The heartbeat period in the session's last welcome message. */
  period?: Millis;
  /** What the leader is told when the session ends. */
  departure: SessionDeparture;
}

export class SessionServer {
  readonly #options: SessionServerOptions;
  readonly #log: Log;
  /** By the id of the session. A node has two while the leader decides between them. */
  readonly #entries = new Map<string, SessionEntry>();
  readonly #applied = new AppliedIndexNotifier();
  readonly #uplink: Uplink;
  readonly #monitor: HeartbeatMonitor;
  readonly #networks: NetworkDistributor;
  readonly #feed: AssignmentFeed;
  /** The cluster's recent node counts. `#nodeCount` is the count at the last commit. */
  readonly #recentNodeCounts: RecentMax;
  #nodeCount = 0;
  #unwatch: Cancel | undefined;

  constructor(options: SessionServerOptions) {
    const { store, clock, delay } = options;
    const log = options.log.child({ component: 'sessions' });
    const commonOptions = { ...options, view: store.view, applied: this.#applied, log };
    this.#options = options;
    this.#log = log;
    this.#recentNodeCounts = new RecentMax(clock, PERIOD_RETENTION);
    this.#uplink = new Uplink({
      ...commonOptions,
      getHeartbeatPeriod: () => computeHeartbeatPeriod(store.view),
      getAgentWaitTimeout: () => computeConnectTimeout(store.view) + 2 * delay(),
      probeQuorum: async () => {
        const results = await Promise.all(options.getManagerAddrs().map((addr) => options.probeHost(addr)));
        return results.filter((result) => result === 'open').length > results.length / 2;
      },
      countLateSessions: () => this.#monitor.countLate(),
      onLinked: () => this.#announceAll(),
      onMessage: (message) => this.#handleLeaderMessage(message),
      onLost: () => this.#endAll(createNoLinkError(options.leaderAddr())),
    });
    this.#networks = new NetworkDistributor({
      ...commonOptions,
      sendToLeader: (message) => this.#uplink.send(message),
      findSession: (nodeId) => this.#feed.findSession(nodeId),
      scheduleFlush: (session) => this.#feed.scheduleFlush(session),
    });
    this.#feed = new AssignmentFeed({
      ...commonOptions,
      networks: this.#networks,
      onWelcome: ({ id }, period) => this.#watchAfterWelcome(getEntry(id), period),
    });
    const getEntry = (id: string): SessionEntry => must(this.#entries.get(id), 'a session that is watched');
    this.#monitor = new HeartbeatMonitor({
      clock,
      ping: (id) => this.#sendHeartbeat(getEntry(id).session),
      isHostResponsive: (id) => getEntry(id).session.isHostResponsive(),
      onSilent: (id) => this.#sendToLeader(getEntry(id), { busy: { is_busy: true } }),
      onRecovered: (id) => this.#sendToLeader(getEntry(id), { busy: { is_busy: false } }),
      onLost: (id, { isHostGone }) => this.#endSilentSession(getEntry(id), isHostGone),
    });
  }

  start(): void {
    const { store } = this.#options;
    this.#networks.rebuild();
    this.#nodeCount = store.view.nodes.size;
    this.#applied.advanceTo(store.view.index);
    this.#unwatch = store.watch((commit) => this.#handleCommit(commit));
    this.#uplink.start();
  }
  /**
   * Closes the link to the leader before the sessions. The leader then sees that this manager has gone, and gives its
   * agents time to find another manager.
   */
  stop(): void {
    this.#unwatch?.();
    this.#uplink.stop();
    this.#endAll(swarmError('RAFT_STOPPED', {}));
    this.#feed.stop();
    this.#networks.stop();
  }
  handleLeaderChange(): void {
    this.#uplink.handleLeaderChange();
  }
  /** The network records that nodes need, derived from this manager's store. */
  get projection(): NetworkProjection {
    return this.#networks.projection;
  }

  /** The longest heartbeat period that an agent of any manager may have, also if the cluster has just shrunk. */
  get longestPeriod(): Millis {
    const { view } = this.#options.store;
    return computeHeartbeatPeriod(view, Math.max(view.nodes.size, this.#recentNodeCounts.value));
  }

  /** Resolves when `open` need not wait any longer for a leader. */
  waitUntilReady(signal: AbortSignal): Promise<void> {
    return this.#uplink.waitUntilSettled(signal);
  }
  /** Accepts an agent's stream. Throws LIMIT_REACHED, and RAFT_NOT_LEADER without a link to the leader. */
  open(node: ConnectingNode, stream: AgentStream): AgentStreamEvents {
    const { store, random, delay, leaderAddr } = this.#options;
    if (!this.#uplink.isEstablished) throw createNoLinkError(leaderAddr());
    if (this.#entries.size >= limits.sessions_max)
      throw swarmError('LIMIT_REACHED', { what: 'the number of sessions', limit: limits.sessions_max });
    const close = (error?: Error): void => {
      this.#removeSession(entry, error);
      stream.close(error);
    };
    const session = new SessionOutbox({
      id: generateId(random),
      nodeId: node.id,
      stream: { ...stream, close },
      dependencies: new NodeDependencyTracker(store.view, node.id),
      networks: this.#networks.createCursor(node.id),
    });
    const entry: SessionEntry = { session, node, departure: { cause: 'closed', detail: '', closed_by_host: false } };
    this.#entries.set(session.id, entry);
    this.#monitor.watch(session.id, computeGracePeriod(computeHeartbeatPeriod(store.view), delay()));
    return {
      receive: (message) => this.#receive(entry, message),
      onDrain: () => session.handleDrain(),
      onClose: () => {
        if (session.isClosed) return;
        entry.departure.closed_by_host = stream.connection?.hasTimedOut() !== true;
        session.end();
      },
    };
  }

  /**
   * Sends a message to a node, after its pending changes. Returns false if the node has no session with this manager.
   */
  sendTo(nodeId: string, message: ManagerMessageInput): boolean {
    const session = this.#feed.findSession(nodeId);
    if (!session?.isStarted) return false;
    session.flush();
    session.send(message);
    return !session.isClosed;
  }

  /**
   * Handles one message of an agent. With a `withdrawal_request`, a node that is about to stop asks that no node sends
   * it new connections. A `network_report` is relayed with the store index that the node's network state reflects, or
   * with 0 if the node has not got all changes.
   */
  #receive(entry: SessionEntry, received: AgentMessage): void {
    const { session, arrival } = entry;
    if (session.isClosed) return;
    this.#monitor.recordHeartbeat(session.id);
    if (Boolean(arrival) === Boolean(received.hello)) {
      const expected = 'hello as the first message, once';
      return session.end(swarmError('INVALID_FIELD', { field: 'message', value: 'other', expected }));
    }
    if (received.heartbeat) return this.#sendHeartbeat(session);
    const invalidField = findInvalidAgentField(received);
    if (invalidField) {
      const error = toInvalidFieldError(invalidField);
      entry.departure = { cause: 'invalid', detail: error.message, closed_by_host: false };
      return session.end(error);
    }
    const message = truncateAgentTexts(received);
    if (message.hello) return this.#handleHello(entry, message.hello);
    if (message.network_ack) return this.#networks.handleAck(session, message.network_ack);
    if (message.open_requests) return this.#handleOpenRequests(entry, message.open_requests);
    if (message.withdrawal_request) return this.#networks.withdrawNode(session);
    if (message.network_report) {
      const report = message.network_report;
      const index = session.networkAcks.hasAllChanges(report.sequence) ? this.projection.index : 0;
      return this.#sendToLeader(entry, { checked: { report, index } });
    }
    if (message.description && arrival) arrival.description = message.description;
    if (message.farewell) entry.shutdownNotice = message.farewell;
    this.#sendToLeader(entry, { agent_message: message });
  }
  /** Most requests end within moments, and concern only this manager. The leader stores what becomes of the others. */
  #handleOpenRequests(entry: SessionEntry, open_requests: OpenRequests): void {
    const isForLeader = open_requests.long_task_ids.length + open_requests.cut_task_ids.length > 0;
    entry.longRequests = isForLeader ? open_requests : undefined;
    if (isForLeader) this.#sendToLeader(entry, { agent_message: { open_requests } });
    entry.session.networkAcks.setOpenRequests(open_requests.task_ids);
  }
  /**
   * Starts to expect heartbeats at `period`. The agent keeps its earlier period until the welcome message arrives,
   * which may be queued behind other messages. So if the earlier period was longer, the agent gets `extra` time.
   */
  #watchAfterWelcome(entry: SessionEntry, period: Millis): void {
    const extra = computeGracePeriod(Math.max(0, (entry.period ?? 0) - period), 0);
    entry.period = period;
    this.#monitor.watch(entry.session.id, computeGracePeriod(period, this.#options.delay()), extra);
  }
  #sendHeartbeat(session: SessionOutbox): void {
    const delay = Math.round(this.#options.delay());
    session.send(delay === 0 ? ON_TIME_HEARTBEAT : { heartbeat: { delay } });
  }
  /**
   * The node's heartbeats are not watched until the leader has answered, since that delay says nothing about the node.
   */
  #handleHello(entry: SessionEntry, hello: AgentHello): void {
    const { session, node } = entry;
    const { addr, start, isCopy = false } = node;
    entry.arrival = { addr, start, is_copy: isCopy, description: hello.description, continues: false };
    this.#monitor.forget(session.id);
    this.#networks.handleHello(session, hello);
    this.#announce(entry);
  }

  #announceAll(): void {
    for (const entry of this.#entries.values()) this.#announce(entry);
    this.#networks.handleNewLink();
  }
  /**
   * Tells the leader about the session. `continues`: it began before the current link. `busy`: its heartbeats are
   * missing, but its host answers.
   */
  #announce(entry: SessionEntry): void {
    const { session, arrival, shutdownNotice, longRequests } = entry;
    if (arrival) this.#sendToLeader(entry, { arrival: { ...arrival, continues: session.isStarted } });
    if (shutdownNotice) this.#sendToLeader(entry, { agent_message: { farewell: shutdownNotice } });
    if (longRequests) this.#sendToLeader(entry, { agent_message: { open_requests: longRequests } });
    if (this.#monitor.isSilent(session.id)) this.#sendToLeader(entry, { busy: { is_busy: true } });
  }
  /** If the link does not work, the message is lost. The agent repeats what matters after the next `welcome`. */
  #sendToLeader({ session }: SessionEntry, message: Partial<ToLeader>): void {
    this.#uplink.send({ node_id: session.nodeId, session_id: session.id, ...message });
  }

  /**
   * A `question` or `answer` is about whether nodes have applied a network change. The other messages are for one
   * session: the leader has admitted it, has stored its status report, ends it, or has a message for its agent.
   */
  #handleLeaderMessage(message: FromLeader): void {
    if (message.question) return this.#networks.handleQuestion(message.question);
    if (message.answer) return this.#networks.handleAnswer(message.answer);
    const session = this.#entries.get(message.session_id)?.session;
    if (!session) return;
    if (message.admitted)
      this.#applied.onApplied(message.admitted.index, () => session.isClosed || this.#feed.admit(session));
    else if (message.stored) session.send({ status_ack: message.stored });
    else if (message.end) session.end(toSessionEndError(message.end));
    else if (message.manager_message) {
      session.flush();
      session.send(message.manager_message);
    }
  }

  #handleCommit(commit: Commit): void {
    this.#recentNodeCounts.record(this.#nodeCount);
    this.#nodeCount = this.#options.store.view.nodes.size;
    if (commit.reset) {
      this.#endAll(swarmError('SESSION_RENEWED', { why: 'its manager has fallen behind the others' }));
      this.#networks.rebuild();
    }
    this.#feed.handleCommit(commit);
    this.#applied.advanceTo(commit.index);
  }

  /**
   * Ends a session whose heartbeats have stopped. Before that, a heartbeat tells the leader how many other sessions are
   * late: if many are, the managers may be at fault, and not this node.
   */
  #endSilentSession(entry: SessionEntry, isHostGone: boolean): void {
    this.#uplink.sendHeartbeat();
    if (isHostGone) entry.departure = { cause: 'silent', detail: '', closed_by_host: false };
    entry.session.end(swarmError('SESSION_RENEWED', { why: 'no heartbeat came in time' }));
  }
  #endAll(error: Error): void {
    for (const { session } of [...this.#entries.values()]) session.end(error);
  }
  #removeSession(entry: SessionEntry, error: Error | undefined): void {
    const { session, departure } = entry;
    this.#log.info({ node: session.nodeId, why: error ? getErrorMessage(error) : 'the agent left' }, 'session ended');
    this.#entries.delete(session.id);
    this.#monitor.forget(session.id);
    this.#feed.forget(session);
    this.#sendToLeader(entry, { departure });
    this.#networks.handleSessionEnd(session);
  }
}

/**
 * Returns the error for an agent that connects while there is no link to the leader. It uses RAFT_NOT_LEADER, because
 * agents of every version react to that code by trying the leader.
 */
function createNoLinkError(leader: string | undefined): SwarmError {
  if (leader === undefined) return createNotLeaderError(leader);
  return swarmError('RAFT_NOT_LEADER', { hint: `, and has no link to the leader at ${leader}` }, { leader });
}

/** A leader of a later version may name a code that this version does not know. */
function toSessionEndError({ code, text, manager }: SessionEnd): SwarmError {
  return new SwarmError(isErrorCode(code) ? code : 'SESSION_RENEWED', text, manager === '' ? {} : { leader: manager });
}
