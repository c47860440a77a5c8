/**
 * The dispatcher (the leader's side of the agents' sessions) during one raft term. Each manager (a "relay") forwards
 * its agents' sessions to the leader over one stream (its "link"). This file accepts the links, watches their
 * heartbeats, and dispatches their messages. A manager or node is "silent" while its heartbeats are missing.
 */
import { must } from '../../../lib/assert.js';
import type { Cancel } from '../../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../../lib/errors.js';
import type { FromLeader } from '../../../proto/gen/swarm/v1/FromLeader.js';
import type { ManagerMessageInput } from '../../../proto/gen/swarm/v1/ManagerMessage.js';
import type { ToLeader } from '../../../proto/gen/swarm/v1/ToLeader.js';
import { parseAddr } from '../../../proto/rpc/address.js';
import type { Commit } from '../../store/types.js';
import { buildFromLeaderMessage, type RelayLink, type RelayLinkEvents } from '../sessions/link.js';
import { HeartbeatMonitor } from '../sessions/heartbeat-monitor.js';
import type { NetworkProjection } from '../sessions/networks/projection.js';
import { managerMessageCodec } from '../sessions/session.js';
import { RELAY_GRACE } from '../sessions/timing.js';
import { SessionBalancer } from './session-balancer.js';
import { NetworkChecker } from './network-checks.js';
import { NodeStatusTracker, type NodeStatusOptions } from './node-status.js';
import { SessionHandler, type SessionHandlerOptions } from './session-handler.js';
import { SessionRegistry, sendToSession, sendSessionEnd, type SessionRelay } from './session-registry.js';
import { StatusWriter } from './status-writer.js';
import { WithdrawalCoordinator } from './withdrawal-rounds.js';

export interface DispatcherTermOptions
  extends SessionHandlerOptions, Pick<NodeStatusOptions, 'delay' | 'period' | 'getRaftSilence' | 'probeHost'> {
  /** Returns the network records that nodes need, derived from this manager's store. */
  projection: () => NetworkProjection;
}

/** A manager that opens a link to the leader. */
export type RelayCaller = Pick<SessionRelay, 'managerId' | 'connection'>;

export class DispatcherTerm {
  /** Queries nodes about their networks, and tests the network paths between them. */
  readonly checks: NetworkChecker;
  readonly #options: DispatcherTermOptions;
  readonly #registry = new SessionRegistry();
  readonly #writer: StatusWriter;
  readonly #nodes: NodeStatusTracker;
  readonly #handler: SessionHandler;
  /**
   * Before a task is stopped, confirms that all nodes have stopped sending it new connections (have "withdrawn" its
   * endpoint). It asks the relays in rounds, and must restart its round when the relays or their sessions change.
   */
  readonly #withdrawalRounds: WithdrawalCoordinator;
  readonly #balancer: SessionBalancer;
  /** Watches the heartbeats of the managers' links. */
  readonly #relayMonitor: HeartbeatMonitor;
  readonly #onSessionOpened: () => void;
  readonly #unwatch: Cancel;

  constructor(options: DispatcherTermOptions, onSessionOpened: () => void) {
    const { store, clock, log, projection } = options;
    const { view } = store;
    const registry = this.#registry;
    const { relays } = registry;
    const writer = new StatusWriter(store, log);
    this.#options = options;
    this.#onSessionOpened = onSessionOpened;
    this.#writer = writer;
    this.#nodes = new NodeStatusTracker({
      ...options,
      writer,
      port: parseAddr(options.self.addr).port,
      countLateSessions: () => [...relays.values()].reduce((sum, { lateSessionCount: late }) => sum + late, 0),
      hasSession: (nodeId) => registry.get(nodeId) !== undefined,
      endSession: (nodeId, error) => this.#handler.end(nodeId, error),
      onFailed: (nodeId) => this.#disconnectFailedNode(nodeId),
      onReconnectEnd: (nodeId) => this.#withdrawalRounds.stopWaitingForNode(nodeId),
    });
    this.#handler = new SessionHandler({ ...options, registry, writer, nodes: this.#nodes });
    const findReconnecting = (networkIds: readonly string[]): string[] =>
      [...this.#nodes.reconnecting].filter((nodeId) => projection().isNodeInNetworks(nodeId, networkIds));
    this.#withdrawalRounds = new WithdrawalCoordinator({ view, clock, relays, findReconnecting });
    this.#balancer = new SessionBalancer(view, clock);
    this.checks = new NetworkChecker({ ...options, view, sendTo: (nodeId, message) => this.sendTo(nodeId, message) });
    const relay = (managerId: string): SessionRelay => must(relays.get(managerId), 'a manager that is watched');
    this.#relayMonitor = new HeartbeatMonitor({
      clock,
      ping: (id) => this.#sendHeartbeat(relay(id)),
      isHostResponsive: async (id) => (await relay(id).connection?.isHostResponsive()) === true,
      onSilent: (id) => this.#handleSilentRelay(relay(id)),
      onRecovered: (id) => this.#handleRecoveredRelay(relay(id)),
      onLost: (id, { isHostGone }) => this.#handleLostRelay(relay(id), createHeartbeatTimeoutError(), isHostGone),
    });
    this.#nodes.start();
    if (view.cluster()?.tests_paths)
      this.checks.paths
        .storeState()
        .catch((error: unknown) =>
          log.warn({ err: getErrorMessage(error) }, 'cannot end the path test of the last leader'),
        );
    this.#unwatch = store.watch((commit) => this.#handleCommit(commit));
  }

  /** Closes the managers' links with `error`. The managers keep their sessions for the next leader. */
  async stop(error: Error): Promise<void> {
    this.#unwatch();
    this.#relayMonitor.clear();
    this.#nodes.stop();
    this.#withdrawalRounds.clear();
    this.checks.stop(error);
    for (const relay of [...this.#registry.relays.values()]) this.#closeRelay(relay, error);
    await this.#writer.stop();
  }

  get sessions(): number {
    return this.#registry.size;
  }
  /** Returns false if the node has no session. */
  sendTo(nodeId: string, message: ManagerMessageInput): boolean {
    const session = this.#registry.get(nodeId);
    if (session) sendToSession(session, { manager_message: managerMessageCodec.encode(message) });
    return session !== undefined;
  }

  /**
   * Accepts a manager's link, and ends that manager's earlier link. If the caller is not a manager, closes the link and
   * returns undefined.
   */
  accept(caller: RelayCaller, link: RelayLink<FromLeader>): RelayLinkEvents<ToLeader> | undefined {
    const { clock } = this.#options;
    const { relays } = this.#registry;
    const { managerId } = caller;
    if (!this.#isManager(managerId)) return void link.close(createNotManagerError(managerId));
    const previous = relays.get(managerId);
    if (previous) this.#handleLostRelay(previous, swarmError('CANCELLED', { why: 'the manager has a newer link' }));
    const relay: SessionRelay = { ...caller, link, since: clock.monotonic(), sessions: new Set(), lateSessionCount: 0 };
    relays.set(managerId, relay);
    this.#watchRelay(relay);
    this.#withdrawalRounds.restart();
    const isCurrent = (): boolean => relays.get(managerId) === relay;
    return {
      onMessage: (message) => void (isCurrent() && this.#receive(relay, message)),
      onEnd: (error) => void (isCurrent() && this.#handleLostRelay(relay, error)),
    };
  }

  /**
   * Handles one message of a manager, which is one of:
   * - `beat`: the manager's heartbeat.
   * - `question`, `answer`: about whether nodes have applied a network change.
   * - `arrival`, `departure`: a session starts or ends. With `continues`, a leader has admitted that session before.
   * - `agent_message`, `checked`: an agent's own message, or its response to a network check.
   * - `busy`: an agent's heartbeats are missing, although its host answers.
   */
  #receive(relay: SessionRelay, message: ToLeader): void {
    const { node_id: nodeId, session_id: sessionId, beat, question, answer, arrival, departure } = message;
    this.#relayMonitor.recordHeartbeat(relay.managerId);
    if (beat) {
      relay.lateSessionCount = beat.late_sessions;
      this.#watchRelay(relay);
      this.#sendHeartbeat(relay);
      return this.#rebalance();
    }
    if (question) return this.#withdrawalRounds.handleQuestion(relay, question);
    if (answer) return this.#withdrawalRounds.handleAnswer(relay, answer.id);
    if (arrival) {
      const { addr, continues } = arrival;
      if (this.#handler.register({ nodeId, sessionId, relay, addr, continues }, arrival) && !continues)
        this.#onSessionOpened();
      return;
    }
    const registered = this.#registry.get(nodeId);
    const session = registered?.relay === relay && registered.sessionId === sessionId ? registered : undefined;
    if (departure) return this.#handler.handleDeparture(nodeId, session, departure);
    if (!session) return;
    if (message.agent_message) this.#handler.handleMessage(session, message.agent_message);
    else if (message.checked) this.checks.handleResponse(message.checked);
    else if (message.busy) {
      session.isSilent = message.busy.is_busy;
      this.#nodes.setSilent(nodeId, session.isSilent);
    }
  }
  /**
   * Expects heartbeats from the relay. The timeout grows with `delay()`, which is how late the managers' timers run
   * under load.
   */
  #watchRelay({ managerId }: SessionRelay): void {
    this.#relayMonitor.watch(managerId, RELAY_GRACE + 2 * this.#options.delay());
  }
  #sendHeartbeat({ link }: SessionRelay): void {
    link.send(buildFromLeaderMessage({ beat: { index: this.#options.store.view.index } }));
  }
  /**
   * Handles a manager whose heartbeats are missing. Its link stays open. The manager's own agent counts as silent, like
   * the manager. The other agents will look for another manager.
   */
  #handleSilentRelay({ managerId, sessions }: SessionRelay): void {
    for (const { nodeId } of sessions) {
      if (nodeId === managerId) this.#nodes.setSilent(nodeId, true);
      else this.#nodes.managerLost(nodeId);
    }
    this.#withdrawalRounds.restart();
  }
  #handleRecoveredRelay({ sessions }: SessionRelay): void {
    for (const { nodeId, isSilent = false } of sessions) this.#nodes.setSilent(nodeId, isSilent);
  }
  /**
   * Ends the connections of a node that has failed. Otherwise, tasks that are to be stopped would wait for this node to
   * confirm that it sends them no more connections.
   */
  #disconnectFailedNode(nodeId: string): void {
    this.#handler.end(nodeId, swarmError('SESSION_RENEWED', { why: 'no heartbeat came in time' }));
    const relay = this.#registry.relays.get(nodeId);
    if (relay && this.#relayMonitor.isSilent(nodeId)) this.#handleLostRelay(relay, createHeartbeatTimeoutError());
  }
  /**
   * Moves sessions between managers. Does nothing while nodes are still reconnecting, or while the managers are too
   * busy for handshakes, which shows as a `delay` of their timers.
   */
  #rebalance(): void {
    if (this.#nodes.reconnecting.size > 0 || this.#options.delay() > 0) return;
    const moves = this.#balancer.planMoves(this.#registry.relays.values());
    for (const { session, to } of moves) {
      this.#registry.delete(session);
      sendSessionEnd(session, swarmError('SESSION_RENEWED', { why: `${to} has fewer sessions` }, { leader: to }));
      this.#nodes.managerLost(session.nodeId);
    }
    if (moves.length > 0) this.#withdrawalRounds.restart();
  }

  #handleCommit({ events }: Commit): void {
    for (const { kind, action, object } of events) {
      if (kind !== 'node') continue;
      const { id } = object;
      if (action === 'remove') {
        this.#handler.end(id, swarmError('NODE_REMOVED', { id }));
        this.#nodes.forget(id);
      }
      // End the link of a node that is no longer a manager. Its copy of the cluster store gets no more commits, so its
      // agents, including its own, would not learn that it was removed.
      const relay = this.#registry.relays.get(id);
      if (relay && !this.#isManager(id)) this.#handleLostRelay(relay, createNotManagerError(id));
    }
  }
  #isManager(nodeId: string): boolean {
    const { self, store } = this.#options;
    return nodeId === self.nodeId || Boolean(store.view.nodes.get(nodeId)?.manager_status);
  }

  #handleLostRelay(relay: SessionRelay, error: Error, isHostGone = false): void {
    const { managerId: manager } = relay;
    const nodeIds = [...relay.sessions].map(({ nodeId }) => nodeId);
    this.#options.log.info(
      { manager, sessions: nodeIds.length, why: getErrorMessage(error) },
      'the link of a manager has ended',
    );
    this.#closeRelay(relay, error);
    for (const nodeId of nodeIds) {
      if (isHostGone && nodeId === manager) this.#nodes.sessionEnded(nodeId, 'gone');
      else this.#nodes.managerLost(nodeId);
    }
    this.#withdrawalRounds.restart();
  }
  #closeRelay(relay: SessionRelay, error: Error): void {
    this.#registry.relays.delete(relay.managerId);
    this.#relayMonitor.forget(relay.managerId);
    for (const session of [...relay.sessions]) this.#registry.delete(session);
    relay.link.close(error);
  }
}

const createHeartbeatTimeoutError = (): Error => swarmError('CANCELLED', { why: 'no heartbeat came in time' });
const createNotManagerError = (id: string): Error =>
  swarmError('ROLE_REFUSED', { method: 'serving agents', needed_role: 'manager', id, role: 'worker' });
