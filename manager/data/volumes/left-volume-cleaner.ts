/**
 * Has nodes remove the anonymous volumes that have expired (manager/rules/volumes/left-volumes.ts).
 *
 * - Owns: `anonymous.unused_since` of volumes, and the removal of expired records.
 * - Watches: volumes with `anonymous.docker_semantics`, and their tasks, services and nodes.
 * - Never: removes a store, or a volume that a container has.
 */
import type { Millis } from '../../../lib/clock.js';
import { getErrorMessage, SwarmError } from '../../../lib/errors.js';
import { isTerminal } from '../../../model/task/state.js';
import type { Volume } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { mayExpire, planExpiry, type ExpiryPlan } from '../../rules/volumes/left-volumes.js';
import { buildVolumeUpdate } from '../../rules/volumes/operation.js';
import { fitTransaction } from '../../store/transaction.js';
import type { StoreEventHandlers } from '../../store/watches.js';

const RETRY_DELAY: Millis = 60_000;

/** The loop's keys are node ids. */
export class LeftVolumeCleaner extends KeyedLoop<LoopOptions & { callNode: CallNode }> {
  readonly name = 'left-volume-cleaner';
  protected override readonly concurrency = 8;

  protected async reconcile(nodeId: string): Promise<void> {
    const { store, clock } = this.options;
    const { updated, expired, nextDeadline } = this.#plan(nodeId);
    if (updated.length > 0) {
      await store.update(() => fitTransaction(this.#plan(nodeId).updated.map(buildVolumeUpdate)));
      return this.enqueue(nodeId);
    }
    if (nextDeadline < Infinity) this.enqueueAfter(nodeId, nextDeadline - clock.now());
    for (const volume of expired) await this.#remove(volume);
  }

  #plan(nodeId: string): ExpiryPlan {
    return planExpiry(this.options.store.view, nodeId, this.options.clock.now());
  }

  async #remove({ id, name, node_id: nodeId }: Volume): Promise<void> {
    const { store, callNode, log } = this.options;
    const findExpired = () => this.#plan(nodeId).expired.find((volume) => volume.id === id);
    // From here on, a rollback gets a new volume rather than one that is about to vanish.
    await store.update(() => {
      const volume = findExpired();
      if (!volume || volume.anonymous.is_left) return [];
      return [buildVolumeUpdate({ ...volume, anonymous: { ...volume.anonymous, is_left: true } })];
    });
    if (!findExpired()) return;
    try {
      await this.jobs.run((signal) => callNode(nodeId, 'volume-remove', { name, keepsContainers: true }, { signal }));
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      log.debug({ loop: this.name, volume: name, reason: getErrorMessage(error) }, 'cannot remove an expired volume');
      return this.enqueueAfter(nodeId, RETRY_DELAY);
    }
    log.info({ loop: this.name, node: nodeId, volume: name }, 'removed an expired anonymous volume');
    await store.update(() => {
      const object = findExpired();
      return object ? [{ action: 'remove', kind: 'volume', object }] : [];
    });
  }

  protected enqueueAll(): void {
    for (const volume of this.options.store.view.volumes.values()) this.#enqueueVolume(volume);
  }
  protected readonly watches: StoreEventHandlers = {
    volume: (event) => {
      if (!event.object.in_use || event.object.anonymous?.unused_since !== undefined) this.#enqueueVolume(event.object);
    },
    task: ({ action, object }) => {
      if (action !== 'remove' && !isTerminal(object.status.state)) return;
      for (const { name } of object.anonymous_volumes) this.#enqueueVolume(this.options.store.view.volumes.get(name));
    },
    service: ({ object }) => {
      for (const volume of this.options.store.view.volumes.byOwner(object.spec.name)) this.#enqueueVolume(volume);
    },
    node: (event) => {
      if (event.action === 'update' && event.old.status.state !== event.object.status.state)
        this.enqueue(event.object.id);
    },
  };
  #enqueueVolume(volume: Volume | undefined): void {
    if (volume && mayExpire(volume)) this.enqueue(volume.node_id);
  }
}
