/** The steps of a volume's backup. */
import { inTime } from '../../../lib/within.js';
import { MARKS_LEVEL } from '../../../model/features/table.js';
import type { StoredBackup } from '../../../model/volume/calls/backup.js';
import type { CallProgress, ResultOf } from '../../../model/volume/calls/calls.js';
import { methodOf } from '../../../model/volume/methods/table.js';
import { isEmpty, isSuspect, shortSnapshot, suspectSizes } from '../../../model/volume/suspect.js';
import { makeBackupRetention } from '../../../proto/blank.js';
import type { BackupStatus, Volume } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { nodeLevel } from '../../rules/objects/levels.js';
import { withBase, withDatabaseAccepted } from '../../rules/volumes/archive-status.js';
import { shownNode } from '../../rules/volumes/find.js';
import type { Outcome, Procedure, Run } from '../volumes/run.js';
import { checkStoppable, maxPauseOf, planBackup, timeoutOf, type BackupPlan } from './backup-plan.js';
import { checkDataLocation } from './data-location.js';
import { driverOf } from './methods.js';
import {
  checkRepository,
  isCheckDue,
  isNew,
  keepOf,
  timeLimit,
  withGoodBackup,
  withRepository,
  withSuspectBackup,
} from './repository.js';

export const backupProcedure = (callNode: CallNode): Procedure => ({
  run: (run) => backUp(run, callNode),
  failed: (volume, failure) => withStatus(volume, { failure }),
});

export const withStatus = (volume: Volume, status: Partial<BackupStatus>): Volume => ({
  ...volume,
  backup_status: { ...volume.backup_status, ...status },
});

/** Returns a listener that shows a call's progress as that of the run. */
export const progressOf =
  (run: Run) =>
  ({ bytes, totalBytes }: CallProgress): void =>
    run.report({ bytes, total_bytes: totalBytes });

async function backUp(run: Run, callNode: CallNode): Promise<Outcome> {
  const { volume, clock, signal } = run;
  const plan = planBackup(run.view, volume);
  const { policy, repository } = plan;
  const began = clock.now();
  const { backup, warnings } = await inTime(run.clock, timeLimit('backup', timeoutOf(policy), run.signal), (signal) =>
    storeAndConfirm(run, plan, callNode, signal),
  );
  const statusAfter = ({ backup_status: status }: Volume): BackupStatus =>
    backup.suspect
      ? withSuspectBackup(status, backup, began)
      : { ...withGoodBackup(status, backup, began), empty_accepted: isEmpty(backup) };
  // The result stands from here on, whatever becomes of the check.
  await run.update((stored) => {
    const next = withBase(withStatus(stored, statusAfter(stored)), backup.base);
    return run.operation.accept ? withDatabaseAccepted(next) : next;
  });
  let found: Partial<BackupStatus> = {};
  if (isCheckDue(withRepository(volume.backup_status, repository), clock.now())) {
    run.report({ step: 'checking the repository' });
    const check = await checkRepository(
      { callNode, clock, signal, nodeId: volume.node_id },
      repository,
      volume.backup_status,
    );
    found = check.found;
    warnings.push(...check.warnings);
  }
  const done = `stored the backup ${shortSnapshot(backup.snapshot)} in ${policy.target}`;
  const doubt = backup.suspect ? `, but it is suspect: ${suspectSizes(statusAfter(volume))}` : '';
  return {
    message: [done + doubt, ...new Set(warnings)].join('. Warning: '),
    change: (stored) => ({
      ...withStatus(stored, found),
      operation: stored.operation && { ...stored.operation, suspect: backup.suspect === true },
    }),
  };
}

async function storeAndConfirm(
  run: Run,
  { policy, repository, pass }: BackupPlan,
  callNode: CallNode,
  signal: AbortSignal,
): Promise<{ backup: Pick<StoredBackup, 'snapshot' | 'kind' | 'bytes' | 'suspect' | 'base'>; warnings: string[] }> {
  const { name, node_id: nodeId, generation, mark, backup_status: status } = run.volume;
  const store = (step: string, what: BackupPlan['pass'], create: boolean): Promise<ResultOf<'backup-store'>> => {
    run.report({ step });
    const request = { ...what, repository, create, generation, node: shownNode(run.view, nodeId) };
    return callNode(nodeId, 'backup-store', request, { signal, onProgress: progressOf(run) });
  };
  await checkDataLocation(run, pass.source, callNode, signal);
  const create = isNew(status, repository);
  // With `stop`, this pass also proves the image, the password and the target before any task is stopped.
  let stored = await store(driverOf(policy).step, pass, create);
  if (create) await run.update((volume) => withStatus(volume, withRepository(volume.backup_status, repository)));
  // The repository is the measure. The record may be from a backup of the managers, or about another target or method.
  const { backups: good } = await callNode(nodeId, 'backup-list', { repository }, { signal });
  if (methodOf(policy).stopsTasks) {
    checkStoppable(run.view, run.volume);
    run.report({ step: 'stopping the tasks' });
    await run.hold(maxPauseOf(policy));
    stored = await store(
      'storing what has changed',
      { source: { kind: 'files', volume: name, atRest: true, mark } },
      false,
    );
  }
  // This write fails if another copy has become the true one, or another manager leads. Then nothing is confirmed.
  run.report({ step: 'removing old backups' });
  await run.release();
  const { snapshot, bytes } = stored;
  const size = { kind: pass.source.kind, bytes };
  const suspect = !run.operation.accept && isSuspect(size, good, status.empty_accepted);
  const node = run.view.nodes.get(nodeId);
  // Such a node would confirm it as a good one, and remove others for it.
  if (suspect && (!node || nodeLevel(node) < MARKS_LEVEL)) {
    const warning = `${shownNode(run.view, nodeId)} runs an older version of swarm-ts, so only restic itself can list and restore it`;
    return { backup: { ...size, snapshot, suspect }, warnings: [...stored.warnings, warning] };
  }
  const request = {
    repository,
    snapshot,
    keep: mayExpireOthers(run) ? keepOf(policy.keep) : makeBackupRetention(),
    suspect,
  };
  const { backup, warnings } = await callNode(nodeId, 'backup-confirm', request, { signal });
  return { backup, warnings: [...stored.warnings, ...warnings] };
}

/**
 * Nobody has asked for the first base backup of a chain, and after a restore the user may want to try another moment.
 * The backups of a database that has replaced another by accident must not push out those of the real one.
 */
function mayExpireOthers({ volume, operation }: Run): boolean {
  const { archive } = volume.backup_status;
  return !archive || (archive.has_base && (archive.replaced_at === '' || operation.accept));
}
