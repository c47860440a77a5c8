/**
 * The projection: the network and route records that nodes need, derived from the store. Records come in groups, each
 * of which goes to the same nodes: one group for each network, PEERS for the nodes' addresses, and PROXY for routes.
 * The projection is built once from the whole store, and then updated by the events of each commit, at a cost in
 * proportion to what they change. Every manager derives the same records for a store index.
 */
import { encryptionOf, isBehindNat } from '../../../../model/network/encryption.js';
import { isUsable } from '../../../../model/network/needs.js';
import { claimedHosts, servedRoutes } from '../../../../model/route/hosts.js';
import { changedHosts } from '../../../../model/route/maintenance.js';
import { runsProxy } from '../../../../model/route/settings.js';
import type { NodeNetwork } from '../../../../proto/gen/swarm/v1/NodeNetwork.js';
import { sameMessage } from '../../../../proto/objects.js';
import type { Network, Node, NodeDescription, NodeStatus, Service, Task } from '../../../../proto/types.js';
import { needsWireguard } from '../../../rules/networks/reserved-ports.js';
import { changesTraffic } from '../../../rules/tasks/canary-traffic.js';
import type { Commit, EventOf, StoreEvent, StoreView } from '../../../store/types.js';
import { dispatch, type Watches } from '../../../store/watches.js';
import { expectsTask } from './expected-task.js';
import { RecordLog } from './record-log.js';
import {
  endpointsOf,
  ingressOf,
  keepsAliases,
  keyOf,
  networkRecord,
  nodeRecords,
  PEERS,
  PROXY,
  rangesOf,
  serviceRecords,
  type Group,
  type ProjectedRecord,
} from './records.js';
import { abandonedBeside } from './replaced.js';
import { certificateRecords, proxyRecord, routeRecords, targetRecords } from './route-records.js';

/** What a commit has changed in the projection. */
export interface Touched {
  /** Groups with records that were created, changed or removed. */
  groups: Set<Group>;
  /** Networks whose own record may have changed, for every node that has them. */
  networks: Set<string>;
  /** Nodes whose set of networks, or whose role in them, may have changed. */
  nodes: Set<string>;
}
const untouched = (): Touched => ({ groups: new Set(), networks: new Set(), nodes: new Set() });

/** What records are derived from: a stored object, or the name of a routed host. */
type Origin = 'task' | 'service' | 'node' | 'cluster' | 'host';

/** Returns an id that is unique within a group. */
const recordId = (record: ProjectedRecord): string => `${record.kind} ${keyOf(record)}`;

export class NetworkProjection {
  readonly #view: StoreView;
  readonly #logs = new Map<Group, RecordLog>();
  /** Records by the id of the object they come from. */
  readonly #origins: Record<Origin, Map<string, ProjectedRecord[]>> = {
    task: new Map(),
    service: new Map(),
    node: new Map(),
    cluster: new Map(),
    host: new Map(),
  };
  /** By node and network: how many endpoints and attachments make the node a member of the network. */
  readonly #reasons = new Map<string, Map<Group, number>>();
  readonly #ranges = new Map<string, readonly string[]>();
  /**
   * The number of published ports, and of services with routes. With any of them, every node is in the routing mesh.
   */
  readonly #entrances = { ports: 0, routes: 0 };
  /**
   * The nodes that are down, and whose hosts answer. Whether their tasks serve depends on all other tasks of their
   * services.
   */
  readonly #downButReachable = new Set<string>();
  #ingress: string | undefined;
  #encrypts = false;
  #index: number;
  /** A log that is created now knows all changes of its group after this index. */
  #knownSince: number;
  #touched = untouched();

  constructor(view: StoreView) {
    this.#view = view;
    this.#index = this.#knownSince = view.index;
    this.#followMesh();
    for (const node of view.nodes.values()) this.#putNode(node);
    for (const service of view.services.values()) this.#putService(service);
    this.#putTasks(view.tasks.values());
    this.#putProxy();
    this.#putHosts([...view.services.values()].flatMap(claimedHosts));
  }

  /** Index of the last commit that was applied. */
  get index(): number {
    return this.#index;
  }
  /** Returns the groups whose records the node must have. */
  groupsOf(nodeId: string): Set<Group> {
    const groups = new Set(this.#reasons.get(nodeId)?.keys());
    const node = this.#view.nodes.get(nodeId);
    if (node && this.#isMeshInUse && this.#ingress !== undefined) groups.add(this.#ingress);
    for (const group of groups) {
      const network = this.#view.networks.get(group);
      if (!network || !isUsable(network)) groups.delete(group);
    }
    if (groups.size > 0) groups.add(PEERS);
    if (node && this.#entrances.routes > 0 && runsProxy(node)) groups.add(PROXY);
    return groups;
  }
  /** Whether the node may send connections into one of the networks. */
  takesPart(nodeId: string, networkIds: readonly string[]): boolean {
    const reasons = this.#reasons.get(nodeId);
    return networkIds.some((id) => reasons?.has(id) || (id === this.#ingress && this.#isMeshInUse));
  }
  /**
   * Returns the networks that the node must have, by id: those whose records it gets, and those of its terminal tasks
   * that are still stored. So the next task need not wait for its network, and the engine creates networks less often.
   * That matters because an engine that stops while it creates a network may refuse that network from then on.
   */
  networksOf(nodeId: string): Map<string, NodeNetwork> {
    const ids = this.groupsOf(nodeId);
    for (const { networks } of this.#view.tasks.byNode(nodeId))
      for (const { network_id } of networks) ids.add(network_id);
    const networks = new Map<string, NodeNetwork>();
    for (const id of ids) {
      const network = this.networkRecord(id, nodeId);
      if (network) networks.set(id, network);
    }
    return networks;
  }
  /** Returns the change log of a group's records. Undefined for a network that is gone. */
  logOf(group: Group): RecordLog | undefined {
    return this.#exists(group) ? this.#log(group) : this.#logs.get(group);
  }
  networkRecord(networkId: Group, nodeId: string): NodeNetwork | undefined {
    const network = this.#view.networks.get(networkId);
    return network && networkRecord(network, nodeId, this.#view);
  }

  /** Processes a commit that the store has just applied. */
  note(commit: Commit): Touched {
    this.#index = commit.index;
    this.#touched = untouched();
    for (const event of commit.events) dispatch(this.#watches, event);
    const withTaskChanges = commit.events.flatMap((event) => (event.kind === 'task' ? event.object.service_id : []));
    for (const id of new Set(withTaskChanges)) this.#followExpectation(id);
    for (const id of this.#downButReachable) this.#putTasks(this.#view.tasks.byNode(id));
    return this.#touched;
  }
  /**
   * Forgets the records that were removed up to `index`. An agent that has missed these removals then needs all records
   * again.
   */
  forget(index: number): void {
    for (const [group, log] of this.#logs) {
      log.forget(index);
      if (this.#exists(group) || !log.isEmpty) continue;
      this.#logs.delete(group);
      this.#knownSince = Math.max(this.#knownSince, log.changedAt);
    }
  }

  get #isMeshInUse(): boolean {
    return this.#entrances.ports + this.#entrances.routes > 0 || this.#view.cluster()?.tests_paths === true;
  }
  #exists(group: Group): boolean {
    return group === PEERS || group === PROXY || this.#view.networks.get(group) !== undefined;
  }

  readonly #watches: Watches = {
    task: (event) => this.#noteTask(event),
    service: (event) => this.#noteService(event),
    node: (event) => this.#noteNode(event),
    network: ({ action, object }) => this.#noteNetwork(object, action),
    cluster: (event) => this.#noteCluster(event),
    issuer: () => this.#putProxy(),
    certificate: ({ object }) => this.#putHosts([object.host]),
    secret: ({ object }) => {
      const users = [...this.#view.services.byPayload(object.id)];
      this.#putHosts(users.flatMap(claimedHosts));
      for (const service of users) if (servedRoutes(service).some((route) => route.users)) this.#putService(service);
    },
  };
  #noteCluster(event: EventOf<'cluster'>): void {
    const { object: cluster } = event;
    const old = event.action === 'update' ? event.old : undefined;
    if (
      old?.data_path_port !== cluster.data_path_port ||
      old.spec.network_encryption !== cluster.spec.network_encryption
    )
      for (const { id } of this.#view.networks.values()) this.#touched.networks.add(id);
    if (encryptionOf(old) !== encryptionOf(cluster)) {
      this.#followMesh();
      for (const node of this.#view.nodes.values()) this.#putNode(node);
    }
    this.#putProxy();
    if (event.action === 'update' && event.old.tests_paths !== event.object.tests_paths)
      for (const { id } of this.#view.nodes.values()) this.#touched.nodes.add(id);
    for (const host of changedHosts(old, cluster))
      for (const service of this.#view.services.byRouteHost(host)) this.#putService(service);
  }
  #noteService(event: EventOf<'service'>): void {
    const { object: service, action } = event;
    const old = action === 'update' ? event.old : undefined;
    const hosts = [...claimedHosts(service), ...(old ? claimedHosts(old) : [])];
    const mayReroute =
      hosts.length > 0 &&
      (old?.spec_version.index !== service.spec_version.index ||
        !sameMessage(old.former_routes, service.former_routes));
    if (mayReroute || (old && changesTraffic(old, service))) this.#putTasks(this.#view.tasks.byService(service.id));
    if (mayReroute) this.#putHosts(hosts);
    if (action === 'remove') this.#put('service', service.id, []);
    else this.#putService(service);
  }
  #noteTask(event: EventOf<'task'>): void {
    const { object: task, action } = event;
    const old = action === 'update' ? event.old : undefined;
    this.#putTasks(abandonedBeside(task, this.#view));
    if (task.networks.length === 0 && !old?.networks.length) return;
    this.#put('task', task.id, action === 'remove' ? [] : this.#recordsOf(task));
    // The networks that a node keeps depend on its tasks, including terminal ones.
    if (old?.node_id !== task.node_id || !sameMessage(old.networks, task.networks))
      this.#touched.nodes.add(task.node_id).add(old?.node_id ?? '');
    // When a service has dropped an alias, the alias disappears with the last task that has it.
    const service = this.#view.services.get(task.service_id);
    if (!service) return;
    const had = action !== 'create' && keepsAliases(old ?? task, service);
    const has = action !== 'remove' && keepsAliases(task, service);
    if (had !== has) this.#putService(service);
  }
  #followExpectation(serviceId: string): void {
    const service = this.#view.services.get(serviceId);
    const told = this.#origins.service.get(serviceId)?.find((record) => record.kind === 'routes');
    if (service && told && told.value.expects_task !== expectsTask(service, this.#view)) this.#putService(service);
  }

  #noteNode(event: EventOf<'node'>): void {
    const { object: node } = event;
    const old = event.action === 'update' ? event.old : undefined;
    if (event.action === 'remove') {
      this.#put('node', node.id, []);
      this.#setRanges(node.id, []);
      this.#downButReachable.delete(node.id);
    } else this.#putNode(node);
    const changesPart = old !== undefined && [runsProxy, isBehindNat].some((fact) => fact(old) !== fact(node));
    if (changesPart || !sameMessage(old?.attachments, node.attachments)) this.#touched.nodes.add(node.id);
    // Whether the node's tasks serve depends on its status, and their stable names on its description.
    if (!old || !isSameState(old.status, node.status) || !isSameHost(old.description, node.description)) {
      const tasks = [...this.#view.tasks.byNode(node.id)];
      this.#putTasks(new Set(tasks.flatMap((task) => [task, ...abandonedBeside(task, this.#view)])));
    }
  }
  /**
   * Derives again the records that refer to the network. All records may refer to the ingress network, which rarely
   * changes.
   */
  #noteNetwork({ id, spec }: Network, action: StoreEvent['action']): void {
    const view = this.#view;
    const encrypted = this.#encrypts;
    this.#followMesh();
    this.#touched.networks.add(id);
    for (const node of view.nodes.values()) {
      if (spec.ingress || this.#reasons.get(node.id)?.has(id)) this.#touched.nodes.add(node.id);
      const isAttached = node.attachments.some(({ network_id }) => network_id === id);
      if (spec.ingress || isAttached || encrypted !== this.#encrypts) this.#putNode(node);
    }
    if (action === 'update') return;
    for (const service of spec.ingress ? view.services.values() : view.services.byNetwork(id))
      this.#putService(service);
  }
  #followMesh(): void {
    this.#ingress = ingressOf(this.#view)?.id;
    this.#encrypts = needsWireguard(this.#view);
  }

  #putTasks(tasks: Iterable<Task>): void {
    for (const task of tasks) if (task.networks.length > 0) this.#put('task', task.id, this.#recordsOf(task));
  }
  #recordsOf(task: Task): ProjectedRecord[] {
    return [...endpointsOf(task, this.#view), ...targetRecords(task, this.#view)];
  }
  #putService(service: Service): void {
    this.#put('service', service.id, [...serviceRecords(service, this.#view), ...routeRecords(service, this.#view)]);
  }
  #putProxy(): void {
    this.#put('cluster', '', [proxyRecord(this.#view)]);
  }
  #putHosts(hosts: readonly string[]): void {
    for (const host of new Set(hosts)) this.#put('host', host, certificateRecords(host, this.#view));
  }
  #putNode(node: Node): void {
    if (node.status.state === 'down' && node.status.host_reachable) this.#downButReachable.add(node.id);
    else this.#downButReachable.delete(node.id);
    this.#put('node', node.id, nodeRecords(node, this.#view, this.#encrypts));
    this.#setRanges(node.id, rangesOf(node, this.#view));
  }
  /** Replaces the records of an object. */
  #put(kind: Origin, id: string, records: ProjectedRecord[]): void {
    const origins = this.#origins[kind];
    const before = origins.get(id) ?? [];
    if (records.length > 0) origins.set(id, records);
    else origins.delete(id);
    for (const record of records) this.#set(record);
    if (before.length === 0) return;
    const place = (record: ProjectedRecord): string => `${record.group} ${recordId(record)}`;
    const present = new Set(records.map(place));
    for (const record of before) if (!present.has(place(record))) this.#remove(record);
  }
  #set(record: ProjectedRecord): void {
    const [log, id] = [this.#log(record.group), recordId(record)];
    const old = log.get(id);
    if (!log.put(id, record, this.#index)) return;
    this.#count(record, 1);
    if (old) this.#count(old, -1);
  }
  #remove(record: ProjectedRecord): void {
    const [log, id] = [this.#log(record.group), recordId(record)];
    // The port may already belong to another service, by the same commit.
    if (!sameMessage(log.get(id)?.value, record.value)) return;
    log.remove(id, this.#index);
    this.#count(record, -1);
  }
  #log(group: Group): RecordLog {
    const log = this.#logs.get(group) ?? new RecordLog(this.#knownSince);
    this.#logs.set(group, log);
    return log;
  }

  #count(record: ProjectedRecord, by: 1 | -1): void {
    this.#touched.groups.add(record.group);
    if (record.kind === 'endpoints') this.#countReason(record.value.node_id, record.group, by);
    if (record.kind !== 'ports' && record.kind !== 'routes') return;
    const had = this.#entrances[record.kind] > 0;
    const has = (this.#entrances[record.kind] += by) > 0;
    if (had !== has) for (const { id } of this.#view.nodes.values()) this.#touched.nodes.add(id);
  }
  #setRanges(nodeId: string, networks: readonly string[]): void {
    for (const id of networks) this.#countReason(nodeId, id, 1);
    for (const id of this.#ranges.get(nodeId) ?? []) this.#countReason(nodeId, id, -1);
    if (networks.length > 0) this.#ranges.set(nodeId, networks);
    else this.#ranges.delete(nodeId);
  }
  #countReason(nodeId: string, group: Group, by: 1 | -1): void {
    const reasons = this.#reasons.get(nodeId) ?? new Map<Group, number>();
    this.#reasons.set(nodeId, reasons);
    const count = (reasons.get(group) ?? 0) + by;
    if (count > 0) reasons.set(group, count);
    else reasons.delete(group);
    if (reasons.size === 0) this.#reasons.delete(nodeId);
    if (count === 0 || (count === 1 && by === 1)) this.#touched.nodes.add(nodeId);
  }
}

const isSameState = (a: NodeStatus, b: NodeStatus): boolean =>
  (a.state === 'down') === (b.state === 'down') && a.host_reachable === b.host_reachable;

function isSameHost(a: NodeDescription | null, b: NodeDescription | null): boolean {
  return a?.hostname === b?.hostname && sameMessage(a?.platform, b?.platform);
}
