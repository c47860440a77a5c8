/**
 * The addresses that one pass of the allocator takes tentatively. The table of assigned addresses does not change until
 * the pass is committed, since the pass may be repeated. The "mesh" is the ingress network and its extensions, which
 * add addresses to it.
 */
import { howToMakeRoom } from '../../../model/network/room.js';
import type { Network } from '../../../proto/types.js';
import type { Pool } from '../../rules/networks/pool.js';
import type { AddressTable } from './address-table.js';
import { addressesIn, MESH, type Awaited, type Shortage } from './waiting.js';

/** An extension that is being removed gives out no more addresses. */
export const isClosed = ({ spec, pending_delete }: Network): boolean => spec.extension && pending_delete;

/** A search that visits each address of a pool once. */
class Search {
  readonly taken = new Set<number>();
  readonly #free: Iterator<number, undefined>;
  #found: number | undefined;

  constructor(pool: Pool) {
    this.#free = pool.free();
  }
  /** Returns the same address until it is taken. */
  find(): number | undefined {
    this.#found ??= this.#free.next().value;
    while (this.#found !== undefined && this.taken.has(this.#found)) this.#found = this.#free.next().value;
    return this.#found;
  }
}

export class Draft {
  readonly #table: AddressTable;
  readonly #searches = new Map<Pool, Search>();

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
        const offset = this.#left(pool) > 0 ? this.#searchIn(pool).find() : undefined;
        if (offset === undefined) return { exhausted: networkId };
        ofNetwork.push({ pool, offset });
      }
      found.push(ofNetwork);
    }
    for (const { pool, offset } of found.flat()) this.#searchIn(pool).taken.add(offset);
    return { addresses: found.map((places) => places.map(({ pool, offset }) => pool.addressAt(offset))) };
  }
  hasRange(networkId: string): boolean {
    const [pool] = this.#table.poolsOf(networkId);
    return pool !== undefined && this.#findRange(pool) !== undefined;
  }
  /** Takes a node's range in an attachable network. Undefined if there is none left. */
  takeRange(networkId: string): string | undefined {
    const [pool] = this.#table.poolsOf(networkId);
    const first = pool && this.#findRange(pool);
    if (!pool || first === undefined) return undefined;
    const { taken } = this.#searchIn(pool);
    for (let offset = first; offset < first + pool.rangeSize; offset++) if (pool.isOurs(offset)) taken.add(offset);
    return pool.rangeAt(first);
  }
  /**
   * Returns the ingress network, or its extension with the most free addresses if that has more. There, a freed address
   * stays unused longest. Undefined if there is no ingress network.
   */
  roomiestOfMesh(): string | undefined {
    const rank = ({ id, spec }: Network): number => this.#roomIn(id) + (spec.extension ? 0 : 0.5);
    return this.#mesh().sort((a, b) => rank(b) - rank(a))[0]?.id;
  }
  /** Returns how many more objects can get addresses. */
  roomFor(awaited: Awaited): number {
    const ids = awaited === MESH ? this.#mesh().map(({ id }) => id) : [awaited];
    return ids.reduce((sum, id) => sum + this.#roomIn(id), 0);
  }
  /** Whether more than half of the network's addresses are free. */
  isMostlyFree(networkId: string): boolean {
    return this.#table.poolsOf(networkId).every((pool) => this.#left(pool) > pool.total / 2);
  }
  /** Describes a network that has no address left. The ingress network counts together with its extensions. */
  shortageIn(network: Network): Shortage {
    const all = network.spec.ingress ? this.#mesh() : [network];
    const total = all.reduce((sum, { id }) => sum + (this.#fullestOf(id)?.total ?? 0), 0);
    const message = `network ${network.spec.name}: ${total} of ${total} addresses in use. ${howToMakeRoom(network)}`;
    return { of: addressesIn(network), message };
  }

  #mesh(): Network[] {
    return [...this.#table.mesh.values()].filter((network) => !isClosed(network));
  }
  #roomIn(networkId: string): number {
    const pool = this.#fullestOf(networkId);
    return pool ? this.#left(pool) : 0;
  }
  #fullestOf(networkId: string): Pool | undefined {
    return this.#table.poolsOf(networkId).toSorted((a, b) => this.#left(a) - this.#left(b))[0];
  }
  #findRange(pool: Pool): number | undefined {
    const taken = this.#searches.get(pool)?.taken;
    return pool.nextRange((offset) => taken?.has(offset) ?? false);
  }
  #left(pool: Pool): number {
    return pool.total - pool.used - (this.#searches.get(pool)?.taken.size ?? 0);
  }
  #searchIn(pool: Pool): Search {
    const search = this.#searches.get(pool) ?? new Search(pool);
    this.#searches.set(pool, search);
    return search;
  }
}
