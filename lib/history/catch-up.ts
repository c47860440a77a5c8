/**
 * Fills the gaps in this manager's copy of a history (the log of cluster events, or the recorded resource usage) from
 * the other managers. Histories are not replicated by raft: each manager stores its own copy.
 */
import { Backoff } from '../backoff.js';
import type { Cancel, Clock, Millis } from '../clock.js';
import { getErrorMessage, SwarmError } from '../errors.js';
import type { Log } from '../log.js';
import type { Random } from '../random.js';
import { SingleFlight } from '../single-flight.js';

/**
 * A connection to another manager with a copy of the history. `Calls` are the RPC methods of that history. They reject
 * with a SwarmError.
 */
export type HistoryPeer<Calls> = Calls & { readonly addr: string; close(): void };

export interface CatchUpOptions<Calls> {
  /** Connects to the other managers. */
  peers: () => HistoryPeer<Calls>[];
  clock: Clock;
  random: Random;
  log: Log;
}

/**
 * `complete`: nothing is missing, so no further attempt is due. `current`: the peers have nothing more at present, so
 * the next attempt has the maximum delay. `incomplete`: the next attempt follows with backoff.
 */
export type CatchUpResult = 'complete' | 'current' | 'incomplete';

export interface HistoryFetcher<Calls> {
  /** The name of the history, for the log. */
  history: string;
  /** The initial and maximum delay between two attempts. */
  backoff: { first: Millis; most: Millis };
  /** Makes one attempt. */
  fetch: (catchUp: HistoryCatchUp<Calls>) => Promise<CatchUpResult>;
}

/** Fetches missing data from peers, one attempt at a time, and retries with backoff until the history is complete. */
export class HistoryCatchUp<Calls> {
  readonly #options: CatchUpOptions<Calls> & HistoryFetcher<Calls>;
  readonly #backoff: Backoff;
  readonly #attempts = new SingleFlight(() => this.#attempt());
  readonly #stopping = new AbortController();
  #cancelRetry: Cancel = () => undefined;

  constructor(options: CatchUpOptions<Calls>, fetcher: HistoryFetcher<Calls>) {
    this.#options = { ...options, ...fetcher };
    this.#backoff = new Backoff({ ...fetcher.backoff, random: options.random });
  }

  /**
   * Starts an attempt at once. Call it when data may be missing, or when there is a new peer. Resolves after the next
   * attempt.
   */
  wake(): Promise<void> {
    this.#backoff.reset();
    return this.#attempts.request();
  }
  /** Resolves when the attempts that are due now are over. */
  settled(): Promise<void> {
    return this.#attempts.settled();
  }
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.settled();
    this.#cancelRetry();
  }

  /**
   * Runs `work` for all peers at once, so that an unresponsive peer does not delay the others. Failures are only
   * logged and counted.
   */
  async withPeers(
    work: (peer: Calls, signal: AbortSignal) => Promise<void>,
  ): Promise<{ succeeded: number; failed: number }> {
    const { peers, history, log } = this.#options;
    const counts = { succeeded: 0, failed: 0 };
    const visit = async (peer: HistoryPeer<Calls>): Promise<void> => {
      try {
        await work(peer, this.#stopping.signal);
        counts.succeeded++;
      } catch (error) {
        counts.failed++;
        const message = `cannot exchange ${history} with a peer now`;
        if (error instanceof SwarmError) log.debug({ addr: peer.addr, reason: getErrorMessage(error) }, message);
        else log.error({ addr: peer.addr, err: error }, message);
      } finally {
        peer.close();
      }
    };
    await Promise.all(peers().map(visit));
    return counts;
  }

  async #attempt(): Promise<void> {
    const { fetch, history, backoff, clock, log } = this.#options;
    this.#cancelRetry();
    if (this.#stopping.signal.aborted) return;
    const result = await fetch(this).catch((error: unknown) => log.error({ err: error }, `cannot complete ${history}`));
    if (result === 'complete') return;
    const delay = result === 'current' ? backoff.most : this.#backoff.next();
    this.#cancelRetry = clock.after(delay, () => void this.#attempts.request());
  }
}
