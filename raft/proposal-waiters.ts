import type { Millis } from '../lib/clock.js';
import { SwarmError, swarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import type { Placement } from './forward-state.js';
import type { Waiter } from './waiters.js';

interface Placed<Result> {
  readonly term: number;
  readonly waiter: Waiter<Result>;
  /** Undefined while this member leads, because then it learns the outcome for certain. */
  deadline: Millis | undefined;
}

/** An applied entry. Raft's own entries have no result. */
interface Applied<Result> {
  readonly term: number;
  readonly result: { readonly value: Result } | undefined;
}

const unknown = (): Error => swarmError('RAFT_OUTCOME_UNKNOWN', {});

/**
 * Callers that wait until their proposal is applied here. This member proposed it as the leader, or forwarded it to the
 * leader.
 */
export class ProposalWaiters<Result> {
  /** By index: proposals that are in the leader's log. */
  readonly #placed = new Map<number, Placed<Result>>();
  /** By number: forwarded proposals without a reply. */
  readonly #forwarded = new Map<number, { readonly waiter: Waiter<Result>; deadline: Millis }>();
  /**
   * Recently applied entries by index, kept while there are forwarded proposals. The reply to one may arrive after its
   * entry was applied.
   */
  readonly #recent = new Map<number, Applied<Result>>();

  place(index: number, term: number, waiter: Waiter<Result>, deadline?: Millis): void {
    this.#placed.get(index)?.waiter.reject(unknown()); // from a term that has ended
    this.#placed.set(index, { term, waiter, deadline });
  }
  forward(number: number, waiter: Waiter<Result>, deadline: Millis): void {
    this.#forwarded.set(number, { waiter, deadline });
  }
  /**
   * Sets a new deadline for the forwarded proposals after `number`, which was just answered. They may have been queued
   * behind it, since only a limited amount is in flight to the leader.
   */
  renew(number: number, deadline: Millis): void {
    for (const [later, forwarded] of this.#forwarded) if (later > number) forwarded.deadline = deadline;
  }
  /** Handles the outcome of a forwarded proposal. */
  settle(placement: Placement, appliedIndex: number): void {
    const forwarded = this.#forwarded.get(placement.number);
    if (!forwarded) return;
    const { waiter, deadline } = forwarded;
    this.#forwarded.delete(placement.number);
    if ('unknown' in placement) return waiter.reject(unknown());
    if ('refused' in placement) {
      return waiter.reject(new SwarmError(placement.refused.code, placement.refused.message));
    }
    const { index, term } = placement;
    this.place(index, term, waiter, deadline);
    if (index > appliedIndex) return;
    const known = this.#recent.get(index);
    if (known) this.applied(index, known);
    else this.skipTo(index);
  }
  applied(index: number, { term, result }: Applied<Result>): void {
    const placed = this.#placed.get(index);
    this.#placed.delete(index);
    if (placed?.term === term && result) placed.waiter.resolve(result.value);
    else placed?.waiter.reject(unknown()); // another leader's entry has this index
    if (this.#forwarded.size === 0) return this.#recent.clear();
    this.#recent.set(index, { term, result });
    const [oldest] = this.#recent.keys();
    if (this.#recent.size > limits.raft_results_kept_max && oldest !== undefined) this.#recent.delete(oldest);
  }
  /** Rejects the proposals up to `index`. A snapshot replaced their entries, so their results are unknown. */
  skipTo(index: number): void {
    this.#reject((at) => at <= index, unknown);
  }
  /**
   * Sets a deadline after this member lost the leadership. Its entries may still be committed, but that is not certain.
   */
  leadershipLost(deadline: Millis): void {
    for (const placed of this.#placed.values()) placed.deadline ??= deadline;
  }
  /**
   * Rejects expired proposals. `withdraw` returns true if it is certain that no leader has received the proposal. Only
   * then is the error `reason`; otherwise it is RAFT_OUTCOME_UNKNOWN.
   */
  expire(now: Millis, withdraw: (number: number) => boolean, reason: () => Error): void {
    this.#reject((_, { deadline }) => deadline !== undefined && deadline <= now, unknown);
    for (const [number, { waiter, deadline }] of this.#forwarded) {
      if (deadline > now) continue;
      this.#forwarded.delete(number);
      waiter.reject(withdraw(number) ? reason() : unknown());
    }
  }
  rejectAll(reason: () => Error): void {
    this.#reject(() => true, reason);
    for (const { waiter } of this.#forwarded.values()) waiter.reject(reason());
    this.#forwarded.clear();
  }
  #reject(wanted: (index: number, placed: Placed<Result>) => boolean, reason: () => Error): void {
    for (const [index, placed] of this.#placed) {
      if (!wanted(index, placed)) continue;
      this.#placed.delete(index);
      placed.waiter.reject(reason());
    }
  }
}
