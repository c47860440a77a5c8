/**
 * The assigned addresses, kept up to date by events, so that no decision has to walk over all tasks. A new leader
 * builds the same table from the store. Only the positions from which searches continue are lost.
 */
import type { Network, Node, Service, Task } from '../../proto/types.js';
import { holdsAddresses, isUsable } from '../../model/network/needs.js';
import type { StoreEvent, StoreView } from '../store/types.js';
import { Pool } from './pool.js';

/** What one object has: a network, and an address or a range in it. */
type Holding = readonly [networkId: string, address: string];

export class AddressTable {
  /** The pools of each usable network, IPv4 first. */
  readonly #pools = new Map<string, readonly Pool[]>();
  /** The last VXLAN network identifier that was assigned, and the last subnet that was cut from the cluster's pools. */
  lastVni = 0;
  lastSubnet = '';

  constructor(view: StoreView) {
    for (const network of byAge(view.networks.values())) this.#putNetwork(network);
    for (const node of view.nodes.values()) this.#count(ofNode(node), 1);
    for (const service of byAge(view.services.values())) this.#count(ofService(service), 1);
    // The search for addresses continues after the youngest task's.
    for (const task of byAge([...view.tasks.values()].filter(holdsAddresses))) this.#count(ofTask(task), 1);
  }
  /** IPv4 first. Empty if the network is not usable. */
  poolsOf(networkId: string): readonly Pool[] {
    return this.#pools.get(networkId) ?? [];
  }
  /** Applies one event. Returns whether something has become free. */
  apply(event: StoreEvent): boolean {
    switch (event.kind) {
      case 'network':
        if (event.action === 'remove') return this.#pools.delete(event.object.id);
        this.#putNetwork(event.object);
        return false;
      case 'task':
        return this.#replace(...changed(event, ofTask));
      case 'service':
        return this.#replace(...changed(event, ofService));
      case 'node':
        return this.#replace(...changed(event, ofNode));
      case 'cluster':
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
        return false;
    }
  }

  #putNetwork(network: Network): void {
    if (!isUsable(network) || this.#pools.has(network.id)) return;
    const ipam = network.state?.ipam ?? [];
    this.#pools.set(
      network.id,
      ipam.map((config) => new Pool(config, network.spec.attachable)),
    );
    this.lastVni = network.state?.vni ?? 0;
    this.lastSubnet = cutSubnet(network) ?? this.lastSubnet;
  }
  #replace(before: readonly Holding[], after: readonly Holding[]): boolean {
    const isSame = before.length === after.length && before.every((holding, at) => isEqual(holding, after[at]));
    if (isSame) return false;
    this.#count(before, -1);
    this.#count(after, 1);
    return before.some((holding) => !after.some((other) => isEqual(holding, other)));
  }
  #count(holdings: readonly Holding[], sign: 1 | -1): void {
    for (const [networkId, address] of holdings)
      for (const pool of this.#pools.get(networkId) ?? []) pool.count(address, sign);
  }
}

/** Returns the network's subnet if the search for the next one continues after it. */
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

function byAge<T extends { created_at: string }>(objects: Iterable<T>): T[] {
  return [...objects].sort((a, b) => (a.created_at === b.created_at ? 0 : a.created_at < b.created_at ? -1 : 1));
}

/** The addresses that one decision takes. The table itself does not change, since the decision may be repeated. */
export class Draft {
  readonly #table: AddressTable;
  readonly #taken = new Map<Pool, Set<number>>();
  readonly #cursors = new Map<Pool, number>();

  constructor(table: AddressTable) {
    this.#table = table;
  }
  /**
   * Takes one address in each subnet of each network, or none at all. Returns the addresses, or the network that has
   * none left.
   */
  take(networkIds: readonly string[]): { addresses: string[][] } | { exhausted: string } {
    const found: { pool: Pool; offset: number }[][] = [];
    for (const networkId of networkIds) {
      const ofNetwork = [];
      for (const pool of this.#table.poolsOf(networkId)) {
        const offset = this.#find(pool);
        if (offset === undefined) return { exhausted: networkId };
        ofNetwork.push({ pool, offset });
      }
      found.push(ofNetwork);
    }
    for (const { pool, offset } of found.flat()) {
      this.#takenOf(pool).add(offset);
      this.#cursors.set(pool, offset);
    }
    return { addresses: found.map((places) => places.map(({ pool, offset }) => pool.addressAt(offset))) };
  }
  /** Takes a node's range in an attachable network. Undefined if there is none left. */
  takeRange(networkId: string): string | undefined {
    const [pool] = this.#table.poolsOf(networkId);
    const taken = pool && this.#takenOf(pool);
    const first = pool?.nextRange((offset) => taken?.has(offset) ?? false);
    if (!pool || !taken || first === undefined) return undefined;
    for (let offset = first; offset < first + pool.rangeSize; offset++) if (pool.isOurs(offset)) taken.add(offset);
    return pool.rangeAt(first);
  }
  /** Returns a text such as "253 of 253 addresses in use", for the subnet with the fewest addresses left. */
  usage(networkId: string): string {
    const pools = [...this.#table.poolsOf(networkId)].sort((a, b) => this.#left(a) - this.#left(b));
    const [pool] = pools;
    return pool ? `${pool.total - this.#left(pool)} of ${pool.total} addresses in use` : 'it has no addresses';
  }

  #find(pool: Pool): number | undefined {
    if (this.#left(pool) <= 0) return undefined;
    const taken = this.#taken.get(pool);
    return pool.next(this.#cursors.get(pool) ?? pool.cursor, (offset) => taken?.has(offset) ?? false);
  }
  #left(pool: Pool): number {
    return pool.total - pool.used - (this.#taken.get(pool)?.size ?? 0);
  }
  #takenOf(pool: Pool): Set<number> {
    const taken = this.#taken.get(pool) ?? new Set<number>();
    this.#taken.set(pool, taken);
    return taken;
  }
}
