/**
 * Resolves the DNS names of services and tasks for this node's DNS server. A scope covers one stack, or all stacks. Its
 * "records" are not DNS records, but the services and endpoints (tasks in networks) that the managers have sent. The
 * DNS names of each network are computed from them at the network's first query.
 */
import { buildNameTables, type NetworkRecords } from '../../../model/network/facts.js';

/**
 * Describes the changes to the records that are not applied in the kernel yet. DNS answers omit a removed address at
 * once, but include a new address only when packets can reach it. If all addresses of a DNS name are still unreachable,
 * the answer has the name's previous addresses that still belong to a task or service. So clients are not refused while
 * one task replaces another.
 */
export interface PendingNameChanges {
  /** Whether the address is new, and packets cannot reach it yet. */
  isArriving(networkId: string, address: string): boolean;
  /** Returns the records without the pending changes. */
  before(): NetworkRecords;
}

type AddressesByName = ReadonlyMap<string, readonly string[]>;

/** Matches the slot number in a DNS name such as "3.tasks.db". */
const NUMBERED_TASK = /^\d+\.(?=tasks\.)/;

export class NameScope {
  readonly records: NetworkRecords;
  readonly #isAssigned: (address: string) => boolean;
  readonly #pendingChanges: PendingNameChanges | undefined;
  /** The addresses of each DNS name, by network id. */
  readonly #names = new Map<string, AddressesByName>();
  /** Like `#names`, but without the changes that the kernel does not have yet. */
  readonly #appliedNames = new Map<string, AddressesByName>();

  /** `isAssigned` tells whether an address still belongs to a task or a service. */
  constructor(records: NetworkRecords, isAssigned: (address: string) => boolean, changes?: PendingNameChanges) {
    this.records = records;
    this.#isAssigned = isAssigned;
    this.#pendingChanges = changes;
  }

  /**
   * Returns the addresses that packets can reach. The result is empty if the name exists but has no addresses, and
   * undefined if the name does not exist.
   */
  lookUp(networkId: string, name: string): readonly string[] | undefined {
    const changes = this.#pendingChanges;
    const names = this.#names.get(networkId) ?? computeAndCacheNames(this.#names, this.records, networkId);
    const addresses = names.get(name);
    // "3.tasks.db" is a name of db, also while no task has that slot.
    if (addresses === undefined)
      return NUMBERED_TASK.test(name) && names.has(name.replace(NUMBERED_TASK, '')) ? [] : undefined;
    if (!changes || addresses.length === 0) return addresses;
    const reachable = addresses.filter((address) => !changes.isArriving(networkId, address));
    if (reachable.length > 0) return reachable;
    const appliedNames =
      this.#appliedNames.get(networkId) ?? computeAndCacheNames(this.#appliedNames, changes.before(), networkId);
    return (appliedNames.get(name) ?? []).filter(this.#isAssigned);
  }
}

function computeAndCacheNames(
  cache: Map<string, AddressesByName>,
  records: NetworkRecords,
  networkId: string,
): AddressesByName {
  const names = buildNameTables(records, networkId).get(networkId) ?? new Map<string, string[]>();
  cache.set(networkId, names);
  return names;
}
