import type { Clock } from '../../../lib/clock.js';
import { findSwarmError } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import type { Random } from '../../../lib/random.js';
import type { CreateNetworkRequest } from '../../../proto/gen/swarm/v1/CreateNetworkRequest.js';
import type { GetNetworkResponse } from '../../../proto/gen/swarm/v1/GetNetworkResponse.js';
import type { ListRequest } from '../../../proto/gen/swarm/v1/ListRequest.js';
import type { RemoveNetworkRequest } from '../../../proto/gen/swarm/v1/RemoveNetworkRequest.js';
import { makeNetwork, makeService } from '../../../proto/objects.js';
import type { Network } from '../../../proto/types.js';
import {
  checkNetworkUnused,
  listUsedNetworkIds,
  listNetworkServices,
  createPendingRemovalError,
  listRemainingTasks,
} from '../../rules/networks/network-users.js';
import { filterNetworks } from '../../rules/objects/filters.js';
import { buildTombstoneWrites } from '../../rules/objects/tombstones.js';
import { resolveNetwork } from '../../rules/objects/resolve.js';
import { checkNetworkFree, validateNetworkSpec } from '../../rules/validate/network-spec.js';
import type { Store, StoreView } from '../../store/types.js';
import { toExtension, checkSubnetLeft } from './extensions.js';
import { listNetworkMembers, countAddressUsage } from './members.js';

/** Handles the API requests for networks. The allocator fills in missing settings, and all addresses. */
export class NetworkApi {
  readonly #store: Store;
  readonly #random: Random;
  readonly #clock: Clock;

  constructor(options: { store: Store; random: Random; clock: Clock }) {
    this.#store = options.store;
    this.#random = options.random;
    this.#clock = options.clock;
  }

  list(request: ListRequest): Network[] {
    const { view } = this.#store;
    return filterNetworks(view.networks.values(), request, () => listUsedNetworkIds(view));
  }

  /** Includes everything that has an address in the network. */
  get(ref: string): GetNetworkResponse {
    const { view } = this.#store;
    const network = resolveNetwork(view, ref);
    const members = listNetworkMembers(view, network);
    return {
      network,
      members,
      ...countAddressUsage(network, members),
      // Only each service's name and endpoint, because the full specifications of many services would not fit into one
      // message.
      services: listNetworkServices(view, network).map(({ id, spec: { name }, endpoint }) =>
        makeService({ id, spec: { name }, endpoint }),
      ),
    };
  }

  /**
   * Throws INVALID_SPEC, LIMIT_REACHED, NAME_CONFLICT and INGRESS_EXISTS; NETWORK_GOING and NETWORK_HELD if it
   * conflicts with a network that is still being removed; NO_SUBNET_LEFT for an extension (a network that adds
   * addresses to the ingress network).
   */
  async create(request: CreateNetworkRequest): Promise<Network> {
    const requested = makeNetwork({ id: generateId(this.#random), spec: request.spec });
    const object = requested.spec.extension ? toExtension(this.#store.view, requested) : requested;
    validateNetworkSpec(object.spec);
    if (object.spec.extension) checkSubnetLeft(this.#store.view, object);
    await this.#store.update((view) => {
      const stored = [...view.networks.values()];
      checkNetworkFree(
        view,
        object,
        stored.filter((network) => !network.pending_delete),
      );
      const conflicting = stored.find((network) => network.pending_delete && !canCoexist(view, object, network));
      if (conflicting) throw createPendingRemovalError(view, conflicting, this.#clock.now());
      return [{ action: 'create', kind: 'network', object }];
    });
    return resolveNetwork(this.#store.view, object.id);
  }

  /**
   * Throws IN_USE, INGRESS_IN_USE. With `when_unused`, tasks may still be in the network: it is then marked
   * `pending_delete`, and NetworkRemover deletes it after its last task. An extension is always removed in this way,
   * because new tasks keep getting addresses in it until it is marked.
   */
  async remove(request: RemoveNetworkRequest): Promise<void> {
    const { id } = resolveNetwork(this.#store.view, request.ref);
    await this.#store.update((view) => {
      const stored = resolveNetwork(view, id);
      const remainingTasks = listRemainingTasks(view, stored);
      checkNetworkUnused(view, stored, request.when_unused || stored.spec.extension ? [] : remainingTasks);
      /**
       * "Tombstones" are records of removed objects, from which a rollback of the stack can create the network again.
       */
      const tombstoneWrites = buildTombstoneWrites(view, { network: stored });
      if (remainingTasks.length === 0)
        return [{ action: 'remove', kind: 'network', object: stored }, ...tombstoneWrites];
      return [{ action: 'update', kind: 'network', object: { ...stored, pending_delete: true } }, ...tombstoneWrites];
    });
  }
}

/**
 * Whether the two networks have no conflict in anything that must be unique: name, subnet, VXLAN identifier, ingress.
 */
function canCoexist(view: StoreView, requested: Network, other: Network): boolean {
  return !findSwarmError(() => checkNetworkFree(view, requested, [other]));
}
