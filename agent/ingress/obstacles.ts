/**
 * Finds what keeps clients from reaching the reverse proxy's ports on this host: another listening program, or a
 * firewall.
 */
import { swarmError } from '../../lib/errors.js';
import {
  findBlockedPorts,
  LISTING_COMMANDS,
  hasKnownFirewall,
  type HostListings,
} from '../../model/firewall/blocked-ports.js';
import { assessBlockedPorts } from '../../model/firewall/proxy-obstacle.js';
import { LISTEN_PORTS } from '../../model/route/ports.js';
import type { ProxyObstacle } from '../../proto/gen/swarm/v1/ProxyObstacle.js';
import type { Route } from '../../proto/types.js';
import type { CommandRunner } from '../network/commands.js';
import { findPortListeners } from '../network/listeners.js';

/** In the format of `PortListener.port`, such as "tcp/80". */
export const PROXY_PORTS = Object.values(LISTEN_PORTS).map((port) => `tcp/${port}`);

/**
 * Throws PROXY_PORT_TAKEN if a program listens on one of the proxy's ports. Call it only while our own proxy is not
 * listening.
 */
export async function assertPortsFree(commands: CommandRunner): Promise<void> {
  const [taken] = await findPortListeners(commands, PROXY_PORTS).catch(() => []); // if this fails, HAProxy reports a conflict
  if (!taken) return;
  const program = taken.program === '' ? 'another program' : `the program "${taken.program}"`;
  throw swarmError('PROXY_PORT_TAKEN', { port: taken.port, program });
}

/**
 * Returns the firewall that blocks the ports, with advice for the user, or null if no firewall that we recognize does.
 * `routes` are the services' HTTP routes. Throws COMMAND_FAILED.
 */
export async function findFirewallObstacle(
  commands: CommandRunner,
  routes: readonly Route[],
): Promise<ProxyObstacle | null> {
  // Ignores the exit code, since nft fails on a host without firewalld's table.
  const runListing = async (name: keyof HostListings): Promise<string> =>
    (await commands.run(LISTING_COMMANDS[name])).stdout;
  const rules = { nft: await runListing('nft'), iptables: await runListing('iptables') };
  if (!hasKnownFirewall(rules)) return null;
  const blocked = findBlockedPorts({
    ...rules,
    addresses: await runListing('addresses'),
    routes: await runListing('routes'),
  });
  return assessBlockedPorts(blocked, routes);
}
