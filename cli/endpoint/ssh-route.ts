import { listDockerSocketCandidates } from '../../engine/address.js';
import { getErrorMessage, SwarmError } from '../../lib/errors.js';
import { DEFAULT_HOST, isAccessDenied, isNobodyListening, parseSocketPath } from '../connect.js';
import type { SshHost } from '../remote/ssh.js';
import type { DaemonRoute } from './route.js';

/**
 * Creates a `DaemonRoute`, with which the CLI opens connections to a daemon, for a daemon on another host. It reaches
 * the Unix sockets of the daemon's gRPC API ('control') and Docker API through ssh.
 */
export function createSshRoute(ssh: SshHost): DaemonRoute {
  const { text: addr, socket: socketPath = parseSocketPath(DEFAULT_HOST) } = ssh.address;
  const describeFailure = (cause: unknown): string => {
    if (cause instanceof SwarmError) return cause.message;
    if (isAccessDenied(cause))
      return `The user of ${addr} may not use the socket ${socketPath}. Log in as root, or as a member of the group that owns the socket.`;
    if (isNobodyListening(cause))
      return `No swarmd runs at ${addr}. "swarm -H ${addr} init" starts a new swarm there. If the host is already in one, run "swarm -H ${addr} restart-daemon".`;
    return `Cannot connect to swarmd at ${addr}: ${getErrorMessage(cause)}`;
  };
  return {
    addr,
    machine: { socket: `unix://${socketPath}`, ssh },
    open: (api) => ssh.open(...(api === 'control' ? [socketPath] : listDockerSocketCandidates(socketPath))),
    explain: (cause) => new SwarmError('UNREACHABLE', describeFailure(cause), { cause }),
    close: () => ssh.close(),
  };
}
