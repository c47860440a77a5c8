/**
 * Adds to the timeline that this manager has begun to lead. The entry cannot be derived from commits, since the store
 * does not record who leads.
 */
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { writeNotes } from '../../store/origin.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { getNodeNameOrId } from './derive/entry-draft.js';

export class NewLeaderLoop extends KeyedLoop<LoopOptions & { nodeId: string }> {
  readonly name = 'new-leader';

  protected enqueueAll(): void {
    this.enqueue(this.options.nodeId);
  }
  /**
   * The entry needs this node's name. The first manager of a swarm becomes leader before its agent has reported that
   * name in the node's `description`, so the loop runs again when the description arrives.
   */
  protected readonly watches: StoreEventHandlers = {
    node: (event) => {
      if (event.action !== 'update' || event.object.id !== this.options.nodeId) return;
      if (!event.old.description && event.object.description) this.enqueueAll();
    },
  };
  protected async reconcile(id: string): Promise<void> {
    const { store } = this.options;
    if (!store.view.nodes.get(id)?.description) return;
    const name = getNodeNameOrId(store.view, id);
    await writeNotes(store, { type: 'leader.elected', subject: { kind: 'node', id, name }, node: name });
  }
}
