/** Starts swarmd on another host for `swarm init`, `swarm join` and `swarm manager restore`. */
import { hasCode, swarmError } from '../../lib/errors.js';
import type { App } from '../app.js';
import { isNobodyListening, parseSocketPath } from '../connect.js';
import { buildSettingFlags, warnAboutIgnoredOptions, type DaemonStartOptions } from '../daemon.js';
import { createSshRoute } from '../endpoint/ssh-route.js';
import { exitCodes } from '../exit-codes.js';
import { createSshHost } from '../hosts/host.js';
import { loadInstallerKit, readOwnPackage } from '../hosts/packages.js';
import { prepareHosts } from '../hosts/prepare/prepare.js';
import { offerProxyPorts } from '../hosts/prepare/proxy-ports.js';
import { planFirstNode } from '../hosts/prepare/survey.js';
import { withRootAccess } from '../hosts/shell.js';
import type { SshHost } from './ssh.js';
import { runRemoteSwarm } from './remote-swarm.js';

/**
 * Starts swarmd on the remote host unless it runs already, and first installs swarm-ts if needed. `options.host` is the
 * address of the daemon's control socket. `offerProxyPorts` offers to open
 * the reverse proxy's ports in the host's firewall. Paths in the options are paths on that host. Tokens and keys go
 * through the control socket afterwards, so they appear in no command line there. Throws NOT_STARTED_THERE, and the
 * errors of `prepareHosts` and `runRemoteSwarm`.
 */
export async function ensureRemoteDaemon(app: App, ssh: SshHost, options: DaemonStartOptions): Promise<void> {
  const { io } = app;
  if (await isRemoteDaemonRunning(ssh, options.host)) return warnAboutIgnoredOptions(io, options);
  if ((await ssh.run('command -v swarm')).code !== 0) await setUpHost(app, ssh, options.engine !== undefined);
  await offerProxyPorts(app, [{ name: ssh.address.text, shell: withRootAccess(ssh, ssh.address.text) }]);
  const flags = [
    '--state-dir',
    options.stateDir,
    ...buildSettingFlags(options),
    ...(options.service ? [] : ['--no-service']),
  ];
  if ((await runRemoteSwarm(io, ssh, options.host, ['start-daemon', ...flags])) !== exitCodes.done)
    throw swarmError('NOT_STARTED_THERE', { host: ssh.address.text });
}

/**
 * Installs what a node needs. swarm-ts comes last: a host that has the `swarm` command counts as set up, so an
 * interrupted setup is repeated the next time. `hasOwnEngine` means that the user has named a container engine with
 * --engine. `adopt` makes the unpacked version the host's `swarm` and `swarmd` commands.
 */
async function setUpHost(app: App, ssh: SshHost, hasOwnEngine: boolean): Promise<void> {
  const host = createSshHost(ssh, loadInstallerKit(app.io));
  const { archive } = await readOwnPackage(app.io);
  const install = async (): Promise<void> => void (await host.adopt(await host.unpack(archive)));
  await prepareHosts(app, [{ ...(await planFirstNode(host, hasOwnEngine)), install }]);
}

async function isRemoteDaemonRunning(ssh: SshHost, socket: string): Promise<boolean> {
  try {
    (await ssh.open(parseSocketPath(socket))).destroy();
    return true;
  } catch (error) {
    if (isNobodyListening(error) || hasCode(error, 'SSH_NO_NODE')) return false;
    throw createSshRoute(ssh).explain(error);
  }
}
