import type { Clock } from '../../lib/clock.js';
import { admitTransaction } from '../rules/placement/admission.js';
import { MemoryStore } from '../store/memory-store.js';
import type { StoreChange } from '../store/types.js';

/**
 * For tests: returns a store that applies proposals as soon as promises run, like a cluster with one member and no
 * other writer.
 */
export function localStore(clock: Clock): MemoryStore {
  const store = new MemoryStore({ clock, admit: admitTransaction });
  let index = 0;
  store.attach({
    propose: async (data) => {
      await Promise.resolve();
      index = Math.max(index, store.view.index) + 1; // a test may have restored a snapshot
      return store.apply(index, data);
    },
  });
  return store;
}

/** Returns a store that already contains `changes`, each written in its own transaction. */
export async function storeWith(clock: Clock, changes: readonly StoreChange[]): Promise<MemoryStore> {
  const store = localStore(clock);
  for (const change of changes) await store.update(() => [change]);
  return store;
}

/** Returns the store's snapshot in one buffer, for comparisons. */
export const bytesOf = (store: MemoryStore): Buffer => Buffer.concat([...store.snapshot()]);
