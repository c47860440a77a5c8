/**
 * Converts the network state that was read from the kernel and the engine into "facts": one comparable statement for
 * each overlay network, remote container, virtual IP, published port, DNS name and so on. `swarm network verify`
 * compares them with the facts that the managers expect. `tunnel` is the state of WireGuard, which carries encrypted
 * networks. `records` is the network configuration that the managers have sent to this node. `entries` are the
 * addresses, neighbours, forwarding entries and nftables set elements in the kernel, each with a key such as "element
 * members 10.0.0.2". Pure.
 */
import { isEncrypted, getPeerTunnelAddress } from '../../model/network/encryption.js';
import { createFact, buildNameTables, normalizeNetworkFacts } from '../../model/network/facts.js';
import type { Engine, EngineNetworkDetails, NetworkContainer } from '../engine/engine.js';
import { stripPrefixLength, canonicalizeAddress, canonicalizeSubnet } from '../../lib/ip.js';
import {
  getBridgeName,
  BRIDGE_OPTION,
  getTunnelVxlanName,
  parseDeviceVni,
  getVxlanName,
} from '../../host/network/device-names.js';
import { NETWORK_LABEL } from '../../engine/labels.js';
import { entryKey, type KernelEntries } from './kernel-entries.js';
import type { HostDevice } from './readback.js';
import type { NetworkRecordIndex } from './records.js';
import { parseBackendCount } from '../../host/network/table.js';
import type { TunnelState } from './wireguard.js';
import type { NetworkFact } from '../../proto/gen/swarm/v1/NetworkFact.js';

export interface AppliedNetworkState {
  networks: readonly EngineNetworkDetails[];
  devices: readonly HostDevice[];
  entries: KernelEntries;
  tunnel?: TunnelState | undefined;
}

/** `records` provide the names of networks. The kernel has only their VNIs. */
export function formatAppliedFacts(
  { networks, devices, entries, tunnel }: AppliedNetworkState,
  records: NetworkRecordIndex,
): NetworkFact[] {
  const applied: NetworkFact[] = [];
  const getDisplayName = (id: string): string => records.networks.get(id)?.name ?? id;
  const networksByBridge = new Map(
    networks.flatMap((candidate) =>
      NETWORK_LABEL in candidate.labels ? [[candidate.options[BRIDGE_OPTION] ?? '', candidate]] : [],
    ),
  );
  const getDeviceNetworkName = (device: string): string => {
    const network = networksByBridge.get(getBridgeName(parseDeviceVni(device) ?? 0));
    return network ? getDisplayName(network.labels[NETWORK_LABEL] ?? '') : device;
  };
  for (const bridge of devices) {
    const network = networksByBridge.get(bridge.name);
    const vxlan = devices.find(
      ({ name, master }) => name === getVxlanName(parseDeviceVni(bridge.name) ?? 0) && master === bridge.name,
    );
    if (!network || !bridge.isUp || !vxlan?.vxlan || !vxlan.isUp) continue;
    const bridgeAddresses = bridge.addresses.map((address) => canonicalizeAddress(stripPrefixLength(address)));
    const recordedSubnets = records.networks.get(network.labels[NETWORK_LABEL] ?? '')?.ipam ?? [];
    const subnets = network.subnets.filter(({ gateway }) => bridgeAddresses.includes(canonicalizeAddress(gateway)));
    // In the notation of the managers, because an engine may write IPv6 addresses differently.
    const subnetTexts = subnets.map(
      (engineSubnet) => recordedSubnets.find((candidate) => isSameSubnet(candidate, engineSubnet)) ?? engineSubnet,
    );
    applied.push(createFact.network(getDeviceNetworkName(bridge.name), vxlan.vxlan.vni, vxlan.vxlan.port, subnetTexts));
  }
  const tunnelPeers = [...records.peers.values()].filter(({ wireguard_key }) => tunnel?.peers.has(wireguard_key));
  if (records.networks.values().some(isEncrypted))
    applied.push(...tunnelPeers.map(({ addr, wireguard_key }) => createFact.tunnel(addr, wireguard_key)));
  // The host address of each WireGuard peer, by its address inside the tunnel (its VXLAN endpoint, or VTEP). Managers
  // do not know whether two nodes use WireGuard or plain VXLAN, so facts name a peer by its host address in both cases.
  // The nftables set `members`, which lists the other nodes, also has these host addresses.
  const peerAddrByVtep = new Map(tunnelPeers.map((peer) => [getPeerTunnelAddress(peer), peer.addr]));
  /** This node's own addresses in the ingress network. All other addresses in `entries` are virtual IPs. */
  const nodeAddresses = new Set<string>();
  for (const [key, value] of entries) if (/^element node_addresses6? /.test(key)) nodeAddresses.add(value);
  for (const [key, value] of entries) {
    const [kind, deviceOrSet = '', item = ''] = key.split(' ');
    if (kind === 'neighbour') {
      const vtep = entries.get(entryKey.forward(deviceOrSet, value));
      const peerAddr =
        deviceOrSet === getTunnelVxlanName(parseDeviceVni(deviceOrSet) ?? 0)
          ? (peerAddrByVtep.get(vtep) ?? vtep)
          : vtep;
      if (peerAddr !== undefined)
        applied.push(createFact.remote(getDeviceNetworkName(deviceOrSet), item, value, peerAddr));
    } else if (kind === 'element' && (deviceOrSet === 'members' || deviceOrSet === 'members6'))
      applied.push(createFact.member(item));
    else if (kind === 'address' && !nodeAddresses.has(stripPrefixLength(item))) {
      const address = stripPrefixLength(item);
      const backends = listBackends(entries, entries.get(entryKey.element('vips', deviceOrSet, address)), (i) =>
        entryKey.element('backends', address, i),
      );
      applied.push(createFact.virtualIp(getDeviceNetworkName(deviceOrSet), address, backends));
    } else if (kind === 'element') applied.push(...formatPortFacts(entries, key));
  }
  for (const [networkId, dnsTable] of buildNameTables(records))
    for (const [name, addresses] of dnsTable) applied.push(createFact.name(getDisplayName(networkId), name, addresses));
  return normalizeNetworkFacts(applied);
}

type SubnetWithGateway = Pick<EngineNetworkDetails['subnets'][number], 'subnet' | 'gateway'>;
const isSameSubnet = (a: SubnetWithGateway, b: SubnetWithGateway): boolean =>
  canonicalizeSubnet(a.subnet) === canonicalizeSubnet(b.subnet) &&
  canonicalizeAddress(a.gateway) === canonicalizeAddress(b.gateway);

/**
 * Finds containers of this node that others cannot reach, because the engine gave them other MAC addresses than those
 * in the records.
 */
export async function findMacMismatches(
  engine: Pick<Engine, 'listNetworkContainers'>,
  networks: readonly EngineNetworkDetails[],
  records: NetworkRecordIndex,
  nodeId: string,
): Promise<NetworkFact[]> {
  const localEndpoints = [...records.endpoints.values()].filter(({ node_id }) => node_id === nodeId);
  const endpointsByAddress = new Map(
    localEndpoints.flatMap((endpoint) => endpoint.addresses.map((address) => [address, endpoint])),
  );
  const findEndpoint = ({ addresses }: NetworkContainer) => endpointsByAddress.get(addresses[0] ?? '');
  const ids = networks.flatMap(({ id, labels }) => (NETWORK_LABEL in labels ? [id] : []));
  const mismatched = await engine.listNetworkContainers(
    ids,
    (container) => (findEndpoint(container)?.mac ?? container.mac) !== container.mac,
  );
  return mismatched.flatMap((container) => {
    const endpoint = findEndpoint(container);
    if (!endpoint) return [];
    const network = records.networks.get(endpoint.network_id)?.name ?? endpoint.network_id;
    return [createFact.misaddressed(network, container.addresses[0] ?? '', container.mac, endpoint.mac)];
  });
}

/** Returns the backends from which an nftables verdict such as "goto N3" chooses. */
function listBackends(
  entries: KernelEntries,
  verdict: string | undefined,
  getBackendKey: (i: number) => string,
): string[] {
  const count = parseBackendCount(verdict?.replace('goto ', '') ?? '');
  return Array.from({ length: count }, (_, i) => entries.get(getBackendKey(i))).flatMap((backend) => backend ?? []);
}

/**
 * Returns the fact for a published port. The nftables set `ports` has the ports with backends, and `idle` those
 * without. The sets with `_at` have the ports that are published at one host address.
 */
function formatPortFacts(entries: KernelEntries, key: string): NetworkFact[] {
  const [, set, ...rest] = key.split(' ');
  const parts = rest.join(' ').split(' . ');
  switch (set) {
    case 'idle':
    case 'ports': {
      const [protocol = '', port = ''] = parts;
      const target = entries.get(entryKey.element('port_targets', protocol, port));
      const listPortBackends = (set: 'port_backends' | 'port_backends6'): string[] =>
        listBackends(entries, entries.get(key), (i) => entryKey.element(set, protocol, port, i));
      const backends = [
        ...listPortBackends('port_backends'),
        ...listPortBackends('port_backends6').map((address) => `[${address}]`),
      ];
      return [
        createFact.port(
          `${protocol}/${port}`,
          backends.map((backend) => `${backend}:${target ?? '?'}`),
        ),
      ];
    }
    case 'idle_at':
    case 'ports_at': {
      const [hostIp = '', protocol = '', port = ''] = parts;
      const target = entries.get(entryKey.element('port_at_targets', hostIp, protocol, port));
      const backends = listBackends(entries, entries.get(key), (i) =>
        entryKey.element('port_at_backends', hostIp, protocol, port, i),
      );
      return [
        createFact.port(
          `${protocol}/${port}/${hostIp}`,
          backends.map((backend) => `${backend}:${target ?? '?'}`),
        ),
      ];
    }
    default:
      return [];
  }
}
