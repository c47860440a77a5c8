import { must } from '../lib/assert.js';
import { decodeMembership, extractMembership, type RaftMembership } from './membership.js';
import type { RaftLogEntry, RaftSnapshot } from './messages.js';

interface Configuration {
  readonly index: number;
  readonly membership: RaftMembership;
}

/**
 * The group's configurations in one log: that of the snapshot, and those of the entries after it. A member uses the
 * latest one in its log, committed or not (4.1). If its entry is replaced, the previous one applies again.
 */
export class MembershipHistory {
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
