/**
 * Remembers, in memory, the nodes whose removal from the cluster this manager has seen. A node that is missing from the
 * cluster store was not necessarily removed: it may be new, and this manager's copy of the store may lag. But a node
 * that was in the store before is gone for good, since ids are never reused.
 *
 * Removals also count if they arrive in a raft snapshot from the leader (`reset`). A removal that was compacted out of
 * the log before this manager started is not known here. Only the leader can infer such a removal, because its store is
 * up to date.
 */
import { limits } from '../../../lib/limits.js';
import type { Store } from '../../store/types.js';

export class RemovedNodeTracker {
  /** Oldest first. */
  readonly #removedIds = new Set<string>();

  constructor(store: Pick<Store, 'view' | 'watch'>) {
    let seenNodeIds = new Set<string>();
    store.watch(({ events, reset }) => {
      for (const { action, kind, object } of events) {
        if (kind !== 'node') continue;
        if (action === 'remove') this.#recordRemoval(object.id);
        seenNodeIds.add(object.id);
      }
      if (!reset) return;
      for (const id of seenNodeIds) if (!store.view.nodes.get(id)) this.#recordRemoval(id);
      seenNodeIds = new Set([...store.view.nodes.values()].map(({ id }) => id));
    });
  }
  has(nodeId: string): boolean {
    return this.#removedIds.has(nodeId);
  }
  #recordRemoval(id: string): void {
    this.#removedIds.add(id);
    const [oldest] = this.#removedIds;
    if (this.#removedIds.size > limits.departed_nodes_max && oldest !== undefined) this.#removedIds.delete(oldest);
  }
}
