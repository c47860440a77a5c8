/** The server of `swarm ui`: serves the web UI on the loopback address, for the user who runs the command. */
import { hostname } from 'node:os';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { createLog } from '../../../lib/log.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { linkTo } from '../../../model/access/page-address.js';
import { LocalSignIns, type Invited } from '../../../web/server/access/local-sign-ins.js';
import { Files } from '../../../web/server/http/files.js';
import { Front } from '../../../web/server/http/front.js';
import { LOOPBACK } from '../../../web/server/http/guards.js';
import { PageServer } from '../../../web/server/http/page-server.js';
import type { App, Io } from '../../app.js';
import { authorOf, userOf } from '../../author.js';
import { connectControl } from '../../clients.js';
import { clusterClient } from '../../cluster-client.js';
import { dockerClient } from '../../containers/engine.js';
import { onEnter } from './enter.js';
import { ADDRESS, listen, PortWatch } from './own-port.js';

/** Serves on the first of `ports` that is free, until the command is stopped. */
export async function serveLocally(
  app: App,
  { ports, role }: { ports: readonly number[]; role: Invited['role'] },
): Promise<void> {
  const { io, endpoint } = app;
  const [files] = await Promise.all([Files.load(), checkManager(app)]);
  // Discard the client's notices about slow calls, which would fill the terminal. The web UI itself shows when the
  // daemon is slow.
  const cluster = clusterClient(connectControl(endpoint, { ...io, err: () => undefined }));
  const docker = dockerClient(endpoint, { keepAlive: false });
  const log = createLog('error', { write: (line) => io.err(line) });
  const signIns = new LocalSignIns(io);
  const { clock, random, version } = io;
  const backend = { cluster, docker, localSignIns: signIns, clock, random, log };
  const page = new PageServer({
    backend,
    signIns,
    files,
    host: endpoint.isLocal ? hostname() : endpoint.addr,
    version,
  });
  const front = new Front({ entrance: LOOPBACK, page: () => page, log });
  try {
    const port = await listen(front.server, ports, clock);
    const printLink = (): void =>
      io.out(`${linkTo(`http://${ADDRESS}:${port}`, signIns.invite({ name: authorOf(io.env), role }))}\n`);
    const limit = app.target.addresses.some(({ kind }) => kind === 'tls') ? ', as far as your credentials allow' : '';
    const terminal = await io.terminal();
    const stopped = new Promise<void>((resolve) => io.onStop(resolve));
    io.err(`Open this link in a browser. It works once, within 10 minutes, and has the role ${role}${limit}.\n\n`);
    printLink();
    io.err(
      `\nIf the browser is on another machine, first run there:\n    ${sshCommand(io, port)}\n` +
        'Enter prints a new link. Ctrl-C ends the web UI and its sign-ins.\n',
    );
    const own = new PortWatch(front.server, port, clock);
    // Stop if another program takes over the port: browsers send their tokens to whoever has the port, and stopping
    // this server invalidates the tokens.
    await Promise.race([stopped, own.lost])
      .finally(onEnter(terminal, () => own.ifOwn(printLink)))
      .finally(() => own.close());
  } finally {
    page.close();
    await front.close();
    cluster.close();
  }
}

/**
 * Throws if the daemon runs no manager, or PAGE_DAEMON_TOO_OLD. Uses `getHealth` because, unlike most calls, it needs
 * no quorum.
 */
async function checkManager({ cluster, io }: App): Promise<void> {
  const { is_own_copy } = await cluster.getHealth({}).catch((error: unknown) => {
    throw hasCode(error, 'UNIMPLEMENTED') ? swarmError('PAGE_DAEMON_TOO_OLD', {}, { cause: error }) : error;
  });
  if (is_own_copy) io.err("Warning: the managers have no majority. The web UI shows this manager's own copy.\n");
}

/**
 * Returns the command that forwards the port from the user's machine. In an SSH session, $SSH_CONNECTION has the
 * address and port at which the user reached this host.
 */
function sshCommand({ env }: Io, port: number): string {
  const [, , address = hostname(), sshPort = '22'] = env['SSH_CONNECTION']?.split(' ') ?? [];
  const words = ['ssh', '-N', '-L', `${port}:${ADDRESS}:${port}`, ...(sshPort === '22' ? [] : ['-p', sshPort])];
  return [...words, `${userOf(env)}@${address}`].map(shellQuote).join(' ');
}
