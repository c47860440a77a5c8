import { getEntrySize, type RaftLogEntry } from './messages.js';
import { Probation } from './probation.js';
import type { SnapshotSender } from './snapshot-sending.js';

/** What a raft leader reports about one follower, to code outside the raft core. */
export interface PeerStatus {
  /** The follower's log agrees with the leader's up to this index. */
  readonly match: number;
  /** Whether one append is enough to send all committed entries that the follower lacks. */
  readonly isNear: boolean;
  /** Whether it is a learner that has yet to show that it applies the log and answers in time. */
  readonly isOnProbation: boolean;
  /**
   * Ticks since the follower's last message, not counting the longer pauses between heartbeats while the raft group is
   * idle.
   */
  readonly silentTicks: number;
}

/**
 * A leader's knowledge of one follower's log, and the limits on what it may send. All state changes are in this class.
 * Invariant: match < next.
 *
 * - probe: it is unknown where the logs agree. The leader sends one append at a time until one is accepted.
 * - replicate: the logs agree at `match`. The leader sends appends without waiting, up to `window` unanswered ones and
 *   `bytesMax`.
 * - snapshot: the follower needs entries that were compacted. The leader sends only the snapshot until it is installed.
 */
export class FollowerProgress {
  state: 'probe' | 'replicate' | 'snapshot' = 'probe';
  match = 0;
  next: number;
  /** The latest commit index that was sent to the follower. */
  commitSent = 0;
  /** Whether a message arrived since the last check of the quorum. */
  active = true;
  silentTicks = 0;
  /** The latest heartbeat round that the follower has replied to. */
  round = 0;
  /** How late the follower's timers fire because its machine is overloaded, in ticks, as it reports. */
  delay = 0;
  /**
   * While the group is idle, the leader pauses longer between heartbeats. This is the longest extra pause that the
   * follower accepts, in ticks. 0 until it has replied on its current connection.
   */
  restMax = 0;
  /** The last entry that the follower has applied, as it reports. */
  applied = 0;
  /** Counts only while the follower is a learner. */
  readonly probation = new Probation();
  readonly #window: number;
  readonly #bytesMax: number;
  /** Unanswered appends, in the order of sending. */
  #inflight: { readonly last: number; readonly bytes: number }[] = [];
  #probeSent = false;
  /** Set in state `snapshot`. */
  #snapshotSender: SnapshotSender | undefined;

  constructor(next: number, window: number, bytesMax = Infinity) {
    this.next = next;
    this.#window = window;
    this.#bytesMax = bytesMax;
  }
  get status(): Omit<PeerStatus, 'isNear' | 'isOnProbation'> {
    return { match: this.match, silentTicks: this.silentTicks };
  }
  get paused(): boolean {
    switch (this.state) {
      case 'probe':
        return this.#probeSent;
      case 'replicate':
        return this.#inflight.length >= this.#window || this.#inflightBytes >= this.#bytesMax;
      case 'snapshot':
        return this.#snapshotSender?.isDue !== true;
    }
  }
  get #inflightBytes(): number {
    return this.#inflight.reduce((sum, { bytes }) => sum + bytes, 0);
  }
  /** Whether there is something to send that may be sent now. */
  hasMessageDue(lastIndex: number, committed: number): boolean {
    if (this.state === 'snapshot') return !this.paused;
    // It is unknown where the logs agree until a probe is answered. So a lost probe is repeated, even without entries.
    const needsProbe = this.state === 'probe' && this.match < lastIndex;
    return (
      !this.paused && (needsProbe || this.next <= lastIndex || Math.min(committed, this.next - 1) > this.commitSent)
    );
  }
  /** Records that an append with these entries and this commit index was sent. */
  recordSent(entries: readonly RaftLogEntry[], commit: number): void {
    if (this.state === 'probe') this.#probeSent = true;
    const last = entries.at(-1);
    if (this.state === 'replicate' && last) {
      this.next = last.index + 1;
      const bytes = entries.reduce((sum, entry) => sum + getEntrySize(entry), 0);
      this.#inflight.push({ last: last.index, bytes });
    }
    this.commitSent = Math.min(commit, this.next - 1);
  }
  /** The transfer in state `snapshot`. */
  get snapshotSender(): SnapshotSender | undefined {
    return this.#snapshotSender;
  }
  beginSnapshot(sender: SnapshotSender): void {
    this.#enterState('snapshot');
    this.#snapshotSender = sender;
  }
  /** Records that the follower's log agrees up to `index`. Returns true if that is new. */
  recordAccepted(index: number): boolean {
    const isNew = index > this.match;
    this.match = Math.max(this.match, index);
    this.next = Math.max(this.next, index + 1);
    if (this.state === 'replicate') {
      this.#inflight = this.#inflight.filter(({ last }) => last > index);
    } else if (
      index === this.match &&
      (this.state === 'probe' || index >= (this.#snapshotSender?.snapshot.index ?? 0))
    ) {
      this.#enterState('replicate');
      this.next = this.match + 1;
    }
    return isNew;
  }
  /**
   * Records that the append after `prevIndex` was rejected. The logs may agree at `hint`. Stale replies are ignored.
   */
  recordRejected(prevIndex: number, hint: number): void {
    if (this.state === 'replicate' && prevIndex > this.match) this.resetToProbe();
    if (this.state !== 'probe' || prevIndex !== this.next - 1) return;
    this.next = Math.max(Math.min(prevIndex, hint + 1), this.match + 1);
    this.#probeSent = false;
  }
  /** Assumes that everything sent after `match` is lost. */
  resetToProbe(): void {
    this.#enterState('probe');
    this.next = this.match + 1;
  }
  /** The connection broke, so messages in flight may be lost. */
  handleConnectionLost(): void {
    this.restMax = 0;
    if (this.state === 'replicate') this.resetToProbe();
    this.#snapshotSender?.handleConnectionLost();
  }
  /**
   * Allows another probe, since the last one may have been lost. If a snapshot has made no progress for `timeoutTicks`,
   * the leader asks how much has arrived and continues there. If there is a newer snapshot by then, it starts over with
   * that one.
   */
  handleHeartbeatReply(timeoutTicks: number, latestSnapshotIndex: number): void {
    this.markActive();
    this.#probeSent = false;
    if (this.#snapshotSender?.retryIfStalled(timeoutTicks) && latestSnapshotIndex > this.#snapshotSender.snapshot.index)
      this.resetToProbe();
  }
  markActive(): void {
    this.active = true;
    this.silentTicks = 0;
  }
  tick(): void {
    this.silentTicks++;
    this.#snapshotSender?.tick();
  }
  #enterState(state: FollowerProgress['state']): void {
    this.state = state;
    this.#inflight = [];
    this.#probeSent = false;
    this.#snapshotSender = undefined;
    // The follower may not have received what was sent after `match`.
    this.commitSent = Math.min(this.commitSent, this.match);
  }
}
