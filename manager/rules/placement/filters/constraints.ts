/**
 * The scheduler's filter for placement constraints, such as `node.labels.zone==a`. It returns undefined for a task
 * without constraints. Otherwise it returns a check for nodes: `listRejections` says why one node fails, and `explain`
 * summarizes how many nodes failed. Checks with the same `key` are equivalent, and `dependsOnNodeOnly` says that the
 * result does not depend on the node's other tasks.
 */
import { SwarmError } from '../../../../lib/errors.js';
import {
  formatConstraint,
  getNodeAttribute,
  meetsConstraint,
  matchesConstraints,
  parseConstraint,
  type PlacementConstraint,
} from '../../../../model/service/constraint.js';
import { formatNodeCount, type PlacementFilter } from './filter.js';

const explain = (count: number): string => `scheduling constraints not satisfied on ${formatNodeCount(count)}`;

/** Requires a node that meets every placement constraint. */
export const requireConstraints: PlacementFilter = (task) => {
  const expressions = task.spec.placement?.constraints ?? [];
  if (expressions.length === 0) return undefined;
  const parsed = parseConstraints(expressions);
  // The API rejects invalid constraints. If a stored constraint is invalid anyway, no node meets it.
  if (parsed instanceof SwarmError) {
    return {
      key: expressions.join('\n'),
      dependsOnNodeOnly: true,
      fits: () => false,
      listRejections: () => [parsed.message],
      explain,
    };
  }
  return {
    key: expressions.join('\n'),
    dependsOnNodeOnly: true,
    fits: ({ node }) => matchesConstraints(parsed, node),
    listRejections: ({ node }) =>
      parsed
        .filter((constraint) => !meetsConstraint(constraint, node))
        .map(
          (constraint) =>
            `constraint ${formatConstraint(constraint)}: is ${getNodeAttribute(constraint.key, node) || 'not set'}`,
        ),
    explain,
  };
};

function parseConstraints(expressions: readonly string[]): PlacementConstraint[] | SwarmError {
  try {
    return expressions.map(parseConstraint);
  } catch (error) {
    if (error instanceof SwarmError) return error;
    throw error;
  }
}
