/** `swarm upgrade`: a rolling upgrade of swarm-ts on all nodes over SSH, after a backup of the managers' state. */
import { Option } from 'commander';
import { existsSync } from 'node:fs';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { nanosToMillis, formatRfc3339 } from '../../../lib/clock.js';
import { swarmError, type SwarmError } from '../../../lib/errors.js';
import { ensureFolder } from '../../../lib/files.js';
import { RENEW_COMMAND } from '../../../model/image/system-images.js';
import { decodeBackup } from '../../../proto/backup-file.js';
import type { Cluster } from '../../../proto/types.js';
import type { App, Io } from '../../app.js';
import { fetchBackup } from '../../backup-files.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { collectValues } from '../../flags/define.js';
import { parseDuration } from '../../flags/units.js';
import { HostPool } from '../../hosts/host-pool.js';
import { readOwnPackage, readPackage } from '../../hosts/packages.js';
import { fetchInitialView, resolveNodeIds, inspectHosts } from '../../hosts/rolling/inspect-hosts.js';
import { getExpectedErrorMessage } from '../../hosts/rolling/run-rolling.js';
import { runUpgrade } from '../../hosts/upgrade/run-upgrade.js';
import { checkManagerVersions, findDowngradeProblem, planUpgrade } from '../../hosts/upgrade/plan.js';
import { renderUpgradePlan } from '../../hosts/upgrade/render.js';
import { writePrivateFile } from '../../private-file.js';
import { describeSecrecy } from '../../render/backup.js';
import { joinLines } from '../../render/escape.js';
import { confirm } from '../../confirm.js';
import { createYesOption } from '../../flags/scripting.js';
import type { AddCommand } from '../shared.js';
import { renewSystemImages } from './renew-images.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { formatWarning } from '../../render/warning.js';

interface Options {
  dryRun?: boolean;
  backup?: string;
  skip?: string[];
  timeout: string;
}

const HELP = `
Upgrades followers, the leader, and then workers. Containers keep running. It stops at the first node that is unhealthy,
and puts the old version back there. Run it again to continue, also after Ctrl-C. At the end, it renews the images of
HAProxy and restic, as "swarm update --renew-images" does.

It reaches each host by ssh: as root, or as a user who may use sudo without a password. The address is in the node's
label swarm-ts.ssh, which "swarm node add" sets. Without one, it is the node's IP address, with the user and port of
--host, or else root.

The swarm must run the last release. For an older one, see "From an older version" in docs/guides/upgrades.md.

Examples:
  swarm upgrade --dry-run
  swarm -H ssh://root@10.0.0.1 upgrade
  swarm upgrade --yes --backup /backups/before-upgrade swarm-ts.tgz`;

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('[file]', 'package from "npm pack" (default: the version of this command)')
    .addOption(createYesOption('Do not ask before the upgrade'))
    .option('--dry-run', 'Check the hosts and show the plan, and do not upgrade')
    .option('--backup <file>', 'Where to write the backup (default: a new file in ~/.local/state/swarm/backups)')
    .option('--skip <node>', 'Leave this node as it is', collectValues)
    .option('--timeout <duration>', 'How long a node may take to become healthy after its restart', '1m')
    // Scripts may still answer the questions of 0.25.0.
    .addOption(new Option('--accept <question>').hideHelp())
    .addHelpText('after', HELP)
    .action(app.action<Options>(([file], options) => upgrade(app, file, options)));
};

async function upgrade(app: App, file: string | undefined, options: Options): Promise<ExitCode> {
  const { io } = app;
  const timeout = nanosToMillis(parseDuration('--timeout', options.timeout));
  const {
    archive,
    bytes,
    release: targetRelease,
  } = await (file === undefined ? readOwnPackage(io) : readPackage(io, file));
  if (!targetRelease) throw createRefusedError([`${file ?? ''} is a version that is too old for this command.`]);
  const initialClusterState = await fetchInitialView(app, options);
  checkManagerVersions(initialClusterState);
  const downgradeProblem = findDowngradeProblem(targetRelease, initialClusterState);
  if (downgradeProblem !== undefined) throw createRefusedError([downgradeProblem]);
  const skipped = await resolveNodeIds(app, options.skip);
  const nodes = initialClusterState.nodes.filter(({ id }) => !skipped.includes(id));

  return HostPool.use(app, async (pool) => {
    /**
     * Whether all nodes already run the target version. If not, the inspection below also checks whether each host
     * needs a Node.js runtime.
     */
    const isUpToDate = nodes.every(({ description }) => description?.swarm_version === targetRelease.build);
    const { hosts, inspections, fetchView } = await inspectHosts(app, pool, nodes, async (host) => ({
      ...(await host.survey()),
      runtime: isUpToDate ? undefined : (await host.findNeededRuntime())?.description,
    }));
    const plan = planUpgrade({ view: await fetchView(), inspections, target: targetRelease, packageBytes: bytes });
    if (plan.obstacles.length > 0) throw createRefusedError(plan.obstacles);
    if (plan.steps.length > 0) {
      const backup = chooseBackupPath(io, options.backup);
      io.out(renderUpgradePlan(plan, (id) => hosts.get(id)?.name ?? '', backup));
      if (hasPinnedImages(await app.cluster.getCluster({})))
        io.out('At the end, the images of HAProxy and restic are renewed, one proxy at a time.\n');
      if (options.dryRun) return exitCodes.done;
      if (!(await confirm(app, 'Upgrade?'))) {
        io.err('Nothing was changed. To upgrade without the question, add --yes.\n');
        return exitCodes.failed;
      }
      const { unlock_key: unlockKey } = await app.cluster.getUnlockKey({});
      await saveBackup(app, backup);
      const report = (line: string): void => io.err(`${line}\n`);
      await runUpgrade({ plan, archive, hosts, fetchView, unlockKey, timeout, clock: io.clock, report });
    }
    io.out(`${options.skip ? 'All other nodes' : 'All nodes'} run ${targetRelease.build}.\n`);
    return options.dryRun ? exitCodes.done : renewPinnedImages(app);
  });
}

const hasPinnedImages = ({ system_images }: Cluster): boolean => system_images.length > 0;

/** A renewal that fails, as without access to the registry, is reported, but does not fail the upgrade. */
async function renewPinnedImages(app: App): Promise<ExitCode> {
  try {
    if (!hasPinnedImages(await app.cluster.getCluster({}))) return exitCodes.done;
    const exitCode = await renewSystemImages(app, (text) => app.io.err(text));
    return exitCode === exitCodes.interrupted ? exitCode : exitCodes.done;
  } catch (error) {
    const reason = getExpectedErrorMessage(error);
    app.io.err(
      joinLines([
        formatWarning(
          createWarning(
            'images_not_renewed',
            `HAProxy and restic were not renewed: ${reason}. Run "${RENEW_COMMAND}".`,
          ),
        ),
      ]),
    );
    return exitCodes.done;
  }
}

const createRefusedError = (obstacles: readonly string[]): SwarmError =>
  swarmError('UPGRADE_REFUSED', { lines: obstacles.map((obstacle) => `\n${obstacle}`).join('') });

/**
 * The default is outside the working folder, which may be a git checkout, because the backup contains all secrets. If
 * the requested path exists, a timestamp is appended: a run that resumes an upgrade must not overwrite the backup from
 * before the upgrade.
 */
function chooseBackupPath(
  { env: { XDG_STATE_HOME: state = '', HOME: home }, clock, cwd }: Io,
  requestedPath?: string,
): string {
  const time = formatRfc3339(clock.now()).slice(0, 19).replaceAll(':', '');
  if (requestedPath !== undefined)
    return resolve(cwd, existsSync(resolve(cwd, requestedPath)) ? `${requestedPath}-${time}` : requestedPath);
  const folder = isAbsolute(state) ? state : home && join(home, '.local/state');
  if (!folder) throw swarmError('MISSING_FIELD', { field: '--backup', expected: 'a file, because $HOME is not set' });
  return join(folder, 'swarm/backups', `upgrade-${time}`);
}

async function saveBackup({ io, local }: App, file: string): Promise<void> {
  const bytes = await fetchBackup(local);
  const backup = decodeBackup(bytes, file); // verifies that the backup is complete
  ensureFolder(dirname(file));
  await writePrivateFile(file, bytes);
  io.err(`Backup written to ${file}. ${describeSecrecy(backup)}\n`);
}
