/**
 * Builds the response to `network inspect`. Cluster networks and an engine's networks look the same in the Engine API.
 * Additional fields show how many addresses are in use, and what holds the addresses that belong to no container. A
 * "member" of the network is anything that holds addresses in it, such as a task, a node or the gateway.
 */
import type { GetNetworkResponse } from '../../proto/gen/swarm/v1/GetNetworkResponse.js';
import type { NetworkMember } from '../../proto/gen/swarm/v1/NetworkMember.js';
import type { IpamConfig } from '../../proto/gen/swarm/v1/IpamConfig.js';
import { makeNetwork, makeService } from '../../proto/objects.js';
import type { Network, Node, Service, Task } from '../../proto/types.js';

/** All stored networks belong to the whole cluster. */
export const NETWORK_SCOPE = 'swarm';

export const getNetworkDriver = ({ spec }: Network): string => spec.driver_config?.name || 'overlay';

interface NetworkJsonOptions {
  nodes: readonly Node[];
  /** Tasks of the services that use the network. */
  tasks: readonly Task[];
  /** Whether to include the network's services, as `--verbose` requests. */
  verbose: boolean;
}

export function toNetworkJson(response: GetNetworkResponse, { nodes, tasks, verbose }: NetworkJsonOptions): object {
  const network = makeNetwork(response.network ?? {});
  const { spec, state } = network;
  const configs = state?.ipam.length ? state.ipam : (spec.ipam?.configs ?? []);
  const byId = new Map(tasks.map((task) => [task.id, task]));
  const vni = state?.vni ? { 'com.docker.network.driver.overlay.vxlanid_list': String(state.vni) } : {};
  return {
    Name: spec.name,
    Id: network.id,
    Created: network.created_at,
    Scope: NETWORK_SCOPE,
    Driver: getNetworkDriver(network),
    EnableIPv4: true,
    EnableIPv6: spec.ipv6_enabled,
    IPAM: {
      Driver: spec.ipam?.driver?.name || 'default',
      Options: toNullIfEmpty(spec.ipam?.driver?.options ?? {}),
      Config: configs.map(toIpamConfigJson),
    },
    Internal: spec.internal,
    Attachable: spec.attachable,
    Ingress: spec.ingress,
    ConfigFrom: { Network: '' },
    ConfigOnly: false,
    Containers: toContainersJson(response.members, byId, configs),
    Options: { ...spec.driver_config?.options, ...vni },
    Labels: spec.labels,
    Peers: toPeersJson(response.members, nodes),
    Status: { IPAM: toUsageJson(response, configs) },
    ...(verbose && { Services: toServicesJson(response, network, byId, nodes) }),
    AddressesInUse: `${response.addresses_used} of ${response.addresses_total}`,
    Reserved: toReservedJson(response.members, nodes),
    ...(state?.err && { Error: state.err }),
  };
}

const toNullIfEmpty = (options: Record<string, string>) => (Object.keys(options).length > 0 ? options : null);

const toIpamConfigJson = ({ subnet, ip_range, gateway }: IpamConfig) => ({
  Subnet: subnet,
  ...(ip_range !== '' && { IPRange: ip_range }),
  Gateway: gateway,
});

/** Number of addresses that are never assigned: the first and the last of a subnet, and its gateway. */
const RESERVED_ADDRESSES = 3;

/**
 * Counts the addresses of the IPv4 subnet. An IPv6 subnet never fills up, and its size is
 * too large for a number in JSON.
 */
function toUsageJson(
  { addresses_used: used, addresses_total: total }: GetNetworkResponse,
  configs: readonly IpamConfig[],
) {
  const subnet = configs.find((config) => !config.subnet.includes(':'))?.subnet;
  if (subnet === undefined) return {};
  return { Subnets: { [subnet]: { IPsInUse: used + RESERVED_ADDRESSES, DynamicIPsAvailable: total - used } } };
}

const isContainer = ({ kind }: NetworkMember): boolean => kind === 'task' || kind === 'container';

/** Keyed by container id. A task that has no container yet is listed under the task's id. */
function toContainersJson(
  members: readonly NetworkMember[],
  tasks: ReadonlyMap<string, Task>,
  configs: readonly IpamConfig[],
): object {
  const entries = members.filter(isContainer).map((member) => {
    const { id, name, mac, addresses } = member;
    const findAddress = (matches: (address: string) => boolean) => withPrefixLength(addresses.find(matches), configs);
    const container = {
      Name: name,
      EndpointID: id,
      MacAddress: mac,
      IPv4Address: findAddress((ip) => !ip.includes(':')),
      IPv6Address: findAddress((ip) => ip.includes(':')),
    };
    return [tasks.get(id)?.status.container_status?.container_id || id, container] as const;
  });
  return Object.fromEntries(entries);
}

/** Returns an address such as "10.0.1.5/24", or "" if there is none. */
function withPrefixLength(address: string | undefined, configs: readonly IpamConfig[]): string {
  if (address === undefined || address.includes('/')) return address ?? '';
  const subnet = configs.find((config) => config.subnet.includes(':') === address.includes(':'))?.subnet ?? '';
  return `${address}${subnet.slice(subnet.indexOf('/'))}`;
}

export const withoutPrefixLength = (address: string): string => address.replace(/\/\d+$/, '');

const getHostname = (node: Node | undefined, id: string): string => node?.description?.hostname || id;
const getDataPathAddress = (node: Node | undefined): string =>
  node?.description?.data_path_addr || (node?.status.addr ?? '');

/**
 * Returns the nodes that take part in the network. Only having an address range reserved in it (a member of the kind
 * "range") does not count.
 */
function toPeersJson(members: readonly NetworkMember[], nodes: readonly Node[]): object[] {
  const ids = new Set(members.filter(({ kind }) => kind !== 'range').map(({ node_id: id }) => id));
  return nodes
    .filter(({ id }) => ids.has(id))
    .map((node) => ({ Name: getHostname(node, node.id), IP: getDataPathAddress(node) }))
    .sort((a, b) => (a.Name < b.Name ? -1 : 1));
}

/**
 * Returns the addresses that belong to no container and no service. A member of the kind "range" is a node's block of
 * addresses for containers that users start by hand.
 */
function toReservedJson(members: readonly NetworkMember[], nodes: readonly Node[]): object[] {
  const describers: Partial<Record<NetworkMember['kind'], (node: string) => string>> = {
    gateway: () => 'gateway',
    node: (node) => `node ${node}`,
    range: (node) => `containers run by hand on ${node}`,
  };
  return members.flatMap(({ kind, node_id: id, addresses }) => {
    const node = nodes.find((candidate) => candidate.id === id);
    const description = describers[kind]?.(getHostname(node, id));
    return description === undefined ? [] : [{ For: description, Addresses: addresses }];
  });
}

/** Returns the virtual IP and the tasks of each service, keyed by name as engines list them. */
function toServicesJson(
  { services, members }: GetNetworkResponse,
  network: Network,
  tasks: ReadonlyMap<string, Task>,
  nodes: readonly Node[],
): object {
  const entries = services.map(makeService).map((service) => {
    const virtual = service.endpoint?.virtual_ips.find(({ network_id: id }) => id === network.id);
    const serviceMembers = members.filter(
      ({ kind, id }) => kind === 'task' && tasks.get(id)?.service_id === service.id,
    );
    const json = {
      VIP: withoutPrefixLength(virtual?.addr ?? ''), // newer clients fail on Docker's old "<nil>"
      Ports: network.spec.ingress ? formatIngressPorts(service) : [],
      LocalLBIndex: 0,
      Tasks: serviceMembers.map(({ id, name, addresses, node_id }) => ({
        Name: name,
        EndpointID: id,
        EndpointIP: withoutPrefixLength(addresses[0] ?? ''),
        Info: { 'Host IP': getDataPathAddress(nodes.find((node) => node.id === node_id)) },
      })),
    };
    return [service.spec.name, json] as const;
  });
  return Object.fromEntries(entries);
}

function formatIngressPorts({ endpoint }: Service): string[] {
  return (endpoint?.ports ?? [])
    .filter(({ publish_mode: mode }) => mode === 'ingress')
    .map(({ target_port, published_port }) => `Target: ${target_port}, Publish: ${published_port}`);
}
