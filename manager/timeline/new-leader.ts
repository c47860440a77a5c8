/** Adds to the timeline that this manager has begun to lead. The store does not say who leads. */
import { KeyedLoop, type LoopOptions } from '../keyed-loop.js';
import { writeNotes } from '../store/origin.js';
import { nodeNamed } from './derive/told.js';

export class NewLeader extends KeyedLoop<LoopOptions & { nodeId: string }> {
  readonly name = 'new-leader';

  protected markAll(): void {
    this.mark(this.options.nodeId);
  }
  protected take(): void {
    // No change of the store makes a leader.
  }
  protected reconcile(id: string): Promise<void> {
    const { store } = this.options;
    const name = nodeNamed(store.view, id);
    return writeNotes(store, { type: 'leader.elected', subject: { kind: 'node', id, name }, node: name });
  }
}
