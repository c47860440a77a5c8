/**
 * Computes the kernel entries that the managers' network records need: elements of nftables sets and maps (declared in
 * host/network/table.ts), forwarding entries, neighbours, and addresses of bridges. Pure.
 *
 * A record describes a network, a peer (another node), an endpoint (a container in a network), a service or a published
 * port. Each record has its own entries, so the cost of a change depends only on its size. The first word of an entry's
 * key is its kind. The "mesh" is the ingress network, with the networks that extend it by more addresses. Sets whose
 * names end in 6 are for IPv6.
 */
import type { NetworkEndpoint } from '../../proto/gen/swarm/v1/NetworkEndpoint.js';
import type { NetworkPeer } from '../../proto/gen/swarm/v1/NetworkPeer.js';
import type { NodeNetwork } from '../../proto/gen/swarm/v1/NodeNetwork.js';
import type { PublishedPort } from '../../proto/gen/swarm/v1/PublishedPort.js';
import type { NetworkService } from '../../proto/gen/swarm/v1/NetworkService.js';
import { stripPrefixLength, canonicalizeAddress, canonicalizeSubnet } from '../../lib/ip.js';
import { formatMarkChainName, computeConnmark } from '../../host/network/mark.js';
import {
  getPeerVxlanAddress,
  hasBothTransports,
  getPeerTunnelAddress,
  usesTunnel,
  getWireguardPort,
} from '../../model/network/encryption.js';
import { getBridgeName, getTunnelVxlanName, getVxlanName } from '../../host/network/device-names.js';
import { getRecordKind, type NetworkRecordIndex, type NetworkRecordId } from './records.js';
import { formatBalancerChainName, type SetName } from '../../host/network/table.js';

/** The values of kernel entries, by key. The value is "" if an entry has none, such as an element of a set. */
export type KernelEntries = Map<string, string>;

/** Builds the key of each kind of entry. */
export const entryKey = {
  /** An address of a bridge, such as "10.0.1.2/32". */
  address: (device: string, address: string) => `address ${device} ${address}`,
  /**
   * A forwarding entry of a VXLAN device. Its value is the VTEP (the peer's tunnel address) behind which the MAC
   * address is.
   */
  forward: (device: string, mac: string) => `forward ${device} ${mac}`,
  /** The matching entry of the bridge, which leads to the VXLAN device. */
  port: (device: string, mac: string) => `port ${device} ${mac}`,
  neighbour: (device: string, address: string) => `neighbour ${device} ${address}`,
  chain: (name: string) => `chain ${name}`,
  element: (set: SetName, ...parts: (string | number)[]) => `element ${set} ${parts.join(' . ')}`,
};

/** Returns the kernel entries that one record needs, given the other records. */
export function computeRecordEntries(
  recordId: NetworkRecordId,
  records: NetworkRecordIndex,
  nodeId: string,
): KernelEntries {
  const entries: KernelEntries = new Map();
  const key = recordId.slice(recordId.indexOf('/') + 1);
  switch (getRecordKind(recordId)) {
    case 'network':
      ifDefined(records.networks.get(key), (network) => addNetworkEntries(entries, network));
      break;
    case 'pair':
      break; // the state of the WireGuard tunnel to a peer; it only affects that peer's entries
    case 'peer':
      ifDefined(records.peers.get(key), (peer) => addPeerEntries(entries, peer, records));
      break;
    case 'endpoint':
      ifDefined(records.endpoints.get(key), (endpoint) => addEndpointEntries(entries, endpoint, records, nodeId));
      break;
    case 'service':
      ifDefined(records.services.get(key), (service) => addServiceEntries(entries, service, records));
      break;
    case 'port':
      ifDefined(records.ports.get(key), (port) => addPortEntries(entries, port, records));
      break;
  }
  return entries;
}

const ifDefined = <T>(record: T | undefined, add: (record: T) => void): void => {
  if (record !== undefined) add(record);
};
const isIpv6 = (address: string): boolean => address.includes(':');

/**
 * Adds a network to the nftables sets. `pairs` allows traffic within one bridge. `nets` has the subnets of overlay
 * networks, and `inside` those of all the engine's networks. `ranges` has the addresses for standalone containers
 * (`docker run`), and `nodes` the nodes' addresses in the ingress network.
 */
function addNetworkEntries(entries: KernelEntries, network: NodeNetwork): void {
  const { vni, ipam, ingress, internal, node_address, node_address6, data_path_port, range } = network;
  const bridge = getBridgeName(vni);
  entries.set(entryKey.element('bridges', bridge), '');
  entries.set(entryKey.element('pairs', bridge, bridge), '');
  entries.set(entryKey.element('vxlan_ports', data_path_port), '');
  if (usesTunnel(network))
    for (const set of ['vxlan_ports', 'tunnel_ports'] as const)
      entries.set(entryKey.element(set, getWireguardPort(data_path_port)), '');
  for (const { subnet, gateway } of ipam) {
    const canonical = canonicalizeSubnet(subnet);
    if (isIpv6(subnet)) {
      entries.set(entryKey.element('nets6', canonical), '');
      entries.set(entryKey.element('inside6', canonical), '');
      continue;
    }
    entries.set(entryKey.element('nets', canonical), '');
    entries.set(entryKey.element('inside', canonical), '');
    entries.set(entryKey.element('gateways', bridge, gateway), '');
  }
  if (internal) entries.set(entryKey.element('internal', bridge), '');
  if (range !== '') entries.set(entryKey.element('ranges', canonicalizeSubnet(range)), '');
  if (!ingress) return;
  entries.set(entryKey.element('ingress', bridge), '');
  if (node_address === '') return;
  const ownAddress = stripPrefixLength(node_address);
  entries.set(entryKey.address(bridge, `${ownAddress}/32`), '');
  entries.set(entryKey.element('gateways', bridge, ownAddress), '');
  entries.set(entryKey.element('nodes', ownAddress), '');
  entries.set(entryKey.element('node_addresses', bridge), ownAddress);
  if (node_address6 === '') return;
  const ownAddress6 = canonicalizeAddress(stripPrefixLength(node_address6));
  entries.set(entryKey.address(bridge, `${ownAddress6}/128`), '');
  entries.set(entryKey.element('nodes6', ownAddress6), '');
  entries.set(entryKey.element('node_addresses6', bridge), ownAddress6);
}

/**
 * Adds another node to the nftables sets and maps. `members` has the host addresses of other nodes, and `plain` those
 * that may send unencrypted VXLAN. `marks` gives a connection the conntrack mark of the node through which it came in,
 * and `back` sends its replies to that node.
 */
function addPeerEntries(entries: KernelEntries, peer: NetworkPeer, records: NetworkRecordIndex): void {
  const { mesh } = records;
  const { addr, ingress_address, ingress_address6, ingress_mac } = peer;
  entries.set(entryKey.element(isIpv6(addr) ? 'members6' : 'members', canonicalizeAddress(addr)), '');
  if (records.acceptsPlainFrom(peer.node_id))
    entries.set(entryKey.element(isIpv6(addr) ? 'plain6' : 'plain', canonicalizeAddress(addr)), '');
  if (mesh.length === 0 || ingress_address === '') return;
  const addresses6 = ingress_address6 === '' ? [] : [canonicalizeAddress(ingress_address6)];
  for (const network of mesh)
    addRemoteEntries(entries, findNextHop(peer, network, records), {
      addresses: [ingress_address, ...addresses6],
      mac: ingress_mac,
    });
  const mark = computeConnmark(ingress_address);
  entries.set(entryKey.element('nodes', ingress_address), '');
  for (const address of addresses6) entries.set(entryKey.element('nodes6', address), '');
  entries.set(entryKey.chain(formatMarkChainName(mark)), '');
  entries.set(entryKey.element('marks', ingress_mac), `goto ${formatMarkChainName(mark)}`);
  entries.set(entryKey.element('back', mark), ingress_mac);
}

/**
 * A local container goes into the set `self`, so that it can reach itself through a virtual IP. A remote container gets
 * a neighbour and forwarding entries.
 */
function addEndpointEntries(
  entries: KernelEntries,
  endpoint: NetworkEndpoint,
  records: NetworkRecordIndex,
  nodeId: string,
): void {
  const { networks, peers } = records;
  const { network_id, node_id, addresses, mac } = endpoint;
  const network = networks.get(network_id);
  if (!network) return;
  if (node_id === nodeId) {
    for (const address of addresses.map(canonicalizeAddress))
      entries.set(entryKey.element(isIpv6(address) ? 'self6' : 'self', address, address), '');
    return;
  }
  const peer = peers.get(node_id);
  if (peer) addRemoteEntries(entries, findNextHop(peer, network, records), { addresses, mac });
}

/**
 * The VXLAN device for a peer's packets, and the peer's VTEP address. A network with "both transports" has two such
 * devices: one for plain VXLAN, and one for VXLAN inside the WireGuard tunnel. `vtep` is undefined if the peer cannot
 * be reached.
 */
interface NextHop {
  device: string;
  vtep: string | undefined;
}
const findNextHop = (peer: NetworkPeer, network: NodeNetwork, records: NetworkRecordIndex): NextHop =>
  hasBothTransports(network) && records.getTransport(peer.node_id) === 'tunnel'
    ? { device: getTunnelVxlanName(network.vni), vtep: getPeerTunnelAddress(peer) }
    : { device: getVxlanName(network.vni), vtep: getPeerVxlanAddress(network, peer) };

function addRemoteEntries(
  entries: KernelEntries,
  { device, vtep }: NextHop,
  { addresses, mac }: { addresses: readonly string[]; mac: string },
): void {
  if (vtep === undefined) return;
  entries.set(entryKey.forward(device, mac), canonicalizeAddress(vtep));
  entries.set(entryKey.port(device, mac), '');
  for (const address of addresses) entries.set(entryKey.neighbour(device, canonicalizeAddress(address)), mac);
}

/**
 * Load-balances a service's virtual IP. The nftables map `vips` sends the IP's packets to the chain that chooses a
 * backend ('n' marks such chains in their names). The set `led_vips` lists the virtual IPs that have backends.
 */
function addServiceEntries(
  entries: KernelEntries,
  { key, network_id, virtual_ip, sticky }: NetworkService,
  records: NetworkRecordIndex,
): void {
  const network = records.networks.get(network_id);
  if (!network || virtual_ip === '') return;
  const bridge = getBridgeName(network.vni);
  entries.set(entryKey.address(bridge, `${virtual_ip}/32`), '');
  const backends = records.listBackends(key);
  if (backends.length === 0) return; // packets to the address are then refused
  const chain = formatBalancerChainName('n', [virtual_ip], backends.length, sticky);
  entries.set(entryKey.chain(chain), '');
  entries.set(entryKey.element('vips', bridge, virtual_ip), `goto ${chain}`);
  entries.set(entryKey.element('led_vips', bridge, virtual_ip), '');
  for (const [i, backend] of backends.entries()) entries.set(entryKey.element('backends', virtual_ip, i), backend);
}

/**
 * The set `idle` lists the published ports without backends, and `led` those with backends. A port that is published on
 * only one host address uses the sets with `_at`, and its load-balancing chain has 'a' in its name instead of 'p'.
 */
function addPortEntries(entries: KernelEntries, port: PublishedPort, records: NetworkRecordIndex): void {
  const { service_id, protocol, published_port: published, target_port, host_ip: hostIp, sticky } = port;
  if (records.mesh.length === 0 || isIpv6(hostIp)) return;
  const backends = records.listPortBackends(service_id, 4);
  const keyParts = [...(hostIp === '' ? [] : [hostIp]), protocol, published];
  const [idleSet, translatedSet, portMap, targetMap, backendMap, frontendKind] =
    hostIp === ''
      ? (['idle', 'led', 'ports', 'port_targets', 'port_backends', 'p'] as const)
      : (['idle_at', 'led_at', 'ports_at', 'port_at_targets', 'port_at_backends', 'a'] as const);
  if (backends.length === 0) {
    entries.set(entryKey.element(idleSet, ...keyParts), '');
    return;
  }
  const chain = formatBalancerChainName(frontendKind, keyParts, backends.length, sticky);
  entries.set(entryKey.chain(chain), '');
  entries.set(entryKey.element(translatedSet, ...keyParts), '');
  entries.set(entryKey.element(portMap, ...keyParts), `goto ${chain}`);
  entries.set(entryKey.element(targetMap, ...keyParts), String(target_port));
  for (const [i, backend] of backends.entries()) entries.set(entryKey.element(backendMap, ...keyParts, i), backend);
  const backends6 = records.listPortBackends(service_id, 6);
  // One chain chooses the backend for both IP families, so both must have the same number of backends.
  if (hostIp !== '' || backends6.length !== backends.length) return;
  entries.set(entryKey.element('led6', ...keyParts), '');
  for (const [i, backend] of backends6.entries())
    entries.set(entryKey.element('port_backends6', ...keyParts, i), backend);
}
