/**
 * The leader's procedure that backs up one volume with restic. A first pass copies the files while the tasks are
 * running. If the volume's backup policy says so (`method: stop`), a "hold" then stops the tasks for a limited time,
 * and a second pass stores what has changed. The method `freeze` stores a private copy instead. A restic snapshot only
 * counts as a backup once the leader has confirmed it. If other volumes of the task share the operation,
 * multi-volume-backup.ts runs these steps for all of them.
 *
 * `operationRun` is the running operation on the volume, through which the procedure reports progress and updates the
 * volume's record. `withResticPool` lets all requests of the backup reuse one restic container on the node.
 */
import { must } from '../../../lib/assert.js';
import { limits } from '../../../lib/limits.js';
import { formatShortList } from '../../../lib/short-list.js';
import { runWithTimeout } from '../../../lib/timeout.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import { getMaxFreeze } from '../../../model/volume/methods/freeze.js';
import { getBackupMethod } from '../../../model/volume/methods/table.js';
import { shortenSnapshotId, describeSuspectBackup } from '../../../model/volume/suspect.js';
import type { Volume, VolumeOperation } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { LoopOptions } from '../../loops/keyed-loop.js';
import { toDefaultBackupStore } from '../../rules/volumes/default-backup-view.js';
import { withOperationResult } from '../../rules/volumes/operation.js';
import { QuorumGate } from '../volumes/quorum-gate.js';
import type { ProcedureResult, VolumeProcedure, VolumeOperationRun } from '../volumes/run.js';
import { checkStoppable, getMaxPause, isCommandTaskStarting, planBackup, getBackupTimeout } from './backup-plan.js';
import { planBaseBackupIfOutgrown } from './built-in/outgrown.js';
import { placeRepositories } from './built-in/place.js';
import { FreezeRound, isRoundGivenUp } from './freeze-round.js';
import { MultiVolumeBackup } from './multi-volume-backup.js';
import { withResticPool } from './pool.js';
import { createBackupTimeLimit, withBackupStatus, withFailedBackup } from './repository.js';
import { saveMemory, withSaveResult } from './save-memory.js';
import { VolumeBackup, type ConfirmedBackup } from './volume-backup.js';

export const createBackupProcedure = (
  options: Pick<LoopOptions, 'store' | 'random'> & { callNode: CallNode },
): VolumeProcedure => ({
  run: async (operationRun) => {
    const { callNode, store, random } = options;
    const { clock, signal, volume, volumes } = operationRun;
    if (isBuiltIn(volume.policy.backup)) {
      const order = { stack: volume.stacks[0] ?? volume.creator, volumes, withSets: false, isScheduled: false };
      await placeRepositories({ store: toDefaultBackupStore(store), callNode, clock, random, signal }, order);
    }
    return withResticPool({ callNode, clock }, operationRun.operation.id, (pooled) =>
      (operationRun.volumes.length > 1 ? backUpTogether : backUp)(operationRun, pooled.callNode),
    );
  },
  onFailure(volume, message, error) {
    const round = isRoundGivenUp(error) ? 'given_up' : 'stored';
    const status = withFailedBackup(volume.backup_status, message, round);
    return withOperationResult(withBackupStatus(volume, status), { round });
  },
});

async function backUp(operationRun: VolumeOperationRun, callNode: CallNode): Promise<ProcedureResult> {
  const { view, volume, clock } = operationRun;
  const getLatestRecord = (): Volume => view.volumes.get(volume.id) ?? volume;
  const isStarting = (): boolean => isCommandTaskStarting(view, getLatestRecord());
  if (!operationRun.operation.automatic && isStarting()) {
    operationRun.report({ step: 'waiting for its task to start' });
    await operationRun.waitUntil(() => !isStarting(), limits.archive_patience_ms);
  }
  const context = { view, clock, callNode, signal: operationRun.signal };
  const save = await saveMemory(context, getLatestRecord());
  // The archive may have found another database meanwhile, whose backup must not make the earlier ones expire.
  const latest = withSaveResult(getLatestRecord(), save);
  const run = { ...operationRun.forVolume(latest), report: operationRun.report.bind(operationRun) };
  const plan = await planBaseBackupIfOutgrown(context, run.volume, planBackup(view, run.volume));
  const backup = new VolumeBackup(run, plan, callNode, save);
  const { policy } = backup.plan;
  const confirmed = await runWithTimeout(
    clock,
    createBackupTimeLimit('backup', getBackupTimeout(policy), operationRun.signal),
    async (signal) => {
      if (!backup.usesFreeze) await runPasses(operationRun, backup, signal);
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
  const choice = backup.toChoice(confirmed?.snapshot ?? volume.backup_status.last_snapshot);
  const result = {
    backup: choice,
    suspect: confirmed?.suspect ?? false,
    round: confirmed ? 'stored' : 'unchanged',
  } as const;
  return {
    message: describeBackup(backup, confirmed),
    warnings: backup.warnings,
    change: (stored) => withOperationResult(withBackupStatus(stored, checkResult), result),
  };
}

async function backUpTogether(run: VolumeOperationRun, callNode: CallNode): Promise<ProcedureResult> {
  const timeout = Math.max(...run.volumes.flatMap(({ policy: { backup } }) => (backup ? getBackupTimeout(backup) : 0)));
  return runWithTimeout(run.clock, createBackupTimeLimit('backup', timeout, run.signal), async (signal) => {
    // A user who asks for a backup gets a new one, even of unchanged data.
    const mayKeep = run.operation.automatic ? () => true : undefined;
    const joint = new MultiVolumeBackup(run, { callNode, signal, maxPause: 0, gate: new QuorumGate(run), mayKeep });
    const parts = new Map((await joint.execute()).map((part) => [part.backup.run.volume.id, part]));
    const getFailure = (id: string): string => must(joint.failures.reasons.get(id), 'the failure of a volume');
    const getOutcome = ({ id }: Volume): Pick<VolumeOperation, 'state' | 'message'> => {
      const part = parts.get(id);
      if (!part) return { state: 'failed', message: getFailure(id) };
      const others = run.volumes.filter((other) => other.id !== id && parts.has(other.id)).map(({ name }) => name);
      const note = others.length > 0 ? `. It is of the same moment as the backup of ${formatShortList(others)}` : '';
      return { state: 'succeeded', message: describeBackup(part.backup, part.confirmed) + note };
    };
    return {
      message: 'stored the backups of its task',
      warnings: [
        ...[...parts.values()].flatMap(({ backup }) => backup.warnings),
        ...[...joint.failures.reasons.keys()].map((id) => `the backup of ${id}, a volume of the same task, has failed`),
      ],
      outcomes: new Map(run.volumes.map((volume) => [volume.id, getOutcome(volume)])),
      change: (volume) => {
        const part = parts.get(volume.id);
        return part
          ? withOperationResult(withBackupStatus(volume, part.found), part.result)
          : withBackupStatus(volume, { failure: getFailure(volume.id) });
      },
    };
  });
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
  await round.prepare();
  const copy = must((await round.capture()).get(volume.id), 'the copy of the volume');
  if (operation.automatic && (await backup.findBackupOfCopy(copy, signal))) {
    await backup.run.update((stored) => backup.withUnchangedData(stored, copy));
    return 'unchanged';
  }
  await backup.storePrivateCopy(copy, signal);
  return 'stored';
}

function describeBackup(backup: VolumeBackup, confirmed: ConfirmedBackup | undefined): string {
  const { target } = backup.plan.policy;
  if (!confirmed)
    return `nothing has changed since the backup ${shortenSnapshotId(backup.run.volume.backup_status.last_snapshot)} in ${target}`;
  const summary = `stored the backup ${shortenSnapshotId(confirmed.snapshot)} in ${target}`;
  if (!confirmed.suspect) return summary;
  const { backup_status: status } = backup.withResult(backup.run.volume, confirmed);
  return `${summary}, but it is suspect: ${describeSuspectBackup(status)}`;
}
