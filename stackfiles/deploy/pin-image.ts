import type { ClusterAccess } from '../../model/cluster-access.js';
import { makePlacement } from '../../proto/blank.js';
import type { ServiceSpec } from '../../proto/types.js';
import { imageWarnings } from './image-warnings.js';

/**
 * Adds the digest and the platforms of its image to the specification of one service. Returns a warning if the registry
 * gives none. Without `auth`, the managers use the login that the service has.
 */
export async function pinImage(
  { cluster, call }: ClusterAccess<'resolveImage'>,
  spec: ServiceSpec,
  auth = '',
): Promise<string[]> {
  const { container_spec: container } = spec.task_template;
  if (container.never_pull) return [];
  const { image } = container;
  const found = await cluster.resolveImage({ image, registry_auth: auth, services: [spec.name], dry_run: false }, call);
  container.image = found.image || image;
  if (found.platforms.length > 0 || spec.task_template.placement) {
    (spec.task_template.placement ??= makePlacement()).platforms = found.platforms;
  }
  const unresolved = { image, reason: found.reason, withAuth: auth !== '' };
  return found.warning === '' ? [] : imageWarnings([unresolved], '--pull never');
}
