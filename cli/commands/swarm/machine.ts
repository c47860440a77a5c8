/** For commands that act on one host rather than on the swarm. */
import type { App } from '../../app.js';
import type { Machine } from '../../endpoint/route.js';

/**
 * Returns the host that `command` acts on: this host, or another host by SSH. `target` is the address that the CLI
 * connects to, and its `source` says which flag, variable or context has set it. Throws HOST_NOT_ONE if the target
 * lists several managers, and HOST_NEEDS_SSH for a TLS address.
 */
export async function resolveTargetMachine({ endpoint, target, io }: App, command: string): Promise<Machine> {
  const machine = await endpoint.getMachine(command);
  // Print which host is meant, since an address from a context or a variable is not visible on the command line.
  if (machine.ssh && target.source !== '--host') io.err(`On ${endpoint.addr}, from ${target.source}:\n`);
  return machine;
}
