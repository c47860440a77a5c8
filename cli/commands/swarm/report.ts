/** `swarm report`: prints diagnostics about the swarm and one host, without secrets, for a bug report. */
import { DEFAULT_ENGINE } from '../../../engine/address.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { App } from '../../app.js';
import { DEFAULT_STATE_DIR } from '../../daemon.js';
import type { Machine } from '../../endpoint/route.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { runRemoteSwarm } from '../../remote/remote-swarm.js';
import {
  printHostSections,
  printSection,
  printSwarmSections,
  describeProgram,
  formatUnavailable,
  type ReportOptions,
} from '../../report/sections.js';
import type { AddCommand } from '../shared.js';

const PRIVACY_NOTICE = `The report contains host names, IP addresses, paths, and the names of users, services, images and
other objects. It leaves out tokens, keys, passwords, environment values, commands, the URLs of alert
channels, and what tasks printed. Nothing is uploaded. Read it before you share it.`;

export const addCommand: AddCommand = (command, app) => {
  command
    .option('--engine <addr>', `Address of the container engine (default $DOCKER_HOST, else ${DEFAULT_ENGINE})`)
    .option('--state-dir <dir>', `Where swarmd keeps its state (default: as in its unit, else ${DEFAULT_STATE_DIR})`)
    .option('-n, --tail <number>', "Number of lines from the end of swarmd's log", parseTail, limits.report_log_lines)
    .addHelpText(
      'after',
      `
Prints versions, "info", "status", the checks of one host and the end of its daemon's log. Run it as
root on the host that has the problem, or by ssh. A part that is not available says why, and the exit
code is still 0.

${PRIVACY_NOTICE}

Example:
  swarm -H ssh://root@host-2 report >report.txt`,
    )
    .action(app.action<ReportOptions>((_, options) => printReport(app, options)));
};

async function printReport(app: App, options: ReportOptions): Promise<ExitCode> {
  const { io } = app;
  await printSection(io, 'Command', () => describeProgram(io));
  try {
    const { socket, ssh } = await chooseMachine(app);
    // The remote host redacts its own log, since only its version knows which log fields are safe.
    if (ssh) return await runRemoteSwarm(io, ssh, socket, ['report', ...toRemoteFlags(options)]);
    await printHostSections(app, socket, await printSwarmSections(app), options);
  } catch (error) {
    await printSwarmSections(app);
    await printSection(io, 'Checks and log of the host', () => formatUnavailable(error));
  }
  await printSection(io, 'Before you share this', () => PRIVACY_NOTICE);
  return exitCodes.done;
}

/**
 * Returns the host to report on. If the CLI is configured with several managers, that is the one that other commands
 * would use. Throws HOST_NOT_ONE or HOST_NEEDS_SSH if no single host can be reached locally or by SSH.
 */
async function chooseMachine({ endpoint }: App): Promise<Machine> {
  const chosen = endpoint.canFailOver && (await endpoint.isReachable()) ? endpoint.machineInUse : undefined;
  return chosen ?? endpoint.getMachine('report');
}

const toRemoteFlags = ({ engine, stateDir, tail }: ReportOptions): string[] => [
  `--tail=${tail}`,
  ...(engine === undefined ? [] : [`--engine=${engine}`]),
  ...(stateDir === undefined ? [] : [`--state-dir=${stateDir}`]),
];

function parseTail(value: string): number {
  const max = limits.report_log_lines_max;
  if (/^[1-9]\d*$/.test(value) && Number(value) <= max) return Number(value);
  throw swarmError('INVALID_FIELD', { field: '--tail', value, expected: `expected a number from 1 to ${max}` });
}
