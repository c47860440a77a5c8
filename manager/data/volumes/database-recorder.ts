/**
 * The leader's loop that stores in which directories the nodes have found a database's files.
 *
 * - Watches: the nodes' write records, and services with mounts.
 * - Writes: `Service.database_mounts`.
 */
import { mapInSteps, runInSlices } from '../../../lib/slices.js';
import { DatabaseEvidence, listDatabaseRecords } from '../../../model/directories/database-mounts.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Service } from '../../../proto/types.js';
import { commitBatches } from '../../loops/commit-batches.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import type { StoreChange } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';

/** Services learn from each other, so one pass covers all. */
const ONLY_KEY = '';

export class DatabaseRecorder extends KeyedLoop {
  readonly name = 'database-recorder';

  protected enqueueAll(): void {
    this.enqueue(ONLY_KEY);
  }
  protected readonly watches: StoreEventHandlers = {
    node: (event) => {
      const before = event.action === 'update' ? listDatabaseRecords(event.old) : [];
      if (!isSameMessage(before, listDatabaseRecords(event.object))) this.enqueueAll();
    },
    service: ({ object }) => mayHaveDatabase(object) && this.enqueueAll(),
  };

  protected async reconcile(): Promise<void> {
    const { store, clock } = this.options;
    const services = [...store.view.services.values()].filter(mayHaveDatabase);
    const evidence = new DatabaseEvidence([...store.view.nodes.values()], services);
    const buildUpdate = (service: Service | undefined): StoreChange[] => {
      if (!service) return [];
      const database_mounts = evidence.computeMounts(service);
      if (isSameMessage(database_mounts, service.database_mounts)) return [];
      return [{ action: 'update', kind: 'service', object: { ...service, database_mounts } }];
    };
    const listIfOutdated = (service: Service): string[] => buildUpdate(service).map(() => service.id);
    const ids = (await runInSlices(mapInSteps(services, listIfOutdated), clock)).flat();
    await commitBatches(store, ids, (view, batch) => batch.flatMap((id) => buildUpdate(view.services.get(id))));
  }
}

const mayHaveDatabase = ({ spec, database_mounts }: Service): boolean =>
  spec.task_template.container_spec.mounts.length + database_mounts.length > 0;
