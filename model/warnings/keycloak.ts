/** Warns if an update would run two minor versions of Keycloak on one database. */
import type { ServiceSpec } from '../../proto/types.js';
import { isKeycloak } from '../disruption/default-order.js';

/** Patch releases share their schema. A tag without a minor version may change it with any new image. */
const getSchemaVersion = (image: string): string => /:(\d+\.\d+)[^/:@]*(@|$)/.exec(image)?.[1] ?? image;

export function listKeycloakWarnings(spec: ServiceSpec, before: ServiceSpec): string[] {
  const [old = '', next = ''] = [before, spec].map(({ task_template }) => task_template.container_spec.image);
  if (!isKeycloak(old) || !isKeycloak(next) || getSchemaVersion(old) === getSchemaVersion(next)) return [];
  const { order, parallelism = 1 } = spec.update_config ?? {};
  const replicas = spec.mode.replicated?.replicas ?? Infinity;
  const settings = [
    ...(order === 'start_first' ? ['the update order stop-first'] : []),
    ...(parallelism > 0 && parallelism < replicas ? ['the update parallelism 0'] : []),
  ];
  if (replicas === 0 || settings.length === 0) return [];
  return [
    `${spec.name}: its old version would still run while the new one migrates the database, which Keycloak does not support. Use ${settings.join(' and ')}`,
  ];
}
