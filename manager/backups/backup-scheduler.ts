/**
 * The backup scheduler: requests the backups of volumes at their times.
 *
 * - Owns: `last_turn` of a volume.
 * - Watches: volumes with a schedule; their nodes.
 * - Writes: that field, and the request for a backup.
 * - Never: has a timer for a volume without a schedule; runs a backup, which volumes/operations.ts does.
 */
import { newId } from '../../lib/id.js';
import type { Volume } from '../../proto/types.js';
import { KeyedLoop } from '../keyed-loop.js';
import type { Watches } from '../store/watches.js';
import { updated } from '../volumes/operation.js';
import { followSchedule, isScheduled } from './schedule.js';

/** Its keys are ids of volumes. */
export class BackupScheduler extends KeyedLoop {
  readonly name = 'backup-scheduler';

  protected async reconcile(id: string): Promise<void> {
    const { store, clock, random } = this.options;
    await store.update((view) => {
      const volume = view.volumes.get(id);
      if (!volume) return [];
      const { next, wait } = followSchedule({ view, now: clock.now(), newId: () => newId(random) }, volume);
      if (wait !== undefined) this.markAfter(id, wait);
      return next ? [updated(next)] : [];
    });
  }
  protected markAll(): void {
    this.#markWhere(() => true);
  }
  protected readonly watches: Watches = {
    volume: (event) => {
      if (isScheduled(event.object) || (event.action === 'update' && isScheduled(event.old)))
        this.mark(event.object.id);
    },
    node: (event) => {
      if (event.action === 'update' && event.old.status.state !== event.object.status.state)
        this.#markWhere(({ node_id }) => node_id === event.object.id);
    },
  };
  #markWhere(isMeant: (volume: Volume) => boolean): void {
    for (const volume of this.options.store.view.volumes.values())
      if (isScheduled(volume) && isMeant(volume)) this.mark(volume.id);
  }
}
