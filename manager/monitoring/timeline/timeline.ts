/**
 * The timeline of one manager, derived from the commits of the cluster store. It runs on every manager, not only on the
 * leader.
 *
 * Owns: the archive (a local database of the entries), fetching missed entries from other managers, and the clients
 * that follow new entries.
 * Watches: every commit, also those that are replayed at the start.
 * Writes: only to its own database. Never: makes a commit fail or wait.
 */
import type { Cancel, Millis } from '../../../lib/clock.js';
import { ignoreSwarmError, swarmError } from '../../../lib/errors.js';
import { HistoryCatchUp, type CatchUpOptions } from '../../../lib/history/catch-up.js';
import { resolvesWithin } from '../../../lib/timeout.js';
import type { ClusterCall, ClusterApi } from '../../../model/cluster-api.js';
import type { TimelineEntry } from '../../../model/timeline/types.js';
import { serveWhileAuthorized, findCallerRejection } from '../../rules/objects/callers.js';
import type { Commit, Store } from '../../store/types.js';
import { isPurged } from '../logs/purges.js';
import { TimelineArchive, type TimelineArchiveOptions } from './archive.js';
import { deriveCommitEntries } from './derive/commit.js';
import { createGapFetcher, type TimelinePeerCalls } from './gaps.js';
import { TIMELINE_START, getPositionAfterCommit, type TimelinePosition } from './keys.js';
import type { TimelineSpanEntries } from './partition.js';
import { redactForWorker, parseTimelineQuery } from './query.js';
import { serveTimeline, type TimelineSubscriber } from './serve.js';
import type { CommitSpan } from './spans.js';

export interface TimelineOptions extends Omit<TimelineArchiveOptions, 'onLost'>, CatchUpOptions<TimelinePeerCalls> {
  store: Store;
}

/**
 * How long a client's request waits for the latest commits, and then again for missed entries that are being fetched
 * from other managers.
 */
const READ_WAIT_MAX: Millis = 2_000;

export class Timeline {
  readonly #options: TimelineOptions;
  readonly #archive: TimelineArchive;
  readonly #catchUp: HistoryCatchUp<TimelinePeerCalls>;
  readonly #subscribers = new Set<TimelineSubscriber>();
  readonly #unwatch: Cancel;
  #position: TimelinePosition = TIMELINE_START;

  /** Must be created before the store gets its first commit. */
  constructor(options: TimelineOptions) {
    this.#options = options;
    this.#archive = new TimelineArchive({ ...options, onLost: () => void this.#catchUp.wake() });
    this.#catchUp = new HistoryCatchUp(
      options,
      createGapFetcher(this.#archive, () => this.#position),
    );
    this.#unwatch = options.store.watch((commit) => this.#handleCommit(commit));
  }

  /**
   * Returns the `timeline` method of the control API. `barrier`: resolves when the store has everything that is
   * committed.
   */
  createStreamHandler(barrier: () => Promise<void>): ClusterApi['timeline'] {
    const { store, clock } = this.#options;
    const source = {
      archive: this.#archive,
      clock,
      position: () => this.#position,
      subscribe: (subscriber: TimelineSubscriber): Cancel => {
        this.#subscribers.add(subscriber);
        return () => void this.#subscribers.delete(subscriber);
      },
    };
    return async (request, call, sink) => {
      const query = parseTimelineQuery(request);
      const hasMajority = await this.#hasQuorum(barrier());
      if (!query.only_new) await resolvesWithin(clock, READ_WAIT_MAX, this.#catchUp.settled());
      const redact = this.#getRedactor(call, query.events);
      await serveWhileAuthorized(store, call, (signal) =>
        serveTimeline(source, { query, sink, signal, redact, hasMajority }),
      );
    };
  }

  /**
   * Serves another manager that is fetching missed entries. This manager may have only parts of the commit range
   * `span`. Returns the entries of the first such part (a "run"), for one `budget`, which is a class of entries with
   * its own retention limit. Throws HISTORY_UNAVAILABLE.
   */
  readFirstRun(budget: string, span: CommitSpan): Promise<TimelineSpanEntries | undefined> {
    return this.#archive.readFirstRun(budget, span);
  }

  async close(): Promise<void> {
    this.#unwatch();
    this.#failSubscribers(swarmError('RAFT_STOPPED', {}));
    await this.#catchUp.stop();
    await this.#archive.close();
  }

  /**
   * `reset` means that a snapshot has replaced the store. The skipped commits leave a gap, which `#catchUp` fills from
   * other managers.
   */
  #handleCommit(commit: Commit): void {
    const span = {
      after: this.#position,
      through: getPositionAfterCommit(commit.index, this.#options.store.view.cluster()),
    };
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
    for (const subscriber of this.#subscribers) subscriber.onEntries(entries);
    if (entries.some(({ type }) => type === 'manager.reachable')) void this.#catchUp.wake();
  }

  /**
   * Catches all errors, and leaves a gap instead: a bug here would otherwise crash every manager at the same commit, at
   * each start.
   */
  #derive(commit: Commit, position: TimelinePosition): TimelineEntry[] | undefined {
    const { store, clock, log } = this.#options;
    try {
      return deriveCommitEntries(commit, { view: store.view, position, now: clock.now() });
    } catch (error) {
      log.error({ err: error, index: commit.index }, 'cannot add a change to the timeline');
      return undefined;
    }
  }

  async #hasQuorum(barrier: Promise<void>): Promise<boolean> {
    return (await resolvesWithin(this.#options.clock, READ_WAIT_MAX, barrier).catch(ignoreSwarmError)) ?? false;
  }

  /**
   * Returns a function that reduces an entry to what the caller may see. 'managers' and 'readers' are access levels. A
   * worker that only has the level 'readers' may only see Docker events. Entries that quote log lines which a user has
   * since purged are hidden. Throws if the caller may not read.
   */
  #getRedactor({ caller }: ClusterCall, onlyEvents: boolean): (entry: TimelineEntry) => TimelineEntry[] {
    const { view } = this.#options.store;
    const refusal = findCallerRejection(view, caller, onlyEvents ? 'readers' : 'managers');
    if (refusal) throw refusal;
    return findCallerRejection(view, caller, 'managers')
      ? redactForWorker
      : (entry) => (isPurged(view, entry) ? [] : [entry]);
  }

  #failSubscribers(error: Error): void {
    for (const subscriber of this.#subscribers) subscriber.onError(error);
  }
}
