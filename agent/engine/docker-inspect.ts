/** Converts the Docker engine's API responses to the agent's own types (engine.ts). All functions are pure. */
import { getImagesFolder, type EngineStorage } from '../../engine/images/folder.js';
import type { ContainerInfo, ContainerInspectInfo, HealthConfig, ImageInfo, NetworkInspectInfo } from 'dockerode';
import { dropPlaceholders } from '../../engine/images/remove.js';
import { isTaskContainer } from '../../engine/own-containers.js';
import { parseTime, type Millis } from '../../lib/clock.js';
import { DOCKER_HUB_CONFIG_KEY } from '../../model/image/reference.js';
import {
  DEFAULT_START_INTERVAL,
  type ContainerDetails,
  type ContainerHealthCheck,
  type ContainerPort,
  type ImageDistribution,
  type EngineEvent,
  type EngineInfo,
  type EngineNetworkDetails,
  type NetworkContainer,
  type NetworkEndpointInfo,
  type NetworkEvent,
} from './engine.js';

/** The part of GET /info that is used here. dockerode's type for it is `any`. */
export interface EngineInfoResponse extends EngineStorage {
  Name: string;
  Architecture: string;
  OSType: string;
  NCPU: number;
  MemTotal: number;
  ServerVersion: string;
  Labels: string[] | null;
  Plugins: Record<string, string[] | null> | null;
  SecurityOptions?: string[] | null;
  Swarm?: { NodeID?: string };
  LiveRestoreEnabled?: boolean;
  DefaultRuntime?: string;
  IndexServerAddress?: string;
  HttpsProxy?: string;
  HttpProxy?: string;
  RegistryConfig?: {
    Mirrors?: string[] | null;
    InsecureRegistryCIDRs?: string[] | null;
    IndexConfigs?: Record<string, { Secure?: boolean }> | null;
  } | null;
  FirewallBackend?: { Driver?: string } | null;
  GenericResources?:
    | (
        | { NamedResourceSpec: { Kind: string; Value: string } }
        | { DiscreteResourceSpec: { Kind: string; Value: number } }
      )[]
    | null;
}

/** The part of GET /version that is used here. */
export interface EngineVersionResponse {
  ApiVersion: string;
  Components?: { Name: string }[] | null;
}

/** GET /distribution/{name}/json. */
export interface DistributionResponse {
  Descriptor: { digest: string };
  Platforms: { architecture?: string; os?: string }[] | null;
}

/** One line of GET /events. */
export interface RawEngineEvent {
  Type: string;
  Action: string;
  Actor: { ID: string; Attributes: Record<string, string> };
}

export function toEngineInfo(response: EngineInfoResponse, apiVersion: string): EngineInfo {
  const plugins = Object.entries(response.Plugins ?? {})
    .flatMap(([type, names]) => (names ?? []).map((name) => ({ type, name })))
    .sort((a, b) => (`${a.type} ${a.name}` < `${b.type} ${b.name}` ? -1 : 1));
  const labels = (response.Labels ?? []).map((label): [string, string] => {
    const equals = label.indexOf('=');
    return equals < 0 ? [label, ''] : [label.slice(0, equals), label.slice(equals + 1)];
  });
  return {
    hostname: response.Name,
    architecture: response.Architecture,
    os: response.OSType,
    cpus: response.NCPU,
    memoryBytes: response.MemTotal,
    version: response.ServerVersion,
    apiVersion,
    selinux: (response.SecurityOptions ?? []).includes('name=selinux'),
    liveRestore: response.LiveRestoreEnabled === true,
    dockerSwarmNodeId: response.Swarm?.NodeID ?? '',
    defaultRuntime: response.DefaultRuntime ?? 'runc',
    firewall: response.FirewallBackend?.Driver ?? 'iptables',
    rootDir: response.DockerRootDir ?? '',
    imagesDir: getImagesFolder(response),
    reachesHubDirectly:
      response.IndexServerAddress === DOCKER_HUB_CONFIG_KEY &&
      !response.HttpsProxy &&
      !response.RegistryConfig?.Mirrors?.length,
    usesProxy: Boolean(response.HttpsProxy || response.HttpProxy),
    insecureRegistries: [
      ...(response.RegistryConfig?.InsecureRegistryCIDRs ?? []),
      ...Object.entries(response.RegistryConfig?.IndexConfigs ?? {}).flatMap(([name, { Secure }]) =>
        Secure === false ? name : [],
      ),
    ],
    containerRoot: parseContainerRoot(response),
    labels: Object.fromEntries(labels),
    plugins,
    genericResources: (response.GenericResources ?? []).map((resource) =>
      'NamedResourceSpec' in resource
        ? { kind: resource.NamedResourceSpec.Kind, name: resource.NamedResourceSpec.Value }
        : { kind: resource.DiscreteResourceSpec.Kind, count: resource.DiscreteResourceSpec.Value },
    ),
  };
}

/**
 * Returns the host's uid and gid of a container's root user. An engine with userns-remap names its data folder after
 * them: "/var/lib/docker/UID.GID".
 */
function parseContainerRoot({ SecurityOptions, DockerRootDir = '' }: EngineInfoResponse): EngineInfo['containerRoot'] {
  const isRemapped = (SecurityOptions ?? []).includes('name=userns');
  const [, uid = 0, gid = 0] = (isRemapped && /\/(\d+)\.(\d+)$/.exec(DockerRootDir)) || [];
  return { uid: Number(uid), gid: Number(gid) };
}

/** Drops the manifests that have no platform, such as attestations, whose os is "unknown". */
export function toDistribution({ Descriptor, Platforms }: DistributionResponse): ImageDistribution {
  const platforms = (Platforms ?? []).map(({ architecture = '', os = '' }) => ({ architecture, os }));
  return { digest: Descriptor.digest, platforms: platforms.filter(({ os }) => os !== '' && os !== 'unknown') };
}

/**
 * Converts the response of a container inspection. `engineColdStartAt` is the last time that the engine started with no
 * container running, by the host's clock. A container that exited before then is taken to have stopped with the engine
 * or the host (`endedWithEngine`). `apiMinor` is the minor number of the engine's newest API version, such as 41.
 */
export function toContainerDetails(
  response: ContainerInspectInfo,
  engineColdStartAt: Millis,
  apiMinor: number,
): ContainerDetails {
  const { State: state, Config: config } = response;
  const nameservers = (response.HostConfig.Dns ?? []).map(String);
  const endedAt = Math.max(0, parseTime(state.FinishedAt) || 0); // year 1 (never) becomes 0
  return {
    id: response.Id,
    labels: config.Labels,
    state: state.Running ? 'running' : state.Status === 'created' ? 'created' : 'exited',
    pid: state.Pid,
    hasRestartPolicy: !['', 'no'].includes(response.HostConfig.RestartPolicy?.Name ?? ''),
    exitCode: state.ExitCode,
    ...(state.Running && { startedAt: parseTime(state.StartedAt) }),
    endedAt,
    endedWithEngine: !state.Running && endedAt > 0 && endedAt <= engineColdStartAt,
    oomKilled: state.OOMKilled,
    error: state.Error,
    health: state.Running ? toContainerHealth(state.Health?.Status) : 'none',
    ...(state.Running && state.Health?.Status === 'unhealthy' && toFailedCheck(state.Health.Log)),
    ...(state.Running && state.Health?.Status === 'starting' && { check: toContainerHealthCheck(config, apiMinor) }),
    ports: toContainerPorts(response.NetworkSettings.Ports),
    addresses: state.Running ? listAddresses(response.NetworkSettings.Networks) : [],
    ...(nameservers.length > 0 && { nameservers }),
    ...(response.LogPath && { logPath: response.LogPath }),
    tty: config.Tty,
  };
}

/**
 * The part of a container's configuration that describes its health check, including what it inherits from its image.
 */
interface HealthCheckSettings {
  Shell?: string[] | null;
  Healthcheck?: HealthConfig | undefined;
}

/**
 * The minor API version of Engine 27. From this version on, a health check without a start interval is assumed to use
 * the default one. Engines 25 and 26 support start intervals, but not all of them apply the default.
 */
const DEFAULT_START_INTERVAL_SINCE = 46;

/**
 * Converts a container's health check. Durations are in nanoseconds. Unset values get the engine's defaults, such as a
 * timeout of 30 s (Docker reference: "Dockerfile", HEALTHCHECK and SHELL).
 */
export function toContainerHealthCheck(
  { Shell, Healthcheck = {} }: HealthCheckSettings,
  apiMinor: number,
): ContainerHealthCheck {
  const { Test: [form, ...args] = [], Timeout, StartPeriod = 0, StartInterval = 0 } = Healthcheck;
  const shell = Shell?.length ? Shell : ['/bin/sh', '-c'];
  return {
    command: form === 'CMD-SHELL' ? [...shell, ...args] : args,
    timeout: Timeout || 30e9,
    startPeriod: StartPeriod,
    startInterval: StartInterval || (apiMinor < DEFAULT_START_INTERVAL_SINCE ? 0 : DEFAULT_START_INTERVAL),
  };
}

function toFailedCheck(
  log: { Start: string; ExitCode: number; Output: string }[] | null,
): Pick<ContainerDetails, 'failedCheck' | 'checkedAt'> {
  const last = log?.at(-1);
  if (!last) return {};
  const checkedAt = parseTime(last.Start);
  return { failedCheck: { exitCode: last.ExitCode, output: last.Output }, ...(checkedAt > 0 && { checkedAt }) };
}

function toContainerHealth(status: string | undefined): ContainerDetails['health'] {
  return status === 'starting' || status === 'healthy' || status === 'unhealthy' ? status : 'none';
}

/**
 * Parses `{"80/tcp": [{HostIp, HostPort}, …]}`. A port that is bound at every address has an entry for IPv4 and one for
 * IPv6; one of them is kept.
 */
export function toContainerPorts(
  ports: Record<string, { HostIp?: string; HostPort: string }[] | null> | null,
): ContainerPort[] {
  const byBinding = new Map<string, ContainerPort>();
  for (const [key, bindings] of Object.entries(ports ?? {})) {
    const [port, protocol] = key.split('/');
    if (protocol !== 'tcp' && protocol !== 'udp' && protocol !== 'sctp') continue;
    for (const { HostIp = '', HostPort } of bindings ?? []) {
      const hostIp = WILDCARD_ADDRESSES.has(HostIp) ? '' : HostIp;
      const containerPort = { protocol, targetPort: Number(port), publishedPort: Number(HostPort), hostIp } as const;
      byBinding.set(`${key} ${HostPort} ${hostIp}`, containerPort);
    }
  }
  return [...byBinding.values()];
}

const WILDCARD_ADDRESSES = new Set(['', '0.0.0.0', '::']);

const listAddresses = (networks: ContainerInspectInfo['NetworkSettings']['Networks'] | null): string[] =>
  Object.values(networks ?? {}).flatMap(({ IPAddress }) => IPAddress || []);

export const CONTAINER_EVENTS = [
  'create',
  'start',
  'kill',
  'oom',
  'die',
  'health_status',
  'update',
  'destroy',
] as const;

export function toNetworkEndpoint(
  { Containers }: NetworkInspectInfo,
  containerId: string,
): NetworkEndpointInfo | undefined {
  const endpoint = (Containers as NetworkInspectInfo['Containers'] | null)?.[containerId];
  if (!endpoint) return undefined;
  const { Name: name, MacAddress: mac, IPv4Address, IPv6Address } = endpoint;
  const stripPrefixLength = (address: string): string => address.split('/')[0] ?? '';
  return { name, mac, addresses: [IPv4Address, IPv6Address].filter(Boolean).map(stripPrefixLength) };
}

/** Returns undefined for other kinds of events. */
export function toEngineEvent({ Action, Actor }: RawEngineEvent): EngineEvent | undefined {
  const kind = CONTAINER_EVENTS.find((known) => known === Action.split(':')[0]); // "health_status: healthy"
  if (kind === undefined) return undefined;
  const { ID: containerId, Attributes: labels } = Actor;
  const event: EngineEvent = { kind, containerId, name: labels['name'] ?? '', labels };
  if (kind === 'kill') return { ...event, signal: Number(Actor.Attributes.signal) };
  return kind === 'die' ? { ...event, exitCode: Number(Actor.Attributes.exitCode) } : event;
}

export function toEngineNetwork(response: NetworkInspectInfo): EngineNetworkDetails {
  const subnets = (response.IPAM?.Config ?? []).map(({ Subnet = '', Gateway = '', IPRange = '' }) => {
    return { subnet: Subnet, gateway: Gateway.replace(/\/.*/, ''), range: IPRange };
  });
  const isIpv6 = ({ subnet }: { subnet: string }): number => Number(subnet.includes(':'));
  return {
    id: response.Id,
    name: response.Name,
    driver: response.Driver,
    labels: (response.Labels as Record<string, string> | null) ?? {},
    options: (response.Options as Record<string, string> | null) ?? {},
    internal: response.Internal,
    subnets: subnets.sort((a, b) => isIpv6(a) - isIpv6(b)),
  };
}

/**
 * Returns an entry for each network in which the container has an address. The response to a list request has no
 * aliases.
 */
export function toNetworkContainers({
  Id,
  Names,
  Labels,
  NetworkSettings,
}: Pick<ContainerInfo, 'Id' | 'Names' | 'Labels' | 'NetworkSettings'>): NetworkContainer[] {
  const inNetworks = Object.values(NetworkSettings.Networks).filter(({ IPAddress }) => IPAddress !== '');
  return inNetworks.map((endpoint) => ({
    networkId: endpoint.NetworkID,
    id: Id,
    name: (Names[0] ?? '').replace(/^\//, ''),
    labels: Labels,
    addresses: [endpoint.IPAddress, endpoint.GlobalIPv6Address].filter((address) => address !== ''),
    mac: endpoint.MacAddress,
    aliases: (endpoint.Aliases as string[] | null | undefined) ?? [],
  }));
}

/**
 * Returns undefined for other kinds of events. The start of a container that belongs to no task is reported as
 * `connect` with empty ids. The empty ids tell the receiver that any network may have a new container.
 */
export function toNetworkEvent({ Type, Action, Actor }: RawEngineEvent): NetworkEvent | undefined {
  if (Type === 'container') {
    return Action === 'start' && !isTaskContainer({ name: Actor.Attributes['name'] ?? '', labels: Actor.Attributes })
      ? { kind: 'connect', networkId: '', containerId: '' }
      : undefined;
  }
  switch (Action) {
    case 'create':
    case 'connect':
    case 'disconnect':
    case 'destroy':
      return {
        kind: Action,
        networkId: Actor.ID,
        containerId: Actor.Attributes['container'] ?? '',
      };
    default:
      return undefined;
  }
}

/**
 * Returns the names of pulled images without a tag, the oldest first. Engines before 25 write "<none>" for missing
 * names. Engines that store images in containerd list a name with a digest as a tag.
 */
export function listUntaggedImageNames(images: readonly ImageInfo[]): string[] {
  return images
    .filter(({ RepoTags }) => dropPlaceholders(RepoTags).every((name) => name.includes('@')))
    .sort((a, b) => a.Created - b.Created)
    .flatMap(({ RepoDigests }) => dropPlaceholders(RepoDigests));
}
