/**
 * Scheduler filters for whether a node takes new tasks at all. A filter returns a task's requirement for nodes, or
 * undefined if it has none. Requirements of one filter with the same `key` are equal. A "suspect" node has stopped
 * responding, but is not yet considered down.
 */
import { isAwayForReboot } from '../../../../model/node/reboot.js';
import { isSchedulable } from '../../../../model/node/schedulable.js';
import { isSuspect } from '../../../../model/node/suspicion.js';
import type { Availability } from '../../../../proto/types.js';
import type { NodeInfo } from '../node-info.js';
import { formatNodeCount, type PlacementRequirement, type PlacementFilter } from './filter.js';

const createAvailabilityRequirement = (...accepted: Availability[]): PlacementRequirement => ({
  key: accepted.join(),
  dependsOnNodeOnly: true,
  fits: ({ node }) => isSchedulable(node, accepted),
  listRejections: ({ node }: NodeInfo) => {
    const reasons: string[] = [];
    const { state, message } = node.status;
    if (state !== 'ready') reasons.push(`the node is ${state}${message === '' ? '' : `: ${message}`}`);
    else if (isSuspect(node)) reasons.push(`the node is ${node.status.reason_code}`);
    if (!accepted.includes(node.spec.availability)) reasons.push(`its availability is ${node.spec.availability}`);
    return reasons;
  },
  explain: (count) => `${formatNodeCount(count)} not available for new tasks`,
});
const ACTIVE = createAvailabilityRequirement('active');
const ACTIVE_OR_DRAINED = createAvailabilityRequirement('active', 'drain');

/**
 * Requires a node that responds and accepts new tasks. There is one exception: if earlier replacements could not run on
 * other nodes (`move_failure`), a task that has not run yet (`running_since` is "") may go back to a drained node.
 */
export const requireAvailableNode: PlacementFilter = ({ move_failure, running_since }) =>
  move_failure !== '' && running_since === '' ? ACTIVE_OR_DRAINED : ACTIVE;

const NOT_REBOOTING: PlacementRequirement = {
  key: '',
  dependsOnNodeOnly: true,
  fits: ({ node }) => !isAwayForReboot(node),
  listRejections: () => ['the node is about to reboot'],
  explain: (count) => `${formatNodeCount(count)} about to reboot`,
};

/**
 * A task that moves (it `replaces` a running task on another node) must not go to a node that is about to reboot. Tasks
 * that are not moving may still need that node, for example for their data.
 */
export const requireNoPendingReboot: PlacementFilter = ({ replaces }) => (replaces === '' ? undefined : NOT_REBOOTING);
