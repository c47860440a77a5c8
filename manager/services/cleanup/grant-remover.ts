/**
 * The grant remover: deletes grants (the access rights of sign-in links, sign-ins and client certificates) that have
 * expired or are no longer valid.
 *
 * - Owns: nothing. Every manager rejects such a grant, whether it is deleted or not.
 * - Watches: grants, and the cluster object, on which their validity depends.
 * - Writes: removals of grants.
 */
import { computeGrantTimeLeft } from '../../../model/access/grants.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import type { StoreEventHandlers } from '../../store/watches.js';

export class GrantRemover extends KeyedLoop {
  readonly name = 'grant-remover';

  protected async reconcile(id: string): Promise<void> {
    const { store, clock } = this.options;
    await store.update((view) => {
      const object = view.grants.get(id);
      return object && computeGrantTimeLeft(view, object, clock.now()) === 0
        ? [{ action: 'remove', kind: 'grant', object }]
        : [];
    });
    const grant = store.view.grants.get(id);
    if (grant) this.enqueueAfter(id, computeGrantTimeLeft(store.view, grant, clock.now()));
  }
  protected enqueueAll(): void {
    for (const { id } of this.options.store.view.grants.values()) this.enqueue(id);
  }
  protected readonly watches: StoreEventHandlers = {
    grant: ({ object }) => this.enqueue(object.id),
    cluster: () => this.enqueueAll(),
  };
}
