/**
 * `swarm stack backup`: has the leader store a "backup set", which is a point-in-time backup of a whole stack, and
 * follows its progress. It first tells the user about the downtimes: the services that the backup will stop briefly. A
 * backup set whose data has shrunk a lot is "suspect": it is stored, but does not count as good without --accept.
 */
import { must } from '../../../lib/assert.js';
import { awaitDowntimes } from '../../../model/disruption/forecasts.js';
import { validateStackName } from '../../../model/stack/name.js';
import { renderBackupPreview } from '../../render/previews.js';
import { announceDowntimes } from '../downtime.js';
import type { AddCommand } from '../shared.js';
import { addFollowOptions, showPreview, type FollowFlags } from '../volume/follow.js';
import { followStackOperation } from './follow-operation.js';

export const addCommand: AddCommand = (command, app) => {
  addFollowOptions(command, app)
    .argument('<stack>')
    .option('--accept', 'Let this set count, even if a volume has shrunk a lot, or has a new database')
    .addHelpText(
      'after',
      `
Stores a backup set: all volumes as of one moment, with the services, secrets, configs, project files and built images.
It goes to the nodes, with a short freeze of the tasks that write, or to the target of the stack's x-backup.
If the method is freeze and nothing has changed, the last set counts as one of now.
A set is partial if it lacks a volume that cannot be backed up, and suspect if one has shrunk to less than a quarter.
Both are stored, but the exit code is 1.

Example:
  swarm stack backup shop`,
    )
    .action(
      app.action<FollowFlags & { accept?: boolean }>(async ([operand = ''], flags) => {
        const stack = validateStackName(operand);
        if (flags.dryRun) {
          const { downtimes, ...preview } = await app.cluster.previewStackBackup({ stack });
          announceDowntimes(app, downtimes);
          return showPreview(app, renderBackupPreview(`stack ${stack}`, preview), { stack, ...preview });
        }
        announceDowntimes(app, await awaitDowntimes(app.cluster.previewStackBackup({ stack })));
        const { operation, history } = await app.cluster.backupStack(
          { stack, accept: flags.accept ?? false },
          { checkCommand: 'swarm stack backups' },
        );
        return followStackOperation(
          app,
          stack,
          must(operation ?? history.at(-1), 'the operation that was requested').id,
          flags,
        );
      }),
    );
};
