import { DOCKER_SEMANTICS_LEVEL } from '../../../../model/features/levels.js';
import { withSharing } from '../../../../model/volume/default-sharing.js';
import { planRewrites, type Migration } from '../migration.js';

/** Replicas have also shared their volumes of logs and caches. Their tasks stay where they are, and may now leave. */
export const SHARED_CACHES: Migration = {
  name: 'copies of logs and caches on each node',
  level: DOCKER_SEMANTICS_LEVEL,
  plan: planRewrites({ service: (service, view) => withSharing(view, service, service) }),
};
