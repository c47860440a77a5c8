/**
 * Checks whether a transaction may be applied to the cluster store: versions, unique names, references, published ports
 * and HTTP routes. The check is deterministic, since every manager runs it over the same raft log.
 */
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { usesMesh } from '../../model/network/needs.js';
import type { Network, Service } from '../../proto/types.js';
import { findByName, isNamedKind, getTable, type NamedKind, type StoreKind } from './kinds.js';
import { listClaimedPortKeys, startsUsingMesh, findPortConflict } from './ports.js';
import {
  findDanglingReference,
  listIngressExtensions,
  findIngress,
  findUsingService,
  type ReferenceLookup,
  type ReferencedKind,
} from './references.js';
import { findReservedRoute, findRouteConflict, type RouteLookup } from './routes.js';
import type { LoggedChange } from './transaction.js';
import type { ObjectOf, StoreView } from './types.js';
import { getSourceServiceId } from '../../model/task/run.js';

/** Returns why the changes may not be applied to what is stored, or undefined. */
export function findTransactionConflict(changes: readonly LoggedChange[], view: StoreView): SwarmError | undefined {
  const pendingState = new PendingState(view);
  for (const change of changes) {
    const refusal = pendingState.findConflict(change);
    if (refusal) return refusal;
    pendingState.record(change);
  }
  return undefined;
}

type NamedChange = Extract<LoggedChange, { kind: NamedKind }>;

const isNamed = (change: LoggedChange): change is NamedChange => isNamedKind(change.kind);

/** The state after the transaction's changes so far. */
class PendingState implements ReferenceLookup, RouteLookup {
  readonly #view: StoreView;
  /**
   * The ids that the transaction has changed so far, by kind. Joining kind and id into one string would, for 100,000
   * ids, cost more than everything else here.
   */
  readonly #changedIds = new Map<StoreKind, Set<string>>();
  /** The changed objects of kinds with unique names, by kind and id. Undefined: removed. */
  readonly #changedNamedObjects = new Map<string, NamedChange['object'] | undefined>();
  /** The names that the transaction's objects have, each prefixed with its kind. */
  readonly #takenNames = new Set<string>();

  constructor(view: StoreView) {
    this.#view = view;
  }
  findConflict(change: LoggedChange): SwarmError | undefined {
    const { kind, object, action, expectedVersion } = change;
    const { id } = object;
    if (this.#isChanged(kind, id)) {
      return swarmError('INTERNAL', { detail: `one transaction changes ${kind} ${id} twice` });
    }
    const stored = getTable(this.#view, kind).get(id);
    if (action === 'create') {
      if (stored) return swarmError('NAME_CONFLICT', { kind, name: id });
      if (kind === 'task' && !this.has('service', getSourceServiceId(object))) {
        return swarmError('NOT_FOUND', { kind: 'service', ref: getSourceServiceId(object) });
      }
      if (kind === 'task' && change.isAbridged) return this.#checkSpecVersion(object.service_id, expectedVersion);
    } else if (stored?.version.index !== expectedVersion) {
      const version = stored ? stored.version.index : 'none (it was removed)';
      return swarmError('OUT_OF_DATE', { kind, id, stored: version, expected: expectedVersion });
    }
    return isNamed(change) ? this.#checkNamedObject(change) : undefined;
  }
  record(change: LoggedChange): void {
    const { kind, object, action } = change;
    this.#changedIds.getOrInsertComputed(kind, () => new Set()).add(object.id);
    if (!isNamed(change)) return;
    this.#changedNamedObjects.set(`${kind} ${object.id}`, action === 'remove' ? undefined : change.object);
    if (action !== 'remove') this.#takenNames.add(`${kind} ${change.object.spec.name}`);
  }
  #isChanged(kind: StoreKind, id: string): boolean {
    return this.#changedIds.get(kind)?.has(id) ?? false;
  }
  has(kind: NamedKind, id: string): boolean {
    const key = `${kind} ${id}`;
    return (
      (this.#changedNamedObjects.has(key) ? this.#changedNamedObjects.get(key) : getTable(this.#view, kind).get(id)) !==
      undefined
    );
  }
  /** Returns the services that may use this network, secret or config. "Payload" stands for a secret or a config. */
  byReference(kind: ReferencedKind, id: string): Iterable<Service> {
    const { services } = this.#view;
    return this.#mergeWithChanges('service', kind === 'network' ? services.byNetwork(id) : services.byPayload(id));
  }
  networks(): Iterable<Network> {
    return this.#mergeWithChanges('network', this.#view.networks.values());
  }
  *byPort(port: string): Iterable<Service> {
    for (const service of this.#mergeWithChanges('service', this.#view.services.byPort(port)))
      if (!this.#changedNamedObjects.has(`service ${service.id}`) || listClaimedPortKeys(service).includes(port))
        yield service;
  }
  byRouteHost(host: string): Iterable<Service> {
    return this.#mergeWithChanges('service', this.#view.services.byRouteHost(host));
  }
  values(): Iterable<Service> {
    return this.#mergeWithChanges('service', this.#view.services.values());
  }
  *#mergeWithChanges<K extends NamedKind>(kind: K, stored: Iterable<ObjectOf[K]>): Iterable<ObjectOf[K]> {
    for (const object of stored) if (!this.#changedNamedObjects.has(`${kind} ${object.id}`)) yield object;
    for (const [key, object] of this.#changedNamedObjects)
      if (object && key.startsWith(`${kind} `)) yield object as ObjectOf[K];
  }
  /**
   * An "abridged" new task has no spec in the raft log, and takes that of its service. So it is refused if the
   * service's spec is not the expected version.
   */
  #checkSpecVersion(id: string, expected: number): SwarmError | undefined {
    const stored = this.#view.services.get(id)?.spec_version.index;
    if (stored === expected && !this.#isChanged('service', id)) return undefined;
    return swarmError('OUT_OF_DATE', { kind: 'service', id, stored: stored ?? 'none', expected });
  }
  #checkNamedObject(change: NamedChange): SwarmError | undefined {
    const { kind, object, action } = change;
    if (action === 'remove') {
      const name = getTable(this.#view, kind).get(object.id)?.spec.name ?? object.id; // the log contains only the id
      const usingService =
        (kind === 'secret' || kind === 'config' || kind === 'network') && findUsingService(this, kind, object.id);
      if (usingService) return swarmError('IN_USE', { kind, name, users: `service: ${usingService.spec.name}` });
      return kind === 'network' ? this.#checkIngressRemoval(object.id) : undefined;
    }
    if (this.#isNameTaken(kind, object.id, object.spec.name)) {
      return swarmError('NAME_CONFLICT', { kind, name: object.spec.name });
    }
    if (kind === 'network') return this.#checkNetwork(object);
    return kind === 'service' ? this.#checkService(object) : undefined;
  }
  /**
   * Checks the service's references, published ports and routes. The routes of a removed stack stay reserved, so that
   * its removal can be undone.
   */
  #checkService(service: Service): SwarmError | undefined {
    const stored = this.#view.services.get(service.id);
    const missing = findDanglingReference(this, service, stored);
    if (missing) return swarmError('NOT_FOUND', { kind: missing.kind, ref: missing.id });
    if (startsUsingMesh(service, stored) && !findIngress(this.networks())) return swarmError('INGRESS_MISSING', {});
    return (
      findPortConflict(service, (key) => this.byPort(key)) ??
      findRouteConflict(service, stored, this) ??
      findReservedRoute(service, stored, this.#view.stackRevisions)
    );
  }
  #checkNetwork(network: Network): SwarmError | undefined {
    const other = network.spec.ingress ? findIngress(this.networks()) : undefined;
    if (network.spec.extension) return other ? undefined : swarmError('NOT_FOUND', { kind: 'network', ref: 'ingress' });
    return other && other.id !== network.id ? swarmError('INGRESS_EXISTS', { id: other.id }) : undefined;
  }
  /**
   * Refuses to remove the ingress network while a service or an extension (a network that adds addresses to it) needs
   * it.
   */
  #checkIngressRemoval(id: string): SwarmError | undefined {
    const removed = this.#view.networks.get(id)?.spec;
    if (!removed?.ingress || removed.extension) return undefined;
    for (const { spec } of this.values())
      if (usesMesh(spec)) return swarmError('INGRESS_IN_USE', { service: spec.name });
    const [extension] = listIngressExtensions(this.networks());
    return (
      extension &&
      swarmError('IN_USE', { kind: 'network', name: removed.name, users: `extension: ${extension.spec.name}` })
    );
  }
  #isNameTaken(kind: NamedKind, id: string, name: string): boolean {
    if (this.#takenNames.has(`${kind} ${name}`)) return true;
    const objectWithName = findByName(this.#view, kind, name);
    return (
      objectWithName !== undefined &&
      objectWithName.id !== id &&
      !this.#changedNamedObjects.has(`${kind} ${objectWithName.id}`)
    );
  }
}
