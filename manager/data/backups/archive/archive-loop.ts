/**
 * The leader's loop that continuously archives the WAL of databases to their backup targets. For each database it runs
 * a "receiver", a service that streams the WAL to another node.
 *
 * - Owns: `backup_status.archive` of a volume, and the service and the secret of its receiver.
 * - Watches: volumes with an archive; their tasks; receivers; nodes.
 * - Writes: what it owns, and the request for the first base backup of a chain (an unbroken history of WAL).
 * - Never: has a timer for a volume without an archive; stops or restarts a database.
 */
import { hasCode, SwarmError } from '../../../../lib/errors.js';
import { limits } from '../../../../lib/limits.js';
import { ARCHIVE_LABEL } from '../../../../model/labels.js';
import { isAwayForReboot } from '../../../../model/node/reboot.js';
import { listVolumesUsedByTask } from '../../../../model/volume/binding.js';
import { isSameMessage } from '../../../../proto/objects.js';
import type { Node, Secret, Service, Task, Volume } from '../../../../proto/types.js';
import { KeyedLoop } from '../../../loops/keyed-loop.js';
import type { StoreEventHandlers } from '../../../store/watches.js';
import { needsArchive } from './next-step.js';
import { findReceiverVolumeId, buildReceiverRemoval } from './receiver.js';
import { reconcileArchive, type ArchiveReconcileOptions } from './reconcile.js';
import type { ArchiveMemory } from './state.js';

const needsReconciliation = (volume: Volume): boolean => volume.backup_status.archive !== null || needsArchive(volume);

/**
 * The `pick…Fields` functions select the fields whose change triggers a reconciliation. They leave out most of the
 * fields that this loop writes itself. A volume's `generation` rises whenever its data is replaced, and its `policy`
 * has its backup settings.
 */
const pickVolumeFields = ({ in_use, policy, generation, backup_status }: Volume) => ({
  in_use,
  policy,
  generation,
  snapshot: backup_status.last_snapshot,
});
const pickTaskFields = ({ desired_state, status }: Task) => ({ desired_state, state: status.state });
const pickNodeFields = (node: Node) => ({
  spec: node.spec,
  state: node.status.state,
  leaves: isAwayForReboot(node),
});

type ChangeEvent<Kind> = { action: 'update'; object: Kind; old: Kind } | { action: 'create' | 'remove' };
const hasRelevantChange = <Kind>(event: ChangeEvent<Kind>, pick: (object: Kind) => object): boolean =>
  event.action !== 'update' || !isSameMessage(pick(event.object), pick(event.old));

/** The loop's keys are volume ids. */
export class ArchiveLoop extends KeyedLoop<ArchiveReconcileOptions> {
  readonly name = 'archive';
  protected override readonly concurrency = limits.archive_reconciliations_max;
  /** What the loop remembers between reconciliations, for each volume that has an archive. */
  readonly #memoryByVolume = new Map<string, ArchiveMemory>();

  override async stop(): Promise<void> {
    await super.stop();
    this.#memoryByVolume.clear();
  }

  protected async reconcile(id: string): Promise<void> {
    const { store } = this.options;
    const volume = store.view.volumes.get(id);
    if (!volume || !needsReconciliation(volume)) {
      this.#memoryByVolume.delete(id);
      while (buildReceiverRemoval(store.view, id).length > 0)
        await store.update((view) => buildReceiverRemoval(view, id));
      return;
    }
    const memory = this.#memoryByVolume.getOrInsert(id, {});
    try {
      /**
       * The delay until the next reconciliation, or 'on change' if only a change of a watched object should trigger
       * one.
       */
      const wait = await this.jobs.run((signal) => reconcileArchive(this.options, volume, memory, signal));
      if (wait !== 'on change') this.enqueueAfter(id, wait);
    } catch (error) {
      if (error instanceof SwarmError) this.enqueueAfter(id, limits.archive_interval_ms);
      if (!hasCode(error, 'VOLUME_CHANGED')) throw error;
    }
  }
  protected enqueueAll(): void {
    const { services, secrets } = this.options.store.view;
    this.#enqueueVolumes();
    this.enqueueEach([...services.values(), ...secrets.values()], (object) => this.#enqueueOwner(object));
  }
  protected readonly watches: StoreEventHandlers = {
    volume: (event) =>
      needsReconciliation(event.object) && hasRelevantChange(event, pickVolumeFields) && this.enqueue(event.object.id),
    service: ({ action, object }) => action === 'remove' && this.#enqueueOwner(object),
    node: (event) =>
      this.#memoryByVolume.size > 0 && hasRelevantChange(event, pickNodeFields) && this.#enqueueVolumes(),
    task: (event) => {
      if (this.#memoryByVolume.size === 0 || !hasRelevantChange(event, pickTaskFields)) return;
      const { object: task } = event;
      const usedVolumeIds = listVolumesUsedByTask(task, this.options.store.view).map(({ id }) => id);
      for (const id of [...usedVolumeIds, task.service_labels[ARCHIVE_LABEL] ?? ''])
        if (this.#memoryByVolume.has(id)) this.enqueue(id);
    },
  };

  #enqueueVolumes(): void {
    for (const volume of this.options.store.view.volumes.values())
      if (needsReconciliation(volume)) this.enqueue(volume.id);
  }
  /** If the service or secret belongs to a receiver, enqueues the volume that the receiver is for. */
  #enqueueOwner(object: Service | Secret): void {
    const id = findReceiverVolumeId(object);
    if (id !== undefined) this.enqueue(id);
  }
}
