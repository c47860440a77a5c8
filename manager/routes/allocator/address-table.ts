/**
 * An index of all assigned addresses, subnets and VXLAN ids. Events of the cluster store keep it up to date, so that
 * the allocator never has to walk over all tasks or parse all subnets. A new leader rebuilds the table from the store.
 * It loses only the exact positions from which the searches for free addresses continue. A network is "usable" once the
 * allocator has given it subnets and a VXLAN id.
 */
import type { IpBlock } from '../../../lib/ip.js';
import { forEachInSteps, type PausableWork } from '../../../lib/slices.js';
import { holdsAddresses, isNetworkUsable } from '../../../model/network/needs.js';
import type { Network, Node, Service, Task } from '../../../proto/types.js';
import { getAllocatedClaim, getRequestedClaim, type NetworkClaim } from '../../rules/networks/network-state.js';
import { listHostAddresses } from '../../rules/networks/node-addresses.js';
import { SubnetAddressPool } from '../../rules/networks/pool.js';
import type { StoreEvent, StoreView } from '../../store/types.js';

/** An address, or a range of addresses, that an object has in a network. */
type Assignment = readonly [networkId: string, address: string];

export class AddressTable {
  /** The pools of each usable network, IPv4 first. */
  readonly #pools = new Map<string, readonly SubnetAddressPool[]>();
  /**
   * A `NetworkClaim` is a network's subnets and VXLAN id. By network id, `taken` has the claims of the usable networks,
   * and `requested` what the other networks ask for.
   */
  readonly taken = new Map<string, NetworkClaim>();
  readonly requested = new Map<string, NetworkClaim>();
  /** By the id of a node: its addresses outside the cluster. */
  readonly hosts = new Map<string, readonly IpBlock[]>();
  /** The networks of the routing mesh: the ingress network, and the extension networks that add addresses to it. */
  readonly mesh = new Map<string, Network>();
  /** The ids of the usable attachable networks, in which each node gets a range of addresses. */
  readonly attachable = new Set<string>();
  /** The last VXLAN network identifier that was assigned, and the last subnet that was cut from the cluster's pools. */
  lastVni = 0;
  lastSubnet = '';
  /**
   * A generator that loads, in steps, what was stored when the table was created, and then the events since. Until
   * these steps are done, nothing may be read.
   */
  readonly loading: PausableWork;
  /** The events that arrive during the loading. Undefined once the table is loaded. */
  #backlog: StoreEvent[] | undefined = [];

  constructor({ networks, nodes, services, tasks }: StoreView) {
    this.loading = this.#load([...networks.values()], [...nodes.values()], [...services.values()], [...tasks.values()]);
  }
  get isLoaded(): boolean {
    return this.#backlog === undefined;
  }
  /** IPv4 first. Empty if the network is not usable. */
  getPools(networkId: string): readonly SubnetAddressPool[] {
    return this.#pools.get(networkId) ?? [];
  }
  /** Applies one event. Returns the networks in which something has become free. */
  apply(event: StoreEvent): readonly string[] {
    if (!this.#backlog) return this.#apply(event);
    this.#backlog.push(event);
    return [];
  }

  *#load(networks: Network[], nodes: Node[], services: Service[], tasks: Task[]): PausableWork {
    const byAge = networks.sort((a, b) => Number(a.created_at > b.created_at) - Number(a.created_at < b.created_at));
    yield* forEachInSteps(byAge, (network) => this.#putNetwork(network));
    // In each network, the search for a free address continues after the addresses of the newest object.
    const newestByNetwork = new Map<string, string>();
    const load = ({ created_at: time }: { created_at: string }, assignments: readonly Assignment[]): void => {
      this.#adjustUsage(assignments, 1);
      for (const assignment of assignments) {
        if (time < (newestByNetwork.get(assignment[0]) ?? '')) continue;
        newestByNetwork.set(assignment[0], time);
        this.#continueAfter(assignment);
      }
    };
    yield* forEachInSteps(nodes, (node) => {
      this.hosts.set(node.id, listHostAddresses(node));
      load(node, listNodeAssignments(node));
    });
    yield* forEachInSteps(services, (service) => load(service, listServiceAssignments(service)));
    yield* forEachInSteps(tasks, (task) => load(task, listTaskAssignments(task)));
    // The backlog may grow at each yield.
    for (const event of this.#backlog ?? []) {
      this.#apply(event);
      yield;
    }
    this.#backlog = undefined;
  }

  #apply(event: StoreEvent): readonly string[] {
    if (event.kind === 'task') return this.#replace(...getBeforeAndAfter(event, listTaskAssignments));
    if (event.kind === 'service') return this.#replace(...getBeforeAndAfter(event, listServiceAssignments));
    if (event.kind === 'node') {
      if (event.action === 'remove') this.hosts.delete(event.object.id);
      else this.hosts.set(event.object.id, listHostAddresses(event.object));
      return this.#replace(...getBeforeAndAfter(event, listNodeAssignments));
    }
    if (event.kind !== 'network') return [];
    if (event.action !== 'remove') this.#putNetwork(event.object);
    else
      for (const collection of [this.#pools, this.taken, this.requested, this.mesh, this.attachable])
        collection.delete(event.object.id);
    return [];
  }
  #putNetwork(network: Network): void {
    const { id, spec, state } = network;
    if (spec.ingress) this.mesh.set(id, network);
    if (!state || !isNetworkUsable(network)) return void this.requested.set(id, getRequestedClaim(network));
    if (this.#pools.has(id)) return;
    this.#pools.set(
      id,
      state.ipam.map((config) => new SubnetAddressPool(config, spec.attachable)),
    );
    this.requested.delete(id);
    this.taken.set(id, getAllocatedClaim(network));
    if (spec.attachable) this.attachable.add(id);
    this.lastVni = state.vni;
    this.lastSubnet = findPoolSubnet(network) ?? this.lastSubnet;
  }
  #replace(before: readonly Assignment[], after: readonly Assignment[]): readonly string[] {
    const isSame = before.length === after.length && before.every((assignment, at) => isEqual(assignment, after[at]));
    if (isSame) return [];
    const [freed, added] = [subtract(before, after), subtract(after, before)];
    this.#adjustUsage(freed, -1);
    this.#adjustUsage(added, 1);
    for (const assignment of added) this.#continueAfter(assignment);
    return freed.map(([networkId]) => networkId);
  }
  #adjustUsage(assignments: readonly Assignment[], sign: 1 | -1): void {
    for (const [networkId, address] of assignments)
      for (const pool of this.getPools(networkId)) pool.adjustUsage(address, sign);
  }
  #continueAfter([networkId, address]: Assignment): void {
    for (const pool of this.getPools(networkId)) pool.continueAfter(address);
  }
}

/**
 * Returns the network's subnet if it was taken from the cluster's pools, so that the search for the next one continues
 * after it.
 */
export function findPoolSubnet({ spec, state }: Pick<Network, 'spec' | 'state'>): string | undefined {
  const subnet = state?.ipam[0]?.subnet;
  return spec.ingress || spec.ipam?.configs.some((config) => config.subnet === subnet) ? undefined : subnet;
}

const NO_ASSIGNMENTS: readonly Assignment[] = [];

const listTaskAssignments = (task: Task): readonly Assignment[] =>
  holdsAddresses(task) ? toAssignments(task.networks) : NO_ASSIGNMENTS;
const listNodeAssignments = (node: Node): readonly Assignment[] => toAssignments(node.attachments);
const listServiceAssignments = ({ endpoint }: Service): readonly Assignment[] =>
  endpoint?.virtual_ips.map(({ network_id, addr }) => [network_id, addr] as const) ?? NO_ASSIGNMENTS;
const toAssignments = (attachments: Task['networks']): readonly Assignment[] =>
  attachments.flatMap(({ network_id, addresses }) => addresses.map((address) => [network_id, address] as const));

/** Returns what the object of an event had before, and what it has afterwards. */
function getBeforeAndAfter<T>(
  event: { action: 'create' | 'remove'; object: T } | { action: 'update'; object: T; old: T },
  listAssignments: (object: T) => readonly Assignment[],
): [readonly Assignment[], readonly Assignment[]] {
  switch (event.action) {
    case 'create':
      return [NO_ASSIGNMENTS, listAssignments(event.object)];
    case 'remove':
      return [listAssignments(event.object), NO_ASSIGNMENTS];
    case 'update':
      return [listAssignments(event.old), listAssignments(event.object)];
  }
}

const isEqual = (a: Assignment, b: Assignment | undefined): boolean => a[0] === b?.[0] && a[1] === b[1];

function subtract(assignments: readonly Assignment[], others: readonly Assignment[]): Assignment[] {
  const known = new Set(others.map((assignment) => assignment.join()));
  return assignments.filter((assignment) => !known.has(assignment.join()));
}
