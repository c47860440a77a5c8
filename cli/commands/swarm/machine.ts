/** For commands that act on one host, and not on the swarm. */
import type { App } from '../../app.js';
import type { Machine } from '../../endpoint/route.js';

/** Returns that host. Throws as `Endpoint.machine` does. */
export async function machineFor({ endpoint, target, io }: App, command: string): Promise<Machine> {
  const machine = await endpoint.machine(command);
  // The command line does not show that it leaves this host.
  if (machine.ssh && target.source !== '--host') io.err(`On ${endpoint.addr}, from ${target.source}:\n`);
  return machine;
}
