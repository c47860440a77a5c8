/**
 * `swarm volume backups`: shows the backup status of all volumes, or lists the backups that a target (an S3 bucket,
 * SFTP server or folder) stores.
 */
import { getNodeName } from '../../../model/node/name.js';
import { formatDoubt, type VolumeDoubt } from '../../../model/volume/doubts.js';
import type { App } from '../../app.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import {
  toBackupStateRows,
  formatBackupProblem,
  renderBackupStates,
  renderSnapshots,
  formatRestorableSpans,
  type BackupStateRow,
} from '../../render/volume-backups.js';
import { joinLines, toRawOutput } from '../../render/escape.js';
import type { AddCommand } from '../shared.js';
import { listTargets } from '../backup-target/ls.js';
import { RESTIC_CALL_OPTIONS } from '../backup-target/options.js';
import { fetchVolumeDoubts } from './records.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { formatWarning } from '../../render/warning.js';

interface Options {
  target?: string;
  cluster?: string;
  format?: string;
}

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('[volume]', 'list the backups of this volume. Those of the managers have the name _managers')
    .option('--target <target>', 'List what this target has, from all swarms')
    .option('--cluster <id>', 'Only backups that this swarm has made')
    .option('--format <format>', 'Format output: "table", "json", or a Go template')
    .addHelpText('after', '\nWithout a volume or a target, shows the state of the backups of all volumes.')
    .action(
      app.action<Options>(([ref = ''], { target = '', cluster = '', format = '' }) =>
        ref + target + cluster === ''
          ? showBackupStates(app, format)
          : showStoredBackups(app, { ref, target, cluster, format }),
      ),
    );
};

/**
 * Returns the backup status of the volumes, and `doubts`: warnings that a volume's data is uncertain, for example
 * because it is missing, or because copies on two nodes have diverged. Doubts also cover volumes that have no backups.
 */
export async function readBackupStates(app: App): Promise<{ states: BackupStateRow[]; doubts: VolumeDoubt[] }> {
  const [{ volumes }, targets] = await Promise.all([app.cluster.listVolumes({}), listTargets(app)]);
  // Node names are needed only in the advice for a `suspect` backup. That is a backup whose data has shrunk so much
  // that it does not count as good.
  const needsNames = volumes.some(({ backup_status }) => backup_status.suspect);
  const nodes = needsNames ? (await app.cluster.listNodes({})).nodes : [];
  const names = new Map(nodes.map((node) => [node.id, getNodeName(node)]));
  return {
    states: toBackupStateRows(volumes, targets, names, app.io.clock.now()),
    doubts: await fetchVolumeDoubts(app, volumes, volumes),
  };
}

async function showBackupStates(app: App, format: string): Promise<void> {
  const { states, doubts } = await readBackupStates(app);
  app.io.out(toRawOutput(renderBackupStates(states, format, app.io.clock.now())));
  if (format !== '') return;
  const problems = states.flatMap(({ name, problems }) =>
    problems.map((problem) => `${name}: ${formatBackupProblem(problem)}`),
  );
  app.io.err(
    joinLines(
      [...doubts.map(formatDoubt), ...problems].map((line) => formatWarning(createWarning('backup_problem', line))),
    ),
  );
}

/**
 * Lists the backups in the restic repositories, and the time ranges to which a database can be restored from its
 * archived WAL.
 */
async function showStoredBackups(app: App, options: Required<Options> & { ref: string }): Promise<ExitCode> {
  const { ref, target, cluster: cluster_id, format } = options;
  const { repositories } = await app.cluster.listBackups({ ref, target, cluster_id }, RESTIC_CALL_OPTIONS);
  /**
   * Whether the list shows the backups of one volume from one repository, so that no column needs to say where each
   * backup comes from.
   */
  const hasSingleOrigin =
    ref !== '' && target + cluster_id === '' && new Set(repositories.map(({ volume_id }) => volume_id)).size === 1;
  app.io.out(toRawOutput(renderSnapshots(repositories, { format, withOrigin: !hasSingleOrigin }, app.io.clock.now())));
  if (format === '') app.io.out(joinLines(formatRestorableSpans(repositories, !hasSingleOrigin)));
  const unreadable = repositories.filter(({ err }) => err !== '');
  app.io.err(joinLines(unreadable.map(({ address, err }) => `Error: cannot read ${address}: ${err}`)));
  return unreadable.length > 0 ? exitCodes.failed : exitCodes.done;
}
