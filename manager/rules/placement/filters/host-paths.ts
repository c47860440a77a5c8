import { refusalText, type PathTerms } from '../../volumes/host-path-terms.js';
import { nodes, type Demand } from './filter.js';

/**
 * Requires a node that has the sources of the task's bind mounts, and the data in them. manager/data/host-paths
 * collects that information from the nodes.
 */
export const hostPaths = (paths: PathTerms): Demand => ({
  key: paths.key,
  isOfNode: true,
  fits: ({ node }) => paths.allows(node),
  refusals: ({ node }) => paths.refusalsOn(node).map(refusalText),
  explain: (count) => `bind source path or its data missing on ${nodes(count)}`,
});
