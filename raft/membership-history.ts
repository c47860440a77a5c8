import { must } from '../lib/assert.js';
import { decodeMembership, membershipIn, type Membership } from './membership.js';
import type { Entry, Snapshot } from './messages.js';

interface Configuration {
  readonly index: number;
  readonly membership: Membership;
}

/**
 * The group's configurations in one log: that of the snapshot, and those of the entries after it. A member uses the
 * latest one in its log, committed or not (4.1). If its entry is replaced, the previous one applies again.
 */
export class MembershipHistory {
  /** Never empty. Sorted by index. */
  #known: Configuration[];

  constructor(snapshot: Snapshot, entries: readonly Entry[]) {
    this.#known = [{ index: snapshot.index, membership: membershipIn(snapshot) }];
    this.add(entries);
  }
  get latest(): Configuration {
    return must(this.#known.at(-1), 'a configuration');
  }
  /** Returns the configuration at `index`, which must not be before the snapshot. */
  at(index: number): Membership {
    const found = this.#known.findLast((configuration) => configuration.index <= index);
    return must(found, `the configuration at ${index}`).membership;
  }
  add(entries: readonly Entry[]): void {
    for (const { kind, index, data } of entries) {
      if (kind === 'members') this.#known.push({ index, membership: decodeMembership(data) });
    }
  }
  /** Removes the configurations from `index` on, because their entries are replaced. */
  truncate(index: number): void {
    this.#known = this.#known.filter((configuration, i) => i === 0 || configuration.index < index);
  }
  compact(snapshot: Snapshot): void {
    const later = this.#known.filter(({ index }) => index > snapshot.index);
    this.#known = [{ index: snapshot.index, membership: membershipIn(snapshot) }, ...later];
  }
}
