/**
 * The backup scheduler: requests the backups of volumes, and their restore tests, when they are due.
 *
 * - Owns: `last_turn` and `test_turn` of a volume (the last scheduled times that were handled).
 * - Watches: volumes with a schedule; their nodes.
 * - Writes: these fields; the request for a backup or a test; the cancellation of a test that blocks a backup.
 * - Never: has a timer for a volume without a schedule; runs a backup, which volumes/operations.ts does.
 */
import { generateId } from '../../../lib/id.js';
import type { Volume } from '../../../proto/types.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import { buildVolumeUpdate } from '../../rules/volumes/operation.js';
import type { Watches } from '../../store/watches.js';
import { decideScheduledBackup, hasBackupSchedule } from './schedule.js';
import { decideScheduledTest, hasTestSchedule } from './test-schedule.js';

const hasAnySchedule = (volume: Volume): boolean => hasBackupSchedule(volume) || hasTestSchedule(volume);

/** The loop's keys are volume ids. */
export class BackupScheduler extends KeyedLoop {
  readonly name = 'backup-scheduler';

  protected async reconcile(id: string): Promise<void> {
    const { store, clock, random } = this.options;
    await store.update((view) => {
      const volume = view.volumes.get(id);
      if (!volume) return [];
      const context = { view, now: clock.now(), newId: () => generateId(random) };
      const backup = decideScheduledBackup(context, volume);
      const { next, wait = Infinity } = backup.next ? backup : decideScheduledTest(context, volume);
      const soonest = Math.min(wait, backup.wait ?? Infinity);
      if (soonest !== Infinity) this.enqueueAfter(id, soonest);
      return next ? [buildVolumeUpdate(next)] : [];
    });
  }
  protected enqueueAll(): void {
    this.#enqueueWhere(() => true);
  }
  protected readonly watches: Watches = {
    volume: (event) => {
      if (hasAnySchedule(event.object) || (event.action === 'update' && hasAnySchedule(event.old)))
        this.enqueue(event.object.id);
    },
    node: (event) => {
      if (event.action === 'update' && event.old.status.state !== event.object.status.state)
        this.#enqueueWhere(({ node_id }) => node_id === event.object.id);
    },
  };
  #enqueueWhere(matches: (volume: Volume) => boolean): void {
    for (const volume of this.options.store.view.volumes.values())
      if (hasAnySchedule(volume) && matches(volume)) this.enqueue(volume.id);
  }
}
