/**
 * One pass of the allocator, which gives subnets to networks, and IP addresses and published ports to nodes, services
 * and tasks. The pass computes what to write, given the cluster's state, the table of assigned addresses, and the ids
 * of the objects to check. The `draft` holds the addresses that this pass has taken so far. A shortage is a resource
 * (an address, a port or a subnet) of which none is left.
 */
import type { Millis } from '../../../lib/clock.js';
import { listHostSubnets } from '../../../model/network/host-subnets.js';
import { isNetworkUsable } from '../../../model/network/needs.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Endpoint, Service } from '../../../proto/types.js';
import { allocateNetworkState, getAllocatedClaim, computeLookalikeClaim } from '../../rules/networks/network-state.js';
import type { StoreChange, StoreMoment, StoreView } from '../../store/types.js';
import { findPoolSubnet, type AddressTable } from './address-table.js';
import { AddressDraft } from './draft.js';
import { NodeAttachmentAllocator } from './nodes.js';
import { PortSearch } from './port-search.js';
import { allocateEndpoint, isEndpointAllocated } from './services.js';
import { allocateTask, needsAddresses } from './tasks.js';
import { FREE_SUBNET, type AwaitedResource } from './wait-list.js';

/** In the order of a pass. Each kind uses what the kinds before it were given in earlier passes. */
export const ALLOCATION_KINDS = ['networks', 'nodes', 'services', 'tasks'] as const;
export type AllocationKind = (typeof ALLOCATION_KINDS)[number];
/** Ids of the objects to check. */
export type AllocationBatch = Readonly<Record<AllocationKind, readonly string[]>>;

export interface AllocationResult {
  changes: StoreChange[];
  /** Objects that did not get everything they need, each with the resources that it waits for. */
  blocked: { kind: AllocationKind; id: string; awaited: AwaitedResource[] }[];
  /**
   * Attachable networks that have no address range left for another node. The waiting nodes are not listed in
   * `blocked`, since there may be too many.
   */
  outOfRanges: string[];
}

export function allocate({ view, now }: StoreMoment, table: AddressTable, batch: AllocationBatch): AllocationResult {
  const pass = new AllocationPass(view, table);
  pass.checkNetworks(batch.networks);
  pass.checkNodes(batch.nodes);
  pass.checkServices(batch.services);
  pass.checkTasks(batch.tasks, now);
  return pass;
}

class AllocationPass implements AllocationResult {
  readonly changes: AllocationResult['changes'] = [];
  readonly blocked: AllocationResult['blocked'] = [];
  outOfRanges: string[] = [];
  readonly #view: StoreView;
  readonly #table: AddressTable;
  readonly #draft: AddressDraft;
  /** By service id: the message about the first shortage of each service that was checked, or "" for none. */
  readonly #shortages = new Map<string, string>();

  constructor(view: StoreView, table: AddressTable) {
    this.#view = view;
    this.#table = table;
    this.#draft = new AddressDraft(table);
  }

  /**
   * Gives networks their subnets and VXLAN ids. These must not collide with those that other networks have `taken` or
   * `requested`, with the nodes' own addresses (`hosts`), or with the subnets of the nodes' interfaces (`routed`).
   *
   * An extension is a network that adds addresses to the ingress network. `ingressNetworks` are the ingress network and
   * its extensions; a new extension must also avoid the subnets that differ from theirs only in the first byte
   * (`computeLookalikeClaim`).
   */
  checkNetworks(ids: readonly string[]): void {
    const [view, table] = [this.#view, this.#table];
    const unallocated = ids.flatMap((id) => view.networks.get(id) ?? []).filter((network) => !isNetworkUsable(network));
    if (unallocated.length === 0) return;
    const taken = [...table.taken.values()];
    const hosts = [...table.hosts.values()].flat();
    const routed = listHostSubnets(view.nodes.values()).map(({ block }) => block);
    const ingressNetworks = [...table.mesh.values()];
    let cursor = { lastVni: table.lastVni, lastSubnet: table.lastSubnet };
    for (const network of unallocated) {
      const otherRequests = [...table.requested].flatMap(([id, request]) => (id === network.id ? [] : [request]));
      const requested = network.spec.extension
        ? [...otherRequests, ...ingressNetworks.map(computeLookalikeClaim)]
        : otherRequests;
      const object = {
        ...network,
        state: allocateNetworkState(network, view.cluster(), { taken, requested, hosts, routed }, cursor),
      };
      if (!isSameMessage(object.state, network.state)) this.changes.push({ action: 'update', kind: 'network', object });
      if (!isNetworkUsable(object)) {
        this.blocked.push({ kind: 'networks', id: network.id, awaited: [FREE_SUBNET] });
        continue;
      }
      taken.push(getAllocatedClaim(object));
      if (object.spec.ingress) ingressNetworks.push(object);
      cursor = { lastVni: object.state.vni, lastSubnet: findPoolSubnet(object) ?? cursor.lastSubnet };
    }
  }

  /**
   * Gives nodes their addresses, and their address ranges for standalone containers in attachable networks. Nodes are
   * served in the order of their ids.
   */
  checkNodes(ids: readonly string[]): void {
    if (ids.length === 0) return;
    const nodeAllocator = new NodeAttachmentAllocator(this.#view, this.#table, this.#draft);
    for (const node of ids.toSorted().flatMap((id) => this.#view.nodes.get(id) ?? [])) {
      const { attachments, awaited } = nodeAllocator.allocate(node);
      if (awaited.length > 0) this.blocked.push({ kind: 'nodes', id: node.id, awaited });
      if (!isSameMessage(attachments, node.attachments))
        this.changes.push({ action: 'update', kind: 'node', object: { ...node, attachments } });
    }
    this.outOfRanges = nodeAllocator.outOfRanges;
  }

  /**
   * Services that release an address or a port are written first, since another service may get it in the same
   * transaction.
   */
  checkServices(ids: readonly string[]): void {
    const portSearch = new PortSearch(this.#view);
    const laterChanges: StoreChange[] = [];
    for (const service of ids.flatMap((id) => this.#view.services.get(id) ?? [])) {
      const { endpoint, shortages } = allocateEndpoint(service, this.#view, this.#draft, portSearch);
      this.#shortages.set(service.id, shortages[0]?.message ?? '');
      if (shortages.length > 0)
        this.blocked.push({ kind: 'services', id: service.id, awaited: shortages.map(({ resource }) => resource) });
      if (isSameMessage(endpoint, service.endpoint)) continue;
      const changes = releasesResources(service.endpoint, endpoint) ? this.changes : laterChanges;
      changes.push({ action: 'update', kind: 'service', object: { ...service, endpoint } });
    }
    this.changes.push(...laterChanges);
  }

  checkTasks(ids: readonly string[], now: Millis): void {
    const getServiceState = (service: Service): { isReady: boolean; shortage: string } =>
      isEndpointAllocated(service)
        ? { isReady: true, shortage: '' }
        : { isReady: false, shortage: this.#getShortage(service) };
    for (const stored of ids.flatMap((id) => this.#view.tasks.get(id) ?? []).filter(needsAddresses)) {
      const { task, awaited } = allocateTask(stored, { view: this.#view, now }, this.#draft, getServiceState);
      if (task) this.changes.push({ action: 'update', kind: 'task', object: task });
      if (awaited.length > 0) this.blocked.push({ kind: 'tasks', id: stored.id, awaited });
    }
  }

  #getShortage(service: Service): string {
    const computeShortage = (): string =>
      allocateEndpoint(service, this.#view, new AddressDraft(this.#table), new PortSearch(this.#view)).shortages[0]
        ?.message ?? '';
    return this.#shortages.getOrInsertComputed(service.id, computeShortage);
  }
}

function releasesResources(before: Endpoint | null, after: Endpoint | null): boolean {
  const lostPort = before?.ports.some((port) => !after?.ports.some((other) => isSameMessage(port, other)));
  const lostIp = before?.virtual_ips.some(({ addr }) => !after?.virtual_ips.some((other) => other.addr === addr));
  return (lostPort ?? false) || (lostIp ?? false);
}
