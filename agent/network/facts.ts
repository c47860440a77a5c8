/** Converts what was read from the kernel and the engine into the facts of model/network/facts.ts. Pure. */
import { isEncrypted, tunnelEndOf } from '../../model/network/encryption.js';
import { facts, namesOf, normalizeNetworkFacts } from '../../model/network/facts.js';
import type { Engine, EngineNetwork, NetworkContainer } from '../engine/engine.js';
import { addressPart, canonicalAddress, canonicalSubnet } from '../../lib/ip.js';
import { bridgeOf, BRIDGE_OPTION, tunneledOf, vniOf, vxlanOf } from '../../host/network/names-of-devices.js';
import { NETWORK_LABEL } from '../../engine/labels.js';
import { entry, type Part } from './program.js';
import type { Device } from './readback.js';
import type { Records } from './records.js';
import { backendsOf } from '../../host/network/table.js';
import type { TunnelState } from './wireguard.js';
import type { NetworkFact } from '../../proto/gen/swarm/v1/NetworkFact.js';

export interface InForce {
  networks: readonly EngineNetwork[];
  devices: readonly Device[];
  entries: Part;
  tunnel?: TunnelState | undefined;
}

/** `records` provide the names of networks. The kernel has only their VNIs. */
export function factsInForce({ networks, devices, entries, tunnel }: InForce, records: Records): NetworkFact[] {
  const applied: NetworkFact[] = [];
  const userName = (id: string): string => records.networks.get(id)?.name ?? id;
  const byBridge = new Map(
    networks.flatMap((each) => (NETWORK_LABEL in each.labels ? [[each.options[BRIDGE_OPTION] ?? '', each]] : [])),
  );
  const nameOf = (device: string): string => {
    const network = byBridge.get(bridgeOf(vniOf(device) ?? 0));
    return network ? userName(network.labels[NETWORK_LABEL] ?? '') : device;
  };
  for (const bridge of devices) {
    const network = byBridge.get(bridge.name);
    const vxlan = devices.find(
      ({ name, master }) => name === vxlanOf(vniOf(bridge.name) ?? 0) && master === bridge.name,
    );
    if (!network || !bridge.isUp || !vxlan?.vxlan || !vxlan.isUp) continue;
    const own = bridge.addresses.map((address) => canonicalAddress(addressPart(address)));
    const told = records.networks.get(network.labels[NETWORK_LABEL] ?? '')?.ipam ?? [];
    const subnets = network.subnets.filter(({ gateway }) => own.includes(canonicalAddress(gateway)));
    // In the notation of the managers, because an engine may write IPv6 addresses differently.
    const written = subnets.map((found) => told.find((each) => isSame(each, found)) ?? found);
    applied.push(facts.network(nameOf(bridge.name), vxlan.vxlan.vni, vxlan.vxlan.port, written));
  }
  const inTunnel = [...records.peers.values()].filter(({ wireguard_key }) => tunnel?.peers.has(wireguard_key));
  if ([...records.networks.values()].some(isEncrypted))
    applied.push(...inTunnel.map(({ addr, wireguard_key }) => facts.tunnel(addr, wireguard_key)));
  // Managers do not know whether two nodes use WireGuard or plain VXLAN, so the peer is named by its host address in
  // both cases.
  const addrByEnd = new Map(inTunnel.map((peer) => [tunnelEndOf(peer), peer.addr]));
  const nodeAddresses = new Set<string>();
  for (const [key, value] of entries) if (/^element node_addresses6? /.test(key)) nodeAddresses.add(value);
  for (const [key, value] of entries) {
    const [kind, first = '', second = ''] = key.split(' ');
    if (kind === 'neighbour') {
      const end = entries.get(entry.forward(first, value));
      const at = first === tunneledOf(vniOf(first) ?? 0) ? (addrByEnd.get(end) ?? end) : end;
      if (at !== undefined) applied.push(facts.remote(nameOf(first), second, value, at));
    } else if (kind === 'element' && (first === 'members' || first === 'members6')) applied.push(facts.member(second));
    else if (kind === 'address' && !nodeAddresses.has(addressPart(second))) {
      const address = addressPart(second);
      const backends = drawn(entries, entries.get(entry.element('vips', first, address)), (i) =>
        entry.element('backends', address, i),
      );
      applied.push(facts.virtualIp(nameOf(first), address, backends));
    } else if (kind === 'element') applied.push(...portLine(entries, key));
  }
  for (const [networkId, names] of namesOf(records))
    for (const [name, addresses] of names) applied.push(facts.name(userName(networkId), name, addresses));
  return normalizeNetworkFacts(applied);
}

type Subnet = Pick<EngineNetwork['subnets'][number], 'subnet' | 'gateway'>;
const isSame = (a: Subnet, b: Subnet): boolean =>
  canonicalSubnet(a.subnet) === canonicalSubnet(b.subnet) &&
  canonicalAddress(a.gateway) === canonicalAddress(b.gateway);

/**
 * Finds containers of this node that others cannot reach, because the engine gave them other MAC addresses than those
 * in the records.
 */
export async function misaddressed(
  engine: Pick<Engine, 'networkContainers'>,
  networks: readonly EngineNetwork[],
  records: Records,
  self: string,
): Promise<NetworkFact[]> {
  const own = [...records.endpoints.values()].filter(({ node_id }) => node_id === self);
  const known = new Map(own.flatMap((endpoint) => endpoint.addresses.map((address) => [address, endpoint])));
  const knownOf = ({ addresses }: NetworkContainer) => known.get(addresses[0] ?? '');
  const ids = networks.flatMap(({ id, labels }) => (NETWORK_LABEL in labels ? [id] : []));
  const found = await engine.networkContainers(ids, (one) => (knownOf(one)?.mac ?? one.mac) !== one.mac);
  return found.flatMap((one) => {
    const endpoint = knownOf(one);
    if (!endpoint) return [];
    const network = records.networks.get(endpoint.network_id)?.name ?? endpoint.network_id;
    return [facts.misaddressed(network, one.addresses[0] ?? '', one.mac, endpoint.mac)];
  });
}

/** Returns the backends from which an nftables verdict such as "goto N3" chooses. */
function drawn(entries: Part, verdict: string | undefined, key: (i: number) => string): string[] {
  const count = backendsOf(verdict?.replace('goto ', '') ?? '');
  return Array.from({ length: count }, (_, i) => entries.get(key(i))).flatMap((backend) => backend ?? []);
}

function portLine(entries: Part, key: string): NetworkFact[] {
  const [, set, ...rest] = key.split(' ');
  const parts = rest.join(' ').split(' . ');
  switch (set) {
    case 'idle':
    case 'ports': {
      const [protocol = '', port = ''] = parts;
      const target = entries.get(entry.element('port_targets', protocol, port));
      const backendsIn = (set: 'port_backends' | 'port_backends6'): string[] =>
        drawn(entries, entries.get(key), (i) => entry.element(set, protocol, port, i));
      const backends = [
        ...backendsIn('port_backends'),
        ...backendsIn('port_backends6').map((address) => `[${address}]`),
      ];
      return [
        facts.port(
          `${protocol}/${port}`,
          backends.map((backend) => `${backend}:${target ?? '?'}`),
        ),
      ];
    }
    case 'idle_at':
    case 'ports_at': {
      const [at = '', protocol = '', port = ''] = parts;
      const target = entries.get(entry.element('port_at_targets', at, protocol, port));
      const backends = drawn(entries, entries.get(key), (i) =>
        entry.element('port_at_backends', at, protocol, port, i),
      );
      return [
        facts.port(
          `${protocol}/${port}/${at}`,
          backends.map((backend) => `${backend}:${target ?? '?'}`),
        ),
      ];
    }
    default:
      return [];
  }
}
