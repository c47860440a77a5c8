/** Whether a node takes tasks. Pure. */
import type { Availability, Node } from '../../proto/types.js';
import { isSuspect } from './suspicion.js';

/** Whether a new task can be assigned to the node now. */
export const isSchedulable = (node: Node, accepted: readonly Availability[] = ['active']): boolean =>
  node.status.state === 'ready' && accepted.includes(node.spec.availability) && !isSuspect(node);

/**
 * Like `isSchedulable`, but also true of a suspect node. It is for decisions that a silence of a few seconds must not
 * change, such as whether a task waits for the node that has its data.
 */
export const isSchedulableOrSuspect = ({ status, spec }: Node): boolean =>
  status.state === 'ready' && spec.availability === 'active';

export function explainUnschedulable({ status, spec }: Node): string {
  if (status.state !== 'ready') return 'it is down';
  return spec.availability === 'active' ? 'it does not answer' : `its availability is ${spec.availability}`;
}
