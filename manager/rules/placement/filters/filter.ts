import { formatCount } from '../../../../lib/format.js';
import type { Task } from '../../../../proto/types.js';
import type { StoreView } from '../../../store/types.js';
import type { NodeInfo } from '../node-info.js';

/** A condition that a node must meet to run one kind of task. Placement filters create these requirements. */
export interface PlacementRequirement {
  /** Requirements of the same filter with the same key are equal. */
  readonly key: string;
  /** Whether the result depends on the node alone, not on its tasks. */
  readonly dependsOnNodeOnly: boolean;
  /** Whether the node meets the requirement. This runs for many nodes, so it must be fast. */
  fits(node: NodeInfo): boolean;
  /** Returns all reasons why the node does not fit, with numbers where they apply. */
  listRejections(node: NodeInfo): string[];
  /** Returns why `count` nodes do not fit, in Docker's wording if there is one. */
  explain(count: number): string;
}

/** Returns the filter's requirement for the task, or undefined if the filter does not apply to it. */
export type PlacementFilter = (task: Task, networks: NetworkLookup) => PlacementRequirement | undefined;

/** The stored networks. */
export type NetworkLookup = Pick<StoreView['networks'], 'get' | 'values'>;

/** Returns for example "1 node" or "2 nodes". */
export const formatNodeCount = (count: number): string => formatCount(count, 'node');
