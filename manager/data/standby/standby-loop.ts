/**
 * The leader's reconciliation loop for PostgreSQL databases with a synchronous standby server: it keeps the standby
 * running, and promotes it to primary. The state of both is stored in the object of the primary's volume.
 *
 * - Owns: the volume's field `standby`; during a promotion, also its fields `operation` and `hold` (which has the
 *   primary's task stopped); the service and the secret of a standby.
 * - Watches: volumes with a standby; their tasks; nodes.
 * - Writes: what it owns; which copy of the volume is the true copy after a promotion. If the primary has reverted to
 *   older data, it also raises the volume's `generation` (a counter of data replacements), and records which of the
 *   standbys' copies of the data are kept.
 * - Never: has a timer for a volume without a standby; starts or stops a task, which the orchestrator does.
 */
import { swarmError } from '../../../lib/errors.js';
import { STANDBY_LABEL } from '../../../model/labels.js';
import { listVolumesUsedByTask } from '../../../model/volume/binding.js';
import { shouldHaveStandby } from '../../../model/volume/standby.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Node, Secret, Service, Volume } from '../../../proto/types.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { StandbyObserver } from './observer.js';
import { StandbyReconciliation, type StandbyReconcileOptions } from './reconciliation.js';
import { withStandby } from './record.js';
import { buildStandbyRemoval, findStandbyVolumeId } from './service.js';

const needsReconciliation = (volume: Volume): boolean =>
  volume.standby !== null || (shouldHaveStandby(volume) && volume.has_data);

/** The loop's keys are volume ids. */
export class StandbyLoop extends KeyedLoop<StandbyReconcileOptions> {
  readonly name = 'standby';
  /** A failover must never wait for a call to another database. */
  protected override readonly concurrency = Infinity;
  /** The state of each volume's last reconciliation, by volume id. */
  readonly #reconciliations = new Map<string, { controller: AbortController; observer: StandbyObserver }>();

  override async stop(): Promise<void> {
    await super.stop();
    this.#reconciliations.clear();
  }

  protected async reconcile(id: string): Promise<void> {
    const { store } = this.options;
    while (buildStandbyRemoval(store.view, id).length > 0) await store.update((view) => buildStandbyRemoval(view, id));
    const volume = store.view.volumes.get(id);
    if (!volume || !needsReconciliation(volume)) return void this.#reconciliations.delete(id);
    const controller = new AbortController();
    const lastObserver = this.#reconciliations.get(id)?.observer;
    const observer =
      lastObserver?.generation === volume.generation ? lastObserver : new StandbyObserver(this.options, volume);
    this.#reconciliations.set(id, { controller, observer });
    const nextRunDelay = await this.jobs.run(
      (signal) => new StandbyReconciliation(this.options, volume, observer, signal).run(),
      controller,
    );
    if (nextRunDelay !== 'on change') this.enqueueAfter(id, nextRunDelay);
  }
  protected enqueueAll(): void {
    const { volumes, services, secrets } = this.options.store.view;
    for (const volume of volumes.values()) if (needsReconciliation(volume)) this.enqueue(volume.id);
    this.enqueueEach([...services.values(), ...secrets.values()], (object) => this.#enqueueVolumeOf(object));
  }
  protected readonly watches: StoreEventHandlers = {
    volume: (event) => {
      if (!needsReconciliation(event.object)) return;
      // The loop's own status updates need no reconciliation.
      const isStatusOnly =
        event.action === 'update' && isSameMessage(withoutStatusFields(event.old), withoutStatusFields(event.object));
      if (!isStatusOnly) this.enqueue(event.object.id);
    },
    service: ({ action, object }) => action === 'remove' && this.#enqueueVolumeOf(object),
    node: (event) => {
      const { object: node } = event;
      const old = event.action === 'update' ? event.old : undefined;
      if (old && isSameMessage(pickNodeFields(old), pickNodeFields(node))) return;
      for (const [id, reconciliation] of this.#reconciliations) {
        const volume = this.options.store.view.volumes.get(id);
        // Abort the running reconciliation if the primary's or the standby's node is down: its calls to that node would
        // hang until they time out.
        if (node.status.state === 'down' && [volume?.node_id, volume?.standby?.node_id].includes(node.id))
          reconciliation.controller.abort(swarmError('CANCELLED', { why: 'a node is down' }));
        this.enqueue(id);
      }
    },
    task: ({ object: task }) => {
      if (this.#reconciliations.size === 0) return;
      const usedVolumeIds = listVolumesUsedByTask(task, this.options.store.view).map(({ id }) => id);
      for (const id of [...usedVolumeIds, task.service_labels[STANDBY_LABEL] ?? ''])
        if (this.#reconciliations.has(id)) this.enqueue(id);
    },
  };

  #enqueueVolumeOf(object: Service | Secret): void {
    const id = findStandbyVolumeId(object);
    if (id !== undefined) this.enqueue(id);
  }
}

const pickNodeFields = ({ status, spec, reboot }: Node): object => ({
  state: status.state,
  spec,
  reboot: reboot?.state,
});
/** Blanks the fields in which the loop only records its observations. */
const withoutStatusFields = (volume: Volume): object => ({
  ...withStandby(volume, { waits_for: '', lag_bytes: 0, history: '', last_clone: null }),
  version: null,
  updated_at: '',
});
