/**
 * `swarm volume restore`: has the leader restore a volume from a backup, and follows the progress. The stack file's
 * `x-backup` key sets where backups are stored (the target) and how they are taken (the method). PostgreSQL volumes can
 * be restored to a point in time. A backup is "suspect" if it is empty or has shrunk a lot.
 */
import { Option } from 'commander';
import { formatRfc3339 } from '../../../lib/clock.js';
import { hasCode, getErrorMessage, swarmError } from '../../../lib/errors.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { awaitDowntimes } from '../../../model/disruption/forecasts.js';
import type { Volume } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { TIMES_HELP } from '../../flags/period.js';
import { createYesOption } from '../../flags/scripting.js';
import { renderRestorePreview } from '../../render/previews.js';
import { announceDowntimes } from '../downtime.js';
import { confirm } from '../../confirm.js';
import type { AddCommand } from '../shared.js';
import { parseRevision } from '../stack/revisions.js';
import { addFollowOptions, followVolumeOperation, showPreview, type FollowFlags } from './follow.js';
import { RESTORE_GAPS_HELP } from './restore-gaps.js';
import { formatWithUtcOffset, parsePastTime } from './times.js';
import { RESTIC_CALL_OPTIONS } from '../backup-target/options.js';
import { formatPromptedRisk } from '../../render/warning.js';

interface Options extends FollowFlags {
  node?: string;
  snapshot?: string;
  at?: string;
  beforeRevision?: string;
  target?: string;
  cluster?: string;
  from?: string;
  test?: boolean;
  yes?: boolean;
  allowPartial?: boolean;
  alone?: boolean;
}

export const addCommand: AddCommand = (command, app) => {
  addFollowOptions(command, app)
    .argument('<volume>', 'its name, or NODE:NAME if several nodes have separate data')
    .option('--node <node>', 'Restore on this node (default: that of the volume if it is up, else one that fits)')
    .option('--snapshot <id>', 'The backup, as "swarm volume backups VOLUME" lists it (default: the last one)')
    .addOption(new Option('--at <time>', 'Restore to this time (point-in-time recovery)').conflicts('snapshot'))
    .addOption(
      new Option(
        '--before-revision <number>',
        'Restore to just before this release, as "swarm stack history" lists it',
      ).conflicts(['at', 'snapshot']),
    )
    .option('--target <target>', 'The target that has it (default: that of the volume)')
    .option('--cluster <id>', 'The swarm that has made it (default: this one)')
    .option('--from <volume>', 'The volume of which it was made (default: the same one)')
    .option('--test', 'Restore beside the volume, and discard the result. No task is stopped')
    .addOption(createYesOption('Do not ask before replacing data that a task may still write to'))
    .option('--alone', 'Restore one member of a clustered store without the others, which may break the store')
    .addOption(
      new Option('--allow-partial', 'If the WAL cannot be replayed up to the moment, accept what there is').conflicts(
        'snapshot',
      ),
    )
    .addHelpText(
      'after',
      `
The volume changes only when the restored data is complete. Its old data is set aside, and never deleted.
If the last backup is suspect, you must choose one with --snapshot.
The method postgres restores any point in time, and fails if the replay of the WAL ends early.
With other methods, you get the last backup before it.
${RESTORE_GAPS_HELP}

${TIMES_HELP}

Examples:
  swarm volume restore --test shop_db
  swarm volume restore --node host-2 shop_db
  swarm volume restore --yes --snapshot 4f2a91c0 shop_db
  swarm volume restore --before-revision 12 shop_db
  swarm volume restore --from shop_db --at "yesterday 14:05" shop_db_copy`,
    )
    .action(
      app.action<Options>(async ([ref = ''], options) => {
        const { node = '', snapshot = '', target = '', cluster = '', from = '', test = false } = options;
        const { at, before_revision } = resolveRestorePoint(app, options);
        const { allowPartial: allow_partial = false, alone = false } = options;
        const backup = { target, snapshot, cluster_id: cluster, volume_id: from, at, allow_partial };
        if (!test)
          announceDowntimes(app, await awaitDowntimes(app.cluster.previewVolumeReplacement({ ref, restore: true })));
        if (options.dryRun) {
          const preview = await app.cluster.previewVolumeRestore(
            { ref, node, backup, test, alone, before_revision },
            RESTIC_CALL_OPTIONS,
          );
          return showPreview(app, renderRestorePreview(test ? `a test copy of ${ref}` : ref, preview), {
            volume: ref,
            ...preview,
          });
        }
        const callOptions = { ...RESTIC_CALL_OPTIONS, checkCommand: `swarm volume inspect ${shellQuote(ref)}` };
        const requestRestore = (replace: boolean): Promise<Volume> =>
          app.cluster.restoreVolume({ ref, node, backup, test, replace, alone, before_revision }, callOptions);
        const volume = await requestRestore(options.yes ?? false).catch(async (error: unknown) => {
          if (!hasCode(error, 'RESTORE_REPLACES') && !hasCode(error, 'TASK_MAY_WRITE')) throw error;
          if (await confirm(app, formatPromptedRisk(`${getErrorMessage(error)}. Continue?`)))
            return requestRestore(true);
          throw swarmError('RESTORE_UNCONFIRMED', {});
        });
        return followVolumeOperation(app, { volume, ref }, options);
      }),
    );
};

/**
 * Returns the request's fields for a point-in-time recovery, and prints how the time of --at was interpreted.
 * `before_revision` is the number of a deploy of the stack. "" and 0 mean that no point was given.
 */
function resolveRestorePoint(app: App, options: Options): { at: string; before_revision: number } {
  const { io } = app;
  const before_revision = options.beforeRevision === undefined ? 0 : parseRevision(options.beforeRevision);
  const at = options.at === undefined ? undefined : parsePastTime(app, options.at);
  if (at === undefined) return { at: '', before_revision };
  if (!options.quiet) io.err(`Going back to ${formatWithUtcOffset(app, at)}.\n`);
  return { at: formatRfc3339(at), before_revision };
}
