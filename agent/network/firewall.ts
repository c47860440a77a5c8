/**
 * Our rules in the host's own firewall (iptables, and the nftables chains of other programs). They let published ports
 * lead into the ingress network, because the engine drops forwarded packets by default. Since a firewall may drop all
 * incoming packets, they also accept DNS queries of containers, VXLAN packets from the WireGuard tunnel, and replies to
 * path probes (paths/). Our own nftables table decides which container may query which gateway. Each rule has a comment
 * by which we find it again.
 *
 * Users save their firewall with `nft list ruleset`, and one rule that fails to load again costs them all the others.
 * So no rule may need a device to exist, or use a match that nft cannot translate, such as an ICMP code.
 */
import { attempt, output, outputIfAny, type Commands } from './commands.js';
import { FALLBACK_TABLE } from '../../host/network/fallback-table.js';
import { NAME_SERVER_PORT, REDIRECTED_QUERY } from '../../host/network/dns-rules.js';
import { WIREGUARD } from '../../host/network/names-of-devices.js';
import { answerOf } from './readback.js';
import { NFT_LIST, TABLE } from '../../host/network/table.js';

const COMMENT = 'swarm-ts';
/** The chain for users' rules about forwarded packets. If the engine has not created it, FORWARD decides. */
const CROSSING = ['DOCKER-USER', 'FORWARD'] as const;
/** Prefix of all our bridges: see names-of-devices.ts. */
export const BRIDGES = 'sw-';

/** Whether a chain of another program is one in which we put rules, as far as its name tells. */
export const mayHaveOurRules = (chain: string): boolean =>
  CROSSING.some((name) => name === chain) || /input/i.test(chain);

export interface Rule {
  /** `crossing` stands for the chain of forwarded packets: one of FORWARD_CHAINS. */
  where: 'crossing' | 'INPUT';
  /** In the notation of `iptables -S`. */
  text: string;
}

/**
 * Returns the iptables rules that this host needs. `meshBridges` are the bridges of the ingress network and its
 * extensions. `hasNetworks` is whether this node has any overlay network.
 */
export function wantedRules(meshBridges: readonly string[], hasNetworks: boolean): Rule[] {
  const comment = `-m comment --comment ${COMMENT}`;
  const questions = ['udp', 'tcp'].map((protocol): Rule => {
    return {
      where: 'INPUT',
      text: `-i ${BRIDGES}+ -p ${protocol} -m ${protocol} --dport ${NAME_SERVER_PORT} ${comment} -j ACCEPT`,
    };
  });
  const crossing = meshBridges
    .flatMap((bridge) => [
      `-o ${bridge} -m conntrack --ctstate DNAT ${comment} -j ACCEPT`,
      `-i ${bridge} -m conntrack --ctstate DNAT --ctdir REPLY ${comment} -j ACCEPT`,
    ])
    .map((text): Rule => ({ where: 'crossing', text }));
  const answers: Rule = { where: 'INPUT', text: `-i ${BRIDGES}+ -p icmp -m icmp --icmp-type 3 ${comment} -j ACCEPT` };
  return [...crossing, ...(hasNetworks ? [...questions, answers] : [])];
}

/** Returns the commands that make our rules equal to `desired`. `listing` is the output of `iptables -S`. */
export function planRules(listing: string, wanted: readonly Rule[]): string[][] {
  const lines = listing.split('\n');
  const crossing = lines.includes(`-N ${CROSSING[0]}`) ? CROSSING[0] : CROSSING[1];
  const missing = new Map(
    wanted.map(({ where, text }) => {
      const chain = where === 'crossing' ? crossing : where;
      return [`${chain} ${text}`, ['-I', chain, ...text.split(' ')]];
    }),
  );
  const commands: string[][] = [];
  for (const line of lines) {
    const rule = /^-A (.*)$/.exec(line)?.[1]?.replace(`"${COMMENT}"`, COMMENT);
    if (!rule?.includes(`--comment ${COMMENT} `)) continue;
    if (!missing.delete(rule)) commands.push(['-D', ...rule.split(' ')]);
  }
  return [...commands, ...missing.values()];
}

/**
 * Returns the ip6tables rules that encrypted networks need. `port` is the VXLAN port within the tunnel, or undefined if
 * there is no encrypted network.
 */
export const tunnelRules = (port: number | undefined): Rule[] =>
  port === undefined
    ? []
    : [
        {
          where: 'INPUT',
          text: `-i ${WIREGUARD} -p udp -m udp --dport ${port} -m comment --comment ${COMMENT} -j ACCEPT`,
        },
        {
          where: 'INPUT',
          text: `-i ${WIREGUARD} -p ipv6-icmp -m icmp6 --icmpv6-type 1 -m comment --comment ${COMMENT} -j ACCEPT`,
        },
      ];

/** Makes our rules equal to `desired`. Does nothing if the host does not have the program. */
export async function keepRules(
  commands: Commands,
  program: 'iptables' | 'ip6tables',
  wanted: readonly Rule[],
): Promise<void> {
  const listing = await outputIfAny(commands, [program, '-w', '10', '-S']);
  if (listing === undefined) return;
  for (const argv of planRules(listing, wanted)) await output(commands, [program, '-w', '10', ...argv]);
}

export interface Chain {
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
function read<T>(json: string, kind: string): T[] {
  const ofKind = ({ nftables }: { nftables: Record<string, T>[] }): T[] =>
    nftables.flatMap((object) => object[kind] ?? []);
  return answerOf('nft list', json, { nftables: [] }, ofKind);
}

/** Tables that iptables keeps in nftables. iptables does not understand foreign rules there. */
const OF_IPTABLES = new Set(['filter', 'mangle', 'raw', 'security']);

/** Returns the chains of other programs that filter incoming packets. `json` is the output of `nft list chains`. */
export function inputChains(json: string): Chain[] {
  return read<Chain>(json, 'chain').filter(({ family, table, name, type, hook }) => {
    const isOther =
      ![TABLE, FALLBACK_TABLE].includes(`${family} ${table}`) && !(name === 'INPUT' && OF_IPTABLES.has(table));
    return hook === 'input' && type === 'filter' && ['ip', 'ip6', 'inet'].includes(family) && isOther;
  });
}

/** Packets that the chains of other programs must accept. */
export interface Opening {
  /** Family of the addresses. Chains of family "inet" have both. */
  family: 'ip' | 'ip6';
  comment: string;
  /** The nftables expression that matches the packets. Undefined if the opening is not needed at the moment. */
  match: string | undefined;
}

/** `port` is the VXLAN port within the tunnel, or undefined if there is no encrypted network. */
export const openings = (hasNetworks: boolean, port: number | undefined): Opening[] => [
  // Earlier versions opened port 53 with this comment.
  { family: 'ip', comment: COMMENT, match: undefined },
  {
    family: 'ip',
    comment: `${COMMENT} names`,
    match: hasNetworks ? `iifname "${BRIDGES}*" ${REDIRECTED_QUERY}` : undefined,
  },
  {
    family: 'ip6',
    comment: `${COMMENT} encrypted`,
    match: port === undefined ? undefined : `iifname "${WIREGUARD}" udp dport ${port}`,
  },
];

/** Returns the openings for the ICMP replies to this node's path probes. */
export const probeOpenings = (hasNetworks: boolean, port: number | undefined): Opening[] => [
  {
    family: 'ip',
    comment: `${COMMENT} probes`,
    match: hasNetworks ? `iifname "${BRIDGES}*" icmp type destination-unreachable` : undefined,
  },
  {
    family: 'ip6',
    comment: `${COMMENT} tunnel probes`,
    match: port === undefined ? undefined : `iifname "${WIREGUARD}" icmpv6 type destination-unreachable`,
  },
];

/**
 * Returns the nft commands after which the chain has one rule for each opening whose packets it might drop. `json` is
 * the listing of the chain.
 */
export function planChain(chain: Chain, json: string, wanted: readonly Opening[]): string[] {
  const place = `${chain.family} ${chain.table} ${chain.name}`;
  const rules = read<ChainRule>(json, 'rule');
  const isOurs = ({ comment = '' }: ChainRule): boolean => wanted.some((opening) => opening.comment === comment);
  const decides = chain.policy === 'drop' || !rules.every(isOurs);
  return wanted.flatMap(({ family, comment, match }) => {
    const own = rules.filter((rule) => rule.comment === comment);
    const isWanted = match !== undefined && decides && [family, 'inet'].includes(chain.family);
    const surplus = isWanted ? own.slice(1) : own;
    return [
      ...surplus.map(({ handle }) => `delete rule ${place} handle ${String(handle)}`),
      ...(isWanted && own.length === 0 ? [`insert rule ${place} ${match} accept comment "${comment}"`] : []),
    ];
  });
}

/**
 * Adds the openings to the tables of other programs, because one table may drop what another accepts. Returns the
 * errors of chains that accept no rule, such as those of a program that owns its table.
 */
export async function keepInputChains(
  commands: Commands,
  chains: readonly Chain[],
  wanted: readonly Opening[],
): Promise<string[]> {
  const errors: string[] = [];
  for (const chain of chains) {
    const { family, table, name } = chain;
    await attempt(errors, async () => {
      const plan = planChain(chain, await output(commands, [...NFT_LIST, 'chain', family, table, name]), wanted);
      if (plan.length > 0) await output(commands, ['nft', '-f', '-'], `${plan.join('\n')}\n`);
    });
  }
  return errors;
}
