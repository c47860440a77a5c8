/**
 * Resets the proxy's connections to tasks in the kernel. HAProxy then answers 502, or tries another task. Its own
 * command for this would also cut the visitor's connection, from version 3 on.
 */
import { output, type Commands } from '../network/commands.js';
import type { Server } from './setup.js';

/**
 * `source`: the node's address in the ingress network. A network of the host may have the same addresses as the tasks.
 * Throws COMMAND_FAILED. A kernel without CONFIG_INET_DIAG_DESTROY leaves the connections as they are.
 */
export async function abortConnections(commands: Commands, source: string, servers: readonly Server[]): Promise<void> {
  const places = [...new Set(servers.map(({ address, port }) => `dst ${address}:${port}`))];
  if (source === '' || places.length === 0) return;
  await output(commands, ['ss', '--kill', '--tcp', '--numeric', `src ${source} and ( ${places.join(' or ')} )`]);
}
