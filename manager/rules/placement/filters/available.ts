import { isLeaving } from '../../../../model/node/reboot.js';
import { isSuspect } from '../../../../model/node/suspicion.js';
import type { Availability } from '../../../../proto/types.js';
import type { NodeInfo } from '../node-info.js';
import { nodes, type Demand, type Filter } from './filter.js';

const demandOf = (...accepted: Availability[]): Demand => ({
  key: accepted.join(),
  isOfNode: true,
  fits: ({ node }) => node.status.state === 'ready' && accepted.includes(node.spec.availability) && !isSuspect(node),
  refusals: ({ node }: NodeInfo) => {
    const reasons: string[] = [];
    const { state, message } = node.status;
    if (state !== 'ready') reasons.push(`the node is ${state}${message === '' ? '' : `: ${message}`}`);
    else if (isSuspect(node)) reasons.push(`the node is ${node.status.reason_code}`);
    if (!accepted.includes(node.spec.availability)) reasons.push(`its availability is ${node.spec.availability}`);
    return reasons;
  },
  explain: (count) => `${nodes(count)} not available for new tasks`,
});
const ACTIVE = demandOf('active');
const ACTIVE_OR_DRAINED = demandOf('active', 'drain');

/** Requires a node that responds and accepts new tasks. A drained node may take back a task whose move has failed. */
export const available: Filter = ({ move_failure, running_since }) =>
  move_failure !== '' && running_since === '' ? ACTIVE_OR_DRAINED : ACTIVE;

const stays: Demand = {
  key: '',
  isOfNode: true,
  fits: ({ node }) => !isLeaving(node),
  refusals: () => ['the node is about to reboot'],
  explain: (count) => `${nodes(count)} about to reboot`,
};

/**
 * A task does not move to a node that is about to reboot. Tasks that are not moving may still need that node, for
 * example for their data.
 */
export const staying: Filter = ({ replaces }) => (replaces === '' ? undefined : stays);
