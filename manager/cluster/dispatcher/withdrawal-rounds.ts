/**
 * A task is stopped only after all nodes have withdrawn its endpoint. For that, a manager asks the leader whether all
 * nodes have applied the network changes up to a store index (sessions/networks/withdrawals.ts). This file answers each
 * such question in a round.
 *
 * A round first waits for the nodes in these networks that are reconnecting, since they still use their old records.
 * Then it asks each manager (relay) about its nodes. Other nodes without a session are not waited for.
 */
import type { Cancel, Clock } from '../../../lib/clock.js';
import type { InForceQuestion } from '../../../proto/gen/swarm/v1/InForceQuestion.js';
import type { StoreView } from '../../store/types.js';
import { fromLeader } from '../sessions/link.js';
import { patienceFor } from '../sessions/networks/withdrawals.js';
import type { SessionRelay } from './session-registry.js';

export interface RoundsOptions {
  view: StoreView;
  clock: Clock;
  relays: ReadonlyMap<string, SessionRelay>;
  /** Returns the nodes that are looking for a manager, and may send connections into the networks. */
  findReconnecting: (networkIds: readonly string[]) => string[];
}

interface Round {
  asker: SessionRelay;
  question: InForceQuestion;
  nodes: Set<string>;
  /** The managers that have yet to answer. Filled once `pendingNodes` is empty. */
  relays: Set<SessionRelay>;
  cancel: Cancel;
}

export class WithdrawalRounds {
  readonly #options: RoundsOptions;
  /** By round id, which is the id of the question that the leader sends to the managers. */
  readonly #rounds = new Map<number, Round>();
  #begun = 0;

  constructor(options: RoundsOptions) {
    this.#options = options;
  }

  /**
   * Begins a round. The requester's store may still lack a status that it knows to be committed, so the leader's index
   * counts too.
   */
  asked(asker: SessionRelay, question: InForceQuestion): void {
    const { view, clock, findReconnecting } = this.#options;
    const id = ++this.#begun;
    const round: Round = {
      asker,
      question: { ...question, index: Math.max(question.index, view.index) },
      nodes: new Set(findReconnecting(question.network_ids)),
      relays: new Set(),
      cancel: clock.after(patienceFor(question, view), () => this.#rounds.delete(id)),
    };
    this.#rounds.set(id, round);
    if (round.nodes.size === 0) this.#askAll(id, round);
  }
  answered(relay: SessionRelay, id: number): void {
    const round = this.#rounds.get(id);
    if (!round?.relays.delete(relay) || round.relays.size > 0) return;
    this.#drop(id);
    round.asker.link.send(fromLeader({ answer: { id: round.question.id } }));
  }
  endWaitFor(nodeId: string): void {
    for (const [id, round] of this.#rounds)
      if (round.nodes.delete(nodeId) && round.nodes.size === 0) this.#askAll(id, round);
  }
  /** Begins all rounds again, because more nodes are looking for a manager, or a manager is gone. */
  restart(): void {
    for (const [id, { asker, question }] of [...this.#rounds]) {
      this.#drop(id);
      if (this.#options.relays.get(asker.managerId) === asker) this.asked(asker, question);
    }
  }
  clear(): void {
    for (const id of [...this.#rounds.keys()]) this.#drop(id);
  }

  #askAll(id: number, round: Round): void {
    round.relays = new Set(this.#options.relays.values());
    for (const { link } of round.relays) link.send(fromLeader({ question: { ...round.question, id } }));
  }
  #drop(id: number): void {
    this.#rounds.get(id)?.cancel();
    this.#rounds.delete(id);
  }
}
