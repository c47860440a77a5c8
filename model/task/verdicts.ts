import type { NodeVerdict } from '../../proto/gen/swarm/v1/NodeVerdict.js';
import type { Task } from '../../proto/types.js';

/**
 * Returns phrases for users that say whether the task can run on one node, or why not. `refusals` are the scheduler's
 * reasons against that node. The list is never empty.
 */
export function describeNodeVerdict({ node_id, refusals }: NodeVerdict, task: Pick<Task, 'node_id'>): string[] {
  if (node_id === task.node_id) return ['the task is here', ...refusals];
  return refusals.length > 0 ? refusals : ['could run it'];
}
