/**
 * Maintains the "projection": the records that nodes need to configure overlay networks and their HTTP proxies, derived
 * from the store. Records come in groups, each of which goes to the same nodes: one group for each network, PEERS for
 * the nodes' addresses, and PROXY for routes. The projection is built once from the whole store, and then updated by
 * the events of each commit, at a cost in proportion to what they change. Every manager derives the same records for a
 * store index.
 */
import {
  getClusterEncryptionMode,
  getEffectiveEncryptionMode,
  isBehindNat,
  type EncryptionMode,
} from '../../../../model/network/encryption.js';
import { isNetworkUsable } from '../../../../model/network/needs.js';
import { listClaimedHosts, getServedRoutes } from '../../../../model/route/hosts.js';
import { listMaintenanceChanges } from '../../../../model/route/maintenance.js';
import { runsProxy } from '../../../../model/route/settings.js';
import { findPlannedRestore } from '../../../../model/volume/activity.js';
import type { NodeNetwork } from '../../../../proto/gen/swarm/v1/NodeNetwork.js';
import { isSameMessage } from '../../../../proto/objects.js';
import type {
  Network,
  Node,
  NodeDescription,
  NodeStatus,
  Service,
  StackBackup,
  StackOperation,
  Task,
} from '../../../../proto/types.js';
import { needsWireguard } from '../../../rules/networks/reserved-ports.js';
import { mayChangeCanaryTraffic } from '../../../rules/tasks/canary-traffic.js';
import type { Commit, EventOf, StoreEvent, StoreView } from '../../../store/types.js';
import { dispatchStoreEvent, type StoreEventHandlers } from '../../../store/watches.js';
import { DependencyWaits } from './dependency-waits.js';
import { RecordLog } from './record-log.js';
import {
  buildEndpointRecords,
  findIngressNetwork,
  hasOlderAliases,
  getRecordKey,
  buildNetworkRecord,
  buildNodeRecords,
  PEERS,
  PROXY,
  listAttachedNetworkIds,
  buildServiceRecords,
  type RecordGroup,
  type ProjectedRecord,
} from './records.js';
import { listAbandonedInSlot } from './replaced.js';
import { listRestoreNetworkIds } from './restores.js';
import {
  assessGap,
  buildCertificateRecords,
  buildProxyRecord,
  buildRouteRecords,
  buildTargetRecords,
} from './route-records.js';

/** What a commit has changed in the projection. */
export interface ProjectionChanges {
  /** Groups with records that were created, changed or removed. */
  groups: Set<RecordGroup>;
  /** Networks whose own record may have changed, for every node that has them. */
  networks: Set<string>;
  /** Nodes whose set of networks, or whose role in them, may have changed. */
  nodes: Set<string>;
}
const createEmptyChanges = (): ProjectionChanges => ({ groups: new Set(), networks: new Set(), nodes: new Set() });

/** What records are derived from: a stored object, or the name of a routed host. */
type RecordOrigin = 'task' | 'service' | 'node' | 'cluster' | 'host';

/** Returns an id that is unique within a group. */
const getRecordId = (record: ProjectedRecord): string => `${record.kind} ${getRecordKey(record)}`;

export class NetworkProjection {
  readonly #view: StoreView;
  readonly #dependencyWaits: DependencyWaits;
  readonly #changeLogs = new Map<RecordGroup, RecordLog>();
  /** Records by the id of the object they come from. */
  readonly #recordsByOrigin: Record<RecordOrigin, Map<string, ProjectedRecord[]>> = {
    task: new Map(),
    service: new Map(),
    node: new Map(),
    cluster: new Map(),
    host: new Map(),
  };
  /** By node and network: how many endpoints and attachments make the node a member of the network. */
  readonly #membershipCounts = new Map<string, Map<RecordGroup, number>>();
  readonly #attachedNetworks = new Map<string, readonly string[]>();
  /**
   * The number of published ports, and of services with HTTP routes. With any of them, every node is in the routing
   * mesh.
   */
  readonly #meshEntryCounts = { ports: 0, routes: 0 };
  /**
   * The nodes that are marked down, but whose hosts still answer. Whether their tasks get traffic depends on all other
   * tasks of their services, so their records are derived again at each commit.
   */
  readonly #downButReachable = new Set<string>();
  /** The running restores, by stack. */
  readonly #restores = new Map<string, StackOperation>();
  #ingressId: string | undefined;
  #needsWireguard = false;
  #encryption: EncryptionMode;
  #index: number;
  /**
   * The store index from which on a newly created change log is complete. Earlier changes of its group are not known.
   */
  #newLogsCompleteAfter: number;
  #changes = createEmptyChanges();

  constructor(view: StoreView) {
    this.#view = view;
    this.#dependencyWaits = new DependencyWaits(view);
    this.#index = this.#newLogsCompleteAfter = view.index;
    this.#encryption = getEffectiveEncryptionMode(view.cluster(), view.nodes.size);
    this.#refreshMeshSettings();
    for (const node of view.nodes.values()) this.#putNode(node);
    for (const service of view.services.values()) this.#putService(service);
    for (const record of view.stackBackups.values()) this.#putRestore(record);
    this.#putTasks(view.tasks.values());
    this.#putProxy();
    this.#putHosts([...view.services.values()].flatMap(listClaimedHosts));
  }

  /** Index of the last commit that was applied. */
  get index(): number {
    return this.#index;
  }
  /** Returns the groups whose records the node must have. */
  computeNodeGroups(nodeId: string): Set<RecordGroup> {
    const groups = new Set(this.#membershipCounts.get(nodeId)?.keys());
    const node = this.#view.nodes.get(nodeId);
    if (node && this.#isMeshInUse && this.#ingressId !== undefined) groups.add(this.#ingressId);
    for (const group of groups) {
      const network = this.#view.networks.get(group);
      if (!network || !isNetworkUsable(network)) groups.delete(group);
    }
    if (groups.size > 0) groups.add(PEERS);
    if (node && this.#meshEntryCounts.routes > 0 && runsProxy(node)) groups.add(PROXY);
    return groups;
  }
  /** Whether the node may send connections into one of the networks. */
  isNodeInNetworks(nodeId: string, networkIds: readonly string[]): boolean {
    const counts = this.#membershipCounts.get(nodeId);
    return networkIds.some((id) => counts?.has(id) || (id === this.#ingressId && this.#isMeshInUse));
  }
  /**
   * Returns the networks that the node must have, by id: those whose records it gets, those of its terminal tasks that
   * are still stored, and those that a restore will need. So the next task need not wait for its network, and the
   * engine creates networks less often. That matters because an engine that stops while it creates a network may refuse
   * that network from then on.
   */
  computeNodeNetworks(nodeId: string): Map<string, NodeNetwork> {
    const ids = this.computeNodeGroups(nodeId);
    for (const { networks } of this.#view.tasks.byNode(nodeId))
      for (const { network_id } of networks) ids.add(network_id);
    for (const restore of this.#restores.values())
      for (const id of listRestoreNetworkIds(this.#view, restore, { nodeId, ingressId: this.#ingressId })) ids.add(id);
    const networks = new Map<string, NodeNetwork>();
    for (const id of ids) {
      const network = this.findNetworkRecord(id, nodeId);
      if (network) networks.set(id, network);
    }
    return networks;
  }
  /** Returns the ids of the sites that wait for the task's service, and whose open requests may still need the task. */
  listSitesUsing(task: Task): string[] {
    return this.#dependencyWaits.listSitesUsing(task);
  }
  /** Returns the change log of a group's records. Undefined for a network that is gone. */
  findLog(group: RecordGroup): RecordLog | undefined {
    return this.#groupExists(group) ? this.#ensureLog(group) : this.#changeLogs.get(group);
  }
  findNetworkRecord(networkId: RecordGroup, nodeId: string): NodeNetwork | undefined {
    const network = this.#view.networks.get(networkId);
    return network && buildNetworkRecord(network, nodeId, this.#view);
  }

  /** Processes a commit that the store has just applied. */
  applyCommit(commit: Commit): ProjectionChanges {
    this.#index = commit.index;
    this.#changes = createEmptyChanges();
    const { siteIds, taskIds } = this.#dependencyWaits.applyEvents(commit.events);
    for (const event of commit.events) dispatchStoreEvent(this.#eventHandlers, event);
    this.#refreshEncryption();
    for (const site of siteIds.flatMap((id) => this.#view.services.get(id) ?? [])) this.#putService(site);
    this.#putTasks(taskIds.flatMap((id) => this.#view.tasks.get(id) ?? []));
    const changedServiceIds = commit.events.flatMap((event) => (event.kind === 'task' ? event.object.service_id : []));
    for (const id of new Set(changedServiceIds)) this.#refreshGap(id);
    for (const id of this.#downButReachable) this.#putTasks(this.#view.tasks.byNode(id));
    return this.#changes;
  }
  /**
   * Forgets the records that were removed up to `index`. An agent that has missed these removals then needs all records
   * again.
   */
  pruneRemovals(index: number): void {
    for (const [group, log] of this.#changeLogs) {
      log.pruneRemovals(index);
      if (this.#groupExists(group) || !log.isEmpty) continue;
      this.#changeLogs.delete(group);
      this.#newLogsCompleteAfter = Math.max(this.#newLogsCompleteAfter, log.changedAt);
    }
  }

  /**
   * Whether every node needs the ingress network: for published ports, for HTTP routes, or for a running test of the
   * connectivity between nodes (`tests_paths`).
   */
  get #isMeshInUse(): boolean {
    return this.#meshEntryCounts.ports + this.#meshEntryCounts.routes > 0 || this.#view.cluster()?.tests_paths === true;
  }
  #groupExists(group: RecordGroup): boolean {
    return group === PEERS || group === PROXY || this.#view.networks.get(group) !== undefined;
  }

  readonly #eventHandlers: StoreEventHandlers = {
    task: (event) => this.#handleTaskEvent(event),
    service: (event) => this.#handleServiceEvent(event),
    node: (event) => this.#handleNodeEvent(event),
    network: ({ action, object }) => this.#handleNetworkEvent(object, action),
    cluster: (event) => this.#handleClusterEvent(event),
    stack_backup: ({ action, object }) =>
      this.#putRestore(action === 'remove' ? { ...object, operation: null } : object),
    issuer: () => this.#putProxy(),
    certificate: ({ object }) => this.#putHosts([object.host]),
    secret: ({ object }) => {
      const services = [...this.#view.services.byPayload(object.id)];
      this.#putHosts(services.flatMap(listClaimedHosts));
      for (const service of services)
        if (getServedRoutes(service).some((route) => route.users)) this.#putService(service);
    },
  };
  #handleClusterEvent(event: EventOf<'cluster'>): void {
    const { object: cluster } = event;
    const old = event.action === 'update' ? event.old : undefined;
    if (old?.data_path_port !== cluster.data_path_port) this.#markNetworksChanged();
    if (getClusterEncryptionMode(old) !== getClusterEncryptionMode(cluster)) {
      this.#refreshMeshSettings();
      for (const node of this.#view.nodes.values()) this.#putNode(node);
    }
    this.#putProxy();
    if (event.action === 'update' && event.old.tests_paths !== event.object.tests_paths) this.#markNodesChanged();
    for (const host of listMaintenanceChanges(old, cluster))
      for (const service of this.#view.services.byRouteHost(host)) this.#putService(service);
  }
  #markNodesChanged(): void {
    for (const { id } of this.#view.nodes.values()) this.#changes.nodes.add(id);
  }
  #markNetworksChanged(): void {
    for (const { id } of this.#view.networks.values()) this.#changes.networks.add(id);
  }
  /** The record of each network has the mode, which depends on the cluster's setting and on its number of nodes. */
  #refreshEncryption(): void {
    const mode = getEffectiveEncryptionMode(this.#view.cluster(), this.#view.nodes.size);
    if (mode !== this.#encryption) this.#markNetworksChanged();
    this.#encryption = mode;
  }
  #handleServiceEvent(event: EventOf<'service'>): void {
    const { object: service, action } = event;
    const old = action === 'update' ? event.old : undefined;
    const hosts = [...listClaimedHosts(service), ...(old ? listClaimedHosts(old) : [])];
    const mayReroute =
      hosts.length > 0 &&
      (old?.spec_version.index !== service.spec_version.index ||
        !isSameMessage(old.former_routes, service.former_routes));
    if (mayReroute || (old && mayChangeCanaryTraffic(old, service)))
      this.#putTasks(this.#view.tasks.byService(service.id));
    if (mayReroute) this.#putHosts(hosts);
    if (action === 'remove') this.#replaceRecords('service', service.id, []);
    else this.#putService(service);
  }
  /** A task's change also affects the "abandoned" tasks of its slot: those that must stop, on nodes that are down. */
  #handleTaskEvent(event: EventOf<'task'>): void {
    const { object: task, action } = event;
    const old = action === 'update' ? event.old : undefined;
    this.#putTasks(listAbandonedInSlot(task, this.#view));
    if (task.networks.length === 0 && !old?.networks.length) return;
    this.#replaceRecords('task', task.id, action === 'remove' ? [] : this.#deriveTaskRecords(task));
    // The networks that a node keeps depend on its tasks, including terminal ones.
    if (old?.node_id !== task.node_id || !isSameMessage(old.networks, task.networks))
      this.#changes.nodes.add(task.node_id).add(old?.node_id ?? '');
    // When a service has dropped an alias, the alias disappears with the last task that has it.
    const service = this.#view.services.get(task.service_id);
    if (!service) return;
    const hadOlderAliases = action !== 'create' && hasOlderAliases(old ?? task, service);
    const hasOlderAliasesNow = action !== 'remove' && hasOlderAliases(task, service);
    if (hadOlderAliases !== hasOlderAliasesNow) this.#putService(service);
  }
  #refreshGap(serviceId: string): void {
    const service = this.#view.services.get(serviceId);
    const routeRecord = this.#recordsByOrigin.service.get(serviceId)?.find((record) => record.kind === 'routes');
    if (!service || !routeRecord) return;
    const { expects_task, is_upgrading } = assessGap(service, this.#view);
    if (routeRecord.value.expects_task !== expects_task || routeRecord.value.is_upgrading !== is_upgrading)
      this.#putService(service);
  }

  #handleNodeEvent(event: EventOf<'node'>): void {
    const { object: node } = event;
    const old = event.action === 'update' ? event.old : undefined;
    if (event.action === 'remove') {
      this.#replaceRecords('node', node.id, []);
      this.#setAttachedNetworks(node.id, []);
      this.#downButReachable.delete(node.id);
    } else this.#putNode(node);
    const changesRole =
      old !== undefined && [runsProxy, isBehindNat].some((predicate) => predicate(old) !== predicate(node));
    if (changesRole || !isSameMessage(old?.attachments, node.attachments)) this.#changes.nodes.add(node.id);
    // Whether the node's tasks get traffic depends on its status, and their DNS names depend on its description.
    if (!old || !isSameAvailability(old.status, node.status) || !isSameHost(old.description, node.description)) {
      const tasks = [...this.#view.tasks.byNode(node.id)];
      this.#putTasks(new Set(tasks.flatMap((task) => [task, ...listAbandonedInSlot(task, this.#view)])));
    }
  }
  /**
   * Derives again the records that refer to the network. All records may refer to the ingress network, which rarely
   * changes.
   */
  #handleNetworkEvent({ id, spec }: Network, action: StoreEvent['action']): void {
    const view = this.#view;
    const neededWireguard = this.#needsWireguard;
    this.#refreshMeshSettings();
    this.#changes.networks.add(id);
    if (this.#restores.size > 0) this.#markNodesChanged();
    for (const node of view.nodes.values()) {
      if (spec.ingress || this.#membershipCounts.get(node.id)?.has(id)) this.#changes.nodes.add(node.id);
      const isAttached = node.attachments.some(({ network_id }) => network_id === id);
      if (spec.ingress || isAttached || neededWireguard !== this.#needsWireguard) this.#putNode(node);
    }
    if (action === 'update') return;
    for (const service of spec.ingress ? view.services.values() : view.services.byNetwork(id))
      this.#putService(service);
  }
  #refreshMeshSettings(): void {
    this.#ingressId = findIngressNetwork(this.#view)?.id;
    this.#needsWireguard = needsWireguard(this.#view);
  }

  /**
   * Derives the tasks' records again, and replaces the previous ones. The other `#put…` methods do the same for their
   * objects.
   */
  #putTasks(tasks: Iterable<Task>): void {
    for (const task of tasks)
      if (task.networks.length > 0) this.#replaceRecords('task', task.id, this.#deriveTaskRecords(task));
  }
  /**
   * An endpoint record has a task's address in a network. A target record makes the task a backend of the HTTP proxies.
   */
  #deriveTaskRecords(task: Task): ProjectedRecord[] {
    const isInterim = this.listSitesUsing(task).length > 0;
    return [...buildEndpointRecords(task, this.#view, isInterim), ...buildTargetRecords(task, this.#view)];
  }
  #putService(service: Service): void {
    this.#replaceRecords('service', service.id, [
      ...buildServiceRecords(service, this.#view),
      ...buildRouteRecords(service, this.#view, this.#dependencyWaits.listAwaitedServices(service.id)),
    ]);
  }
  #putRestore(record: StackBackup): void {
    const restore = findPlannedRestore(record);
    if (restore) this.#restores.set(record.id, restore);
    if (restore || this.#restores.delete(record.id)) this.#markNodesChanged();
  }
  #putProxy(): void {
    this.#replaceRecords('cluster', '', [buildProxyRecord(this.#view)]);
  }
  /** Derives the TLS certificate records of these host names. A service "claims" the host names of its HTTP routes. */
  #putHosts(hosts: readonly string[]): void {
    for (const host of new Set(hosts)) this.#replaceRecords('host', host, buildCertificateRecords(host, this.#view));
  }
  #putNode(node: Node): void {
    if (node.status.state === 'down' && node.status.host_reachable) this.#downButReachable.add(node.id);
    else this.#downButReachable.delete(node.id);
    this.#replaceRecords('node', node.id, buildNodeRecords(node, this.#view, this.#needsWireguard));
    this.#setAttachedNetworks(node.id, listAttachedNetworkIds(node, this.#view));
  }
  /** Replaces the records of an object. */
  #replaceRecords(kind: RecordOrigin, id: string, records: ProjectedRecord[]): void {
    const origins = this.#recordsByOrigin[kind];
    const before = origins.get(id) ?? [];
    if (records.length > 0) origins.set(id, records);
    else origins.delete(id);
    for (const record of records) this.#setRecord(record);
    if (before.length === 0) return;
    const getFullId = (record: ProjectedRecord): string => `${record.group} ${getRecordId(record)}`;
    const currentIds = new Set(records.map(getFullId));
    for (const record of before) if (!currentIds.has(getFullId(record))) this.#removeRecord(record);
  }
  #setRecord(record: ProjectedRecord): void {
    const [log, id] = [this.#ensureLog(record.group), getRecordId(record)];
    const old = log.get(id);
    if (!log.put(id, record, this.#index)) return;
    this.#countRecord(record, 1);
    if (old) this.#countRecord(old, -1);
  }
  #removeRecord(record: ProjectedRecord): void {
    const [log, id] = [this.#ensureLog(record.group), getRecordId(record)];
    // Keeps a record that has been replaced: the same commit may have given a published port to another service.
    if (!isSameMessage(log.get(id)?.value, record.value)) return;
    log.remove(id, this.#index);
    this.#countRecord(record, -1);
  }
  #ensureLog(group: RecordGroup): RecordLog {
    return this.#changeLogs.getOrInsertComputed(group, () => new RecordLog(this.#newLogsCompleteAfter));
  }

  #countRecord(record: ProjectedRecord, delta: 1 | -1): void {
    this.#changes.groups.add(record.group);
    if (record.kind === 'endpoints') this.#countMembership(record.value.node_id, record.group, delta);
    if (record.kind !== 'ports' && record.kind !== 'routes') return;
    const had = this.#meshEntryCounts[record.kind] > 0;
    const has = (this.#meshEntryCounts[record.kind] += delta) > 0;
    if (had !== has) this.#markNodesChanged();
  }
  #setAttachedNetworks(nodeId: string, networks: readonly string[]): void {
    for (const id of networks) this.#countMembership(nodeId, id, 1);
    for (const id of this.#attachedNetworks.get(nodeId) ?? []) this.#countMembership(nodeId, id, -1);
    if (networks.length > 0) this.#attachedNetworks.set(nodeId, networks);
    else this.#attachedNetworks.delete(nodeId);
  }
  #countMembership(nodeId: string, group: RecordGroup, delta: 1 | -1): void {
    const counts = this.#membershipCounts.getOrInsertComputed(nodeId, () => new Map());
    const count = (counts.get(group) ?? 0) + delta;
    if (count > 0) counts.set(group, count);
    else counts.delete(group);
    if (counts.size === 0) this.#membershipCounts.delete(nodeId);
    if (count === 0 || (count === 1 && delta === 1)) this.#changes.nodes.add(nodeId);
  }
}

const isSameAvailability = (a: NodeStatus, b: NodeStatus): boolean =>
  (a.state === 'down') === (b.state === 'down') && a.host_reachable === b.host_reachable;

function isSameHost(a: NodeDescription | null, b: NodeDescription | null): boolean {
  return a?.hostname === b?.hostname && isSameMessage(a?.platform, b?.platform);
}
