import { swarmError } from '../../lib/errors.js';
import type { Cluster, Route } from '../../proto/types.js';
import { knownFeatures } from '../features/features.js';
import { ROUTES_LEVEL } from '../features/table.js';

/**
 * For clients. A manager of an older version would not refuse routes or their newer options, but drop them. Throws
 * FEATURE_UNAVAILABLE.
 */
export function checkRoutesAvailable(
  { feature_level: level }: Pick<Cluster, 'feature_level'>,
  routes: readonly Route[] = [],
): void {
  const [missing] =
    level < ROUTES_LEVEL
      ? [{ name: 'routes', level: ROUTES_LEVEL }]
      : routes.flatMap((route) => knownFeatures.above(level, 'Route', route));
  if (!missing) return;
  const remedy = 'Upgrade swarm-ts on all managers, with "swarm upgrade"';
  throw swarmError('FEATURE_UNAVAILABLE', { features: missing.name, needed: missing.level, level, remedy });
}
