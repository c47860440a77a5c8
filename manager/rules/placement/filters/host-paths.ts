import { describePathRejection, type HostPathPlacement } from '../../volumes/host-path-placement.js';
import { formatNodeCount, type PlacementRequirement } from './filter.js';

/**
 * A filter of the scheduler: requires a node that has the host paths that the task bind-mounts, and the data in them.
 * manager/data/host-paths collects that information from the nodes.
 */
export const requireHostPaths = (hostPaths: HostPathPlacement): PlacementRequirement => ({
  key: hostPaths.key,
  dependsOnNodeOnly: true,
  fits: ({ node }) => hostPaths.allows(node),
  listRejections: ({ node }) => hostPaths.listRejections(node).map(describePathRejection),
  explain: (count) => `bind source path or its data missing on ${formatNodeCount(count)}`,
});
