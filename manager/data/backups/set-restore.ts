/**
 * Restores the volumes of a backup set. First it restores all of them into temporary staging volumes. Then it waits
 * until the stack's services have stopped. Last, each node "adopts" its staging volume by renaming it into place.
 *
 * `run` is the current attempt of this operation, and reports its progress. A `part` is the same for a single volume. A
 * "hold" keeps the volumes' tasks stopped for a limited time. A new attempt keeps the hold of the previous one
 * (`keepsHold`), which may already have replaced data.
 */
import { must } from '../../../lib/assert.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import { formatStagingVolumeName } from '../../../model/volume/calls/staging.js';
import { formatRecordName } from '../../../model/volume/host-folder.js';
import { createStoreDraft } from '../../store/draft.js';
import type {
  ProcedureResult,
  VolumeProcedure,
  VolumeOperationRun,
  VolumeChange,
  SingleVolumeRun,
} from '../volumes/run.js';
import { withVolumeContext } from './part-failures.js';
import { withResticPool } from './pool.js';
import {
  adoptStagingVolume,
  ADOPTING_STEP,
  withRestoreFailure,
  archiveLastCommits,
  listOldDataLocations,
  withRestoredData,
  type StagedData,
} from './restore.js';
import { describeEmptiedTables, discardStagingVolume, stageBackupInPool, type StageOptions } from './stage.js';

export const createSetRestoreProcedure = (options: StageOptions): VolumeProcedure => ({
  run: (run) => restoreBackupSet(run, options),
  onFailure: withRestoreFailure,
  cleanUp: async (run, signal) => {
    await Promise.all(run.volumes.map((volume) => discardStagingVolume(run.forVolume(volume), options, signal)));
  },
  keepsHold: true,
});

async function restoreBackupSet(run: VolumeOperationRun, options: StageOptions): Promise<ProcedureResult> {
  const { view, operation, clock, signal } = run;
  run.beginParts('restoring the volumes', run.volumes);
  const stagedParts = await withResticPool({ ...options, clock }, operation.id, (pooled) =>
    mapConcurrently(createSingleVolumeRuns(run), limits.set_copies_max, async (part) => {
      if (operation.attempts > 1) await discardStagingVolume(part, options, signal);
      const staging: Promise<StagedData & { hasEmptiedTables?: boolean }> = part.operation.backup?.target
        ? stageBackupInPool(part, pooled)
        : stageEmptyVolume(part, options);
      const staged = await withVolumeContext(part.volume, staging);
      run.finishPart(part.volume);
      return { part, staged };
    }),
  );
  await Promise.all(stagedParts.map(({ part }) => archiveLastCommits(part, options)));
  await run.enterPhase('staged', 'waiting for the services to stop');
  // Wait until the services themselves are marked as stopped. The hold alone is not enough: it ends when the restore is
  // committed, and the services' current version would then start on the restored data.
  await run.waitUntil(
    () =>
      view.stackBackups.get(operation.stack)?.operation?.phase === 'replacing' &&
      [...view.services.byStack(operation.stack)].every(({ stopped }) => stopped),
  );
  await run.hold(limits.restore_pause_ms);
  await run.enterPhase('adopting', ADOPTING_STEP);
  const changes = new Map<string, VolumeChange>();
  const oldLocations: string[] = [];
  for (const { part, staged } of stagedParts) {
    const adopted = await withVolumeContext(part.volume, adoptStagingVolume(part, staged.staging, options));
    changes.set(part.volume.id, withRestoredData(part, staged, adopted));
    oldLocations.push(...listOldDataLocations(view, part.volume, part.operation.node_id, adopted.setAside));
  }
  const backupSetId = view.stackBackups.get(operation.stack)?.operation?.set.id ?? '';
  const oldDataNote =
    oldLocations.length > 0 ? `. The old data stays in ${oldLocations.join(', ')} until you remove it` : '';
  const emptied = stagedParts.flatMap(({ part, staged }) =>
    staged.hasEmptiedTables ? formatRecordName(part.volume) : [],
  );
  const tablesNote = emptied.length > 0 ? `. ${describeEmptiedTables(emptied.join(', '))}` : '';
  return {
    message: `restored from the backup set ${backupSetId}${tablesNote}${oldDataNote}`,
    change: (volume, view) => must(changes.get(volume.id), 'the result of a volume')(volume, view),
  };
}

/**
 * Stages an empty volume for a mounted folder that has no backup, because it had only files that a deploy had uploaded.
 * The next task that mounts the volume writes those files again. In the result, `moment` is the time of the data, and
 * `choice` is null since no backup was chosen.
 */
async function stageEmptyVolume(
  { volume, operation, signal }: SingleVolumeRun,
  { callNode }: StageOptions,
): Promise<StagedData> {
  const staging = formatStagingVolumeName(volume.name, operation);
  await callNode(operation.node_id, 'staging-create', { volume: volume.name, staging }, { signal });
  return { staging, moment: volume.created_at, choice: null };
}

/**
 * Splits the operation into one `SingleVolumeRun` for each volume. Each sees a modified view of the cluster store, with
 * the services from the backup set instead of the current ones. That is needed because dumps and base backups are
 * loaded with the services and commands from the backup set, which the cluster does not have yet.
 */
function createSingleVolumeRuns(run: VolumeOperationRun): SingleVolumeRun[] {
  const stackOperation = run.view.stackBackups.get(run.operation.stack)?.operation;
  if (stackOperation?.id !== run.operation.id) throw swarmError('CANCELLED', { why: 'the operation has ended' });
  const view = createStoreDraft(run.view);
  for (const { id } of run.view.services.byStack(run.operation.stack)) view.services.remove(id);
  for (const service of stackOperation.services) view.services.put(service);
  return run.volumes.map((volume) => {
    const { policy } = stackOperation.volumes.find(({ id }) => id === volume.id) ?? volume;
    return { ...run.forVolume({ ...volume, policy }), view };
  });
}
