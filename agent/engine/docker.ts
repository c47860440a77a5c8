/**
 * Implements the Engine interface, through which the agent manages containers, images and networks, with the HTTP API
 * of Docker Engine or of Podman.
 *
 * `unit` is the engine's systemd unit. With socket activation, any request would start an engine that was stopped. To
 * prevent that, the clients first ask the unit's `guard`, which can refuse the request.
 */
import type { ContainerInfo, ContainerInspectInfo, ImageInfo, NetworkInspectInfo } from 'dockerode';
import { getPrimaryName } from '../../engine/own-containers.js';
import { parseTime, type Cancel, type Clock, type Millis } from '../../lib/clock.js';
import { hasCode, getErrorMessage, swarmError, type SwarmError } from '../../lib/errors.js';
import { EngineClient } from '../../engine/client.js';
import { listEmulatedArchitectures } from '../../engine/images/emulation.js';
import { removeImageName } from '../../engine/images/remove.js';
import {
  ONE_SHOT_QUERY,
  computeContainerTotals,
  type ContainerTotals,
  type StatsResponse,
} from '../../engine/stats.js';
import { readLogs, type EngineLogLine, type EngineLogQuery } from '../../engine/streams/logs.js';
import { VersionNegotiator } from '../../engine/version-choice.js';
import {
  toEngineError,
  createImageNotFoundError,
  isAlreadyDone,
  isNotFound,
  type EngineCallContext,
} from './docker-errors.js';
import { readEventStream } from './docker-events.js';
import { buildAuthHeader, runPull, type PullOptions } from './docker-pull.js';
import { buildEndpointConfig, buildNetworkCreateRequest } from './config/networking.js';
import {
  toContainerDetails,
  toDistribution,
  CONTAINER_EVENTS,
  toEngineEvent,
  toEngineInfo,
  toEngineNetwork,
  toNetworkContainers,
  toNetworkEndpoint,
  toNetworkEvent,
  listUntaggedImageNames,
  type DistributionResponse,
  type RawEngineEvent,
  type EngineInfoResponse,
  type EngineVersionResponse,
} from './docker-inspect.js';
import type { EngineInfoCache } from './info-cache.js';
import { DefaultLimits } from './default-limits.js';
import { OpenFilesCeiling } from './open-files.js';
import { limits } from '../../lib/limits.js';
import type {
  ContainerDetails,
  ContainerConfig,
  ContainerSummary,
  CreatedContainer,
  ImageDistribution,
  Engine,
  EngineEndpoint,
  EngineEvent,
  EngineInfo,
  EngineNetworkDetails,
  EngineNetworkConfig,
  NetworkContainer,
  NetworkEndpointInfo,
  NetworkEvent,
  RunningContainerInfo,
} from './engine.js';
import { listRunningContainers } from './running-containers.js';
import type { EngineUnit } from './unit.js';

export interface EngineTimeouts {
  read: Millis;
  write: Millis;
  /** Timeout for a pull that makes no progress. */
  pull: Millis;
}
const DEFAULT_TIMEOUTS: EngineTimeouts = {
  read: limits.engine_look_ms,
  write: limits.engine_act_ms,
  pull: limits.engine_pull_silence_ms,
};

export class DockerEngine implements Engine {
  readonly addr: string;
  readonly unit: EngineUnit | undefined;
  readonly #client: EngineClient;
  /** Clients with timeouts: one for calls that only read, and one for calls that change something. */
  readonly #readClient: EngineClient;
  readonly #writeClient: EngineClient;
  /**
   * Opens a new connection for each call. An engine that is shutting down refuses new connections, but still responds
   * on open ones. It would report the containers that it is stopping as exited, and their tasks would wrongly count as
   * failed.
   */
  readonly #noKeepAliveClient: EngineClient;
  readonly #version: VersionNegotiator;
  /** Gives new containers default limits for the size of their log and for their open files. */
  readonly #defaultLimits: DefaultLimits;
  readonly #pullOptions: PullOptions;
  readonly #clock: Clock;
  readonly #infoCache: EngineInfoCache | undefined;
  #usesContainerd = false;

  /** `addr`: unix:///path or tcp://host:port. Throws INVALID_FIELD for anything else. */
  constructor(options: {
    addr: string;
    clock: Clock;
    unit?: EngineUnit | undefined;
    infoCache?: EngineInfoCache;
    timeouts?: Partial<EngineTimeouts>;
  }) {
    const { read, write, pull } = { ...DEFAULT_TIMEOUTS, ...options.timeouts };
    this.addr = options.addr;
    this.unit = options.unit;
    this.#clock = options.clock;
    this.#infoCache = options.infoCache;
    const guard = options.unit?.guard;
    const unversionedClient = new EngineClient(options.addr, { guard, timeout: read });
    const version = VersionNegotiator.forTasks(unversionedClient);
    this.#version = version;
    this.#client = new EngineClient(options.addr, { guard, version });
    this.#readClient = new EngineClient(options.addr, { guard, version, timeout: read });
    this.#writeClient = new EngineClient(options.addr, { guard, version, timeout: write });
    this.#noKeepAliveClient = new EngineClient(options.addr, { guard, version, timeout: read, keepAlive: false });
    const openFilesCeiling = options.addr.startsWith('unix:') ? new OpenFilesCeiling() : undefined;
    this.#defaultLimits = new DefaultLimits(this.#writeClient, openFilesCeiling);
    this.#pullOptions = { client: this.#client, addr: options.addr, clock: options.clock, idleTimeout: pull };
  }

  get client(): EngineClient {
    return this.#writeClient;
  }

  async ping(): Promise<void> {
    await this.#call({ action: 'pinging failed' }, () => this.#readClient.get('/_ping'));
  }

  /**
   * For GET /version, the engine asks containerd for its version. The request hangs if containerd hangs, and the
   * response omits containerd if it is not running.
   */
  async pingRuntime(): Promise<void> {
    const action = 'asking for the version of containerd failed';
    const { Components } = await this.#call({ action }, () => this.#readClient.get<EngineVersionResponse>('/version'));
    if (Components?.some(({ Name }) => Name === 'containerd')) this.#usesContainerd = true;
    else if (this.#usesContainerd) throw swarmError('ENGINE_REFUSED', { action, detail: 'it is not running' });
  }

  info(): Promise<EngineInfo> {
    return this.#infoCache?.get({ ping: () => this.ping(), info: () => this.#fetchInfo() }) ?? this.#fetchInfo();
  }
  async #fetchInfo(): Promise<EngineInfo> {
    const request = () =>
      Promise.all([
        this.#readClient.get<EngineInfoResponse>('/info'),
        this.#readClient.get<EngineVersionResponse>('/version'),
      ]);
    const [info, { ApiVersion }] = await this.#call({ action: 'getting engine info failed' }, request);
    return { ...toEngineInfo(info, ApiVersion), emulated: await listEmulatedArchitectures() };
  }

  /** Asks the image's registry, through the engine, for the image's digest and platforms. */
  async distribution(image: string, registryAuth: string): Promise<ImageDistribution> {
    const context = { action: 'asking the registry failed', image };
    const request = () =>
      this.#readClient.get<DistributionResponse>(`/distribution/${image}/json`, {}, buildAuthHeader(registryAuth));
    try {
      return toDistribution(await this.#call(context, request));
    } catch (error) {
      throw this.#convertImageError(error, context);
    }
  }

  async pullImage(image: string, registryAuth: string, onManifest?: () => void): Promise<void> {
    const context = { action: 'pulling image failed', image };
    try {
      await runPull(this.#pullOptions, image, registryAuth, onManifest);
    } catch (error) {
      throw this.#convertImageError(error, context);
    }
  }

  async listUntaggedImages(): Promise<string[]> {
    const images = await this.#call({ action: 'listing images failed' }, () =>
      this.#readClient.get<ImageInfo[]>('/images/json'),
    );
    return listUntaggedImageNames(images);
  }

  removeImage(image: string): Promise<boolean> {
    return this.#call({ action: `removing image ${image} failed` }, () => removeImageName(this.#writeClient, image));
  }

  async createContainer(config: ContainerConfig): Promise<CreatedContainer> {
    const context = { action: 'creating container failed', image: config.Image };
    const { name, ...body } = await this.#call(context, () => this.#defaultLimits.apply(config));
    const create = () =>
      this.#writeClient.post<{ Id: string; Warnings?: string[] | null }>('/containers/create', {
        query: { name },
        body,
      });
    const { Id, Warnings } = await this.#call(context, create);
    return { id: Id, warnings: Warnings ?? [] };
  }

  async unpackInto(id: string, archive: Buffer): Promise<void> {
    const context = { action: 'writing files into container failed', container: id };
    const headers = { 'Content-Type': 'application/x-tar' };
    const options = { query: { path: '/' }, body: archive, headers };
    await this.#call(context, async () =>
      (await this.#writeClient.stream('PUT', `/containers/${id}/archive`, options)).resume(),
    );
  }

  async startContainer(id: string): Promise<void> {
    const context = { action: 'starting container failed', container: id };
    await this.#call(context, () => this.#ignoreAlreadyDone(() => this.#writeClient.post(`/containers/${id}/start`)));
  }

  /** Returns the container's resource usage counters, from one sample of the engine's stats. */
  async getContainerTotals(id: string): Promise<ContainerTotals> {
    const request = () => this.#readClient.get<StatsResponse>(`/containers/${id}/stats`, ONE_SHOT_QUERY);
    return computeContainerTotals(
      await this.#call({ action: 'getting container stats failed', container: id }, request),
    );
  }

  async inspectContainer(id: string): Promise<ContainerDetails> {
    const context = { action: 'inspecting container failed', container: id };
    return this.#call(context, async () => {
      const response = await this.#noKeepAliveClient.get<ContainerInspectInfo>(`/containers/${id}/json`);
      const hasExited = !response.State.Running && response.State.Status !== 'created';
      return toContainerDetails(
        response,
        hasExited ? await this.#fetchColdStartTime() : 0,
        await this.#version.fetchNewest(),
      );
    });
  }
  /**
   * Returns when the engine last started with no container running, or 0 if unknown. Engines do not report their start
   * time. But each start recreates the default bridge, unless containers kept running.
   */
  async #fetchColdStartTime(): Promise<Millis> {
    try {
      const { Created } = await this.#noKeepAliveClient.get<NetworkInspectInfo>('/networks/bridge');
      const since = parseTime(Created) || 0;
      // if the host's clock was set back, every container would seem to have ended before the engine's start
      return since > this.#clock.now() ? 0 : since;
    } catch (error) {
      if (isNotFound(error)) return 0; // the engine has no default bridge
      throw error;
    }
  }

  async stopContainer(id: string, graceMs?: Millis): Promise<boolean> {
    // No timeout, because this takes as long as the user's grace period. After that, the engine kills the container.
    const context = { action: 'stopping container failed', container: id };
    const grace = graceMs === undefined ? '' : `?t=${Math.ceil(graceMs / 1000)}`;
    return this.#call(context, () =>
      this.#ignoreAlreadyDone(() => this.#client.post(`/containers/${id}/stop${grace}`)),
    );
  }

  async disableRestart(id: string): Promise<void> {
    const context = { action: 'changing the restart policy failed', container: id };
    const body = { RestartPolicy: { Name: 'no' } };
    await this.#call(context, () => this.#writeClient.post(`/containers/${id}/update`, { body }));
  }

  async removeContainer(id: string, { keepVolumes } = { keepVolumes: false }): Promise<void> {
    const remove = () => this.#writeClient.delete(`/containers/${id}`, { force: true, v: !keepVolumes });
    try {
      await this.#call({ action: 'removing container failed', container: id }, () => this.#ignoreAlreadyDone(remove));
    } catch (error) {
      if (this.#convertError(error, { action: '' }).code !== 'CONTAINER_NOT_FOUND') throw error;
    }
  }

  async listContainers(labels: Record<string, string>): Promise<ContainerSummary[]> {
    const query = { all: true, filters: { label: toLabelFilter(labels) } };
    const found = await this.#call({ action: 'listing containers failed' }, () =>
      this.#readClient.get<ContainerInfo[]>('/containers/json', query),
    );
    return found.map(({ Id, Names, Labels }) => ({ id: Id, name: getPrimaryName(Names), labels: Labels }));
  }

  listRunningContainers(filter: (id: string) => boolean): Promise<RunningContainerInfo[]> {
    return this.#call({ action: 'listing containers failed' }, () => listRunningContainers(this.#readClient, filter));
  }

  watchEvents(
    labels: Record<string, string>,
    listener: (event: EngineEvent) => void,
    onEnd: (reason: Error) => void,
  ): Promise<Cancel> {
    const filters = { type: ['container'], event: [...CONTAINER_EVENTS], label: toLabelFilter(labels) };
    return this.#watch(filters, toEngineEvent, listener, onEnd);
  }

  async listNetworks(): Promise<EngineNetworkDetails[]> {
    const found = await this.#call({ action: 'listing networks failed' }, () =>
      this.#readClient.get<NetworkInspectInfo[]>('/networks'),
    );
    return found.map(toEngineNetwork);
  }

  async createNetwork(config: EngineNetworkConfig): Promise<string> {
    const body = buildNetworkCreateRequest(config);
    const network = await this.#call({ action: `creating network ${config.name} failed` }, () =>
      this.#writeClient.post<{ Id: string }>('/networks/create', { body }),
    );
    return network.Id;
  }

  async removeNetwork(id: string): Promise<void> {
    try {
      await this.#writeClient.delete(`/networks/${id}`);
    } catch (error) {
      if (!isNotFound(error)) throw this.#convertError(error, { action: `removing network ${id} failed` });
    }
  }

  async connectNetwork(network: string, containerId: string, endpoint: EngineEndpoint): Promise<void> {
    const context = { action: `connecting to network ${network} failed` };
    const body = { Container: containerId, EndpointConfig: buildEndpointConfig(endpoint) };
    const connect = () => this.#writeClient.post(`/networks/${network}/connect`, { body });
    await this.#call(context, () => this.#ignoreAlreadyDone(connect));
  }

  async disconnectNetwork(networkId: string, containerId: string): Promise<void> {
    try {
      const body = { Container: containerId, Force: true };
      await this.#writeClient.post(`/networks/${networkId}/disconnect`, { body });
    } catch (error) {
      if (isNotFound(error) || /is not connected to/.test(getErrorMessage(error))) return;
      throw this.#convertError(error, { action: `disconnecting from network ${networkId} failed` });
    }
  }

  async listNetworkContainers(
    networkIds: readonly string[],
    filter: (container: NetworkContainer) => boolean,
  ): Promise<NetworkContainer[]> {
    if (networkIds.length === 0) return []; // the engine would list the containers of all networks
    const ids = new Set(networkIds);
    const query = { filters: { network: [...ids], status: ['running', 'paused'] } };
    const context = { action: 'listing containers of networks failed' };
    const listed = await this.#call(context, () => this.#readClient.get<ContainerInfo[]>('/containers/json', query));
    const matches = (container: NetworkContainer): boolean => ids.has(container.networkId) && filter(container);
    const selected = listed.filter((container) => toNetworkContainers(container).some(matches));
    const inspected = await Promise.all(selected.map(({ Id }) => this.#inspectIfExists(Id)));
    return inspected.flatMap((found) => {
      if (!found) return [];
      const { Id, Name, Config, NetworkSettings } = found;
      return toNetworkContainers({ Id, Names: [Name], Labels: Config.Labels, NetworkSettings }).filter(matches);
    });
  }
  async findNetworkEndpoint(networkId: string, containerId: string): Promise<NetworkEndpointInfo | undefined> {
    try {
      return toNetworkEndpoint(await this.#readClient.get<NetworkInspectInfo>(`/networks/${networkId}`), containerId);
    } catch (error) {
      if (isNotFound(error)) return undefined;
      throw this.#convertError(error, { action: `inspecting network ${networkId} failed` });
    }
  }
  async #inspectIfExists(id: string): Promise<ContainerInspectInfo | undefined> {
    try {
      const context = { action: 'inspecting container failed', container: id };
      return await this.#call(context, () => this.#readClient.get<ContainerInspectInfo>(`/containers/${id}/json`));
    } catch (error) {
      if (hasCode(error, 'CONTAINER_NOT_FOUND')) return undefined; // it has just been removed
      throw error;
    }
  }

  watchNetworks(listener: (event: NetworkEvent) => void, onEnd: (reason: Error) => void): Promise<Cancel> {
    const filters = { type: ['network', 'container'], event: ['create', 'connect', 'disconnect', 'destroy', 'start'] };
    return this.#watch(filters, toNetworkEvent, listener, onEnd);
  }

  async #watch<Event>(
    filters: Record<string, string[]>,
    convert: (response: RawEngineEvent) => Event | undefined,
    listener: (event: Event) => void,
    onEnd: (reason: Error) => void,
  ): Promise<Cancel> {
    // The engine responds before it subscribes to its own events. `since` makes it replay the events in between.
    const since = Math.floor(this.#clock.now() / 1000);
    const context = { action: 'watching events failed' };
    const query = { since, filters };
    const stream = await this.#call(context, () => this.#client.stream('GET', '/events', { query }));
    const convertError = (error: unknown): Error => this.#convertError(error, context);
    return readEventStream(stream, { convert, convertError, listener, onEnd });
  }

  async *logs(
    id: string,
    query: EngineLogQuery,
    signal: AbortSignal,
    hasTty?: boolean,
  ): AsyncGenerator<EngineLogLine[]> {
    const tty = hasTty ?? (await this.inspectContainer(id)).tty;
    try {
      yield* readLogs(this.#client, { id, tty }, query, signal);
    } catch (error) {
      if (!signal.aborted) throw this.#convertError(error, { action: 'reading logs failed', container: id });
    }
  }

  async #call<T>(context: Omit<EngineCallContext, 'addr'>, call: () => Promise<T>): Promise<T> {
    try {
      return await call();
    } catch (error) {
      throw this.#convertError(error, context);
    }
  }
  /** Resolves to false if there was nothing to do. */
  async #ignoreAlreadyDone(call: () => Promise<unknown>): Promise<boolean> {
    try {
      await call();
      return true;
    } catch (error) {
      if (!isAlreadyDone(error)) throw error;
      return false;
    }
  }
  #convertError(error: unknown, context: Omit<EngineCallContext, 'addr'>) {
    const converted = toEngineError(error, { addr: this.addr, ...context });
    if (converted.code !== 'ENGINE_UNREACHABLE') return converted;
    this.#version.invalidate();
    this.#defaultLimits.invalidate();
    return converted;
  }
  /** If the engine refuses a request about an image in a registry, reports that as IMAGE_NOT_FOUND. */
  #convertImageError(error: unknown, context: { action: string; image: string }): SwarmError {
    const converted = this.#convertError(error, context);
    if (converted.code !== 'ENGINE_REFUSED') return converted;
    const detail = converted.message.slice(`${context.action}: `.length);
    return createImageNotFoundError(context.image, detail, error);
  }
}

const toLabelFilter = (labels: Record<string, string>): string[] => Object.entries(labels).map(([k, v]) => `${k}=${v}`);
