/**
 * `swarm stack backups`: lists or deletes backup sets. It is stored in a backup target, which the stack file names
 * under the key `x-backup`. Only targets with a recovery key, a second password that encrypts the stack's secrets, can
 * store backup sets.
 */
import { Option } from 'commander';
import { swarmError } from '../../../lib/errors.js';
import { formatCount } from '../../../lib/format.js';
import { formatDockerBytes } from '../../../lib/human.js';
import { limits } from '../../../lib/limits.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { listStackBackupProblems } from '../../../model/stack/backup-health.js';
import { validateStackName } from '../../../model/stack/name.js';
import {
  describeStackOperationOutcome,
  describeStackOperationProgress,
  getStackOperationName,
} from '../../../model/stack/operation-text.js';
import { truncateToSecond } from '../../../model/volume/spans.js';
import { computeStackDailyUpload } from '../../../model/volume/uploads.js';
import type { DeleteStackBackupsRequest } from '../../../proto/gen/swarm/v1/DeleteStackBackupsRequest.js';
import type { DeleteStackBackupsResponse } from '../../../proto/gen/swarm/v1/DeleteStackBackupsResponse.js';
import type { App } from '../../app.js';
import { exitCodes } from '../../exit-codes.js';
import { joinLines, toRawOutput } from '../../render/escape.js';
import { renderBackupSets } from '../../render/stack-backups.js';
import { formatBackupProblem } from '../../render/volume-backups.js';
import { RESTIC_CALL_OPTIONS } from '../backup-target/options.js';
import type { AddCommand } from '../shared.js';
import { listVolumes } from '../volume/records.js';
import { confirm } from '../../confirm.js';
import { createYesOption } from '../../flags/scripting.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { formatWarning } from '../../render/warning.js';

interface Options {
  target?: string;
  cluster?: string;
  format?: string;
  delete?: boolean;
  volume?: string[];
  dryRun?: boolean;
}

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('[stack]', 'list only the sets of this stack')
    .option('--target <target>', 'The target to read (default: that of the stack, or else all)')
    .option('--cluster <id>', 'Only sets that this cluster has made')
    .option('--format <format>', 'Format output: "table", "json", or a Go template')
    .addOption(
      new Option('--delete', "Delete a removed stack's sets, and the backups and WAL of its volumes").conflicts(
        'format',
      ),
    )
    .option('--volume <name>', "With --delete: count this volume as the stack's", (name, all: string[] = []) => [
      ...all,
      name,
    ])
    .option('--dry-run', 'With --delete: only show the plan')
    .addOption(createYesOption())
    .addHelpText(
      'after',
      `
Lists the sets of all clusters, oldest first. Problems and operations under way go to stderr.
--delete means this cluster's backups in all targets, by default. Repeat it after an interruption.`,
    )
    .action(
      app.action<Options>(async ([operand], options) => {
        const { io, cluster } = app;
        const { target = '', cluster: clusterId = '', format = '', volume: volumes = [] } = options;
        const stack = operand === undefined ? '' : validateStackName(operand);
        checkOptions(stack, options);
        if (options.delete) return deleteBackups(app, { stack, target, cluster_id: clusterId, volumes }, options);
        // Print the status before reading the target, since the target may be the problem.
        if (format === '') io.err(joinLines(await describeBackupStatus(app, stack)));
        const { sets: all, warnings } = await cluster.listBackupSets({ stack, target }, RESTIC_CALL_OPTIONS);
        const sets = all.filter(({ cluster_id }) => cluster_id.startsWith(clusterId));
        io.out(
          toRawOutput(
            renderBackupSets(sets, { format, ownCluster: (await cluster.getCluster({})).id }, io.clock.now()),
          ),
        );
        if (format === '' && stack !== '' && all.length + warnings.length === 0)
          io.err(`There is no backup set of a stack named ${stack}.\n`);
        io.err(joinLines(warnings.map((warning) => `Error: ${warning}`)));
        return warnings.length > 0 ? exitCodes.failed : exitCodes.done;
      }),
    );
};

function checkOptions(stack: string, options: Options): void {
  const usageError = (why: string): Error => swarmError('USAGE', { why });
  if (!options.delete) {
    if (options.volume !== undefined || options.dryRun === true)
      throw usageError('--volume and --dry-run need --delete');
    return;
  }
  if (stack === '') throw usageError('--delete needs the name of a stack');
  // An unset shell variable in a script must not select the default, which is this cluster or all targets.
  for (const flag of ['cluster', 'target'] as const) if (options[flag] === '') throw usageError(`--${flag} is empty`);
}

/**
 * Returns lines about the running backup or restore, the last restore and the backup problems of one stack, or of all
 * stacks if `stack` is "". The managers keep one backup record for each stack, whose `id` is the stack's name.
 * `operation.set` is the backup set that the running operation works on.
 */
async function describeBackupStatus(app: App, stack: string): Promise<string[]> {
  const { cluster, io } = app;
  const [{ stacks }, { services }, volumes, settings] = await Promise.all([
    cluster.listStackBackups({}),
    cluster.listServices({}),
    listVolumes(app),
    cluster.getCluster({}),
  ]);
  return stacks
    .filter(({ id, operation }) => ['', id, operation?.set.stack].includes(stack))
    .flatMap((record) => {
      const { id, operation, status, history } = record;
      const stackServices = services
        .map(({ service }) => service)
        .filter(({ spec }) => spec.labels[STACK_LABEL] === id);
      const lastOperation = operation ? undefined : history.at(-1);
      const dailyUpload = computeStackDailyUpload(id, volumes);
      return [
        ...(operation
          ? [`${id}: a ${getStackOperationName(operation)} is under way: ${describeStackOperationProgress(operation)}`]
          : []),
        ...(lastOperation?.kind === 'restore' ? [describeStackOperationOutcome(id, lastOperation)] : []),
        ...(status.tested_at === ''
          ? []
          : [`${id}: a restore last passed its test at ${truncateToSecond(status.tested_at)}`]),
        ...(dailyUpload === undefined
          ? []
          : [`${id}: the backups of its volumes upload ${formatDockerBytes(dailyUpload)} a day`]),
        ...listStackBackupProblems(record, stackServices, io.clock.now(), settings).map((problem) =>
          formatWarning(createWarning('set_problem', `${id}: ${formatBackupProblem(problem)}`)),
        ),
      ];
    });
}

/**
 * `stack backups --delete`: lists what would be deleted, asks for confirmation, and then deletes exactly that. A
 * request without `confirmed` only lists. An empty `cluster_id` means this cluster.
 *
 * The response lists restic repositories. Each holds the backups of one volume or, if `volume` is "", the stack's
 * backup sets. `kept` has notes about backups that are not deleted.
 */
async function deleteBackups(
  app: App,
  request: Omit<DeleteStackBackupsRequest, 'confirmed'>,
  { dryRun }: { dryRun?: boolean },
): Promise<void> {
  const { cluster, io } = app;
  const { stack, cluster_id } = request;
  const { repositories, kept } = await cluster.deleteStackBackups(request, {
    ...RESTIC_CALL_OPTIONS,
    isIdempotent: true,
  });
  io.out(joinLines(repositories.map(describeRepository)));
  io.err(joinLines(kept));
  const subject = `the stack ${stack}${cluster_id && ` of the cluster ${cluster_id}`}`;
  if (repositories.length === 0) io.err(joinLines([`There are no backups of ${subject} to delete.`]));
  else if (cluster_id !== '')
    app.warn([
      createWarning('backups_of_other_cluster', 'if that cluster still runs the stack, these are its current backups'),
    ]);
  if (repositories.length === 0 || dryRun) return;
  if (!(await confirm(app, `Delete these backups of ${subject}? This cannot be undone.`)))
    throw swarmError('DELETION_UNCONFIRMED', {});
  const deleted = await cluster.deleteStackBackups(
    { ...request, confirmed: repositories.map(({ address }) => address) },
    {
      timeoutMs: limits.backup_timeout_default_ms,
      notice: 'Deleting the backups. After an interruption, run the command again.',
      checkCommand: `swarm stack backups --delete --dry-run ${shellQuote(stack)}`,
    },
  );
  io.err(joinLines(deleted.kept.filter((line) => !kept.includes(line))));
  io.out(joinLines(deleted.repositories.map(({ address }) => `Deleted the backups in ${address}`)));
}

function describeRepository(repository: DeleteStackBackupsResponse['repositories'][number]): string {
  const { address, volume, snapshots, wal_parts } = repository;
  const backups =
    snapshots === 0 ? 'the remaining data' : formatCount(snapshots, volume === '' ? 'backup set' : 'backup');
  return `- ${backups}${wal_parts > 0 ? ' and the WAL archive' : ''}${volume && ` of the volume ${volume}`} in ${address}`;
}
