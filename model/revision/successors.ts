import type { ServiceSpec } from '../../proto/types.js';
import { listClusterNetworks } from '../network/needs.js';
import { mapNetworkTargets } from '../network/targets.js';
import { mapSecrets, listSecretRefs } from '../route/secrets.js';

/**
 * Returns the specification with each reference to a network, secret or config replaced by that object's successor: the
 * object with a new id that takes its place, as when a removed object is created again. References without a successor
 * are unchanged. Pure.
 */
export function withSuccessors(
  spec: ServiceSpec,
  findSuccessor: (id: string) => { id: string; name: string } | undefined,
): ServiceSpec {
  const { container_spec: container } = spec.task_template;
  const configs = container.configs.map((ref) => {
    const next = findSuccessor(ref.config_id);
    return next ? { ...ref, config_id: next.id, config_name: next.name } : ref;
  });
  const task_template = { ...spec.task_template, container_spec: { ...container, configs } };
  const withSecrets = mapSecrets({ ...spec, task_template }, ({ secret_id }) => {
    const next = findSuccessor(secret_id);
    return next ? { secret_id: next.id, secret_name: next.name } : {};
  });
  return mapNetworkTargets(withSecrets, (id) => findSuccessor(id)?.id ?? id);
}

/** Returns the ids of the networks, secrets and configs that the specifications refer to. */
export const collectReferencedIds = (specs: readonly ServiceSpec[]): Set<string> =>
  new Set(
    specs.flatMap((spec) => [
      ...listClusterNetworks(spec.task_template).map(({ target }) => target),
      ...listSecretRefs(spec).map(({ secret_id }) => secret_id),
      ...spec.task_template.container_spec.configs.map(({ config_id }) => config_id),
    ]),
  );
