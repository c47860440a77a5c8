/**
 * Records when this manager last had a leader, also across its restarts, so that a new leader can report how long the
 * cluster had none. Runs on every manager.
 *
 * Owns: one record in a database of its own.
 * Never: writes to raft; stops the manager.
 *
 * One manager's record is enough, because the new leader's own time without a leader equals that of the whole cluster.
 * Suppose that a manager was down while the others had a leader. Its raft log then lacks at least the entry that marked
 * it unreachable. So it cannot win an election before it has followed a leader again.
 */
import { parseTime, formatRfc3339, type Cancel, type Clock, type Millis } from '../../../lib/clock.js';
import { hasCode } from '../../../lib/errors.js';
import type { HistoryDb, OpenHistoryDb } from '../../../lib/history/sealed-db.js';

/**
 * How often the time of the last contact with a leader is saved. After a crash, an outage therefore seems to begin up
 * to this much too early.
 */
export const CONTACT_SAVE_INTERVAL: Millis = 10_000;
const LAST_CONTACT_KEY = 'last';

export interface LeaderContactOptions {
  openDb: OpenHistoryDb;
  /** `onLeader` calls its listener at once too. */
  group: { status(): { id: string }; onLeader(listener: (leader: string | undefined) => void): Cancel };
  clock: Clock;
  onFatal: (error: unknown) => void;
}

export interface LeaderlessPeriod {
  from: Millis;
  to: Millis;
}

export class LeaderContactTracker {
  readonly #options: LeaderContactOptions;
  readonly #db: HistoryDb;
  /**
   * When the last leader was lost, in monotonic time, since the wall clock may be changed meanwhile. Undefined if that
   * was before this process started.
   */
  #lostAt: Millis | undefined;
  #hasLeader = false;
  #lastContactBeforeStart: Promise<Millis | undefined> = Promise.resolve(undefined);
  #leaderlessPeriod: Promise<LeaderlessPeriod | undefined> | undefined;
  #unwatch: Cancel | undefined;
  #cancelSave: Cancel | undefined;

  /** Must be created before the keys that encrypt the manager's databases can change. */
  constructor(options: LeaderContactOptions) {
    this.#options = options;
    this.#db = options.openDb(() => undefined);
  }

  start(): void {
    this.#lastContactBeforeStart = this.#db
      .get(LAST_CONTACT_KEY)
      .then((time) => time && parseTime(Buffer.from(time).toString()), this.#ignoreUnavailable);
    this.#unwatch = this.#options.group.onLeader((leader) => this.#handleLeader(leader));
  }

  async stop(): Promise<void> {
    this.#unwatch?.();
    this.#handleLeader(undefined);
    await this.#db.close();
  }

  /**
   * Returns the period without a leader that ended when this manager became the leader, until `clearLeaderlessPeriod`
   * is called.
   */
  async getLeaderlessPeriod(): Promise<LeaderlessPeriod | undefined> {
    return this.#leaderlessPeriod;
  }
  clearLeaderlessPeriod(): void {
    if (!this.#leaderlessPeriod) return;
    this.#leaderlessPeriod = undefined;
    if (this.#hasLeader) this.#saveContactTime();
  }

  #handleLeader(leader: string | undefined): void {
    const { clock, group } = this.#options;
    const hadLeader = this.#hasLeader;
    this.#hasLeader = leader !== undefined;
    if (leader === undefined) {
      this.#cancelSave?.();
      // If this manager stops leading before the leaderless period was reported and cleared, the period counts as
      // continuing, and keeps its start time.
      if (!hadLeader || this.#leaderlessPeriod) return;
      this.#lostAt = clock.monotonic();
      this.#saveContactTime();
    } else if (leader !== group.status().id) {
      this.#leaderlessPeriod = undefined;
      if (!hadLeader) this.#saveContactTime();
    } else if (!hadLeader) {
      const to = clock.now();
      const lostAt =
        this.#lostAt === undefined ? this.#lastContactBeforeStart : to - (clock.monotonic() - this.#lostAt);
      this.#leaderlessPeriod = Promise.resolve(lostAt).then((from) => (from === undefined ? undefined : { from, to }));
    }
  }

  #saveContactTime(): void {
    const { clock } = this.#options;
    this.#db.write([[LAST_CONTACT_KEY, Buffer.from(formatRfc3339(clock.now()))]]).catch(this.#ignoreUnavailable);
    this.#cancelSave?.();
    if (this.#hasLeader) this.#cancelSave = clock.after(CONTACT_SAVE_INTERVAL, () => this.#saveContactTime());
  }

  /** The database has already logged why it cannot be used. */
  readonly #ignoreUnavailable = (error: unknown): undefined => {
    if (!hasCode(error, 'HISTORY_UNAVAILABLE')) this.#options.onFatal(error);
    return undefined;
  };
}
