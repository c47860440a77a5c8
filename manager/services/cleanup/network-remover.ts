/**
 * The network remover: deletes networks that a user removed while tasks were still in them.
 *
 * - Owns: nothing. It completes removals that NetworkApi has begun.
 * - Watches: networks with `pending_delete`, and the services, tasks and standalone containers (a node's `attached`)
 *   that leave them.
 * - Writes: removals of networks.
 * - Never: removes a network that a task, a service or a container uses.
 */
import { hasCode } from '../../../lib/errors.js';
import { holdsAddresses } from '../../../model/network/needs.js';
import type { Network } from '../../../proto/types.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import { checkNetworkUnused, listRemainingTasks } from '../../rules/networks/network-users.js';
import type { StoreEventHandlers } from '../../store/watches.js';

export class NetworkRemover extends KeyedLoop {
  readonly name = 'network-remover';

  protected async reconcile(id: string): Promise<void> {
    await this.options.store.update((view) => {
      const object = view.networks.get(id);
      if (!object?.pending_delete) return [];
      try {
        checkNetworkUnused(view, object, listRemainingTasks(view, object));
      } catch (error) {
        // The network is enqueued again when whatever uses it leaves.
        if (hasCode(error, 'IN_USE') || hasCode(error, 'INGRESS_IN_USE')) return [];
        throw error;
      }
      return [{ action: 'remove', kind: 'network', object }];
    });
  }
  protected enqueueAll(): void {
    for (const network of this.options.store.view.networks.values()) this.#enqueueIfPending(network);
  }
  protected readonly watches: StoreEventHandlers = {
    // A service that was written concurrently with the removal may be attached to the network.
    service: ({ action }) => action !== 'create' && this.enqueueAll(),
    network: ({ object }) => this.#enqueueNetworks([{ network_id: object.id }]),
    node: (event) =>
      event.action !== 'create' &&
      this.#enqueueNetworks((event.action === 'update' ? event.old : event.object).attached),
    task: (event) => {
      const earlier = event.action === 'update' ? event.old : event.object;
      const hasLeft = holdsAddresses(earlier) && (event.action === 'remove' || !holdsAddresses(event.object));
      if (hasLeft) this.#enqueueNetworks(earlier.networks);
    },
  };
  #enqueueNetworks(attachments: readonly { network_id: string }[]): void {
    for (const { network_id: id } of attachments) this.#enqueueIfPending(this.options.store.view.networks.get(id));
  }
  #enqueueIfPending(network: Network | undefined): void {
    if (network?.pending_delete) this.enqueue(network.id);
  }
}
