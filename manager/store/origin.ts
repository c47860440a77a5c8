/** Says who writes, and what the timeline should know besides the changes. */
import type { Note } from '../../model/timeline/types.js';
import type { Store, WriteOptions } from './types.js';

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
