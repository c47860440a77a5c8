/**
 * Forwards proposals from other raft members to the leader. A proposal goes to one leader, in one term, and is retried
 * until it is answered. The leader accepts it only once. If the term ends without a reply, the outcome is unknown. The
 * caller then gets an error, because a retry could apply the command twice.
 *
 * `state.outbound` is the queue of this member's proposals. They are numbered within a session, which is a random id
 * for each start of the member. The leader caches its replies by session and number in `role.inbound`.
 */
import { assert } from '../lib/assert.js';
import { SwarmError, swarmError } from '../lib/errors.js';
import type { ForwardedProposal, ProposalRejection } from './forward-state.js';
import { propose } from './leader.js';
import type { ForwardReply, ForwardRequest } from './messages.js';
import { getLeader, getSilenceTimeout, send, type CoreState, type LeaderRole } from './state.js';

const DEFAULT_QUEUE_MAX = 1000;
const SESSION_ID_RANGE = 2 ** 31;

export function getForwardQueueLimit(state: CoreState): number {
  return state.config.forwardedMax ?? DEFAULT_QUEUE_MAX;
}

/** Queues a proposal for the current or next leader, and returns its number. Throws LIMIT_REACHED. */
export function queueForward(state: CoreState, data: Uint8Array): number {
  const { outbound, config } = state;
  const limit = getForwardQueueLimit(state);
  if (outbound.waiting.size >= limit) throw swarmError('LIMIT_REACHED', { what: 'proposals to the leader', limit });
  if (outbound.bytes + data.length > config.uncommittedBytesMax) {
    throw swarmError('LIMIT_REACHED', { what: 'proposals to the leader (bytes)', limit: config.uncommittedBytesMax });
  }
  outbound.session ??= config.random.int(SESSION_ID_RANGE);
  outbound.bytes += data.length;
  outbound.waiting.set(++outbound.lastNumber, { data, sent: undefined });
  return outbound.lastNumber;
}

/** Cancels a proposal. Returns true if it is certain that no leader has received it. */
export function withdrawForward({ outbound }: CoreState, number: number): boolean {
  const proposal = outbound.remove(number);
  return proposal !== undefined && proposal.sent === undefined;
}

/** Whether `sendForwards` has anything to do. */
export function areForwardsDue(state: CoreState): boolean {
  const { outbound, term } = state;
  const hasLeader = getLeader(state) !== undefined;
  for (const proposal of outbound.waiting.values()) {
    if (proposal.sent && proposal.sent.term !== term) return true;
    if (hasLeader && shouldSendNow(state, proposal)) return true;
    if (!proposal.sent) return false; // later proposals are not due either
  }
  return false;
}

/**
 * Limits the bytes in flight, and retries with exponential backoff: `sent.ticks` counts the raft ticks since the last
 * attempt, and `sent.repeats` the retries. Otherwise, proposals would saturate a slow connection, and the replies to
 * the leader's heartbeats would be late.
 */
function shouldSendNow(state: CoreState, { sent, data }: ForwardedProposal): boolean {
  const { outbound, config } = state;
  if (sent) return sent.ticks >= getSilenceTimeout(state) * 2 ** sent.repeats;
  const maxBytes = config.forwardBytesMax ?? config.appendBytesMax;
  return outbound.unansweredBytes === 0 || outbound.unansweredBytes + data.length <= maxBytes;
}

/**
 * Sends the due proposals. It runs once for each batch of raft output (a Ready), so that proposals that are sent for
 * the first time share one message.
 */
export function sendForwards(state: CoreState): void {
  if (!areForwardsDue(state)) return;
  const { outbound, role, term } = state;
  const leader = getLeader(state);
  const firstAttempts: ForwardRequest['proposals'][number][] = [];
  const sendToLeader = (proposals: ForwardRequest['proposals']): void => {
    assert(leader !== undefined && outbound.session !== undefined, 'a leader and a session');
    send(state, { kind: 'forward', to: leader, term, session: outbound.session, proposals });
  };
  for (const [number, proposal] of outbound.waiting) {
    const { sent, data } = proposal;
    if (sent && sent.term !== term) outbound.settle({ number, unknown: true });
    else if (role.name === 'leader') outbound.settle({ number, ...toOutcome(state, tryPropose(state, role, data)) });
    else if (leader === undefined || !shouldSendNow(state, proposal)) {
      if (!sent) break; // proposals are sent in order
    } else if (sent) {
      proposal.sent = { term, repeats: sent.repeats + 1, ticks: 0 };
      sendToLeader([{ number, data }]);
    } else {
      proposal.sent = { term, repeats: 0, ticks: 0 };
      outbound.unansweredBytes += data.length;
      firstAttempts.push({ number, data });
    }
  }
  if (firstAttempts.length > 0) sendToLeader(firstAttempts);
}

/** Called on each raft tick. Counts how long each sent proposal has waited for its reply. */
export function tickForwards({ outbound }: CoreState): void {
  for (const { sent } of outbound.waiting.values()) if (sent) sent.ticks++;
}

/** Appends the proposal. Returns the index of the new entry, or the reason for a rejection. */
function tryPropose(state: CoreState, leader: LeaderRole, data: Uint8Array): number | ProposalRejection {
  try {
    return propose(state, leader, data).index;
  } catch (error) {
    if (error instanceof SwarmError) return toRejection(error);
    throw error;
  }
}

const toRejection = ({ code, message }: SwarmError): ProposalRejection => ({ code, message });

function toOutcome(
  { term }: CoreState,
  answer: number | ProposalRejection,
): { index: number; term: number } | { refused: ProposalRejection } {
  return typeof answer === 'number' ? { index: answer, term } : { refused: answer };
}

export function onForward(state: CoreState, { from, session, proposals }: ForwardRequest): void {
  const { role, term, config } = state;
  if (role.name !== 'leader') return; // when the sender sees the next term, it reports an unknown outcome
  const answers: ForwardReply['answers'][number][] = [];
  for (const { number, data } of proposals) {
    const decide = (): number | ProposalRejection => {
      if (config.accepts?.(data, from) !== false) return tryPropose(state, role, data);
      return toRejection(swarmError('RAFT_COMMAND_UNKNOWN', {}));
    };
    const answer = role.inbound.getOrDecide(from, session, number, decide);
    if (answer !== undefined) answers.push({ number, answer });
  }
  if (answers.length > 0) send(state, { kind: 'forward-reply', to: from, term, session, answers });
}

export function onForwardReply(state: CoreState, { session, answers }: ForwardReply): void {
  if (session !== state.outbound.session) return; // a reply to an earlier process of this member
  for (const { number, answer } of answers) state.outbound.settle({ number, ...toOutcome(state, answer) });
}
