/**
 * Validates the network records that managers send to nodes (dispatcher.proto, NetworkChanges). Managers check a record
 * before they send it, and nodes before they apply it, since its values end up in the kernel's tables and in DNS
 * responses. The tables below name a check for every field of a record; `anything` accepts all values.
 */
import { limits } from '../lib/limits.js';
import {
  address,
  anything,
  fields,
  hardwareAddress,
  id,
  ipv4,
  key,
  list,
  name,
  oneOf,
  orEmpty,
  subnet,
  integerBetween,
  wireguardKey,
  type FieldCheck,
  type FieldViolation,
} from './check.js';
import type { IpamConfig } from './gen/swarm/v1/IpamConfig.js';
import type { NetworkEndpoint } from './gen/swarm/v1/NetworkEndpoint.js';
import type { NetworkPeer } from './gen/swarm/v1/NetworkPeer.js';
import type { NetworkService } from './gen/swarm/v1/NetworkService.js';
import type { NodeNetwork } from './gen/swarm/v1/NodeNetwork.js';
import type { PublishedPort } from './gen/swarm/v1/PublishedPort.js';

/**
 * An endpoint is a task or container in an overlay network. A peer is another node, to which overlay traffic is sent.
 */
export interface NetworkRecordKinds {
  network: NodeNetwork;
  endpoint: NetworkEndpoint;
  service: NetworkService;
  port: PublishedPort;
  peer: NetworkPeer;
}
export type NetworkRecordKind = keyof NetworkRecordKinds;

const VNI_MAX = 2 ** 24 - 1;
const port = integerBetween(1, 65_535);
/** At most one address of each family. */
const addresses = list(address, 2);
const names = list(name, limits.network_aliases_max);

const ipam: FieldCheck<IpamConfig> = fields<IpamConfig>({ subnet, ip_range: anything, gateway: address });

const checks: { readonly [K in NetworkRecordKind]: FieldCheck<NetworkRecordKinds[K]> } = {
  network: fields<NodeNetwork>({
    id,
    name,
    vni: integerBetween(1, VNI_MAX),
    ipam: list(ipam, 2),
    internal: anything,
    attachable: anything,
    ingress: anything,
    extension: anything,
    options: anything,
    labels: anything,
    range: orEmpty(subnet),
    node_address: orEmpty(subnet),
    node_address6: orEmpty(subnet),
    data_path_port: port,
    encryption: anything,
    behind_nat: anything,
  }),
  endpoint: fields<NetworkEndpoint>({
    key,
    network_id: id,
    task_id: orEmpty(id),
    service_id: orEmpty(id),
    node_id: id,
    name,
    addresses,
    mac: hardwareAddress,
    aliases: names,
    serving: anything,
    starting: anything,
    lasting_names: names,
    replaced: anything,
    stack: anything,
  }),
  service: fields<NetworkService>({
    key,
    network_id: id,
    service_id: id,
    name,
    aliases: names,
    virtual_ip: orEmpty(ipv4),
    sticky: anything,
    checked_by_name: anything,
    stack: anything,
    slot_hostname: anything,
  }),
  port: fields<PublishedPort>({
    key,
    service_id: id,
    protocol: oneOf(['tcp', 'udp', 'sctp']),
    published_port: port,
    target_port: port,
    host_ip: orEmpty(address),
    sticky: anything,
  }),
  peer: fields<NetworkPeer>({
    node_id: id,
    addr: address,
    ingress_address: orEmpty(ipv4),
    ingress_address6: orEmpty(address),
    ingress_mac: orEmpty(hardwareAddress),
    wireguard_key: orEmpty(wireguardKey),
    encryption: anything,
    mtu: anything,
    other_addrs: list(address, limits.tunnel_addresses_max),
  }),
};

/** Returns the first invalid field of a record, or undefined if it is valid. */
export function validateNetworkRecord<K extends NetworkRecordKind>(
  kind: K,
  record: NetworkRecordKinds[K],
): FieldViolation | undefined {
  return checks[kind](record, '');
}
