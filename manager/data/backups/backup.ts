/**
 * The procedure that backs up one volume. With the method `stop`, a first pass runs beside the tasks, and a second pass
 * stores the changes during a "hold", which stops the tasks. A snapshot only counts once the leader has confirmed it.
 */
import { inTime } from '../../../lib/within.js';
import { methodOf } from '../../../model/volume/methods/table.js';
import { shortSnapshot, suspectSizes } from '../../../model/volume/suspect.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { MemberGate } from '../volumes/member-gate.js';
import type { Outcome, Procedure, Run } from '../volumes/run.js';
import { checkStoppable, maxPauseOf, planBackup, timeoutOf } from './backup-plan.js';
import { withPool } from './pool.js';
import { timeLimit, withStatus } from './repository.js';
import { VolumeBackup } from './volume-backup.js';

export const backupProcedure = (callNode: CallNode): Procedure => ({
  run: (run) => withPool({ callNode, clock: run.clock }, run.operation.id, (pooled) => backUp(run, pooled.callNode)),
  failed: (volume, failure) => withStatus(volume, { failure }),
});

async function backUp(run: Run, callNode: CallNode): Promise<Outcome> {
  const { view, volume, clock } = run;
  const backup = new VolumeBackup(run, planBackup(view, volume), callNode);
  const { policy } = backup.plan;
  const confirmed = await inTime(clock, timeLimit('backup', timeoutOf(policy), run.signal), async (signal) => {
    await backup.firstPass(signal);
    if (methodOf(policy).stopsTasks) {
      // Only scheduled backups wait for the other members of a quorum group. A user who requests a backup is shown its
      // downtime, and may need to back up the last member of a broken clustered store.
      const members = run.operation.automatic ? new MemberGate(run) : undefined;
      await members?.wait();
      checkStoppable(view, volume);
      run.report({ step: 'stopping the tasks' });
      await run.hold(maxPauseOf(policy), run.volumes, members);
      await backup.secondPass(signal);
    }
    run.report({ step: 'removing old backups' });
    // This write fails if another copy has become authoritative, or another manager leads. Then nothing is confirmed.
    await run.release();
    return backup.confirm(signal);
  });
  // The backup counts from here on, whatever the result of the repository check is.
  await run.update((stored) => backup.recorded(stored, confirmed));
  const found = await backup.check();
  const { snapshot, suspect = false } = confirmed;
  const done = `stored the backup ${shortSnapshot(snapshot)} in ${policy.target}`;
  const doubt = suspect ? `, but it is suspect: ${suspectSizes(backup.recorded(volume, confirmed).backup_status)}` : '';
  return {
    message: done + doubt,
    warnings: backup.warnings,
    change: (stored) => ({
      ...withStatus(stored, found),
      operation: stored.operation && { ...stored.operation, suspect },
    }),
  };
}
