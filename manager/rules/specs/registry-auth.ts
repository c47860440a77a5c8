import { swarmError } from '../../../lib/errors.js';
import { isSameRegistry, selectRegistryLogin } from '../../../model/image/registry-login.js';
import type { UpdateServiceRequest } from '../../../proto/gen/swarm/v1/UpdateServiceRequest.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';

/**
 * Returns the specification with registry credentials. API responses never show the stored credentials, so a
 * specification without any inherits those of the current or the previous specification (Docker Engine API,
 * ServiceUpdate, registryAuthFrom). They are not inherited for an image from another registry.
 */
export function withRegistryCredentials(
  requested: ServiceSpec,
  stored: Service,
  from: UpdateServiceRequest['registry_auth_from'],
): ServiceSpec {
  const { container_spec } = requested.task_template;
  if (container_spec.pull_options?.registry_auth) return requested;
  const source = from === 'previous_spec' ? stored.previous_spec : stored.spec;
  if (!source) throw swarmError('NO_PREVIOUS_SPEC', { name: stored.spec.name });
  const { image } = container_spec;
  const sourceContainer = source.task_template.container_spec;
  const keepsCredentials =
    isSameRegistry(image, sourceContainer.image) || selectRegistryLogin(image, sourceContainer) !== '';
  const pull_options = keepsCredentials ? sourceContainer.pull_options : null;
  return {
    ...requested,
    task_template: { ...requested.task_template, container_spec: { ...container_spec, pull_options } },
  };
}
