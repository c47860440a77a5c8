import { swarmError } from '../../lib/errors.js';
import type { Cluster } from '../../proto/types.js';
import { ROUTES_LEVEL } from '../features/table.js';

/** For clients. A manager of an older version would not refuse routes, but drop them. Throws FEATURE_UNAVAILABLE. */
export function checkRoutesAvailable({ feature_level: level }: Pick<Cluster, 'feature_level'>): void {
  if (level >= ROUTES_LEVEL) return;
  const remedy = 'Upgrade swarm-ts on all managers, with "swarm upgrade"';
  throw swarmError('FEATURE_UNAVAILABLE', { features: 'routes', needed: ROUTES_LEVEL, level, remedy });
}
