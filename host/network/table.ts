/**
 * Our nftables table, `inet swarm`: its sets, maps and rules. The rules are the same on every node and never change.
 * Only the elements differ. The table balances virtual IPs and published ports over their backends (tasks), and
 * isolates the overlay networks. Pure. docs/internals/networking.md follows a packet through it.
 *
 * Names that end in 6 are for IPv6. "Plain" VXLAN is not encrypted, and "the tunnel" is WireGuard between the nodes. A
 * "probe" is a UDP datagram by which another node tests its connectivity to this one, and expects an ICMP refusal.
 */
import { limits } from '../../lib/limits.js';
import { LOCAL_QUERY_MATCH, STANDALONE_DNS_RULE, GATEWAY_DNS_RULE, REDIRECTED_QUERY_MATCH } from './dns-rules.js';
import { MARK_MASK } from './mark.js';
import { ERROR_INLET_PREFIX, WIREGUARD_DEVICE } from './device-names.js';

export const SWARM_TABLE = 'inet swarm';
/** Lists in JSON, without counters, and with numbers instead of names. */
export const NFT_LIST = ['nft', '-j', '-s', '-n', 'list'];

interface SetSpec {
  /** The declaration in nftables. */
  declaration: string;
  /** Which parts of a key are names of interfaces. nftables requires quotes around these. */
  names: readonly number[];
  isMap: boolean;
}

const defineSet = (type: string, names: readonly number[] = []): SetSpec => ({
  declaration: `type ${type};`,
  names,
  isMap: false,
});
const defineIntervalSet = (type: string): SetSpec => ({
  declaration: `type ${type}; flags interval;`,
  names: [],
  isMap: false,
});
/** Elements expire `ms` milliseconds after they were added. */
const defineExpiringSet = (type: string, size: number, ms: number): SetSpec => ({
  declaration: `type ${type}; size ${String(size)}; timeout ${String(ms / 1000)}s;`,
  names: [],
  isMap: false,
});
const defineMap = (type: string, names: readonly number[] = []): SetSpec => ({
  declaration: `type ${type};`,
  names,
  isMap: true,
});
/**
 * A map whose keys end with the index of the chosen backend. nftables up to 1.0.2 accepts no calculated number in a key
 * of several parts, but accepts the priority of a packet. So the rule first stores the index as the packet's priority.
 * That is harmless: it affects only the first packet of a connection, and traffic control uses such a low priority only
 * to select a band of a queue.
 */
const defineBackendMap = (key: string, value = 'ipv4_addr'): SetSpec => defineMap(`${key} . classid : ${value}`);
const BACKEND_INDEX = 'meta priority';

export const SETS = {
  /**
   * `bridges` are our bridges. `pairs` has each bridge paired with itself, because a rule cannot compare two names.
   * `ingress` has the bridges of the ingress network.
   */
  bridges: defineSet('ifname', [0]),
  pairs: defineSet('ifname . ifname', [0, 1]),
  ingress: defineSet('ifname', [0]),
  /** Bridges of internal networks, which lead only to their own containers. */
  internal: defineSet('ifname', [0]),
  /** Ports that swarmd or another program of this host uses, at all addresses or at one. No service gets them. */
  own_ports: defineSet('inet_proto . inet_service'),
  own_ports_at: defineSet('ipv4_addr . inet_proto . inet_service'),
  own_ports_at6: defineSet('ipv6_addr . inet_proto . inet_service'),
  /** This node's own addresses in its networks, without virtual IPs. */
  gateways: defineSet('ifname . ipv4_addr', [0]),
  node_addresses: defineMap('ifname : ipv4_addr', [0]),
  node_addresses6: defineMap('ifname : ipv6_addr', [0]),
  /** `nets` are the subnets of our networks, and `inside` those of all networks of the engine. */
  nets: defineIntervalSet('ipv4_addr'),
  nets6: defineIntervalSet('ipv6_addr'),
  inside: defineIntervalSet('ipv4_addr'),
  inside6: defineIntervalSet('ipv6_addr'),
  /** The address ranges of standalone containers (`docker run`). */
  ranges: defineIntervalSet('ipv4_addr'),
  /** `vxlan_ports` are the UDP ports of plain and encrypted VXLAN. `tunnel_ports` has only that of WireGuard. */
  vxlan_ports: defineSet('inet_service'),
  tunnel_ports: defineSet('inet_service'),
  /** `members` are the host addresses of the other nodes, and `plain` those that may send us plain VXLAN. */
  members: defineSet('ipv4_addr'),
  members6: defineSet('ipv6_addr'),
  plain: defineSet('ipv4_addr'),
  plain6: defineSet('ipv6_addr'),
  /** Bridges whose TCP segments must fit the tunnel (mtu.ts). */
  clamps: defineMap('ifname : verdict', [0]),
  /**
   * `nodes` are the ingress addresses of all nodes. `marks` sets the connection mark for the node by which a connection
   * came in, and `back` maps that mark to the node's MAC address.
   */
  nodes: defineSet('ipv4_addr'),
  nodes6: defineSet('ipv6_addr'),
  marks: defineMap('ether_addr : verdict'),
  back: defineMap('mark : ether_addr'),
  /** For each virtual IP, `vips` has the chain that chooses a backend, and `backends` the backends' addresses. */
  vips: defineMap('ifname . ipv4_addr : verdict', [0]),
  backends: defineBackendMap('ipv4_addr'),
  /**
   * Published ports, at every address of the node or (`_at`) at one address. The `idle` sets have the ports without
   * backends.
   */
  ports: defineMap('inet_proto . inet_service : verdict'),
  port_targets: defineMap('inet_proto . inet_service : inet_service'),
  port_backends: defineBackendMap('inet_proto . inet_service'),
  port_backends6: defineBackendMap('inet_proto . inet_service', 'ipv6_addr'),
  idle: defineSet('inet_proto . inet_service'),
  ports_at: defineMap('ipv4_addr . inet_proto . inet_service : verdict'),
  port_at_targets: defineMap('ipv4_addr . inet_proto . inet_service : inet_service'),
  port_at_backends: defineBackendMap('ipv4_addr . inet_proto . inet_service'),
  idle_at: defineSet('ipv4_addr . inet_proto . inet_service'),
  /**
   * The `led` sets (as in "led to a backend") have the virtual IPs and published ports that lead to backends. If a
   * packet to one of them reaches this node itself, no rule has translated it.
   */
  led_vips: defineSet('ifname . ipv4_addr', [0]),
  led: defineSet('inet_proto . inet_service'),
  led6: defineSet('inet_proto . inet_service'),
  led_at: defineSet('ipv4_addr . inet_proto . inet_service'),
  /**
   * Containers of this node, each as a pair with itself. They identify a container's connections to itself through a
   * virtual IP.
   */
  self: defineSet('ipv4_addr . ipv4_addr'),
  self6: defineSet('ipv6_addr . ipv6_addr'),
  /** Addresses of containers that have exited. They expire in case no daemon runs that could remove them. */
  gone: defineExpiringSet('ipv4_addr', limits.network_gone_max, 2 * limits.network_gone_ms),
  gone6: defineExpiringSet('ipv6_addr', limits.network_gone_max, 2 * limits.network_gone_ms),
} as const satisfies Record<string, SetSpec>;

export type SetName = keyof typeof SETS;
export const isSetName = (name: string): name is SetName => Object.hasOwn(SETS, name);
/** Whether the keys of this set end with the index of a backend. */
export const hasBackendIndex = (name: SetName): boolean => SETS[name].declaration.includes('. classid :');

/**
 * Short conntrack timeouts of TCP connections into our networks, in seconds. They apply on the node by which a
 * connection comes in, and on the container's node.
 *
 * Connections without an answer: a client repeats its request after a second, then after two more (RFC 6298, section
 * 2). By then, the kernel has forgotten the backend that did not answer, and can choose another one. The same helps a
 * client that gave up and uses its port again.
 *
 * Ended connections: an engine forgets connections to a stopped container by their clients' addresses and ports (moby,
 * clearEndpointConnections), at an unpredictable time. If a client has used the port again by then, its new connection
 * breaks, because the container's node forgets where the answers go. Kernels use a port again after a second at the
 * earliest (RFC 6191; Linux, tcp_tw_reuse_delay). By then, the old connection is forgotten.
 */
const SHORT_TIMEOUTS_NAME = 'brief';
const SHORT_TIMEOUT_SECONDS = { syn_sent: 1, time_wait: 1, close: 1 };

const formatHex = (number: number): string => `0x${(number >>> 0).toString(16).padStart(8, '0')}`;
const buildOwnPortRules = (verdict: string): string[] =>
  [
    'meta l4proto . th dport @own_ports',
    'ip daddr . meta l4proto . th dport @own_ports_at',
    'ip6 daddr . meta l4proto . th dport @own_ports_at6',
  ].map((match) => `${match} ${verdict}`);

const TRANSPORT_PROTOCOLS_MATCH = 'meta l4proto { tcp, udp, sctp }';

/** What clients connect to: a virtual address (n), a published port (p), or a port at one address (a). */
type FrontendKind = 'n' | 'p' | 'a';
/** The chains that rewrite the destination to the chosen backend. */
const DNAT_CHAINS: Record<string, string> = { n: 'to_vip', p: 'to_port', a: 'to_port_at' } satisfies Record<
  FrontendKind,
  string
>;

/**
 * Returns the name of the chain that chooses one of this many backends, such as "n3_10.0.1.2". The choice is round
 * robin, and the kernel keeps the counter in a rule, so each frontend has its own chain. Frontends that need no counter
 * share chains: those with a single backend, and sticky frontends, whose chains have a capital letter.
 */
export function formatBalancerChainName(
  letter: FrontendKind,
  frontendKey: readonly (string | number)[],
  backends: number,
  isSticky: boolean,
): string {
  if (isSticky) return `${letter.toUpperCase()}${String(backends)}`;
  return [`${letter}${String(backends)}`, ...(backends > 1 ? frontendKey : [])].join('_');
}
/** Returns the number of backends from which a balancer chain chooses, or 0 for other chains. */
export const parseBackendCount = (chain: string): number => Number(BALANCER_CHAIN.exec(chain)?.[2] ?? 0);
const BALANCER_CHAIN = /^([npa])(\d+)(?:_|$)/i;

/** Returns the name of the chain that clamps the MSS of a new TCP connection to fit this MTU. */
export const formatClampChainName = (mtu: number): string => `mtu_${String(mtu)}`;
const CLAMP_CHAIN = /^mtu_(\d+)$/;
const TCP_IP_HEADERS = { ipv4: 40, ipv6: 60 };
/** The kernel only ever lowers the MSS option. */
const buildClampRules = (mtu: number): string[] =>
  Object.entries(TCP_IP_HEADERS).map(
    ([family, bytes]) => `meta nfproto ${family} tcp option maxseg size set ${mtu - bytes}`,
  );

/**
 * Returns the rules of a dynamic chain, which follow from its name: a chain that chooses a backend, clamps the MSS, or
 * marks connections from another node (from_). The rules name no map, because the kernel checks all elements of a map
 * for each new rule that does.
 */
export function buildChainRules(name: string): string[] {
  const [, mtu] = CLAMP_CHAIN.exec(name) ?? [];
  if (mtu !== undefined) return buildClampRules(Number(mtu));
  const [, letter, backends = ''] = BALANCER_CHAIN.exec(name) ?? [];
  if (letter === undefined) {
    const mark = parseInt(name.slice('from_'.length), 16);
    return [`ct mark set ct mark and ${formatHex(~MARK_MASK)} or ${formatHex(mark)}`];
  }
  const buildChoice = (indexExpression: string): string =>
    `${BACKEND_INDEX} set ${indexExpression} goto ${DNAT_CHAINS[letter.toLowerCase()] ?? ''}`;
  if (letter === letter.toLowerCase()) return [buildChoice(`numgen inc mod ${backends}`)];
  // The fixed seed makes every node choose the same backend.
  const families = letter === 'P' ? ['ip', 'ip6'] : ['ip'];
  return families.map((family) => buildChoice(`jhash ${family} saddr mod ${backends} seed 0x5357`));
}

/** Whether this is one of the chains that are added and removed at runtime. */
export const isDynamicChain = (name: string): boolean =>
  BALANCER_CHAIN.test(name) || CLAMP_CHAIN.test(name) || /^from_[0-9a-f]+$/.test(name);

const SHORT_TIMEOUT_POLICY = Object.entries(SHORT_TIMEOUT_SECONDS).map(
  ([state, count]) => `${state} : ${String(count)}`,
);
const SHORT_TIMEOUT_OBJECT = `ct timeout ${SHORT_TIMEOUTS_NAME} {\n    protocol tcp;\n    l3proto ip;\n    policy = { ${SHORT_TIMEOUT_POLICY.join(', ')} }\n  }`;
const SHORT_TIMEOUT_RULE = `oifname @bridges meta l4proto tcp ct timeout set "${SHORT_TIMEOUTS_NAME}"`;

/** Shows whether the kernel has CONFIG_NF_CONNTRACK_TIMEOUT, and changes nothing. */
export const TIMEOUTS_PROBE = {
  argv: ['nft', '--check', '-f', '-'],
  input: `table ${SWARM_TABLE}_trial {\n  ${SHORT_TIMEOUT_OBJECT}\n}\n`,
};

/** Returns commands that create the table without elements. They replace an existing one in the same transaction. */
export function buildTableScript({ hasTimeouts = true } = {}): string {
  const sets = Object.entries(SETS).map(
    ([name, { declaration, isMap }]) => `${isMap ? 'map' : 'set'} ${name} { ${declaration} }`,
  );
  const isSupported = (rule: string): boolean => hasTimeouts || rule !== SHORT_TIMEOUT_RULE;
  const chains = Object.entries(CHAINS).map(
    ([name, rules]) =>
      `chain ${name} {\n${rules
        .filter(isSupported)
        .map((rule) => `    ${rule}\n`)
        .join('')}  }`,
  );
  return `table ${SWARM_TABLE}\ndelete table ${SWARM_TABLE}\ntable ${SWARM_TABLE} {\n${[...sets, ...(hasTimeouts ? [SHORT_TIMEOUT_OBJECT] : []), ...chains].map((line) => `  ${line}\n`).join('')}}\n`;
}

const CHAINS: Record<string, string[]> = {
  // Before connection tracking. Containers answer this node at its own address, so no packet from a container needs a
  // loopback destination. An "inlet" is a veth device that passes ICMP errors into a network
  // (agent/network/mtu-errors.ts), and no packet may leave the network through it.
  guard: [
    'type filter hook prerouting priority -300',
    'iifname @bridges ip daddr 127.0.0.0/8 drop',
    `iifname "${ERROR_INLET_PREFIX}*" drop`,
    'tcp flags & syn == syn iifname vmap @clamps',
  ],
  // Both directions are clamped, so the node with the smallest MTU on the way decides, without any ICMP.
  entering: ['type filter hook postrouting priority 0', 'tcp flags & syn == syn oifname vmap @clamps'],
  // After connection tracking, and before addresses are translated. Marks connections with the node by which they came
  // in through the ingress network. Their answers leave by the same node: the frame gets the MAC address of that node's
  // bridge, so this node's routes do not matter.
  origin: [
    'type filter hook prerouting priority -150',
    `iifname @ingress ct direction reply ct mark and ${formatHex(MARK_MASK)} != 0 ether daddr set ct mark and ${formatHex(MARK_MASK)} map @back`,
    'meta l4proto tcp ct direction original ct reply ip saddr @gone jump ended',
    'meta l4proto tcp ct direction original ct reply ip6 saddr @gone6 jump ended',
    // The mark is set again for each packet, because a client may use the same port again through another node, and
    // answers must return through the last of those nodes.
    'iifname @ingress ct direction original ether saddr vmap @marks',
  ],
  // For packets to a container that has exited. New connections through a virtual IP or a published port get no answer,
  // so clients repeat their requests. By then, the conntrack entry with this backend has expired, here or on the other
  // node, so another backend can be chosen. A container of this node that connects to the address directly, because of
  // an outdated DNS answer, gets a reset at once.
  ended: [
    'ct state new ct status dnat tcp flags & (syn | ack) == syn drop',
    'ct state new ip saddr . ip saddr != @self tcp flags & (syn | ack) == syn drop',
    'ct state new ip6 saddr . ip6 saddr != @self6 tcp flags & (syn | ack) == syn drop',
    'reject with tcp reset',
  ],
  // Before the engine's rules, which capture a port that is published in host mode at every address, even at gateways
  // and virtual IPs.
  pre: [
    'type nat hook prerouting priority -101',
    GATEWAY_DNS_RULE,
    `${TRANSPORT_PROTOCOLS_MATCH} iifname . ip daddr vmap @vips`,
    'ip daddr @nets return',
    'ip6 daddr @nets6 return',
    'ip daddr 127.0.0.0/8 return',
    STANDALONE_DNS_RULE,
    'iifname @internal return',
    'fib daddr type local jump published',
  ],
  output: [
    'type nat hook output priority -100',
    'ip daddr @nets return',
    'ip6 daddr @nets6 return',
    // The kernel lets no packet with this address out of the host. Clients of "localhost" are refused, and continue
    // with 127.0.0.1.
    'ip6 daddr ::1 return',
    'fib daddr type local jump published',
  ],
  published: [
    ...buildOwnPortRules('return'),
    'udp dport @vxlan_ports return',
    'ip daddr . meta l4proto . th dport vmap @ports_at',
    `${LOCAL_QUERY_MATCH} return`,
    'meta l4proto . th dport vmap @ports',
  ],
  to_vip: [`dnat ip to ip daddr . ${BACKEND_INDEX} map @backends`],
  to_port: [
    `${TRANSPORT_PROTOCOLS_MATCH} dnat ip to meta l4proto . th dport . ${BACKEND_INDEX} map @port_backends : meta l4proto . th dport map @port_targets`,
    `${TRANSPORT_PROTOCOLS_MATCH} dnat ip6 to meta l4proto . th dport . ${BACKEND_INDEX} map @port_backends6 : meta l4proto . th dport map @port_targets`,
  ],
  to_port_at: [
    `${TRANSPORT_PROTOCOLS_MATCH} dnat ip to ip daddr . meta l4proto . th dport . ${BACKEND_INDEX} map @port_at_backends : ip daddr . meta l4proto . th dport map @port_at_targets`,
  ],
  // Before the engine's own masquerading. The addresses inside this host may exist on other nodes too.
  post: [
    'type nat hook postrouting priority 99',
    SHORT_TIMEOUT_RULE,
    'oifname @ingress ct status dnat ip saddr 127.0.0.0/8 snat ip to oifname map @node_addresses',
    'oifname @ingress ct status dnat ip saddr @inside snat ip to oifname map @node_addresses',
    'ip saddr . ip daddr @self masquerade',
    'oifname @ingress ct status dnat ip6 saddr @inside6 snat ip6 to oifname map @node_addresses6',
    'ip6 saddr . ip6 daddr @self6 masquerade',
    // Another node's address may be from another subnet of the ingress network. The engine would masquerade it on this
    // bridge, as if it left that network. A translation to the same address prevents all other translations.
    'oifname @ingress ip saddr @nodes snat ip to ip saddr',
    'oifname @ingress ip6 saddr @nodes6 snat ip6 to ip6 saddr',
    // Keeps the client's address. Otherwise Tailscale, which masquerades all that it forwards, would replace it with
    // the gateway's address, which is the same on every node.
    'oifname @ingress ct status dnat snat ip to ip saddr',
    'oifname @ingress ct status dnat snat ip6 to ip6 saddr',
    // Docker up to version 26 masquerades outgoing traffic for IPv4 only. Without this rule, containers with published
    // ports could send over IPv6, but would get no answer.
    'oifname != @bridges ip6 saddr fd00::/8 ip6 saddr @nets6 masquerade',
  ],
  forward: [
    'type filter hook forward priority 0',
    `iifname "${WIREGUARD_DEVICE}" drop`,
    'iifname != @bridges oifname @ingress ct state new jump arriving',
    // With masquerading, a container's VXLAN packets would seem to come from a node of the cluster.
    'ip saddr @inside ip daddr @members udp dport @vxlan_ports drop',
    'ip6 saddr @inside6 ip6 daddr @members6 udp dport @vxlan_ports drop',
    'iifname @bridges oifname @bridges jump between',
  ],
  // Packets from outside may enter the ingress network only by published ports. An engine that keeps its rules in
  // nftables lets everything in there.
  arriving: ['ct status dnat return', 'drop'],
  between: ['ct status dnat accept', 'iifname . oifname @pairs jump within', 'drop'],
  // The ingress network connects services that have nothing to do with each other. Only nodes may open connections
  // there.
  within: [
    'iifname @ingress ct state new ip saddr @nets ip saddr != @nodes drop',
    'iifname @ingress ct state new ip6 saddr @nets6 ip6 saddr != @nodes6 drop',
    'accept',
  ],
  // Packets to this host. Before most chains of other programs, so that refused clients get an answer even if a
  // firewall drops incoming packets.
  input: [
    'type filter hook input priority -10',
    `iifname "${WIREGUARD_DEVICE}" goto decrypted`,
    'udp dport @vxlan_ports jump underlay',
    'iifname @internal jump sealed',
    'iifname @bridges ip daddr @nets jump own',
    'iifname @bridges ip6 daddr @nets6 fib daddr . iif type != local drop',
    // Published ports without a task are refused. A host program that used the port before keeps its open connections.
    'ct state != new accept',
    ...buildOwnPortRules('accept'),
    'fib daddr type local ip daddr . meta l4proto . th dport @idle_at goto refuse',
    `${LOCAL_QUERY_MATCH} accept`,
    'fib daddr type local meta l4proto . th dport @idle goto refuse',
    'iifname != "lo" jump missed',
  ],
  // Connections of this host itself. Once the first packet has left, the kernel remembers that it was not translated.
  asked_here: ['type filter hook output priority 0', 'ct state new jump missed'],
  // Drops new connections to published ports that have missed their translation: a rule that runs while elements change
  // may find neither the old nor the new elements. A client without an answer repeats its request, which is then
  // translated. Connections that other programs have translated are left alone.
  missed: [
    'ct status dnat return',
    'ip daddr @nets return',
    'ip6 daddr @nets6 return',
    'ip6 daddr ::1 return',
    ...buildOwnPortRules('return'),
    'udp dport @vxlan_ports return',
    'fib daddr type local ip daddr . meta l4proto . th dport @led_at drop',
    `${LOCAL_QUERY_MATCH} return`,
    'meta nfproto ipv4 fib daddr type local meta l4proto . th dport @led drop',
    'meta nfproto ipv6 fib daddr type local meta l4proto . th dport @led6 drop',
  ],
  // Filters packets from an internal network to this host: only DNS, replies, and the network's own addresses are
  // allowed.
  sealed: [
    'ct state { established, related } return',
    `iifname . ip daddr @gateways ${REDIRECTED_QUERY_MATCH} return`,
    'iifname . ip daddr @gateways meta l4proto icmp return',
    `iifname . ip daddr @gateways ${TRANSPORT_PROTOCOLS_MATCH} goto refuse`,
    'ip daddr @nets return',
    'meta l4proto ipv6-icmp return',
    `${TRANSPORT_PROTOCOLS_MATCH} goto refuse`,
    'drop',
  ],
  // Encrypted packets from other nodes are for networks, never for a program of this host. The refusal shows the sender
  // that this node has got its probe.
  decrypted: [
    'udp dport @vxlan_ports accept',
    'meta l4proto udp reject',
    'icmpv6 type destination-unreachable accept',
    'drop',
  ],
  // WireGuard authenticates its packets itself, and a peer behind NAT may send from any address.
  underlay: ['udp dport @tunnel_ports accept', 'ip saddr @plain accept', 'ip6 saddr @plain6 accept', 'drop'],
  // A datagram that begins with 0 is no VXLAN packet, but a probe. The refusal shows that it has arrived. This chain
  // runs after the host's firewall, which must get the chance to drop it.
  probed: [
    'type filter hook input priority 200',
    'udp dport @vxlan_ports udp dport != @tunnel_ports @th,64,8 0 reject',
  ],
  // Packets to an address of a bridge. The last rule refuses what the earlier rules leave: packets to virtual IPs
  // without backends.
  own: [
    'iifname . ip daddr @gateways accept',
    'fib daddr . iif type != local drop',
    `ct state new ${TRANSPORT_PROTOCOLS_MATCH} iifname . ip daddr @led_vips drop`,
    'goto refuse',
  ],
  refuse: ['meta l4proto tcp reject with tcp reset', 'meta l4proto { udp, sctp } reject'],
};
