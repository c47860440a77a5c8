/** `swarm volume backups`: shows the backup status of all volumes, or lists the backups that a target stores. */
import { nodeName } from '../../../model/node/name.js';
import { doubtLine, type Doubt } from '../../../model/volume/doubts.js';
import type { App } from '../../app.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import {
  backupStates,
  problemLine,
  renderBackupStates,
  renderSnapshots,
  spanLines,
  type BackupState,
} from '../../render/volume-backups.js';
import { asLines, exact } from '../../render/visible.js';
import type { AddCommand } from '../shared.js';
import { listTargets } from '../backup-target/ls.js';
import { THROUGH_NODE } from '../backup-target/options.js';
import { doubtsAbout } from './records.js';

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
        ref + target + cluster === '' ? showStates(app, format) : showStored(app, { ref, target, cluster, format }),
      ),
    );
};

/**
 * Also returns `doubts` for all volumes, including those without backups: warnings that a volume's data is uncertain,
 * for example missing or split between copies.
 */
export async function readBackupStates(app: App): Promise<{ states: BackupState[]; doubts: Doubt[] }> {
  const [{ volumes: all }, targets] = await Promise.all([app.cluster.listVolumes({}), listTargets(app)]);
  // Node names are needed only in the advice for a suspect backup.
  const needsNames = all.some(({ backup_status }) => backup_status.suspect);
  const nodes = needsNames ? (await app.cluster.listNodes({})).nodes : [];
  const names = new Map(nodes.map((node) => [node.id, nodeName(node)]));
  return { states: backupStates(all, targets, names, app.io.clock.now()), doubts: await doubtsAbout(app, all, all) };
}

async function showStates(app: App, format: string): Promise<void> {
  const { states, doubts } = await readBackupStates(app);
  app.io.out(exact(renderBackupStates(states, format, app.io.clock.now())));
  if (format !== '') return;
  const problems = states.flatMap(({ name, problems }) => problems.map((each) => `${name}: ${problemLine(each)}`));
  app.io.err(asLines([...doubts.map(doubtLine), ...problems].map((line) => `Warning: ${line}`)));
}

async function showStored(app: App, options: Required<Options> & { ref: string }): Promise<ExitCode> {
  const { ref, target, cluster: cluster_id, format } = options;
  const { repositories } = await app.cluster.listBackups({ ref, target, cluster_id }, THROUGH_NODE);
  const isOwn = ref !== '' && target + cluster_id === '' && repositories.length === 1;
  app.io.out(exact(renderSnapshots(repositories, { format, withOrigin: !isOwn }, app.io.clock.now())));
  if (format === '') app.io.out(asLines(spanLines(repositories, !isOwn)));
  const unread = repositories.filter(({ err }) => err !== '');
  app.io.err(asLines(unread.map(({ address, err }) => `Error: cannot read ${address}: ${err}`)));
  return unread.length > 0 ? exitCodes.failed : exitCodes.done;
}
