/** Starts swarmd on another host for `swarm init`, `swarm join` and `swarm restore`. */
import { hasCode, swarmError } from '../../lib/errors.js';
import type { App } from '../app.js';
import { isUnserved, socketPath } from '../connect.js';
import { settingFlags, warnOfIgnored, type DaemonOptions } from '../daemon.js';
import { sshRoute } from '../endpoint/ssh-route.js';
import { exitCodes } from '../exit-codes.js';
import { hostOver } from '../hosts/host.js';
import { kitOf, ownPackage } from '../hosts/packages.js';
import { prepare } from '../hosts/prepare/prepare.js';
import { offerProxyPorts } from '../hosts/prepare/proxy-ports.js';
import { planAlone } from '../hosts/prepare/survey.js';
import { asRoot } from '../hosts/shell.js';
import type { SshHost } from './ssh.js';
import { swarmThere } from './swarm-there.js';

/**
 * Starts swarmd on the remote host unless it runs already, and first installs swarm-ts if needed. Paths in the options
 * are paths on that host. Tokens and keys go through the control socket afterwards, so they appear in no command line
 * there. Throws NOT_STARTED_THERE, and the errors of `prepareHosts` and `runRemoteSwarm`.
 */
export async function ensureDaemonThere(app: App, ssh: SshHost, options: DaemonOptions, yes: boolean): Promise<void> {
  const { io } = app;
  if (await answersThere(ssh, options.host)) return warnOfIgnored(io, options);
  if ((await ssh.run('command -v swarm')).code !== 0) await setUp(app, ssh, options.engine !== undefined, yes);
  await offerProxyPorts(app, [{ name: ssh.address.text, shell: asRoot(ssh, ssh.address.text) }], yes);
  const flags = [
    '--state-dir',
    options.stateDir,
    ...settingFlags(options),
    ...(options.service ? [] : ['--no-service']),
  ];
  if ((await swarmThere(io, ssh, options.host, ['start-daemon', ...flags])) !== exitCodes.done)
    throw swarmError('NOT_STARTED_THERE', { host: ssh.address.text });
}

/** Installs what a node needs. swarm-ts comes last, so that a run after an interrupted one repeats the setup. */
async function setUp(app: App, ssh: SshHost, hasOwnEngine: boolean, yes: boolean): Promise<void> {
  const host = hostOver(ssh, kitOf(app.io));
  const { archive } = await ownPackage(app.io);
  const install = async (): Promise<void> => void (await host.adopt(await host.unpack(archive)));
  await prepare(app, [{ ...(await planAlone(host, hasOwnEngine)), install }], yes);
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
