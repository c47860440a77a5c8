/**
 * Derives a node's desired network state from its network records: load balancer backends, DNS names and MAC addresses.
 * Pure.
 *
 * For `swarm network verify`, that state is expressed as "facts", each with a code and values. A manager derives the
 * expected facts from the store, and the node reads the actual facts back from its kernel and its table of DNS names.
 * The command prints the differences as the sentences of fact-text.ts.
 */
import type { NetworkEndpoint } from '../../proto/gen/swarm/v1/NetworkEndpoint.js';
import type { NetworkFact } from '../../proto/gen/swarm/v1/NetworkFact.js';
import type { NetworkPeer } from '../../proto/gen/swarm/v1/NetworkPeer.js';
import type { NetworkService } from '../../proto/gen/swarm/v1/NetworkService.js';
import type { NodeNetwork } from '../../proto/gen/swarm/v1/NodeNetwork.js';
import type { PublishedPort } from '../../proto/gen/swarm/v1/PublishedPort.js';
import { getPeerVxlanAddress, isEncrypted } from './encryption.js';
import { NETWORK_OPTIONS } from './options.js';

/**
 * All network records that the managers have sent to a node, by their keys. An endpoint is a container's attachment to
 * a network. It is "serving" while it may get new connections.
 */
export interface NetworkRecords {
  readonly networks: ReadonlyMap<string, NodeNetwork>;
  readonly endpoints: ReadonlyMap<string, NetworkEndpoint>;
  readonly services: ReadonlyMap<string, NetworkService>;
  readonly ports: ReadonlyMap<string, PublishedPort>;
  readonly peers: ReadonlyMap<string, NetworkPeer>;
}

/** The backends for new connections to one virtual IP, or to one published port. */
export interface LoadBalancerEntry {
  key: string;
  /** Sorted, without duplicates. For a published port, each includes the target port: "10.0.0.5:80". */
  backends: string[];
}

type NetworkFactCode =
  | 'network'
  | 'remote'
  | 'misaddressed'
  | 'altered'
  | 'diverted'
  | 'silent'
  | 'black_hole'
  | 'member'
  | 'tunnel'
  | 'virtual_ip'
  | 'port'
  | 'name'
  | 'unused';

/** For each code, a function that turns the values of a fact into text. */
export type NetworkFactFormats = Record<NetworkFactCode, (...values: string[]) => string>;

const toFact = (code: NetworkFactCode, values: readonly (string | number | boolean)[]): NetworkFact => ({
  code,
  values: values.map(String),
});

/**
 * Creates each kind of fact. Nodes and managers of different versions compare facts, so the codes and the order of
 * their values must not change.
 */
export const createFact = {
  network: (name: string, vni: number, port: number, subnets: readonly { subnet: string; gateway: string }[]) =>
    toFact('network', [name, vni, port, ...subnets.flatMap(({ subnet, gateway }) => [subnet, gateway])]),
  /** An address of another node's container, or of another node itself in the ingress network. */
  remote: (network: string, address: string, mac: string, peerAddress: string) =>
    toFact('remote', [network, address, mac, peerAddress]),
  /**
   * Only reported if the engine has given a local container another MAC address than the other nodes know, so that they
   * cannot reach it.
   */
  misaddressed: (network: string, address: string, actualMac: string, expectedMac: string) =>
    toFact('misaddressed', [network, address, actualMac, expectedMac]),
  /** Only reported if somebody has changed the rules of the nftables table. The node then restores them. */
  altered: (table: string) => toFact('altered', [table]),
  /** Only reported if the host's routing diverts packets of a network. */
  diverted: (text: string, advice: string) => toFact('diverted', [text, advice]),
  /** Only reported for a peer node that does not answer probes. */
  silent: (addr: string, port: number, isEncrypted: boolean) => toFact('silent', [addr, port, isEncrypted]),
  /**
   * Only reported if the network path to a peer node silently drops large packets. `fittingMtu` is the largest network
   * MTU that the path carries.
   */
  blackHole: (addr: string, arrivingSize: number, needed: number, fittingMtu: number) =>
    toFact('black_hole', [addr, arrivingSize, needed, fittingMtu]),
  /** A node that may send VXLAN packets to this one. */
  member: (addr: string) => toFact('member', [addr]),
  /** The WireGuard key of a peer node. */
  tunnel: (addr: string, key: string) => toFact('tunnel', [addr, key]),
  virtualIp: (network: string, addr: string, backends: readonly string[]) =>
    toFact('virtual_ip', [network, addr, ...backends]),
  port: (key: string, backends: readonly string[]) => toFact('port', [key, ...backends]),
  name: (network: string, name: string, answers: readonly string[]) => toFact('name', [network, name, ...answers]),
  /** A record that the node ignores, because it has invalid values. */
  unused: (record: string, why: string) => toFact('unused', [record, why]),
};

/** Two facts are equal if their keys are. */
export const getNetworkFactKey = ({ code, values }: NetworkFact): string => JSON.stringify([code, values]);

/** Sorts the facts, and drops duplicates. */
export function normalizeNetworkFacts(all: readonly NetworkFact[]): NetworkFact[] {
  const byKey = new Map(all.map((fact) => [getNetworkFactKey(fact), fact]));
  return [...byKey.keys()].sort().flatMap((key) => byKey.get(key) ?? []);
}

export const formatMtuOption = (mtu: number): string => `--opt ${NETWORK_OPTIONS.mtu}=${mtu}`;

/** Returns the expected facts of the node `selfNodeId`, sorted. */
export function computeNetworkFacts(records: NetworkRecords, selfNodeId: string): NetworkFact[] {
  const facts: NetworkFact[] = [];
  const getNetworkName = (networkId: string): string => records.networks.get(networkId)?.name ?? networkId;
  for (const { name, vni, data_path_port, ipam } of records.networks.values())
    facts.push(createFact.network(name, vni, data_path_port, ipam));
  for (const { network_id, node_id, addresses, mac } of records.endpoints.values()) {
    const peer = records.peers.get(node_id);
    const network = records.networks.get(network_id);
    const peerAddress = network && peer && getPeerVxlanAddress(network, peer);
    if (node_id === selfNodeId || peerAddress === undefined) continue;
    for (const address of addresses)
      facts.push(createFact.remote(getNetworkName(network_id), address, mac, peerAddress));
  }
  const ingressNetworks = listIngressNetworks(records);
  const hasEncryptedNetwork = [...records.networks.values()].some(isEncrypted);
  for (const peer of records.peers.values()) {
    const { addr, ingress_address, ingress_address6, ingress_mac, wireguard_key: key } = peer;
    facts.push(createFact.member(addr));
    if (hasEncryptedNetwork && key !== '') facts.push(createFact.tunnel(addr, key));
    for (const network of ingressNetworks) {
      const peerAddress = getPeerVxlanAddress(network, peer);
      for (const address of [ingress_address, ingress_address6])
        if (address !== '' && peerAddress !== undefined)
          facts.push(createFact.remote(network.name, address, ingress_mac, peerAddress));
    }
  }
  for (const { key, network, backends } of listVirtualIpBackends(records))
    facts.push(createFact.virtualIp(network, key, backends));
  for (const { key, backends } of listPublishedPortBackends(records)) facts.push(createFact.port(key, backends));
  for (const [network, names] of buildNameTables(records))
    for (const [name, answers] of names) facts.push(createFact.name(getNetworkName(network), name, answers));
  return normalizeNetworkFacts(facts);
}

/** Returns the ingress network and the networks that extend its address range. */
const listIngressNetworks = ({ networks }: NetworkRecords): NodeNetwork[] =>
  [...networks.values()].filter(({ ingress }) => ingress);

/** Returns the IPv4 addresses of the backends of each virtual IP. */
export function listVirtualIpBackends(
  records: NetworkRecords,
): (LoadBalancerEntry & { networkId: string; network: string })[] {
  const byService = groupBackends(records);
  return [...records.services.values()].flatMap(({ key, network_id, virtual_ip }) => {
    const network = records.networks.get(network_id);
    if (virtual_ip === '' || !network) return [];
    const backends = listAddressesOfFamily(0, byService.get(key) ?? []);
    return [{ key: virtual_ip, networkId: network_id, network: network.name, backends }];
  });
}

/**
 * Returns the backends of each published port: the service's serving endpoints in the ingress network, with the target
 * port.
 */
export function listPublishedPortBackends(records: NetworkRecords): (LoadBalancerEntry & { port: PublishedPort })[] {
  const ingressNetworks = listIngressNetworks(records);
  if (ingressNetworks.length === 0) return [];
  const byService = groupBackends(records);
  return [...records.ports.values()].map((port) => {
    const endpoints = ingressNetworks.flatMap(({ id }) => byService.get(`${port.service_id}/${id}`) ?? []);
    const ipv4 = listAddressesOfFamily(0, endpoints);
    const ipv6 = listAddressesOfFamily(1, endpoints);
    // Adds IPv6 backends only if all endpoints have an IPv6 address. A port that is published at only one host address
    // (`host_ip`) is always IPv4.
    const hasIpv6 = port.host_ip === '' && ipv6.length === ipv4.length;
    const backends = [...ipv4, ...(hasIpv6 ? ipv6.map((address) => `[${address}]`) : [])];
    return { key: port.key, port, backends: backends.map((address) => `${address}:${port.target_port}`) };
  });
}

/**
 * Who gets a DNS name if several claim it, highest priority first. Within a network, only the claims of the highest
 * priority count. Some DNS names, such as that of a slot, pass from a task to its replacement. While one of the two is
 * starting or stopping, such a name resolves to the task that is serving. "idle task" means a task that is not serving,
 * and "by hand" a standalone container.
 */
const NAME_PRIORITIES = ['service', 'serving task', 'idle task', 'by hand'] as const;
type NamePriority = (typeof NAME_PRIORITIES)[number];
/** The network's id, the name, and the addresses that it should resolve to. */
type NameClaim = [string, string, readonly string[]];

/**
 * Returns the addresses of all DNS names, by network id and lower-case name. If several claims of the same priority
 * share a name, it resolves to all their addresses. With `onlyNetworkId`, computes just that network, which is much
 * cheaper.
 */
export function buildNameTables(records: NetworkRecords, onlyNetworkId?: string): Map<string, Map<string, string[]>> {
  const claims = listNameClaims(records, onlyNetworkId);
  const tables = new Map<string, Map<string, { rank: NamePriority; addresses: string[] }>>();
  for (const rank of NAME_PRIORITIES) {
    for (const [networkId, name, addresses] of claims[rank]) {
      const network = records.networks.get(networkId);
      if (!network || network.ingress || name === '') continue; // the ingress network has no names
      const names = tables.get(networkId) ?? new Map<string, { rank: NamePriority; addresses: string[] }>();
      tables.set(networkId, names);
      const key = name.toLowerCase();
      const known = names.get(key);
      if (!known) names.set(key, { rank, addresses: [...addresses] });
      else if (known.rank === rank) for (const address of addresses) known.addresses.push(address);
    }
  }
  return new Map([...tables].map(([networkId, names]) => [networkId, sortNameAddresses(names)]));
}

/** Sorts the addresses of each name. Nearly all names of a large network have only one address, and are skipped. */
function sortNameAddresses(names: ReadonlyMap<string, { addresses: string[] }>): Map<string, string[]> {
  const sorted = new Map<string, string[]>();
  for (const [name, { addresses }] of names)
    sorted.set(name, addresses.length > 1 ? sortAddresses(new Set(addresses)) : addresses);
  return sorted;
}

/**
 * Lists all claims to DNS names. An endpoint without a task id is a standalone container, a service without a virtual
 * IP resolves to its tasks, and `lasting_names` are the DNS names that pass from a task to its replacement.
 */
function listNameClaims(records: NetworkRecords, onlyNetworkId?: string): Record<NamePriority, NameClaim[]> {
  const claims: Record<NamePriority, NameClaim[]> = { service: [], 'serving task': [], 'idle task': [], 'by hand': [] };
  const byService = groupBackends(records, onlyNetworkId);
  for (const { key, network_id, name, aliases, virtual_ip } of records.services.values()) {
    if (onlyNetworkId !== undefined && network_id !== onlyNetworkId) continue;
    const tasks = (byService.get(key) ?? []).flatMap(({ addresses }) => addresses);
    for (const alias of [name, ...aliases]) {
      claims.service.push([network_id, alias, virtual_ip === '' ? tasks : [virtual_ip]]);
      claims.service.push([network_id, `tasks.${alias}`, tasks]);
    }
  }
  for (const endpoint of records.endpoints.values()) {
    const { network_id, task_id, name, aliases, lasting_names, addresses } = endpoint;
    if (onlyNetworkId !== undefined && network_id !== onlyNetworkId) continue;
    if (task_id === '') {
      for (const alias of [name, ...aliases]) claims['by hand'].push([network_id, alias, addresses]);
    } else {
      claims.service.push([network_id, name, addresses]);
      const rank = endpoint.serving ? 'serving task' : 'idle task';
      for (const alias of lasting_names) claims[rank].push([network_id, alias, addresses]);
    }
  }
  return claims;
}

/**
 * Returns those of a service's endpoints in a network that get its new connections. No endpoint of the ingress network
 * is `starting`.
 */
export function selectBackends(endpoints: readonly NetworkEndpoint[]): NetworkEndpoint[] {
  const serving = endpoints.filter((endpoint) => endpoint.serving);
  return serving.length > 0 ? serving : endpoints.filter(({ starting }) => starting);
}

/** Groups the backends by the key of their service's record. With `onlyNetworkId`, includes just that network. */
function groupBackends({ endpoints }: NetworkRecords, onlyNetworkId?: string): Map<string, NetworkEndpoint[]> {
  const included = [...endpoints.values()].filter(({ network_id }) => (onlyNetworkId ?? network_id) === network_id);
  const groups = Map.groupBy(included, ({ service_id, network_id }) => `${service_id}/${network_id}`);
  return new Map([...groups].map(([key, group]) => [key, selectBackends(group)]));
}

/** `familyIndex` is 0 for IPv4, and 1 for IPv6, which not all networks have. */
const listAddressesOfFamily = (familyIndex: 0 | 1, endpoints: readonly NetworkEndpoint[]): string[] =>
  sortAddresses(new Set(endpoints.flatMap(({ addresses }) => addresses.slice(familyIndex, familyIndex + 1))));

const sortAddresses = (addresses: ReadonlySet<string>): string[] => [...addresses].sort();

/**
 * Returns a container's MAC address: 02:42 and the four bytes of its IPv4 address. Engines up to 27 assign this address
 * by default, and newer engines are configured to.
 */
export function computeContainerMac(ipv4: string): string {
  return formatMac('02:42', ipv4);
}
/**
 * Returns the MAC address of a node's bridge in the ingress network. It shows other nodes through which node a packet
 * came in.
 */
export function computeBridgeMac(ingressAddress: string): string {
  return formatMac('02:53', ingressAddress);
}

function formatMac(prefix: string, ipv4: string): string {
  return [prefix, ...ipv4.split('.').map((part) => Number(part).toString(16).padStart(2, '0'))].join(':');
}
