/**
 * Fetches from other managers what this one has not seen: after a snapshot, a crash, or the loss of its database.
 *
 * Owns: when they are asked. What nobody has is asked for again with growing pauses, since its holder may return.
 * Never: runs without a gap; fetches beyond the commits that this manager has applied.
 */
import { Backoff } from '../../lib/backoff.js';
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { messageOf, SwarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { Random } from '../../lib/random.js';
import type { Budget } from '../../model/timeline/types.js';
import { unlessUnavailable, type Archive } from './archive.js';
import { BEGINNING, type Position } from './keys.js';
import type { Run, Shelf } from './shelf.js';
import { missing, type Span } from './spans.js';

/** Another manager. */
export interface Peer {
  readonly addr: string;
  /** Returns the first part of the span that it knows, if any. Rejects with a SwarmError. */
  fetch(budget: Budget, span: Span, signal: AbortSignal): Promise<Run | undefined>;
  close(): void;
}

interface Options {
  archive: Archive;
  position: () => Position;
  /** Connects to the other managers. */
  peers: () => Peer[];
  clock: Clock;
  random: Random;
  log: Log;
}

const RETRY_FIRST: Millis = 1_000;
const RETRY_MOST: Millis = 300_000;

export class CatchUp {
  readonly #options: Options;
  readonly #backoff: Backoff;
  readonly #stopping = new AbortController();
  #cancel: Cancel = () => undefined;
  #running: Promise<void> | undefined;
  #again = false;

  constructor(options: Options) {
    this.#options = options;
    this.#backoff = new Backoff({ first: RETRY_FIRST, most: RETRY_MOST, random: options.random });
  }

  /** Resolves when the present attempt is over, if there is one. */
  get attempt(): Promise<void> {
    return this.#running ?? Promise.resolve();
  }

  /** Reports that there may be a new gap, or another manager to ask. */
  wake(): void {
    this.#backoff.reset();
    this.#begin();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
    this.#cancel();
  }

  #begin(): void {
    this.#again = true;
    this.#running ??= this.#run();
  }

  async #run(): Promise<void> {
    const { clock, log } = this.#options;
    await Promise.resolve(); // `wake` is called while a commit is applied
    this.#cancel();
    let isWhole = true;
    while (this.#again && !this.#stopping.signal.aborted) {
      this.#again = false;
      try {
        isWhole = (await unlessUnavailable(this.#fill())) ?? false;
      } catch (error) {
        log.error({ err: error }, 'cannot complete the timeline');
        isWhole = false;
      }
    }
    this.#running = undefined;
    if (!isWhole) this.#cancel = clock.after(this.#backoff.next(), () => this.#begin());
  }

  /** Returns whether no gap is left. */
  async #fill(): Promise<boolean> {
    const { archive, peers } = this.#options;
    if ((await this.#gaps()).length === 0) return true;
    const all = peers();
    try {
      for (const peer of all) await this.#fillFrom(peer);
    } finally {
      for (const peer of all) peer.close();
    }
    await archive.write();
    return (await this.#gaps()).length === 0;
  }

  async #fillFrom(peer: Peer): Promise<void> {
    const { archive, log } = this.#options;
    const { signal } = this.#stopping;
    try {
      for (const { shelf, span } of await this.#gaps()) {
        for (let { after } = span; after < span.through && archive.hasRoom && !signal.aborted;) {
          const run = await peer.fetch(shelf.budget, { after, through: span.through }, signal);
          if (!run) break;
          await shelf.add(run);
          await shelf.expire();
          after = run.span.through;
        }
      }
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      log.debug({ addr: peer.addr, reason: messageOf(error) }, 'cannot get the timeline of a manager now');
    }
  }

  async #gaps(): Promise<{ shelf: Shelf; span: Span }[]> {
    const { archive, position } = this.#options;
    const whole = { after: BEGINNING, through: position() };
    return (await archive.holdings()).flatMap(({ shelf, known }) =>
      missing(known, whole).map((span) => ({ shelf, span })),
    );
  }
}
