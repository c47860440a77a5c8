import type { NodeVerdict } from '../../proto/gen/swarm/v1/NodeVerdict.js';
import type { Task } from '../../proto/types.js';

/** Returns what there is to say about one node as a place for the task. It is never empty. */
export function verdictsOf({ node_id, refusals }: NodeVerdict, task: Pick<Task, 'node_id'>): string[] {
  if (node_id === task.node_id) return ['the task is here', ...refusals];
  return refusals.length > 0 ? refusals : ['could run it'];
}
