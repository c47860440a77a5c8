import { knownFeatures } from '../../../model/features/features.js';
import type { Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { findOlderDataError } from '../datasets/admit.js';
import { findEarlierImageError } from '../tasks/image-verdict.js';
import { findHostPathPlacement, listSharerConflicts } from '../volumes/host-path-placement.js';
import { findDirectoryRequirement } from './directory-requirement.js';
import { requireAvailableNode, requireNoPendingReboot } from './filters/available.js';
import { requireConstraints } from './filters/constraints.js';
import { createFeatureLevelFilter } from './filters/features.js';
import {
  formatNodeCount,
  type PlacementRequirement,
  type PlacementFilter,
  type NetworkLookup,
} from './filters/filter.js';
import { requireHostPaths, requireSharerData } from './filters/host-paths.js';
import { requireLocalImage } from './filters/images.js';
import {
  requireNetworkEncryption,
  requireFreeSubnets,
  requireOverlaySupport,
  requireBridgeFilter,
  requireClusterEncryption,
} from './filters/networks.js';
import { requireReplicaLimit, requireFreeHostPorts } from './filters/occupancy.js';
import { requireOptIns } from './filters/opt-ins.js';
import { requireOwnerNode } from './filters/owner-node.js';
import { requirePlatform } from './filters/platforms.js';
import { requirePlugins } from './filters/plugins.js';
import { requireResources } from './filters/resources.js';
import { requireWorkingRuntime } from './filters/runtime.js';
import type { NodeInfo } from './node-info.js';

/**
 * The scheduler's filters, in order of evaluation. Each turns a task into a requirement on its node, or into undefined
 * if the task has no such requirement. The order is that of Docker's swarmkit, except for the filters that swarmkit
 * does not have. A rejected node is counted for the first filter that rejects it.
 *
 * `requireOwnerNode` keeps a task on the node of the task whose network namespace it joins. `requireOptIns` needs a
 * node whose administrator allows the task's privileged options. An "extension" is a network that adds addresses to the
 * ingress network.
 */
const FILTERS: readonly PlacementFilter[] = [
  requireAvailableNode,
  requireWorkingRuntime,
  requireOwnerNode,
  requireNoPendingReboot,
  requireResources,
  requirePlugins,
  requireOptIns,
  createFeatureLevelFilter(knownFeatures),
  requireOverlaySupport,
  requireBridgeFilter,
  requireNetworkEncryption,
  requireFreeSubnets,
  requireConstraints,
  requirePlatform,
  requireLocalImage,
  requireFreeHostPorts,
  requireReplicaLimit,
];

function requireCurrentData(task: Task, view: StoreView): PlacementRequirement | undefined {
  const error = findOlderDataError(task, view) ?? findEarlierImageError(task, view);
  return (
    error && {
      key: error.err,
      dependsOnNodeOnly: false,
      fits: () => false,
      listRejections: () => [error.err],
      explain: (count) => `older data on ${formatNodeCount(count)}`,
    }
  );
}

const NO_NETWORKS: NetworkLookup = { get: () => undefined, values: () => [] };

/** All requirements that a task has on its node. One instance serves all tasks with the same `key`. */
export class TaskRequirements {
  /** Tasks with the same key have the same requirements. */
  readonly key: string;
  /** Like `key`, but only for the requirements that do not depend on the node's tasks. */
  readonly nodeKey: string;
  readonly #requirements: readonly PlacementRequirement[];
  readonly #nodeRequirements: readonly PlacementRequirement[];
  readonly #capacityRequirements: readonly PlacementRequirement[];

  /**
   * Returns all requirements of the task, including those of its mounts and of the cluster's settings. `podRequirement`
   * adds those of the services that share its network namespace. The "directory requirement" keeps a second server off
   * the same data directory.
   */
  static forTask(task: Task, view: StoreView, podRequirement?: PlacementRequirement): TaskRequirements {
    const hostPathPlacement = findHostPathPlacement(task, view);
    return new TaskRequirements(task, view.networks, [
      hostPathPlacement && requireHostPaths(hostPathPlacement),
      hostPathPlacement && requireSharerData(listSharerConflicts(task, hostPathPlacement, view)),
      requireCurrentData(task, view),
      findDirectoryRequirement(task, view),
      podRequirement,
      requireClusterEncryption(task, view),
    ]);
  }
  /**
   * `networks` are the stored networks, and may be omitted for tasks without networks. `extra` holds requirements that
   * depend on more than the task itself.
   */
  constructor(
    task: Task,
    networks: NetworkLookup = NO_NETWORKS,
    extra: readonly (PlacementRequirement | undefined)[] = [],
  ) {
    const results = [...FILTERS.map((filter) => filter(task, networks)), ...extra];
    const keys = results.map((requirement) => (requirement ? `+${requirement.key}` : ''));
    this.key = keys.join('\t');
    this.nodeKey = keys.filter((_, index) => results[index]?.dependsOnNodeOnly).join('\t');
    this.#requirements = results.filter((requirement) => requirement !== undefined);
    this.#nodeRequirements = this.#requirements.filter((requirement) => requirement.dependsOnNodeOnly);
    this.#capacityRequirements = this.#requirements.filter((requirement) => !requirement.dependsOnNodeOnly);
  }
  /** Whether the task could run on the node at this time. */
  fits(node: NodeInfo): boolean {
    return this.fitsEmptyNode(node) && this.hasRoom(node);
  }
  /** Whether the task could run on the node if no other tasks were there. */
  fitsEmptyNode(node: NodeInfo): boolean {
    return this.#nodeRequirements.every((requirement) => requirement.fits(node));
  }
  /** Whether the tasks on the node leave enough room for the task. */
  hasRoom(node: NodeInfo): boolean {
    return this.#capacityRequirements.every((requirement) => requirement.fits(node));
  }
  /** Returns all reasons why `hasRoom` is false. */
  listCapacityRejections(node: NodeInfo): string[] {
    return this.#capacityRequirements.flatMap((requirement) =>
      requirement.fits(node) ? [] : requirement.listRejections(node),
    );
  }
  /** Returns all reasons, from all filters, why the task cannot run on the node. */
  listRejections(node: NodeInfo): string[] {
    return this.#requirements.flatMap((requirement) =>
      requirement.fits(node) ? [] : requirement.listRejections(node),
    );
  }
  /**
   * Returns for example "insufficient resources on 2 nodes; ...", with the most frequent reason first. Returns "" if
   * every node fits.
   */
  explain(nodes: Iterable<NodeInfo>): string {
    const rejections = this.#requirements.map((requirement) => ({ demand: requirement, count: 0 }));
    for (const node of nodes) {
      const firstUnmet = rejections.find(({ demand: requirement }) => !requirement.fits(node));
      if (firstUnmet) firstUnmet.count++;
    }
    return rejections
      .filter(({ count }) => count > 0)
      .sort((a, b) => b.count - a.count)
      .map(({ demand: requirement, count }) => requirement.explain(count))
      .join('; ');
  }
}
