/** The ledger's page for one name of a volume: which writes were acknowledged, and which of them users have given up. */
import type { Millis } from '../../../lib/clock.js';
import type { Copy, Writes } from '../host/disk.js';
import type { Machine } from '../host/machine.js';

export class Account {
  readonly name: string;
  /** Acknowledged, and not given up. */
  owed: Writes = 0n;
  /** Those of the copy in use when somebody pruned it. */
  pruned: Writes = 0n;
  /** When that last happened. */
  prunedAt: Millis = -Infinity;
  /** Until when the writes on each host are given up, because its task is being stopped. */
  readonly stopping = new Map<Machine, Millis>();
  /** Commands that choose another copy, and have no answer yet. */
  choices = 0;
  /** Whether no task has a reason to start without all writes. */
  isCertain = false;
  /** Since when a single task has run with all writes, in touch with the managers. */
  calmSince: Millis = Infinity;
  /** For each host whose task lacks writes: since when the managers could have known it, and have not said so. */
  unreported = new Map<Machine, Millis>();
  /** When and where each write was made. */
  readonly #origins: string[] = [];

  constructor(name: string) {
    this.name = name;
  }

  /** Adds a write to the copy, and returns it. `origin`: for reports. */
  write(copy: Copy, now: Millis, origin: string): Writes {
    const write = 1n << BigInt(this.#origins.push(origin) - 1);
    copy.writes |= write;
    copy.modified = now;
    return write;
  }
  giveUp(writes: Writes): void {
    this.owed &= ~writes;
  }
  /** From now on, a task may have a reason to start on another copy. */
  unsettle(): void {
    this.isCertain = false;
    this.calmSince = Infinity;
  }

  /** Describes the writes for a report. */
  told(writes: Writes): string {
    const origins = this.#origins.filter((_, at) => ((writes >> BigInt(at)) & 1n) === 1n);
    return `${origins.length} writes to ${this.name} (the first ${origins[0] ?? ''}, the last ${origins.at(-1) ?? ''})`;
  }
}
