/** Migrations of the cluster object. */
import { hash } from 'node:crypto';
import { buildIngressNetwork } from '../../../rules/networks/ingress.js';
import { findIngress } from '../../../store/references.js';
import type { StoreChange } from '../../../store/types.js';
import { planRewrites, type Migration } from '../migration.js';

/** A swarm that has never chosen `--on-loss` gets the default of a new one. */
export const CLUSTER_DEFAULTS: Migration = {
  name: 'the defaults of the cluster',
  plan: planRewrites({
    cluster: (cluster) =>
      cluster.spec.on_loss === 'inherit' ? { ...cluster, spec: { ...cluster.spec, on_loss: 'wait' } } : cluster,
  }),
};

/**
 * The first versions had no routing mesh. `ingress_made` keeps the network from being created again after a user has
 * removed it.
 */
export const INGRESS_NETWORK: Migration = {
  name: 'the ingress network',
  plan: {
    cluster: (cluster, { networks }) => {
      if (cluster.ingress_made) return [];
      const marked: StoreChange = { action: 'update', kind: 'cluster', object: { ...cluster, ingress_made: true } };
      const network = buildIngressNetwork(deriveId(`ingress of ${cluster.id}`), false);
      const exists = findIngress(networks.values()) ?? networks.byName(network.spec.name);
      return exists ? [marked] : [marked, { action: 'create', kind: 'network', object: network }];
    },
  },
};

/** A migration has no random source. Hexadecimal digits are also digits of an id. */
const deriveId = (text: string): string => hash('sha256', text).slice(0, 25);
