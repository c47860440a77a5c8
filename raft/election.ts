/**
 * Raft's leader election, with pre-vote. Section numbers refer to the raft paper, and "thesis" to Ongaro's
 * dissertation.
 */
import { becomeLeader } from './leader.js';
import type { VoteRequest, VoteReply } from './messages.js';
import { getVoters } from './membership.js';
import { computeElectionResult } from './quorum.js';
import { becomeFollower, enterTerm, getLeader, mayLead, resetElectionTimer, send, type CoreState } from './state.js';

/** The longest wait before an election when the leader is probably gone, or the votes were split. */
const FAST_ELECTION_TICKS = 3;
/**
 * For how many ticks a pre-candidate repeats its pre-vote requests. By then, members that got the same last heartbeat
 * are ready to vote.
 */
const PRE_VOTE_REPEATS = 2;

/**
 * Stands for election. It does so first as a pre-candidate, which changes no member's term (thesis, 9.6). So a member
 * that was cut off does not depose a working leader when it returns. `transfer`: the leader has asked this member to
 * take over.
 */
export function campaign(state: CoreState, role: 'pre-candidate' | 'candidate', transfer = false): void {
  const { config, log } = state;
  const isPreVote = role === 'pre-candidate';
  resetElectionTimer(state);
  if (!isPreVote) {
    enterTerm(state, state.term + 1);
    state.vote = config.id;
  }
  state.role = { name: role, votes: new Map([[config.id, true]]) };
  const term = isPreVote ? state.term + 1 : state.term;
  for (const to of getVoters(log.membership))
    if (to !== config.id) requestVote(state, to, { pre: isPreVote, term, transfer });
  tallyVotes(state);
}

function requestVote(
  state: CoreState,
  to: string,
  { pre, term, transfer }: { readonly pre: boolean; readonly term: number; readonly transfer: boolean },
): void {
  const { lastIndex, lastTerm } = state.log;
  send(state, { kind: 'vote', pre, to, term, lastIndex, lastTerm, ...(transfer && { transfer }) });
}

function requestPreVote(state: CoreState, to: string): void {
  requestVote(state, to, { pre: true, term: state.term + 1, transfer: false });
}

/**
 * Repeats unanswered pre-vote requests. Call it after each tick. A member ignores pre-vote requests while it has heard
 * from the leader recently. Other members may have heard the leader slightly later than this one, or count their ticks
 * slightly later, and so have ignored the first request. Repeating it saves waiting for another election timeout.
 */
export function repeatPreVote(state: CoreState): void {
  const { role, electionElapsed, log, config } = state;
  if (role.name !== 'pre-candidate' || electionElapsed > PRE_VOTE_REPEATS) return;
  for (const to of getVoters(log.membership)) if (to !== config.id && !role.votes.has(to)) requestPreVote(state, to);
}

/** Shortens the election timeout to a few ticks, at random. */
function shortenElectionTimeout(state: CoreState): void {
  const soon = state.electionElapsed + 1 + state.config.random.int(FAST_ELECTION_TICKS);
  state.electionTimeout = Math.min(state.electionTimeout, soon);
}

/**
 * Handles a broken connection to the leader, whose process may have exited: stops following it, and stands for election
 * soon. That is harmless if the leader is alive. Its next heartbeat makes this member follow it again, and members that
 * still hear it refuse the pre-vote (thesis, 9.6).
 *
 * The leader of an idle group pauses its heartbeats, and `state.rested` counts how much of such a pause has passed. It
 * is cleared here, since the pause did not delay the detection of this failure.
 */
export function onLeaderLost(state: CoreState): void {
  becomeFollower(state, state.term, undefined);
  state.rested = undefined;
  shortenElectionTimeout(state);
}

/** The leader asks this member to take over (thesis, 3.10). */
export function onTimeoutNow(state: CoreState): void {
  if (state.role.name === 'follower' && mayLead(state)) campaign(state, 'candidate', true);
}

/** Grants one vote per term, and only to a log that is at least as up-to-date as this one (5.2, 5.4.1). */
export function onVote(state: CoreState, message: VoteRequest): void {
  const { pre: isPreVote, from } = message;
  if (isPreVote && state.role.name === 'pre-candidate' && message.term > state.term) {
    // If two members campaign at the same time, one gives way, since otherwise each would have only its own vote. If
    // this member has priority, it repeats its request: the other may have ignored the first one while it still heard
    // the leader.
    if (!hasPriorityOverUs(state, message)) return requestPreVote(state, from);
    becomeFollower(state, state.term, undefined);
  }
  const canVote =
    state.vote === from ||
    (state.vote === '' && getLeader(state) === undefined) ||
    (isPreVote && message.term > state.term);
  const granted = canVote && state.log.isUpToDate(message.lastIndex, message.lastTerm);
  if (granted && !isPreVote) {
    state.vote = from;
    state.electionElapsed = 0;
  }
  // A granted pre-vote has the requested term. A refused one has the current term, so that a candidate that is behind
  // catches up.
  send(state, { kind: 'vote-reply', pre: isPreVote, to: from, term: granted ? message.term : state.term, granted });
}

/** Whether the other pre-candidate has the newer log, or the same log and the greater id. */
function hasPriorityOverUs({ log, config }: CoreState, { from, lastIndex, lastTerm }: VoteRequest): boolean {
  if (!log.isUpToDate(lastIndex, lastTerm)) return false;
  return lastIndex !== log.lastIndex || lastTerm !== log.lastTerm || from > config.id;
}

export function onVoteReply(state: CoreState, message: VoteReply): void {
  const { role } = state;
  if (role.name !== (message.pre ? 'pre-candidate' : 'candidate')) return;
  role.votes.set(message.from, message.granted);
  tallyVotes(state);
  // The member that refused has voted for another candidate. If nobody wins, the votes were split, and a new attempt
  // can start soon.
  if (!message.pre && !message.granted && state.role.name !== 'leader') shortenElectionTimeout(state);
}

function tallyVotes(state: CoreState): void {
  const { role } = state;
  if (role.name !== 'pre-candidate' && role.name !== 'candidate') return;
  const result = computeElectionResult(state.log.membership, role.votes);
  if (result === 'lost') becomeFollower(state, state.term, undefined);
  else if (result === 'won' && role.name === 'candidate') becomeLeader(state);
  else if (result === 'won') campaign(state, 'candidate');
}
