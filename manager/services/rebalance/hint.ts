/**
 * Suggests a rebalance in `swarm status`. Tasks do not move back by themselves after a drain, so all replicas of a
 * service may end up on one node, whose loss would take the service down.
 */
import { mapInSteps, type PausableWork } from '../../../lib/slices.js';
import { formatShortList } from '../../../lib/short-list.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Service } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { planRebalanceMoves } from './plan.js';
import { sortServicesByName } from './rebalance.js';

const LISTED_SERVICES_MAX = 5;

/**
 * Returns a note about the services with all replicas on one node, if a rebalance would spread them. This is a
 * generator, so that the caller can pause the work.
 */
export function* findSpreadHints(view: StoreView): PausableWork<string[]> {
  const servicesOnOneNode = yield* mapInSteps(view.services.values(), (service) =>
    isOnOneNode(service, view) ? [service] : [],
  );
  const services = sortServicesByName(servicesOnOneNode.flat());
  if (services.length === 0 || [...view.nodes.values()].length < 2) return [];
  const names = [...new Set((yield* planRebalanceMoves(view, services)).map(({ service_name }) => service_name))];
  if (names.length === 0) return [];
  const command = ['swarm service rebalance', ...(names.length > LISTED_SERVICES_MAX ? [] : names)].join(' ');
  return [
    `all replicas of ${formatShortList(names, LISTED_SERVICES_MAX)} run on one node. To spread them, use "${command}"`,
  ];
}

function isOnOneNode({ id, spec }: Service, view: StoreView): boolean {
  if ((spec.mode.replicated?.replicas ?? 0) < 2) return false;
  const nodeIds = new Set<string>();
  for (const task of view.tasks.byService(id))
    if (isDesiredToRun(task) && nodeIds.add(task.node_id).size > 1) return false;
  return nodeIds.size === 1;
}
