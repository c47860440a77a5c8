/**
 * Resets connections from the reverse proxy (HAProxy) to tasks, by having the kernel destroy their sockets (`ss
 * --kill`). HAProxy then responds with 502, or tries another task. HAProxy's own command for closing connections is not
 * used: it would tell the client that the request was not processed, and browsers would repeat the request.
 */
import { runForOutput, type CommandRunner } from '../network/commands.js';
import type { BackendServer } from './setup.js';

export interface TaskConnection extends Pick<BackendServer, 'address' | 'port'> {
  /** The proxy's local port, which selects one connection. Undefined selects all connections to the task. */
  ownPort?: number;
}

/** The combined filter is one command-line argument, and becomes one program for the kernel. Both have a size limit. */
const FILTERS_PER_COMMAND = 200;

/**
 * `sourceAddress` is the node's address in the ingress network. It is part of the filter because another network of the
 * host may use the same addresses as the tasks. Throws COMMAND_FAILED. Has no effect if `sourceAddress` is empty, or if
 * the kernel lacks CONFIG_INET_DIAG_DESTROY.
 */
export async function resetConnections(
  commands: CommandRunner,
  sourceAddress: string,
  connections: readonly TaskConnection[],
): Promise<void> {
  if (sourceAddress === '') return;
  const filters = [...new Set(connections.map(toSocketFilter))];
  while (filters.length > 0) {
    const batch = filters.splice(0, FILTERS_PER_COMMAND).join(' or ');
    await runForOutput(commands, ['ss', '--kill', '--tcp', '--numeric', `src ${sourceAddress} and ( ${batch} )`]);
  }
}

const toSocketFilter = ({ address, port, ownPort }: TaskConnection): string =>
  ownPort === undefined ? `dst ${address}:${port}` : `( dst ${address}:${port} and sport = :${ownPort} )`;
