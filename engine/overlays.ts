/**
 * Translates between two views of a network. In the engine, each network of the cluster is a bridge. Clients of the
 * Docker API must see it as an overlay network with the cluster's id and name.
 */
import type { EngineClient } from './client.js';
import { NETWORK_LABEL, NODE_LABEL, TASK_LABEL } from './labels.js';

/**
 * The engine's name for the ingress network of the routing mesh, whatever users call it. Further networks may extend
 * the ingress network with more addresses. Their names in the engine are this name, a dot, and their own name.
 *
 * The name begins with "0-" so that it sorts before the names of all other networks. The engine sends a container's
 * default route through the network whose name sorts first, and replies to external clients must use the ingress
 * network.
 */
export const INGRESS_ENGINE_NAME = '0-swarm-ingress';
const INGRESS = 'ingress';

export interface InspectedNetwork {
  Id: string;
  Name: string;
  Labels?: Record<string, string> | null;
  Options?: Record<string, string> | null;
  IPAM?: { Config?: { Gateway?: string; IPRange?: string }[] | null };
  [field: string]: unknown;
}

/** A bridge in the engine that implements a network of the cluster. */
export interface Overlay {
  engineId: string;
  engineName: string;
  /** Id and name in the cluster. */
  id: string;
  name: string;
  /** Whether standalone containers may join the network. */
  isAttachable: boolean;
}

/** The networks in this host's engine. */
export interface EngineNetworkList {
  overlays: Overlay[];
  /** Networks that exist only in the engine. */
  own: InspectedNetwork[];
}

/** A container as lists and `inspect` show it. */
export interface EngineContainer {
  Labels?: Record<string, string> | null;
  Config?: { Labels?: Record<string, string> | null };
  HostConfig?: { NetworkMode?: string };
  NetworkSettings?: { Networks?: Record<string, { NetworkID?: string }> | null };
}

export class OverlayTranslator {
  readonly #engine: EngineClient;
  /** A cache. Engines never reuse an id, so entries stay valid. The value is undefined for other networks. */
  #overlaysByEngineId = new Map<string, Overlay | undefined>();

  constructor(engine: EngineClient) {
    this.#engine = engine;
  }

  async listNetworks(signal?: AbortSignal): Promise<EngineNetworkList> {
    const all = (await this.#engine.find<InspectedNetwork[]>('/networks', { signal })) ?? [];
    return {
      overlays: all.flatMap((network) => parseOverlay(network) ?? []),
      own: all.filter((network) => !parseOverlay(network)),
    };
  }

  async findByEngineId(engineId: string): Promise<Overlay | undefined> {
    await this.#refreshCache([engineId]);
    return this.#overlaysByEngineId.get(engineId);
  }

  /** Replaces bridges by overlays in the engine's descriptions of containers. Returns whether anything has changed. */
  async translate(containers: readonly EngineContainer[]): Promise<boolean> {
    const ids = containers.flatMap(({ NetworkSettings: settings }) =>
      Object.values(settings?.Networks ?? {}).map(({ NetworkID: id = '' }) => id),
    );
    await this.#refreshCache(ids);
    const changes = containers.map((container) => this.#translateOne(container));
    return changes.includes(true);
  }

  #translateOne({ Labels, Config, HostConfig: host, NetworkSettings: settings }: EngineContainer): boolean {
    let isChanged = false;
    const entries = Object.entries(settings?.Networks ?? {}).map(([name, endpoint]) => {
      const overlay = this.#findCached(name, endpoint.NetworkID ?? '');
      if (!overlay) return [name, endpoint] as const;
      isChanged = true;
      if (host?.NetworkMode === name) {
        const isTask = TASK_LABEL in (Labels ?? Config?.Labels ?? {});
        host.NetworkMode = isTask ? 'default' : overlay.name; // as in Docker
      }
      return [overlay.name, { ...endpoint, NetworkID: overlay.id }] as const;
    });
    if (settings?.Networks && isChanged) settings.Networks = Object.fromEntries(entries);
    return isChanged;
  }

  /** Falls back to the name, since a stopped container may still refer to a bridge that was replaced by a new one. */
  #findCached(name: string, engineId: string): Overlay | undefined {
    const overlay = this.#overlaysByEngineId.get(engineId);
    if (overlay || engineId === '') return overlay;
    return this.#overlaysByEngineId.values().find((candidate) => candidate?.engineName === name);
  }

  async #refreshCache(engineIds: readonly string[]): Promise<void> {
    if (engineIds.every((id) => id === '' || this.#overlaysByEngineId.has(id))) return;
    const { overlays } = await this.listNetworks();
    const byId = new Map(overlays.map((overlay) => [overlay.engineId, overlay]));
    this.#overlaysByEngineId = new Map([...byId.keys(), ...engineIds].map((id) => [id, byId.get(id)]));
  }
}

export function parseOverlay({ Id: engineId, Name, Labels, IPAM }: InspectedNetwork): Overlay | undefined {
  const id = Labels?.[NETWORK_LABEL];
  if (id === undefined) return undefined;
  // In a network that is not attachable, the engine's IP range contains only the gateway.
  const isAttachable = (IPAM?.Config ?? []).some(
    ({ Gateway = '', IPRange = '' }) => IPRange !== '' && !IPRange.includes(':') && IPRange !== `${Gateway}/32`,
  );
  return { engineId, engineName: Name, id, name: toClusterName(Name), isAttachable };
}

/** Returns the network's name in the cluster. Only ingress networks have a different name in the engine. */
function toClusterName(engineName: string): string {
  if (!engineName.startsWith(INGRESS_ENGINE_NAME)) return engineName;
  return engineName.slice(`${INGRESS_ENGINE_NAME}.`.length) || INGRESS;
}

/** Returns the network that a client means by a full id, a name, or an id prefix. */
export function findNetwork<Network>(
  networks: readonly Network[],
  ref: string,
  identify: (network: Network) => { id: string; name: string },
): Network | undefined {
  const findBy = (matches: (one: { id: string; name: string }) => boolean) =>
    networks.find((one) => matches(identify(one)));
  return (
    findBy(({ id }) => id === ref) ??
    findBy(({ name }) => name === ref) ??
    findBy(({ id }) => ref !== '' && id.startsWith(ref))
  );
}

/**
 * Shows a bridge as an overlay, using only the engine's data. This is for workers, which do not know the cluster's
 * state.
 */
export function toOverlayView(network: InspectedNetwork): InspectedNetwork {
  const overlay = parseOverlay(network);
  if (!overlay) return network;
  const labels = Object.entries(network.Labels ?? {}).filter(([name]) => !AGENT_LABELS.has(name));
  const options = Object.entries(network.Options ?? {}).filter(
    ([name]) => !name.startsWith('com.docker.network.bridge.'),
  );
  const overrides = { Id: overlay.id, Name: overlay.name, Scope: 'swarm', Driver: 'overlay' };
  return {
    ...network,
    ...overrides,
    Ingress: overlay.engineName.startsWith(INGRESS_ENGINE_NAME),
    Attachable: overlay.isAttachable,
    Labels: Object.fromEntries(labels),
    Options: Object.fromEntries(options),
  };
}

/** Labels that agents add to the engine's networks, beside those of users. */
const AGENT_LABELS: ReadonlySet<string> = new Set([NETWORK_LABEL, NODE_LABEL]);
