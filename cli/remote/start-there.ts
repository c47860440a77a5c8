/** Starts swarmd on another host for `swarm init`, `swarm join` and `swarm restore`. */
import { hasCode, swarmError } from '../../lib/errors.js';
import type { Io } from '../app.js';
import { isUnserved, socketPath } from '../connect.js';
import { settingFlags, warnOfIgnored, type DaemonOptions } from '../daemon.js';
import { sshRoute } from '../endpoint/ssh-route.js';
import { exitCodes } from '../exit-codes.js';
import { installIfMissing } from '../hosts/install.js';
import type { SshHost } from './ssh.js';
import { swarmThere } from './swarm-there.js';

/**
 * Like `ensureDaemon`. Paths in the options are those of that host. Tokens and keys go through the control socket
 * afterwards, so they are in no command line there. Throws NOT_STARTED_THERE, and the errors of `swarmThere`.
 */
export async function ensureDaemonThere(io: Io, ssh: SshHost, options: DaemonOptions): Promise<void> {
  if (await answersThere(ssh, options.host)) return warnOfIgnored(io, options);
  await installIfMissing(io, ssh, options.engine !== undefined);
  const flags = [
    '--state-dir',
    options.stateDir,
    ...settingFlags(options),
    ...(options.service ? [] : ['--no-service']),
  ];
  if ((await swarmThere(io, ssh, options.host, ['start-daemon', ...flags])) !== exitCodes.done)
    throw swarmError('NOT_STARTED_THERE', { host: ssh.address.text });
}

async function answersThere(ssh: SshHost, socket: string): Promise<boolean> {
  try {
    (await ssh.open(socketPath(socket))).destroy();
    return true;
  } catch (error) {
    if (isUnserved(error) || hasCode(error, 'SSH_NO_NODE')) return false;
    throw sshRoute(ssh).explain(error);
  }
}
