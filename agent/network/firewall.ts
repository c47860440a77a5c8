/**
 * Maintains our rules in the host's own firewall (iptables, and the nftables chains of other programs). Each rule has a
 * comment by which we find it again.
 *
 * The engine drops forwarded packets by default, so some rules accept the traffic from published ports into the ingress
 * network. A firewall may also drop all incoming packets, so other rules accept: DNS queries of containers, VXLAN
 * packets from the WireGuard tunnel, and the ICMP replies to the probes by which this node tests its connectivity to
 * other nodes. Which container may send DNS queries to which gateway is decided elsewhere, in our own nftables table.
 *
 * Users save their firewall with `nft list ruleset`. If one saved rule cannot be loaded again, none of their rules is
 * loaded. So no rule may need a device to exist, or use a match that nft cannot translate, such as an ICMP code.
 */
import { OBSOLETE_OPENING } from '../migrations/kernel.js';
import { collectError, runForOutput, runIfInstalled, type CommandRunner } from './commands.js';
import { FALLBACK_TABLE } from '../../host/network/fallback-table.js';
import { NAME_SERVER_PORT, REDIRECTED_QUERY_MATCH } from '../../host/network/dns-rules.js';
import { WIREGUARD_DEVICE } from '../../host/network/device-names.js';
import { parseToolOutput } from './readback.js';
import { NFT_LIST, SWARM_TABLE } from '../../host/network/table.js';

const RULE_COMMENT = 'swarm-ts';
/**
 * The chains that filter forwarded packets. Our rules go into DOCKER-USER if the engine has created that chain, and
 * otherwise into FORWARD.
 */
const FORWARD_CHAINS = ['DOCKER-USER', 'FORWARD'] as const;
/** The prefix of the names of all our bridge devices. */
export const BRIDGE_PREFIX = 'sw-';

/** Whether a chain of another program is one in which we put rules, as far as its name tells. */
export const mayHaveOurRules = (chain: string): boolean =>
  FORWARD_CHAINS.some((name) => name === chain) || /input/i.test(chain);

export interface IptablesRule {
  /** `crossing` stands for the chain of forwarded packets: one of FORWARD_CHAINS. */
  where: 'crossing' | 'INPUT';
  /** In the notation of `iptables -S`. */
  text: string;
}

/**
 * Returns the iptables rules that this host needs. `ingressBridges` are the bridges of the ingress network, and of the
 * networks that extend it with more addresses. `hasNetworks` is whether this node has any overlay network.
 */
export function buildIptablesRules(ingressBridges: readonly string[], hasNetworks: boolean): IptablesRule[] {
  const comment = `-m comment --comment ${RULE_COMMENT}`;
  const dnsRules = ['udp', 'tcp'].map((protocol): IptablesRule => {
    return {
      where: 'INPUT',
      text: `-i ${BRIDGE_PREFIX}+ -p ${protocol} -m ${protocol} --dport ${NAME_SERVER_PORT} ${comment} -j ACCEPT`,
    };
  });
  const forwardRules = ingressBridges
    .flatMap((bridge) => [
      `-o ${bridge} -m conntrack --ctstate DNAT ${comment} -j ACCEPT`,
      `-i ${bridge} -m conntrack --ctstate DNAT --ctdir REPLY ${comment} -j ACCEPT`,
    ])
    .map((text): IptablesRule => ({ where: 'crossing', text }));
  /** ICMP type 3 is "destination unreachable", the expected reply to a probe. */
  const probeReplyRule: IptablesRule = {
    where: 'INPUT',
    text: `-i ${BRIDGE_PREFIX}+ -p icmp -m icmp --icmp-type 3 ${comment} -j ACCEPT`,
  };
  return [...forwardRules, ...(hasNetworks ? [...dnsRules, probeReplyRule] : [])];
}

/** Returns the commands that make our rules equal to `desired`. `listing` is the output of `iptables -S`. */
export function planIptablesChanges(listing: string, desired: readonly IptablesRule[]): string[][] {
  const lines = listing.split('\n');
  const forwardChain = lines.includes(`-N ${FORWARD_CHAINS[0]}`) ? FORWARD_CHAINS[0] : FORWARD_CHAINS[1];
  const missing = new Map(
    desired.map(({ where, text }) => {
      const chain = where === 'crossing' ? forwardChain : where;
      return [`${chain} ${text}`, ['-I', chain, ...text.split(' ')]];
    }),
  );
  const commands: string[][] = [];
  for (const line of lines) {
    const rule = /^-A (.*)$/.exec(line)?.[1]?.replace(`"${RULE_COMMENT}"`, RULE_COMMENT);
    if (!rule?.includes(`--comment ${RULE_COMMENT} `)) continue;
    if (!missing.delete(rule)) commands.push(['-D', ...rule.split(' ')]);
  }
  return [...commands, ...missing.values()];
}

/**
 * Returns the ip6tables rules that encrypted networks need. `port` is the VXLAN port within the tunnel, or undefined if
 * there is no encrypted network.
 */
export const buildTunnelRules = (port: number | undefined): IptablesRule[] =>
  port === undefined
    ? []
    : [
        {
          where: 'INPUT',
          text: `-i ${WIREGUARD_DEVICE} -p udp -m udp --dport ${port} -m comment --comment ${RULE_COMMENT} -j ACCEPT`,
        },
        {
          where: 'INPUT',
          text: `-i ${WIREGUARD_DEVICE} -p ipv6-icmp -m icmp6 --icmpv6-type 1 -m comment --comment ${RULE_COMMENT} -j ACCEPT`,
        },
      ];

/** Makes our rules equal to `desired`. Does nothing if the host does not have the program. */
export async function reconcileIptables(
  commands: CommandRunner,
  program: 'iptables' | 'ip6tables',
  desired: readonly IptablesRule[],
): Promise<void> {
  const listing = await runIfInstalled(commands, [program, '-w', '10', '-S']);
  if (listing === undefined) return;
  for (const argv of planIptablesChanges(listing, desired))
    await runForOutput(commands, [program, '-w', '10', ...argv]);
}

export interface NftChain {
  family: string;
  table: string;
  name: string;
  type?: string;
  hook?: string;
  policy?: string;
}
interface ChainRule {
  handle: number;
  comment?: string;
}
function parseNftObjects<T>(json: string, kind: string): T[] {
  const selectKind = ({ nftables }: { nftables: Record<string, T>[] }): T[] =>
    nftables.flatMap((object) => object[kind] ?? []);
  return parseToolOutput('nft list', json, { nftables: [] }, selectKind);
}

/** Tables that iptables keeps in nftables. iptables does not understand foreign rules there. */
const IPTABLES_TABLES = new Set(['filter', 'mangle', 'raw', 'security']);

/**
 * Returns the chains of other programs that filter incoming packets. SWARM_TABLE and FALLBACK_TABLE are our own tables.
 * `json` is the output of `nft list chains`.
 */
export function parseForeignInputChains(json: string): NftChain[] {
  return parseNftObjects<NftChain>(json, 'chain').filter(({ family, table, name, type, hook }) => {
    const isForeign =
      ![SWARM_TABLE, FALLBACK_TABLE].includes(`${family} ${table}`) &&
      !(name === 'INPUT' && IPTABLES_TABLES.has(table));
    return hook === 'input' && type === 'filter' && ['ip', 'ip6', 'inet'].includes(family) && isForeign;
  });
}

/** Packets that the chains of other programs must accept. */
export interface FirewallOpening {
  /** Family of the addresses. Chains of family "inet" have both. */
  family: 'ip' | 'ip6';
  comment: string;
  /** The nftables expression that matches the packets. Undefined if the opening is not needed at the moment. */
  match: string | undefined;
}

/**
 * Returns the openings for DNS queries (comment "names") and for the VXLAN packets of encrypted networks. `port` is the
 * VXLAN port within the WireGuard tunnel, or undefined if there is no encrypted network.
 */
export const listOpenings = (hasNetworks: boolean, port: number | undefined): FirewallOpening[] => [
  OBSOLETE_OPENING,
  {
    family: 'ip',
    comment: `${RULE_COMMENT} names`,
    match: hasNetworks ? `iifname "${BRIDGE_PREFIX}*" ${REDIRECTED_QUERY_MATCH}` : undefined,
  },
  {
    family: 'ip6',
    comment: `${RULE_COMMENT} encrypted`,
    match: port === undefined ? undefined : `iifname "${WIREGUARD_DEVICE}" udp dport ${port}`,
  },
];

/** Returns the openings for the ICMP replies to this node's connectivity probes. */
export const listProbeOpenings = (hasNetworks: boolean, port: number | undefined): FirewallOpening[] => [
  {
    family: 'ip',
    comment: `${RULE_COMMENT} probes`,
    match: hasNetworks ? `iifname "${BRIDGE_PREFIX}*" icmp type destination-unreachable` : undefined,
  },
  {
    family: 'ip6',
    comment: `${RULE_COMMENT} tunnel probes`,
    match: port === undefined ? undefined : `iifname "${WIREGUARD_DEVICE}" icmpv6 type destination-unreachable`,
  },
];

/**
 * Returns the nft commands after which the chain has one rule for each opening whose packets it might drop. `json` is
 * the listing of the chain.
 */
export function planChainChanges(chain: NftChain, json: string, desired: readonly FirewallOpening[]): string[] {
  const chainPath = `${chain.family} ${chain.table} ${chain.name}`;
  const rules = parseNftObjects<ChainRule>(json, 'rule');
  const isOurs = ({ comment = '' }: ChainRule): boolean => desired.some((opening) => opening.comment === comment);
  const mayDrop = chain.policy === 'drop' || !rules.every(isOurs);
  return desired.flatMap(({ family, comment, match }) => {
    const ourRules = rules.filter((rule) => rule.comment === comment);
    const isNeeded = match !== undefined && mayDrop && [family, 'inet'].includes(chain.family);
    const surplus = isNeeded ? ourRules.slice(1) : ourRules;
    return [
      ...surplus.map(({ handle }) => `delete rule ${chainPath} handle ${String(handle)}`),
      ...(isNeeded && ourRules.length === 0 ? [`insert rule ${chainPath} ${match} accept comment "${comment}"`] : []),
    ];
  });
}

/**
 * Adds the openings to the tables of other programs, because one table may drop what another accepts. Returns the
 * errors of chains that accept no rule, such as those of a program that owns its table.
 */
export async function reconcileInputChains(
  commands: CommandRunner,
  chains: readonly NftChain[],
  desired: readonly FirewallOpening[],
): Promise<string[]> {
  const errors: string[] = [];
  for (const chain of chains) {
    const { family, table, name } = chain;
    await collectError(errors, async () => {
      const plan = planChainChanges(
        chain,
        await runForOutput(commands, [...NFT_LIST, 'chain', family, table, name]),
        desired,
      );
      if (plan.length > 0) await runForOutput(commands, ['nft', '-f', '-'], `${plan.join('\n')}\n`);
    });
  }
  return errors;
}
