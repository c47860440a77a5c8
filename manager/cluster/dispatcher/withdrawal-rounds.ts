/**
 * Runs on the leader, and coordinates connection draining: a task is stopped only after all nodes have stopped sending
 * it new connections (have "withdrawn" its endpoint). A manager asks the leader whether all nodes have applied the
 * network changes up to a raft index (sessions/networks/withdrawals.ts). Each such question starts a "round".
 *
 * A round first waits for the nodes in these networks that are reconnecting, since they still use their old network
 * state. Other nodes without a session are not waited for. Then it asks each manager, through its `SessionRelay` (that
 * manager's connection to the leader), about the nodes that are connected to it. When all have confirmed, the requester
 * gets its answer.
 */
import type { Cancel, Clock } from '../../../lib/clock.js';
import type { InForceQuestion } from '../../../proto/gen/swarm/v1/InForceQuestion.js';
import type { StoreView } from '../../store/types.js';
import { buildFromLeaderMessage } from '../sessions/link.js';
import { computeWithdrawalTimeout } from '../sessions/networks/withdrawals.js';
import type { SessionRelay } from './session-registry.js';

export interface WithdrawalRoundsOptions {
  view: StoreView;
  clock: Clock;
  relays: ReadonlyMap<string, SessionRelay>;
  /** Returns the nodes that are looking for a manager, and may send connections into the networks. */
  findReconnecting: (networkIds: readonly string[]) => string[];
}

interface Round {
  requester: SessionRelay;
  /** Asks whether the changes to some networks, up to a store index, are applied ("in force") on all nodes. */
  question: InForceQuestion;
  pendingNodes: Set<string>;
  /** The managers that have yet to answer. Filled once `pendingNodes` is empty. */
  pendingRelays: Set<SessionRelay>;
  cancelTimeout: Cancel;
}

export class WithdrawalCoordinator {
  readonly #options: WithdrawalRoundsOptions;
  /** By round id, which is the id of the question that the leader sends to the managers. */
  readonly #rounds = new Map<number, Round>();
  #lastRoundId = 0;

  constructor(options: WithdrawalRoundsOptions) {
    this.#options = options;
  }

  /**
   * Begins a round. The requesting manager may know that a task status is committed before its own copy of the cluster
   * store has that status, so its index may be too low. The round therefore uses the leader's index, if that is higher.
   */
  handleQuestion(requester: SessionRelay, question: InForceQuestion): void {
    const { view, clock, findReconnecting } = this.#options;
    const id = ++this.#lastRoundId;
    const round: Round = {
      requester,
      question: { ...question, index: Math.max(question.index, view.index) },
      pendingNodes: new Set(findReconnecting(question.network_ids)),
      pendingRelays: new Set(),
      cancelTimeout: clock.after(computeWithdrawalTimeout(question, view), () => this.#rounds.delete(id)),
    };
    this.#rounds.set(id, round);
    if (round.pendingNodes.size === 0) this.#queryRelays(id, round);
  }
  handleAnswer(relay: SessionRelay, id: number): void {
    const round = this.#rounds.get(id);
    if (!round?.pendingRelays.delete(relay) || round.pendingRelays.size > 0) return;
    this.#drop(id);
    round.requester.link.send(buildFromLeaderMessage({ answer: { id: round.question.id } }));
  }
  stopWaitingForNode(nodeId: string): void {
    for (const [id, round] of this.#rounds)
      if (round.pendingNodes.delete(nodeId) && round.pendingNodes.size === 0) this.#queryRelays(id, round);
  }
  /** Begins all rounds again, because more nodes are looking for a manager, or a manager is gone. */
  restart(): void {
    for (const [id, { requester, question }] of [...this.#rounds]) {
      this.#drop(id);
      if (this.#options.relays.get(requester.managerId) === requester) this.handleQuestion(requester, question);
    }
  }
  clear(): void {
    for (const id of [...this.#rounds.keys()]) this.#drop(id);
  }

  #queryRelays(id: number, round: Round): void {
    round.pendingRelays = new Set(this.#options.relays.values());
    for (const { link } of round.pendingRelays)
      link.send(buildFromLeaderMessage({ question: { ...round.question, id } }));
  }
  #drop(id: number): void {
    this.#rounds.get(id)?.cancelTimeout();
    this.#rounds.delete(id);
  }
}
