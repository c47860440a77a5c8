/**
 * The backup scheduler: requests the backups of volumes, and their restore tests, when they are due.
 *
 * - Owns: `last_turn` and `test_turn` of a volume (the last scheduled times that were handled).
 * - Watches: volumes with a schedule; their nodes.
 * - Writes: these fields; the request for a backup or a test; the cancellation of a test that blocks a backup.
 * - Never: has a timer for a volume without a schedule; runs a backup, which volumes/operations.ts does.
 */
import { newId } from '../../../lib/id.js';
import type { Volume } from '../../../proto/types.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import { updated } from '../../rules/volumes/operation.js';
import type { Watches } from '../../store/watches.js';
import { followSchedule, isScheduled } from './schedule.js';
import { followTests, hasTests } from './test-schedule.js';

const isFollowed = (volume: Volume): boolean => isScheduled(volume) || hasTests(volume);

/** The loop's keys are volume ids. */
export class BackupScheduler extends KeyedLoop {
  readonly name = 'backup-scheduler';

  protected async reconcile(id: string): Promise<void> {
    const { store, clock, random } = this.options;
    await store.update((view) => {
      const volume = view.volumes.get(id);
      if (!volume) return [];
      const context = { view, now: clock.now(), newId: () => newId(random) };
      const backup = followSchedule(context, volume);
      const { next, wait = Infinity } = backup.next ? backup : followTests(context, volume);
      const soonest = Math.min(wait, backup.wait ?? Infinity);
      if (soonest !== Infinity) this.enqueueAfter(id, soonest);
      return next ? [updated(next)] : [];
    });
  }
  protected enqueueAll(): void {
    this.#enqueueWhere(() => true);
  }
  protected readonly watches: Watches = {
    volume: (event) => {
      if (isFollowed(event.object) || (event.action === 'update' && isFollowed(event.old)))
        this.enqueue(event.object.id);
    },
    node: (event) => {
      if (event.action === 'update' && event.old.status.state !== event.object.status.state)
        this.#enqueueWhere(({ node_id }) => node_id === event.object.id);
    },
  };
  #enqueueWhere(isMeant: (volume: Volume) => boolean): void {
    for (const volume of this.options.store.view.volumes.values())
      if (isFollowed(volume) && isMeant(volume)) this.enqueue(volume.id);
  }
}
