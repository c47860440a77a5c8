/** Migrations of the cluster object. */
import { LAST_DEFAULTS } from '../../../rules/objects/levels.js';
import { planRewrites, type Migration } from '../migration.js';

/**
 * Shows clients of 0.24.0 how the swarm behaves. It waits until no manager can return to that version, since
 * `swarm upgrade` checks the earlier values, and a rollback must find them.
 */
export const CLUSTER_DEFAULTS: Migration = {
  name: 'the defaults of the cluster',
  level: 24,
  plan: planRewrites({
    cluster: (cluster) => {
      const on_loss = cluster.spec.on_loss === 'inherit' ? 'wait' : cluster.spec.on_loss;
      return { ...cluster, spec: { ...cluster.spec, defaults: LAST_DEFAULTS, on_loss } };
    },
  }),
};
