/** Whether ufw or firewalld keeps visitors from the proxy's ports, and which command lets them in. */
import { groupBy } from '../../lib/group-by.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { LISTEN_PORTS } from '../route/ports.js';
import { FIREWALLD_TABLE, isAllowChain, parseZoneChain } from './firewalld.js';
import { parseIptables, parseNftTable, tracePacket, type PacketTrace, type Ruleset } from './ruleset.js';

export type FirewallName = 'ufw' | 'firewalld';

/** The commands whose output is needed. Together they cost a small part of one run of firewall-cmd or ufw. */
export const LISTING_COMMANDS = {
  nft: ['nft', '--terse', 'list', 'table', 'inet', FIREWALLD_TABLE],
  iptables: ['iptables', '--wait', '-S'],
  addresses: ['ip', '-o', 'address', 'show', 'scope', 'global'],
  routes: ['ip', 'route', 'show', 'default'],
} as const;

/** "": the command is missing, or has failed. */
export type HostListings = Record<keyof typeof LISTING_COMMANDS, string>;

export interface BlockedPorts {
  firewall: FirewallName;
  /** firewalld's zone for visitors. Undefined: the default zone, or ufw. */
  zone: string | undefined;
  ports: number[];
  /** A rule refuses them before one that is added could accept them. Somebody has closed them on purpose. */
  isDenied: boolean;
}

const UFW_RULES = 'ufw-user-input';
/** No visitor arrives at the bridges of the engine, or at the devices of overlay networks. */
const OF_CONTAINERS = /^(docker0|docker_gwbridge|br-[0-9a-f]{12}|sw-[0-9a-f]{4,}|wg-swarm)$/;

function findActiveFirewalls({ nft, iptables }: Pick<HostListings, 'nft' | 'iptables'>): [FirewallName, Ruleset][] {
  const ofIptables = parseIptables(iptables);
  const usesIptables = ofIptables.chains.has('INPUT_direct') && /^-N IN_\S+_allow$/m.test(iptables);
  const ofFirewalld = parseNftTable(nft) ?? (usesIptables ? ofIptables : undefined);
  const active: [FirewallName, Ruleset][] = ofFirewalld ? [['firewalld', ofFirewalld]] : [];
  return iptables.includes(` -j ${UFW_RULES}\n`) ? [...active, ['ufw', ofIptables]] : active;
}

/** Whether the listings show the rules of a firewall that we know. */
export const showsFirewall = (listings: Pick<HostListings, 'nft' | 'iptables'>): boolean =>
  findActiveFirewalls(listings).length > 0;

/**
 * Visitors are expected at the interface of the default route. A rule for the port itself opens it also if it names
 * another interface or only some senders, such as a VPN or a balancer.
 */
export function findBlockedPorts(listings: HostListings): BlockedPorts[] {
  const listDevices = (listing: string, pattern: RegExp): string[] =>
    [...new Set([...listing.matchAll(pattern)].map(([, name = '']) => name))].filter((one) => !OF_CONTAINERS.test(one));
  const addressed = listDevices(listings.addresses, /^\d+: (\S+)/gm);
  const routed = listDevices(listings.routes, / dev (\S+)/g);
  // A name that no rule has leads to the default zone.
  const expected = [routed, addressed].find((devices) => devices.length > 0) ?? [''];

  return findActiveFirewalls(listings).flatMap(([firewall, ruleset]) => {
    const blocked = Object.values(LISTEN_PORTS).flatMap((port) => {
      const traces = expected.map((device) => tracePacket(ruleset, { device, port }));
      const isOpen =
        traces.some(({ acceptedFor }) => acceptedFor !== undefined) ||
        addressed.some((device) => tracePacket(ruleset, { device, port }).acceptedFor === 'port');
      return isOpen || !traces[0] ? [] : [{ port, ...explainRefusal(firewall, traces[0]) }];
    });
    return [...groupBy(blocked, ({ isDenied }) => isDenied)].map(([isDenied, all]) => ({
      firewall,
      zone: all[0]?.zone,
      ports: all.map(({ port }) => port),
      isDenied,
    }));
  });
}

function explainRefusal(name: FirewallName, { entered, passed }: PacketTrace): Pick<BlockedPorts, 'zone' | 'isDenied'> {
  if (name === 'ufw') return { zone: undefined, isDenied: !passed.includes(UFW_RULES) };
  const [zone] = entered.flatMap((chain) => parseZoneChain(chain) ?? []);
  return { zone, isDenied: zone !== undefined && !passed.some((chain) => isAllowChain(chain, zone)) };
}

/** Returns a line for sh that opens the ports now, and for later boots. A reload would drop the engine's rules. */
export function formatOpenCommand({ firewall, zone, ports }: BlockedPorts): string {
  if (firewall === 'ufw') return `ufw allow ${ports.join()}/tcp`;
  const services = Object.entries(LISTEN_PORTS).flatMap(([scheme, port]) => (ports.includes(port) ? scheme : []));
  const flags = [...formatZoneFlag(zone), ...services.map((service) => `--add-service=${service}`)].join(' ');
  return `firewall-cmd ${flags} && firewall-cmd --permanent ${flags}`;
}

const formatZoneFlag = (zone: string | undefined): string[] => (zone ? [`--zone=${shellQuote(zone)}`] : []);

/** Returns "firewalld blocks TCP 80 and 443". */
export const describeBlockedPorts = ({ firewall, ports }: BlockedPorts): string =>
  `${firewall} blocks TCP ${ports.join(' and ')}`;

/** Returns a sentence without its full stop. */
export function adviseOnBlockedPorts(blocked: BlockedPorts): string {
  const run = `"${formatOpenCommand(blocked)}" as root on that host`;
  if (!blocked.isDenied) return `Run ${run}`;
  const list =
    blocked.firewall === 'ufw'
      ? 'ufw status numbered'
      : ['firewall-cmd', ...formatZoneFlag(blocked.zone), '--list-all'].join(' ');
  return `Remove the rule that refuses TCP ${blocked.ports.join(' and ')} (see "${list}"), and run ${run}`;
}
