/**
 * The network records that managers have sent to this node: networks, endpoints (a task's addresses in one network),
 * services, published ports and peer nodes. An endpoint is `serving` if it gets new connections. Indexes keep the cost
 * of a change proportional to its size. Each change marks as dirty the records whose kernel entries and DNS names must
 * be computed again.
 *
 * The records of the kind `pair` are this node's own. Each has the "stage" of the connection with one peer: `new`
 * (nothing is decided), `plain` (VXLAN without encryption), `switching` (this node sends through WireGuard, but still
 * accepts plain VXLAN) or `encrypted`.
 */
import { must } from '../../lib/assert.js';
import { canonicalizeAddress, type IpFamily } from '../../lib/ip.js';
import { limits } from '../../lib/limits.js';
import { toEncryptionMode, type EncryptionMode } from '../../model/network/encryption.js';
import { selectBackends, type NetworkRecords } from '../../model/network/facts.js';
import { isSameMessage } from '../../proto/objects.js';
import { createEmptyNetworkChanges } from '../../proto/network-changes.js';
import type { NetworkChanges } from '../../proto/gen/swarm/v1/NetworkChanges.js';
import type { NetworkEndpoint } from '../../proto/gen/swarm/v1/NetworkEndpoint.js';
import type { NetworkPeer } from '../../proto/gen/swarm/v1/NetworkPeer.js';
import type { NetworkService } from '../../proto/gen/swarm/v1/NetworkService.js';
import type { NodeNetwork } from '../../proto/gen/swarm/v1/NodeNetwork.js';
import type { PublishedPort } from '../../proto/gen/swarm/v1/PublishedPort.js';
import type { PairStage } from './tunnels/pair.js';

type RecordKind = 'network' | 'endpoint' | 'service' | 'port' | 'peer' | 'pair';
/** Such as "endpoint/<key>". The record may exist, be new, or be removed. */
export type NetworkRecordId = `${RecordKind}/${string}`;

export const getRecordKind = (recordId: NetworkRecordId): RecordKind =>
  recordId.slice(0, recordId.indexOf('/')) as RecordKind;

/** An endpoint before and after a change. If it was removed or has moved, its connections may have to end. */
export interface EndpointChange {
  before: NetworkEndpoint | undefined;
  after: NetworkEndpoint | undefined;
}

/** The changes that have not been applied to the kernel yet. */
export interface DirtyRecords {
  recordIds: Set<NetworkRecordId>;
  /** By endpoint key. Several changes of one endpoint are merged. */
  endpoints: Map<string, EndpointChange>;
  /** The previous version of each changed service, by key. Undefined for new services. */
  services: Map<string, NetworkService | undefined>;
  /** Every version of the ports that were published, changed or removed, or whose backends have changed. */
  ports: Set<PublishedPort>;
  /** The addresses (see `toAddressKey`) that an endpoint or a service did not have before. */
  newAddresses: Set<string>;
  /** The keys of services with endpoints on a node that has become unreachable from here, or reachable again. */
  redirected: Set<string>;
}

export const createDirtyRecords = (): DirtyRecords => ({
  recordIds: new Set(),
  endpoints: new Map(),
  services: new Map(),
  ports: new Set(),
  newAddresses: new Set(),
  redirected: new Set(),
});

/**
 * Call this if an earlier process of the node's daemon has already applied these changes to the kernel. The records
 * stay dirty, but their current values count as the "before" of later changes.
 */
export function markInherited(dirty: DirtyRecords): void {
  for (const change of dirty.endpoints.values()) change.before = change.after;
  dirty.services.clear();
  dirty.newAddresses.clear();
}

export const toAddressKey = (networkId: string, address: string): string => `${networkId} ${address}`;

/**
 * Returns the endpoints and services as they were before these changes, which are in chronological order. Copies all of
 * them.
 */
export function computeRecordsBefore(records: NetworkRecords, changes: readonly DirtyRecords[]): NetworkRecords {
  const { networks, ports, peers } = records;
  const endpoints = new Map(records.endpoints);
  const services = new Map(records.services);
  const restore = <T>(target: Map<string, T>, key: string, previous: T | undefined): void => {
    if (previous === undefined) target.delete(key);
    else target.set(key, previous);
  };
  for (const dirty of changes.toReversed()) {
    for (const [key, previous] of dirty.endpoints) restore(endpoints, key, previous.before);
    for (const [key, previous] of dirty.services) restore(services, key, previous);
  }
  return { networks, endpoints, services, ports, peers };
}

export class NetworkRecordIndex implements NetworkRecords {
  networks = new Map<string, NodeNetwork>();
  endpoints = new Map<string, NetworkEndpoint>();
  services = new Map<string, NetworkService>();
  ports = new Map<string, PublishedPort>();
  peers = new Map<string, NetworkPeer>();
  /** By "serviceId/networkId". */
  readonly #endpointsByService = new Map<string, Map<string, NetworkEndpoint>>();
  readonly #portsByService = new Map<string, Set<string>>();
  /** How many endpoints have each address. For a moment, an exited container and its successor may share an address. */
  readonly #addressRefCounts = new Map<string, number>();

  /**
   * The extensions (additional subnets) of the ingress network that this node has not set up. The node cannot reach the
   * tasks in them.
   */
  #absentIngressExtensions: ReadonlySet<string> = new Set();
  #ingressNetworks: readonly NodeNetwork[] = [];

  /** The destinations that this node's probes cannot reach, as "nodeId/networkId". */
  #unreachable: ReadonlySet<string> = new Set();
  #encryption: EncryptionMode = 'off';
  /**
   * The stage of the tunnel with each peer, by node id. The stages outlast the peers' records, which a node has only
   * while it takes part in a network.
   */
  readonly #tunnelStages = new Map<string, PairStage>();

  /**
   * The swarm's encryption setting, as of the last network record. With `on`, a pair of nodes may fall back to plain
   * VXLAN, and with `required` it may not.
   */
  get encryption(): EncryptionMode {
    return this.#encryption;
  }
  getPairStage(nodeId: string): PairStage {
    return this.#tunnelStages.get(nodeId) ?? 'new';
  }
  /** Returns how packets travel to a peer. Packets of networks with the option `encrypted` always take the tunnel. */
  getTransport(nodeId: string): 'plain' | 'tunnel' {
    const isPlain = this.#encryption === 'on' ? this.getPairStage(nodeId) === 'plain' : this.#encryption === 'off';
    return isPlain ? 'plain' : 'tunnel';
  }
  acceptsPlainFrom(nodeId: string): boolean {
    return (
      this.getTransport(nodeId) === 'plain' || (this.#encryption === 'on' && this.getPairStage(nodeId) === 'switching')
    );
  }
  /**
   * Stores the stages of these peers, by node id. `new` is the default, and is not stored. If too many stages are
   * stored, forgets those of nodes that are no longer peers.
   */
  putStages(stages: ReadonlyMap<string, PairStage>, dirty: DirtyRecords): void {
    for (const [id, stage] of stages) {
      this.#put('pair', this.#tunnelStages, id, stage === 'new' ? undefined : stage, dirty);
      dirty.recordIds.add(`peer/${id}`);
    }
    for (const [key, { node_id }] of this.endpoints) if (stages.has(node_id)) dirty.recordIds.add(`endpoint/${key}`);
    if (this.#tunnelStages.size <= limits.tunnel_pairs_max || this.peers.size === 0) return;
    for (const id of this.#tunnelStages.keys())
      if (!this.peers.has(id)) this.#put('pair', this.#tunnelStages, id, undefined, dirty);
  }

  /** The networks of the routing mesh: the ingress network, and its extensions (networks that add subnets to it). */
  get mesh(): readonly NodeNetwork[] {
    return this.#ingressNetworks;
  }

  /** Returns the IPv4 addresses of the backends of a service in a network. */
  listBackends(serviceKey: string): string[] {
    return listAddresses(this.#preferReachable(this.#listBackendEndpoints(serviceKey)), 4);
  }
  /** Returns the addresses to which the published ports of a service lead. */
  listPortBackends(serviceId: string, family: IpFamily): string[] {
    const usableNetworks = this.#ingressNetworks.filter(({ id }) => !this.#absentIngressExtensions.has(id));
    return listAddresses(
      this.#preferReachable(usableNetworks.flatMap(({ id }) => this.#listBackendEndpoints(`${serviceId}/${id}`))),
      family,
    );
  }
  /**
   * Sets which extensions of the ingress network are not set up on this node. Published ports omit the tasks in them.
   */
  setAbsentExtensions(networkIds: readonly string[], dirty: DirtyRecords): void {
    if (
      networkIds.length === this.#absentIngressExtensions.size &&
      networkIds.every((id) => this.#absentIngressExtensions.has(id))
    )
      return;
    this.#absentIngressExtensions = new Set(networkIds);
    this.#markPortsDirty(this.ports.keys(), dirty);
  }
  /**
   * Sets the destinations that this node cannot reach. Their endpoints are backends only if their service has no
   * others.
   */
  setUnreachable(destinations: readonly Destination[], dirty: DirtyRecords): void {
    const before = this.unreachableEndpoints;
    this.#unreachable = new Set(destinations.map(toDestinationKey));
    for (const endpoint of [...before, ...this.unreachableEndpoints]) {
      this.#markServiceDirty(endpoint, dirty);
      dirty.redirected.add(toServiceKey(endpoint));
    }
  }
  get unreachableEndpoints(): NetworkEndpoint[] {
    if (this.#unreachable.size === 0) return [];
    return [...this.endpoints.values()].filter((endpoint) => this.#unreachable.has(toDestinationKey(endpoint)));
  }
  #preferReachable(endpoints: NetworkEndpoint[]): NetworkEndpoint[] {
    if (this.#unreachable.size === 0) return endpoints;
    const reachable = endpoints.filter((endpoint) => !this.#unreachable.has(toDestinationKey(endpoint)));
    return reachable.length > 0 ? reachable : endpoints;
  }
  /**
   * Whether an endpoint has the address. An endpoint does not count if it is `replaced`: its node is down, and its task
   * has been replaced by another one.
   */
  isAssigned(address: string): boolean {
    return this.#addressRefCounts.has(address);
  }
  #listBackendEndpoints(serviceKey: string): NetworkEndpoint[] {
    return selectBackends([...(this.#endpointsByService.get(serviceKey)?.values() ?? [])]);
  }

  /**
   * Applies changes. Adds to `dirty` what must be processed again: the changed records, and those that depend on them.
   */
  apply(changes: NetworkChanges, kind: 'full' | 'increment', dirty: DirtyRecords): void {
    this.#updateEncryptionMode(changes, dirty);
    const removals = kind === 'full' ? this.#computeRemovals(changes) : changes;
    for (const key of removals.remove_endpoints) this.#putEndpoint(key, undefined, dirty);
    for (const key of removals.remove_ports) this.#putPort(key, undefined, dirty);
    for (const key of removals.remove_services) this.#putService(key, undefined, dirty);
    for (const id of removals.remove_peers) this.#putPeer(id, undefined, dirty);
    for (const id of removals.remove_networks) this.#putNetwork(id, undefined, dirty);
    // A `full` update repeats the records that are already known. Those do not count as changes.
    const hasChanged = <T extends object>(records: ReadonlyMap<string, T>, key: string, record: T): boolean =>
      !isSameMessage(records.get(key), record);
    for (const network of changes.update_networks) {
      if (hasChanged(this.networks, network.id, network)) this.#putNetwork(network.id, network, dirty);
    }
    for (const peer of changes.update_peers) {
      if (hasChanged(this.peers, peer.node_id, peer)) this.#putPeer(peer.node_id, peer, dirty);
    }
    for (const service of changes.update_services) {
      if (hasChanged(this.services, service.key, service)) this.#putService(service.key, service, dirty);
    }
    for (const port of changes.update_ports) {
      if (hasChanged(this.ports, port.key, port)) this.#putPort(port.key, port, dirty);
    }
    for (const endpoint of changes.update_endpoints) {
      if (hasChanged(this.endpoints, endpoint.key, endpoint)) this.#putEndpoint(endpoint.key, endpoint, dirty);
    }
  }

  /** Returns all records in the form of a `full` update. */
  toChanges(): NetworkChanges {
    return {
      ...createEmptyNetworkChanges(),
      update_networks: [...this.networks.values()],
      update_endpoints: [...this.endpoints.values()],
      update_services: [...this.services.values()],
      update_ports: [...this.ports.values()],
      update_peers: [...this.peers.values()],
    };
  }

  /**
   * All network records carry the swarm's encryption setting, and change together. Call it before the changes are
   * applied.
   */
  #updateEncryptionMode({ update_networks: [network] }: NetworkChanges, dirty: DirtyRecords): void {
    if (!network) return;
    const [previousMode, mode] = [this.#encryption, toEncryptionMode(network.encryption)];
    this.#encryption = mode;
    const putAll = (ids: Iterable<string>, stage: PairStage): void =>
      this.putStages(new Map([...ids].map((id) => [id, stage])), dirty);
    if (mode === 'off' && this.#tunnelStages.size > 0) putAll(this.#tunnelStages.keys(), 'new');
    // When encryption is turned on, the current peers begin as `plain`, so that their traffic keeps flowing until their
    // tunnels are established.
    if (previousMode === 'off' && mode === 'on') putAll(this.#listPeersInNetworks(), 'plain');
    if (mode !== previousMode) for (const id of this.peers.keys()) dirty.recordIds.add(`peer/${id}`);
  }
  #listPeersInNetworks(): string[] {
    const nodeIdsWithEndpoints = new Set([...this.endpoints.values()].map(({ node_id }) => node_id));
    return [...this.peers.keys()].filter((id) => this.#ingressNetworks.length > 0 || nodeIdsWithEndpoints.has(id));
  }
  #computeRemovals(changes: NetworkChanges) {
    const listMissing = (records: ReadonlyMap<string, unknown>, keys: string[]): string[] => {
      const received = new Set(keys);
      return [...records.keys()].filter((key) => !received.has(key));
    };
    const getKey = ({ key }: { key: string }): string => key;
    return {
      remove_networks: listMissing(
        this.networks,
        changes.update_networks.map(({ id }) => id),
      ),
      remove_endpoints: listMissing(this.endpoints, changes.update_endpoints.map(getKey)),
      remove_services: listMissing(this.services, changes.update_services.map(getKey)),
      remove_ports: listMissing(this.ports, changes.update_ports.map(getKey)),
      remove_peers: listMissing(
        this.peers,
        changes.update_peers.map(({ node_id }) => node_id),
      ),
    };
  }

  #put<T>(
    kind: RecordKind,
    records: Map<string, T>,
    key: string,
    record: T | undefined,
    dirty: DirtyRecords,
  ): T | undefined {
    const before = records.get(key);
    if (record === undefined) records.delete(key);
    else records.set(key, record);
    dirty.recordIds.add(`${kind}/${key}`);
    return before;
  }
  /**
   * Everything in a network depends on the network's VNI and kind. The entries of peers also depend on whether there is
   * an ingress network.
   */
  #putNetwork(id: string, network: NodeNetwork | undefined, dirty: DirtyRecords): void {
    const before = this.#put('network', this.networks, id, network, dirty);
    for (const [key, { network_id }] of this.endpoints) if (network_id === id) dirty.recordIds.add(`endpoint/${key}`);
    for (const [key, { network_id }] of this.services) if (network_id === id) dirty.recordIds.add(`service/${key}`);
    const versions = [before, network].filter((version) => version !== undefined);
    const isIngress = versions.some(({ ingress }) => ingress);
    if (isIngress) {
      this.#ingressNetworks = [...this.networks.values()].filter(({ ingress }) => ingress);
      this.#markPortsDirty(this.ports.keys(), dirty);
      for (const key of this.peers.keys()) dirty.recordIds.add(`peer/${key}`);
    }
  }
  #putPeer(id: string, peer: NetworkPeer | undefined, dirty: DirtyRecords): void {
    this.#put('peer', this.peers, id, peer, dirty);
    for (const [key, { node_id }] of this.endpoints) if (node_id === id) dirty.recordIds.add(`endpoint/${key}`);
  }
  #putService(key: string, service: NetworkService | undefined, dirty: DirtyRecords): void {
    const before = this.#put('service', this.services, key, service, dirty);
    if (service && service.virtual_ip !== '' && service.virtual_ip !== before?.virtual_ip)
      dirty.newAddresses.add(toAddressKey(service.network_id, service.virtual_ip));
    if (!dirty.services.has(key)) dirty.services.set(key, before);
  }
  #putPort(key: string, port: PublishedPort | undefined, dirty: DirtyRecords): void {
    const before = this.#put('port', this.ports, key, port, dirty);
    if (before) {
      const keys = this.#portsByService.get(before.service_id);
      keys?.delete(key);
      if (keys?.size === 0) this.#portsByService.delete(before.service_id);
    }
    if (port) {
      const keys = this.#portsByService.get(port.service_id) ?? new Set();
      this.#portsByService.set(port.service_id, keys.add(key));
    }
    for (const version of [before, port]) if (version) dirty.ports.add(version);
  }
  #markPortsDirty(keys: Iterable<string>, dirty: DirtyRecords): void {
    for (const key of keys) {
      dirty.recordIds.add(`port/${key}`);
      dirty.ports.add(must(this.ports.get(key), `port ${key}`));
    }
  }
  #putEndpoint(key: string, endpoint: NetworkEndpoint | undefined, dirty: DirtyRecords): void {
    const before = this.#put('endpoint', this.endpoints, key, endpoint, dirty);
    for (const version of [before, endpoint]) if (version) this.#markServiceDirty(version, dirty);
    for (const address of listAssignedAddresses(endpoint)) this.#adjustRefCount(address, 1);
    const { network_id = '', addresses = [] } = endpoint ?? {};
    for (const address of addresses)
      if (!before?.addresses.includes(address)) dirty.newAddresses.add(toAddressKey(network_id, address));
    for (const address of listAssignedAddresses(before)) this.#adjustRefCount(address, -1);
    if (before) this.#endpointsByService.get(toServiceKey(before))?.delete(key);
    if (endpoint) {
      const group = this.#endpointsByService.get(toServiceKey(endpoint)) ?? new Map<string, NetworkEndpoint>();
      this.#endpointsByService.set(toServiceKey(endpoint), group.set(key, endpoint));
    } else if (before && this.#endpointsByService.get(toServiceKey(before))?.size === 0) {
      this.#endpointsByService.delete(toServiceKey(before));
    }
    const pendingChange = dirty.endpoints.get(key);
    dirty.endpoints.set(key, { before: pendingChange ? pendingChange.before : before, after: endpoint });
  }
  #adjustRefCount(address: string, delta: 1 | -1): void {
    const count = (this.#addressRefCounts.get(address) ?? 0) + delta;
    if (count > 0) this.#addressRefCounts.set(address, count);
    else this.#addressRefCounts.delete(address);
  }
  #markServiceDirty(endpoint: NetworkEndpoint, dirty: DirtyRecords): void {
    dirty.recordIds.add(`service/${toServiceKey(endpoint)}`);
    if (this.networks.get(endpoint.network_id)?.ingress)
      this.#markPortsDirty(this.#portsByService.get(endpoint.service_id) ?? [], dirty);
  }
}

const listAssignedAddresses = (endpoint: NetworkEndpoint | undefined): readonly string[] =>
  endpoint && !endpoint.replaced ? endpoint.addresses : [];

type Destination = Pick<NetworkEndpoint, 'node_id' | 'network_id'>;
const toDestinationKey = ({ node_id, network_id }: Destination): string => `${node_id}/${network_id}`;
const toServiceKey = ({ service_id, network_id }: NetworkEndpoint): string => `${service_id}/${network_id}`;

/**
 * Returns the addresses of one IP family in the kernel's notation, sorted and without duplicates. An endpoint's first
 * address is IPv4, and any further one is IPv6.
 */
function listAddresses(endpoints: readonly NetworkEndpoint[], family: IpFamily): string[] {
  const all = endpoints.flatMap(({ addresses }) =>
    family === 4 ? addresses.slice(0, 1) : addresses.slice(1).map(canonicalizeAddress),
  );
  return [...new Set(all)].sort();
}
