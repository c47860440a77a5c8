import { hasCode } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Store, StoreChange, StoreView } from '../store/types.js';

/**
 * Commits many independent writes in order, in as few transactions as the limits allow. `decide` must return at most
 * `changesPerItem` changes for each item, and have no side effects. A batch that is too large for one raft entry is
 * split in half. Any other error is thrown: earlier batches stay committed, and later ones are not attempted.
 */
export async function commitBatches<T>(
  store: Store,
  items: readonly T[],
  decide: (view: StoreView, batch: readonly T[]) => StoreChange[],
  changesPerItem = 1,
): Promise<void> {
  const batchSize = Math.max(1, Math.floor(limits.transaction_changes_max / changesPerItem));
  for (let offset = 0; offset < items.length; offset += batchSize)
    await commit(store, items.slice(offset, offset + batchSize), decide);
}

/**
 * Commits as many of the changes as fit into one transaction, for a loop that finds the remaining changes when it runs
 * again. A batch that is too large for one raft entry is halved.
 */
export async function commitFirstBatch(
  store: Store,
  decide: (view: StoreView) => StoreChange[],
  maxChanges: number = limits.transaction_changes_max,
): Promise<void> {
  let batch: StoreChange[] = [];
  try {
    await store.update((view) => (batch = decide(view).slice(0, maxChanges)));
  } catch (error) {
    if (!hasCode(error, 'RAFT_ENTRY_TOO_LARGE') || batch.length <= 1) throw error;
    await commitFirstBatch(store, decide, batch.length >> 1);
  }
}

async function commit<T>(
  store: Store,
  batch: readonly T[],
  decide: (view: StoreView, batch: readonly T[]) => StoreChange[],
): Promise<void> {
  try {
    await store.update((view) => decide(view, batch));
  } catch (error) {
    if (!hasCode(error, 'RAFT_ENTRY_TOO_LARGE') || batch.length === 1) throw error;
    const half = batch.length >> 1;
    await commit(store, batch.slice(0, half), decide);
    await commit(store, batch.slice(half), decide);
  }
}
