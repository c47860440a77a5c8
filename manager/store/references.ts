/**
 * Finds the secrets, configs and networks that services refer to. Secrets and configs together are called payloads. The
 * cluster store checks these references when it applies a raft log entry. Two managers may decide at the same time to
 * remove an object and to add a reference to it, and only one of these changes may be stored.
 */
import { isVariableSecret } from '../../model/variables/names.js';
import type { Config, Network, Secret, Service, ServiceSpec } from '../../proto/types.js';
import { listClusterNetworks } from '../../model/network/needs.js';
import { listSecretRefs, type SecretUser } from '../../model/route/secrets.js';

export type PayloadObjectKind = 'secret' | 'config';
export type ReferencedKind = PayloadObjectKind | 'network';
export interface ObjectReference {
  kind: ReferencedKind;
  id: string;
}

/** The stored objects that these rules need. */
export interface ReferenceLookup {
  has(kind: ReferencedKind, id: string): boolean;
  /** Returns services that may use the object. */
  byReference(kind: ReferencedKind, id: string): Iterable<Service>;
  networks(): Iterable<Network>;
  /** Returns services that may claim a port with this key. */
  byPort(key: string): Iterable<Service>;
}

/**
 * Whether a user has removed the secret or config. It is kept for an update that may roll back to it, and for tasks
 * that still have it. It has lost its name, so that a new one can get that name.
 */
export const isPayloadRemoved = ({ spec }: Secret | Config): boolean => spec.name === '';

/**
 * Whether users see the secret or config, and can name it. The secrets in which the cluster keeps the variables of a
 * stack file are internal.
 */
export const isPayloadListed = (payload: Secret | Config): boolean =>
  !isPayloadRemoved(payload) && !isVariableSecret(payload);

/** Returns the ids of the secrets (or configs, or networks) that the specification names. */
export function listReferencedIds(spec: SecretUser, kind: ReferencedKind): string[] {
  switch (kind) {
    case 'secret':
      return listSecretRefs(spec).map((ref) => ref.secret_id);
    case 'config':
      return spec.task_template.container_spec.configs.map((ref) => ref.config_id);
    case 'network':
      return listSpecNetworkIds(spec);
  }
}

export const listSpecNetworkIds = (spec: Pick<ServiceSpec, 'task_template'>): string[] =>
  listClusterNetworks(spec.task_template).map(({ target }) => target);

/** Returns the ids of these kinds that the current or the previous specification names. */
export const listIdsInEitherSpec = (
  { spec, previous_spec: previous }: Service,
  kinds: readonly ReferencedKind[],
): string[] =>
  kinds.flatMap((kind) => [...listReferencedIds(spec, kind), ...(previous ? listReferencedIds(previous, kind) : [])]);

/**
 * Whether the service needs this secret, config or network: its specification names it, or the previous one does during
 * an update that may still be rolled back.
 */
export function usesObject(service: Service, kind: ReferencedKind, id: string): boolean {
  if (listReferencedIds(service.spec, kind).includes(id)) return true;
  const { previous_spec: previous, update_status: status } = service;
  if (!previous || !status) return false;
  const isUpdateFinished =
    status.state === 'none' || status.state === 'completed' || status.state === 'rollback_completed';
  return !isUpdateFinished && listReferencedIds(previous, kind).includes(id);
}

/** Returns a service that uses the object, if there is one. */
export function findUsingService(lookup: ReferenceLookup, kind: ReferencedKind, id: string): Service | undefined {
  for (const service of lookup.byReference(kind, id)) if (usesObject(service, kind, id)) return service;
  return undefined;
}

/**
 * Returns the first new reference in `service` to something that is not stored. References that the stored
 * specification, or the one for a rollback, already had are allowed. So a loop that updates an existing service is
 * never refused for this reason.
 */
export function findDanglingReference(
  lookup: ReferenceLookup,
  service: Service,
  stored: Service | undefined,
): ObjectReference | undefined {
  for (const kind of ['secret', 'config', 'network'] as const) {
    const ids = listReferencedIds(service.spec, kind).filter((id) => !lookup.has(kind, id));
    if (ids.length === 0) continue;
    const known = new Set(stored ? listReferencedIds(stored.spec, kind) : []);
    for (const id of stored?.previous_spec ? listReferencedIds(stored.previous_spec, kind) : []) known.add(id);
    const missing = ids.find((id) => !known.has(id));
    if (missing !== undefined) return { kind, id: missing };
  }
  return undefined;
}

/** Returns the network of the routing mesh, and not one of its extensions, which add addresses to it. */
export function findIngress(networks: Iterable<Network>): Network | undefined {
  for (const network of networks) if (network.spec.ingress && !network.spec.extension) return network;
  return undefined;
}

/** Returns the networks that add addresses to the ingress network. */
export const listIngressExtensions = (networks: Iterable<Network>): Network[] =>
  [...networks].filter(({ spec }) => spec.extension);
