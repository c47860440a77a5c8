/**
 * The state of raft's linearizable reads (the ReadIndex algorithm). Each member numbers its reads, and the leader
 * confirms them with a round of heartbeats.
 */

/** All reads up to `number` may be answered once the entry `index` is applied. */
export interface ConfirmedReads {
  readonly number: number;
  readonly index: number;
}

/** The reads that were requested on this member. */
export class ReadTracker {
  /** The number of the latest read that was requested. */
  issued = 0;
  /** All reads up to this number are confirmed. */
  confirmed = 0;
  /** The latest confirmation, until it is passed on to the waiting callers. */
  newlyConfirmed: ConfirmedReads | undefined;
  /** The latest request to a leader. */
  lastRequest = { term: 0, number: 0 };

  confirm(number: number, index: number): void {
    // Ignore a number that is confirmed already, or that was never issued: the latter is a reply to this member before
    // its restart.
    if (number <= this.confirmed || number > this.issued) return;
    this.confirmed = number;
    this.newlyConfirmed = { number, index };
  }
}

/** A round of heartbeats, with the reads that it will confirm. */
export interface ReadRound {
  readonly number: number;
  /** In ticks since the leadership began. */
  readonly sentAt: number;
  readonly index: number;
  /** The highest read number of each member that has sent a request. */
  readonly reads: ReadonlyMap<string, number>;
}

/** A leader's heartbeat rounds and waiting reads. */
export class HeartbeatRounds {
  ticks = 0;
  /** The latest round. */
  number = 0;
  /** Rounds that no majority has replied to yet. */
  open: ReadRound[] = [];
  /** Reads for the next round. */
  waiting = new Map<string, number>();
  /**
   * When the latest round with replies from a majority was sent. This starts the read lease, during which no other
   * leader is elected.
   */
  leaseFrom: number | undefined;
  /** Rounds up to this number cannot start a lease, because the process was paused or a leadership transfer began. */
  noLeaseUpTo = 0;
}
