/**
 * Tracks the callers that wait for the result of a raft proposal, and resolves or rejects each when the outcome is
 * known, or can no longer be learned.
 */
import type { Millis } from '../lib/clock.js';
import { SwarmError, swarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import type { ForwardOutcome } from './forward-state.js';
import type { Waiter } from './waiters.js';

interface AppendedProposal<Result> {
  readonly term: number;
  readonly waiter: Waiter<Result>;
  /**
   * When the caller stops waiting. Undefined while this member is the leader, because it is then certain to learn the
   * outcome.
   */
  deadline: Millis | undefined;
}

/** An applied entry. Raft's own entries have no result. */
interface AppliedEntry<Result> {
  readonly term: number;
  readonly result: { readonly value: Result } | undefined;
}

const createUnknownOutcomeError = (): Error => swarmError('RAFT_OUTCOME_UNKNOWN', {});

/**
 * Callers that wait until their proposal is applied here. This member proposed it as the leader, or forwarded it to the
 * leader.
 */
export class ProposalWaiters<Result> {
  /** By index: proposals that are in the leader's log. */
  readonly #appended = new Map<number, AppendedProposal<Result>>();
  /** Proposals that were forwarded to the leader, and have no reply yet, by their sequence number. */
  readonly #forwarded = new Map<number, { readonly waiter: Waiter<Result>; deadline: Millis }>();
  /**
   * Recently applied entries by index, kept while there are forwarded proposals. The reply to one may arrive after its
   * entry was applied.
   */
  readonly #recent = new Map<number, AppliedEntry<Result>>();

  addAppended(index: number, term: number, waiter: Waiter<Result>, deadline?: Millis): void {
    this.#appended.get(index)?.waiter.reject(createUnknownOutcomeError()); // from a term that has ended
    this.#appended.set(index, { term, waiter, deadline });
  }
  addForwarded(number: number, waiter: Waiter<Result>, deadline: Millis): void {
    this.#forwarded.set(number, { waiter, deadline });
  }
  /**
   * Sets a new deadline for the forwarded proposals after `number`, which was just answered. They may have been queued
   * behind it, since only a limited amount is in flight to the leader.
   */
  extendDeadlines(number: number, deadline: Millis): void {
    for (const [otherNumber, forwarded] of this.#forwarded) if (otherNumber > number) forwarded.deadline = deadline;
  }
  /**
   * Handles the leader's reply to a forwarded proposal. The reply gives the entry's index and term, unless the proposal
   * was `refused` or its fate is `unknown`.
   */
  settle(outcome: ForwardOutcome, appliedIndex: number): void {
    const forwarded = this.#forwarded.get(outcome.number);
    if (!forwarded) return;
    const { waiter, deadline } = forwarded;
    this.#forwarded.delete(outcome.number);
    if ('unknown' in outcome) return waiter.reject(createUnknownOutcomeError());
    if ('refused' in outcome) {
      return waiter.reject(new SwarmError(outcome.refused.code, outcome.refused.message));
    }
    const { index, term } = outcome;
    this.addAppended(index, term, waiter, deadline);
    if (index > appliedIndex) return;
    const recent = this.#recent.get(index);
    if (recent) this.handleApplied(index, recent);
    else this.rejectUpTo(index);
  }
  handleApplied(index: number, { term, result }: AppliedEntry<Result>): void {
    const proposal = this.#appended.get(index);
    this.#appended.delete(index);
    if (proposal?.term === term && result) proposal.waiter.resolve(result.value);
    else proposal?.waiter.reject(createUnknownOutcomeError()); // another leader's entry has this index
    if (this.#forwarded.size === 0) return this.#recent.clear();
    this.#recent.set(index, { term, result });
    const [oldest] = this.#recent.keys();
    if (this.#recent.size > limits.raft_results_kept_max && oldest !== undefined) this.#recent.delete(oldest);
  }
  /** Rejects the proposals up to `index`. A snapshot replaced their entries, so their results are unknown. */
  rejectUpTo(index: number): void {
    this.#rejectWhere((entryIndex) => entryIndex <= index, createUnknownOutcomeError);
  }
  /**
   * Sets a deadline after this member lost the leadership. Its entries may still be committed, but that is not certain.
   */
  handleLeadershipLost(deadline: Millis): void {
    for (const proposal of this.#appended.values()) proposal.deadline ??= deadline;
  }
  /**
   * Rejects expired proposals. `withdraw` returns true if it is certain that no leader has received the proposal. Only
   * then is the error `reason`; otherwise it is RAFT_OUTCOME_UNKNOWN.
   */
  expire(now: Millis, withdraw: (number: number) => boolean, reason: () => Error): void {
    this.#rejectWhere((_, { deadline }) => deadline !== undefined && deadline <= now, createUnknownOutcomeError);
    for (const [number, { waiter, deadline }] of this.#forwarded) {
      if (deadline > now) continue;
      this.#forwarded.delete(number);
      waiter.reject(withdraw(number) ? reason() : createUnknownOutcomeError());
    }
  }
  rejectAll(reason: () => Error): void {
    this.#rejectWhere(() => true, reason);
    for (const { waiter } of this.#forwarded.values()) waiter.reject(reason());
    this.#forwarded.clear();
  }
  #rejectWhere(matches: (index: number, proposal: AppendedProposal<Result>) => boolean, reason: () => Error): void {
    for (const [index, proposal] of this.#appended) {
      if (!matches(index, proposal)) continue;
      this.#appended.delete(index);
      proposal.waiter.reject(reason());
    }
  }
}
