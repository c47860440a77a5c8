/**
 * Allocates a node's network attachments. The "mesh" is the ingress network together with its "extensions", further
 * networks that only add addresses to it. A node gets one address in the mesh, and an attachment to each extension. In
 * each attachable network, it gets an address range from which its engine assigns addresses to standalone containers.
 */
import { isNetworkUsable } from '../../../model/network/needs.js';
import type { Network, NetworkAttachment, Node } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import type { AddressTable } from './address-table.js';
import { isClosedExtension, type AddressDraft } from './draft.js';
import type { AwaitedResource } from './wait-list.js';

/** An instance serves the nodes of one pass of the allocator. */
export class NodeAttachmentAllocator {
  readonly #view: StoreView;
  /** The allocator's index of networks and their used addresses. */
  readonly #table: AddressTable;
  /** The addresses that this pass of the allocator has taken so far. */
  readonly #draft: AddressDraft;
  /** Attachable networks that still have a free address range. In a large cluster, there are few of these. */
  readonly #networksWithFreeRange = new Set<string>();
  /** Attachable networks that have no free address range. */
  readonly outOfRanges: string[] = [];

  constructor(view: StoreView, table: AddressTable, draft: AddressDraft) {
    this.#view = view;
    this.#table = table;
    this.#draft = draft;
    for (const id of table.attachable)
      if (draft.hasRange(id)) this.#networksWithFreeRange.add(id);
      else this.outOfRanges.push(id);
  }

  /**
   * Returns the node's attachments. If the mesh has no address left for the node, `awaited` lists the mesh's networks
   * in which it waits for one.
   */
  allocate(node: Node): { attachments: NetworkAttachment[]; awaited: AwaitedResource[] } {
    const mayJoin = (network: Network | undefined): boolean => network !== undefined && isNetworkUsable(network);
    const kept = node.attachments.filter(({ network_id }) => mayJoin(this.#view.networks.get(network_id)));
    const addressesByNetwork = new Map(kept.map(({ network_id, addresses }) => [network_id, addresses]));
    // A "closed" extension is being removed, and gives out no addresses. Prefer an address in the ingress network
    // itself, since an extension may be removed later.
    const mesh = [...this.#table.mesh.values()]
      .filter(mayJoin)
      .sort((a, b) => Number(a.spec.extension) - Number(b.spec.extension));
    const hasAddress = (): boolean => mesh.some(({ id }) => addressesByNetwork.get(id)?.length);
    for (const network of mesh) {
      const { id, spec } = network;
      const taken = hasAddress() || isClosedExtension(network) ? undefined : this.#draft.take([id]);
      if (taken && 'addresses' in taken) addressesByNetwork.set(id, taken.addresses.flat());
      else if (spec.extension && !addressesByNetwork.has(id)) addressesByNetwork.set(id, []);
    }
    for (const id of this.#networksWithFreeRange)
      if (!addressesByNetwork.has(id)) this.#takeRange(id, addressesByNetwork);
    return {
      attachments: [...addressesByNetwork].map(([network_id, addresses]) => ({
        network_id,
        addresses,
        aliases: [],
        driver_opts: {},
      })),
      awaited: hasAddress() ? [] : mesh.flatMap((network) => (isClosedExtension(network) ? [] : network.id)),
    };
  }

  #takeRange(networkId: string, addressesByNetwork: Map<string, string[]>): void {
    const range = this.#draft.takeRange(networkId);
    if (range !== undefined) return void addressesByNetwork.set(networkId, [range]);
    this.#networksWithFreeRange.delete(networkId);
    this.outOfRanges.push(networkId);
  }
}
