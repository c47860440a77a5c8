/**
 * `swarm restart-daemon`: restarts swarmd, the daemon of a node, on this machine or over SSH. The flags change on which
 * address the daemon serves its API from then on.
 */
import { ignoreSwarmError } from '../../../lib/errors.js';
import { isBuildTooOld } from '../../../lib/version.js';
import type { App } from '../../app.js';
import { callUnary } from '../../call.js';
import { restartDaemon } from '../../daemon.js';
import { exitCodes } from '../../exit-codes.js';
import { runRemoteSwarm } from '../../remote/remote-swarm.js';
import type { AddCommand } from '../shared.js';
import { resolveTargetMachine } from './machine.js';
import { checkApiName } from '../../../proto/rpc/address.js';
import { validateApiAddress, validateApiName } from './options.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { printWarning } from '../../render/warning.js';

/** Short, since users also restart a daemon that hangs. */
const STATUS_TIMEOUT_MS = 2_000;

async function fetchRunningVersion(local: App['local']): Promise<string | undefined> {
  const status = await callUnary(local, 'GetStatus', {}, { timeoutMs: STATUS_TIMEOUT_MS }).catch(ignoreSwarmError);
  return status?.version;
}

const describeNextStep = (before: string): string =>
  `It cannot work with nodes that still run ${before}. Upgrade those in the same way, the managers first. Containers keep running meanwhile.\n`;

export const addCommand: AddCommand = (command, app) => {
  command
    .option(
      '--api <addr>',
      'From now on, serve the API over the network here, such as 0.0.0.0:2376',
      validateApiAddress,
    )
    .option('--api-name <list>', 'With --api: names and addresses that clients use for this host', validateApiName)
    .addHelpText('after', '\nContainers keep running. Use it after you have installed another version of swarm-ts.')
    .action(
      app.action<{ api?: string; apiName?: string }>(async (_, { api, apiName }) => {
        const { io, local } = app;
        checkApiName(apiName, api !== undefined);
        const changed = Object.entries({ '--api': api, '--api-name': apiName }).flatMap(([flag, value]) =>
          value === undefined ? [] : [[flag, value] as const],
        );
        const { socket, ssh } = await resolveTargetMachine(app, 'restart-daemon');
        if (ssh) return runRemoteSwarm(io, ssh, socket, ['restart-daemon', ...changed.flat()]);
        const before = await fetchRunningVersion(local);
        await restartDaemon(io, socket, { changed });
        const { version, state, error } = await callUnary(local, 'GetStatus', {});
        io.out(`swarmd ${version} runs.\n`);
        if (before !== undefined && isBuildTooOld(before)) io.err(describeNextStep(before));
        if (state === 'locked')
          printWarning(io, createWarning('manager_locked', 'its manager is locked: run "swarm unlock".'));
        if (state === 'error') printWarning(io, createWarning('daemon_error', error));
        return exitCodes.done;
      }),
    );
};
