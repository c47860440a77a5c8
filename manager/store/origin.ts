/** Says who writes, and what the timeline should know besides the changes. */
import { MONITORING_LEVEL } from '../../model/features/table.js';
import type { Note } from '../../model/timeline/types.js';
import type { Store, StoreView, WriteOptions } from './types.js';

/** Whether all managers know origins and notes. */
export const keepsOrigins = (view: StoreView): boolean => (view.cluster()?.feature_level ?? 0) >= MONITORING_LEVEL;

/** Returns the same store, whose writes name their author or loop. */
export function signed(store: Store, signature: () => Pick<WriteOptions, 'author' | 'loop'>): Store {
  return {
    view: store.view,
    watch: (listener) => store.watch(listener),
    update: (decide, options) => store.update(decide, { ...signature(), ...options }),
  };
}

/** Adds facts to the timeline of every manager. Does nothing below MONITORING_LEVEL. Rejects as `update` does. */
export const writeNotes = (store: Pick<Store, 'update'>, ...notes: Note[]): Promise<void> =>
  store.update(() => [], { notes });
