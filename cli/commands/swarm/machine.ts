/** For commands that act on one host rather than on the swarm. */
import type { App } from '../../app.js';
import type { Machine } from '../../endpoint/route.js';

/**
 * Returns the host that `command` acts on: this host, or another host by SSH. Throws HOST_NOT_ONE if the target lists
 * several managers, and HOST_NEEDS_SSH for a TLS address.
 */
export async function resolveTargetMachine({ endpoint, target, io }: App, command: string): Promise<Machine> {
  const machine = await endpoint.getMachine(command);
  // If the address comes from a context or a variable, the command line does not show that the command acts on another
  // host.
  if (machine.ssh && target.source !== '--host') io.err(`On ${endpoint.addr}, from ${target.source}:\n`);
  return machine;
}
