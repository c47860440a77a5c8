/**
 * Has nodes remove the private copies of the method `freeze` that no backup needs any more.
 *
 * - Owns: `private_copy_nodes` of the cluster, by which a node that was away is cleaned when it returns.
 * - Watches: volumes; nodes.
 * - Never: calls a node that has had no volume with this method.
 */
import type { Millis } from '../../../lib/clock.js';
import { getErrorMessage, SwarmError } from '../../../lib/errors.js';
import { isBeingBackedUp } from '../../../model/volume/activity.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import { isFrozenForBackups } from '../../../model/volume/methods/freeze.js';
import { selectDefaultBackups } from '../../../model/volume/secondary-backups.js';
import type { Node, Volume } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';

const RETRY_DELAY: Millis = 30_000;

/** Secondary backups share the private copy with those of the `x-backup`. */
const needsPrivateCopy = (volume: Volume): boolean => [volume, selectDefaultBackups(volume)].some(usesPrivateCopy);

/** The data of a volume that no service uses does not change, so its private copy would only take space. */
function usesPrivateCopy(volume: Volume): boolean {
  const { policy, in_use, backup_status: status } = volume;
  // Default backups keep no copy of data that nobody has written, or that they skip.
  const isCopied = !isBuiltIn(policy.backup) || (status.repository !== '' && !status.skip);
  // A database with base backups is frozen again while it is stopped.
  return isBeingBackedUp(volume)
    ? policy.backup?.method === 'freeze'
    : isFrozenForBackups(volume) && in_use && isCopied;
}

const canBeCleaned = (node: Node): boolean => node.status.state === 'ready';

const listRecordedNodes = (view: StoreView): string[] => view.cluster()?.private_copy_nodes ?? [];

/** The loop's keys are node ids. */
export class PrivateCopyCleaner extends KeyedLoop<LoopOptions & { callNode: CallNode }> {
  readonly name = 'private-copy-cleaner';
  protected override readonly concurrency = 8;
  /** The names of the volumes whose copies each node may have. A node without an entry may have any. */
  readonly #possibleCopies = new Map<string, string[]>();

  override async stop(): Promise<void> {
    await super.stop();
    this.#possibleCopies.clear();
  }

  protected async reconcile(nodeId: string): Promise<void> {
    const { store, callNode, log } = this.options;
    const node = store.view.nodes.get(nodeId);
    if (!node) return this.#record(nodeId, false);
    const keep = this.#listNeededCopies(nodeId);
    if (keep.length > 0) await this.#record(nodeId, true);
    if (!listRecordedNodes(store.view).includes(nodeId) || !canBeCleaned(node)) return;
    try {
      if (!this.#possibleCopies.get(nodeId)?.every((name) => keep.includes(name)))
        await this.jobs.run((signal) => callNode(nodeId, 'freeze-clean', { keep }, { signal }));
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      log.debug({ loop: this.name, node: nodeId, reason: getErrorMessage(error) }, 'cannot remove private copies');
      return this.enqueueAfter(nodeId, RETRY_DELAY);
    }
    this.#possibleCopies.set(nodeId, keep);
    if (keep.length === 0) await this.#record(nodeId, false);
  }

  /** A backup that has begun with this method may still read the copy after the method has changed. */
  #listNeededCopies(nodeId: string): string[] {
    const mayBeRead = (volume: Volume): boolean =>
      isBeingBackedUp(volume) && (this.#possibleCopies.get(nodeId) ?? []).includes(volume.name);
    return [...this.options.store.view.volumes.values()]
      .filter((volume) => volume.node_id === nodeId && (needsPrivateCopy(volume) || mayBeRead(volume)))
      .map(({ name }) => name);
  }

  async #record(nodeId: string, mayHaveCopies: boolean): Promise<void> {
    const { store } = this.options;
    if (!mayHaveCopies) this.#possibleCopies.delete(nodeId);
    const buildWrites = (view: StoreView): StoreChange[] => {
      const cluster = view.cluster();
      if (!cluster || cluster.private_copy_nodes.includes(nodeId) === mayHaveCopies) return [];
      const others = cluster.private_copy_nodes.filter((id) => id !== nodeId);
      const private_copy_nodes = mayHaveCopies ? [...others, nodeId] : others;
      return [{ action: 'update', kind: 'cluster', object: { ...cluster, private_copy_nodes } }];
    };
    if (buildWrites(store.view).length > 0) await store.update(buildWrites);
  }

  protected enqueueAll(): void {
    const { view } = this.options.store;
    for (const nodeId of listRecordedNodes(view)) this.enqueue(nodeId);
    for (const volume of view.volumes.values()) if (needsPrivateCopy(volume)) this.enqueue(volume.node_id);
  }
  protected readonly watches: StoreEventHandlers = {
    volume: (event) => {
      for (const volume of event.action === 'update' ? [event.old, event.object] : [event.object])
        if (needsPrivateCopy(volume) || this.#possibleCopies.get(volume.node_id)?.includes(volume.name))
          this.enqueue(volume.node_id);
    },
    node: (event) => {
      const isSame = event.action === 'update' && canBeCleaned(event.old) === canBeCleaned(event.object);
      if (!isSame && listRecordedNodes(this.options.store.view).includes(event.object.id))
        this.enqueue(event.object.id);
    },
  };
}
