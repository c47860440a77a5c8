/**
 * Parses the input chains of nftables and iptables, and traces the first packet of an outside client (a "visitor")
 * through them, to find out whether a port is open. The kernel's rules are read instead of the settings of firewalld or
 * ufw, because they show the combined effect of those settings, and listing them is cheap.
 */

export interface VisitorPacket {
  /** The interface on which the packet arrives. */
  device: string;
  /** A TCP port of the host. */
  port: number;
}

type RuleCondition =
  | { kind: 'device'; pattern: string; isNegated: boolean }
  | { kind: 'port'; ranges: string[]; isNegated: boolean }
  /** Matches only packets from these senders. */
  | { kind: 'source'; senders: string }
  /** Never matches the first packet of a TCP connection. */
  | { kind: 'never' }
  | { kind: 'unknown' };

type RuleVerdict = { kind: 'accept' | 'refuse' | 'return' } | { kind: 'jump' | 'goto'; chain: string };

interface FirewallRule {
  conditions: RuleCondition[];
  verdict: RuleVerdict;
}

export interface FirewallRuleset {
  /** The rules of each chain, without those that only log, count or mark. */
  chains: ReadonlyMap<string, readonly FirewallRule[]>;
  /** The chain at which packets for the host enter. */
  input: string;
  acceptsByDefault: boolean;
}

export interface PacketTrace {
  /**
   * Whether all ports are open on the interface, or a rule for this port accepts the packet, at least from some
   * senders.
   */
  isAccepted: boolean;
  /** The senders to which a rule opens all ports, as written in the rule: nodes, administrators or load balancers. */
  trustedSenders: string[];
  /** The chains that the packet has entered, in order. */
  entered: string[];
  /** The chains that the packet has traversed to their end. A rule appended to such a chain would take effect. */
  passed: string[];
}

/**
 * The conditions of the rules that have led to a chain: whether one names the port, and to which senders they apply.
 */
interface JumpPath {
  namesPort: boolean;
  senders: string | undefined;
  depth: number;
}

/** The kernel refuses deeper jumps. */
const JUMP_DEPTH_MAX = 16;

/** If a condition cannot be evaluated, an accepting rule is assumed to match, and a refusing rule is assumed not to. */
export function tracePacket({ chains, input, acceptsByDefault }: FirewallRuleset, packet: VisitorPacket): PacketTrace {
  const trace: PacketTrace = { isAccepted: false, trustedSenders: [], entered: [], passed: [] };

  /** Returns whether the packet can return from the chain. */
  function walk(chain: string, parentPath: JumpPath): boolean {
    if (parentPath.depth > JUMP_DEPTH_MAX) return true;
    if (parentPath.senders === undefined) trace.entered.push(chain);
    let mayReturn = false;
    for (const { conditions, verdict } of chains.get(chain) ?? []) {
      if (conditions.some((condition) => excludesPacket(condition, packet))) continue;
      const hasCondition = (kind: RuleCondition['kind']): boolean =>
        conditions.some((condition) => condition.kind === kind);
      const path = {
        namesPort: parentPath.namesPort || hasCondition('port'),
        senders: conditions.find((condition) => condition.kind === 'source')?.senders ?? parentPath.senders,
        depth: parentPath.depth + 1,
      };
      if (verdict.kind === 'accept') {
        if (path.namesPort || path.senders === undefined) trace.isAccepted = true;
        else trace.trustedSenders.push(...path.senders.split(','));
      }
      const returns = 'chain' in verdict ? walk(verdict.chain, path) : verdict.kind === 'return';
      if (returns && verdict.kind === 'jump') continue;
      mayReturn ||= returns;
      if (!hasCondition('source') && !hasCondition('unknown')) return mayReturn;
    }
    if (parentPath.senders === undefined) trace.passed.push(chain);
    return true;
  }

  if (walk(input, { namesPort: false, senders: undefined, depth: 0 }) && acceptsByDefault) trace.isAccepted = true;
  return trace;
}

/** Returns the interfaces that rules mention. A name may end with a wildcard, and the interface need not exist. */
export const listNamedDevices = ({ chains }: FirewallRuleset): string[] =>
  [...chains.values()]
    .flat()
    .flatMap(({ conditions }) =>
      conditions.flatMap((condition) => (condition.kind === 'device' ? condition.pattern : [])),
    );

function excludesPacket(condition: RuleCondition, { device, port }: VisitorPacket): boolean {
  if (condition.kind === 'device') {
    const { pattern, isNegated } = condition;
    return (/[*+]$/.test(pattern) ? device.startsWith(pattern.slice(0, -1)) : device === pattern) === isNegated;
  }
  if (condition.kind !== 'port') return condition.kind === 'never';
  const isInRange = condition.ranges.some((range) => {
    const [first = 0, last = first] = range.split(/[-:]/).map(Number);
    return first <= port && port <= last;
  });
  return isInRange === condition.isNegated;
}

const NEVER: RuleCondition[] = [{ kind: 'never' }];
const UNKNOWN: RuleCondition[] = [{ kind: 'unknown' }];

/** The matches that both nftables and iptables have. `value` may be a comma-separated list. */
const CONDITION_PARSERS = {
  device: (pattern, isNegated) => [{ kind: 'device', pattern, isNegated }],
  port: (value, isNegated) =>
    /^[\d,:-]+$/.test(value) ? [{ kind: 'port', ranges: value.split(','), isNegated }] : UNKNOWN,
  source: (value, isNegated) =>
    isNegated ? UNKNOWN : value.endsWith('/0') ? [] : [{ kind: 'source', senders: value }],
  protocol: (value, isNegated) => (/\b(tcp|6)\b/.test(value) === isNegated ? NEVER : []),
  state: (value, isNegated) => (/\bnew\b/i.test(value) === isNegated ? NEVER : []),
  never: () => NEVER,
  always: () => [],
} satisfies Record<string, (value: string, isNegated: boolean) => RuleCondition[]>;

/** Each pattern has two groups: the negation, and the value. */
type ConditionSyntax = readonly (readonly [RegExp, keyof typeof CONDITION_PARSERS])[];

function parseConditions(text: string, syntax: ConditionSyntax): RuleCondition[] {
  const conditions: RuleCondition[] = [];
  let rest = text;
  for (const [pattern, match] of syntax)
    rest = rest.replace(pattern, (_, negation: string | undefined, value: string) => {
      conditions.push(...CONDITION_PARSERS[match](value, Boolean(negation)));
      return '';
    });
  return rest.trim() === '' ? conditions : [...conditions, ...UNKNOWN];
}

const NFT_SYNTAX: ConditionSyntax = [
  [/\biifname (!= )?"([^"]+)"/g, 'device'],
  [/\b(?:udp|udplite|sctp|dccp|icmp|icmpv6) (?:[ds]port|type) (!= )?(\S+)/g, 'never'],
  [/\bct status ()(dnat)/g, 'never'],
  [/\btcp dport (!= )?(\S+)/g, 'port'],
  [/\b(?:ip|ip6|ether) saddr (!= )?(\S+)/g, 'source'],
  [/\b(?:meta l4proto|ip protocol|ip6 nexthdr) (!= )?(\S+)/g, 'protocol'],
  [/\bct state (!= )?(\S+)/g, 'state'],
  [/\bmeta nfproto ()(ipv4)/g, 'always'],
];

/** Parses the output of `nft list table`. Returns undefined if the table has no input filter chain. */
export function parseNftTable(listing: string): FirewallRuleset | undefined {
  const chains = new Map<string, FirewallRule[]>();
  let base: Omit<FirewallRuleset, 'chains'> | undefined;
  for (const [, name = '', body = ''] of listing.matchAll(/^\s*chain (\S+) \{$([^]*?)^\s*\}$/gm)) {
    if (/type filter hook input /.test(body)) base = { input: name, acceptsByDefault: !body.includes('policy drop;') };
    chains.set(name, body.split('\n').flatMap(parseNftRule));
  }
  return base && { ...base, chains };
}

function parseNftRule(line: string): FirewallRule[] {
  const text = line
    .replace(/ (?:comment|prefix) "[^"]*"/g, '')
    .replace(/\{ (.*?) \}/g, (_, members: string) => members.replaceAll(' ', ''));
  const [, matches = '', keyword, chain = ''] =
    /^(.*?)(?:^|\s)(accept|drop|reject|return|jump|goto)(?: (\S+).*)?$/.exec(text) ?? [];
  if (keyword === undefined) return [];
  const verdict: RuleVerdict =
    keyword === 'jump' || keyword === 'goto'
      ? { kind: keyword, chain }
      : { kind: keyword === 'accept' || keyword === 'return' ? keyword : 'refuse' };
  return [{ conditions: parseConditions(matches, NFT_SYNTAX), verdict }];
}

const IPTABLES_SYNTAX: ConditionSyntax = [
  [/ -m ()(\S+)/g, 'always'],
  [/( !)? -i (\S+)/g, 'device'],
  [/( !)? --dports? (\S+)/g, 'port'],
  [/( !)? (?:-s|--src-range|--mac-source|--match-set) (\S+)/g, 'source'],
  [/( !)? -p (\S+)/g, 'protocol'],
  [/( !)? --(?:ct)?state (\S+)/g, 'state'],
  [/ --dst-type ()(BROADCAST|MULTICAST)/g, 'never'],
  [/ --dst-type ()(LOCAL)/g, 'always'],
];

const IPTABLES_VERDICTS = new Map<string, RuleVerdict>([
  ['ACCEPT', { kind: 'accept' }],
  ['DROP', { kind: 'refuse' }],
  ['REJECT', { kind: 'refuse' }],
  ['RETURN', { kind: 'return' }],
]);

/** Parses the output of `iptables -S`. A target such as LOG is treated as a chain without rules. */
export function parseIptables(listing: string): FirewallRuleset {
  const chains = new Map(
    [...listing.matchAll(/^-[NP] (\S+)/gm)].map(([, name = '']): [string, FirewallRule[]] => [name, []]),
  );
  const rules = listing.replace(/ --comment (?:"(?:\\.|[^"\\])*"|\S+)/g, '');
  for (const [, name = '', matches = '', flag, chain = ''] of rules.matchAll(/^-A (\S+)(.*?) -([jg]) (\S+)/gm)) {
    const verdict = IPTABLES_VERDICTS.get(chain) ?? { kind: flag === 'g' ? 'goto' : 'jump', chain };
    chains.get(name)?.push({ conditions: parseConditions(matches, IPTABLES_SYNTAX), verdict });
  }
  return { chains, input: 'INPUT', acceptsByDefault: !/^-P INPUT DROP$/m.test(listing) };
}
