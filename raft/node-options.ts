/** The options with which one raft member is opened, and the status that it reports. */
import type { Clock, Millis } from '../lib/clock.js';
import type { Log } from '../lib/log.js';
import type { Random } from '../lib/random.js';
import type { RaftMembership } from './membership.js';
import type { PeerStatus } from './progress.js';
import type { RaftRole } from './state.js';
import type { StateMachine } from './state-machine.js';
import type { RaftStorage } from './storage.js';
import type { RaftTransport } from './transport.js';

export interface RaftNodeOptions<Result> {
  readonly id: string;
  readonly storage: RaftStorage;
  readonly stateMachine: StateMachine<Result>;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  /** Required if there are other members. */
  readonly transport?: RaftTransport;
  /** Members of a new group, the same list on each of them. Rejected if the storage already contains a group. */
  readonly bootstrap?: readonly string[];
  /**
   * The id of the raft group that this log belongs to: any unique text, given with `bootstrap` and `join` and stored
   * with the log. A group that is rebuilt from one survivor gets a new id, which keeps members of the old group out. A
   * stored value takes precedence. A stored log without one adopts the given one. A function is called only when a new
   * log is created.
   */
  readonly group?: string | (() => Promise<string>);
  /**
   * Called once with the group's id, before the transport knows any member. The transport may connect at once, and
   * sends the id in its first message.
   */
  readonly onGroup?: (group: string) => void;
  /** Starts with an empty log if none is stored. The leader of a group that adds this member sends it everything. */
  readonly join?: boolean;
  /**
   * Allows a leader to answer reads by a lease, without asking a majority each time. It requires that all members'
   * clocks run equally fast, within one tick of 50 ms in an election timeout, even when a machine is paused and
   * resumed.
   */
  readonly trustClocks?: boolean;
  /** Called once when the member cannot continue. The process should exit. */
  readonly onFatal: (error: Error) => void;
  /**
   * Number of entries after which the log is compacted. A function is called for each check. Default, also for 0:
   * limits.raft_snapshot_entries.
   */
  readonly snapshotEntries?: number | (() => number);
}

/** Statistics of the snapshots that a member has taken since it was opened. */
export interface CompactionStats {
  readonly count: number;
  /** The total duration of all snapshots. */
  readonly took: Millis;
  /** The size of the last snapshot, or else of the one that the member was opened with. */
  readonly bytes: number;
}

export interface RaftStatus {
  readonly id: string;
  readonly term: number;
  readonly role: RaftRole['name'];
  readonly leader?: string;
  readonly commit: number;
  readonly applied: number;
  readonly last: number;
  /** The group's latest configuration in this member's log. It may not be committed yet. */
  readonly membership: RaftMembership;
  /** On the leader: the state of each other member. */
  readonly peers?: ReadonlyMap<string, PeerStatus>;
}
