/**
 * The procedure of a restore test: it restores a backup into a temporary staging volume, and then discards that.
 * test-schedule.ts decides when a test is due.
 */
import { rfc3339 } from '../../../lib/clock.js';
import { RESTORE_TESTS_LEVEL } from '../../../model/features/table.js';
import { makeBackupChoice } from '../../../proto/blank.js';
import type { Volume } from '../../../proto/types.js';
import { clusterLevel } from '../../rules/objects/levels.js';
import { shownNode } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';
import type { Outcome, Procedure, Run } from '../volumes/run.js';
import { clusterIdOf, withStatus } from './repository.js';
import { described, discard, stage, type StageOptions } from './stage.js';

export const testProcedure = (options: StageOptions & { store: { view: StoreView } }): Procedure => ({
  run: (run) => test(run, options),
  failed: (volume, test_failure) =>
    counts(options.store.view, volume) ? withStatus(volume, { test_failure }) : volume,
  cleanUp: (run, signal) => discard(run, options, signal),
});

async function test(run: Run, options: StageOptions): Promise<Outcome> {
  const { operation, view, clock } = run;
  const staged = await stage(run, options);
  const { backup, shortfall, checked } = staged;
  const now = clock.now();
  const node = shownNode(view, operation.node_id);
  const done = `${described(staged, now)} can be restored: it was tried on ${node}, and the volume is unchanged`;
  const passed = (stored: Volume): Volume =>
    withStatus(stored, {
      tested_at: rfc3339(now),
      ...(isOfLatest(view, stored) && { test_failure: '', untested_since: '' }),
    });
  return {
    message: [done, shortfall && `It is partial: ${shortfall}`, checked, staged.replayed?.warning]
      .filter(Boolean)
      .join('. '),
    change: (stored) => (backup.suspect || shortfall !== '' ? stored : passed(stored)),
  };
}

/**
 * Whether a failure of the test says something about the volume's backups, and so concerns more than the user who
 * requested it.
 */
function counts(view: StoreView, volume: Volume): boolean {
  if (!volume.policy.backup || clusterLevel(view) < RESTORE_TESTS_LEVEL) return false;
  // A snapshot or a time that is not found says nothing about the backups.
  return isOfLatest(view, volume) || (isOfOwn(view, volume) && volume.operation?.progress?.phase !== 'searching');
}

/** Whether the volume's test uses the latest backup, as a restore after the loss of its node would. */
function isOfLatest(view: StoreView, volume: Volume): boolean {
  const { snapshot, at } = volume.operation?.backup ?? makeBackupChoice();
  return snapshot + at === '' && isOfOwn(view, volume);
}

/** Whether the volume's test reads the repository that its backups go to. */
function isOfOwn(view: StoreView, { id, policy, operation }: Volume): boolean {
  const { target, cluster_id, volume_id } = operation?.backup ?? makeBackupChoice();
  const isOwn = (chosen: string, own: string | undefined): boolean => chosen === '' || chosen === own;
  return isOwn(target, policy.backup?.target) && isOwn(cluster_id, clusterIdOf(view)) && isOwn(volume_id, id);
}
