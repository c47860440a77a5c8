/**
 * Tracks the IP addresses that one pass of the address allocator takes tentatively. The table of assigned addresses
 * does not change until the pass is committed, since the pass may be repeated.
 *
 * A pool is the addresses of one subnet, each identified by its offset. The ingress network can be enlarged with
 * further networks ("extensions"), and together they are the routing "mesh". In an attachable network, each node gets a
 * range of addresses for its standalone containers.
 */
import { formatAddressShortageAdvice } from '../../../model/network/room.js';
import type { Network } from '../../../proto/types.js';
import type { SubnetAddressPool } from '../../rules/networks/pool.js';
import type { AddressTable } from './address-table.js';
import { getAddressResource, INGRESS_ADDRESSES, type AwaitedResource, type AllocationShortage } from './wait-list.js';

/** An extension that is being removed gives out no more addresses. */
export const isClosedExtension = ({ spec, pending_delete }: Network): boolean => spec.extension && pending_delete;

/** A search that visits each address of a pool once. */
class PoolCursor {
  readonly taken = new Set<number>();
  readonly #freeOffsets: Iterator<number, undefined>;
  #nextFreeOffset: number | undefined;

  constructor(pool: SubnetAddressPool) {
    this.#freeOffsets = pool.listFreeOffsets();
  }
  /** Returns the same address until it is taken. */
  find(): number | undefined {
    this.#nextFreeOffset ??= this.#freeOffsets.next().value;
    while (this.#nextFreeOffset !== undefined && this.taken.has(this.#nextFreeOffset))
      this.#nextFreeOffset = this.#freeOffsets.next().value;
    return this.#nextFreeOffset;
  }
}

export class AddressDraft {
  readonly #table: AddressTable;
  readonly #cursors = new Map<SubnetAddressPool, PoolCursor>();

  constructor(table: AddressTable) {
    this.#table = table;
  }
  /**
   * Takes one address in each subnet of each network, or none at all. Returns the addresses, or the network that has
   * none left.
   */
  take(networkIds: readonly string[]): { addresses: string[][] } | { exhausted: string } {
    const offsetsByNetwork: { pool: SubnetAddressPool; offset: number }[][] = [];
    for (const networkId of networkIds) {
      const inNetwork = [];
      for (const pool of this.#table.getPools(networkId)) {
        const offset = this.#countFree(pool) > 0 ? this.#ensureCursor(pool).find() : undefined;
        if (offset === undefined) return { exhausted: networkId };
        inNetwork.push({ pool, offset });
      }
      offsetsByNetwork.push(inNetwork);
    }
    for (const { pool, offset } of offsetsByNetwork.flat()) this.#ensureCursor(pool).taken.add(offset);
    return { addresses: offsetsByNetwork.map((picks) => picks.map(({ pool, offset }) => pool.formatAddress(offset))) };
  }
  hasRange(networkId: string): boolean {
    const [pool] = this.#table.getPools(networkId);
    return pool !== undefined && this.#findRange(pool) !== undefined;
  }
  /** Takes a node's range in an attachable network. Undefined if there is none left. */
  takeRange(networkId: string): string | undefined {
    const [pool] = this.#table.getPools(networkId);
    const first = pool && this.#findRange(pool);
    if (!pool || first === undefined) return undefined;
    const { taken } = this.#ensureCursor(pool);
    for (let offset = first; offset < first + pool.rangeSize; offset++)
      if (pool.isAssignable(offset)) taken.add(offset);
    return pool.formatRange(first);
  }
  /**
   * Returns the id of the mesh network with the most free addresses, because there a freed address stays unused
   * longest. The ingress network wins a tie with an extension. Undefined if there is no ingress network.
   */
  pickMeshNetwork(): string | undefined {
    const rank = ({ id, spec }: Network): number => this.#countFreeInNetwork(id) + (spec.extension ? 0 : 0.5);
    return this.#listOpenMeshNetworks().sort((a, b) => rank(b) - rank(a))[0]?.id;
  }
  /**
   * Returns how many more objects can get an address from `awaited`, which is a network's id, or INGRESS_ADDRESSES for
   * the whole mesh.
   */
  countAvailable(awaited: AwaitedResource): number {
    const ids = awaited === INGRESS_ADDRESSES ? this.#listOpenMeshNetworks().map(({ id }) => id) : [awaited];
    return ids.reduce((sum, id) => sum + this.#countFreeInNetwork(id), 0);
  }
  /** Whether more than half of the network's addresses are free. */
  isMostlyFree(networkId: string): boolean {
    return this.#table.getPools(networkId).every((pool) => this.#countFree(pool) > pool.total / 2);
  }
  /** Describes a network that has no address left. The ingress network counts together with its extensions. */
  describeShortage(network: Network): AllocationShortage {
    const all = network.spec.ingress ? this.#listOpenMeshNetworks() : [network];
    const total = all.reduce((sum, { id }) => sum + (this.#findFullestPool(id)?.total ?? 0), 0);
    const message = `network ${network.spec.name}: ${total} of ${total} addresses in use. ${formatAddressShortageAdvice(network)}`;
    return { resource: getAddressResource(network), message };
  }

  #listOpenMeshNetworks(): Network[] {
    return [...this.#table.mesh.values()].filter((network) => !isClosedExtension(network));
  }
  #countFreeInNetwork(networkId: string): number {
    const pool = this.#findFullestPool(networkId);
    return pool ? this.#countFree(pool) : 0;
  }
  #findFullestPool(networkId: string): SubnetAddressPool | undefined {
    return this.#table.getPools(networkId).toSorted((a, b) => this.#countFree(a) - this.#countFree(b))[0];
  }
  #findRange(pool: SubnetAddressPool): number | undefined {
    const taken = this.#cursors.get(pool)?.taken;
    return pool.findFreeRange((offset) => taken?.has(offset) ?? false);
  }
  #countFree(pool: SubnetAddressPool): number {
    return pool.total - pool.used - (this.#cursors.get(pool)?.taken.size ?? 0);
  }
  #ensureCursor(pool: SubnetAddressPool): PoolCursor {
    return this.#cursors.getOrInsertComputed(pool, () => new PoolCursor(pool));
  }
}
