/**
 * The leader's loop that completes the datasets. Each transaction carries its own, as far as they fit into it.
 *
 * - Watches: the nodes' write records, and the removal of revisions.
 * - Writes: datasets.
 */
import { groupWriteRecords } from '../../../model/dataset/reports.js';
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
      const countRecords = (node?: typeof event.object): number => node?.description?.write_records.length ?? 0;
      if (countRecords(event.object) === countRecords(event.action === 'update' ? event.old : undefined)) return;
      for (const name of groupWriteRecords(event.object).keys()) this.enqueue(name);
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
