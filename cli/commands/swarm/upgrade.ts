import { existsSync } from 'node:fs';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { must } from '../../../lib/assert.js';
import { nanosToMillis, rfc3339, type Millis } from '../../../lib/clock.js';
import { messageOf, SwarmError, swarmError } from '../../../lib/errors.js';
import { ensureFolder } from '../../../lib/files.js';
import { decodeBackup } from '../../../proto/backup-file.js';
import type { App, Io } from '../../app.js';
import { fetchBackup } from '../../backup-files.js';
import { unary } from '../../call.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { collect } from '../../flags/define.js';
import { parseDuration } from '../../flags/units.js';
import type { Host } from '../../hosts/host.js';
import { Hosts } from '../../hosts/hosts.js';
import { ownPackage, readPackage } from '../../hosts/packages.js';
import { carryOut } from '../../hosts/upgrade/carry-out.js';
import { olderThanSwarm, planUpgrade, type Visit } from '../../hosts/upgrade/plan.js';
import { renderPlan } from '../../hosts/upgrade/render.js';
import { managersOf, viewOf, type SwarmView } from '../../hosts/view.js';
import { untilWell } from '../../hosts/wait.js';
import { writePrivateFile } from '../../private-file.js';
import { secrecyOf } from '../../render/backup.js';
import { findNode } from '../node/self.js';
import { confirm, type AddCommand } from '../shared.js';
import { unlock } from './unlock.js';

interface Options {
  yes?: boolean;
  dryRun?: boolean;
  backup?: string;
  skip?: string[];
  timeout: string;
}

/** An interrupted run may just have restarted a manager. */
const ELECTION_MS: Millis = 15_000;

const HELP = `
Upgrades followers, the leader, and then workers. Containers keep running. It stops at the first node that is not well,
and puts the old version back there. Run it again to continue, also after Ctrl-C.

It reaches each host by ssh: as root, or as a user who may use sudo without a password. The address is in the node's
label swarm-ts.ssh, which "swarm node add" sets. Without one, it is the node's IP address, with the user and port of
--host, or else root.

Examples:
  swarm upgrade --dry-run
  swarm -H ssh://root@10.0.0.1 upgrade
  swarm upgrade --yes --backup /backups/before-upgrade swarm-ts.tgz`;

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('[file]', 'package from "npm pack" (default: the version of this command)')
    .option('-y, --yes', 'Do not ask before the upgrade')
    .option('--dry-run', 'Check the hosts and show the plan, and do not upgrade')
    .option('--backup <file>', 'Where to write the backup (default: a new file in ~/.local/state/swarm/backups)')
    .option('--skip <node>', 'Leave this node as it is', collect)
    .option('--timeout <duration>', 'How long a node may take to be well after its restart', '1m')
    .addHelpText('after', HELP)
    .action(app.action<Options>(([file], options) => upgrade(app, file, options)));
};

async function upgrade(app: App, file: string | undefined, options: Options): Promise<ExitCode> {
  const { io } = app;
  const timeout = nanosToMillis(parseDuration('--timeout', options.timeout));
  const { archive, bytes, release: target } = await (file === undefined ? ownPackage(io) : readPackage(io, file));
  if (!target) throw refused([`${file ?? ''} is a version before 0.7.0, which this command does not install.`]);
  const first = await firstView(app, options);
  const older = olderThanSwarm(target, first);
  if (older !== undefined) throw refused([older]);

  return Hosts.during(app, async (pool) => {
    const { hosts, visits } = await visitNodes(app, pool, first, options.skip ?? []);
    const managers = managersOf(first).flatMap(({ id }) => hosts.get(id) ?? []);
    const view = firstOf([() => viewOf(app.control, unary), ...managers.map((host) => () => host.view())]);
    const plan = planUpgrade({ view: await view(), visits, target, bytes });
    if (plan.obstacles.length > 0) throw refused(plan.obstacles);
    if (plan.steps.length > 0) {
      const backup = backupFile(io, options.backup);
      io.out(renderPlan(plan, (id) => hosts.get(id)?.name ?? '', backup));
      if (options.dryRun) return exitCodes.done;
      if (!options.yes && !(await confirm(app, 'Upgrade?'))) {
        io.err('Nothing was changed. To upgrade without the question, add --yes.\n');
        return exitCodes.failed;
      }
      const { unlock_key: unlockKey } = await unary(app.control, 'GetUnlockKey', {});
      await saveBackup(app, backup);
      const say = (line: string): void => io.err(`${line}\n`);
      await carryOut({ plan, archive, hosts, view, unlockKey, timeout, clock: io.clock, say });
    }
    io.out(`${options.skip ? 'All other nodes' : 'All nodes'} run ${target.build}.\n`);
    return exitCodes.done;
  });
}

const refused = (obstacles: readonly string[]): SwarmError =>
  swarmError('UPGRADE_REFUSED', { lines: obstacles.map((each) => `\n${each}`).join('') });

/** Asks for the unlock key only if the manager cannot tell it. */
async function firstView(app: App, { dryRun }: Options): Promise<SwarmView> {
  const { state, manager } = await unary(app.local, 'GetStatus', {});
  const unlocks = state === 'locked' && !dryRun;
  if (unlocks) await unlock(app);
  if (unlocks || manager?.quorum === false)
    await untilWell(app.io.clock, async () => void (await viewOf(app.control, unary)), { timeout: ELECTION_MS });
  return viewOf(app.control, unary);
}

/** Visits one host after the other, because ssh may ask the user. */
async function visitNodes(app: App, pool: Hosts, { nodes }: SwarmView, skip: readonly string[]) {
  const skipped = await Promise.all(skip.map(async (ref) => (await findNode(app, ref)).id));
  const [hosts, visits] = [new Map<string, Host>(), new Map<string, Visit>()];
  app.io.err('Checking the hosts.\n');
  for (const node of nodes.filter(({ id }) => !skipped.includes(id))) {
    try {
      const host = pool.of(node);
      visits.set(node.id, { survey: await host.survey(), status: await host.status() });
      hosts.set(node.id, host);
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      visits.set(node.id, { failure: messageOf(error) });
    }
  }
  return { hosts, visits };
}

/** Returns a function that asks the sources in turn, and begins with the one that has answered last. */
function firstOf<T>(sources: readonly (() => Promise<T>)[]): () => Promise<T> {
  let at = 0;
  const ask = async (left: number): Promise<T> => {
    try {
      return await must(sources[at], 'a source')();
    } catch (error) {
      at = (at + 1) % sources.length;
      if (left === 0) throw error;
      return ask(left - 1);
    }
  };
  return () => ask(sources.length - 1);
}

/**
 * By default not in the working folder, which may be a checkout: the file has all secrets. A run that continues an
 * upgrade must not replace the backup that leads back, so a name that is taken gets the time.
 */
function backupFile({ env: { XDG_STATE_HOME: state = '', HOME: home }, clock, cwd }: Io, given?: string): string {
  const time = rfc3339(clock.now()).slice(0, 19).replaceAll(':', '');
  if (given !== undefined) return resolve(cwd, existsSync(resolve(cwd, given)) ? `${given}-${time}` : given);
  const folder = isAbsolute(state) ? state : home && join(home, '.local/state');
  if (!folder) throw swarmError('MISSING_FIELD', { field: '--backup', expected: 'a file, because $HOME is not set' });
  return join(folder, 'swarm/backups', `upgrade-${time}`);
}

async function saveBackup({ io, local }: App, file: string): Promise<void> {
  const bytes = await fetchBackup(local);
  const backup = decodeBackup(bytes, file); // checks that it arrived complete
  ensureFolder(dirname(file));
  await writePrivateFile(file, bytes);
  io.err(`Backup written to ${file}. ${secrecyOf(backup)}\n`);
}
