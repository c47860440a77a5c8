/**
 * The data that raft members store and send. Field names follow figure 2 of the raft paper (Ongaro and Ousterhout,
 * 2014). Section numbers refer to that paper, and "thesis" to Ongaro's dissertation.
 */
import type { BufferList } from '../lib/pieces.js';
import type { ProposalRejection } from './forward-state.js';
import type { RaftMembership } from './membership.js';

/**
 * One entry of the log. Raft itself adds two kinds: a new leader appends a `noop`, to have an entry of its own term to
 * commit (5.4.2). A `members` entry contains the group's configuration from here on (thesis, 4.1).
 */
export interface RaftLogEntry {
  readonly index: number;
  readonly term: number;
  readonly kind: 'command' | 'noop' | 'members';
  readonly data: Uint8Array;
}

/**
 * State that a member must persist across restarts, besides its log. `vote` is empty if it has not voted in this term.
 */
export interface HardState {
  readonly term: number;
  readonly vote: string;
  /**
   * Need not be durable (in figure 2 it is volatile). If it is stored, a restarted member can replay entries without a
   * leader.
   */
  readonly commit: number;
  /**
   * The member that this log belongs to, so that no member uses the votes of another. Logs in the oldest storage format
   * have none.
   */
  readonly owner?: string;
  /**
   * The id of the raft group. A group that is rebuilt after a disaster gets a new one, which keeps members of the old
   * group out.
   */
  readonly group?: string;
}

/**
 * The whole state up to `index`, the term of that entry, and the group's configuration there. A joining member starts
 * with index 0 and no state.
 */
export interface RaftSnapshot extends RaftMembership {
  readonly index: number;
  readonly term: number;
  readonly data: BufferList;
}

interface Envelope<Kind extends string> {
  readonly kind: Kind;
  readonly from: string;
  readonly to: string;
  /** The sender's term. In a pre-vote and in a granted reply to one: the term that the candidate would start. */
  readonly term: number;
}

/**
 * Requests a vote (5.2). With `pre`, it only asks whether an election could succeed, and disturbs nobody (thesis, 9.6).
 */
export interface VoteRequest extends Envelope<'vote'> {
  readonly pre: boolean;
  /**
   * The leader itself requested this election, so members grant the vote even if they hear a leader (thesis, 4.2.3).
   */
  readonly transfer?: boolean;
  readonly lastIndex: number;
  readonly lastTerm: number;
}
export interface VoteReply extends Envelope<'vote-reply'> {
  readonly pre: boolean;
  readonly granted: boolean;
}
/** Sends entries and the commit index (5.3). Without entries, it also checks whether the logs agree at `prevIndex`. */
export interface AppendRequest extends Envelope<'append'> {
  readonly prevIndex: number;
  readonly prevTerm: number;
  readonly entries: readonly RaftLogEntry[];
  readonly commit: number;
}
/** Answers an append or a snapshot. */
export interface AppendReply extends Envelope<'append-reply'> {
  /** If accepted: the logs agree up to this index. If rejected: the `prevIndex` of the rejected append. */
  readonly index: number;
  /**
   * Present if the append was rejected: the last position where the follower's log may agree with the leader's (5.3,
   * last part).
   */
  readonly conflict?: { readonly index: number; readonly term: number };
}
export interface Heartbeat extends Envelope<'heartbeat'> {
  readonly commit: number;
  /** Number of the leader's heartbeat round. A member that replies to it still follows this leader (thesis, 6.4). */
  readonly round?: number;
  /**
   * How late timers fire on the most overloaded member, in ticks. All members add this to their timeouts. Default: 0.
   */
  readonly delay?: number;
  /** While the group is idle: by how many ticks the next heartbeat may come later than usual. Default: 0. */
  readonly rest?: number;
}
export interface HeartbeatReply extends Envelope<'heartbeat-reply'> {
  readonly round?: number;
  /** How late the sender's own timers fire, in ticks. */
  readonly delay?: number;
  /** The longest extra pause between heartbeats that the sender accepts, in ticks. Default: 0. */
  readonly rest?: number;
  /** The index up to which the sender has applied the log. Default: 0. */
  readonly applied?: number;
}
/**
 * A follower asks for the log index that it must have applied before it answers its linearizable reads. Reads are
 * numbered, and the request covers those up to `number` (thesis, 6.4).
 */
export interface ReadRequest extends Envelope<'read'> {
  readonly number: number;
}
export interface ReadReply extends Envelope<'read-reply'> {
  readonly number: number;
  readonly index: number;
}
/** A chunk of the leader's snapshot (section 7 and figure 13). The last chunk ends at `total`. */
export interface InstallSnapshot extends Envelope<'snapshot'> {
  readonly snapshot: Omit<RaftSnapshot, 'data'>;
  /** Position of `data` in the snapshot. */
  readonly offset: number;
  readonly data: Uint8Array;
  /** Size of the whole snapshot in bytes. */
  readonly total: number;
}
/** The follower's progress with the snapshot of this index. When the snapshot is stored, an `append-reply` follows. */
export interface SnapshotReply extends Envelope<'snapshot-reply'> {
  readonly index: number;
  /** The follower has all bytes before this one, in memory only. */
  readonly offset: number;
}

/** The leader asks the receiver to stand for election at once (thesis, 3.10). */
export type TimeoutNow = Envelope<'timeout-now'>;

/**
 * Forwards proposals from another member to the leader. Their numbers are unique within `session`, a random id for each
 * start of the sender.
 */
export interface ForwardRequest extends Envelope<'forward'> {
  readonly session: number;
  readonly proposals: readonly { readonly number: number; readonly data: Uint8Array }[];
}
export interface ForwardReply extends Envelope<'forward-reply'> {
  readonly session: number;
  /** For each proposal, by its number: the index of its entry in the leader's log, or the reason for its rejection. */
  readonly answers: readonly { readonly number: number; readonly answer: number | ProposalRejection }[];
}

export type PeerMessage =
  | VoteRequest
  | VoteReply
  | AppendRequest
  | AppendReply
  | Heartbeat
  | HeartbeatReply
  | InstallSnapshot
  | SnapshotReply
  | ReadRequest
  | ReadReply
  | TimeoutNow
  | ForwardRequest
  | ForwardReply;
export type MessageByKind<Kind extends PeerMessage['kind']> = Extract<PeerMessage, { kind: Kind }>;

// Added to each entry's size for its index, term, kind and framing. Otherwise, entries without data would not count
// toward size limits.
const ENTRY_OVERHEAD_BYTES = 32;

export function getEntrySize(entry: RaftLogEntry): number {
  return entry.data.length + ENTRY_OVERHEAD_BYTES;
}
