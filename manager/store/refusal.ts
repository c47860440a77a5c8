/**
 * Checks whether a transaction may be applied: versions, unique names, references, published ports and routes. The
 * check is deterministic, since every manager runs it over the same log.
 */
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { usesMesh } from '../../model/network/needs.js';
import type { Network, Service } from '../../proto/types.js';
import { holderOfName, isNamedKind, tableOf, type NamedKind } from './kinds.js';
import { claimKeys, gainsMesh, portConflict } from './ports.js';
import { danglingReference, extensionsOf, ingressOf, userOf, type Lookup, type ReferredKind } from './references.js';
import { findReservedRoute, routeConflict, type RouteLookup } from './routes.js';
import type { LoggedChange } from './transaction.js';
import type { Kind, ObjectOf, StoreView } from './types.js';
import { sourceOf } from '../../model/task/run.js';

/** Returns why the changes may not be applied to what is stored, or undefined. */
export function refusalOf(changes: readonly LoggedChange[], view: StoreView): SwarmError | undefined {
  const overlay = new Overlay(view);
  for (const change of changes) {
    const refusal = overlay.refusalOf(change);
    if (refusal) return refusal;
    overlay.note(change);
  }
  return undefined;
}

type NamedChange = Extract<LoggedChange, { kind: NamedKind }>;

const isNamed = (change: LoggedChange): change is NamedChange => isNamedKind(change.kind);

/** The state after the transaction's changes so far. */
class Overlay implements Lookup, RouteLookup {
  readonly #view: StoreView;
  /**
   * The ids that the transaction has changed so far, by kind. Joining kind and id into one string would, for 100,000
   * ids, cost more than everything else here.
   */
  readonly #seen = new Map<Kind, Set<string>>();
  /** The changed objects of kinds with unique names, by kind and id. Undefined: removed. */
  readonly #named = new Map<string, NamedChange['object'] | undefined>();
  /** The names that the transaction's objects have, each prefixed with its kind. */
  readonly #names = new Set<string>();

  constructor(view: StoreView) {
    this.#view = view;
  }
  refusalOf(change: LoggedChange): SwarmError | undefined {
    const { kind, object, action, expectedVersion } = change;
    const { id } = object;
    if (this.#isSeen(kind, id)) {
      return swarmError('INTERNAL', { detail: `one transaction changes ${kind} ${id} twice` });
    }
    const stored = tableOf(this.#view, kind).get(id);
    if (action === 'create') {
      if (stored) return swarmError('NAME_CONFLICT', { kind, name: id });
      if (kind === 'task' && !this.has('service', sourceOf(object))) {
        return swarmError('NOT_FOUND', { kind: 'service', ref: sourceOf(object) });
      }
      if (kind === 'task' && change.isAbridged) return this.#refusalOfSpec(object.service_id, expectedVersion);
    } else if (stored?.version.index !== expectedVersion) {
      const version = stored ? stored.version.index : 'none (it was removed)';
      return swarmError('OUT_OF_DATE', { kind, id, stored: version, expected: expectedVersion });
    }
    return isNamed(change) ? this.#refusalOfNamed(change) : undefined;
  }
  note(change: LoggedChange): void {
    const { kind, object, action } = change;
    const seen = this.#seen.get(kind);
    if (seen) seen.add(object.id);
    else this.#seen.set(kind, new Set([object.id]));
    if (!isNamed(change)) return;
    this.#named.set(`${kind} ${object.id}`, action === 'remove' ? undefined : change.object);
    if (action !== 'remove') this.#names.add(`${kind} ${change.object.spec.name}`);
  }
  #isSeen(kind: Kind, id: string): boolean {
    return this.#seen.get(kind)?.has(id) ?? false;
  }
  has(kind: NamedKind, id: string): boolean {
    const key = `${kind} ${id}`;
    return (this.#named.has(key) ? this.#named.get(key) : tableOf(this.#view, kind).get(id)) !== undefined;
  }
  byReference(kind: ReferredKind, id: string): Iterable<Service> {
    const { services } = this.#view;
    return this.#present('service', kind === 'network' ? services.byNetwork(id) : services.byPayload(id));
  }
  networks(): Iterable<Network> {
    return this.#present('network', this.#view.networks.values());
  }
  *byPort(port: string): Iterable<Service> {
    for (const service of this.#present('service', this.#view.services.byPort(port)))
      if (!this.#named.has(`service ${service.id}`) || claimKeys(service).includes(port)) yield service;
  }
  byRouteHost(host: string): Iterable<Service> {
    return this.#present('service', this.#view.services.byRouteHost(host));
  }
  values(): Iterable<Service> {
    return this.#present('service', this.#view.services.values());
  }
  *#present<K extends NamedKind>(kind: K, stored: Iterable<ObjectOf[K]>): Iterable<ObjectOf[K]> {
    for (const object of stored) if (!this.#named.has(`${kind} ${object.id}`)) yield object;
    for (const [key, object] of this.#named) if (object && key.startsWith(`${kind} `)) yield object as ObjectOf[K];
  }
  /** Refuses a new task if the spec of its service is not the expected one. */
  #refusalOfSpec(id: string, expected: number): SwarmError | undefined {
    const stored = this.#view.services.get(id)?.spec_version.index;
    if (stored === expected && !this.#isSeen('service', id)) return undefined;
    return swarmError('OUT_OF_DATE', { kind: 'service', id, stored: stored ?? 'none', expected });
  }
  #refusalOfNamed(change: NamedChange): SwarmError | undefined {
    const { kind, object, action } = change;
    if (action === 'remove') {
      const name = tableOf(this.#view, kind).get(object.id)?.spec.name ?? object.id; // the log contains only the id
      const user = (kind === 'secret' || kind === 'config' || kind === 'network') && userOf(this, kind, object.id);
      if (user) return swarmError('IN_USE', { kind, name, users: `service: ${user.spec.name}` });
      return kind === 'network' ? this.#refusalOfMeshless(object.id) : undefined;
    }
    if (this.#isNameTaken(kind, object.id, object.spec.name)) {
      return swarmError('NAME_CONFLICT', { kind, name: object.spec.name });
    }
    if (kind === 'network') return this.#refusalOfNetwork(object);
    return kind === 'service' ? this.#refusalOfService(object) : undefined;
  }
  #refusalOfService(service: Service): SwarmError | undefined {
    const stored = this.#view.services.get(service.id);
    const missing = danglingReference(this, service, stored);
    if (missing) return swarmError('NOT_FOUND', { kind: missing.kind, ref: missing.id });
    if (gainsMesh(service, stored) && !ingressOf(this.networks())) return swarmError('INGRESS_MISSING', {});
    return (
      portConflict(service, (key) => this.byPort(key)) ??
      routeConflict(service, stored, this) ??
      findReservedRoute(service, stored, this.#view.stackRevisions)
    );
  }
  #refusalOfNetwork(network: Network): SwarmError | undefined {
    const other = network.spec.ingress ? ingressOf(this.networks()) : undefined;
    if (network.spec.extension) return other ? undefined : swarmError('NOT_FOUND', { kind: 'network', ref: 'ingress' });
    return other && other.id !== network.id ? swarmError('INGRESS_EXISTS', { id: other.id }) : undefined;
  }
  /** Refuses to remove the ingress network while a service or an extension needs it. */
  #refusalOfMeshless(id: string): SwarmError | undefined {
    const removed = this.#view.networks.get(id)?.spec;
    if (!removed?.ingress || removed.extension) return undefined;
    for (const { spec } of this.values())
      if (usesMesh(spec)) return swarmError('INGRESS_IN_USE', { service: spec.name });
    const [extension] = extensionsOf(this.networks());
    return (
      extension &&
      swarmError('IN_USE', { kind: 'network', name: removed.name, users: `extension: ${extension.spec.name}` })
    );
  }
  #isNameTaken(kind: NamedKind, id: string, name: string): boolean {
    if (this.#names.has(`${kind} ${name}`)) return true;
    const holder = holderOfName(this.#view, kind, name);
    return holder !== undefined && holder.id !== id && !this.#named.has(`${kind} ${holder.id}`);
  }
}
