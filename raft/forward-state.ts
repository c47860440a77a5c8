/**
 * The bookkeeping for proposals that followers forward to the raft leader (forward.ts), on the sender's and the
 * leader's side.
 */
import type { ErrorCode } from '../lib/errors.js';

/** Why a leader rejected a proposal, as sent over the wire. */
export interface ProposalRejection {
  readonly code: ErrorCode;
  readonly message: string;
}

/** The outcome of a forwarded proposal, which is normally its position in the leader's log. */
export type ForwardOutcome = { readonly number: number } & (
  | { readonly index: number; readonly term: number }
  /** The proposal was rejected and will never be applied. */
  | { readonly refused: ProposalRejection }
  /** The leader that received the proposal has lost its leadership, and may or may not have accepted it. */
  | { readonly unknown: true }
);

export interface ForwardedProposal {
  readonly data: Uint8Array;
  /** Once sent: the leader's term, the number of retries, and the ticks without a reply since the last attempt. */
  sent: { readonly term: number; readonly repeats: number; ticks: number } | undefined;
}

/** This member's proposals for the leader. */
export class ForwardQueue {
  /**
   * A random number that is chosen each time the member starts. Proposals are numbered from 1 after every start, so the
   * leader needs both numbers to identify one.
   */
  session: number | undefined;
  lastNumber = 0;
  bytes = 0;
  /** Bytes of the proposals that were sent, and have no reply yet. */
  unansweredBytes = 0;
  /** The proposals without an outcome, by number, in ascending order. */
  readonly waiting = new Map<number, ForwardedProposal>();
  /** New outcomes, which have not been passed on to the waiting callers yet. */
  outcomes: ForwardOutcome[] = [];

  settle(outcome: ForwardOutcome): void {
    if (this.remove(outcome.number)) this.outcomes.push(outcome);
  }
  remove(number: number): ForwardedProposal | undefined {
    const proposal = this.waiting.get(number);
    if (!proposal) return undefined;
    this.bytes -= proposal.data.length;
    if (proposal.sent) this.unansweredBytes -= proposal.data.length;
    this.waiting.delete(number);
    return proposal;
  }
}

/** The index of the new log entry, or the rejection. */
type ForwardAnswer = number | ProposalRejection;

/** A leader's replies to forwarded proposals, cached so that a retried proposal is appended only once. */
export class ForwardReplyCache {
  readonly #senders = new Map<string, SenderReplies>();
  readonly #capacity: number;

  /** `capacity`: how many replies are kept for each member. */
  constructor(capacity: number) {
    this.#capacity = capacity;
  }
  /**
   * Returns the earlier reply to this proposal, or the result of `decide` for a new one. Returns undefined if the
   * earlier reply was evicted.
   */
  getOrDecide(from: string, session: number, number: number, decide: () => ForwardAnswer): ForwardAnswer | undefined {
    const sender: SenderReplies = this.#senders.get(from) ?? { replies: new Map(), floors: new Map() };
    const { replies, floors: evictedBelow } = sender;
    this.#senders.set(from, sender);
    const key = `${session}/${number}`;
    const cached = replies.get(key);
    if (cached || number < (evictedBelow.get(session) ?? 0)) return cached?.answer;
    const answer = decide();
    replies.set(key, { session, number, answer });
    const [oldest] = replies;
    if (replies.size > this.#capacity && oldest) {
      const [discarded, reply] = oldest;
      replies.delete(discarded);
      evictedBelow.set(reply.session, Math.max(evictedBelow.get(reply.session) ?? 0, reply.number + 1));
    }
    return answer;
  }
}

interface SenderReplies {
  /** By session and number, the oldest first. */
  readonly replies: Map<string, { readonly session: number; readonly number: number; readonly answer: ForwardAnswer }>;
  /**
   * By session: the proposal number below which replies were evicted. Earlier sessions are kept too, since a delayed
   * message may still come from one.
   */
  readonly floors: Map<number, number>;
}
