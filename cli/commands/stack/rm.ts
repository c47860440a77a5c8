/**
 * `swarm stack rm`: removes a stack's services, secrets, configs and networks. For some hours a rollback can undo that,
 * because the managers keep the stack's history of revisions. --purge deletes that history too, and --volumes also the
 * volumes and the variables that the cluster stores for the stack.
 */
import { Option } from 'commander';
import { formatCount } from '../../../lib/format.js';
import { limits } from '../../../lib/limits.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { formatRecordName } from '../../../model/volume/host-folder.js';
import { selectDefaultBackups } from '../../../model/volume/secondary-backups.js';
import type { Service } from '../../../proto/types.js';
import { fetchStackHistory } from '../../../client/history.js';
import { listStackObjects, removeStackObjects, type StackObjects } from '../../../client/stack/remove.js';
import { waitForTasksToStop } from '../../../client/wait.js';
import { DAY } from '../../../lib/clock.js';
import { formatShortList } from '../../../lib/short-list.js';
import { NO_VARIABLES } from '../../../stackfiles/variables/stored.js';
import type { App } from '../../app.js';
import { createClusterContext } from '../../cluster-client.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { joinLines } from '../../render/escape.js';
import { confirm, isInteractive } from '../../confirm.js';
import { createYesOption } from '../../flags/scripting.js';
import { runForEach, type AddCommand } from '../shared.js';
import { validateStackName } from '../../../model/stack/name.js';
import { listVolumes } from '../volume/records.js';
import { suggestSimilarStack } from './load.js';
import { findStackVolumes, removeVolumeCopies } from './rm-volumes.js';

interface Options {
  detach?: boolean;
  purge?: boolean;
  volumes?: boolean;
}

const KEPT_DAYS = formatCount(limits.retired_repository_ms / DAY, 'day');

export const addCommand: AddCommand = (command, app) => {
  command.argument('<stack...>').addHelpText(
    'after',
    `
Removes a stack's services, secrets, configs and networks. Volumes stay. Each service stops before the services that it depends on.
For ${limits.removal_kept_hours} hours, "swarm stack rollback" brings the stack back. --purge and --volumes need the role admin, ask on a
terminal, and also work for a stack that is removed already. External volumes, those of other stacks, and backups in a target always
stay. Default backups stay for ${KEPT_DAYS}, or while they have a pinned set.

Examples:
  swarm stack rm --detach=false shop
  swarm stack rm --volumes pr-42`,
  );
  command
    .addOption(new Option('-d, --detach', 'Do not wait for stack removal (default true)'))
    .option('--purge', 'Delete the history and the secrets at once, so that no rollback is possible')
    .addOption(
      new Option('-v, --volumes', 'Purge the stack, and delete its volumes and its stored variables').implies({
        purge: true,
      }),
    )
    .addOption(createYesOption());
  command.action(
    app.action<Options>(async (stacks, options) => {
      stacks.forEach(validateStackName);
      const removedServices: Service[] = [];
      const codes: ExitCode[] = [];
      const code = await runForEach(app, stacks, async (stack) => {
        if (!codes.includes(exitCodes.interrupted))
          codes.push(
            await (options.purge
              ? purgeStack(app, stack, removedServices, options)
              : removeStack(app, stack, removedServices)),
          );
      });
      if (codes.includes(exitCodes.interrupted)) return exitCodes.interrupted;
      if (options.detach === false && !(await waitUntilTasksEnd(app, removedServices))) return exitCodes.interrupted;
      return codes.includes(exitCodes.failed) ? exitCodes.failed : code;
    }),
  );
};

async function removeStack(app: App, stack: string, removedServices: Service[]): Promise<ExitCode> {
  const objects = await listStackObjects(createClusterContext(app), stack);
  if (objects.services.length + objects.resources.length === 0) return reportNothingFound(app, stack);
  const code = await removeObjects(app, stack, objects, removedServices);
  if (code !== exitCodes.done) return code;
  const removalRecord = (
    await fetchStackHistory(createClusterContext(app), stack, { withServices: false })
  ).revisions.at(-1)?.removal;
  if (removalRecord)
    app.io.err(
      `Volumes and stored variables stay. To undo this within ${formatCount(removalRecord.hours_left, 'hour')}: swarm stack rollback ${shellQuote(stack)}\n`,
    );
  return code;
}

/**
 * Removes the stack for good. With `volumes`, also deletes its volumes on all nodes (each node has its own "copy" of a
 * local volume). Some must be `kept`, such as those that other stacks use. Begins with a dry run, so that a refusal by
 * the managers comes before anything is removed.
 */
async function purgeStack(
  app: App,
  stack: string,
  removedServices: Service[],
  { volumes }: Options,
): Promise<ExitCode> {
  const { cluster, io } = app;
  await cluster.purgeStack({ stack, dry_run: true }, { isIdempotent: true });
  const [objects, { revisions }] = await Promise.all([
    listStackObjects(createClusterContext(app), stack),
    fetchStackHistory(createClusterContext(app), stack),
  ]);
  const specs = [...revisions.flatMap(({ services }) => services), ...objects.services.map(({ spec }) => spec)];
  const { copies: volumeCopies = [], kept: keptVolumeNotes = [] } = volumes
    ? await findStackVolumes(app, stack, specs)
    : {};
  const volumeNames = [...new Set(volumeCopies.map(({ name }) => name))];
  io.err(joinLines([...keptVolumeNotes, ...(await describeRemainingBackups(app, stack, volumeNames))]));
  const { variables } = volumes ? await cluster.listStackVariables({ stack }) : NO_VARIABLES;
  if (specs.length + objects.resources.length + volumeNames.length + variables.length === 0)
    await reportNothingFound(app, stack);
  else if (isInteractive(app)) {
    const labels = [...new Set(volumeCopies.map(({ name, label = name }) => label))];
    const data = labels.length > 0 ? ` and the data in ${labels.join(', ')}` : '';
    if (!(await confirm(app, `Delete stack ${stack}${data}? This cannot be undone.`))) {
      io.err(`Stack ${stack} was not changed.\n`);
      return exitCodes.failed;
    }
  }
  let code = await removeObjects(app, stack, objects, removedServices);
  if (code === exitCodes.done && volumes) {
    if (!(await waitUntilTasksEnd(app, objects.services))) return exitCodes.interrupted;
    // List the volumes again, since a task may have started on another node in the meantime.
    code = await removeVolumeCopies(app, (await findStackVolumes(app, stack, specs)).copies);
  }
  // Keep the history after a failure: the next attempt needs it to find the volumes.
  if (code === exitCodes.done) await cluster.purgeStack({ stack, with_variables: volumes === true });
  else io.err(`Stack ${stack} is not purged yet.\n`);
  return code;
}

/** Says what happens to the default backups of the volumes that are about to be deleted. */
async function describeRemainingBackups(app: App, stack: string, volumeNames: readonly string[]): Promise<string[]> {
  const volumes = volumeNames.length > 0 ? await listVolumes(app) : [];
  const held = volumes
    .map(selectDefaultBackups)
    .filter(({ name, backup_status }) => volumeNames.includes(name) && backup_status.holder_ids.length > 0);
  if (held.length === 0) return [];
  const names = formatShortList([...new Set(held.map(formatRecordName))]);
  return [
    `The default backups of ${names} stay on the nodes for ${KEPT_DAYS}, or while they have a pinned set, and are then deleted. ` +
      `To delete them sooner: swarm stack backups --delete ${shellQuote(stack)}`,
  ];
}

async function reportNothingFound(app: App, stack: string): Promise<ExitCode> {
  app.io.err(`Nothing found in stack: ${stack}${await suggestSimilarStack(app, stack)}\n`);
  return exitCodes.done;
}

/** Returns false if the user has interrupted the wait. */
const waitUntilTasksEnd = async (app: App, services: readonly Service[]): Promise<boolean> =>
  services.length === 0 ||
  !(await waitForTasksToStop(createClusterContext(app), { serviceIds: services.map(({ id }) => id) })).interrupted;

async function removeObjects(
  app: App,
  stack: string,
  objects: StackObjects,
  removedServices: Service[],
): Promise<ExitCode> {
  const outcome = await removeStackObjects(createClusterContext(app), objects, removedServices, (progress) => {
    const { kind, name } = progress.object;
    if (progress.type === 'removing') app.io.out(`Removing ${kind} ${name}\n`);
    else app.io.err(`Failed to remove ${kind} ${name}: ${progress.why}\n`);
  });
  if (outcome === 'interrupted') app.io.err(`Stack ${stack} is not completely removed: run the command again.\n`);
  return exitCodes[outcome];
}
