/**
 * The leader's procedure that backs up one volume with restic. A first pass copies the files while the tasks are
 * running. If the volume's backup policy says so (`method: stop`), a "hold" then stops the tasks for a limited time,
 * and a second pass stores what has changed. A restic snapshot only counts as a backup once the leader has confirmed
 * it.
 *
 * `operationRun` is the running operation on the volume, through which the procedure reports progress and updates the
 * volume's record. `withResticPool` lets all requests of the backup reuse one restic container on the node.
 */
import { runWithTimeout } from '../../../lib/timeout.js';
import { getBackupMethod } from '../../../model/volume/methods/table.js';
import { shortenSnapshotId, describeSuspectBackup } from '../../../model/volume/suspect.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { QuorumGate } from '../volumes/quorum-gate.js';
import type { ProcedureResult, VolumeProcedure, VolumeOperationRun } from '../volumes/run.js';
import { checkStoppable, getMaxPause, planBackup, getBackupTimeout } from './backup-plan.js';
import { withResticPool } from './pool.js';
import { createBackupTimeLimit, withBackupStatus } from './repository.js';
import { VolumeBackup } from './volume-backup.js';

export const createBackupProcedure = (callNode: CallNode): VolumeProcedure => ({
  run: (operationRun) =>
    withResticPool({ callNode, clock: operationRun.clock }, operationRun.operation.id, (pooled) =>
      backUp(operationRun, pooled.callNode),
    ),
  onFailure: (volume, failure) => withBackupStatus(volume, { failure }),
});

async function backUp(operationRun: VolumeOperationRun, callNode: CallNode): Promise<ProcedureResult> {
  const { view, volume, clock } = operationRun;
  const backup = new VolumeBackup(operationRun, planBackup(view, volume), callNode);
  const { policy } = backup.plan;
  const confirmed = await runWithTimeout(
    clock,
    createBackupTimeLimit('backup', getBackupTimeout(policy), operationRun.signal),
    async (signal) => {
      await backup.runFirstPass(signal);
      if (getBackupMethod(policy).stopsTasks) {
        const quorumGate = new QuorumGate(operationRun);
        await quorumGate.wait();
        checkStoppable(view, volume);
        operationRun.report({ step: 'stopping the tasks' });
        await operationRun.hold(getMaxPause(policy), operationRun.volumes, quorumGate);
        await backup.runSecondPass(signal);
      }
      operationRun.report({ step: 'removing old backups' });
      // Ends the hold, by a write to the cluster store. The write fails if another copy of the volume has become the
      // authoritative one, or if another manager has become the leader. The snapshot is then not confirmed.
      await operationRun.release();
      return backup.confirm(signal);
    },
  );
  // The backup counts from here on, whatever the result of the repository check is.
  await operationRun.update((stored) => backup.withResult(stored, confirmed));
  const checkResult = await backup.checkRepositoryIfDue();
  const { snapshot, suspect = false } = confirmed;
  const summary = `stored the backup ${shortenSnapshotId(snapshot)} in ${policy.target}`;
  /** A backup is suspect if it is empty, or much smaller than the last good one. */
  const suspectNote = suspect
    ? `, but it is suspect: ${describeSuspectBackup(backup.withResult(volume, confirmed).backup_status)}`
    : '';
  return {
    message: summary + suspectNote,
    warnings: backup.warnings,
    change: (stored) => ({
      ...withBackupStatus(stored, checkResult),
      operation: stored.operation && { ...stored.operation, suspect },
    }),
  };
}
