/** Converts the Docker engine's API responses to the agent's own types (engine.ts). All functions are pure. */
import { imagesFolder, type EngineStorage } from '../../engine/images/folder.js';
import type { ContainerInfo, ContainerInspectInfo, HealthConfig, ImageInfo, NetworkInspectInfo } from 'dockerode';
import { isOfTask } from '../../engine/own-containers.js';
import { parseTime, type Millis } from '../../lib/clock.js';
import { HUB } from '../../model/image/reference.js';
import {
  DEFAULT_START_INTERVAL,
  type Container,
  type ContainerCheck,
  type ContainerPort,
  type Distribution,
  type EngineEvent,
  type EngineInfo,
  type EngineNetwork,
  type NetworkContainer,
  type NetworkEnd,
  type NetworkEvent,
} from './engine.js';

/** The part of GET /info that is used here. dockerode's type for it is `any`. */
export interface InfoAnswer extends EngineStorage {
  Name: string;
  Architecture: string;
  OSType: string;
  NCPU: number;
  MemTotal: number;
  ServerVersion: string;
  Labels: string[] | null;
  Plugins: Record<string, string[] | null> | null;
  SecurityOptions?: string[] | null;
  LiveRestoreEnabled?: boolean;
  DefaultRuntime?: string;
  IndexServerAddress?: string;
  HttpsProxy?: string;
  RegistryConfig?: { Mirrors?: string[] | null } | null;
  FirewallBackend?: { Driver?: string } | null;
  GenericResources?:
    | (
        | { NamedResourceSpec: { Kind: string; Value: string } }
        | { DiscreteResourceSpec: { Kind: string; Value: number } }
      )[]
    | null;
}

/** The part of GET /version that is used here. */
export interface VersionAnswer {
  ApiVersion: string;
  Components?: { Name: string }[] | null;
}

/** GET /distribution/{name}/json. */
export interface DistributionAnswer {
  Descriptor: { digest: string };
  Platforms: { architecture?: string; os?: string }[] | null;
}

/** One line of GET /events. */
export interface EventAnswer {
  Type: string;
  Action: string;
  Actor: { ID: string; Attributes: Record<string, string> };
}

export function readInfo(answer: InfoAnswer, apiVersion: string): EngineInfo {
  const plugins = Object.entries(answer.Plugins ?? {})
    .flatMap(([type, names]) => (names ?? []).map((name) => ({ type, name })))
    .sort((a, b) => (`${a.type} ${a.name}` < `${b.type} ${b.name}` ? -1 : 1));
  const labels = (answer.Labels ?? []).map((label): [string, string] => {
    const equals = label.indexOf('=');
    return equals < 0 ? [label, ''] : [label.slice(0, equals), label.slice(equals + 1)];
  });
  return {
    hostname: answer.Name,
    architecture: answer.Architecture,
    os: answer.OSType,
    cpus: answer.NCPU,
    memoryBytes: answer.MemTotal,
    version: answer.ServerVersion,
    apiVersion,
    selinux: (answer.SecurityOptions ?? []).includes('name=selinux'),
    liveRestore: answer.LiveRestoreEnabled === true,
    defaultRuntime: answer.DefaultRuntime ?? 'runc',
    firewall: answer.FirewallBackend?.Driver ?? 'iptables',
    rootDir: answer.DockerRootDir ?? '',
    imagesDir: imagesFolder(answer),
    reachesHubDirectly:
      answer.IndexServerAddress === HUB && !answer.HttpsProxy && !answer.RegistryConfig?.Mirrors?.length,
    containerRoot: readContainerRoot(answer),
    labels: Object.fromEntries(labels),
    plugins,
    genericResources: (answer.GenericResources ?? []).map((resource) =>
      'NamedResourceSpec' in resource
        ? { kind: resource.NamedResourceSpec.Kind, name: resource.NamedResourceSpec.Value }
        : { kind: resource.DiscreteResourceSpec.Kind, count: resource.DiscreteResourceSpec.Value },
    ),
  };
}

/** An engine that remaps users names its folder after the user that root is mapped to: "/var/lib/docker/UID.GID". */
function readContainerRoot({ SecurityOptions, DockerRootDir = '' }: InfoAnswer): EngineInfo['containerRoot'] {
  const isRemapped = (SecurityOptions ?? []).includes('name=userns');
  const [, uid = 0, gid = 0] = (isRemapped && /\/(\d+)\.(\d+)$/.exec(DockerRootDir)) || [];
  return { uid: Number(uid), gid: Number(gid) };
}

/** Some manifests of a list have no platform, such as attestations ("unknown"). */
export function readDistribution({ Descriptor, Platforms }: DistributionAnswer): Distribution {
  const platforms = (Platforms ?? []).map(({ architecture = '', os = '' }) => ({ architecture, os }));
  return { digest: Descriptor.digest, platforms: platforms.filter(({ os }) => os !== '' && os !== 'unknown') };
}

/**
 * `coldStartAt` is the last time that the engine started with no container running, by the host's clock. `apiMinor` is
 * the minor number of the engine's newest API version, such as 41.
 */
export function readContainer(answer: ContainerInspectInfo, emptySince: Millis, apiMinor: number): Container {
  const { State: state, Config: config } = answer;
  const nameservers = (answer.HostConfig.Dns ?? []).map(String);
  const endedAt = Math.max(0, parseTime(state.FinishedAt) || 0); // the year 1 means never
  return {
    id: answer.Id,
    labels: config.Labels,
    state: state.Running ? 'running' : state.Status === 'created' ? 'created' : 'exited',
    pid: state.Pid,
    restarts: !['', 'no'].includes(answer.HostConfig.RestartPolicy?.Name ?? ''),
    exitCode: state.ExitCode,
    endedAt,
    endedWithEngine: !state.Running && endedAt > 0 && endedAt <= emptySince,
    oomKilled: state.OOMKilled,
    error: state.Error,
    health: state.Running ? readHealth(state.Health?.Status) : 'none',
    ...(state.Running && state.Health?.Status === 'unhealthy' && readFailedCheck(state.Health.Log)),
    ...(state.Running && state.Health?.Status === 'starting' && { check: readCheck(config, apiMinor) }),
    ports: readPorts(answer.NetworkSettings.Ports),
    addresses: state.Running ? readAddresses(answer.NetworkSettings.Networks) : [],
    ...(nameservers.length > 0 && { nameservers }),
    ...(answer.LogPath && { logPath: answer.LogPath }),
    tty: config.Tty,
  };
}

/**
 * The part of a container's configuration that describes its health check, including what it inherits from its image.
 */
interface CheckAnswer {
  Shell?: string[] | null;
  Healthcheck?: HealthConfig | undefined;
}

/** The API version of Engine 27. Engines 25 and 26 know the start interval, but not all of them apply its default. */
const DEFAULT_START_INTERVAL_SINCE = 46;

/** The defaults are the engine's (Docker reference: "Dockerfile", HEALTHCHECK and SHELL). */
export function readCheck({ Shell, Healthcheck = {} }: CheckAnswer, apiMinor: number): ContainerCheck {
  const { Test: [form, ...words] = [], Timeout, StartPeriod = 0, StartInterval = 0 } = Healthcheck;
  const shell = Shell?.length ? Shell : ['/bin/sh', '-c'];
  return {
    command: form === 'CMD-SHELL' ? [...shell, ...words] : words,
    timeout: Timeout || 30e9,
    startPeriod: StartPeriod,
    startInterval: StartInterval || (apiMinor < DEFAULT_START_INTERVAL_SINCE ? 0 : DEFAULT_START_INTERVAL),
  };
}

function readFailedCheck(
  log: { Start: string; ExitCode: number; Output: string }[] | null,
): Pick<Container, 'failedCheck' | 'checkedAt'> {
  const last = log?.at(-1);
  if (!last) return {};
  const checkedAt = parseTime(last.Start);
  return { failedCheck: { exitCode: last.ExitCode, output: last.Output }, ...(checkedAt > 0 && { checkedAt }) };
}

function readHealth(status: string | undefined): Container['health'] {
  return status === 'starting' || status === 'healthy' || status === 'unhealthy' ? status : 'none';
}

/**
 * Parses `{"80/tcp": [{HostIp, HostPort}, …]}`. A port that is bound at every address has an entry for IPv4 and one for
 * IPv6; one of them is kept.
 */
export function readPorts(
  ports: Record<string, { HostIp?: string; HostPort: string }[] | null> | null,
): ContainerPort[] {
  const found = new Map<string, ContainerPort>();
  for (const [key, bindings] of Object.entries(ports ?? {})) {
    const [port, protocol] = key.split('/');
    if (protocol !== 'tcp' && protocol !== 'udp' && protocol !== 'sctp') continue;
    for (const { HostIp = '', HostPort } of bindings ?? []) {
      const hostIp = EVERY_ADDRESS.has(HostIp) ? '' : HostIp;
      const one = { protocol, targetPort: Number(port), publishedPort: Number(HostPort), hostIp } as const;
      found.set(`${key} ${HostPort} ${hostIp}`, one);
    }
  }
  return [...found.values()];
}

const EVERY_ADDRESS = new Set(['', '0.0.0.0', '::']);

const readAddresses = (networks: ContainerInspectInfo['NetworkSettings']['Networks'] | null): string[] =>
  Object.values(networks ?? {}).flatMap(({ IPAddress }) => IPAddress || []);

export const EVENTS = ['create', 'start', 'kill', 'oom', 'die', 'health_status', 'update', 'destroy'] as const;

export function readNetworkEnd({ Containers }: NetworkInspectInfo, containerId: string): NetworkEnd | undefined {
  const found = (Containers as NetworkInspectInfo['Containers'] | null)?.[containerId];
  if (!found) return undefined;
  const { Name: name, MacAddress: mac, IPv4Address, IPv6Address } = found;
  const withoutLength = (address: string): string => address.split('/')[0] ?? '';
  return { name, mac, addresses: [IPv4Address, IPv6Address].filter(Boolean).map(withoutLength) };
}

/** Returns undefined for other kinds of events. */
export function readEvent({ Action, Actor }: EventAnswer): EngineEvent | undefined {
  const kind = EVENTS.find((one) => one === Action.split(':')[0]); // "health_status: healthy"
  if (kind === undefined) return undefined;
  const { ID: containerId, Attributes: labels } = Actor;
  const event: EngineEvent = { kind, containerId, name: labels['name'] ?? '', labels };
  if (kind === 'kill') return { ...event, signal: Number(Actor.Attributes.signal) };
  return kind === 'die' ? { ...event, exitCode: Number(Actor.Attributes.exitCode) } : event;
}

export function readNetwork(answer: NetworkInspectInfo): EngineNetwork {
  const subnets = (answer.IPAM?.Config ?? []).map(({ Subnet = '', Gateway = '', IPRange = '' }) => {
    return { subnet: Subnet, gateway: Gateway.replace(/\/.*/, ''), range: IPRange };
  });
  const isIpv6 = ({ subnet }: { subnet: string }): number => Number(subnet.includes(':'));
  return {
    id: answer.Id,
    name: answer.Name,
    driver: answer.Driver,
    labels: (answer.Labels as Record<string, string> | null) ?? {},
    options: (answer.Options as Record<string, string> | null) ?? {},
    internal: answer.Internal,
    subnets: subnets.sort((a, b) => isIpv6(a) - isIpv6(b)),
  };
}

/**
 * Returns an entry for each network in which the container has an address. The response to a list request has no
 * aliases.
 */
export function readNetworkContainers({
  Id,
  Names,
  Labels,
  NetworkSettings,
}: Pick<ContainerInfo, 'Id' | 'Names' | 'Labels' | 'NetworkSettings'>): NetworkContainer[] {
  const inNetworks = Object.values(NetworkSettings.Networks).filter(({ IPAddress }) => IPAddress !== '');
  return inNetworks.map((found) => ({
    networkId: found.NetworkID,
    id: Id,
    name: (Names[0] ?? '').replace(/^\//, ''),
    labels: Labels,
    addresses: [found.IPAddress, found.GlobalIPv6Address].filter((address) => address !== ''),
    mac: found.MacAddress,
    aliases: (found.Aliases as string[] | null | undefined) ?? [],
  }));
}

/** Returns undefined for other kinds of events. */
export function readNetworkEvent({ Type, Action, Actor }: EventAnswer): NetworkEvent | undefined {
  if (Type === 'container') {
    return Action === 'start' && !isOfTask({ name: Actor.Attributes['name'] ?? '', labels: Actor.Attributes })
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
export function readUntagged(images: readonly ImageInfo[]): string[] {
  const named = (names: string[] | null | undefined): string[] =>
    (names ?? []).filter((name) => !name.includes('<none>'));
  return images
    .filter(({ RepoTags }) => named(RepoTags).every((name) => name.includes('@')))
    .sort((a, b) => a.Created - b.Created)
    .flatMap(({ RepoDigests }) => named(RepoDigests));
}
