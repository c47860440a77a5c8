/** Implements the Engine interface with a Docker Engine, or with Podman's socket, which has the same API. */
import type { ContainerInfo, ContainerInspectInfo, ImageInfo, NetworkInspectInfo } from 'dockerode';
import type { IncomingMessage } from 'node:http';
import { ownName } from '../../engine/own-containers.js';
import { parseTime, type Cancel, type Clock, type Millis } from '../../lib/clock.js';
import { hasCode, messageOf, swarmError, type SwarmError } from '../../lib/errors.js';
import { EngineClient, type CallOptions } from '../../engine/client.js';
import { emulatedArchitectures } from '../../engine/images/emulation.js';
import { removeName } from '../../engine/images/remove.js';
import { ONE_SHOT, totalsOf, type ContainerTotals, type StatsAnswer } from '../../engine/stats.js';
import { readLogs, type EngineLogLine, type LogQuery } from '../../engine/streams/logs.js';
import { VersionChoice } from '../../engine/version-choice.js';
import {
  engineError,
  imageMissing,
  isAlreadyDone,
  isNotFound,
  RegistrySilence,
  type CallContext,
} from './docker-errors.js';
import { endpointConfig } from './config/networking.js';
import {
  readContainer,
  readDistribution,
  EVENTS,
  readEvent,
  readInfo,
  readNetwork,
  readNetworkContainers,
  readNetworkEnd,
  readNetworkEvent,
  readUntagged,
  type DistributionAnswer,
  type EventAnswer,
  type InfoAnswer,
  type VersionAnswer,
} from './docker-inspect.js';
import type { EngineInfoCache } from './info-cache.js';
import { DefaultLimits } from './default-limits.js';
import { OpenFilesCeiling } from './open-files.js';
import { jsonLines } from '../../engine/streams/lines.js';
import { limits } from '../../lib/limits.js';
import type {
  Container,
  ContainerConfig,
  ContainerSummary,
  Created,
  Distribution,
  Engine,
  EngineEndpoint,
  EngineEvent,
  EngineInfo,
  EngineNetwork,
  EngineNetworkConfig,
  NetworkContainer,
  NetworkEnd,
  NetworkEvent,
  RunningContainer,
} from './engine.js';
import { listRunningContainers } from './running-containers.js';
import type { EngineUnit } from './unit.js';

export interface EngineTimeouts {
  look: Millis;
  act: Millis;
  /** Timeout for a pull that makes no progress. */
  pull: Millis;
}
const TIMEOUTS: EngineTimeouts = {
  look: limits.engine_look_ms,
  act: limits.engine_act_ms,
  pull: limits.engine_pull_silence_ms,
};

export class DockerEngine implements Engine {
  readonly addr: string;
  readonly unit: EngineUnit | undefined;
  readonly #client: EngineClient;
  /** Clients with timeouts: one for calls that only read, and one for calls that change something. */
  readonly #looking: EngineClient;
  readonly #acting: EngineClient;
  /**
   * Opens a new connection for each call. An engine that is shutting down refuses new connections, but still responds
   * on open ones. Since it is stopping its containers, those responses would report them as failed.
   */
  readonly #reconnecting: EngineClient;
  readonly #version: VersionChoice;
  readonly #defaultLimits: DefaultLimits;
  readonly #pullSilence: Millis;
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
    const { look, act, pull } = { ...TIMEOUTS, ...options.timeouts };
    this.addr = options.addr;
    this.unit = options.unit;
    this.#clock = options.clock;
    this.#infoCache = options.infoCache;
    const guard = options.unit?.guard;
    const plain = new EngineClient(options.addr, { guard, timeout: look });
    const version = VersionChoice.forTasks(plain);
    this.#version = version;
    this.#client = new EngineClient(options.addr, { guard, version });
    this.#looking = new EngineClient(options.addr, { guard, version, timeout: look });
    this.#acting = new EngineClient(options.addr, { guard, version, timeout: act });
    this.#reconnecting = new EngineClient(options.addr, { guard, version, timeout: look, keepAlive: false });
    const ceiling = options.addr.startsWith('unix:') ? new OpenFilesCeiling() : undefined;
    this.#defaultLimits = new DefaultLimits(this.#acting, ceiling);
    this.#pullSilence = pull;
  }

  async ping(): Promise<void> {
    await this.#call({ action: 'pinging failed' }, () => this.#looking.get('/_ping'));
  }

  /**
   * For GET /version, the engine asks containerd for its version. The request hangs if containerd hangs, and the
   * response omits containerd if it is not running.
   */
  async pingRuntime(): Promise<void> {
    const action = 'asking for the version of containerd failed';
    const { Components } = await this.#call({ action }, () => this.#looking.get<VersionAnswer>('/version'));
    if (Components?.some(({ Name }) => Name === 'containerd')) this.#usesContainerd = true;
    else if (this.#usesContainerd) throw swarmError('ENGINE_REFUSED', { action, detail: 'it is not running' });
  }

  info(): Promise<EngineInfo> {
    return this.#infoCache?.get({ ping: () => this.ping(), info: () => this.#fetchInfo() }) ?? this.#fetchInfo();
  }
  async #fetchInfo(): Promise<EngineInfo> {
    const ask = () =>
      Promise.all([this.#looking.get<InfoAnswer>('/info'), this.#looking.get<VersionAnswer>('/version')]);
    const [info, { ApiVersion }] = await this.#call({ action: 'getting engine info failed' }, ask);
    return { ...readInfo(info, ApiVersion), emulated: await emulatedArchitectures() };
  }

  async distribution(image: string, registryAuth: string): Promise<Distribution> {
    const context = { action: 'asking the registry failed', image };
    const ask = () =>
      this.#looking.get<DistributionAnswer>(`/distribution/${image}/json`, {}, authHeader(registryAuth));
    try {
      return readDistribution(await this.#call(context, ask));
    } catch (error) {
      throw this.#missingImage(error, context);
    }
  }

  async pullImage(image: string, registryAuth: string, onAnswer?: () => void): Promise<void> {
    const context = { action: 'pulling image failed', image };
    try {
      const request = { query: imageQuery(image), headers: authHeader(registryAuth) };
      const stream = await this.#beginPull(image, request);
      for await (const line of jsonLines(this.#unlessSilent(stream, this.#pullSilence))) {
        const { errorDetail, error } = line as { errorDetail?: { message?: string }; error?: string };
        const detail = errorDetail?.message ?? error; // Podman sends only `error`; Docker deprecates it
        if (detail !== undefined) throw imageMissing(image, detail);
        onAnswer?.(); // engines send nothing before they have the manifest
      }
    } catch (error) {
      throw this.#missingImage(error, context);
    }
  }

  /** An engine does not start its response before the registry has responded, and has no timeout for that. */
  async #beginPull(image: string, request: CallOptions): Promise<IncomingMessage> {
    const silence = new AbortController();
    const cancel = this.#clock.after(this.#pullSilence, () => silence.abort());
    try {
      return await this.#client.stream('POST', '/images/create', { ...request, signal: silence.signal });
    } catch (error) {
      if (!silence.signal.aborted) throw error;
      const detail = `no answer from its registry for ${this.#pullSilence / 1000} s`;
      throw imageMissing(image, detail, new RegistrySilence('', { cause: error }));
    } finally {
      cancel();
    }
  }

  async untaggedImages(): Promise<string[]> {
    const images = await this.#call({ action: 'listing images failed' }, () =>
      this.#looking.get<ImageInfo[]>('/images/json'),
    );
    return readUntagged(images);
  }

  removeImage(image: string): Promise<boolean> {
    return this.#call({ action: `removing image ${image} failed` }, () => removeName(this.#acting, image));
  }

  async createContainer(config: ContainerConfig): Promise<Created> {
    const context = { action: 'creating container failed', image: config.Image };
    const { name, ...body } = await this.#call(context, () => this.#defaultLimits.apply(config));
    const create = () =>
      this.#acting.post<{ Id: string; Warnings?: string[] | null }>('/containers/create', { query: { name }, body });
    const { Id, Warnings } = await this.#call(context, create);
    return { id: Id, warnings: Warnings ?? [] };
  }

  async unpackInto(id: string, archive: Buffer): Promise<void> {
    const context = { action: 'writing files into container failed', container: id };
    const headers = { 'Content-Type': 'application/x-tar' };
    const options = { query: { path: '/' }, body: archive, headers };
    await this.#call(context, async () =>
      (await this.#acting.stream('PUT', `/containers/${id}/archive`, options)).resume(),
    );
  }

  async startContainer(id: string): Promise<void> {
    const context = { action: 'starting container failed', container: id };
    await this.#call(context, () => this.#unlessDone(() => this.#acting.post(`/containers/${id}/start`)));
  }

  async containerTotals(id: string): Promise<ContainerTotals> {
    const ask = () => this.#looking.get<StatsAnswer>(`/containers/${id}/stats`, ONE_SHOT);
    return totalsOf(await this.#call({ action: 'getting container stats failed', container: id }, ask));
  }

  async inspectContainer(id: string): Promise<Container> {
    const context = { action: 'inspecting container failed', container: id };
    return this.#call(context, async () => {
      const answer = await this.#reconnecting.get<ContainerInspectInfo>(`/containers/${id}/json`);
      const hasEnded = !answer.State.Running && answer.State.Status !== 'created';
      return readContainer(answer, hasEnded ? await this.#emptySince() : 0, await this.#version.newest());
    });
  }
  /**
   * Returns when the engine last started with no container running, or 0 if unknown. Engines do not report their start
   * time. But each start recreates the default bridge, unless containers kept running.
   */
  async #emptySince(): Promise<Millis> {
    try {
      const { Created } = await this.#reconnecting.get<NetworkInspectInfo>('/networks/bridge');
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
    return this.#call(context, () => this.#unlessDone(() => this.#client.post(`/containers/${id}/stop${grace}`)));
  }

  async neverRestart(id: string): Promise<void> {
    const context = { action: 'changing the restart policy failed', container: id };
    const body = { RestartPolicy: { Name: 'no' } };
    await this.#call(context, () => this.#acting.post(`/containers/${id}/update`, { body }));
  }

  async removeContainer(id: string, { keepVolumes } = { keepVolumes: false }): Promise<void> {
    const remove = () => this.#acting.delete(`/containers/${id}`, { force: true, v: !keepVolumes });
    try {
      await this.#call({ action: 'removing container failed', container: id }, () => this.#unlessDone(remove));
    } catch (error) {
      if (this.#error(error, { action: '' }).code !== 'CONTAINER_NOT_FOUND') throw error;
    }
  }

  async listContainers(labels: Record<string, string>): Promise<ContainerSummary[]> {
    const query = { all: true, filters: { label: labelFilter(labels) } };
    const found = await this.#call({ action: 'listing containers failed' }, () =>
      this.#looking.get<ContainerInfo[]>('/containers/json', query),
    );
    return found.map(({ Id, Names, Labels }) => ({ id: Id, name: ownName(Names), labels: Labels }));
  }

  listRunningContainers(isWanted: (id: string) => boolean): Promise<RunningContainer[]> {
    return this.#call({ action: 'listing containers failed' }, () => listRunningContainers(this.#looking, isWanted));
  }

  watchEvents(
    labels: Record<string, string>,
    listener: (event: EngineEvent) => void,
    onEnd: (reason: Error) => void,
  ): Promise<Cancel> {
    const filters = { type: ['container'], event: [...EVENTS], label: labelFilter(labels) };
    return this.#watch(filters, readEvent, listener, onEnd);
  }

  async listNetworks(): Promise<EngineNetwork[]> {
    const found = await this.#call({ action: 'listing networks failed' }, () =>
      this.#looking.get<NetworkInspectInfo[]>('/networks'),
    );
    return found.map(readNetwork);
  }

  async createNetwork({ name, labels, options, internal, subnets }: EngineNetworkConfig): Promise<string> {
    const request = {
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
    const network = await this.#call({ action: `creating network ${name} failed` }, () =>
      this.#acting.post<{ Id: string }>('/networks/create', { body: request }),
    );
    return network.Id;
  }

  async removeNetwork(id: string): Promise<void> {
    try {
      await this.#acting.delete(`/networks/${id}`);
    } catch (error) {
      if (!isNotFound(error)) throw this.#error(error, { action: `removing network ${id} failed` });
    }
  }

  async connectNetwork(network: string, containerId: string, endpoint: EngineEndpoint): Promise<void> {
    const context = { action: `connecting to network ${network} failed` };
    const body = { Container: containerId, EndpointConfig: endpointConfig(endpoint) };
    const connect = () => this.#acting.post(`/networks/${network}/connect`, { body });
    await this.#call(context, () => this.#unlessDone(connect));
  }

  async disconnectNetwork(networkId: string, containerId: string): Promise<void> {
    try {
      const body = { Container: containerId, Force: true };
      await this.#acting.post(`/networks/${networkId}/disconnect`, { body });
    } catch (error) {
      if (isNotFound(error) || /is not connected to/.test(messageOf(error))) return;
      throw this.#error(error, { action: `disconnecting from network ${networkId} failed` });
    }
  }

  async networkContainers(
    networkIds: readonly string[],
    isWanted: (container: NetworkContainer) => boolean,
  ): Promise<NetworkContainer[]> {
    if (networkIds.length === 0) return []; // the engine would list the containers of all networks
    const ids = new Set(networkIds);
    const query = { filters: { network: [...ids], status: ['running', 'paused'] } };
    const context = { action: 'listing containers of networks failed' };
    const listed = await this.#call(context, () => this.#looking.get<ContainerInfo[]>('/containers/json', query));
    const isOne = (one: NetworkContainer): boolean => ids.has(one.networkId) && isWanted(one);
    const wanted = listed.filter((one) => readNetworkContainers(one).some(isOne));
    const inspected = await Promise.all(wanted.map(({ Id }) => this.#inspectIfThere(Id)));
    return inspected.flatMap((found) => {
      if (!found) return [];
      const { Id, Name, Config, NetworkSettings } = found;
      return readNetworkContainers({ Id, Names: [Name], Labels: Config.Labels, NetworkSettings }).filter(isOne);
    });
  }
  async networkEnd(networkId: string, containerId: string): Promise<NetworkEnd | undefined> {
    try {
      return readNetworkEnd(await this.#looking.get<NetworkInspectInfo>(`/networks/${networkId}`), containerId);
    } catch (error) {
      if (isNotFound(error)) return undefined;
      throw this.#error(error, { action: `inspecting network ${networkId} failed` });
    }
  }
  async #inspectIfThere(id: string): Promise<ContainerInspectInfo | undefined> {
    try {
      const context = { action: 'inspecting container failed', container: id };
      return await this.#call(context, () => this.#looking.get<ContainerInspectInfo>(`/containers/${id}/json`));
    } catch (error) {
      if (hasCode(error, 'CONTAINER_NOT_FOUND')) return undefined; // it has just been removed
      throw error;
    }
  }

  watchNetworks(listener: (event: NetworkEvent) => void, onEnd: (reason: Error) => void): Promise<Cancel> {
    const filters = { type: ['network', 'container'], event: ['create', 'connect', 'disconnect', 'destroy', 'start'] };
    return this.#watch(filters, readNetworkEvent, listener, onEnd);
  }

  async #watch<Event>(
    filters: Record<string, string[]>,
    read: (answer: EventAnswer) => Event | undefined,
    listener: (event: Event) => void,
    onEnd: (reason: Error) => void,
  ): Promise<Cancel> {
    // The engine responds before it subscribes to its own events. `since` makes it replay the events in between.
    const since = Math.floor(this.#clock.now() / 1000);
    const context = { action: 'watching events failed' };
    const query = { since, filters };
    const stream = await this.#call(context, () => this.#client.stream('GET', '/events', { query }));
    let over = false;
    const take = async (): Promise<Error> => {
      try {
        for await (const line of jsonLines(stream)) {
          const event = over ? undefined : read(line as EventAnswer);
          if (event) listener(event);
        }
        return this.#error(new Error('the event stream ended'), context);
      } catch (error) {
        return this.#error(error, context);
      }
    };
    void take().then((reason) => {
      if (!over) onEnd(reason);
    });
    return () => {
      over = true;
      stream.destroy();
    };
  }

  async *logs(id: string, query: LogQuery, signal: AbortSignal, hasTty?: boolean): AsyncGenerator<EngineLogLine[]> {
    const tty = hasTty ?? (await this.inspectContainer(id)).tty;
    try {
      yield* readLogs(this.#client, { id, tty }, query, signal);
    } catch (error) {
      if (!signal.aborted) throw this.#error(error, { action: 'reading logs failed', container: id });
    }
  }

  async #call<T>(context: Omit<CallContext, 'addr'>, call: () => Promise<T>): Promise<T> {
    try {
      return await call();
    } catch (error) {
      throw this.#error(error, context);
    }
  }
  /** Resolves to false if there was nothing to do. */
  async #unlessDone(call: () => Promise<unknown>): Promise<boolean> {
    try {
      await call();
      return true;
    } catch (error) {
      if (!isAlreadyDone(error)) throw error;
      return false;
    }
  }
  /** Yields the stream's data. Throws if no data arrives for `timeout`. */
  async *#unlessSilent(stream: IncomingMessage, timeout: Millis): AsyncGenerator<Buffer> {
    const give = (): Cancel =>
      this.#clock.after(timeout, () => {
        const detail = `pulling image failed: no progress for ${timeout / 1000} s`;
        stream.destroy(swarmError('ENGINE_UNREACHABLE', { addr: this.addr, detail }));
      });
    let cancel = give();
    try {
      for await (const chunk of stream) {
        cancel();
        yield chunk as Buffer;
        cancel = give();
      }
    } finally {
      cancel();
    }
  }
  #error(error: unknown, context: Omit<CallContext, 'addr'>) {
    const known = engineError(error, { addr: this.addr, ...context });
    if (known.code !== 'ENGINE_UNREACHABLE') return known;
    this.#version.forget();
    this.#defaultLimits.forget();
    return known;
  }
  /** If the engine refuses a request about an image in a registry, reports that as IMAGE_NOT_FOUND. */
  #missingImage(error: unknown, context: { action: string; image: string }): SwarmError {
    const known = this.#error(error, context);
    if (known.code !== 'ENGINE_REFUSED') return known;
    const detail = known.message.slice(`${context.action}: `.length);
    return imageMissing(context.image, detail, error);
  }
}

/** An engine silently ignores credentials in base64url without padding. */
function authHeader(registryAuth: string): Record<string, string> {
  if (registryAuth === '') return {};
  return { 'X-Registry-Auth': registryAuth.padEnd(4 * Math.ceil(registryAuth.length / 4), '=') };
}

/** Without a tag, an engine pulls all tags. A digest takes the place of the tag. */
function imageQuery(image: string): { fromImage: string; tag: string } {
  const at = image.includes('@') ? image.indexOf('@') : image.lastIndexOf(':');
  const tag = at < 0 ? '' : image.slice(at + 1);
  // If a slash follows the colon, the colon belongs to a port.
  return tag === '' || tag.includes('/') ? { fromImage: image, tag: 'latest' } : { fromImage: image.slice(0, at), tag };
}

const labelFilter = (labels: Record<string, string>): string[] => Object.entries(labels).map(([k, v]) => `${k}=${v}`);
