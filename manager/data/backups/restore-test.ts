/**
 * The steps of a restore test: it restores a backup into a temporary staging volume, and then discards that volume. A
 * `run` is one attempt at the test. `operation.backup` selects the backup to test. An empty string in one of its fields
 * selects that field's default, so if all are empty, the latest backup in the volume's own repository is tested.
 * test-schedule.ts decides when a test is due.
 */
import { formatRfc3339 } from '../../../lib/clock.js';
import { makeBackupChoice } from '../../../proto/blank.js';
import type { Volume } from '../../../proto/types.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';
import type { ProcedureResult, VolumeProcedure, VolumeOperationRun } from '../volumes/run.js';
import { getClusterId, withBackupStatus } from './repository.js';
import { describeStagedBackup, discardStagingVolume, stageBackup, type StageOptions } from './stage.js';

export const createRestoreTestProcedure = (
  options: StageOptions & { store: { view: StoreView } },
): VolumeProcedure => ({
  run: (run) => runRestoreTest(run, options),
  onFailure: (volume, test_failure) =>
    shouldRecordFailure(options.store.view, volume) ? withBackupStatus(volume, { test_failure }) : volume,
  cleanUp: (run, signal) => discardStagingVolume(run, options, signal),
});

async function runRestoreTest(run: VolumeOperationRun, options: StageOptions): Promise<ProcedureResult> {
  const { operation, view, clock } = run;
  const staged = await stageBackup(run, options);
  const { backup, shortfall, checked: checkSummary } = staged;
  const now = clock.now();
  const node = formatNodeName(view, operation.node_id);
  const summary = `${describeStagedBackup(staged, now)} can be restored: it was tried on ${node}, and the volume is unchanged`;
  /**
   * Records the test as passed. This is applied only if the backup is not `suspect`, and all of it was restored. After
   * a partial restore, `shortfall` says what is missing. For a PostgreSQL backup, `replayed` is the result of replaying
   * its WAL.
   */
  const withTestPassed = (stored: Volume): Volume =>
    withBackupStatus(stored, {
      tested_at: formatRfc3339(now),
      ...(testsLatestBackup(view, stored) && { test_failure: '', untested_since: '' }),
    });
  return {
    message: [summary, shortfall && `It is partial: ${shortfall}`, checkSummary, staged.replayed?.warning]
      .filter(Boolean)
      .join('. '),
    change: (stored) => (backup.suspect || shortfall !== '' ? stored : withTestPassed(stored)),
  };
}

/**
 * Whether to record a failed test in the volume's backup status. That is only done if the failure casts doubt on the
 * volume's own backups.
 */
function shouldRecordFailure(view: StoreView, volume: Volume): boolean {
  if (!volume.policy.backup) return false;
  // If the user named a snapshot or a time, a failure while the test is still looking for that backup (the phase
  // `searching`) is not recorded: the user may simply have named one that does not exist.
  return (
    testsLatestBackup(view, volume) ||
    (testsOwnRepository(view, volume) && volume.operation?.progress?.phase !== 'searching')
  );
}

/** Whether the volume's test uses the latest backup, as a restore after the loss of its node would. */
function testsLatestBackup(view: StoreView, volume: Volume): boolean {
  const { snapshot, at } = volume.operation?.backup ?? makeBackupChoice();
  return snapshot + at === '' && testsOwnRepository(view, volume);
}

/** Whether the volume's test reads the repository that its backups go to. */
function testsOwnRepository(view: StoreView, { id, policy, operation }: Volume): boolean {
  const { target, cluster_id, volume_id } = operation?.backup ?? makeBackupChoice();
  const isUnsetOrEqual = (chosen: string, expected: string | undefined): boolean =>
    chosen === '' || chosen === expected;
  return (
    isUnsetOrEqual(target, policy.backup?.target) &&
    isUnsetOrEqual(cluster_id, getClusterId(view)) &&
    isUnsetOrEqual(volume_id, id)
  );
}
