import { assert, must } from '../lib/assert.js';
import { MembershipHistory } from './membership-history.js';
import type { Membership } from './membership.js';
import { entryBytes, type Entry, type Snapshot } from './messages.js';

/**
 * The raft log in memory. It starts after `base`, the last entry that was compacted away. Section numbers refer to the
 * raft paper. Invariants: base.index <= applied <= committed <= lastIndex, base.index <= stable <= lastIndex,
 * base.index <= snapshot.index <= committed.
 */
export class RaftLog {
  /** The latest snapshot: of this member's state machine, or a leader's snapshot that was ahead of this log. */
  snapshot: Snapshot;
  /** A leader's snapshot that the driver has not stored yet. */
  pendingSnapshot: Snapshot | undefined;
  committed: number;
  applied: number;
  /** Index up to which the log is on disk. */
  stable: number;
  #base: { index: number; term: number };
  #entries: Entry[];
  #history: MembershipHistory;

  constructor(snapshot: Snapshot, entries: readonly Entry[], commit: number) {
    this.snapshot = snapshot;
    this.#base = { index: snapshot.index, term: snapshot.term };
    this.#entries = [...entries];
    this.#history = new MembershipHistory(snapshot, entries);
    this.stable = this.lastIndex;
    this.applied = snapshot.index;
    this.committed = snapshot.index;
    this.commitTo(commit);
  }
  get lastIndex(): number {
    return this.#base.index + this.#entries.length;
  }
  get lastTerm(): number {
    return must(this.termAt(this.lastIndex), 'the term of the last entry');
  }
  /** The group's latest configuration in this log, committed or not (thesis, 4.1). */
  get membership(): Membership {
    return this.#history.latest.membership;
  }
  /** Index of the entry or snapshot that contains `membership`. */
  get membershipIndex(): number {
    return this.#history.latest.index;
  }
  /** The configuration at `index`, which must not be before the snapshot. */
  membershipAt(index: number): Membership {
    return this.#history.at(index);
  }
  /** Returns undefined if the entry was compacted or does not exist yet. */
  termAt(index: number): number | undefined {
    return index === this.#base.index ? this.#base.term : this.#entries[index - this.#base.index - 1]?.term;
  }
  /**
   * Whether the log has exactly this entry. If it does, all entries before it are identical too (Log Matching, 5.3).
   */
  matches(index: number, term: number): boolean {
    return this.termAt(index) === term;
  }
  /** Whether a log with this last entry is at least as up-to-date as this one (5.4.1). */
  isUpToDate(lastIndex: number, lastTerm: number): boolean {
    return lastTerm > this.lastTerm || (lastTerm === this.lastTerm && lastIndex >= this.lastIndex);
  }
  /** Returns the entries after `after`, up to and including `to`. */
  between(after: number, to: number): Entry[] {
    assert(after >= this.#base.index && to <= this.lastIndex, `entries ${after + 1} to ${to} are in the log`);
    return this.#entries.slice(after - this.#base.index, to - this.#base.index);
  }
  /** Returns the entries after `after` and up to `to`, at most `bytes` in total, but at least one if there is any. */
  after(after: number, bytes: number, to = this.lastIndex): Entry[] {
    const out: Entry[] = [];
    for (let i = after - this.#base.index, size = 0; i < to - this.#base.index; i++) {
      const entry = must(this.#entries[i], `entry ${i} after the base`);
      size += entryBytes(entry);
      if (out.length > 0 && size > bytes) break;
      out.push(entry);
    }
    return out;
  }
  /** Whether this log still has all committed entries after `after`, and they have at most `bytes` in total. */
  isCommittedWithin(after: number, bytes: number): boolean {
    if (after < this.#base.index) return false;
    let left = bytes;
    for (let i = after - this.#base.index; i < this.committed - this.#base.index && left >= 0; i++) {
      left -= entryBytes(must(this.#entries[i], `entry ${i} after the base`));
    }
    return left >= 0;
  }
  get unstable(): Entry[] {
    return this.between(this.stable, this.lastIndex);
  }
  /** Returns the next committed entries to apply, at most `bytes` in total, but at least one if there is any. */
  unapplied(bytes: number): Entry[] {
    return this.after(this.applied, bytes, this.committed);
  }
  /** Appends an entry. A leader never overwrites or deletes entries of its own log (Leader Append-Only, 5.3). */
  push(entry: Entry): void {
    assert(entry.index === this.lastIndex + 1, `entry ${entry.index} follows ${this.lastIndex}`);
    this.#entries.push(entry);
    this.#history.add([entry]);
  }
  /** Adds a leader's entries. Removes the first conflicting entry of this log and all entries after it (5.3). */
  merge(entries: readonly Entry[]): void {
    const from = entries.findIndex((entry) => !this.matches(entry.index, entry.term));
    if (from < 0) return;
    const first = must(entries[from], 'the first new entry').index;
    assert(first > this.committed, `entry ${first} does not replace a committed one (up to ${this.committed})`);
    this.#entries.length = first - this.#base.index - 1;
    this.stable = Math.min(this.stable, first - 1);
    this.#history.truncate(first);
    const news = entries.slice(from);
    this.#entries.push(...news);
    this.#history.add(news);
  }
  /**
   * Returns the last position up to `index` whose term is at most `term`. If two logs differ at `index`, that is the
   * latest position at which they can agree.
   */
  lastNotAfter(index: number, term: number): { index: number; term: number } {
    for (let i = Math.min(index, this.lastIndex); ; i--) {
      const own = this.termAt(i);
      if (own === undefined) return { index: Math.max(i, 0), term: 0 };
      if (own <= term) return { index: i, term: own };
    }
  }
  commitTo(index: number): void {
    if (index <= this.committed) return;
    assert(index <= this.lastIndex, `commit index ${index} is in the log, which ends at ${this.lastIndex}`);
    this.committed = index;
  }
  /** Records that the entry is on disk. Does nothing if the entry was replaced during the write. */
  stableTo(index: number, term: number): void {
    if (index > this.stable && this.matches(index, term)) this.stable = index;
  }
  appliedTo(index: number): void {
    assert(index <= this.committed, `applied ${index} is committed (up to ${this.committed})`);
    this.applied = Math.max(this.applied, index);
  }
  /** Replaces the whole log with a leader's snapshot (section 7). */
  restore(snapshot: Snapshot): void {
    this.snapshot = snapshot;
    this.pendingSnapshot = snapshot;
    this.#base = { index: snapshot.index, term: snapshot.term };
    this.#entries = [];
    this.#history = new MembershipHistory(snapshot, []);
    this.stable = this.committed = this.applied = snapshot.index;
  }
  /**
   * Adopts a snapshot of this member's state machine, and removes the entries that it covers. Keeps the last `keep` of
   * them, of at most `bytes` in total.
   */
  compact(snapshot: Snapshot, keep: number, bytes = Infinity): void {
    if (snapshot.index <= this.snapshot.index) return; // a leader's snapshot arrived meanwhile
    assert(snapshot.index <= this.applied, `snapshot ${snapshot.index} is of applied entries (up to ${this.applied})`);
    this.snapshot = snapshot;
    // Some covered entries may not count as stored: if a later entry was replaced during their write, `stableTo`
    // ignored the write.
    this.stable = Math.max(this.stable, snapshot.index);
    this.#history.compact(snapshot);
    const index = this.#keptFrom(snapshot.index, keep, bytes);
    if (index <= this.#base.index) return;
    const term = must(this.termAt(index), `the term of entry ${index}`);
    this.#entries.splice(0, index - this.#base.index);
    this.#base = { index, term };
  }
  /** Returns the new base index, so that at most `count` entries up to `last` are kept, of at most `bytes` in total. */
  #keptFrom(last: number, count: number, bytes: number): number {
    let index = last;
    for (let left = bytes; index > this.#base.index && last - index < count; index--) {
      left -= entryBytes(must(this.#entries[index - this.#base.index - 1], `entry ${index}`));
      if (left < 0) break;
    }
    return index;
  }
}
