/** `swarm node restore`: brings back the data of lost nodes from its backups, on other nodes. */
import { swarmError } from '../../../lib/errors.js';
import type { ConsentOptions } from '../../../model/questions/consent.js';
import { findRecordLabel } from '../../../model/volume/host-folder.js';
import { describeLostRecord } from '../../../model/volume/lost-data.js';
import { createWarning } from '../../../model/warnings/warning.js';
import type { RestoreNodesResponse } from '../../../proto/gen/swarm/v1/RestoreNodesResponse.js';
import { makeVolume } from '../../../proto/objects.js';
import type { App } from '../../app.js';
import { confirm } from '../../confirm.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { createYesOption } from '../../flags/scripting.js';
import { joinLines } from '../../render/escape.js';
import { formatPromptedRisk } from '../../render/warning.js';
import { addConsentOptions } from '../consent.js';
import type { AddCommand } from '../shared.js';
import { restoreStack } from '../stack/restore.js';
import { addFollowOptions, followVolumeOperations, type FollowFlags } from '../volume/follow.js';
import { RESTORE_GAPS_HELP } from '../volume/restore-gaps.js';

interface Options extends FollowFlags, ConsentOptions {
  yes?: boolean;
}

export const addCommand: AddCommand = (command, app) => {
  addFollowOptions(command, app)
    .argument('[node...]', 'Nodes that are down (default: those that were removed)')
    .addOption(createYesOption('Do not ask before replacing data that a task may still write to'));
  addConsentOptions(command)
    .addHelpText(
      'after',
      `
Each volume and backed-up folder of the node gets its last good backup, on a node that suits its tasks. Those tasks then start there.
Data on other nodes stays as it is. Only if a migration, an app upgrade or a clustered store needs that,
the command offers to restore the whole stack instead. If the host returns, its data is kept for you to compare.
${RESTORE_GAPS_HELP}

Examples:
  swarm node restore --dry-run host-2
  swarm node restore host-2`,
    )
    .action(app.action<Options>((refs, options) => restoreNodes(app, refs, options)));
};

export async function restoreNodes(app: App, refs: readonly string[], options: Options): Promise<ExitCode> {
  const request = { refs: [...refs], replace: false };
  const plan = await app.cluster.restoreNodes({ ...request, dry_run: true });
  if (!options.quiet || options.dryRun) app.io.out(renderPlan(plan));
  app.warn(plan.warnings.map((text) => createWarning('node_restore_report', text)));
  const codes: ExitCode[] = [];
  let { skipped } = plan;
  if (options.dryRun) {
    for (const { volume, node, loss } of plan.volumes)
      app.result.add({ status: 'planned', volume: volume?.id, node, loss });
  } else if (plan.volumes.length > 0) {
    const replace = plan.writers.length > 0;
    if (replace && !(await confirm(app, formatPromptedRisk(`${plan.writers.join('. ')}. Continue?`))))
      throw swarmError('RESTORE_UNCONFIRMED', {});
    const begun = await app.cluster.restoreNodes({ ...request, replace, dry_run: false });
    skipped = begun.skipped;
    const started = begun.volumes.flatMap(({ volume }) =>
      volume ? { volume: makeVolume(volume), ref: volume.id, label: findRecordLabel(makeVolume(volume)) } : [],
    );
    codes.push(await followVolumeOperations(app, started, options));
  }
  // A last good set lacks only data that no set can have, which stays as it is.
  for (const { stack, set } of plan.stacks)
    if (!codes.includes(exitCodes.interrupted))
      codes.push(await restoreStack(app, stack, { ...options, set, allowPartial: true }));
  for (const why of skipped) codes.push(app.fail(swarmError('OPERATION_FAILED', { why })));
  return codes.find((code) => code !== exitCodes.done) ?? exitCodes.done;
}

function renderPlan({ volumes, stacks, skipped }: RestoreNodesResponse): string {
  if (volumes.length + stacks.length + skipped.length === 0) return 'No data is left to restore.\n';
  const lines = [
    ...volumes.map(
      ({ volume, node, loss }) => `~ ${describeLostRecord(makeVolume(volume ?? {}))} (on ${node}, gives up ${loss})`,
    ),
    ...stacks.map(({ stack, reason, loss }) => `~ stack ${stack} (as a whole, since ${reason}; gives up ${loss})`),
  ];
  return lines.length > 0 ? joinLines(lines) : '';
}
