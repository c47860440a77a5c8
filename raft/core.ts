/**
 * The consensus state of one member, without I/O. It takes messages, ticks and proposals, and returns a Ready that
 * lists what its driver, the code that does the I/O, must do. In an idle raft group, the leader pauses its heartbeats,
 * and announces the pause's length in ticks (`rest`). Modelled on etcd-io/raft. Section numbers refer to the raft
 * paper, and "thesis" to Ongaro's dissertation.
 *
 * Owns: term, vote, role, the log in memory, and the progress of each follower.
 * Never: waits, reads a clock, or uses disk or network. Its only source of randomness is `config.random`.
 *
 * The driver (node.ts) takes `ready()` and stores its snapshot, entries and hard state in one durable write. Only then
 * does it send the messages. Then it applies the snapshot and the committed entries, and calls `advance`. Meanwhile the
 * core accepts further input, which becomes the next Ready.
 */
import { assert } from '../lib/assert.js';
import { swarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import { setOwnDelay } from './delay.js';
import { beginTransfer, appointSuccessor } from './transfer.js';
import { campaign, onLeaderLost, onTimeoutNow, onVote, onVoteReply, repeatPreVote } from './election.js';
import { onAppend, onHeartbeat, onSnapshot } from './follower.js';
import { ForwardQueue, type ForwardOutcome } from './forward-state.js';
import {
  areForwardsDue,
  queueForward,
  onForward,
  onForwardReply,
  sendForwards,
  tickForwards,
  withdrawForward,
} from './forward.js';
import {
  advanceCommit,
  broadcastHeartbeat,
  isReplicationDue,
  onAppendReply,
  onHeartbeatReply,
  onSnapshotReply,
  propose,
  proposeMembers,
  replicate,
  tickLeader,
} from './leader.js';
import { RaftLog } from './log.js';
import { getVoters, type MemberChange, type RaftMembership } from './membership.js';
import type { RaftLogEntry, HardState, PeerMessage, MessageByKind, RaftSnapshot } from './messages.js';
import type { PeerStatus } from './progress.js';
import { ReadTracker, type ConfirmedReads } from './read-state.js';
import { areReadsDue, invalidateLease, onRead, onReadReply, sendReads, resendReads, requestRead } from './reads.js';
import { countIdleTicks, updateRestOnMessage, tickRest } from './rest.js';
import {
  becomeFollower,
  getLeader,
  mayLead,
  getSilenceTimeout,
  resetElectionTimer,
  send,
  type CoreConfig,
  type CoreState,
  type LeaderRole,
  type RaftRole,
} from './state.js';

/** The driver's next steps, in this order. */
export interface Ready {
  /** To store, in one write with `snapshot` and `entries`. */
  readonly hardState: HardState | undefined;
  /** A leader's snapshot. It replaces the stored log and the state machine's state. */
  readonly snapshot: RaftSnapshot | undefined;
  /** To store. They replace all stored entries from the first one's index on. */
  readonly entries: readonly RaftLogEntry[];
  /** To send once all of the above is durable. */
  readonly messages: readonly PeerMessage[];
  /**
   * The subset of `messages` that may be sent before the write: a leader's appends, which followers write at the same
   * time (thesis, 10.2.1), and the kinds that `takeUrgent` returns.
   */
  readonly early: readonly PeerMessage[];
  /** To apply, in this order. If there are too many, the next Ready has the rest. */
  readonly committed: readonly RaftLogEntry[];
  /** Reads that may be answered once the entry with this index is applied. */
  readonly reads: ConfirmedReads | undefined;
  /** Outcomes of the proposals that this member has forwarded to the leader. */
  readonly placements: readonly ForwardOutcome[];
}

/** The stored state that a member starts with. */
export interface StoredRaftState {
  readonly hardState: HardState;
  readonly snapshot: RaftSnapshot;
  readonly entries: readonly RaftLogEntry[];
}

const handlers: { [K in PeerMessage['kind']]: (state: CoreState, message: MessageByKind<K>) => void } = {
  vote: onVote,
  'vote-reply': onVoteReply,
  append: onAppend,
  'append-reply': onAppendReply,
  heartbeat: onHeartbeat,
  'heartbeat-reply': onHeartbeatReply,
  snapshot: onSnapshot,
  'snapshot-reply': onSnapshotReply,
  read: onRead,
  'read-reply': onReadReply,
  'timeout-now': onTimeoutNow,
  forward: onForward,
  'forward-reply': onForwardReply,
};

function handle<K extends PeerMessage['kind']>(state: CoreState, kind: K, message: MessageByKind<K>): void {
  handlers[kind](state, message);
}

/** Whether only the leader of a term sends this kind of message. */
function isLeaderMessage({ kind }: PeerMessage): boolean {
  return kind === 'append' || kind === 'heartbeat' || kind === 'snapshot';
}

/** Whether a message may go out during a write: it promises nothing about the sender's disk except the term. */
function isUrgent({ kind }: PeerMessage): boolean {
  return kind === 'heartbeat' || kind === 'heartbeat-reply' || kind === 'snapshot-reply';
}

/**
 * How many election timeouts a leader's write may take. A leader with a hung disk is useless, so another must take
 * over.
 */
const WRITE_TIMEOUT_FACTOR = 2;
/** The same limit for storing a snapshot of the whole state, which takes longer. */
const COMPACTION_TIMEOUT_FACTOR = 10;

export class RaftCore {
  readonly #state: CoreState;
  #savedVote: { term: number; vote: string };
  #pendingReady: Ready | undefined;
  /** The driver's current write: its age in ticks, and the age after which the disk counts as hung. */
  #currentWrite: { ticks: number; readonly maxTicks: number } | undefined;

  constructor(config: CoreConfig, stored: StoredRaftState) {
    const { term, vote } = stored.hardState;
    const { leaseTicks = 0, electionTicks } = config;
    assert(
      leaseTicks <= electionTicks - 2,
      'a lease ends before anybody else may be elected, at any phase of the ticks',
    );
    this.#savedVote = { term, vote };
    this.#state = {
      config,
      log: new RaftLog(stored.snapshot, stored.entries, stored.hardState.commit),
      term,
      vote,
      role: { name: 'follower', leader: undefined },
      electionElapsed: 0,
      electionTimeout: 0,
      heartbeatElapsed: 0,
      rest: 0,
      rested: undefined,
      leaderSilence: 0,
      delay: { own: 0, group: 0 },
      reads: new ReadTracker(),
      outbound: new ForwardQueue(),
      incoming: undefined,
      outbox: [],
    };
    resetElectionTimer(this.#state);
  }
  get term(): number {
    return this.#state.term;
  }
  get role(): RaftRole['name'] {
    return this.#state.role.name;
  }
  get leader(): string | undefined {
    return getLeader(this.#state);
  }
  /** The voters of `membership`. */
  get members(): readonly string[] {
    return this.membership.members;
  }
  /** The latest configuration in the log, committed or not. */
  get membership(): RaftMembership {
    return this.#state.log.membership;
  }
  /**
   * The configuration at `index`, as a snapshot of that index must store it. `index` must not be before the latest
   * snapshot.
   */
  membershipAt(index: number): RaftMembership {
    return this.#state.log.membershipAt(index);
  }
  /**
   * On the leader: the state of each other member. `isNear` means that the member is nearly up to date: it lacks at
   * most one append of committed entries.
   */
  get peers(): ReadonlyMap<string, PeerStatus> | undefined {
    const { role, log, config } = this.#state;
    if (role.name !== 'leader') return undefined;
    const { learners = [] } = log.membership;
    const peers = new Map<string, PeerStatus>();
    for (const [id, { status, probation }] of role.progress) {
      const isNear = log.isCommittedWithin(status.match, config.appendBytesMax);
      peers.set(id, { ...status, isNear, isOnProbation: learners.includes(id) && !probation.isPassed });
    }
    return peers;
  }
  get commit(): number {
    return this.#state.log.committed;
  }
  get last(): number {
    return this.#state.log.lastIndex;
  }
  /** Index of the latest snapshot. */
  get snapshotIndex(): number {
    return this.#state.log.snapshot.index;
  }
  /** Appends a command to the leader's log. Throws RAFT_NOT_LEADER, RAFT_TRANSFERRING, LIMIT_REACHED. */
  propose(data: Uint8Array): { index: number; term: number } {
    return propose(this.#state, this.#requireLeader(), data);
  }
  /**
   * Queues a proposal for the current or the next leader. Returns its number, which `Ready.placements` refers to.
   * Throws LIMIT_REACHED.
   */
  forward(data: Uint8Array): number {
    return queueForward(this.#state, data);
  }
  /**
   * Cancels a forwarded proposal that has no outcome yet. Returns true if it is certain that no leader has received it.
   */
  withdraw(number: number): boolean {
    return withdrawForward(this.#state, number);
  }
  /**
   * Changes the members of the group. The change is complete when a later configuration that is not joint is applied.
   * Throws RAFT_NOT_LEADER, RAFT_MEMBERS_BUSY, RAFT_LAST_MEMBER, RAFT_TRANSFERRING.
   */
  changeMembers(changes: readonly MemberChange[]): { index: number; term: number } {
    return proposeMembers(this.#state, this.#requireLeader(), changes);
  }
  #requireLeader(): LeaderRole {
    const { role } = this.#state;
    if (role.name === 'leader') return role;
    const hint = this.leader === undefined ? ': there is none at present' : `: ${this.leader} is`;
    throw swarmError('RAFT_NOT_LEADER', { hint });
  }
  /**
   * Starts to hand the leadership to another voter. The transfer is abandoned after an election timeout. Throws
   * RAFT_NOT_LEADER, RAFT_NO_SUCH_MEMBER.
   */
  transferLeadership(to: string): void {
    beginTransfer(this.#state, this.#requireLeader(), to);
  }
  /** The member that is about to receive the leadership. */
  get transferee(): string | undefined {
    const { role } = this.#state;
    return role.name === 'leader' ? role.transfer?.to : undefined;
  }
  /**
   * Requests a confirmed read. Returns its number, which `Ready.reads` refers to. The request is repeated until a
   * leader answers.
   */
  requestRead(): number {
    return requestRead(this.#state);
  }
  /**
   * Whether this member is the leader and the only voter. Then no other can have committed anything, so reads need no
   * heartbeat round.
   */
  get leadsAlone(): boolean {
    const { role, log, term, config } = this.#state;
    if (role.name !== 'leader' || log.termAt(log.committed) !== term) return false;
    const voters = getVoters(log.membership);
    return voters.size === 1 && voters.has(config.id);
  }
  /**
   * Ends the current read lease. The driver calls this after a pause of more than a tick, in which the lease may have
   * expired.
   */
  invalidateLease(): void {
    if (this.#state.role.name === 'leader') invalidateLease(this.#state.role);
  }
  /** Reports that the connection to a peer broke. This suggests that its process has exited, but is only a hint. */
  handlePeerLost(peer: string): void {
    const { role } = this.#state;
    if (role.name === 'leader') role.progress.get(peer)?.handleConnectionLost();
    // With read leases, the leader relies on this member not to elect another for a while. A hint must not break that
    // promise.
    else if (this.leader === peer && !this.#state.config.leaseTicks) onLeaderLost(this.#state);
  }
  /**
   * Stands for election without waiting for the timeout. Does nothing while a leader may rely on this member's promise
   * to elect nobody, itself included.
   */
  campaign(): void {
    const { role, log, config } = this.#state;
    const voters = getVoters(log.membership);
    const isAlone = voters.size === 1 && voters.has(config.id);
    if (role.name === 'leader' || !mayLead(this.#state) || (this.#hasPromisedNotToVote && !isAlone)) return;
    campaign(this.#state, 'pre-candidate');
  }
  /** Sets how many ticks late this member's ticks are, as measured by its driver. */
  setTickDelay(ticks: number): void {
    setOwnDelay(this.#state, ticks);
  }
  /** Ticks of silence after which a member counts as failed: the election timeout, plus the current tick delay. */
  get silenceTimeout(): number {
    return getSilenceTimeout(this.#state);
  }
  /**
   * How many of the next ticks have no visible effect, so that the driver may deliver them late, before the next input.
   */
  get idleTicks(): number {
    return countIdleTicks(this.#state);
  }
  tick(): void {
    const state = this.#state;
    state.leaderSilence++;
    if (this.#currentWrite) this.#currentWrite.ticks++;
    tickForwards(state);
    if (state.role.name === 'leader') state.role.rounds.ticks++;
    if (tickRest(state)) return;
    if (state.role.name === 'leader') return tickLeader(state, state.role);
    if (state.leaderSilence % state.config.heartbeatTicks === 0) resendReads(state);
    if (++state.electionElapsed >= state.electionTimeout) return this.campaign();
    repeatPreVote(state);
  }
  step(message: PeerMessage): void {
    const state = this.#state;
    updateRestOnMessage(state, message);
    if (message.kind === 'vote' && !message.transfer && this.#hasPromisedNotToVote) return;
    if (message.term > state.term && !this.#handleHigherTerm(message)) return;
    if (message.term < state.term) return this.#rejectStaleTerm(message);
    handle(state, message.kind, message);
  }
  /**
   * Whether a leader's read lease may rely on this member not to elect another (thesis, 6.4.1). A promise from before a
   * restart is unknown, so a start counts as a new promise.
   */
  get #hasPromisedNotToVote(): boolean {
    const { leaseTicks = 0, electionTicks } = this.#state.config;
    return leaseTicks > 0 && this.#state.leaderSilence < electionTicks;
  }
  /** Handles a message of a higher term. Returns false if the message must be ignored. */
  #handleHigherTerm(message: PeerMessage): boolean {
    const state = this.#state;
    if (message.kind === 'vote') {
      // While this member hears a leader, it does not help to replace it (section 6, last part; thesis, 4.2.3).
      const silence = state.role.name === 'leader' ? state.electionElapsed : state.leaderSilence;
      const hearsLeader = getLeader(state) !== undefined && silence < getSilenceTimeout(state);
      if (hearsLeader && !message.transfer) return false;
      if (message.pre) return true;
    }
    if (message.kind === 'vote-reply' && message.pre && message.granted) return true;
    const maxTerm = Math.max(limits.raft_term_leap_max, state.term + limits.raft_term_step_max);
    if (message.term > maxTerm) {
      becomeFollower(state, maxTerm, undefined); // limits a leap; further messages raise it again
      return false;
    }
    becomeFollower(state, message.term, isLeaderMessage(message) ? message.from : undefined);
    return true;
  }
  /**
   * Rejects a message of an earlier term (5.1). A former leader or pre-candidate also learns the current term.
   * Otherwise, two members could ignore each other forever.
   */
  #rejectStaleTerm(message: PeerMessage): void {
    const { term, log } = this.#state;
    const to = message.from;
    if (isLeaderMessage(message)) send(this.#state, { kind: 'append-reply', to, term, index: log.committed });
    else if (message.kind === 'vote' && message.pre) {
      send(this.#state, { kind: 'vote-reply', pre: true, to, term, granted: false });
    }
  }
  get hasReady(): boolean {
    const { log, outbox, role, reads, outbound } = this.#state;
    return (
      this.#mustSaveVote ||
      (role.name === 'leader' && isReplicationDue(this.#state, role)) ||
      outbox.length > 0 ||
      reads.newlyConfirmed !== undefined ||
      areReadsDue(this.#state) ||
      outbound.outcomes.length > 0 ||
      areForwardsDue(this.#state) ||
      log.pendingSnapshot !== undefined ||
      log.stable < log.lastIndex ||
      log.applied < log.committed
    );
  }
  /** Returns the next steps for the driver, which must call `advance` before it takes the next Ready. */
  ready(): Ready {
    assert(!this.#pendingReady, 'the last Ready was advanced');
    const { role, reads, outbound } = this.#state;
    sendForwards(this.#state);
    const isRoundDue = sendReads(this.#state);
    if (role.name === 'leader' && isRoundDue) broadcastHeartbeat(this.#state, role);
    const firstAppend = this.#state.outbox.length;
    if (role.name === 'leader') replicate(this.#state, role);
    const { log, term, vote, outbox } = this.#state;
    const entries = log.unstable;
    const snapshot = log.pendingSnapshot;
    const mustWrite = this.#mustSaveVote || snapshot !== undefined || entries.length > 0;
    this.#pendingReady = {
      hardState: mustWrite ? { term, vote, commit: log.committed } : undefined,
      snapshot,
      entries,
      messages: outbox,
      // A leader must not send anything in a term until its disk prevents it from voting or leading in that term again.
      early: this.#mustSaveVote ? [] : outbox.filter((message, i) => i >= firstAppend || isUrgent(message)),
      committed: log.getUnapplied(this.#state.config.applyBytesMax ?? Infinity),
      reads: reads.newlyConfirmed,
      placements: outbound.outcomes,
    };
    this.#currentWrite = { ticks: 0, maxTicks: WRITE_TIMEOUT_FACTOR * this.#state.config.electionTicks };
    outbound.outcomes = [];
    reads.newlyConfirmed = undefined;
    this.#state.outbox = [];
    return this.#pendingReady;
  }
  /**
   * Removes heartbeats, their replies and snapshot replies from the next Ready, so that they can be sent at once, even
   * while the last Ready is being stored. Otherwise, a slow disk would look like a dead leader. Returns nothing while
   * the term or vote is not stored, or if this member leads and its disk is hung.
   */
  takeUrgent(): readonly PeerMessage[] {
    const { outbox, role } = this.#state;
    const isDiskHung = this.#currentWrite !== undefined && this.#currentWrite.ticks > this.#currentWrite.maxTicks;
    if (this.#mustSaveVote || (isDiskHung && role.name === 'leader')) return [];
    const urgent = outbox.filter(isUrgent);
    if (urgent.length > 0) this.#state.outbox = outbox.filter((message) => !isUrgent(message));
    return urgent;
  }
  /**
   * Returns the entries after `after` that are committed and on this member's disk. The driver may apply them at once,
   * even while a Ready is being stored. It must then call `appliedTo` after the `advance` of that Ready, and skip these
   * entries in the Ready.
   */
  getCommittedOnDisk(after: number): readonly RaftLogEntry[] {
    const { log } = this.#state;
    const to = Math.min(log.committed, log.stable);
    return log.pendingSnapshot === undefined && to > after ? log.getRange(after, to) : [];
  }
  appliedTo(index: number): void {
    this.#state.log.appliedTo(index);
  }
  /** Completes a Ready that was stored, sent and applied. */
  advance(ready: Ready): void {
    assert(ready === this.#pendingReady, 'the Ready that is advanced is the last one');
    this.#pendingReady = this.#currentWrite = undefined;
    const { log } = this.#state;
    if (ready.hardState) this.#savedVote = ready.hardState;
    if (log.pendingSnapshot === ready.snapshot) log.pendingSnapshot = undefined;
    const written = ready.entries.at(-1);
    if (written) log.stableTo(written.index, written.term);
    const applied = ready.committed.at(-1);
    if (applied) log.appliedTo(applied.index);
    if (this.#state.role.name === 'leader') {
      advanceCommit(this.#state, this.#state.role);
      this.#stepDownIfRemoved(this.#state.role);
    }
  }
  /**
   * A leader that is no longer a voter leads until that change is committed and the others know it (thesis, 4.2.2).
   * Then it steps down.
   */
  #stepDownIfRemoved(leader: LeaderRole): void {
    const { log, config, term } = this.#state;
    if (getVoters(log.membership).has(config.id) || log.applied < log.membershipIndex) return;
    appointSuccessor(this.#state, leader);
    becomeFollower(this.#state, term, undefined);
  }
  /**
   * Records that the driver begins to store a snapshot of the state machine. The driver takes no Ready before
   * `compact`.
   */
  beginCompaction(): void {
    this.#currentWrite = { ticks: 0, maxTicks: COMPACTION_TIMEOUT_FACTOR * this.#state.config.electionTicks };
  }
  /** Compacts the log after the driver has stored a snapshot of the state machine. */
  compact(snapshot: RaftSnapshot): void {
    this.#currentWrite = undefined;
    const { trailingEntries, trailingBytes } = this.#state.config;
    this.#state.log.compact(snapshot, trailingEntries, trailingBytes);
  }
  get #mustSaveVote(): boolean {
    return this.#state.term !== this.#savedVote.term || this.#state.vote !== this.#savedVote.vote;
  }
}
