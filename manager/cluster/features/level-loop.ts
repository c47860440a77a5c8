/**
 * Raises the cluster's feature level when all managers have a higher one. Each node reports its own, and the cluster's
 * level decides which options may be used.
 *
 * - Owns: `feature_level` of the cluster.
 * - Watches: the levels, roles and states of nodes.
 * - Writes: the cluster's level, and the encryption of a swarm that has no setting for it.
 * - Never: lowers the cluster's level, or raises it from that of the last release while a manager is down.
 */
import { KeyedLoop } from '../../loops/keyed-loop.js';
import { getClusterLevel, computeNextClusterLevel } from '../../rules/objects/levels.js';
import { getEffectiveRole } from '../../rules/objects/role.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { computeUpgradedEncryption } from './encryption.js';

const CLUSTER_KEY = 'cluster';

export class FeatureLevelLoop extends KeyedLoop {
  readonly name = 'feature-level';

  protected enqueueAll(): void {
    this.enqueue(CLUSTER_KEY);
  }
  protected readonly watches: StoreEventHandlers = {
    cluster: () => this.enqueue(CLUSTER_KEY),
    node: (event) => {
      const old = event.action === 'update' ? event.old : event.object;
      const isManager = getEffectiveRole(old) === 'manager' || getEffectiveRole(event.object) === 'manager';
      if (isManager || this.options.store.view.cluster()?.spec.network_encryption === 'unset')
        this.enqueue(CLUSTER_KEY);
    },
  };
  protected async reconcile(): Promise<void> {
    const { store, log } = this.options;
    const before = getClusterLevel(store.view);
    await store.update(planLevelRaise);
    const level = getClusterLevel(store.view);
    if (level > before) log.info({ loop: this.name, feature_level: level }, 'the feature level has risen');
  }
}

/**
 * Returns the write that raises the cluster's level, if any. A node that is promoted to manager at the same time cannot
 * be missed: a promotion also writes the cluster object, so the later of the two writes conflicts and is retried.
 */
function planLevelRaise(view: StoreView): StoreChange[] {
  const [cluster, feature_level] = [view.cluster(), computeNextClusterLevel(view)];
  if (!cluster) return [];
  const network_encryption = computeUpgradedEncryption(cluster, view.nodes.values());
  if (feature_level === cluster.feature_level && network_encryption === cluster.spec.network_encryption) return [];
  const spec = { ...cluster.spec, network_encryption };
  return [{ action: 'update', kind: 'cluster', object: { ...cluster, feature_level, spec } }];
}
