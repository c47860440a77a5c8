/**
 * Resets the proxy's connections to tasks in the kernel. HAProxy then answers 502, or tries another task. Its own
 * command for this would tell the visitor that the request was not processed, and browsers repeat it.
 */
import { output, type Commands } from '../network/commands.js';
import type { Server } from './setup.js';

export interface Connection extends Pick<Server, 'address' | 'port'> {
  /** Undefined: all connections to the task. */
  ownPort?: number;
}

/** A filter is one argument, and one program for the kernel. Both are limited. */
const PER_COMMAND = 200;

/**
 * `source`: the node's address in the ingress network. A network of the host may have the same addresses as the tasks.
 * Throws COMMAND_FAILED. A kernel without CONFIG_INET_DIAG_DESTROY leaves the connections as they are.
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
