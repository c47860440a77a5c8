/** Builds the network settings of a container: which of the engine's networks it joins, and its addresses in them. */
import type Docker from 'dockerode';
import { isAtLeast } from '../../../engine/versions.js';
import type { EngineEndpoint } from '../engine.js';

/** The networking of a task's container, as the agent's networks define it. */
export interface TaskNetworking {
  /** The engine's NetworkMode: a network's name, "host", "none", "bridge" or "container:ID". "": the engine's default. */
  mode: string;
  /** Endpoints with the names of the engine's networks. The network of `mode` comes first. */
  endpoints: { network: string; endpoint: EngineEndpoint }[];
  /** Name servers of the container. If empty, it uses the name servers of its spec, or else of the host. */
  nameservers: string[];
}

export const DEFAULT_NETWORKING: TaskNetworking = { mode: '', endpoints: [], nameservers: [] };

/**
 * Shares the network namespace of another container. If that container does not exist, the task gets no network, since
 * the engine's default network would let its traffic bypass the namespace's owner.
 */
export const sharedNetworking = (containerId: string | undefined): TaskNetworking => ({
  ...DEFAULT_NETWORKING,
  mode: containerId === undefined ? 'none' : `container:${containerId}`,
});

export function networkMode({ mode }: TaskNetworking): Pick<Docker.HostConfig, 'NetworkMode'> {
  return mode === '' ? {} : { NetworkMode: mode };
}

/**
 * Since this API version, an engine accepts all endpoints when it creates the container. Earlier engines accept only
 * one endpoint. Later engines (up to 1.53) ignore the requested MAC address of an endpoint that is added afterwards, so
 * other nodes could not reach that endpoint.
 */
const ALL_AT_CREATE = '1.44';

/** Returns the networking part of the create request, for an engine with `apiVersion`. */
export function networkingConfig(networking: TaskNetworking, apiVersion: string) {
  const { mode, endpoints } = networking;
  const later = laterEndpoints(networking, apiVersion);
  const first = endpoints.filter((endpoint) => !later.includes(endpoint));
  if (first.length === 0) return {};
  const written = first.map(({ network, endpoint }) => [network, endpointConfig(endpoint)] as const);
  // If endpoints are given, the engine connects the container to no other network.
  return { NetworkingConfig: { EndpointsConfig: { [mode]: {}, ...Object.fromEntries(written) } } };
}

/** Returns the endpoints that must be added after the container was created. */
export function laterEndpoints({ mode, endpoints }: TaskNetworking, apiVersion: string): TaskNetworking['endpoints'] {
  return isAtLeast(apiVersion, ALL_AT_CREATE) ? [] : endpoints.filter(({ network }) => network !== mode);
}

export function endpointConfig({ addresses, mac, options }: EngineEndpoint) {
  return {
    IPAMConfig: ipamConfig(addresses),
    MacAddress: mac,
    ...(Object.keys(options).length > 0 && { DriverOpts: options }),
  };
}

function ipamConfig(addresses: readonly string[]): { IPv4Address?: string; IPv6Address?: string } {
  const ipv4 = addresses.find((address) => !address.includes(':'));
  const ipv6 = addresses.find((address) => address.includes(':'));
  return { ...(ipv4 !== undefined && { IPv4Address: ipv4 }), ...(ipv6 !== undefined && { IPv6Address: ipv6 }) };
}
