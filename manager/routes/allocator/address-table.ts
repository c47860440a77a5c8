/**
 * An index of all assigned addresses, subnets and VXLAN ids. It is kept up to date by events, so that the allocator
 * never has to walk over all tasks or parse all subnets. A new leader loads the same table from the store. Only the
 * positions from which searches continue are lost.
 */
import type { Block } from '../../../lib/ip.js';
import { eachInSteps, type Steps } from '../../../lib/slices.js';
import { holdsAddresses, isUsable } from '../../../model/network/needs.js';
import type { Network, Node, Service, Task } from '../../../proto/types.js';
import { takenBy, requestedBy, type Taken } from '../../rules/networks/network-state.js';
import { hostAddressesOf } from '../../rules/networks/node-addresses.js';
import { Pool } from '../../rules/networks/pool.js';
import type { StoreEvent, StoreView } from '../../store/types.js';

/** An address, or a range of addresses, that an object has in a network. */
type Holding = readonly [networkId: string, address: string];

export class AddressTable {
  /** The pools of each usable network, IPv4 first. */
  readonly #pools = new Map<string, readonly Pool[]>();
  /**
   * By network id: the subnets and VXLAN id that a usable network has. `requested` has those that the other networks
   * ask for.
   */
  readonly taken = new Map<string, Taken>();
  readonly requested = new Map<string, Taken>();
  /** By the id of a node: its addresses outside the cluster. */
  readonly hosts = new Map<string, readonly Block[]>();
  /**
   * The networks of the routing mesh: the ingress network and its extensions. `attachable` has the usable networks in
   * which nodes get ranges.
   */
  readonly mesh = new Map<string, Network>();
  readonly attachable = new Set<string>();
  /** The last VXLAN network identifier that was assigned, and the last subnet that was cut from the cluster's pools. */
  lastVni = 0;
  lastSubnet = '';
  /**
   * Loads what was stored when the table was created, and then the events since. Until these steps are done, nothing
   * may be read.
   */
  readonly loading: Steps;
  #backlog: StoreEvent[] | undefined = [];

  constructor({ networks, nodes, services, tasks }: StoreView) {
    this.loading = this.#load([...networks.values()], [...nodes.values()], [...services.values()], [...tasks.values()]);
  }
  get isLoaded(): boolean {
    return this.#backlog === undefined;
  }
  /** IPv4 first. Empty if the network is not usable. */
  poolsOf(networkId: string): readonly Pool[] {
    return this.#pools.get(networkId) ?? [];
  }
  /** Applies one event. Returns the networks in which something has become free. */
  apply(event: StoreEvent): readonly string[] {
    if (!this.#backlog) return this.#apply(event);
    this.#backlog.push(event);
    return [];
  }

  *#load(networks: Network[], nodes: Node[], services: Service[], tasks: Task[]): Steps {
    const byAge = networks.sort((a, b) => Number(a.created_at > b.created_at) - Number(a.created_at < b.created_at));
    yield* eachInSteps(byAge, (network) => this.#putNetwork(network));
    // In each network, the search continues after the addresses of the newest object.
    const youngest = new Map<string, string>();
    const load = ({ created_at: time }: { created_at: string }, holdings: readonly Holding[]): void => {
      this.#count(holdings, 1);
      for (const holding of holdings) {
        if (time < (youngest.get(holding[0]) ?? '')) continue;
        youngest.set(holding[0], time);
        this.#continueAfter(holding);
      }
    };
    yield* eachInSteps(nodes, (node) => {
      this.hosts.set(node.id, hostAddressesOf(node));
      load(node, ofNode(node));
    });
    yield* eachInSteps(services, (service) => load(service, ofService(service)));
    yield* eachInSteps(tasks, (task) => load(task, ofTask(task)));
    // The backlog may grow at each yield.
    for (const event of this.#backlog ?? []) {
      this.#apply(event);
      yield;
    }
    this.#backlog = undefined;
  }

  #apply(event: StoreEvent): readonly string[] {
    if (event.kind === 'task') return this.#replace(...changed(event, ofTask));
    if (event.kind === 'service') return this.#replace(...changed(event, ofService));
    if (event.kind === 'node') {
      if (event.action === 'remove') this.hosts.delete(event.object.id);
      else this.hosts.set(event.object.id, hostAddressesOf(event.object));
      return this.#replace(...changed(event, ofNode));
    }
    if (event.kind !== 'network') return [];
    if (event.action !== 'remove') this.#putNetwork(event.object);
    else
      for (const all of [this.#pools, this.taken, this.requested, this.mesh, this.attachable])
        all.delete(event.object.id);
    return [];
  }
  #putNetwork(network: Network): void {
    const { id, spec, state } = network;
    if (spec.ingress) this.mesh.set(id, network);
    if (!state || !isUsable(network)) return void this.requested.set(id, requestedBy(network));
    if (this.#pools.has(id)) return;
    this.#pools.set(
      id,
      state.ipam.map((config) => new Pool(config, spec.attachable)),
    );
    this.requested.delete(id);
    this.taken.set(id, takenBy(network));
    if (spec.attachable) this.attachable.add(id);
    this.lastVni = state.vni;
    this.lastSubnet = cutSubnet(network) ?? this.lastSubnet;
  }
  #replace(before: readonly Holding[], after: readonly Holding[]): readonly string[] {
    const isSame = before.length === after.length && before.every((holding, at) => isEqual(holding, after[at]));
    if (isSame) return [];
    const [freed, added] = [without(before, after), without(after, before)];
    this.#count(freed, -1);
    this.#count(added, 1);
    for (const holding of added) this.#continueAfter(holding);
    return freed.map(([networkId]) => networkId);
  }
  #count(holdings: readonly Holding[], sign: 1 | -1): void {
    for (const [networkId, address] of holdings) for (const pool of this.poolsOf(networkId)) pool.count(address, sign);
  }
  #continueAfter([networkId, address]: Holding): void {
    for (const pool of this.poolsOf(networkId)) pool.continueAfter(address);
  }
}

/**
 * Returns the network's subnet if it was taken from the cluster's pools, so that the search for the next one continues
 * after it.
 */
export function cutSubnet({ spec, state }: Pick<Network, 'spec' | 'state'>): string | undefined {
  const subnet = state?.ipam[0]?.subnet;
  return spec.ingress || spec.ipam?.configs.some((config) => config.subnet === subnet) ? undefined : subnet;
}

const NOTHING: readonly Holding[] = [];

const ofTask = (task: Task): readonly Holding[] => (holdsAddresses(task) ? ofAttachments(task.networks) : NOTHING);
const ofNode = (node: Node): readonly Holding[] => ofAttachments(node.attachments);
const ofService = ({ endpoint }: Service): readonly Holding[] =>
  endpoint?.virtual_ips.map(({ network_id, addr }) => [network_id, addr] as const) ?? NOTHING;
const ofAttachments = (attachments: Task['networks']): readonly Holding[] =>
  attachments.flatMap(({ network_id, addresses }) => addresses.map((address) => [network_id, address] as const));

/** Returns what the object of an event had before, and what it has afterwards. */
function changed<T>(
  event: { action: 'create' | 'remove'; object: T } | { action: 'update'; object: T; old: T },
  holdingsOf: (object: T) => readonly Holding[],
): [readonly Holding[], readonly Holding[]] {
  switch (event.action) {
    case 'create':
      return [NOTHING, holdingsOf(event.object)];
    case 'remove':
      return [holdingsOf(event.object), NOTHING];
    case 'update':
      return [holdingsOf(event.old), holdingsOf(event.object)];
  }
}

const isEqual = (a: Holding, b: Holding | undefined): boolean => a[0] === b?.[0] && a[1] === b[1];

function without(holdings: readonly Holding[], others: readonly Holding[]): Holding[] {
  const known = new Set(others.map((holding) => holding.join()));
  return holdings.filter((holding) => !known.has(holding.join()));
}
