/**
 * Computes the kernel entries that the managers' network records need: elements of nftables sets and maps (described in
 * host/network/table.ts), forwarding entries, neighbours, and addresses of bridges. Pure.
 *
 * Each record has its own entries, so the cost of a change depends only on its size. The first word of an entry's key
 * is its kind. batches.ts writes and removes entries, and readback.ts reads them. The "mesh" is the ingress network
 * with its extensions.
 */
import type { NetworkEndpoint } from '../../proto/gen/swarm/v1/NetworkEndpoint.js';
import type { NetworkPeer } from '../../proto/gen/swarm/v1/NetworkPeer.js';
import type { NodeNetwork } from '../../proto/gen/swarm/v1/NodeNetwork.js';
import type { PublishedPort } from '../../proto/gen/swarm/v1/PublishedPort.js';
import type { NetworkService } from '../../proto/gen/swarm/v1/NetworkService.js';
import { addressPart, canonicalAddress, canonicalSubnet } from '../../lib/ip.js';
import { fromChain, markOf } from '../../host/network/mark.js';
import { endOf, hasBothTransports, tunnelEndOf, usesTunnel, wireguardPortOf } from '../../model/network/encryption.js';
import { bridgeOf, tunneledOf, vxlanOf } from '../../host/network/names-of-devices.js';
import { kindOf, type Records, type Unit } from './records.js';
import { chainFor, type SetName } from '../../host/network/table.js';

/** The values of kernel entries, by key. */
export type Part = Map<string, string>;

/** Builds the key of each kind of entry. */
export const entry = {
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
export function partOf(unit: Unit, records: Records, self: string): Part {
  const part: Part = new Map();
  const key = unit.slice(unit.indexOf('/') + 1);
  switch (kindOf(unit)) {
    case 'network':
      given(records.networks.get(key), (network) => network_(part, network));
      break;
    case 'pair':
      break; // only affects the entries of its peer record
    case 'peer':
      given(records.peers.get(key), (peer) => peer_(part, peer, records));
      break;
    case 'endpoint':
      given(records.endpoints.get(key), (endpoint) => endpoint_(part, endpoint, records, self));
      break;
    case 'service':
      given(records.services.get(key), (service) => service_(part, service, records));
      break;
    case 'port':
      given(records.ports.get(key), (port) => port_(part, port, records));
      break;
  }
  return part;
}

const given = <T>(record: T | undefined, add: (record: T) => void): void => {
  if (record !== undefined) add(record);
};
const isIpv6 = (address: string): boolean => address.includes(':');

function network_(part: Part, network: NodeNetwork): void {
  const { vni, ipam, ingress, internal, node_address, node_address6, data_path_port, range } = network;
  const bridge = bridgeOf(vni);
  part.set(entry.element('bridges', bridge), '');
  part.set(entry.element('pairs', bridge, bridge), '');
  part.set(entry.element('vxlan_ports', data_path_port), '');
  if (usesTunnel(network))
    for (const set of ['vxlan_ports', 'tunnel_ports'] as const)
      part.set(entry.element(set, wireguardPortOf(data_path_port)), '');
  for (const { subnet, gateway } of ipam) {
    const written = canonicalSubnet(subnet);
    if (isIpv6(subnet)) {
      part.set(entry.element('nets6', written), '');
      part.set(entry.element('inside6', written), '');
      continue;
    }
    part.set(entry.element('nets', written), '');
    part.set(entry.element('inside', written), '');
    part.set(entry.element('gateways', bridge, gateway), '');
  }
  if (internal) part.set(entry.element('internal', bridge), '');
  if (range !== '') part.set(entry.element('ranges', canonicalSubnet(range)), '');
  if (!ingress) return;
  part.set(entry.element('ingress', bridge), '');
  if (node_address === '') return;
  const own = addressPart(node_address);
  part.set(entry.address(bridge, `${own}/32`), '');
  part.set(entry.element('gateways', bridge, own), '');
  part.set(entry.element('nodes', own), '');
  part.set(entry.element('node_addresses', bridge), own);
  if (node_address6 === '') return;
  const own6 = canonicalAddress(addressPart(node_address6));
  part.set(entry.address(bridge, `${own6}/128`), '');
  part.set(entry.element('nodes6', own6), '');
  part.set(entry.element('node_addresses6', bridge), own6);
}

function peer_(part: Part, peer: NetworkPeer, records: Records): void {
  const { mesh } = records;
  const { addr, ingress_address, ingress_address6, ingress_mac } = peer;
  part.set(entry.element(isIpv6(addr) ? 'members6' : 'members', canonicalAddress(addr)), '');
  if (records.acceptsPlainFrom(peer.node_id))
    part.set(entry.element(isIpv6(addr) ? 'plain6' : 'plain', canonicalAddress(addr)), '');
  if (mesh.length === 0 || ingress_address === '') return;
  const own6 = ingress_address6 === '' ? [] : [canonicalAddress(ingress_address6)];
  for (const network of mesh)
    remote(part, wayTo(peer, network, records), { addresses: [ingress_address, ...own6], mac: ingress_mac });
  const mark = markOf(ingress_address);
  part.set(entry.element('nodes', ingress_address), '');
  for (const address of own6) part.set(entry.element('nodes6', address), '');
  part.set(entry.chain(fromChain(mark)), '');
  part.set(entry.element('marks', ingress_mac), `goto ${fromChain(mark)}`);
  part.set(entry.element('back', mark), ingress_mac);
}

function endpoint_(part: Part, endpoint: NetworkEndpoint, records: Records, self: string): void {
  const { networks, peers } = records;
  const { network_id, node_id, addresses, mac } = endpoint;
  const network = networks.get(network_id);
  if (!network) return;
  if (node_id === self) {
    for (const address of addresses.map(canonicalAddress))
      part.set(entry.element(isIpv6(address) ? 'self6' : 'self', address, address), '');
    return;
  }
  const peer = peers.get(node_id);
  if (peer) remote(part, wayTo(peer, network, records), { addresses, mac });
}

/**
 * The VXLAN device for a peer's packets, and the peer's VTEP address. `vtep` is undefined if the peer cannot be
 * reached.
 */
interface Way {
  device: string;
  at: string | undefined;
}
const wayTo = (peer: NetworkPeer, network: NodeNetwork, records: Records): Way =>
  hasBothTransports(network) && records.transportTo(peer.node_id) === 'tunnel'
    ? { device: tunneledOf(network.vni), at: tunnelEndOf(peer) }
    : { device: vxlanOf(network.vni), at: endOf(network, peer) };

function remote(
  part: Part,
  { device, at }: Way,
  { addresses, mac }: { addresses: readonly string[]; mac: string },
): void {
  if (at === undefined) return;
  part.set(entry.forward(device, mac), canonicalAddress(at));
  part.set(entry.port(device, mac), '');
  for (const address of addresses) part.set(entry.neighbour(device, canonicalAddress(address)), mac);
}

function service_(part: Part, { key, network_id, virtual_ip, sticky }: NetworkService, records: Records): void {
  const network = records.networks.get(network_id);
  if (!network || virtual_ip === '') return;
  const bridge = bridgeOf(network.vni);
  part.set(entry.address(bridge, `${virtual_ip}/32`), '');
  const backends = records.backends(key);
  if (backends.length === 0) return; // packets to the address are then refused
  const chain = chainFor('n', [virtual_ip], backends.length, sticky);
  part.set(entry.chain(chain), '');
  part.set(entry.element('vips', bridge, virtual_ip), `goto ${chain}`);
  part.set(entry.element('led_vips', bridge, virtual_ip), '');
  for (const [i, backend] of backends.entries()) part.set(entry.element('backends', virtual_ip, i), backend);
}

function port_(part: Part, port: PublishedPort, records: Records): void {
  const { service_id, protocol, published_port: published, target_port, host_ip: at, sticky } = port;
  if (records.mesh.length === 0 || isIpv6(at)) return;
  const backends = records.portBackends(service_id, 4);
  const where = [...(at === '' ? [] : [at]), protocol, published];
  const [idle, led, ports, targets, list, letter] =
    at === ''
      ? (['idle', 'led', 'ports', 'port_targets', 'port_backends', 'p'] as const)
      : (['idle_at', 'led_at', 'ports_at', 'port_at_targets', 'port_at_backends', 'a'] as const);
  if (backends.length === 0) {
    part.set(entry.element(idle, ...where), '');
    return;
  }
  const chain = chainFor(letter, where, backends.length, sticky);
  part.set(entry.chain(chain), '');
  part.set(entry.element(led, ...where), '');
  part.set(entry.element(ports, ...where), `goto ${chain}`);
  part.set(entry.element(targets, ...where), String(target_port));
  for (const [i, backend] of backends.entries()) part.set(entry.element(list, ...where, i), backend);
  const backends6 = records.portBackends(service_id, 6);
  // One chain chooses for both IP families, so both must have the same number of backends.
  if (at !== '' || backends6.length !== backends.length) return;
  part.set(entry.element('led6', ...where), '');
  for (const [i, backend] of backends6.entries()) part.set(entry.element('port_backends6', ...where, i), backend);
}
