/**
 * The leader's loop that completes the datasets. Each transaction carries its own, but those of a node's report may not
 * fit into it.
 *
 * - Watches: the nodes' write records, and the removal of revisions.
 * - Writes: datasets.
 */
import { groupWriteRecords } from '../../../model/dataset/reports.js';
import { isSameMessage } from '../../../proto/objects.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import { listDataServices, observeServices } from '../../rules/datasets/view.js';
import { observeImages } from '../../rules/tasks/image-history.js';
import { fitTransaction } from '../../store/transaction.js';
import type { StoreEventHandlers } from '../../store/watches.js';

export class DatasetRecorder extends KeyedLoop {
  readonly name = 'dataset-recorder';

  protected enqueueAll(): void {
    const { view } = this.options.store;
    const withImages = [...view.datasets.values()].flatMap(({ image_history }) => image_history?.service ?? []);
    this.enqueueEach([...listDataServices(view), ...withImages], (name) => this.enqueue(name));
  }
  protected readonly watches: StoreEventHandlers = {
    stack_revision: ({ action, object }) => {
      if (action !== 'remove') return;
      for (const { name } of object.services) if (!this.options.store.view.services.byName(name)) this.enqueue(name);
    },
    node: (event) => {
      const records = groupWriteRecords(event.object);
      const old = event.action === 'update' ? groupWriteRecords(event.old) : undefined;
      for (const name of new Set([...records.keys(), ...(old?.keys() ?? [])]))
        if (!isSameMessage(records.get(name), old?.get(name))) this.enqueue(name);
    },
  };

  protected async reconcile(name: string): Promise<void> {
    await this.options.store.update((view) => {
      const changes = [...observeServices(view, [name]), ...observeImages(view, name)];
      const fitting = fitTransaction(changes);
      if (fitting.length < changes.length) this.enqueue(name);
      return fitting;
    });
  }
}
