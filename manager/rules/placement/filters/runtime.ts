/**
 * A filter of the scheduler: excludes nodes that report that they cannot start containers. The requirement is the same
 * for all tasks, so its `key` is empty.
 */
import { hasRuntimeFault } from '../../../../model/node/faults.js';
import { formatNodeCount, type PlacementRequirement, type PlacementFilter } from './filter.js';

const WORKING_RUNTIME: PlacementRequirement = {
  key: '',
  dependsOnNodeOnly: true,
  fits: ({ node }) => !hasRuntimeFault(node),
  listRejections: () => ['it cannot start containers ("swarm status" says why)'],
  explain: (count) => `cannot start containers on ${formatNodeCount(count)}`,
};

/** Requires a node whose container runtime works. */
export const requireWorkingRuntime: PlacementFilter = () => WORKING_RUNTIME;
