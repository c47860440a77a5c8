/**
 * The procedure that backs up the volumes of a stack for a "backup set", as the stack file's key `x-backup` configures
 * it. A volume that is left out ends its operation as failed, while those of the others succeed.
 */
import { swarmError } from '../../../lib/errors.js';
import { runWithTimeout } from '../../../lib/timeout.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { findSetPolicy } from '../../rules/volumes/default-backup-view.js';
import { withOperationResult } from '../../rules/volumes/operation.js';
import type { ProcedureResult, VolumeProcedure, VolumeOperationRun } from '../volumes/run.js';
import { getBackupTimeout } from './backup-plan.js';
import { withSkip } from './built-in/skips.js';
import { isRoundGivenUp } from './freeze-round.js';
import { MultiVolumeBackup, type MultiVolumeBackupOptions } from './multi-volume-backup.js';
import { withResticPool } from './pool.js';
import { createBackupTimeLimit, withBackupStatus } from './repository.js';

/** The set's own snapshot, or the check of the last set for a user, follows on the leader's node, in the same pool. */
export const createSetBackupProcedure = (callNode: CallNode, leaderId: string): VolumeProcedure => ({
  run: async (run) => {
    const policy = findSetPolicy(run.view, run.operation.stack);
    if (!policy) throw swarmError('CANCELLED', { why: 'the stack is no longer backed up' });
    return runWithTimeout(run.clock, createBackupTimeLimit('backup', getBackupTimeout(policy), run.signal), (signal) =>
      withResticPool(
        { callNode, clock: run.clock },
        run.operation.id,
        (pooled) => backUpSetVolumes(run, { callNode: pooled.callNode, signal, maxPause: policy.max_pause }),
        ({ isStored }) => (isStored || !run.operation.automatic ? leaderId : undefined),
      ),
    );
  },
  onFailure: (volume, _message, error) =>
    isRoundGivenUp(error) ? withOperationResult(volume, { round: 'given_up' }) : volume,
});

async function backUpSetVolumes(
  run: VolumeOperationRun,
  options: MultiVolumeBackupOptions,
): Promise<ProcedureResult & { isStored: boolean }> {
  const { id, stack, previous_set: previous } = run.operation;
  const stackOperation = run.view.stackBackups.get(stack)?.operation;
  if (stackOperation?.id !== id) throw swarmError('CANCELLED', { why: 'the operation has ended' });
  const backup = new MultiVolumeBackup(run, {
    ...options,
    keptSets: { stack, ids: [...stackOperation.kept_sets, id] },
    precedesUpgrade: stackOperation.precedes_upgrade,
    baseSets: stackOperation.precedes_upgrade ? stackOperation.kept_sets : undefined,
    mayKeep: previous === '' ? undefined : ({ set }) => set?.id === previous,
  });
  const parts = await backup.execute().finally(() => recordSkips(run, backup));
  const isStored = parts.some(({ confirmed }) => confirmed);
  return {
    isStored,
    message: isStored
      ? `stored its part of the backup set ${id}`
      : `nothing has changed since the backup set ${previous}`,
    warnings: parts.flatMap((part) => part.backup.warnings),
    change: (volume) => {
      const part = parts.find((each) => each.backup.run.volume.id === volume.id);
      return part ? withOperationResult(withBackupStatus(volume, part.found), part.result) : volume;
    },
    outcomes: new Map(
      [...backup.failures.reasons].map(([volumeId, message]) => [volumeId, { state: 'failed', message }]),
    ),
  };
}

async function recordSkips(run: VolumeOperationRun, { failures: { skips } }: MultiVolumeBackup): Promise<void> {
  if (skips.size === 0) return;
  await run.update((volume) => {
    const reason = skips.get(volume.id);
    return reason ? withSkip(volume, reason, run.clock.now()) : volume;
  });
}
