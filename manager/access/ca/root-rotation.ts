/**
 * The leader's loop that completes a rotation of the root CA. Once every node has a certificate signed by the new root,
 * the loop removes the old root from the cluster object, and updates the join tokens. It checks again whenever a node
 * or the cluster object changes.
 *
 * It waits for every node, however long that takes. It never begins a rotation: a user does that (control/settings.ts).
 */
import { KeyedLoop } from '../../loops/keyed-loop.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { completeRotation } from './rotation.js';

/** The only key in this loop's work queue, since a cluster has one root CA. */
const WORK_QUEUE_KEY = 'root';

export class RootRotationLoop extends KeyedLoop {
  readonly name = 'root-rotation';

  protected enqueueAll(): void {
    this.enqueue(WORK_QUEUE_KEY);
  }
  protected readonly watches: StoreEventHandlers = {
    node: () => this.#enqueueIfRotating(),
    cluster: () => this.#enqueueIfRotating(),
  };
  #enqueueIfRotating(): void {
    if (this.options.store.view.cluster()?.root_ca.rotation) this.enqueue(WORK_QUEUE_KEY);
  }
  protected async reconcile(): Promise<void> {
    const { store, random, log } = this.options;
    let digest: string | undefined;
    await store.update((view) => {
      const cluster = view.cluster();
      const object = cluster && completeRotation(cluster, view.nodes.values(), random);
      digest = object?.root_ca.digest;
      return object ? [{ action: 'update', kind: 'cluster', object }] : [];
    });
    if (digest !== undefined) log.info({ digest }, 'the old root is no longer accepted');
  }
}
