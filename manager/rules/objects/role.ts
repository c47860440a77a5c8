import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Node, NodeRole } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

/**
 * Returns the role for which a node must have a certificate. `spec.role` is the desired role. A node that is to be
 * demoted stays a manager until the raft group has removed it, which clears `manager_status`.
 */
export function getEffectiveRole(node: Pick<Node, 'spec' | 'manager_status'>): NodeRole {
  return node.spec.role === 'manager' || node.manager_status ? 'manager' : 'worker';
}

/** Throws LIMIT_REACHED if the cluster already has the maximum number of managers. */
export function checkManagersMax(view: StoreView): void {
  const managers = [...view.nodes.values()].filter((node) => getEffectiveRole(node) === 'manager').length;
  if (managers < limits.managers_max) return;
  throw swarmError('LIMIT_REACHED', { what: 'the number of managers', limit: limits.managers_max });
}
