/** Builds the network settings of a container: which of the engine's networks it joins, and its addresses in them. */
import type Docker from 'dockerode';
import { isVersionAtLeast } from '../../../engine/versions.js';
import type { EngineEndpoint, EngineNetworkConfig } from '../engine.js';

/** The networking of a task's container, as the agent's networks define it. */
export interface TaskNetworking {
  /** The engine's NetworkMode: a network's name, "host", "none", "bridge" or "container:ID". "": the engine's default. */
  mode: string;
  /** Endpoints with the names of the engine's networks. The network of `mode` comes first. */
  endpoints: { network: string; endpoint: EngineEndpoint }[];
  /** Name servers of the container. If empty, it uses the name servers of its spec, or else of the host. */
  nameservers: string[];
  /** Set if all networks of the container are internal. */
  isInternal?: true;
  /** The address at which other services reach a container that is also in the ingress network. */
  peerAddress?: string;
}

export const DEFAULT_NETWORKING: TaskNetworking = { mode: '', endpoints: [], nameservers: [] };

/**
 * Shares the network namespace of another container. If that container does not exist, the task gets no network, since
 * the engine's default network would let its traffic bypass the namespace's owner.
 */
export const createSharedNetworking = (containerId: string | undefined): TaskNetworking => ({
  ...DEFAULT_NETWORKING,
  mode: containerId === undefined ? 'none' : `container:${containerId}`,
});

/**
 * Returns the line of /etc/hosts that makes the host name lead to `peerAddress`. The engine adds a line for each network
 * after it, in random order. A program that advertises the first address could otherwise choose the one in the ingress
 * network, where no other service can connect.
 */
export function listOwnHostEntries(hostname: string, domainname: string, { peerAddress }: TaskNetworking): string[] {
  if (hostname === '' || peerAddress === undefined) return [];
  // Both names are on one line, since `hostname -f` prints the first name of the host name's line.
  return [`${domainname === '' ? '' : `${hostname}.${domainname} `}${hostname}:${peerAddress}`];
}

export function buildNetworkMode({ mode }: TaskNetworking): Pick<Docker.HostConfig, 'NetworkMode'> {
  return mode === '' ? {} : { NetworkMode: mode };
}

/**
 * Since this API version, an engine accepts all endpoints when it creates the container. Earlier engines accept only
 * one endpoint. Later engines (up to 1.53) ignore the requested MAC address of an endpoint that is added afterwards, so
 * other nodes could not reach that endpoint.
 */
const ALL_ENDPOINTS_AT_CREATE_SINCE = '1.44';

/** Returns the networking part of the create request, for an engine with `apiVersion`. */
export function buildNetworkingConfig(networking: TaskNetworking, apiVersion: string) {
  const { mode, endpoints } = networking;
  const deferred = listDeferredEndpoints(networking, apiVersion);
  const initial = endpoints.filter((endpoint) => !deferred.includes(endpoint));
  if (initial.length === 0) return {};
  const configs = initial.map(({ network, endpoint }) => [network, buildEndpointConfig(endpoint)] as const);
  // If endpoints are given, the engine connects the container to no other network.
  return { NetworkingConfig: { EndpointsConfig: { [mode]: {}, ...Object.fromEntries(configs) } } };
}

/** Returns the endpoints that must be added after the container was created. */
export function listDeferredEndpoints(
  { mode, endpoints }: TaskNetworking,
  apiVersion: string,
): TaskNetworking['endpoints'] {
  return isVersionAtLeast(apiVersion, ALL_ENDPOINTS_AT_CREATE_SINCE)
    ? []
    : endpoints.filter(({ network }) => network !== mode);
}

/** In a network in which a name is the alias of a link, the engine looks up the link's target instead. */
const MISSING_LINK_TARGET = 'masked.invalid';

export function buildEndpointConfig({ addresses, mac, options, maskedNames = [] }: EngineEndpoint) {
  return {
    IPAMConfig: buildIpamConfig(addresses),
    MacAddress: mac,
    ...(Object.keys(options).length > 0 && { DriverOpts: options }),
    ...(maskedNames.length > 0 && { Links: maskedNames.map((name) => `${MISSING_LINK_TARGET}:${name}`) }),
  };
}

function buildIpamConfig(addresses: readonly string[]): { IPv4Address?: string; IPv6Address?: string } {
  const ipv4 = addresses.find((address) => !address.includes(':'));
  const ipv6 = addresses.find((address) => address.includes(':'));
  return { ...(ipv4 !== undefined && { IPv4Address: ipv4 }), ...(ipv6 !== undefined && { IPv6Address: ipv6 }) };
}

/** Returns the body of POST /networks/create. */
export function buildNetworkCreateRequest({ name, labels, options, internal, subnets }: EngineNetworkConfig): object {
  return {
    Name: name,
    CheckDuplicate: true, // otherwise engines up to 24 accept the same name twice
    Driver: 'bridge',
    Internal: internal,
    EnableIPv6: subnets.some(({ subnet }) => subnet.includes(':')),
    IPAM: {
      Driver: 'default',
      Config: subnets.map(({ subnet, gateway, range }) => ({
        Subnet: subnet,
        Gateway: gateway,
        ...(range !== '' && { IPRange: range }),
      })),
    },
    Labels: labels,
    Options: options,
  };
}
