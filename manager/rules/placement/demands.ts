import { knownFeatures } from '../../../model/features/features.js';
import type { Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { pathTermsOf } from '../volumes/host-path-terms.js';
import { getDirectoryTerms } from './directory-terms.js';
import { available, staying } from './filters/available.js';
import { constraints } from './filters/constraints.js';
import { featureLevel } from './filters/features.js';
import type { Demand, Filter, Networks } from './filters/filter.js';
import { hostPaths } from './filters/host-paths.js';
import { images } from './filters/images.js';
import {
  encryption,
  extensions,
  freeSubnets,
  networking,
  requireBridgeFilter,
  requiredEncryption,
} from './filters/networks.js';
import { maxReplicas, ports } from './filters/occupancy.js';
import { optIns } from './filters/opt-ins.js';
import { ownerNode } from './filters/owner-node.js';
import { platforms } from './filters/platforms.js';
import { plugins } from './filters/plugins.js';
import { resources } from './filters/resources.js';
import { runtime } from './filters/runtime.js';
import type { NodeInfo } from './node-info.js';

/**
 * The placement filters in order of evaluation. The order is swarmkit's, except for the filters that swarmkit does not
 * have. A rejected node is counted for the first filter that rejects it.
 */
const filters: readonly Filter[] = [
  available,
  runtime,
  ownerNode,
  staying,
  resources,
  plugins,
  optIns,
  featureLevel(knownFeatures),
  networking,
  encryption,
  extensions,
  freeSubnets,
  constraints,
  platforms,
  images,
  ports,
  maxReplicas,
];

const NO_NETWORKS: Networks = { get: () => undefined, values: () => [] };

/** All requirements that a task has on its node. One instance serves all tasks of the same kind. */
export class Demands {
  /** Tasks with the same key have the same requirements. */
  readonly key: string;
  /** Like `key`, but only for the requirements that do not depend on the node's tasks. */
  readonly nodeKey: string;
  readonly #demands: readonly Demand[];
  readonly #ofNode: readonly Demand[];
  readonly #ofTasks: readonly Demand[];

  /**
   * Returns all requirements of the task, including those of its mounts and of the cluster's settings. `podRequirement`
   * adds those of the services that share its network namespace.
   */
  static of(task: Task, view: StoreView, ofPod?: Demand): Demands {
    const paths = pathTermsOf(task, view);
    return new Demands(task, view.networks, [
      paths && hostPaths(paths),
      getDirectoryTerms(task, view),
      ofPod,
      requiredEncryption(task, view.cluster()),
      requireBridgeFilter(task, view.cluster()),
    ]);
  }
  /**
   * `networks` are the stored networks, and may be omitted for tasks without networks. `extra` holds requirements that
   * depend on more than the task itself.
   */
  constructor(task: Task, networks: Networks = NO_NETWORKS, more: readonly (Demand | undefined)[] = []) {
    const made = [...filters.map((filter) => filter(task, networks)), ...more];
    const keys = made.map((demand) => (demand ? `+${demand.key}` : ''));
    this.key = keys.join('\t');
    this.nodeKey = keys.filter((_, at) => made[at]?.isOfNode).join('\t');
    this.#demands = made.filter((demand) => demand !== undefined);
    this.#ofNode = this.#demands.filter((demand) => demand.isOfNode);
    this.#ofTasks = this.#demands.filter((demand) => !demand.isOfNode);
  }
  /** Whether the task could run on the node at this time. */
  fits(node: NodeInfo): boolean {
    return this.suits(node) && this.hasRoom(node);
  }
  /** Whether the task could run on the node if no other tasks were there. */
  suits(node: NodeInfo): boolean {
    return this.#ofNode.every((demand) => demand.fits(node));
  }
  /** Whether the tasks on the node leave enough room for the task. */
  hasRoom(node: NodeInfo): boolean {
    return this.#ofTasks.every((demand) => demand.fits(node));
  }
  /** Returns all reasons, from all filters, why the task cannot run on the node. */
  refusals(node: NodeInfo): string[] {
    return this.#demands.flatMap((demand) => (demand.fits(node) ? [] : demand.refusals(node)));
  }
  /**
   * Returns for example "insufficient resources on 2 nodes; ...", with the most frequent reason first. Returns "" if
   * every node fits.
   */
  explain(nodes: Iterable<NodeInfo>): string {
    const refused = this.#demands.map((demand) => ({ demand, count: 0 }));
    for (const node of nodes) {
      const refusing = refused.find(({ demand }) => !demand.fits(node));
      if (refusing) refusing.count++;
    }
    return refused
      .filter(({ count }) => count > 0)
      .sort((a, b) => b.count - a.count)
      .map(({ demand, count }) => demand.explain(count))
      .join('; ');
  }
}
