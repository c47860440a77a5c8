/**
 * Forwards proposals from other members to the leader. A proposal goes to one leader, in one term, and is retried until
 * it is answered. The leader accepts it only once. If the term ends without a reply, the outcome is unknown. The caller
 * then gets an error, because a retry could apply the command twice.
 */
import { assert } from '../lib/assert.js';
import { SwarmError, swarmError } from '../lib/errors.js';
import type { ForwardedProposal, Refusal } from './forward-state.js';
import { propose } from './leader.js';
import type { ForwardReply, Forward } from './messages.js';
import { leaderOf, patience, send, type CoreState, type Leader } from './state.js';

const QUEUE_MAX = 1000;
const SESSIONS = 2 ** 31;

export function forwardedMaxOf(state: CoreState): number {
  return state.config.forwardedMax ?? QUEUE_MAX;
}

/** Queues a proposal for the current or next leader, and returns its number. Throws LIMIT_REACHED. */
export function forward(state: CoreState, data: Uint8Array): number {
  const { outbound, config } = state;
  const limit = forwardedMaxOf(state);
  if (outbound.waiting.size >= limit) throw swarmError('LIMIT_REACHED', { what: 'proposals to the leader', limit });
  if (outbound.bytes + data.length > config.uncommittedBytesMax) {
    throw swarmError('LIMIT_REACHED', { what: 'proposals to the leader (bytes)', limit: config.uncommittedBytesMax });
  }
  outbound.session ??= config.random.int(SESSIONS);
  outbound.bytes += data.length;
  outbound.waiting.set(++outbound.number, { data, sent: undefined });
  return outbound.number;
}

/** Cancels a proposal. Returns true if it is certain that no leader has received it. */
export function withdraw({ outbound }: CoreState, number: number): boolean {
  const proposal = outbound.remove(number);
  return proposal !== undefined && proposal.sent === undefined;
}

/** Whether `sendForwards` has anything to do. */
export function areForwardsDue(state: CoreState): boolean {
  const { outbound, term } = state;
  const led = leaderOf(state) !== undefined;
  for (const proposal of outbound.waiting.values()) {
    if (proposal.sent && proposal.sent.term !== term) return true;
    if (led && isDue(state, proposal)) return true;
    if (!proposal.sent) return false; // later proposals are not due either
  }
  return false;
}

/**
 * Limits the bytes in flight, and retries with exponential backoff. Otherwise, proposals would saturate a slow
 * connection, and the replies to the leader's heartbeats would be late.
 */
function isDue(state: CoreState, { sent, data }: ForwardedProposal): boolean {
  const { outbound, config } = state;
  if (sent) return sent.ticks >= patience(state) * 2 ** sent.repeats;
  const most = config.forwardBytesMax ?? config.appendBytesMax;
  return outbound.unansweredBytes === 0 || outbound.unansweredBytes + data.length <= most;
}

/** Sends the due proposals, once for each Ready, so that they share a message. */
export function pursueForwards(state: CoreState): void {
  if (!areForwardsDue(state)) return;
  const { outbound, role, term } = state;
  const leader = leaderOf(state);
  const fresh: Forward['proposals'][number][] = [];
  const pass = (proposals: Forward['proposals']): void => {
    assert(leader !== undefined && outbound.session !== undefined, 'a leader and a session');
    send(state, { kind: 'forward', to: leader, term, session: outbound.session, proposals });
  };
  for (const [number, proposal] of outbound.waiting) {
    const { sent, data } = proposal;
    if (sent && sent.term !== term) outbound.settle({ number, unknown: true });
    else if (role.name === 'leader') outbound.settle({ number, ...placed(state, take(state, role, data)) });
    else if (leader === undefined || !isDue(state, proposal)) {
      if (!sent) break; // proposals are sent in order
    } else if (sent) {
      proposal.sent = { term, repeats: sent.repeats + 1, ticks: 0 };
      pass([{ number, data }]); // alone: an older leader drops a whole message for one unreadable command
    } else {
      proposal.sent = { term, repeats: 0, ticks: 0 };
      outbound.unansweredBytes += data.length;
      fresh.push({ number, data });
    }
  }
  if (fresh.length > 0) pass(fresh);
}

export function tickForwards({ outbound }: CoreState): void {
  for (const { sent } of outbound.waiting.values()) if (sent) sent.ticks++;
}

/** Appends the proposal. Returns the index of the new entry, or the reason for a rejection. */
function take(state: CoreState, leader: Leader, data: Uint8Array): number | Refusal {
  try {
    return propose(state, leader, data).index;
  } catch (error) {
    if (error instanceof SwarmError) return refusalOf(error);
    throw error;
  }
}

const refusalOf = ({ code, message }: SwarmError): Refusal => ({ code, message });

function placed({ term }: CoreState, answer: number | Refusal): { index: number; term: number } | { refused: Refusal } {
  return typeof answer === 'number' ? { index: answer, term } : { refused: answer };
}

export function onForward(state: CoreState, { from, session, proposals }: Forward): void {
  const { role, term, config } = state;
  if (role.name !== 'leader') return; // the sender learns the outcome from the next leader's term
  const answers: ForwardReply['answers'][number][] = [];
  for (const { number, data } of proposals) {
    const decide = (): number | Refusal => {
      if (config.accepts?.(data, from) !== false) return take(state, role, data);
      return refusalOf(swarmError('RAFT_COMMAND_UNKNOWN', {}));
    };
    const answer = role.inbound.answer(from, session, number, decide);
    if (answer !== undefined) answers.push({ number, answer });
  }
  if (answers.length > 0) send(state, { kind: 'forward-reply', to: from, term, session, answers });
}

export function onForwardReply(state: CoreState, { session, answers }: ForwardReply): void {
  if (session !== state.outbound.session) return; // a reply to an earlier process of this member
  for (const { number, answer } of answers) state.outbound.settle({ number, ...placed(state, answer) });
}
