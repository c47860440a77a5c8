import type { ClusterAccess } from '../model/cluster-access.js';
import { makePlacement } from '../proto/blank.js';
import type { ServiceSpec } from '../proto/types.js';
import type { Warning } from '../model/warnings/warning.js';
import { listImageWarnings } from './image-warnings.js';

/**
 * Pins a service's image to its digest, and adds the image's platforms. Modifies `spec`. Returns a warning if the
 * registry gives no digest. An image that is never pulled from a registry is left alone. If `auth` (the registry
 * credentials) is empty, the managers use the service's stored credentials.
 */
export async function pinImage(
  { cluster, call }: ClusterAccess<'resolveImage'>,
  spec: ServiceSpec,
  auth = '',
): Promise<Warning[]> {
  const { container_spec: container } = spec.task_template;
  if (container.never_pull) return [];
  const { image } = container;
  const resolved = await cluster.resolveImage(
    { image, registry_auth: auth, services: [spec.name], dry_run: false },
    call,
  );
  container.image = resolved.image || image;
  if (resolved.platforms.length > 0 || spec.task_template.placement) {
    (spec.task_template.placement ??= makePlacement()).platforms = resolved.platforms;
  }
  const unresolved = { image, reason: resolved.reason, withAuth: auth !== '' };
  return resolved.warning === '' ? [] : listImageWarnings([unresolved], '--pull never');
}
