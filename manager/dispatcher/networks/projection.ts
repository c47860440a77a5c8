/**
 * What nodes must know about networks, derived from the store: records by key, and which nodes get them. Built once
 * from everything that is stored, then updated by the events of each commit, at a cost in proportion to what they
 * change.
 */
import { sameMessage } from '../../../proto/objects.js';
import type { NodeNetwork } from '../../../proto/gen/swarm/v1/NodeNetwork.js';
import type { NodeDescription, Task } from '../../../proto/types.js';
import { isEncrypted } from '../../../model/network/needs.js';
import { changesStandby } from '../../orchestrator/canary-traffic.js';
import type { Commit, StoreEvent, StoreView } from '../../store/types.js';
import {
  endpointsOf,
  ingressOf,
  keepsAliases,
  keyOf,
  networkRecord,
  nodeRecords,
  PEERS,
  rangesOf,
  serviceRecords,
  type Group,
  type ProjectedRecord,
} from './records.js';

/** What a commit has changed in the projection. */
export interface Touched {
  /** Records that were created, changed or removed: the group by the record's id. */
  records: ReadonlyMap<string, Group>;
  /** Networks whose own record may have changed, for every node that has them. */
  networks: ReadonlySet<Group>;
  /** Nodes that may take part in other networks than before, or in another way. */
  nodes: ReadonlySet<string>;
}

/** Returns an id that is unique among all records. */
export const recordId = (record: ProjectedRecord): string => `${record.kind} ${keyOf(record)}`;

export class NetworkProjection {
  readonly #view: StoreView;
  readonly #records = new Map<string, ProjectedRecord>();
  readonly #byGroup = new Map<Group, Set<string>>();
  /** Records by the object they come from: "task ID". */
  readonly #byOrigin = new Map<string, ProjectedRecord[]>();
  /** By node and network: the number of reasons why the node takes part. */
  readonly #reasons = new Map<string, Map<Group, number>>();
  readonly #members = new Map<Group, Set<string>>();
  #ports = 0;
  #ingress: string | undefined;
  #encrypts = false;

  constructor(view: StoreView) {
    this.#view = view;
    this.#build(new Changes());
  }

  /** Returns the groups whose records the node must have. */
  groupsOf(nodeId: string): Set<Group> {
    const groups = new Set(this.#reasons.get(nodeId)?.keys());
    if (this.#ports > 0 && this.#ingress !== undefined && this.#view.nodes.get(nodeId)) groups.add(this.#ingress);
    for (const group of groups) if (!this.networkRecord(group, nodeId)) groups.delete(group);
    if (groups.size > 0) groups.add(PEERS);
    return groups;
  }
  /**
   * Returns the networks that the node must have, by id: those whose records it gets, and those of its ended tasks that
   * are still stored. So the next task need not wait for its network, and the engine creates networks less often. If an
   * engine stops while it creates a network, it may refuse that network from then on.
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
  *recordsIn(group: Group): Iterable<ProjectedRecord> {
    for (const id of this.#byGroup.get(group) ?? []) {
      const record = this.#records.get(id);
      if (record) yield record;
    }
  }
  record(id: string): ProjectedRecord | undefined {
    return this.#records.get(id);
  }
  networkRecord(networkId: Group, nodeId: string): NodeNetwork | undefined {
    const network = this.#view.networks.get(networkId);
    return network && networkRecord(network, nodeId, this.#view);
  }

  /** Processes a commit that the store has just applied. */
  note(commit: Commit): Touched {
    const changes = new Changes();
    for (const event of commit.events) this.#noteEvent(event, changes);
    return changes;
  }

  #noteEvent(event: StoreEvent, changes: Changes): void {
    const isGone = event.action === 'remove';
    switch (event.kind) {
      case 'task':
        if (event.object.networks.length === 0 && !(event.action === 'update' && event.old.networks.length > 0)) return;
        this.#put(`task ${event.object.id}`, isGone ? [] : endpointsOf(event.object, this.#view), changes);
        this.#notePlace(event, changes);
        return this.#noteAliases(event, changes);
      case 'service':
        if (event.action === 'update' && changesStandby(event.old, event.object))
          this.#putTasks(this.#view.tasks.byService(event.object.id), changes);
        return this.#put(`service ${event.object.id}`, isGone ? [] : serviceRecords(event.object, this.#view), changes);
      case 'node':
        return this.#noteNode(event, changes);
      case 'network':
        changes.networks.add(event.object.id);
        // This is rare, and records that refer to the network may become valid or invalid.
        if (event.action !== 'update' || event.object.spec.ingress) this.#rebuild(changes);
        else for (const id of this.#membersOf(event.object.id)) changes.nodes.add(id);
        return;
      case 'cluster':
        if (event.action === 'update' && event.old.data_path_port !== event.object.data_path_port)
          for (const { id } of this.#view.networks.values()) changes.networks.add(id);
        return;
      case 'secret':
      case 'config':
      case 'volume':
      case 'backup_target':
      case 'service_revision':
      case 'stack_revision':
      case 'incident':
      case 'notice':
      case 'silence':
      case 'alert_channel':
      case 'grant':
        return;
    }
  }
  /** The networks that a node keeps depend on its tasks, including ended ones. */
  #notePlace(event: StoreEvent & { kind: 'task' }, changes: Changes): void {
    const old = event.action === 'update' ? event.old : undefined;
    if (old?.node_id === event.object.node_id && sameMessage(old.networks, event.object.networks)) return;
    for (const task of [old, event.object]) if (task) changes.nodes.add(task.node_id);
  }
  /** When a service has given up a name, the name disappears with the last task that has it. */
  #noteAliases(event: StoreEvent & { kind: 'task' }, changes: Changes): void {
    const service = this.#view.services.get(event.object.service_id);
    if (!service) return;
    const had =
      event.action !== 'create' && keepsAliases(event.action === 'update' ? event.old : event.object, service);
    const has = event.action !== 'remove' && keepsAliases(event.object, service);
    if (had !== has) this.#put(`service ${service.id}`, serviceRecords(service, this.#view), changes);
  }
  #noteNode(event: StoreEvent & { kind: 'node' }, changes: Changes): void {
    const { object: node } = event;
    const old = event.action === 'update' ? event.old : undefined;
    const isGone = event.action === 'remove';
    this.#put(`node ${node.id}`, isGone ? [] : nodeRecords(node, this.#view, this.#encrypts), changes);
    if (isGone || !sameMessage(old?.attachments, node.attachments)) {
      this.#setRanges(node.id, isGone ? [] : rangesOf(node, this.#view), changes);
      changes.nodes.add(node.id);
    }
    // Whether its tasks serve depends only on its state, and their lasting names on its description.
    const isDown = node.status.state === 'down';
    if (!old || (old.status.state === 'down') !== isDown || !isSameHost(old.description, node.description))
      this.#putTasks(this.#view.tasks.byNode(node.id), changes);
  }
  #putTasks(tasks: Iterable<Task>, changes: Changes): void {
    for (const task of tasks)
      if (task.networks.length > 0) this.#put(`task ${task.id}`, endpointsOf(task, this.#view), changes);
  }

  #rebuild(changes: Changes): void {
    for (const [id, { group }] of this.#records) changes.records.set(id, group);
    for (const id of this.#reasons.keys()) changes.nodes.add(id);
    for (const { id } of this.#view.nodes.values()) changes.nodes.add(id);
    for (const map of [this.#records, this.#byGroup, this.#byOrigin, this.#reasons, this.#members]) map.clear();
    this.#ranges.clear();
    this.#ports = 0;
    this.#build(changes);
  }
  #build(changes: Changes): void {
    const view = this.#view;
    this.#ingress = ingressOf(view)?.id;
    this.#encrypts = [...view.networks.values()].some(isEncrypted);
    for (const node of view.nodes.values()) {
      this.#put(`node ${node.id}`, nodeRecords(node, view, this.#encrypts), changes);
      this.#setRanges(node.id, rangesOf(node, view), changes);
    }
    for (const service of view.services.values())
      this.#put(`service ${service.id}`, serviceRecords(service, view), changes);
    this.#putTasks(view.tasks.values(), changes);
  }

  /** Replaces the records of an object. */
  #put(origin: string, records: ProjectedRecord[], changes: Changes): void {
    const before = this.#byOrigin.get(origin) ?? [];
    if (records.length > 0) this.#byOrigin.set(origin, records);
    else this.#byOrigin.delete(origin);
    const present = new Set(records.map(recordId));
    for (const record of before) if (!present.has(recordId(record))) this.#remove(record, changes);
    for (const record of records) this.#set(record, changes);
  }
  #set(record: ProjectedRecord, changes: Changes): void {
    const id = recordId(record);
    const old = this.#records.get(id);
    if (old && old.group === record.group && sameMessage(old.value, record.value) && isSameAtHome(old, record)) return;
    if (old) this.#remove(old, changes);
    this.#records.set(id, record);
    const group = this.#byGroup.get(record.group) ?? new Set();
    this.#byGroup.set(record.group, group.add(id));
    changes.records.set(id, record.group);
    if (record.kind === 'endpoints') this.#count(record.value.node_id, record.group, 1, changes);
    if (record.kind === 'ports') this.#countPort(1, changes);
  }
  #remove(record: ProjectedRecord, changes: Changes): void {
    const id = recordId(record);
    // The port may already belong to another service, by the same commit.
    if (!sameMessage(this.#records.get(id)?.value, record.value)) return;
    this.#records.delete(id);
    this.#byGroup.get(record.group)?.delete(id);
    changes.records.set(id, record.group);
    if (record.kind === 'endpoints') this.#count(record.value.node_id, record.group, -1, changes);
    if (record.kind === 'ports') this.#countPort(-1, changes);
  }
  #countPort(by: 1 | -1, changes: Changes): void {
    const had = this.#ports > 0;
    this.#ports += by;
    if (had !== this.#ports > 0) for (const { id } of this.#view.nodes.values()) changes.nodes.add(id);
  }

  readonly #ranges = new Map<string, readonly string[]>();
  #setRanges(nodeId: string, networks: readonly string[], changes: Changes): void {
    for (const id of this.#ranges.get(nodeId) ?? []) this.#count(nodeId, id, -1, changes);
    for (const id of networks) this.#count(nodeId, id, 1, changes);
    this.#ranges.set(nodeId, networks);
  }
  #count(nodeId: string, group: Group, by: 1 | -1, changes: Changes): void {
    const reasons = this.#reasons.get(nodeId) ?? new Map<Group, number>();
    this.#reasons.set(nodeId, reasons);
    const count = (reasons.get(group) ?? 0) + by;
    if (count > 0) reasons.set(group, count);
    else reasons.delete(group);
    if (reasons.size === 0) this.#reasons.delete(nodeId);
    if (count === 1 && by === 1) this.#membersOf(group).add(nodeId);
    if (count === 0) this.#membersOf(group).delete(nodeId);
    if (count === 0 || (count === 1 && by === 1)) changes.nodes.add(nodeId);
  }
  #membersOf(group: Group): Set<string> {
    const members = this.#members.get(group) ?? new Set<string>();
    this.#members.set(group, members);
    return members;
  }
}

function isSameHost(a: NodeDescription | null, b: NodeDescription | null): boolean {
  return a?.hostname === b?.hostname && sameMessage(a?.platform, b?.platform);
}

function isSameAtHome(a: ProjectedRecord, b: ProjectedRecord): boolean {
  return a.kind !== 'endpoints' || b.kind !== 'endpoints' || sameMessage(a.own, b.own);
}

class Changes implements Touched {
  readonly records = new Map<string, Group>();
  readonly networks = new Set<Group>();
  readonly nodes = new Set<string>();
}
