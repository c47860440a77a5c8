/**
 * `swarm volume use`: when a local volume has copies on several nodes, chooses its true copy. The other copies become
 * stale, or "split" if they may have data that the true copy lacks. With --standby, promotes the PostgreSQL standby of
 * a database instead.
 */
import { getErrorMessage, hasCode, swarmError } from '../../../lib/errors.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { formatShortList } from '../../../lib/short-list.js';
import { awaitDowntimes } from '../../../model/disruption/forecasts.js';
import type { Volume } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { createAliasOption, createYesOption } from '../../flags/scripting.js';
import { joinLines } from '../../render/escape.js';
import { listKnownCopies, formatCopyRef } from '../../../model/volume/refs.js';
import { announceDowntimes } from '../downtime.js';
import { findNode } from '../node/self.js';
import { confirm } from '../../confirm.js';
import { fetchNodeNames, type AddCommand } from '../shared.js';
import { followVolumeOperation } from './follow.js';
import { VOLUME_OPERAND_HELP } from './records.js';
import { formatPromptedRisk } from '../../render/warning.js';

interface Options {
  empty?: boolean;
  standby?: boolean;
}

export const addVolumeUse: AddCommand = (command, app) => {
  command
    .argument('<volume>', VOLUME_OPERAND_HELP)
    .argument('[node]', 'the node whose copy becomes the true one')
    .option(
      '--standby',
      "Promote the database's lagging standby, and give up the commits that only its lost primary has",
    )
    .option('--empty', 'Give up the data, and start with an empty volume on a node that has no copy')
    .addOption(createYesOption())
    .addOption(createAliasOption('-f, --force', 'yes'))
    .addHelpText(
      'after',
      `
All other copies become stale, and tasks that run on them stop. No data is copied or deleted, so the command can be
run again for another node. It also accepts a volume that you have filled by hand, and ends the wait for nodes after a
restore of the managers. It asks first if a task may still write to the true copy on a host that cannot be reached.

If the tasks' other volumes have split copies on that node, those are chosen too. A volume with backups is backed up
as soon as its task runs. Until then, "x-on-loss: restore" does not restore it.

When a node is lost, "swarm status" lists the standby, the backup and the copies, with the age of their data.

Examples:
  swarm volume use shop_db host-2
  swarm volume use --standby shop_db
  swarm volume use --empty shop_cache`,
    )
    .action(app.action<Options>(([ref = '', node], options) => useVolume(app, ref, node, options)));
};

/**
 * Returns a note about `spread_services`: services that were pinned to the volume's node while they had one task, but
 * now run several tasks, which may be on other nodes. `x-shared: true` in a stack file tells the swarm that all tasks
 * must share one copy of the volume.
 */
const formatSpreadServicesNote = (services: readonly string[]): string =>
  `Replicas of ${formatShortList(services)} on other nodes go on with their own copies, until the volume has "x-shared: true".`;

async function confirmEmptyVolume(app: App, ref: string): Promise<boolean> {
  const { name } = await app.cluster.getVolume({ ref });
  return confirm(app, `The services of ${name} will start without their data. Continue?`);
}

/**
 * Asks, and repeats the request with consent, if a task may still write to the data. Returns undefined after a "no".
 */
async function requestWithConsent(app: App, request: (force: boolean) => Promise<Volume>): Promise<Volume | undefined> {
  try {
    return await request(app.assumesYes);
  } catch (error) {
    if (!hasCode(error, 'TASK_MAY_WRITE')) throw error;
    return (await confirm(app, formatPromptedRisk(`${getErrorMessage(error)}. Continue?`))) ? request(true) : undefined;
  }
}

function reportUnconfirmed({ io }: App): ExitCode {
  io.err('Nothing has changed. In a script, add --yes.\n');
  return exitCodes.failed;
}

async function useVolume(
  app: App,
  ref: string,
  node: string | undefined,
  { empty, standby }: Options,
): Promise<ExitCode> {
  if ([node !== undefined, empty, standby].filter(Boolean).length !== 1)
    throw swarmError('USAGE', { why: 'name either the node whose copy to use, or --empty, or --standby' });
  if (standby) {
    const volume = await requestWithConsent(app, (force) => app.cluster.promoteStandby({ ref, force }));
    return volume ? followVolumeOperation(app, { volume, ref }, {}) : reportUnconfirmed(app);
  }
  const nodeId = node === undefined ? '' : (await findNode(app, node)).id;
  const preview = app.cluster.previewVolumeReplacement({ ref, node: nodeId });
  announceDowntimes(app, await awaitDowntimes(preview));
  // If the preview is refused, the request below says why.
  const [outcome] = await Promise.allSettled([preview]);
  const companions = outcome.status === 'fulfilled' ? outcome.value.companions : [];
  if (empty && !(await confirmEmptyVolume(app, ref))) return reportUnconfirmed(app);
  const volume = await requestWithConsent(app, (force) =>
    app.cluster.useVolume({ ref, node: nodeId, force }, { checkCommand: 'swarm volume ls' }),
  );
  if (!volume) return reportUnconfirmed(app);
  const { name, spread_services: spreadServices } = volume;
  const names = await fetchNodeNames(app, true);
  const stale = listKnownCopies(volume).flatMap((copy) => (copy.state === 'stale' ? [formatCopyRef(copy, names)] : []));
  const removeCommand = `swarm volume rm --stale ${shellQuote(ref)}`;
  app.io.out(
    joinLines([
      empty
        ? `The next task gets an empty volume ${name}, on a node that has no copy of it.`
        : `The true copy of ${name} is on ${names.get(nodeId) ?? nodeId}.`,
      ...(companions.length > 0 ? [`So is that of ${formatShortList(companions)}, which its tasks also need.`] : []),
      ...(stale.length > 0 ? [`Stale: ${stale.join(', ')}. Their data stays until "${removeCommand}".`] : []),
      ...listKnownCopies(volume).flatMap((copy) =>
        copy.state === 'split'
          ? `The standby's data may be newer. It stays in ${formatCopyRef(copy, names)}, as a split copy.`
          : [],
      ),
      ...(volume.backup_status.is_backup_due ? ['A backup follows, since the earlier ones are of other data.'] : []),
      ...(spreadServices.length > 0 ? [formatSpreadServicesNote(spreadServices)] : []),
    ]),
  );
  return exitCodes.done;
}
