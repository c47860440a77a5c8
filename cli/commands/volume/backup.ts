/**
 * `swarm volume backup`: has the leader back up a volume now, and follows the progress. First it announces which
 * services the backup will interrupt. The stack file's `x-backup` key sets where the backup is stored (the target) and
 * how it is taken (the method).
 *
 * A backup that is empty or has shrunk a lot is "suspect": it is stored, but counts as good only with --accept.
 */
import { awaitDowntimes } from '../../../model/disruption/forecasts.js';
import { renderBackupPreview } from '../../render/previews.js';
import { announceDowntimes } from '../downtime.js';
import type { AddCommand } from '../shared.js';
import { addFollowOptions, followVolumeOperation, showPreview, type FollowFlags } from './follow.js';

export const addCommand: AddCommand = (command, app) => {
  addFollowOptions(command, app)
    .argument('<volume>', 'its name, or NODE:NAME if several nodes have separate data')
    .option(
      '--accept',
      'Let this backup count, even if it is empty, much smaller than the last good one, or of a new database',
    )
    .addHelpText(
      'after',
      `
The target and the method are those of x-backup in the stack file, or else those of default backups.
The task's other volumes are backed up with it if they have the same schedule, or all have the method freeze.
A backup that is empty, or below a quarter of the last good one, is stored as suspect. The exit code is then 1.`,
    )
    .action(
      app.action<FollowFlags & { accept?: boolean }>(async ([ref = ''], flags) => {
        const { accept = false } = flags;
        if (flags.dryRun) {
          const { downtimes, ...preview } = await app.cluster.previewVolumeBackup({ ref, accept });
          announceDowntimes(app, downtimes);
          return showPreview(app, renderBackupPreview(ref, preview), { volume: ref, ...preview });
        }
        announceDowntimes(app, await awaitDowntimes(app.cluster.previewVolumeBackup({ ref, accept })));
        const volume = await app.cluster.backupVolume({ ref, accept }, { checkCommand: 'swarm volume backups' });
        return followVolumeOperation(app, { volume, ref }, flags);
      }),
    );
};
