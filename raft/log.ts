import { assert, must } from '../lib/assert.js';
import type { RaftMembership } from './membership.js';
import { decodeMembership, extractMembership } from './membership.js';
import type { RaftLogEntry, RaftSnapshot } from './messages.js';
import { getEntrySize } from './messages.js';

/**
 * The raft log in memory. It starts after `base`, the last entry that was compacted away. Section numbers refer to the
 * raft paper. Invariants: base.index <= applied <= committed <= lastIndex, base.index <= stable <= lastIndex,
 * base.index <= snapshot.index <= committed.
 */
export class RaftLog {
  /** The latest snapshot: of this member's state machine, or a leader's snapshot that was ahead of this log. */
  snapshot: RaftSnapshot;
  /** A leader's snapshot that has not been written to disk yet. */
  pendingSnapshot: RaftSnapshot | undefined;
  committed: number;
  applied: number;
  /** Index up to which the log is on disk. */
  stable: number;
  #base: { index: number; term: number };
  #entries: RaftLogEntry[];
  #history: MembershipHistory;

  constructor(snapshot: RaftSnapshot, entries: readonly RaftLogEntry[], commit: number) {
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
  get membership(): RaftMembership {
    return this.#history.latest.membership;
  }
  /** Index of the entry or snapshot that contains `membership`. */
  get membershipIndex(): number {
    return this.#history.latest.index;
  }
  /** The configuration at `index`, which must not be before the snapshot. */
  membershipAt(index: number): RaftMembership {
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
  getRange(after: number, to: number): RaftLogEntry[] {
    assert(after >= this.#base.index && to <= this.lastIndex, `entries ${after + 1} to ${to} are in the log`);
    return this.#entries.slice(after - this.#base.index, to - this.#base.index);
  }
  /** Returns the entries after `after` and up to `to`, at most `bytes` in total, but at least one if there is any. */
  getAfter(after: number, bytes: number, to = this.lastIndex): RaftLogEntry[] {
    const entries: RaftLogEntry[] = [];
    for (let i = after - this.#base.index, size = 0; i < to - this.#base.index; i++) {
      const entry = must(this.#entries[i], `entry ${i} after the base`);
      size += getEntrySize(entry);
      if (entries.length > 0 && size > bytes) break;
      entries.push(entry);
    }
    return entries;
  }
  /** Whether this log still has all committed entries after `after`, and they have at most `bytes` in total. */
  isCommittedWithin(after: number, bytes: number): boolean {
    if (after < this.#base.index) return false;
    let remainingBytes = bytes;
    for (let i = after - this.#base.index; i < this.committed - this.#base.index && remainingBytes >= 0; i++) {
      remainingBytes -= getEntrySize(must(this.#entries[i], `entry ${i} after the base`));
    }
    return remainingBytes >= 0;
  }
  get unstable(): RaftLogEntry[] {
    return this.getRange(this.stable, this.lastIndex);
  }
  /** Returns the next committed entries to apply, at most `bytes` in total, but at least one if there is any. */
  getUnapplied(bytes: number): RaftLogEntry[] {
    return this.getAfter(this.applied, bytes, this.committed);
  }
  /** Appends an entry. A leader never overwrites or deletes entries of its own log (Leader Append-Only, 5.3). */
  push(entry: RaftLogEntry): void {
    assert(entry.index === this.lastIndex + 1, `entry ${entry.index} follows ${this.lastIndex}`);
    this.#entries.push(entry);
    this.#history.add([entry]);
  }
  /** Adds a leader's entries. Removes the first conflicting entry of this log and all entries after it (5.3). */
  merge(entries: readonly RaftLogEntry[]): void {
    const firstNew = entries.findIndex((entry) => !this.matches(entry.index, entry.term));
    if (firstNew < 0) return;
    const first = must(entries[firstNew], 'the first new entry').index;
    assert(first > this.committed, `entry ${first} does not replace a committed one (up to ${this.committed})`);
    this.#entries.length = first - this.#base.index - 1;
    this.stable = Math.min(this.stable, first - 1);
    this.#history.truncate(first);
    const newEntries = entries.slice(firstNew);
    this.#entries.push(...newEntries);
    this.#history.add(newEntries);
  }
  /**
   * Returns the last position up to `index` whose term is at most `term`. If two logs differ at `index`, that is the
   * latest position at which they can agree.
   */
  findConflictHint(index: number, term: number): { index: number; term: number } {
    for (let i = Math.min(index, this.lastIndex); ; i--) {
      const localTerm = this.termAt(i);
      if (localTerm === undefined) return { index: Math.max(i, 0), term: 0 };
      if (localTerm <= term) return { index: i, term: localTerm };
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
  restore(snapshot: RaftSnapshot): void {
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
  compact(snapshot: RaftSnapshot, keep: number, bytes = Infinity): void {
    if (snapshot.index <= this.snapshot.index) return; // a leader's snapshot arrived meanwhile
    assert(snapshot.index <= this.applied, `snapshot ${snapshot.index} is of applied entries (up to ${this.applied})`);
    this.snapshot = snapshot;
    // Entries that the snapshot covers count as on disk. `stable` may lag behind them: `stableTo` ignores a whole write
    // if its last entry was replaced in the meantime.
    this.stable = Math.max(this.stable, snapshot.index);
    this.#history.compact(snapshot);
    const index = this.#findRetentionStart(snapshot.index, keep, bytes);
    if (index <= this.#base.index) return;
    const term = must(this.termAt(index), `the term of entry ${index}`);
    this.#entries.splice(0, index - this.#base.index);
    this.#base = { index, term };
  }
  /** Returns the new base index, so that at most `count` entries up to `last` are kept, of at most `bytes` in total. */
  #findRetentionStart(last: number, count: number, bytes: number): number {
    let index = last;
    for (let remainingBytes = bytes; index > this.#base.index && last - index < count; index--) {
      remainingBytes -= getEntrySize(must(this.#entries[index - this.#base.index - 1], `entry ${index}`));
      if (remainingBytes < 0) break;
    }
    return index;
  }
}

interface Configuration {
  readonly index: number;
  readonly membership: RaftMembership;
}

/**
 * The configurations (sets of members) of a raft group in one member's log: that of the snapshot, and those of the
 * entries after it. A member uses the latest one in its log, committed or not (Ongaro's thesis, 4.1). If its entry is
 * replaced, the previous one applies again.
 */
class MembershipHistory {
  /** Never empty. Sorted by index. */
  #configurations: Configuration[];

  constructor(snapshot: RaftSnapshot, entries: readonly RaftLogEntry[]) {
    this.#configurations = [{ index: snapshot.index, membership: extractMembership(snapshot) }];
    this.add(entries);
  }
  get latest(): Configuration {
    return must(this.#configurations.at(-1), 'a configuration');
  }
  /** Returns the configuration at `index`, which must not be before the snapshot. */
  at(index: number): RaftMembership {
    const found = this.#configurations.findLast((configuration) => configuration.index <= index);
    return must(found, `the configuration at ${index}`).membership;
  }
  add(entries: readonly RaftLogEntry[]): void {
    for (const { kind, index, data } of entries) {
      if (kind === 'members') this.#configurations.push({ index, membership: decodeMembership(data) });
    }
  }
  /** Removes the configurations from `index` on, because their entries are replaced. */
  truncate(index: number): void {
    this.#configurations = this.#configurations.filter((configuration, i) => i === 0 || configuration.index < index);
  }
  compact(snapshot: RaftSnapshot): void {
    const later = this.#configurations.filter(({ index }) => index > snapshot.index);
    this.#configurations = [{ index: snapshot.index, membership: extractMembership(snapshot) }, ...later];
  }
}
