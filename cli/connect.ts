/**
 * Connecting to the daemon on this host: its control socket, the timeouts of calls, and the errors if no daemon
 * listens.
 */
import { connect } from 'node:net';
import type { Millis } from '../lib/clock.js';
import { identifyDockerSocket } from '../engine/address.js';
import { getErrorMessage, SwarmError, swarmError } from '../lib/errors.js';
import { shellQuote } from '../lib/shell-quote.js';

export const DEFAULT_HOST = 'unix:///run/swarm/swarm.sock';

export interface CallTimeouts {
  /** After this time, the user is told that a call is still waiting. */
  noticeMs: Millis;
  /**
   * After this time, a call fails. A manager that cannot reach the other managers reports that within seconds, so only
   * a very busy host or a hung daemon takes longer.
   */
  responseMs: Millis;
  /** After this time, a remote host that does not even respond to a handshake or a ping counts as lost. */
  unreachableMs: Millis;
}
export const DEFAULT_TIMEOUTS: CallTimeouts = { noticeMs: 5_000, responseMs: 60_000, unreachableMs: 5_000 };

/** Returns the path in the address of a local control socket, such as "unix:///run/swarm/swarm.sock". */
export function parseSocketPath(host: string): string {
  const path = /^unix:\/\/(\/.+)$/.exec(host)?.[1];
  if (path === undefined) {
    throw swarmError('INVALID_FIELD', {
      field: '--host',
      value: host,
      expected: `a local socket such as ${DEFAULT_HOST}`,
    });
  }
  return path;
}

const getErrnoCode = (error: unknown): string => (error as NodeJS.ErrnoException | undefined)?.code ?? '';
/** Whether a connection has failed because the user may not use the socket. */
export const isAccessDenied = (error: unknown): boolean => ['EACCES', 'EPERM'].includes(getErrnoCode(error));
/**
 * Whether a connection has failed because the socket does not exist, or was left behind by a daemon that has exited.
 */
export const isNobodyListening = (error: unknown): boolean => ['ENOENT', 'ECONNREFUSED'].includes(getErrnoCode(error));

/** Returns the error for a connection that could not be made. */
export function createUnreachableError(host: string, cause: unknown): SwarmError {
  if (isAccessDenied(cause)) {
    const message = `This user may not use the socket ${host}. Run the command as root, or as a member of the group that owns the socket.`;
    return new SwarmError('UNREACHABLE', message, { cause });
  }
  const hint = `Cannot connect to swarmd at ${host}. Is it running? "swarm init" and "swarm join" start it. On a host that is already in a swarm, run "swarm restart-daemon", or "swarmd" where there is no systemd.`;
  const remoteHint =
    host === DEFAULT_HOST
      ? '\nFor a swarm on other hosts, set SWARM_HOST or --host to ssh://USER@HOST, or use "swarm context".'
      : '';
  if (isNobodyListening(cause)) return new SwarmError('UNREACHABLE', hint + remoteHint, { cause });
  /** An error after `connect` means that something listens there, but may not speak this protocol. */
  const wasAccepted = (cause as NodeJS.ErrnoException | undefined)?.syscall !== 'connect';
  return new SwarmError(
    'UNREACHABLE',
    (wasAccepted && explainWrongSocket(host)) || `${hint}\n${getErrorMessage(cause)}`,
    { cause },
  );
}

/** Returns an explanation if `host` is a socket of the Docker API rather than the control socket. */
function explainWrongSocket(host: string): string | undefined {
  const dockerSocket = identifyDockerSocket(parseSocketPath(host));
  if (!dockerSocket) return undefined;
  const control = shellQuote(dockerSocket.control === undefined ? DEFAULT_HOST : `unix://${dockerSocket.control}`);
  const what = dockerSocket.isReadOnly ? 'the read-only socket' : 'a socket';
  return `${host} is ${what} of the Docker API, for clients such as the docker command. The swarm command needs the control socket of swarmd: use --host ${control}`;
}

/**
 * Returns whether a process accepts connections at a local socket. Rejects with UNREACHABLE if this user may not
 * connect.
 */
export function isSocketListening(path: string): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const socket = connect({ path });
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', (error) => {
      // Starting a daemon would not fix other errors, such as a missing permission.
      if (isNobodyListening(error)) resolve(false);
      else reject(createUnreachableError(`unix://${path}`, error));
    });
  });
}
