import { dockerSocketsOf } from '../../engine/address.js';
import { messageOf, SwarmError } from '../../lib/errors.js';
import { DEFAULT_HOST, isDenied, isUnserved, socketPath } from '../connect.js';
import type { SshHost } from '../remote/ssh.js';
import type { Route } from './route.js';

/** The route to the sockets of a daemon on another host, through ssh. */
export function sshRoute(ssh: SshHost): Route {
  const { text: addr, socket: path = socketPath(DEFAULT_HOST) } = ssh.address;
  const inWords = (cause: unknown): string => {
    if (cause instanceof SwarmError) return cause.message;
    if (isDenied(cause))
      return `The user of ${addr} may not use the socket ${path}. Log in as root, or as a member of the group that owns the socket.`;
    if (isUnserved(cause))
      return `No swarmd runs at ${addr}. "swarm -H ${addr} init" starts a new swarm there. If the host is already in one, run "swarm -H ${addr} restart-daemon".`;
    return `Cannot connect to swarmd at ${addr}: ${messageOf(cause)}`;
  };
  return {
    addr,
    machine: { socket: `unix://${path}`, ssh },
    open: (api) => ssh.open(...(api === 'control' ? [path] : dockerSocketsOf(path))),
    explain: (cause) => new SwarmError('UNREACHABLE', inWords(cause), { cause }),
    close: () => ssh.close(),
  };
}
