/**
 * Resets the proxy's connections to tasks in the kernel, with `ss --kill`. HAProxy then responds with 502, or tries
 * another task. HAProxy's own command for this would tell the client that the request was not processed, and browsers
 * would repeat the request.
 */
import { output, type Commands } from '../network/commands.js';
import type { Server } from './setup.js';

export interface Connection extends Pick<Server, 'address' | 'port'> {
  /** The proxy's local port, which selects one connection. Undefined selects all connections to the task. */
  ownPort?: number;
}

/** The combined filter is one command-line argument, and becomes one program for the kernel. Both have a size limit. */
const PER_COMMAND = 200;

/**
 * `sourceAddress` is the node's address in the ingress network. It is part of the filter because another network of the
 * host may use the same addresses as the tasks. Throws COMMAND_FAILED. Has no effect if the kernel lacks
 * CONFIG_INET_DIAG_DESTROY.
 */
export async function abortConnections(
  commands: Commands,
  source: string,
  connections: readonly Connection[],
): Promise<void> {
  if (source === '') return;
  const filters = [...new Set(connections.map(filterOf))];
  while (filters.length > 0) {
    const some = filters.splice(0, PER_COMMAND).join(' or ');
    await output(commands, ['ss', '--kill', '--tcp', '--numeric', `src ${source} and ( ${some} )`]);
  }
}

const filterOf = ({ address, port, ownPort }: Connection): string =>
  ownPort === undefined ? `dst ${address}:${port}` : `( dst ${address}:${port} and sport = :${ownPort} )`;
