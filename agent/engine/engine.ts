/**
 * The interface between the agent and a container engine, with the terms of Docker's Engine API (1.41 and later).
 * `docker.ts` implements it for real engines, and `agent/testing/fake-engine.ts` in memory. Both pass
 * `engine.suite.ts`.
 *
 * Every call may fail with ENGINE_UNREACHABLE (the effect is unknown, so the caller must check) or ENGINE_REFUSED (with
 * the engine's own message). Calls about one container may also fail with CONTAINER_NOT_FOUND.
 */
import type { ContainerCreateOptions } from 'dockerode';
import type { Cancel, Millis, Nanos } from '../../lib/clock.js';
import type { EngineClient } from '../../engine/client.js';
import type { ContainerTotals } from '../../engine/stats.js';
import type { EngineLogLine, EngineLogQuery } from '../../engine/streams/logs.js';
import type { EngineUnit } from './unit.js';

/** The body of the engine's "create container" call, and the container's name. */
export type ContainerConfig = ContainerCreateOptions & { name: string; Image: string; Labels: Record<string, string> };

export interface EngineInfo {
  hostname: string;
  /** In the kernel's form: x86_64, aarch64. */
  architecture: string;
  /** The architectures that the host can emulate, as images name them. Undefined if unknown. */
  emulated?: readonly string[] | undefined;
  os: string;
  cpus: number;
  memoryBytes: number;
  version: string;
  /** Version of the Engine API, such as "1.41". */
  apiVersion: string;
  /** Whether the engine confines containers by SELinux labels. */
  selinux: boolean;
  /** Whether containers keep running while the engine is stopped. */
  liveRestore: boolean;
  /** The engine's node id in a Docker Swarm, or "" if it is not in swarm mode. */
  dockerSwarmNodeId: string;
  /** Name of the runtime for containers that ask for none. */
  defaultRuntime: string;
  /**
   * The tool for the engine's firewall rules: "iptables" or "nftables", with "+firewalld" if firewalld runs. Engines
   * before 28 support only iptables.
   */
  firewall: string;
  /** The engine's data folder on this host. */
  rootDir: string;
  /** The folder with the engine's images, which may be on another disk. */
  imagesDir: string;
  /**
   * Whether the engine pulls images whose names have no registry straight from Docker Hub, with neither a mirror nor a
   * proxy.
   */
  reachesHubDirectly: boolean;
  /** Whether the engine reaches registries through a proxy. */
  usesProxy: boolean;
  /** The names and subnets of the registries that the engine also contacts without TLS. */
  insecureRegistries: string[];
  /**
   * The user on this host that is root in the containers. Differs from root if the engine remaps users
   * (`userns-remap`).
   */
  containerRoot: { uid: number; gid: number };
  labels: Record<string, string>;
  plugins: { type: string; name: string }[];
  /**
   * Resources that the administrator configured (`node-generic-resources`): either a count of a kind, or a named
   * resource.
   */
  genericResources: ({ kind: string; name: string } | { kind: string; count: number })[];
}

/** The registry's data about an image. */
export interface ImageDistribution {
  /** sha256:… of the manifest, or of the list of manifests. */
  digest: string;
  /** Platforms of the image. Empty if the registry does not report them. */
  platforms: { architecture: string; os: string }[];
}

export type ContainerHealth = 'none' | 'starting' | 'healthy' | 'unhealthy';

/** The engine's default, from the Dockerfile reference (HEALTHCHECK). */
export const DEFAULT_START_INTERVAL: Nanos = 5e9;

/** A health check as the engine has stored it, including the settings inherited from the image. */
export interface ContainerHealthCheck {
  command: string[];
  timeout: Nanos;
  startPeriod: Nanos;
  /**
   * The time between checks during the start period. 0 if the engine might not apply it: always before engine version
   * 25, and before version 27 unless the check sets it explicitly.
   */
  startInterval: Nanos;
}

export interface FailedCheck {
  exitCode: number;
  /** As much of the check's output as the engine has kept. */
  output: string;
}

export interface ContainerPort {
  protocol: 'tcp' | 'udp' | 'sctp';
  targetPort: number;
  publishedPort: number;
  /** The node's address to which the port is bound, or "" for all addresses. */
  hostIp: string;
}

/** A container, as reported by the engine. */
export interface ContainerDetails {
  id: string;
  labels: Record<string, string>;
  /** `created`: it has never run. `running` includes paused containers and those that the engine will soon restart. */
  state: 'created' | 'running' | 'exited';
  /** Changes at each start. 0 unless the container runs, and while the engine is about to restart it. */
  pid: number;
  /** Whether the engine itself restarts the container when it ends, because someone used `docker update --restart`. */
  hasRestartPolicy: boolean;
  exitCode: number;
  /** For a running container: when it was started, by the host's clock. */
  startedAt?: Millis;
  /** When the container last exited, by the host's clock. 0 if it never has. */
  endedAt: Millis;
  /** Whether the container exited before the engine's last start, because the engine or the whole host was stopped. */
  endedWithEngine: boolean;
  oomKilled: boolean;
  /** Why the engine could not start or resume the container. "" if there is no error. */
  error: string;
  /** Only for a running container. The engine's value for an exited container is unreliable. */
  health: ContainerHealth;
  /** For an unhealthy container: how its last check failed. */
  failedCheck?: FailedCheck;
  /** For an unhealthy container: when its last check began, by the host's clock. */
  checkedAt?: Millis;
  /** For a container whose health is `starting`. */
  check?: ContainerHealthCheck;
  ports: ContainerPort[];
  /** IPv4 addresses in its networks. Only for a running container. */
  addresses: string[];
  /** The name servers with which the container was created, unless it uses the host's. */
  nameservers?: string[];
  /** The file to which the engine writes the container's log, if the log driver uses a file. */
  logPath?: string;
  tty: boolean;
}

export interface ContainerSummary {
  id: string;
  /** "" if the engine does not report it. */
  name: string;
  labels: Record<string, string>;
}

/** A running container's program and mounts. */
export interface RunningContainerInfo {
  name: string;
  image: string;
  /** The entrypoint and its arguments. */
  command: string[];
  env: string[];
  mounts: { type: 'bind' | 'volume'; source: string; target: string; read_only: boolean }[];
}

/** A network of the engine, with any driver. */
export interface EngineNetworkDetails {
  id: string;
  name: string;
  driver: string;
  labels: Record<string, string>;
  options: Record<string, string>;
  internal: boolean;
  /** IPv4 first, as requested. */
  subnets: { subnet: string; gateway: string; range: string }[];
}

/** A network with the bridge driver. */
export interface EngineNetworkConfig {
  name: string;
  labels: Record<string, string>;
  options: Record<string, string>;
  internal: boolean;
  subnets: EngineNetworkDetails['subnets'];
}

/** Requested settings for a container's endpoint in a network. */
export interface EngineEndpoint {
  /** Without prefix lengths. At most one IPv4 and one IPv6 address. */
  addresses: string[];
  /** Engines up to 27 may ignore this field, and derive the same MAC address from the IPv4 address. */
  mac: string;
  /** Options of the driver for this endpoint. Engines store unknown options, and ignore them. */
  options: Record<string, string>;
  /** DNS names that the engine must not look up in this network when the container asks for them. */
  maskedNames?: readonly string[];
}

/** A container's endpoint in a network. */
export interface NetworkEndpointInfo {
  /** The container's name. */
  name: string;
  addresses: string[];
  mac: string;
}

/** A running container in a network. */
export interface NetworkContainer extends NetworkEndpointInfo {
  networkId: string;
  id: string;
  labels: Record<string, string>;
  aliases: string[];
}

/**
 * A change of one of the engine's networks, or of the containers in it. The `connect` event comes shortly before the
 * container is listed in the network, and when a container starts, before it runs.
 */
export interface NetworkEvent {
  kind: 'create' | 'connect' | 'disconnect' | 'destroy';
  /**
   * The network's id. "" means that any network may have changed, which is reported at the start of a container that
   * belongs to no task.
   */
  networkId: string;
  /** Set for `disconnect`, and for `connect` while its container starts. Otherwise "". */
  containerId: string;
}

/** A change of a labelled container. `inspectContainer` returns the details. */
export interface EngineEvent {
  /**
   * `kill`: the container was sent a signal, from any source. `oom`: a process in it was OOM-killed. `update`: its
   * settings have changed.
   */
  kind: 'create' | 'start' | 'kill' | 'oom' | 'die' | 'health_status' | 'update' | 'destroy';
  containerId: string;
  /** The container's name, or "" if the engine does not report it. */
  name: string;
  labels: Record<string, string>;
  /** Only for `die`. */
  exitCode?: number;
  /** Number of the signal. Only for `kill`. */
  signal?: number;
}

export interface Engine {
  /** The init system's unit (service) that runs the engine. Undefined if none is known. */
  readonly unit?: EngineUnit | undefined;
  /** For requests that have no method here, such as those for a container's files. The fake has none. */
  readonly client?: EngineClient | undefined;
  /** The engine's address, for messages. */
  readonly addr: string;
  /** Resolves when the engine answers. Even a busy engine answers at once. */
  ping(): Promise<void>;
  /** Resolves when the container runtime behind the engine answers too. Starts no container. */
  pingRuntime(): Promise<void>;
  info(): Promise<EngineInfo>;
  /**
   * Returns the registry's data about the image, and pulls nothing. `registryAuth`: base64url of the engine's
   * AuthConfig, or "". Throws IMAGE_NOT_FOUND if the registry refuses, does not have the image or does not answer.
   */
  distribution(image: string, registryAuth: string): Promise<ImageDistribution>;
  /**
   * Resolves when the image is on this node. Throws IMAGE_NOT_FOUND with the reason of the registry or of the engine.
   * Calls `onManifest` when the registry has sent the manifest. The layers follow.
   */
  pullImage(image: string, registryAuth: string, onManifest?: () => void): Promise<void>;
  /**
   * Returns the names, with a digest, of pulled images without a tag, oldest first. These are the images of services,
   * and images whose tag has moved to a newer image.
   */
  listUntaggedImages(): Promise<string[]>;
  /**
   * Resolves to false if a container uses the image, even an exited container. Throws ENGINE_REFUSED for any other
   * reason, such as a broken disk.
   */
  removeImage(image: string): Promise<boolean>;
  /**
   * Pulls nothing, but throws IMAGE_NOT_FOUND if the image is not on this node. Adds default limits for logs and open
   * files (default-limits.ts).
   */
  createContainer(config: ContainerConfig): Promise<CreatedContainer>;
  /** Unpacks a tar archive at the root of the container's file system. */
  unpackInto(id: string, archive: Buffer): Promise<void>;
  /** Does nothing if the container already runs. */
  startContainer(id: string): Promise<void>;
  /** `id`: id or name. */
  inspectContainer(id: string): Promise<ContainerDetails>;
  /**
   * Returns the container's cumulative resource usage. A container that is not running has no CPU time. May take a
   * second.
   */
  getContainerTotals(id: string): Promise<ContainerTotals>;
  /**
   * Sends the container's stop signal, waits for its grace period or the given one, then kills it. Resolves when it has
   * ended, or at once with `false` if it was not running.
   */
  stopContainer(id: string, graceMs?: Millis): Promise<boolean>;
  /** Stops the engine from restarting the container by itself. */
  disableRestart(id: string): Promise<void>;
  /**
   * Also removes its anonymous volumes, unless `keepVolumes` is set, and kills it if it runs. Resolves even if the
   * container does not exist.
   */
  removeContainer(id: string, options?: { keepVolumes: boolean }): Promise<void>;
  /** Returns containers in any state that have all of these labels. */
  listContainers(labels: Record<string, string>): Promise<ContainerSummary[]>;
  /**
   * Returns the running containers that have a volume or a bind mount. `filter` selects them before their details are
   * requested.
   */
  listRunningContainers(filter: (id: string) => boolean): Promise<RunningContainerInfo[]>;
  /**
   * Calls `listener` for all further events of containers with these labels. Resolves when no more events can be
   * missed. An event may come twice. `onEnd` is called once if the engine ends the stream.
   */
  watchEvents(
    labels: Record<string, string>,
    listener: (event: EngineEvent) => void,
    onEnd: (reason: Error) => void,
  ): Promise<Cancel>;
  listNetworks(): Promise<EngineNetworkDetails[]>;
  /**
   * Returns the network's id. Throws ENGINE_REFUSED if the name is in use, or a subnet overlaps with that of another
   * network.
   */
  createNetwork(config: EngineNetworkConfig): Promise<string>;
  /** Resolves even if the network does not exist. Throws ENGINE_REFUSED while a running container is in it. */
  removeNetwork(id: string): Promise<void>;
  /** Call this before the container starts. Idempotent. `network`: id or name. */
  connectNetwork(network: string, containerId: string, endpoint: EngineEndpoint): Promise<void>;
  /**
   * Like `docker network disconnect --force`. Resolves even if the container is not in the network, or does not exist.
   */
  disconnectNetwork(networkId: string, containerId: string): Promise<void>;
  /**
   * Returns the running containers in these networks, once per network. `filter` selects them before the details are
   * requested, so it sees no aliases.
   */
  listNetworkContainers(
    networkIds: readonly string[],
    filter: (container: NetworkContainer) => boolean,
  ): Promise<NetworkContainer[]>;
  /**
   * Returns undefined if the container is not in the network. Also works while the container starts, when the engine
   * answers no other request about it.
   */
  findNetworkEndpoint(networkId: string, containerId: string): Promise<NetworkEndpointInfo | undefined>;
  /** Like `watchEvents`, for networks. */
  watchNetworks(listener: (event: NetworkEvent) => void, onEnd: (reason: Error) => void): Promise<Cancel>;
  /**
   * Yields a container's log lines in batches, in order within stdout and within stderr. Reads the engine only as fast
   * as the batches are consumed. With `follow`, ends with the container. Throws ENGINE_REFUSED if the container's log
   * driver stores no lines. If `hasTty` is omitted, inspects the container first.
   */
  logs(id: string, query: EngineLogQuery, signal: AbortSignal, hasTty?: boolean): AsyncIterable<EngineLogLine[]>;
}

export interface CreatedContainer {
  id: string;
  /**
   * What the engine changed or left out, such as a limit that its kernel cannot apply. The engine reports this only at
   * creation.
   */
  warnings: string[];
}
