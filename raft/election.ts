/**
 * Raft's leader election, with pre-vote. Section numbers refer to the raft paper, and "thesis" to Ongaro's
 * dissertation.
 */
import { becomeLeader } from './leader.js';
import type { Vote, VoteReply } from './messages.js';
import { votersOf } from './membership.js';
import { electionResult } from './quorum.js';
import { becomeFollower, enterTerm, leaderOf, mayLead, resetElectionTimer, send, type CoreState } from './state.js';

const SOON_TICKS = 3;
/**
 * For how many ticks a pre-candidate repeats its requests. By then, members that got the same last heartbeat are ready
 * to vote.
 */
const PRE_VOTE_REPEATS = 2;

/**
 * Stands for election. It does so first as a pre-candidate, which changes no member's term (thesis, 9.6). So a member
 * that was cut off does not depose a working leader when it returns.
 */
export function campaign(state: CoreState, role: 'pre-candidate' | 'candidate', transfer = false): void {
  const { config, log } = state;
  const pre = role === 'pre-candidate';
  resetElectionTimer(state);
  if (!pre) {
    enterTerm(state, state.term + 1);
    state.vote = config.id;
  }
  state.role = { name: role, votes: new Map([[config.id, true]]) };
  const term = pre ? state.term + 1 : state.term;
  for (const to of votersOf(log.membership)) if (to !== config.id) ask(state, to, { pre, term, transfer });
  conclude(state);
}

function ask(
  state: CoreState,
  to: string,
  { pre, term, transfer }: { readonly pre: boolean; readonly term: number; readonly transfer: boolean },
): void {
  const { lastIndex, lastTerm } = state.log;
  send(state, { kind: 'vote', pre, to, term, lastIndex, lastTerm, ...(transfer && { transfer }) });
}

function askForPreVote(state: CoreState, to: string): void {
  ask(state, to, { pre: true, term: state.term + 1, transfer: false });
}

/**
 * Repeats unanswered pre-vote requests. Call it after each tick. Other members may have heard the leader slightly later
 * than this one, or count their ticks slightly later, and so have ignored the first request. This saves waiting for
 * another election timeout.
 */
export function repeatPreVote(state: CoreState): void {
  const { role, electionElapsed, log, config } = state;
  if (role.name !== 'pre-candidate' || electionElapsed > PRE_VOTE_REPEATS) return;
  for (const to of votersOf(log.membership)) if (to !== config.id && !role.votes.has(to)) askForPreVote(state, to);
}

/** Shortens the election timeout to a few ticks, at random. */
function standSoon(state: CoreState): void {
  const soon = state.electionElapsed + 1 + state.config.random.int(SOON_TICKS);
  state.electionTimeout = Math.min(state.electionTimeout, soon);
}

/**
 * The connection to the leader broke, so its process may have exited, and this member stops following it. If the leader
 * is alive, its next heartbeat corrects that. If even that does not arrive, the other members still hear the leader and
 * refuse the pre-vote (thesis, 9.6).
 */
export function onLeaderLost(state: CoreState): void {
  becomeFollower(state, state.term, undefined);
  state.rested = undefined; // the idle period (rest.ts) did not delay this detection
  standSoon(state);
}

/** The leader asks this member to take over (thesis, 3.10). */
export function onTimeoutNow(state: CoreState): void {
  if (state.role.name === 'follower' && mayLead(state)) campaign(state, 'candidate', true);
}

/** Grants one vote per term, and only to a log that is at least as up-to-date as this one (5.2, 5.4.1). */
export function onVote(state: CoreState, message: Vote): void {
  const { pre, from } = message;
  if (pre && state.role.name === 'pre-candidate' && message.term > state.term) {
    // If two members campaign at the same time, one gives way. Otherwise, each would have one vote. The other member
    // may have ignored this member's request while it still heard the leader, so this member repeats it.
    if (!goesBeforeUs(state, message)) return askForPreVote(state, from);
    becomeFollower(state, state.term, undefined);
  }
  const free =
    state.vote === from || (state.vote === '' && leaderOf(state) === undefined) || (pre && message.term > state.term);
  const granted = free && state.log.isUpToDate(message.lastIndex, message.lastTerm);
  if (granted && !pre) {
    state.vote = from;
    state.electionElapsed = 0;
  }
  // A granted pre-vote has the requested term. A refused one has the current term, so that a candidate that is behind
  // catches up.
  send(state, { kind: 'vote-reply', pre, to: from, term: granted ? message.term : state.term, granted });
}

/** Whether the other pre-candidate has the newer log, or the same log and the greater id. */
function goesBeforeUs({ log, config }: CoreState, { from, lastIndex, lastTerm }: Vote): boolean {
  if (!log.isUpToDate(lastIndex, lastTerm)) return false;
  return lastIndex !== log.lastIndex || lastTerm !== log.lastTerm || from > config.id;
}

export function onVoteReply(state: CoreState, message: VoteReply): void {
  const { role } = state;
  if (role.name !== (message.pre ? 'pre-candidate' : 'candidate')) return;
  role.votes.set(message.from, message.granted);
  conclude(state);
  // The member that refused has voted for another candidate. If nobody wins, the votes were split, and a new attempt
  // can start soon.
  if (!message.pre && !message.granted && state.role.name !== 'leader') standSoon(state);
}

function conclude(state: CoreState): void {
  const { role } = state;
  if (role.name !== 'pre-candidate' && role.name !== 'candidate') return;
  const result = electionResult(state.log.membership, role.votes);
  if (result === 'lost') becomeFollower(state, state.term, undefined);
  else if (result === 'won' && role.name === 'candidate') becomeLeader(state);
  else if (result === 'won') campaign(state, 'candidate');
}
