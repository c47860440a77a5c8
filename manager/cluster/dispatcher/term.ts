/**
 * The dispatcher's work during one term of the leader. Each manager (a "relay") forwards its agents' sessions to the
 * leader over one stream (its "link"). This file accepts the links, watches their heartbeats, and dispatches their
 * messages.
 */
import { must } from '../../../lib/assert.js';
import type { Cancel } from '../../../lib/clock.js';
import { messageOf, swarmError } from '../../../lib/errors.js';
import type { FromLeader } from '../../../proto/gen/swarm/v1/FromLeader.js';
import type { ManagerMessageInput } from '../../../proto/gen/swarm/v1/ManagerMessage.js';
import type { ToLeader } from '../../../proto/gen/swarm/v1/ToLeader.js';
import { parseAddr } from '../../../proto/rpc/address.js';
import type { Commit } from '../../store/types.js';
import { fromLeader, type Link, type LinkEvents } from '../sessions/link.js';
import { HeartbeatMonitor } from '../sessions/heartbeat-monitor.js';
import type { NetworkProjection } from '../sessions/networks/projection.js';
import { managerMessages } from '../sessions/session.js';
import { RELAY_GRACE } from '../sessions/timing.js';
import { Balance } from './balance.js';
import { NetworkChecks } from './network-checks.js';
import { NodeStatusTracker, type NodeStatusOptions } from './node-status.js';
import { SessionHandler, type SessionHandlerOptions } from './session-handler.js';
import { SessionRegistry, sendToSession, sendSessionEnd, type SessionRelay } from './session-registry.js';
import { StatusWriter } from './status-writer.js';
import { WithdrawalRounds } from './withdrawal-rounds.js';

export interface TermOptions
  extends SessionHandlerOptions, Pick<NodeStatusOptions, 'delay' | 'period' | 'silenceOf' | 'probeHost'> {
  /** Returns the network records that nodes need, derived from this manager's store. */
  projection: () => NetworkProjection;
}

/** A manager that opens a link to the leader. */
export type RelayCaller = Pick<SessionRelay, 'managerId' | 'connection'>;

export class Term {
  readonly checks: NetworkChecks;
  readonly #options: TermOptions;
  readonly #registry = new SessionRegistry();
  readonly #writer: StatusWriter;
  readonly #nodes: NodeStatusTracker;
  readonly #handler: SessionHandler;
  readonly #rounds: WithdrawalRounds;
  readonly #balance: Balance;
  /** Watches the heartbeats of the managers' links. */
  readonly #monitor: HeartbeatMonitor;
  readonly #onOpened: () => void;
  readonly #unwatch: Cancel;

  constructor(options: TermOptions, onOpened: () => void) {
    const { store, clock, log, projection } = options;
    const { view } = store;
    const registry = this.#registry;
    const { relays } = registry;
    const writer = new StatusWriter(store, log);
    this.#options = options;
    this.#onOpened = onOpened;
    this.#writer = writer;
    this.#nodes = new NodeStatusTracker({
      ...options,
      writer,
      port: parseAddr(options.self.addr).port,
      countLateSessions: () => [...relays.values()].reduce((sum, { late }) => sum + late, 0),
      hasSession: (nodeId) => registry.get(nodeId) !== undefined,
      endSession: (nodeId, error) => this.#handler.end(nodeId, error),
      onFailed: (nodeId) => this.#disconnect(nodeId),
      onReconnectEnd: (nodeId) => this.#rounds.endWaitFor(nodeId),
    });
    this.#handler = new SessionHandler({ ...options, registry, writer, nodes: this.#nodes });
    const findReconnecting = (networkIds: readonly string[]): string[] =>
      [...this.#nodes.reconnecting].filter((nodeId) => projection().takesPart(nodeId, networkIds));
    this.#rounds = new WithdrawalRounds({ view, clock, relays, findReconnecting });
    this.#balance = new Balance(view, clock);
    this.checks = new NetworkChecks({ ...options, view, sendTo: (nodeId, message) => this.sendTo(nodeId, message) });
    const relay = (managerId: string): SessionRelay => must(relays.get(managerId), 'a manager that is watched');
    this.#monitor = new HeartbeatMonitor({
      clock,
      ping: (id) => this.#answerBeat(relay(id)),
      isHostResponsive: async (id) => (await relay(id).connection?.isHostResponsive()) === true,
      onSilent: (id) => this.#handleSilentRelay(relay(id)),
      onRecovered: (id) => this.#handleRecoveredRelay(relay(id)),
      onLost: (id, { isHostGone }) => this.#lose(relay(id), noBeat(), isHostGone),
    });
    this.#nodes.start();
    if (view.cluster()?.tests_paths)
      this.checks.paths
        .storeState()
        .catch((error: unknown) => log.warn({ err: messageOf(error) }, 'cannot end the path test of the last leader'));
    this.#unwatch = store.watch((commit) => this.#handleCommit(commit));
  }

  /** Closes the managers' links with `error`. The managers keep their sessions for the next leader. */
  async stop(error: Error): Promise<void> {
    this.#unwatch();
    this.#monitor.clear();
    this.#nodes.stop();
    this.#rounds.clear();
    this.checks.stop(error);
    for (const relay of [...this.#registry.relays.values()]) this.#close(relay, error);
    await this.#writer.stop();
  }

  get sessions(): number {
    return this.#registry.size;
  }
  /** Returns false if the node has no session. */
  sendTo(nodeId: string, message: ManagerMessageInput): boolean {
    const session = this.#registry.get(nodeId);
    if (session) sendToSession(session, { manager_message: managerMessages.encode(message) });
    return session !== undefined;
  }

  /**
   * Accepts a manager's link, and ends that manager's earlier link. If the caller is not a manager, closes the link and
   * returns undefined.
   */
  accept(caller: RelayCaller, link: Link<FromLeader>): LinkEvents<ToLeader> | undefined {
    const { clock } = this.#options;
    const { relays } = this.#registry;
    const { managerId } = caller;
    if (!this.#isManager(managerId)) return void link.close(noManager(managerId));
    const before = relays.get(managerId);
    if (before) this.#lose(before, swarmError('CANCELLED', { why: 'the manager has a newer link' }));
    const relay: SessionRelay = { ...caller, link, since: clock.monotonic(), sessions: new Set(), late: 0 };
    relays.set(managerId, relay);
    this.#watch(relay);
    this.#rounds.restart();
    const isCurrent = (): boolean => relays.get(managerId) === relay;
    return {
      onMessage: (message) => void (isCurrent() && this.#receive(relay, message)),
      onEnd: (error) => void (isCurrent() && this.#lose(relay, error)),
    };
  }

  #receive(relay: SessionRelay, message: ToLeader): void {
    const { node_id: nodeId, session_id: sessionId, beat, question, answer, arrival, departure } = message;
    this.#monitor.recordHeartbeat(relay.managerId);
    if (beat) {
      relay.late = beat.late_sessions;
      this.#watch(relay);
      this.#answerBeat(relay);
      return this.#rebalance();
    }
    if (question) return this.#rounds.asked(relay, question);
    if (answer) return this.#rounds.answered(relay, answer.id);
    if (arrival) {
      const { addr, continues } = arrival;
      if (this.#handler.register({ nodeId, sessionId, relay, addr, continues }, arrival) && !continues)
        this.#onOpened();
      return;
    }
    const found = this.#registry.get(nodeId);
    const session = found?.relay === relay && found.sessionId === sessionId ? found : undefined;
    if (departure) return this.#handler.handleDeparture(nodeId, session, departure);
    if (!session) return;
    if (message.agent_message) this.#handler.handleMessage(session, message.agent_message);
    else if (message.checked) this.checks.answered(message.checked);
    else if (message.busy) {
      session.isSilent = message.busy.is_busy;
      this.#nodes.setSilent(nodeId, session.isSilent);
    }
  }
  #watch({ managerId }: SessionRelay): void {
    this.#monitor.watch(managerId, RELAY_GRACE + 2 * this.#options.delay());
  }
  #answerBeat({ link }: SessionRelay): void {
    link.send(fromLeader({ beat: { index: this.#options.store.view.index } }));
  }
  /**
   * The link stays open. The manager's own agent counts as silent, like the manager. The other agents will look for
   * another manager.
   */
  #handleSilentRelay({ managerId, sessions }: SessionRelay): void {
    for (const { nodeId } of sessions) {
      if (nodeId === managerId) this.#nodes.setSilent(nodeId, true);
      else this.#nodes.managerLost(nodeId);
    }
    this.#rounds.restart();
  }
  #handleRecoveredRelay({ sessions }: SessionRelay): void {
    for (const { nodeId, isSilent = false } of sessions) this.#nodes.setSilent(nodeId, isSilent);
  }
  /** Ends the connections of a node that has failed, so that no stop of a task waits for the node's confirmation. */
  #disconnect(nodeId: string): void {
    this.#handler.end(nodeId, swarmError('SESSION_RENEWED', { why: 'no heartbeat came in time' }));
    const relay = this.#registry.relays.get(nodeId);
    if (relay && this.#monitor.isSilent(nodeId)) this.#lose(relay, noBeat());
  }
  /**
   * Moves sessions between managers. Does nothing while nodes are still reconnecting, or while the managers are too
   * busy for handshakes.
   */
  #rebalance(): void {
    if (this.#nodes.reconnecting.size > 0 || this.#options.delay() > 0) return;
    const moves = this.#balance.next(this.#registry.relays.values());
    for (const { session, to } of moves) {
      this.#registry.delete(session);
      sendSessionEnd(session, swarmError('SESSION_RENEWED', { why: `${to} has fewer sessions` }, { leader: to }));
      this.#nodes.managerLost(session.nodeId);
    }
    if (moves.length > 0) this.#rounds.restart();
  }

  #handleCommit({ events }: Commit): void {
    for (const { kind, action, object } of events) {
      if (kind !== 'node') continue;
      const { id } = object;
      if (action === 'remove') {
        this.#handler.end(id, swarmError('NODE_REMOVED', { id }));
        this.#nodes.forget(id);
      }
      // A former manager's store gets no more commits, so its agents, including its own, would not learn of its
      // removal.
      const relay = this.#registry.relays.get(id);
      if (relay && !this.#isManager(id)) this.#lose(relay, noManager(id));
    }
  }
  #isManager(nodeId: string): boolean {
    const { self, store } = this.#options;
    return nodeId === self.nodeId || Boolean(store.view.nodes.get(nodeId)?.manager_status);
  }

  #lose(relay: SessionRelay, error: Error, isHostGone = false): void {
    const { managerId: manager } = relay;
    const nodeIds = [...relay.sessions].map(({ nodeId }) => nodeId);
    this.#options.log.info(
      { manager, sessions: nodeIds.length, why: messageOf(error) },
      'the link of a manager has ended',
    );
    this.#close(relay, error);
    for (const nodeId of nodeIds) {
      if (isHostGone && nodeId === manager) this.#nodes.sessionEnded(nodeId, 'gone');
      else this.#nodes.managerLost(nodeId);
    }
    this.#rounds.restart();
  }
  #close(relay: SessionRelay, error: Error): void {
    this.#registry.relays.delete(relay.managerId);
    this.#monitor.forget(relay.managerId);
    for (const session of [...relay.sessions]) this.#registry.delete(session);
    relay.link.close(error);
  }
}

const noBeat = (): Error => swarmError('CANCELLED', { why: 'no heartbeat came in time' });
const noManager = (id: string): Error =>
  swarmError('ROLE_REFUSED', { method: 'serving agents', needed_role: 'manager', id, role: 'worker' });
