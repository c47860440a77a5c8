/**
 * What a transaction records for the timeline besides its changes: its origin (the time, and the user or loop that
 * wrote it), and notes (facts that no stored object shows, such as an exec).
 */
import { parseTime, formatRfc3339, type Millis } from '../../lib/clock.js';
import type { TimelineNote } from '../../model/timeline/types.js';
import type { Cluster } from '../../proto/types.js';
import type { Store, StoreChange, StoreView, WriteOptions } from './types.js';

/** Stands in the place of a loop's name in the origin of a migration's transactions. */
export const MIGRATION_ORIGIN = 'migration';

/**
 * Wraps the cluster store so that each write records its origin: the user (`author`) or the reconciliation loop that
 * made it.
 */
export function withOrigin(store: Store, getOrigin: () => Pick<WriteOptions, 'author' | 'loop'>): Store {
  return {
    view: store.view,
    watch: (listener) => store.watch(listener),
    update: (decide, options) => store.update(decide, { ...getOrigin(), ...options }),
  };
}

/** Adds facts to the timeline of every manager. Rejects as `update` does. */
export const writeNotes = (store: Pick<Store, 'update'>, ...notes: TimelineNote[]): Promise<void> =>
  store.update(() => [], { notes });

/**
 * Returns the epoch with which the keys of timeline entries begin: the time at which the managers were last recovered
 * from a backup, or 0. A raft index alone would not be a unique key, since indexes are reused after such a recovery.
 */
export const getTimelineEpoch = (cluster: Cluster | undefined): Millis =>
  cluster?.recovered_at ? parseTime(cluster.recovered_at) : 0;

/** Returns the change that begins a new epoch at a recovery. The epoch rises even if the clock is wrong. */
export function planNewEpoch(view: StoreView, now: Millis): (StoreChange & { kind: 'cluster' })[] {
  const cluster = view.cluster();
  if (!cluster) return [];
  const recovered_at = formatRfc3339(Math.max(now, getTimelineEpoch(cluster) + 1));
  return [{ action: 'update', kind: 'cluster', object: { ...cluster, recovered_at } }];
}
