/**
 * Raft's leadership transfer: hands the leadership to a chosen member (Ongaro's thesis, 3.10). The leader accepts no
 * proposals until that member has the whole log. Then it asks the member to stand for election at once. The others
 * grant their votes although they hear a leader.
 */
import { must } from '../lib/assert.js';
import { swarmError } from '../lib/errors.js';
import { getVoters } from './membership.js';
import { getSilenceTimeout, send, type CoreState, type LeaderRole } from './state.js';

/** Throws RAFT_NO_SUCH_MEMBER if `to` is not a voter. */
export function beginTransfer(state: CoreState, leader: LeaderRole, to: string): void {
  if (to === state.config.id) return;
  if (!getVoters(state.log.membership).has(to)) throw swarmError('RAFT_NO_SUCH_MEMBER', { id: to });
  leader.transfer = { to, ticks: 0 };
  continueTransfer(state, leader, to);
}

/**
 * Continues the transfer. Call it after each reply of `from`: it may have caught up, or the message that tells it to
 * stand for election (`timeout-now`) may have been lost. `match` is the last log index that it is known to have.
 */
export function continueTransfer(state: CoreState, leader: LeaderRole, from: string): void {
  if (leader.transfer?.to !== from) return;
  const { match } = must(leader.progress.get(from), `what ${from} has`);
  if (match < state.log.lastIndex) return;
  leader.rounds.leaseFrom = undefined;
  // Give up the read lease (serving reads without asking a majority) for the rest of this term. `timeout-now` may
  // arrive at any later time, and then elect another leader at once.
  leader.rounds.noLeaseUpTo = Infinity;
  send(state, { kind: 'timeout-now', to: from, term: state.term });
}

/** A transfer that takes longer than an election timeout has failed. The leader accepts proposals again. */
export function tickTransfer(state: CoreState, leader: LeaderRole): void {
  if (leader.transfer && ++leader.transfer.ticks >= getSilenceTimeout(state)) leader.transfer = undefined;
}

/** Lets the voter with the longest matching log stand for election at once, when a leader steps down. */
export function appointSuccessor(state: CoreState, leader: LeaderRole): void {
  const voters = getVoters(state.log.membership);
  const candidates = [...leader.progress].filter(([id]) => voters.has(id));
  const [best] = candidates.sort(([, a], [, b]) => b.match - a.match);
  if (best) send(state, { kind: 'timeout-now', to: best[0], term: state.term });
}
