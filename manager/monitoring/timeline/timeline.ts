/**
 * The timeline (the cluster's event history) of one manager, derived from the store's commits. It runs on every
 * manager, not only on the leader.
 *
 * Owns: the archive, fetching missed entries from other managers, and the readers that follow.
 * Watches: every commit, also those that are replayed at the start.
 * Writes: only to its own database. Never: makes a commit fail or wait.
 */
import type { Cancel, Millis } from '../../../lib/clock.js';
import { swarmError, SwarmError } from '../../../lib/errors.js';
import { CatchUp, type CatchUpOptions } from '../../../lib/history/catch-up.js';
import { resolvesWithin } from '../../../lib/within.js';
import type { Call, ClusterApi } from '../../../model/cluster-api.js';
import type { TimelineEntry } from '../../../model/timeline/types.js';
import { whileAllowed, whyRefused } from '../../rules/objects/callers.js';
import type { Commit, Store } from '../../store/types.js';
import { isPurged } from '../logs/purges.js';
import { Archive, type ArchiveOptions } from './archive.js';
import { entriesOf } from './derive/commit.js';
import { gapFetcher, type TimelineCalls } from './gaps.js';
import { BEGINNING, positionAfter, type Position } from './keys.js';
import type { Run } from './partition.js';
import { forReader, queryOf } from './query.js';
import { serve, type Subscriber } from './serve.js';
import type { Span } from './spans.js';

export interface TimelineOptions extends Omit<ArchiveOptions, 'onLost'>, CatchUpOptions<TimelineCalls> {
  store: Store;
}

/** How long a reader waits for the latest commits, and then for gaps that are being filled. */
const PATIENCE: Millis = 2_000;

export class Timeline {
  readonly #options: TimelineOptions;
  readonly #archive: Archive;
  readonly #catchUp: CatchUp<TimelineCalls>;
  readonly #subscribers = new Set<Subscriber>();
  readonly #unwatch: Cancel;
  #position: Position = BEGINNING;

  /** Must be created before the store gets its first commit. */
  constructor(options: TimelineOptions) {
    this.#options = options;
    this.#archive = new Archive({ ...options, onLost: () => void this.#catchUp.wake() });
    this.#catchUp = new CatchUp(
      options,
      gapFetcher(this.#archive, () => this.#position),
    );
    this.#unwatch = options.store.watch((commit) => this.#take(commit));
  }

  /**
   * Returns the `timeline` method of the control API. `barrier`: resolves when the store has everything that is
   * committed.
   */
  stream(barrier: () => Promise<void>): ClusterApi['timeline'] {
    const { store, clock } = this.#options;
    const source = {
      archive: this.#archive,
      clock,
      position: () => this.#position,
      follow: (subscriber: Subscriber): Cancel => {
        this.#subscribers.add(subscriber);
        return () => void this.#subscribers.delete(subscriber);
      },
    };
    return async (request, call, sink) => {
      const query = queryOf(request);
      const hasMajority = await this.#isConfirmed(barrier());
      if (!query.only_new) await resolvesWithin(clock, PATIENCE, this.#catchUp.settled());
      const shown = this.#viewOf(call, query.events);
      await whileAllowed(store, call, (signal) => serve(source, { query, sink, signal, shown, hasMajority }));
    };
  }

  /** Serves another manager's fetch. Throws HISTORY_UNAVAILABLE. */
  firstRun(budget: string, span: Span): Promise<Run | undefined> {
    return this.#archive.firstRun(budget, span);
  }

  async close(): Promise<void> {
    this.#unwatch();
    this.#failSubscribers(swarmError('RAFT_STOPPED', {}));
    await this.#catchUp.stop();
    await this.#archive.close();
  }

  #take(commit: Commit): void {
    const span = { after: this.#position, through: positionAfter(commit.index, this.#options.store.view.cluster()) };
    this.#position = span.through;
    if (commit.reset) {
      this.#failSubscribers(
        swarmError('WATCH_RENEWED', { why: 'this manager was far behind and got the whole state again' }),
      );
      return void this.#catchUp.wake();
    }
    const entries = this.#derive(commit, span.through);
    if (!entries) return void this.#catchUp.wake();
    this.#archive.append({ span, entries });
    if (entries.length === 0) return;
    for (const subscriber of this.#subscribers) subscriber.take(entries);
    if (entries.some(({ type }) => type === 'manager.reachable')) void this.#catchUp.wake();
  }

  /**
   * Catches all errors, and leaves a gap instead: a bug here would otherwise crash every manager at the same commit, at
   * each start.
   */
  #derive(commit: Commit, position: Position): TimelineEntry[] | undefined {
    const { store, clock, log } = this.#options;
    try {
      return entriesOf(commit, { view: store.view, position, now: clock.now() });
    } catch (error) {
      log.error({ err: error, index: commit.index }, 'cannot add a change to the timeline');
      return undefined;
    }
  }

  async #isConfirmed(barrier: Promise<void>): Promise<boolean> {
    try {
      return await resolvesWithin(this.#options.clock, PATIENCE, barrier);
    } catch (error) {
      if (error instanceof SwarmError) return false;
      throw error;
    }
  }

  /** Returns a function that reduces an entry to what the caller may see. Throws if the caller may not read. */
  #viewOf({ caller }: Call, onlyEvents: boolean): (entry: TimelineEntry) => TimelineEntry[] {
    const { view } = this.#options.store;
    const refusal = whyRefused(view, caller, onlyEvents ? 'readers' : 'managers');
    if (refusal) throw refusal;
    return whyRefused(view, caller, 'managers') ? forReader : (entry) => (isPurged(view, entry) ? [] : [entry]);
  }

  #failSubscribers(error: Error): void {
    for (const subscriber of this.#subscribers) subscriber.fail(error);
  }
}
