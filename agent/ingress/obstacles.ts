/** What on the host keeps visitors from the proxy's ports. */
import { swarmError } from '../../lib/errors.js';
import { outputIfAny, type Commands } from '../network/commands.js';
import { listenersOn } from '../network/listeners.js';
import { PORTS } from './settings-file.js';

/** As in PortListener. */
export const LISTENED = Object.values(PORTS).map((port) => `tcp/${port}`);

/** Call it while no proxy serves. Throws PROXY_PORT_TAKEN. */
export async function assertPortsFree(commands: Commands): Promise<void> {
  const [taken] = await listenersOn(commands, LISTENED).catch(() => []); // then HAProxy's own complaint must do
  if (!taken) return;
  const program = taken.program === '' ? 'another program' : `the program "${taken.program}"`;
  throw swarmError('PROXY_PORT_TAKEN', { port: taken.port, program });
}

/** Returns "" if the firewall is no obstacle that we know. */
export async function firewallProblem(commands: Commands): Promise<string> {
  const ports = blockedByUfw((await outputIfAny(commands, ['iptables', '--wait', '-S'])) ?? '');
  if (ports.length === 0) return '';
  return `ufw keeps visitors from the proxy. To let them in, run on this node: ufw allow ${ports.join()}/tcp`;
}

/** Reads the output of `iptables -S`. A port that is open for some addresses only, such as a balancer's, counts as open. */
export function blockedByUfw(listing: string): number[] {
  const lines = listing.split('\n');
  if (!lines.includes('-P INPUT DROP') || !lines.includes('-A INPUT -j ufw-before-input')) return [];
  const accepting = lines.filter((line) =>
    /^-A ufw-user-input (?!.*-p udp).*-j (ACCEPT|ufw-user-limit-accept)/.test(line),
  );
  const opens = (rule: string, port: number): boolean => {
    const [, ranges] = /--dports? (\S+)/.exec(rule) ?? [];
    // Most rules for all ports of some addresses are those between the nodes.
    if (ranges === undefined) return !rule.includes(' -s ');
    return ranges.split(',').some((range) => {
      const [first = 0, last = first] = range.split(':').map(Number);
      return first <= port && port <= last;
    });
  };
  return Object.values(PORTS).filter((port) => !accepting.some((rule) => opens(rule, port)));
}
