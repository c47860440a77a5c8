/**
 * The leader's loop that continuously archives the write-ahead log (WAL) of databases to their backup targets. For each
 * database it runs a "receiver", a service that streams the WAL to another node.
 *
 * - Owns: `backup_status.archive` of a volume, and the service and the secret of its receiver.
 * - Watches: volumes with an archive; their tasks; receivers; nodes.
 * - Writes: what it owns, and the request for the first base backup of a chain (an unbroken history of WAL).
 * - Never: has a timer for a volume without an archive; stops or restarts a database.
 */
import { hasCode, SwarmError } from '../../../../lib/errors.js';
import { limits } from '../../../../lib/limits.js';
import { ARCHIVE_LABEL } from '../../../../model/labels.js';
import { isLeaving } from '../../../../model/node/reboot.js';
import { volumesUsedBy } from '../../../../model/volume/binding.js';
import { sameMessage } from '../../../../proto/objects.js';
import type { Node, Secret, Service, Task, Volume } from '../../../../proto/types.js';
import { KeyedLoop } from '../../../loops/keyed-loop.js';
import type { Watches } from '../../../store/watches.js';
import { wantsArchive } from './next-step.js';
import { ownerOf, receiverRemoval } from './receiver.js';
import { reconcileArchive, type ReconcileOptions } from './reconcile.js';
import type { ArchiveMemory } from './state.js';

const isConcerned = (volume: Volume): boolean => volume.backup_status.archive !== null || wantsArchive(volume);

/** The fields of each kind of object whose change triggers a reconciliation. Most of the loop's own writes do not. */
const ofVolume = ({ in_use, policy, generation, backup_status }: Volume) => ({
  in_use,
  policy,
  generation,
  snapshot: backup_status.last_snapshot,
});
const ofTask = ({ desired_state, status }: Task) => ({ desired_state, state: status.state });
const ofNode = (node: Node) => ({
  spec: node.spec,
  state: node.status.state,
  leaves: isLeaving(node),
});

type Event<Kind> = { action: 'update'; object: Kind; old: Kind } | { action: 'create' | 'remove' };
const changes = <Kind>(event: Event<Kind>, partOf: (object: Kind) => object): boolean =>
  event.action !== 'update' || !sameMessage(partOf(event.object), partOf(event.old));

/** The loop's keys are volume ids. */
export class ArchiveLoop extends KeyedLoop<ReconcileOptions> {
  readonly name = 'archive';
  protected override readonly concurrency = limits.archive_reconciliations_max;
  readonly #memories = new Map<string, ArchiveMemory>();

  override async stop(): Promise<void> {
    await super.stop();
    this.#memories.clear();
  }

  protected async reconcile(id: string): Promise<void> {
    const { store } = this.options;
    const volume = store.view.volumes.get(id);
    if (!volume || !isConcerned(volume)) {
      this.#memories.delete(id);
      while (receiverRemoval(store.view, id).length > 0) await store.update((view) => receiverRemoval(view, id));
      return;
    }
    const memory = this.#memories.get(id) ?? {};
    this.#memories.set(id, memory);
    try {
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
  protected readonly watches: Watches = {
    volume: (event) => isConcerned(event.object) && changes(event, ofVolume) && this.enqueue(event.object.id),
    service: ({ action, object }) => action === 'remove' && this.#enqueueOwner(object),
    node: (event) => this.#memories.size > 0 && changes(event, ofNode) && this.#enqueueVolumes(),
    task: (event) => {
      if (this.#memories.size === 0 || !changes(event, ofTask)) return;
      const { object: task } = event;
      const used = volumesUsedBy(task, this.options.store.view).map(({ id }) => id);
      for (const id of [...used, task.service_labels[ARCHIVE_LABEL] ?? ''])
        if (this.#memories.has(id)) this.enqueue(id);
    },
  };

  #enqueueVolumes(): void {
    for (const volume of this.options.store.view.volumes.values()) if (isConcerned(volume)) this.enqueue(volume.id);
  }
  #enqueueOwner(object: Service | Secret): void {
    const id = ownerOf(object);
    if (id !== undefined) this.enqueue(id);
  }
}
