/**
 * The configuration and the mutable state of a raft member's core (the algorithm without any I/O), with basic state
 * transitions. Time is counted in ticks. A Ready is one batch of the core's output: what to store, send and apply.
 * Section numbers refer to the raft paper, and "thesis" to Ongaro's dissertation.
 */
import type { Random } from '../lib/random.js';
import type { ForwardReplyCache, ForwardQueue } from './forward-state.js';
import type { RaftLog } from './log.js';
import { getVoters } from './membership.js';
import type { PeerMessage } from './messages.js';
import type { FollowerProgress } from './progress.js';
import type { ReadTracker, HeartbeatRounds } from './read-state.js';
import type { SnapshotReceiver } from './snapshot-receiving.js';

export interface CoreConfig {
  readonly id: string;
  /** Spreads the election timeouts, so that votes are rarely split (5.2). */
  readonly random: Random;
  /** Shortest election timeout of a follower. The longest is almost twice as long. */
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  /**
   * While the group is idle, its leader may send heartbeats further apart by up to this many ticks (a "rest"). Default:
   * 0.
   */
  readonly restTicks?: number;
  /** Maximum bytes of entries in one append. */
  readonly appendBytesMax: number;
  /** Maximum number of unanswered appends to one follower. */
  readonly inflightAppendsMax: number;
  /** Maximum bytes of unanswered entries to one follower. One append may exceed it. Default: unlimited. */
  readonly inflightBytesMax?: number;
  /** Maximum bytes of a snapshot in one message. Default: `appendBytesMax`. */
  readonly snapshotChunkBytes?: number;
  /** Maximum number of unanswered snapshot chunks to one follower. Default: 4. */
  readonly snapshotChunksMax?: number;
  /** Maximum bytes of committed entries in one Ready. One entry may exceed it. Default: unlimited. */
  readonly applyBytesMax?: number;
  readonly uncommittedBytesMax: number;
  /**
   * Maximum number of this member's proposals that wait for a leader or its reply. Default: 1000. `uncommittedBytesMax`
   * limits their bytes.
   */
  readonly forwardedMax?: number;
  /**
   * Maximum bytes of forwarded proposals that may be unanswered. One proposal may exceed it. Default: `appendBytesMax`.
   */
  readonly forwardBytesMax?: number;
  /** Entries kept in memory after a compaction, for followers that are slightly behind. */
  readonly trailingEntries: number;
  /** Maximum bytes of the trailing entries. Default: unlimited. */
  readonly trailingBytes?: number;
  /** Whether the state machine can apply a command that `from` forwards to this leader. Default: it always can. */
  readonly accepts?: (data: Uint8Array, from: string) => boolean;
  /**
   * Ticks for which a leader may answer reads without asking again, after a majority has replied (thesis, 6.4.1). At
   * most `electionTicks - 2`. Default: no lease. Use it only if all members' clocks run equally fast, within one tick
   * in an election timeout.
   */
  readonly leaseTicks?: number;
}

/** A member's role, with the state that only this role has. */
export type RaftRole =
  | { readonly name: 'follower'; leader: string | undefined }
  | { readonly name: 'pre-candidate' | 'candidate'; readonly votes: Map<string, boolean> }
  | {
      readonly name: 'leader';
      readonly progress: Map<string, FollowerProgress>;
      /** The rounds of heartbeats that confirm linearizable reads. */
      readonly rounds: HeartbeatRounds;
      /** The replies to proposals that followers have forwarded, cached for their retries. */
      readonly inbound: ForwardReplyCache;
      uncommittedBytes: number;
      /** The receiver of the leadership, and the ticks since the transfer began. */
      transfer: { readonly to: string; ticks: number } | undefined;
    };
export type LeaderRole = Extract<RaftRole, { name: 'leader' }>;

/** The state of one member. Only the functions of the core use it. */
export interface CoreState {
  readonly config: CoreConfig;
  readonly log: RaftLog;
  readonly reads: ReadTracker;
  /** This member's proposals that are being forwarded to the leader. */
  readonly outbound: ForwardQueue;
  term: number;
  vote: string;
  role: RaftRole;
  /** Ticks since the last message from the leader. On a leader: since its last check of the quorum. */
  electionElapsed: number;
  electionTimeout: number;
  heartbeatElapsed: number;
  /**
   * Remaining ticks of the "rest": the extra pause before the next heartbeat, which the leader of an idle group has
   * announced.
   */
  rest: number;
  /** On a follower: how many ticks of the rest have passed since `leader`, which announced it, last sent a message. */
  rested: { readonly leader: string; ticks: number } | undefined;
  /**
   * How late timers fire on overloaded machines, in ticks: on this member, and the longest in the group, as reported by
   * the leader.
   */
  delay: { readonly own: number; readonly group: number };
  /** Ticks since the last message from any leader, or since the start. */
  leaderSilence: number;
  /** A leader's snapshot that is not complete yet. */
  incoming: SnapshotReceiver | undefined;
  /** Messages for the next Ready. */
  outbox: PeerMessage[];
}

type WithoutSender<M> = M extends PeerMessage ? Omit<M, 'from'> : never;

export function send(state: CoreState, message: WithoutSender<PeerMessage>): void {
  state.outbox.push({ ...message, from: state.config.id });
}

export function getLeader(state: CoreState): string | undefined {
  if (state.role.name === 'leader') return state.config.id;
  return state.role.name === 'follower' ? state.role.leader : undefined;
}

/**
 * Whether this member may lead. It may if it is a voter, also while a configuration without it is not committed yet
 * (thesis, 4.2.2).
 */
export function mayLead({ log, config }: CoreState): boolean {
  return getVoters(log.membership).has(config.id) || getVoters(log.membershipAt(log.committed)).has(config.id);
}

/** Ticks of silence after which a member counts as failed. It is longer while members are overloaded. */
export function getSilenceTimeout({ config, delay }: CoreState): number {
  return config.electionTicks + Math.max(delay.own, delay.group);
}

export function resetElectionTimer(state: CoreState): void {
  state.electionElapsed = state.rest = 0;
  state.electionTimeout = getSilenceTimeout(state) + state.config.random.int(state.config.electionTicks);
}

/** Terms only grow, and a vote belongs to one term (5.1, 5.2). */
export function enterTerm(state: CoreState, term: number): void {
  if (term === state.term) return;
  state.term = term;
  state.vote = '';
  state.incoming = undefined;
}

export function becomeFollower(state: CoreState, term: number, leader: string | undefined): void {
  enterTerm(state, term);
  state.role = { name: 'follower', leader };
  resetElectionTimer(state);
}
