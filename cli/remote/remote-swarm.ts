/** Runs the `swarm` command of another host, for work that only a program on that host can do. */
import { finished } from 'node:stream/promises';
import { swarmError } from '../../lib/errors.js';
import type { Io } from '../app.js';
import { exitCodes, type ExitCode } from '../exit-codes.js';
import { NO_SUCH_PROGRAM, TRY_SUDO } from './script.js';
import type { SshHost } from './ssh.js';

/**
 * `--host` overrides the remote account's contexts and variables, which might select another daemon. PATH is passed on,
 * since sudo resets it, and it may contain the user's Node.js.
 */
const SCRIPT = `command -v swarm >/dev/null || exit ${NO_SUCH_PROGRAM}
socket=$1; shift
[ "$(id -u)" != 0 ] && ${TRY_SUDO} &&
  exec $sudo env PATH="$PATH:/usr/local/sbin:/usr/sbin:/sbin" swarm --host "$socket" "$@"
exec swarm --host "$socket" "$@"`;

/**
 * Runs `swarm ARGS` for the daemon at `socket`, and prints its output. The arguments appear in the host's process list,
 * so they must contain no secret. Throws NOT_INSTALLED_THERE, and the errors of `SshHost`.
 */
export async function runRemoteSwarm(io: Io, ssh: SshHost, socket: string, args: readonly string[]): Promise<ExitCode> {
  const { stdin, stdout, stderr, exitCode } = await ssh.start(SCRIPT, [socket, ...args]);
  stdin.end();
  stdout.setEncoding('utf8').on('data', (text: string) => io.out(text));
  stderr.setEncoding('utf8').on('data', (text: string) => io.err(text));
  const [code] = await Promise.all([exitCode, finished(stdout), finished(stderr)]);
  const host = ssh.address.text;
  if (code === NO_SUCH_PROGRAM) throw swarmError('NOT_INSTALLED_THERE', { host });
  return code === 0 ? exitCodes.done : exitCodes.failed;
}
