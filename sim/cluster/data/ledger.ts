/**
 * The rules for one volume. A confirmed write stays in the true copy, unless the user has accepted its loss. The cluster
 * never deletes by itself a copy with confirmed writes that the true copy lacks.
 *
 * Knows: what clients were answered, disks, and what the user has agreed to. The true copy is the copy that confirms.
 * Never: reads a record of a volume.
 */
import type { Millis } from '../../../lib/clock.js';
import { rule } from '../../context.js';
import type { Writes } from '../host/disk.js';
import type { Host } from '../host/host.js';
import type { Surroundings } from '../surroundings.js';
import type { Contacts } from './contacts.js';

/** A task on a copy that was given up must stop when its node has been in touch with the managers for so long. */
const STOP: Millis = 30_000;

/** `writes`: those of its copy. */
export interface Writer {
  host: Host;
  taskId: string;
  writes: Writes;
}

export class Ledger {
  readonly name: string;
  /** `losses`: how often the user has given up confirmed writes. */
  readonly counts = { confirmed: 0, 'confirmed while stranded': 0, losses: 0 };
  /** Of the last write that is owed. */
  last: { host: Host; at: Millis } | undefined;
  readonly #around: Surroundings;
  readonly #contacts: Contacts;
  readonly #log: { write: Writes; node: string; at: Millis }[] = [];
  /** By the task's id: when its copy was given up. It may be out of reach, and go on confirming. */
  readonly #abandoned = new Map<string, Millis>();
  #next: Writes = 1n;
  #confirmed: Writes = 0n;
  #owed: Writes = 0n;
  /** Copies that the cluster has deleted since the last write that is owed. */
  readonly #deleted: { place: string; writes: Writes }[] = [];
  #choices = 0;
  #beforeLastChoice: Writes = 0n;

  constructor(name: string, contacts: Contacts, around: Surroundings) {
    this.name = name;
    this.#contacts = contacts;
    this.#around = around;
  }
  /** Confirmed, and not given up. */
  get owed(): Writes {
    return this.#owed;
  }
  /** Those of them that the true copy has confirmed since the user last chose its data. */
  get sinceLastChoice(): Writes {
    return this.#owed & ~this.#beforeLastChoice;
  }

  newWrite(): Writes {
    return (this.#next <<= 1n);
  }
  /** Writes that were given up are owed again if the true copy turns out to have them. */
  noteConfirmed(write: Writes, { host, taskId, writes }: Writer): void {
    const at = this.#around.clock.now();
    this.counts.confirmed++;
    this.#confirmed |= write;
    this.#log.push({ write, node: host.id, at });
    const abandonedAt = this.#abandoned.get(taskId);
    if (abandonedAt !== undefined && Math.min(at - abandonedAt, this.#contacts.connectedFor(host)) < STOP) return;
    // Also during a choice, which may later give up what the true copy had at the deletion.
    for (const deleted of this.#deleted) deleted.writes &= ~writes;
    if (this.#choices > 0) return;
    const missing = this.#owed & ~writes;
    rule(missing === 0n, 'confirmed writes stay', () => `${host.id} serves without ${this.told(missing)}`);
    this.#owed = this.#confirmed & writes;
    for (const { place, writes: newer } of this.#deleted.splice(0)) {
      rule(newer === 0n, 'no newer copy is deleted', () => `the cluster has deleted ${place} with ${this.told(newer)}`);
    }
    this.last = { host, at };
  }

  /** The user has accepted the loss of all writes but these. */
  keepOnly(kept: Writes): void {
    const lost = this.#owed & ~kept;
    this.#owed &= kept;
    this.#beforeLastChoice = this.#confirmed;
    for (const deleted of this.#deleted) deleted.writes &= ~lost;
    if (lost === 0n) return;
    this.counts.losses++;
    this.#around.trace(`ledger: the user gives up ${this.told(lost)}`);
  }
  /** The same for a copy that takes the place of the true copy. Without a host, that is an empty volume. */
  goOnWith(kept: Writes, host: Host | undefined): void {
    this.keepOnly(kept);
    for (const id of this.#contacts.tasksBeside(host)) this.#abandoned.set(id, this.#around.clock.now());
  }
  /** Until `choice` has ended, nobody can tell which copy the user means. */
  async during<Result>(choice: () => Promise<Result>): Promise<Result> {
    this.#choices++;
    return choice().finally(() => this.#choices--);
  }

  /** No command has asked for that. The next write that is confirmed shows what the true copy has. */
  noteDeletedByCluster(place: string, writes: Writes): void {
    this.#deleted.push({ place, writes: writes & this.#confirmed });
  }

  confirmedBefore(until: Millis): Writes {
    return this.#log.reduce((all, { write, at }) => (at < until ? all | write : all), 0n);
  }
  /** Describes the writes for a report. */
  told(writes: Writes): string {
    const { clock } = this.#around;
    const origins = this.#log
      .filter(({ write }) => (write & writes) !== 0n)
      .map(({ node, at }) => `on ${node} at ${Math.floor(at - clock.now() + clock.monotonic())}`);
    return `${origins.length} confirmed writes to ${this.name} (the first ${origins[0] ?? ''}, the last ${origins.at(-1) ?? ''})`;
  }
}
