import type { Millis } from '../../lib/clock.js';
import { runToCompletion } from '../../lib/slices.js';
import { AddressTable } from '../routes/allocator/address-table.js';
import { allocate, type AllocationBatch } from '../routes/allocator/decide.js';
import { fitTransaction } from '../store/transaction.js';
import type { Store, StoreView } from '../store/types.js';

export function tableOf(view: StoreView): AddressTable {
  const table = new AddressTable(view);
  runToCompletion(table.loading);
  return table;
}

/**
 * For tests: decides and writes until nothing is left to do, each time only from the store. Returns whether anything
 * was written.
 */
export async function allocateAll(store: Store, now: Millis = 0): Promise<boolean> {
  for (let round = 0; ; round++) {
    if (round > 1_000) throw new Error('the allocator does not come to rest');
    let written = 0;
    await store.update((view) => {
      const ids = (objects: Iterable<{ id: string }>): string[] => [...objects].map(({ id }) => id);
      const due: AllocationBatch = {
        networks: ids(view.networks.values()),
        nodes: ids(view.nodes.values()),
        services: ids(view.services.values()),
        tasks: ids(view.tasks.values()),
      };
      const { changes } = allocate({ view, now }, tableOf(view), due);
      written = changes.length;
      return fitTransaction(changes);
    });
    if (written === 0) return round > 0;
  }
}
