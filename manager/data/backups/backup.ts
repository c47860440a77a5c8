/**
 * The leader's procedure that backs up one volume with restic. A first pass copies the files while the tasks are
 * running. If the volume's backup policy says so (`method: stop`), a "hold" then stops the tasks for a limited time,
 * and a second pass stores what has changed. The method `freeze` stores a private copy instead. A restic snapshot only
 * counts as a backup once the leader has confirmed it.
 *
 * `operationRun` is the running operation on the volume, through which the procedure reports progress and updates the
 * volume's record. `withResticPool` lets all requests of the backup reuse one restic container on the node.
 */
import { must } from '../../../lib/assert.js';
import { runWithTimeout } from '../../../lib/timeout.js';
import { getMaxFreeze } from '../../../model/volume/methods/freeze.js';
import { getBackupMethod } from '../../../model/volume/methods/table.js';
import { shortenSnapshotId, describeSuspectBackup } from '../../../model/volume/suspect.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { withOperationResult } from '../../rules/volumes/operation.js';
import { QuorumGate } from '../volumes/quorum-gate.js';
import type { ProcedureResult, VolumeProcedure, VolumeOperationRun } from '../volumes/run.js';
import { checkStoppable, getMaxPause, planBackup, getBackupTimeout } from './backup-plan.js';
import { FreezeRound, isRoundGivenUp } from './freeze-round.js';
import { withResticPool } from './pool.js';
import { createBackupTimeLimit, withBackupStatus, withFailedBackup } from './repository.js';
import { VolumeBackup, type ConfirmedBackup } from './volume-backup.js';

export const createBackupProcedure = (callNode: CallNode): VolumeProcedure => ({
  run: (operationRun) =>
    withResticPool({ callNode, clock: operationRun.clock }, operationRun.operation.id, (pooled) =>
      backUp(operationRun, pooled.callNode),
    ),
  onFailure(volume, message, error) {
    const round = isRoundGivenUp(error) ? 'given_up' : 'stored';
    const status = withFailedBackup(volume.backup_status, message, round);
    return withOperationResult(withBackupStatus(volume, status), { round });
  },
});

async function backUp(operationRun: VolumeOperationRun, callNode: CallNode): Promise<ProcedureResult> {
  const { view, volume, clock } = operationRun;
  const backup = new VolumeBackup(operationRun, planBackup(view, volume), callNode);
  const { policy } = backup.plan;
  const confirmed = await runWithTimeout(
    clock,
    createBackupTimeLimit('backup', getBackupTimeout(policy), operationRun.signal),
    async (signal) => {
      if (!getBackupMethod(policy).freezesTasks) await runPasses(operationRun, backup, signal);
      else if ((await runFreezeRound(backup, callNode, signal)) === 'unchanged') return undefined;
      operationRun.report({ step: 'removing old backups' });
      // Ends the hold, by a write to the cluster store. The write fails if another copy of the volume has become the
      // true copy, or if another manager has become the leader. The snapshot is then not confirmed.
      await operationRun.release();
      return backup.confirm(signal);
    },
  );
  // The backup counts from here on, whatever the result of the repository check is.
  if (confirmed) await operationRun.update((stored) => backup.withResult(stored, confirmed));
  const checkResult = await backup.checkRepositoryIfDue();
  const result = confirmed ? { suspect: confirmed.suspect ?? false } : ({ round: 'unchanged' } as const);
  return {
    message: confirmed
      ? describeStoredBackup(backup, confirmed)
      : `nothing has changed since the backup ${shortenSnapshotId(volume.backup_status.last_snapshot)} in ${policy.target}`,
    warnings: backup.warnings,
    change: (stored) => withOperationResult(withBackupStatus(stored, checkResult), result),
  };
}

async function runPasses(operationRun: VolumeOperationRun, backup: VolumeBackup, signal: AbortSignal): Promise<void> {
  const { policy } = backup.plan;
  await backup.runFirstPass(signal);
  if (!getBackupMethod(policy).stopsTasks) return;
  const quorumGate = new QuorumGate(operationRun);
  await quorumGate.wait();
  checkStoppable(operationRun.view, operationRun.volume);
  operationRun.report({ step: 'stopping the tasks' });
  await operationRun.hold(getMaxPause(policy), operationRun.volumes, quorumGate);
  await backup.runSecondPass(signal);
}

/** A user who asks for a backup gets a new one, even of unchanged data. */
async function runFreezeRound(
  backup: VolumeBackup,
  callNode: CallNode,
  signal: AbortSignal,
): Promise<'stored' | 'unchanged'> {
  const { view, clock, volume, operation } = backup.run;
  const round = new FreezeRound({ view, clock, callNode, signal }, [volume], getMaxFreeze(backup.plan.policy));
  await backup.checkDataLocation(signal);
  backup.run.report({ step: 'updating the private copy' });
  await round.refresh();
  const copy = must((await round.capture()).get(volume.id), 'the copy of the volume');
  if (operation.automatic && (await backup.findBackupOfCopy(copy, signal))) {
    await backup.recordUnchanged(copy);
    return 'unchanged';
  }
  await backup.storePrivateCopy(copy, signal);
  return 'stored';
}

function describeStoredBackup(backup: VolumeBackup, confirmed: ConfirmedBackup): string {
  const summary = `stored the backup ${shortenSnapshotId(confirmed.snapshot)} in ${backup.plan.policy.target}`;
  if (!confirmed.suspect) return summary;
  const { backup_status: status } = backup.withResult(backup.run.volume, confirmed);
  return `${summary}, but it is suspect: ${describeSuspectBackup(status)}`;
}
