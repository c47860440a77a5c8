/**
 * Raft's linearizable reads (Ongaro's thesis, 6.4). A read may be answered from the state machine when it has applied
 * everything that was committed at the time of the request. The leader knows that index for certain once a round of
 * heartbeats shows that a majority still follows it. Followers request the index from the leader.
 *
 * Each member numbers its reads. A confirmed number confirms all smaller ones, so one request covers many reads.
 * `reads.issued` is the number of the latest read, and `reads.confirmed` the highest confirmed number.
 */
import { must } from '../lib/assert.js';
import type { ReadRequest, ReadReply } from './messages.js';
import { computeQuorumIndex } from './quorum.js';
import { getLeader, send, type CoreState, type LeaderRole } from './state.js';

/** A member's first read number is a random multiple of FIRST_NUMBER_STEP, with up to this many choices. */
const FIRST_NUMBER_RANGE = 2 ** 31;
const FIRST_NUMBER_STEP = 2 ** 20;

/**
 * Requests one more read and returns its number. The first number is random, so that after a restart of this member, a
 * late reply from before matches no read.
 */
export function requestRead({ reads, config }: CoreState): number {
  if (reads.issued === 0)
    reads.issued = reads.confirmed = (1 + config.random.int(FIRST_NUMBER_RANGE)) * FIRST_NUMBER_STEP;
  return ++reads.issued;
}

/** Whether `sendReads` has anything to do. */
export function areReadsDue(state: CoreState): boolean {
  const { role, term, log } = state;
  if (role.name !== 'leader') return hasUnsentReads(state) && getLeader(state) !== undefined;
  return (hasUnsentReads(state) || role.rounds.waiting.size > 0) && log.termAt(log.committed) === term;
}

function hasUnsentReads({ reads: { issued, confirmed, lastRequest }, term }: CoreState): boolean {
  return issued > confirmed && (lastRequest.term !== term || lastRequest.number !== issued);
}

/**
 * Sends the pending reads to the leader, once for each batch of raft output (a Ready), so that they share one request.
 * On a leader, it returns true if the caller must start a round of heartbeats.
 */
export function sendReads(state: CoreState): boolean {
  if (!areReadsDue(state)) return false;
  const { reads, role, term, config, log } = state;
  const hasOwnReads = hasUnsentReads(state);
  reads.lastRequest = { term, number: reads.issued };
  if (role.name !== 'leader') {
    send(state, { kind: 'read', to: must(getLeader(state), 'a leader to ask'), term, number: reads.issued });
    return false;
  }
  const { rounds } = role;
  if (hasOwnReads) rounds.waiting.set(config.id, reads.issued);
  if (!holdsLease(state, role)) return true;
  confirmReads(state, rounds.waiting, log.committed);
  rounds.waiting = new Map();
  return false;
}

/**
 * A leader holds a lease while the followers that replied recently still refuse to vote for another member (6.4.1).
 * Meanwhile it need not ask them again.
 */
function holdsLease({ config: { leaseTicks = 0 } }: CoreState, { rounds }: LeaderRole): boolean {
  return rounds.leaseFrom !== undefined && rounds.ticks - rounds.leaseFrom < leaseTicks;
}

/**
 * Opens a new round of heartbeats for all waiting reads, and returns its number. The caller sends the heartbeats, and
 * then calls `concludeRounds`.
 */
export function openRound({ log, term }: CoreState, { rounds }: LeaderRole): number {
  // Until an entry of this term is committed, the commit index may be behind acknowledged entries (6.4).
  const hasCommittedOwnTerm = log.termAt(log.committed) === term;
  const reads = hasCommittedOwnTerm ? rounds.waiting : new Map<string, number>();
  if (hasCommittedOwnTerm) rounds.waiting = new Map();
  const number = ++rounds.number;
  rounds.open.push({ number, sentAt: rounds.ticks, index: log.committed, reads });
  return number;
}

/** Confirms the reads of all rounds that a majority has replied to. */
export function concludeRounds(state: CoreState, leader: LeaderRole): void {
  const { rounds, progress } = leader;
  const { id: self } = state.config;
  const getRound = (id: string): number => (id === self ? rounds.number : (progress.get(id)?.round ?? 0));
  const agreed = computeQuorumIndex(state.log.membership, getRound);
  const confirmedRounds = rounds.open.filter(({ number }) => number <= agreed);
  if (confirmedRounds.length === 0) return;
  rounds.open = rounds.open.filter(({ number }) => number > agreed);
  for (const { number, sentAt, index, reads } of confirmedRounds) {
    confirmReads(state, reads, index);
    if (number > rounds.noLeaseUpTo) rounds.leaseFrom = sentAt;
  }
}

function confirmReads(state: CoreState, reads: ReadonlyMap<string, number>, index: number): void {
  for (const [from, number] of reads) {
    if (from === state.config.id) state.reads.confirm(number, index);
    else send(state, { kind: 'read-reply', to: from, term: state.term, number, index });
  }
}

export function onRead(state: CoreState, { from, number }: ReadRequest): void {
  if (state.role.name === 'leader') state.role.rounds.waiting.set(from, number);
}

export function onReadReply(state: CoreState, { number, index }: ReadReply): void {
  state.reads.confirm(number, index);
}

/** Marks the pending reads to be sent again, since the request or its reply may be lost. */
export function resendReads({ reads }: CoreState): void {
  reads.lastRequest = { term: 0, number: 0 };
}

/**
 * Ends the current lease, and lets no round that was already sent start a new one (`noLeaseUpTo`). Needed after the
 * process was paused, since other members may have elected a new leader meanwhile.
 */
export function invalidateLease({ rounds }: LeaderRole): void {
  rounds.leaseFrom = undefined;
  rounds.noLeaseUpTo = Math.max(rounds.noLeaseUpTo, rounds.number); // Infinity during a leadership transfer
}
