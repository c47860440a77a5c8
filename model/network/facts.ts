/**
 * The facts that must hold on a node, given its network records. A manager derives them from the store. A node reads
 * its own back from its kernel and its table of names. `swarm network verify` compares their codes and values, and
 * prints the differences as the sentences of fact-text.ts. Pure.
 */
import { groupBy } from '../../lib/group-by.js';
import type { NetworkEndpoint } from '../../proto/gen/swarm/v1/NetworkEndpoint.js';
import type { NetworkFact } from '../../proto/gen/swarm/v1/NetworkFact.js';
import type { NetworkPeer } from '../../proto/gen/swarm/v1/NetworkPeer.js';
import type { NetworkService } from '../../proto/gen/swarm/v1/NetworkService.js';
import type { NodeNetwork } from '../../proto/gen/swarm/v1/NodeNetwork.js';
import type { PublishedPort } from '../../proto/gen/swarm/v1/PublishedPort.js';
import { endOf, isEncrypted } from './encryption.js';
import { NETWORK_OPTIONS } from './options.js';

/**
 * All network records that the managers have sent to a node, by their keys. An endpoint is a container's attachment to
 * a network.
 */
export interface NetworkRecords {
  readonly networks: ReadonlyMap<string, NodeNetwork>;
  readonly endpoints: ReadonlyMap<string, NetworkEndpoint>;
  readonly services: ReadonlyMap<string, NetworkService>;
  readonly ports: ReadonlyMap<string, PublishedPort>;
  readonly peers: ReadonlyMap<string, NetworkPeer>;
}

/** The backends for new connections to one virtual IP, or to one published port. */
export interface Balanced {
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

const createFact = (code: NetworkFactCode, values: readonly (string | number | boolean)[]): NetworkFact => ({
  code,
  values: values.map(String),
});

/** Nodes and managers of different versions compare these, so the codes and the order of their values must stay. */
export const facts = {
  network: (name: string, vni: number, port: number, subnets: readonly { subnet: string; gateway: string }[]) =>
    createFact('network', [name, vni, port, ...subnets.flatMap(({ subnet, gateway }) => [subnet, gateway])]),
  /** An address of another node's container, or of another node itself in the ingress network. */
  remote: (network: string, address: string, mac: string, at: string) =>
    createFact('remote', [network, address, mac, at]),
  /**
   * Reported for a container of the node itself, if its engine gave it another hardware address than the other nodes
   * know, so that they cannot reach it.
   */
  misaddressed: (network: string, address: string, has: string, known: string) =>
    createFact('misaddressed', [network, address, has, known]),
  /** Only reported if somebody has changed the rules of the nftables table. The node then restores them. */
  altered: (table: string) => createFact('altered', [table]),
  /** Only reported if the host's routing diverts packets of a network. */
  diverted: (text: string, advice: string) => createFact('diverted', [text, advice]),
  /** Only reported for a member that does not answer probes. */
  silent: (addr: string, port: number, isEncrypted: boolean) => createFact('silent', [addr, port, isEncrypted]),
  /** Only reported for a member whose path drops large packets. `fitting`: the largest MTU of a network that it carries. */
  blackHole: (addr: string, arrives: number, needed: number, fitting: number) =>
    createFact('black_hole', [addr, arrives, needed, fitting]),
  /** A node that may send VXLAN packets to this one. */
  member: (addr: string) => createFact('member', [addr]),
  /** The WireGuard key of a member. */
  tunnel: (addr: string, key: string) => createFact('tunnel', [addr, key]),
  virtualIp: (network: string, addr: string, backends: readonly string[]) =>
    createFact('virtual_ip', [network, addr, ...backends]),
  port: (key: string, backends: readonly string[]) => createFact('port', [key, ...backends]),
  name: (network: string, name: string, answers: readonly string[]) => createFact('name', [network, name, ...answers]),
  /** A record that the node ignores, because it has invalid values. */
  unused: (record: string, why: string) => createFact('unused', [record, why]),
};

/** Two facts are equal if their keys are. */
export const getNetworkFactKey = ({ code, values }: NetworkFact): string => JSON.stringify([code, values]);

/** Sorts the facts, and drops duplicates. */
export function normalizeNetworkFacts(all: readonly NetworkFact[]): NetworkFact[] {
  const byKey = new Map(all.map((fact) => [getNetworkFactKey(fact), fact]));
  return [...byKey.keys()].sort().flatMap((key) => byKey.get(key) ?? []);
}

export const mtuOption = (mtu: number): string => `--opt ${NETWORK_OPTIONS.mtu}=${mtu}`;

/** Returns the expected facts of the node `selfNodeId`, sorted. */
export function factsOf(records: NetworkRecords, self: string): NetworkFact[] {
  const found: NetworkFact[] = [];
  const nameOf = (networkId: string): string => records.networks.get(networkId)?.name ?? networkId;
  for (const { name, vni, data_path_port, ipam } of records.networks.values())
    found.push(facts.network(name, vni, data_path_port, ipam));
  for (const { network_id, node_id, addresses, mac } of records.endpoints.values()) {
    const peer = records.peers.get(node_id);
    const network = records.networks.get(network_id);
    const at = network && peer && endOf(network, peer);
    if (node_id === self || at === undefined) continue;
    for (const address of addresses) found.push(facts.remote(nameOf(network_id), address, mac, at));
  }
  const mesh = meshOf(records);
  const encrypts = [...records.networks.values()].some(isEncrypted);
  for (const peer of records.peers.values()) {
    const { addr, ingress_address, ingress_address6, ingress_mac, wireguard_key: key } = peer;
    found.push(facts.member(addr));
    if (encrypts && key !== '') found.push(facts.tunnel(addr, key));
    for (const network of mesh) {
      const at = endOf(network, peer);
      for (const address of [ingress_address, ingress_address6])
        if (address !== '' && at !== undefined) found.push(facts.remote(network.name, address, ingress_mac, at));
    }
  }
  for (const { key, network, backends } of virtualIps(records)) found.push(facts.virtualIp(network, key, backends));
  for (const { key, backends } of publishedPorts(records)) found.push(facts.port(key, backends));
  for (const [network, names] of namesOf(records))
    for (const [name, answers] of names) found.push(facts.name(nameOf(network), name, answers));
  return normalizeNetworkFacts(found);
}

/** Returns the ingress network and the networks that extend its address range. */
const meshOf = ({ networks }: NetworkRecords): NodeNetwork[] => [...networks.values()].filter(({ ingress }) => ingress);

/** Returns the backends of each virtual IP: the IPv4 addresses of the service's serving endpoints in that network. */
export function virtualIps(records: NetworkRecords): (Balanced & { networkId: string; network: string })[] {
  const serving = servingByService(records);
  return [...records.services.values()].flatMap(({ key, network_id, virtual_ip }) => {
    const network = records.networks.get(network_id);
    if (virtual_ip === '' || !network) return [];
    const backends = addressesAt(0, serving.get(key) ?? []);
    return [{ key: virtual_ip, networkId: network_id, network: network.name, backends }];
  });
}

/**
 * Returns the backends of each published port: the service's serving endpoints in the ingress network, with the target
 * port.
 */
export function publishedPorts(records: NetworkRecords): (Balanced & { port: PublishedPort })[] {
  const mesh = meshOf(records);
  if (mesh.length === 0) return [];
  const serving = servingByService(records);
  return [...records.ports.values()].map((port) => {
    const endpoints = mesh.flatMap(({ id }) => serving.get(`${port.service_id}/${id}`) ?? []);
    const ipv4 = addressesAt(0, endpoints);
    const ipv6 = addressesAt(1, endpoints);
    // A port that is published at only one host address is always IPv4.
    const hasIpv6 = port.host_ip === '' && ipv6.length === ipv4.length;
    const backends = [...ipv4, ...(hasIpv6 ? ipv6.map((address) => `[${address}]`) : [])];
    return { key: port.key, port, backends: backends.map((address) => `${address}:${port.target_port}`) };
  });
}

/**
 * Who gets a DNS name if several claim it, highest priority first. Within a network, only the claims of the highest
 * priority count. So a task that is starting or stopping leaves its stable names (such as that of its slot) to a task
 * that is serving. "by hand" means a standalone container.
 */
const RANKS = ['service', 'serving task', 'idle task', 'by hand'] as const;
type Rank = (typeof RANKS)[number];
/** The network's id, the name, and the addresses that it should resolve to. */
type Claim = [string, string, readonly string[]];

/**
 * Returns the addresses of all DNS names, by network id and lower-case name. If several claims of the same priority
 * share a name, it resolves to all their addresses. With `onlyNetworkId`, computes just that network, which is much
 * cheaper.
 */
export function namesOf(records: NetworkRecords, only?: string): Map<string, Map<string, string[]>> {
  const claims = claimsOf(records, only);
  const found = new Map<string, Map<string, { rank: Rank; addresses: string[] }>>();
  for (const rank of RANKS) {
    for (const [networkId, name, addresses] of claims[rank]) {
      const network = records.networks.get(networkId);
      if (!network || network.ingress || name === '') continue; // the ingress network has no names
      const names = found.get(networkId) ?? new Map<string, { rank: Rank; addresses: string[] }>();
      found.set(networkId, names);
      const key = name.toLowerCase();
      const known = names.get(key);
      if (!known) names.set(key, { rank, addresses: [...addresses] });
      else if (known.rank === rank) for (const address of addresses) known.addresses.push(address);
    }
  }
  return new Map([...found].map(([networkId, names]) => [networkId, inOrder(names)]));
}

/** Sorts the addresses of each name. Nearly all names of a large network have only one address, and are skipped. */
function inOrder(names: ReadonlyMap<string, { addresses: string[] }>): Map<string, string[]> {
  const sorted = new Map<string, string[]>();
  for (const [name, { addresses }] of names)
    sorted.set(name, addresses.length > 1 ? ordered(new Set(addresses)) : addresses);
  return sorted;
}

function claimsOf(records: NetworkRecords, only?: string): Record<Rank, Claim[]> {
  const claims: Record<Rank, Claim[]> = { service: [], 'serving task': [], 'idle task': [], 'by hand': [] };
  const serving = servingByService(records, only);
  for (const { key, network_id, name, aliases, virtual_ip } of records.services.values()) {
    if (only !== undefined && network_id !== only) continue;
    const tasks = (serving.get(key) ?? []).flatMap(({ addresses }) => addresses);
    for (const each of [name, ...aliases]) {
      claims.service.push([network_id, each, virtual_ip === '' ? tasks : [virtual_ip]]);
      claims.service.push([network_id, `tasks.${each}`, tasks]);
    }
  }
  for (const endpoint of records.endpoints.values()) {
    const { network_id, task_id, name, aliases, lasting_names, addresses } = endpoint;
    if (only !== undefined && network_id !== only) continue;
    if (task_id === '') {
      for (const each of [name, ...aliases]) claims['by hand'].push([network_id, each, addresses]);
    } else {
      claims.service.push([network_id, name, addresses]);
      const rank = endpoint.serving ? 'serving task' : 'idle task';
      for (const each of lasting_names) claims[rank].push([network_id, each, addresses]);
    }
  }
  return claims;
}

/**
 * Groups the serving endpoints by the key of their service's record. With `onlyNetworkId`, includes just that network.
 */
function servingByService({ endpoints }: NetworkRecords, only?: string): Map<string, NetworkEndpoint[]> {
  const serving = [...endpoints.values()].filter(
    (endpoint) => endpoint.serving && (only === undefined || endpoint.network_id === only),
  );
  return groupBy(serving, ({ service_id, network_id }) => `${service_id}/${network_id}`);
}

/** `familyIndex` is 0 for IPv4, and 1 for IPv6, which not all networks have. */
const addressesAt = (at: 0 | 1, endpoints: readonly NetworkEndpoint[]): string[] =>
  ordered(new Set(endpoints.flatMap(({ addresses }) => addresses.slice(at, at + 1))));

const ordered = (addresses: ReadonlySet<string>): string[] => [...addresses].sort();

/**
 * Returns a container's MAC address: 02:42 and the four bytes of its IPv4 address. Engines up to 27 assign this address
 * by default, and newer engines are configured to.
 */
export function macOf(ipv4: string): string {
  return hardwareAddress('02:42', ipv4);
}
/**
 * Returns the MAC address of a node's bridge in the ingress network. It shows other nodes through which node a packet
 * came in.
 */
export function bridgeMacOf(ingressAddress: string): string {
  return hardwareAddress('02:53', ingressAddress);
}

function hardwareAddress(prefix: string, ipv4: string): string {
  return [prefix, ...ipv4.split('.').map((part) => Number(part).toString(16).padStart(2, '0'))].join(':');
}
