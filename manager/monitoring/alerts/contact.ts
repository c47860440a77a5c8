/**
 * Records when this manager last had a leader, also across its restarts, so that a new leader can report how long the
 * cluster had none. Runs on every manager.
 *
 * Owns: one record in a database of its own.
 * Never: writes to raft; stops the manager.
 *
 * A manager that was down while the others had a leader lacks the write that marks it unreachable, and so cannot be
 * elected before it has followed a leader again. So the new leader's own time without a leader equals that of the whole
 * cluster.
 */
import { parseTime, rfc3339, type Cancel, type Clock, type Millis } from '../../../lib/clock.js';
import { hasCode } from '../../../lib/errors.js';
import type { HistoryDb, OpenDb } from '../../../lib/history/sealed-db.js';

/** After a crash, an outage seems to begin up to this much too early. */
export const NOTE_EVERY: Millis = 10_000;
const KEY = 'last';

export interface ContactOptions {
  openDb: OpenDb;
  /** `onLeader` calls its listener at once too. */
  group: { status(): { id: string }; onLeader(listener: (leader: string | undefined) => void): Cancel };
  clock: Clock;
  onFatal: (error: unknown) => void;
}

export interface Gap {
  from: Millis;
  to: Millis;
}

export class Contact {
  readonly #options: ContactOptions;
  readonly #db: HistoryDb;
  /**
   * When the last leader was lost, in monotonic time, since the clock may be set meanwhile. Undefined if that was
   * before this process started.
   */
  #lostAt: Millis | undefined;
  #hasLeader = false;
  #beforeStart: Promise<Millis | undefined> = Promise.resolve(undefined);
  #gap: Promise<Gap | undefined> | undefined;
  #unwatch: Cancel | undefined;
  #cancelNote: Cancel | undefined;

  /** Must be created before the manager's keys can change. */
  constructor(options: ContactOptions) {
    this.#options = options;
    this.#db = options.openDb(() => undefined);
  }

  start(): void {
    this.#beforeStart = this.#db.get(KEY).then((time) => time && parseTime(Buffer.from(time).toString()), this.#ignore);
    this.#unwatch = this.#options.group.onLeader((leader) => this.#take(leader));
  }

  async stop(): Promise<void> {
    this.#unwatch?.();
    this.#take(undefined);
    await this.#db.close();
  }

  /**
   * Returns the period without a leader that ended when this manager became the leader, until `clearLeaderlessPeriod`
   * is called.
   */
  async gap(): Promise<Gap | undefined> {
    return this.#gap;
  }
  forget(): void {
    if (!this.#gap) return;
    this.#gap = undefined;
    if (this.#hasLeader) this.#note();
  }

  #take(leader: string | undefined): void {
    const { clock, group } = this.#options;
    const hadLeader = this.#hasLeader;
    this.#hasLeader = leader !== undefined;
    if (leader === undefined) {
      this.#cancelNote?.();
      // If this manager stops leading before the period was recorded, the period continues.
      if (!hadLeader || this.#gap) return;
      this.#lostAt = clock.monotonic();
      this.#note();
    } else if (leader !== group.status().id) {
      this.#gap = undefined;
      if (!hadLeader) this.#note();
    } else if (!hadLeader) {
      const to = clock.now();
      const lost = this.#lostAt === undefined ? this.#beforeStart : to - (clock.monotonic() - this.#lostAt);
      this.#gap = Promise.resolve(lost).then((from) => (from === undefined ? undefined : { from, to }));
    }
  }

  #note(): void {
    const { clock } = this.#options;
    this.#db.write([[KEY, Buffer.from(rfc3339(clock.now()))]]).catch(this.#ignore);
    this.#cancelNote?.();
    if (this.#hasLeader) this.#cancelNote = clock.after(NOTE_EVERY, () => this.#note());
  }

  /** The database has already logged why it cannot be used. */
  readonly #ignore = (error: unknown): undefined => {
    if (!hasCode(error, 'HISTORY_UNAVAILABLE')) this.#options.onFatal(error);
    return undefined;
  };
}
