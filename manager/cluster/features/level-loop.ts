/**
 * Raises the cluster's feature level when all managers have a higher one. Each node reports its own, and the cluster's
 * level decides which options may be used.
 *
 * - Owns: `feature_level` of the cluster.
 * - Watches: the levels, roles and states of nodes.
 * - Writes: the cluster's level, and with it the default encryption and the settings that older clients go by; the
 *   level of a node, if an older manager has dropped it.
 * - Never: lowers the cluster's level, or raises it while a manager is down.
 */
import { FEATURE_LEVEL } from '../../../lib/version.js';
import type { Node, NodeDescription } from '../../../proto/types.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import { LAST_DEFAULTS, getClusterLevel, computeNextClusterLevel, getNodeLevel } from '../../rules/objects/levels.js';
import { getEffectiveRole } from '../../rules/objects/role.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { computeUpgradedEncryption } from './encryption.js';

const CLUSTER_KEY = 'cluster';

export class FeatureLevelLoop extends KeyedLoop {
  readonly name = 'feature-level';
  /**
   * The descriptions that nodes had before their level was dropped, by node id. A manager of level 0 (a version from
   * before feature levels) does not know the field, and drops it from each node that it writes. The node would only
   * report it again in its next session.
   */
  readonly #descriptionsBeforeDrop = new Map<string, NodeDescription>();

  protected enqueueAll(): void {
    this.#descriptionsBeforeDrop.clear(); // every node reports to a new leader
    this.enqueue(CLUSTER_KEY);
  }
  protected readonly watches: StoreEventHandlers = {
    cluster: () => this.enqueue(CLUSTER_KEY),
    node: (event) => {
      const old = event.action === 'update' ? event.old : event.object;
      const isManager = getEffectiveRole(old) === 'manager' || getEffectiveRole(event.object) === 'manager';
      if (isManager || this.options.store.view.cluster()?.spec.network_encryption === 'unset')
        this.enqueue(CLUSTER_KEY);
      if (!old.description || !wasLevelDropped(event.object, old.description)) return;
      this.#descriptionsBeforeDrop.set(old.id, old.description);
      this.enqueue(old.id);
    },
  };
  protected async reconcile(key: string): Promise<void> {
    const { store, log } = this.options;
    if (key !== CLUSTER_KEY) return this.#restoreNodeLevel(key);
    const before = getClusterLevel(store.view);
    await store.update(planLevelRaise);
    await store.update(planSafeSettings);
    const level = getClusterLevel(store.view);
    if (level > before) log.info({ loop: this.name, feature_level: level }, 'the feature level has risen');
  }

  async #restoreNodeLevel(id: string): Promise<void> {
    const reported = this.#descriptionsBeforeDrop.get(id);
    if (!reported) return;
    await this.options.store.update((view) => {
      const node = view.nodes.get(id);
      if (!node?.description || !wasLevelDropped(node, reported)) return [];
      const description = { ...node.description, feature_level: reported.feature_level };
      return [{ action: 'update', kind: 'node', object: { ...node, description } }];
    });
    if (this.#descriptionsBeforeDrop.get(id) === reported) this.#descriptionsBeforeDrop.delete(id);
  }
}

/**
 * Whether an older manager has dropped the level from the node's description. A node that really went back to level 0
 * also reports a different version.
 */
const wasLevelDropped = (node: Node, reported: NodeDescription): boolean =>
  getNodeLevel(node) === 0 && reported.feature_level > 0 && node.description?.swarm_version === reported.swarm_version;

/**
 * Returns the write that raises the cluster's level, if any. A node that is promoted to manager at the same time cannot
 * be missed: a promotion also writes the cluster object, so the later of the two writes conflicts and is retried.
 */
function planLevelRaise(view: StoreView): StoreChange[] {
  const [cluster, feature_level] = [view.cluster(), computeNextClusterLevel(view)];
  if (!cluster) return [];
  const network_encryption = computeUpgradedEncryption(cluster, feature_level, view.nodes.values());
  if (feature_level === cluster.feature_level && network_encryption === cluster.spec.network_encryption) return [];
  const spec = { ...cluster.spec, network_encryption };
  return [{ action: 'update', kind: 'cluster', object: { ...cluster, feature_level, spec } }];
}

/**
 * Returns the write that shows clients of 0.24.0 how the swarm behaves. It waits until no manager can return to that
 * version, since `swarm upgrade` checks the earlier values, and a rollback must find them.
 */
function planSafeSettings(view: StoreView): StoreChange[] {
  const cluster = view.cluster();
  if (!cluster || cluster.feature_level < FEATURE_LEVEL) return [];
  const { defaults, on_loss } = cluster.spec;
  if (defaults === LAST_DEFAULTS && on_loss !== 'inherit') return [];
  const spec = { ...cluster.spec, defaults: LAST_DEFAULTS, on_loss: on_loss === 'inherit' ? 'wait' : on_loss };
  return [{ action: 'update', kind: 'cluster', object: { ...cluster, spec } }];
}
