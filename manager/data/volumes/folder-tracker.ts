/**
 * The leader's loop that keeps a record for each host folder that backup sets include.
 *
 * - Owns: the records with `host_folder`, apart from what backups and restores write.
 * - Watches: services and tasks with host folders; what decides whether a set includes them.
 * - Never: touches a file of a host.
 */
import { formatRfc3339 } from '../../../lib/clock.js';
import { listMountedFolders } from '../../../model/volume/host-folder.js';
import type { TaskSpec } from '../../../proto/types.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import { reconcileFolderRecords } from '../../rules/volumes/folder-records.js';
import { fitTransaction } from '../../store/transaction.js';
import type { StoreEventHandlers } from '../../store/watches.js';

/** Stacks may share a folder, and one may be within another, so all are reconciled together. */
const ONLY_KEY = '';

const hasFolders = (spec: TaskSpec): boolean => listMountedFolders(spec).length > 0;

export class FolderTracker extends KeyedLoop {
  readonly name = 'folder-tracker';
  /** Whether a service may mount a host folder. In most clusters, none does. */
  #isNeeded = false;

  protected async reconcile(): Promise<void> {
    const { store, clock } = this.options;
    this.#isNeeded = [...store.view.services.values()].some(({ spec }) => hasFolders(spec.task_template));
    await store.update((view) => fitTransaction(reconcileFolderRecords(view, formatRfc3339(clock.now()))));
  }
  protected enqueueAll(): void {
    this.enqueue(ONLY_KEY);
  }
  protected readonly watches: StoreEventHandlers = {
    service: (event) => {
      if (event.action === 'update' && event.old.spec_version.index === event.object.spec_version.index) return;
      if (this.#isNeeded || hasFolders(event.object.spec.task_template)) this.enqueue(ONLY_KEY);
    },
    task: (event) => {
      const isSame = event.action === 'update' && event.old.status.state === event.object.status.state;
      if (this.#isNeeded && !isSame && hasFolders(event.object.spec)) this.enqueue(ONLY_KEY);
    },
    volume: ({ object }) => object.host_folder && this.enqueue(ONLY_KEY),
    held_repository: (event) => {
      const { volume_id } = event.action === 'update' ? event.old : event.object;
      const volume = this.options.store.view.volumes.get(volume_id);
      if (volume?.host_folder && !volume.in_use) this.enqueue(ONLY_KEY);
    },
    dataset: () => this.#enqueueIfNeeded(),
    stack_definition: () => this.#enqueueIfNeeded(),
    cluster: () => this.#enqueueIfNeeded(),
    node: ({ object }) => object.host_paths.length > 0 && this.#enqueueIfNeeded(),
  };
  #enqueueIfNeeded(): void {
    if (this.#isNeeded) this.enqueue(ONLY_KEY);
  }
}
