/**
 * Resets the proxy's connections to tasks in the kernel. HAProxy then answers 502, or tries another task. Its own
 * command for this would also cut the visitor's connection, from version 3 on.
 */
import { output, type Commands } from '../network/commands.js';
import type { Server } from './setup.js';

/** Throws COMMAND_FAILED. A kernel without CONFIG_INET_DIAG_DESTROY leaves the connections as they are. */
export async function abortConnections(commands: Commands, servers: readonly Server[]): Promise<void> {
  const places = new Set(servers.map(({ address, port }) => `dst ${address}:${port}`));
  if (places.size > 0) await output(commands, ['ss', '--kill', '--tcp', '--numeric', [...places].join(' or ')]);
}
