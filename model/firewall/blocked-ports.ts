/**
 * Detects whether ufw, firewalld or plain iptables rules block the reverse proxy's ports for visitors, and which
 * command opens the ports. It traces a simulated packet through the firewall's rules.
 */
import { shellQuote } from '../../lib/shell-quote.js';
import { isPrivateAddress } from '../dns/addresses.js';
import { LISTEN_PORTS } from '../route/ports.js';
import { ENGINE_ZONE, FIREWALLD_TABLE, isAllowChain, parseZoneChain } from './firewalld.js';
import {
  listNamedDevices,
  parseIptables,
  parseNftTable,
  tracePacket,
  type PacketTrace,
  type FirewallRuleset,
} from './ruleset.js';

export type FirewallName = 'ufw' | 'firewalld' | 'iptables';

/** The commands whose output is analyzed. Together they are much cheaper than one run of firewall-cmd or ufw. */
export const LISTING_COMMANDS = {
  nft: ['nft', '--terse', 'list', 'table', 'inet', FIREWALLD_TABLE],
  iptables: ['iptables', '--wait', '-S'],
  addresses: ['ip', '-o', 'address', 'show', 'scope', 'global'],
  routes: ['ip', 'route', 'show', 'default'],
} as const;

/** The output of each command, or "" if the command is missing or has failed. */
export type HostListings = Record<keyof typeof LISTING_COMMANDS, string>;

export interface BlockedPorts {
  firewall: FirewallName;
  /** The firewalld zone that applies to visitors. Undefined for the default zone, and for other firewalls. */
  zone: string | undefined;
  ports: number[];
  /** An explicit rule refuses the ports before an added rule could accept them, so they were closed on purpose. */
  isDenied: boolean;
  /** Where a load balancer or a VPN can still get through: "at eth1", "from 10.0.0.0/16". */
  exceptions: string[];
  /** Some clients can reach one of the proxy's ports, so an administrator has already chosen whom to let in. */
  isPartlyOpen: boolean;
}

const UFW_USER_CHAIN = 'ufw-user-input';
/** Visitors never arrive on the loopback, the engine's bridges, or the devices of overlay networks. */
const INTERNAL_DEVICE = /^(lo|docker(0|_gwbridge|[*+])|br-([0-9a-f]{12}|[*+])|sw-([0-9a-f]{4,}|[*+])|wg-swarm)$/;
const EXCEPTIONS_SHOWN = 3;
export const SAVE_RULE_ADVICE = 'add that rule to those that the host loads at boot';

function findActiveFirewalls({
  nft,
  iptables,
}: Pick<HostListings, 'nft' | 'iptables'>): [FirewallName, FirewallRuleset][] {
  const iptablesRules = parseIptables(iptables);
  const usesIptables = iptablesRules.chains.has('INPUT_direct') && /^-N IN_\S+_allow$/m.test(iptables);
  const firewalldRules = parseNftTable(nft) ?? (usesIptables ? iptablesRules : undefined);
  const active: [FirewallName, FirewallRuleset][] = firewalldRules ? [['firewalld', firewalldRules]] : [];
  if (iptables.includes(` -j ${UFW_USER_CHAIN}\n`)) return [...active, ['ufw', iptablesRules]];
  return !usesIptables && filtersInput(iptablesRules) ? [...active, ['iptables', iptablesRules]] : active;
}

const filtersInput = ({ chains, input, acceptsByDefault }: FirewallRuleset): boolean =>
  !acceptsByDefault || Boolean(chains.get(input)?.length);

/** Plain iptables rules are loaded at boot from a file that only their administrator knows, so no change would last. */
export const canOpenPermanently = ({ firewall }: Pick<BlockedPorts, 'firewall'>): boolean => firewall !== 'iptables';

/** Whether the listings contain rules that could block a port. */
export const hasKnownFirewall = (listings: Pick<HostListings, 'nft' | 'iptables'>): boolean =>
  findActiveFirewalls(listings).length > 0;

/**
 * Visitors are expected on the interface of the default route. On that interface, a rule for the specific port counts
 * as opening the port even if it allows only some sources. The rules cannot tell whether visitors come through another
 * interface, or from a private network.
 */
export function findBlockedPorts(listings: HostListings): BlockedPorts[] {
  const filterExternal = (names: string[]): string[] =>
    [...new Set(names)].filter((device) => !INTERNAL_DEVICE.test(device));
  const listDevices = (listing: string, pattern: RegExp): string[] =>
    filterExternal([...listing.matchAll(pattern)].map(([, name = '']) => name));
  const devicesWithAddress = listDevices(listings.addresses, /^\d+: (\S+)/gm);
  const defaultRouteDevices = listDevices(listings.routes, / dev (\S+)/g);
  // No rule matches the interface name "", so it leads to the default zone.
  const expectedDevices = [defaultRouteDevices, devicesWithAddress].find((devices) => devices.length > 0) ?? [''];

  return findActiveFirewalls(listings).flatMap(([firewall, ruleset]) => {
    const otherDevices = filterExternal([...devicesWithAddress, ...listNamedDevices(ruleset)]).filter(
      (device) => !expectedDevices.includes(device),
    );
    const blocked = Object.values(LISTEN_PORTS).flatMap((port) => {
      const traces = expectedDevices.map((device) => tracePacket(ruleset, { device, port }));
      if (!traces[0] || traces.some(({ isAccepted }) => isAccepted)) return [];
      const exceptions = listExceptions(ruleset, port, otherDevices, traces);
      return [{ port, reason: { ...explainRefusal(firewall, traces[0]), exceptions } }];
    });
    const isPartlyOpen =
      blocked.length < Object.keys(LISTEN_PORTS).length || blocked.some(({ reason }) => reason.exceptions.length > 0);
    return [...Map.groupBy(blocked, ({ reason }) => JSON.stringify(reason)).values()].flatMap((group) =>
      group[0] ? [{ firewall, ports: group.map(({ port }) => port), isPartlyOpen, ...group[0].reason }] : [],
    );
  });
}

/**
 * Returns the other interfaces and the private networks from which the port can still be reached. `refused`: the traces
 * on the interfaces where visitors are expected. A public source that may use all ports is a node or an administrator
 * rather than a load balancer, so it is not listed.
 */
function listExceptions(
  ruleset: FirewallRuleset,
  port: number,
  otherDevices: string[],
  refused: PacketTrace[],
): string[] {
  const senders = new Set(refused.flatMap(({ trustedSenders }) => trustedSenders));
  const devices = otherDevices.filter((device) => {
    const trace = tracePacket(ruleset, { device, port });
    const admitsMore = trace.isAccepted || trace.trustedSenders.some((sender) => !senders.has(sender));
    return admitsMore && findZone(trace) !== ENGINE_ZONE;
  });
  const networks = [...senders].filter((sender) => isPrivateAddress(sender.replace(/[/-].*/, '')));
  return [...devices.map((device) => `at ${device}`), ...networks.map((network) => `from ${network}`)];
}

const findZone = ({ entered }: PacketTrace): string | undefined =>
  entered.flatMap((chain) => parseZoneChain(chain) ?? [])[0];

/**
 * A trace lists the chains that a simulated packet has `entered`, and those that it has `passed` to their end. A rule
 * that is appended to a passed chain would take effect.
 */
function explainRefusal(name: FirewallName, trace: PacketTrace): Pick<BlockedPorts, 'zone' | 'isDenied'> {
  const { passed } = trace;
  // The advised rule is inserted first, so no other rule can override it.
  if (name === 'iptables') return { zone: undefined, isDenied: false };
  if (name === 'ufw') return { zone: undefined, isDenied: !passed.includes(UFW_USER_CHAIN) };
  const zone = findZone(trace);
  return { zone, isDenied: zone !== undefined && !passed.some((chain) => isAllowChain(chain, zone)) };
}

/**
 * Returns a shell command that opens the ports now, and permanently if that is possible. It avoids a reload, which would
 * drop the engine's rules.
 */
export function formatOpenCommand({
  firewall,
  zone,
  ports,
}: Pick<BlockedPorts, 'firewall' | 'zone' | 'ports'>): string {
  if (firewall === 'iptables') return `iptables -I INPUT -p tcp -m multiport --dports ${ports.join()} -j ACCEPT`;
  if (firewall === 'ufw') return `ufw allow ${ports.join()}/tcp`;
  const services = Object.entries(LISTEN_PORTS).flatMap(([scheme, port]) => (ports.includes(port) ? scheme : []));
  const flags = [...formatZoneFlag(zone), ...services.map((service) => `--add-service=${service}`)].join(' ');
  return `firewall-cmd ${flags} && firewall-cmd --permanent ${flags}`;
}

const formatZoneFlag = (zone: string | undefined): string[] => (zone ? [`--zone=${shellQuote(zone)}`] : []);

/** Returns for example "firewalld blocks TCP 80 and 443, except at eth1". */
export function describeBlockedPorts({ firewall, ports, exceptions }: BlockedPorts): string {
  const shown = [...exceptions.slice(0, EXCEPTIONS_SHOWN), ...(exceptions.length > EXCEPTIONS_SHOWN ? ['more'] : [])];
  return `${firewall} blocks TCP ${ports.join(' and ')}${shown.length > 0 ? `, except ${shown.join(' and ')}` : ''}`;
}

/** Returns how to open the ports, as the end of a sentence. */
export function adviseOnBlockedPorts(blocked: Omit<BlockedPorts, 'exceptions' | 'isPartlyOpen'>): string {
  const quotedCommand = `"${formatOpenCommand(blocked)}" as root on that host`;
  if (!canOpenPermanently(blocked)) return `run ${quotedCommand}, and ${SAVE_RULE_ADVICE}`;
  if (!blocked.isDenied) return `run ${quotedCommand}`;
  const listCommand =
    blocked.firewall === 'ufw'
      ? 'ufw status numbered'
      : ['firewall-cmd', ...formatZoneFlag(blocked.zone), '--list-all'].join(' ');
  return `remove the rule that refuses TCP ${blocked.ports.join(' and ')} (see "${listCommand}"), and run ${quotedCommand}`;
}
