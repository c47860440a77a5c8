/** The server of `swarm ui`: serves the web UI on the loopback address, for the user who runs the command. */
import { hostname } from 'node:os';
import { createLog } from '../../../lib/log.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { buildSignInLink } from '../../../model/access/web-ui-address.js';
import { LocalSignInRegistry, type Invitee } from '../../../web/server/access/local-sign-ins.js';
import { StaticFiles } from '../../../web/server/http/files.js';
import { WebUiListener } from '../../../web/server/http/listener.js';
import { LOOPBACK } from '../../../web/server/http/guards.js';
import { WebUiServer } from '../../../web/server/http/web-ui-server.js';
import type { App, Io } from '../../app.js';
import { getAuthor, getUserName } from '../../author.js';
import { connectControl } from '../../clients.js';
import { createClusterClient } from '../../cluster-client.js';
import { createDockerClient } from '../../containers/engine.js';
import { onEnter } from './enter.js';
import { LOOPBACK_ADDRESS, listenOnVerifiedPort, PortOwnershipMonitor } from './own-port.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { printWarning } from '../../render/warning.js';

/**
 * Serves on the first of `ports` that is free, until the command is stopped. Prints a one-time link that signs the user
 * in with `role`.
 */
export async function serveLocally(
  app: App,
  { ports, role }: { ports: readonly number[]; role: Invitee['role'] },
): Promise<void> {
  const { io, endpoint } = app;
  const [files] = await Promise.all([StaticFiles.load(), checkManager(app)]);
  // Discard the client's notices about slow calls, which would fill the terminal. The web UI itself shows when the
  // daemon is slow.
  const quietIo = { ...io, err: () => undefined };
  const cluster = createClusterClient(connectControl(endpoint, quietIo));
  const docker = createDockerClient(endpoint, { keepAlive: false });
  const log = createLog('error', { write: (line) => io.err(line) });
  const signIns = new LocalSignInRegistry(io);
  const { clock, random, version } = io;
  const backend = { cluster, docker, localSignIns: signIns, clock, random, log };
  const webUi = new WebUiServer({
    backend,
    signIns,
    files,
    host: endpoint.isLocal ? hostname() : endpoint.addr,
    version,
  });
  const listener = new WebUiListener({ exposure: LOOPBACK, getServer: () => webUi, log });
  try {
    const port = await listenOnVerifiedPort(listener.server, ports, clock);
    const printLink = (): void =>
      io.out(
        `${buildSignInLink(`http://${LOOPBACK_ADDRESS}:${port}`, signIns.invite({ name: getAuthor(io.env), role }))}\n`,
      );
    const roleCaveat = app.target.addresses.some(({ kind }) => kind === 'tls')
      ? ', as far as your credentials allow'
      : '';
    const terminal = await io.terminal();
    const stopped = new Promise<void>((resolve) => io.onStop(resolve));
    io.err(`Open this link in a browser. It works once, within 10 minutes, and has the role ${role}${roleCaveat}.\n\n`);
    printLink();
    io.err(
      `\nIf the browser is on another machine, first run there:\n    ${formatSshTunnelCommand(io, port)}\n` +
        'Enter prints a new link. Ctrl-C ends the web UI and its sign-ins.\n',
    );
    const portMonitor = new PortOwnershipMonitor(listener.server, port, clock);
    // Stop if another program takes over the port: browsers send their tokens to whoever has the port, and stopping
    // this server invalidates the tokens.
    await Promise.race([stopped, portMonitor.lost])
      .finally(onEnter(terminal, () => portMonitor.runIfOwned(printLink)))
      .finally(() => portMonitor.close());
  } finally {
    webUi.close();
    await listener.close();
    cluster.close();
  }
}

/**
 * Throws if the daemon runs no manager. Uses `getHealth` because, unlike most calls, it needs no quorum: the manager
 * then answers from its own copy of the state (`is_own_copy`).
 */
async function checkManager({ cluster, io }: App): Promise<void> {
  const { is_own_copy } = await cluster.getHealth({});
  if (is_own_copy)
    printWarning(
      io,
      createWarning('web_ui_outdated', "the managers have no majority. The web UI shows this manager's own copy."),
    );
}

/**
 * Returns the command that forwards the port from the user's machine. In an SSH session, $SSH_CONNECTION has the
 * address and port at which the user reached this host.
 */
function formatSshTunnelCommand({ env }: Io, port: number): string {
  const [, , address = hostname(), sshPort = '22'] = env['SSH_CONNECTION']?.split(' ') ?? [];
  const args = ['ssh', '-N', '-L', `${port}:${LOOPBACK_ADDRESS}:${port}`, ...(sshPort === '22' ? [] : ['-p', sshPort])];
  return [...args, `${getUserName(env)}@${address}`].map(shellQuote).join(' ');
}
