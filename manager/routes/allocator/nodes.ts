/**
 * Allocates a node's network attachments: its own address in the mesh (the ingress network, and the extensions that add
 * addresses to it), a membership in each extension, and in each attachable network a range from which its engine
 * assigns addresses.
 */
import { EXTENSIONS_LEVEL } from '../../../model/features/table.js';
import { isUsable } from '../../../model/network/needs.js';
import type { Network, NetworkAttachment, Node } from '../../../proto/types.js';
import { nodeLevel } from '../../rules/objects/levels.js';
import type { StoreView } from '../../store/types.js';
import type { AddressTable } from './address-table.js';
import { isClosed, type Draft } from './draft.js';
import type { Awaited } from './waiting.js';

/** An older node would mistake an extension for the ingress network itself. */
export const knowsExtensions = (node: Node): boolean => nodeLevel(node) >= EXTENSIONS_LEVEL;

/** An instance serves the nodes of one pass of the allocator. */
export class NodeShares {
  readonly #view: StoreView;
  readonly #table: AddressTable;
  readonly #draft: Draft;
  /** Attachable networks that have a range left. In a large cluster, few have. */
  readonly #open = new Set<string>();
  /** Attachable networks that have none left. */
  readonly crowded: string[] = [];

  constructor(view: StoreView, table: AddressTable, draft: Draft) {
    this.#view = view;
    this.#table = table;
    this.#draft = draft;
    for (const id of table.attachable)
      if (draft.hasRange(id)) this.#open.add(id);
      else this.crowded.push(id);
  }

  /** `awaited`: the networks of the mesh that the node may join, if none has an address left for it. */
  attachmentsFor(node: Node): { attachments: NetworkAttachment[]; awaited: Awaited[] } {
    const mayJoin = (network: Network | undefined): boolean =>
      network !== undefined && isUsable(network) && (!network.spec.extension || knowsExtensions(node));
    const kept = node.attachments.filter(({ network_id }) => mayJoin(this.#view.networks.get(network_id)));
    const own = new Map(kept.map(({ network_id, addresses }) => [network_id, addresses]));
    // The ingress network itself comes first: the node would lose an address in an extension that is removed.
    const mesh = [...this.#table.mesh.values()]
      .filter(mayJoin)
      .sort((a, b) => Number(a.spec.extension) - Number(b.spec.extension));
    const hasAddress = (): boolean => mesh.some(({ id }) => own.get(id)?.length);
    for (const network of mesh) {
      const { id, spec } = network;
      const taken = hasAddress() || isClosed(network) ? undefined : this.#draft.take([id]);
      if (taken && 'addresses' in taken) own.set(id, taken.addresses.flat());
      else if (spec.extension && !own.has(id)) own.set(id, []);
    }
    for (const id of this.#open) if (!own.has(id)) this.#takeRange(id, own);
    return {
      attachments: [...own].map(([network_id, addresses]) => ({ network_id, addresses, aliases: [], driver_opts: {} })),
      awaited: hasAddress() ? [] : mesh.flatMap((network) => (isClosed(network) ? [] : network.id)),
    };
  }

  #takeRange(networkId: string, own: Map<string, string[]>): void {
    const range = this.#draft.takeRange(networkId);
    if (range !== undefined) return void own.set(networkId, [range]);
    this.#open.delete(networkId);
    this.crowded.push(networkId);
  }
}
