/**
 * Counts the HTTP requests to these services that were disrupted, by asking the reverse proxy of each node for its
 * counters (the call `route-answers`).
 * - `held`: requests that had to wait for a task, and were then answered.
 * - `lost`: requests that were answered with 502, 503 or 504.
 * - `cut`: requests that ran out of time at a task that had to stop.
 * - `waiting`: requests that wait for a task now.
 */
import { listRequiredServices } from '../../../model/disruption/dependents.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { getServedRoutes } from '../../../model/route/hosts.js';
import { leadsToTasks } from '../../../model/route/ports.js';
import { runsProxy } from '../../../model/route/settings.js';
import { isTerminal } from '../../../model/task/state.js';
import type { CountDisruptionsRequest } from '../../../proto/gen/swarm/v1/CountDisruptionsRequest.js';
import type { CountDisruptionsResponse } from '../../../proto/gen/swarm/v1/CountDisruptionsResponse.js';
import type { DisruptionScope } from '../../../proto/gen/swarm/v1/DisruptionScope.js';
import type { Service } from '../../../proto/types.js';
import { pollNodes, type NodePollOptions } from '../../data/volumes/poll-nodes.js';
import type { StoreView } from '../../store/types.js';

export async function countDisruptions(
  options: NodePollOptions,
  { service_ids, scope }: CountDisruptionsRequest,
  signal: AbortSignal,
): Promise<CountDisruptionsResponse> {
  const { nodes, services } = options.store.view;
  const siteIds = scope ? listAffectedSites(options.store.view, scope).map(({ id }) => id) : [];
  const serviceIds = [...new Set([...service_ids, ...siteIds])].filter((id) => services.get(id));
  const proxyNodeIds = new Set(
    [...nodes.values()].filter((node) => runsProxy(node) && node.status.state !== 'down').map(({ id }) => id),
  );
  if (serviceIds.length === 0) return { disruptions: [], proxies: proxyNodeIds.size };
  const answers = await pollNodes(options, 'route-answers', { serviceIds }, { among: proxyNodeIds, signal });
  const disruptions = answers.flatMap(({ node, counts }) =>
    serviceIds.flatMap((service_id, index) => {
      const counted = counts[index]?.disrupted;
      if (!counted) return [];
      const { held, lost, waiting, errors, waits } = counted;
      const service_name = services.get(service_id)?.spec.name ?? '';
      return {
        node_id: node.id,
        service_id,
        service_name,
        errors,
        waits,
        held,
        cut: counts[index]?.cut ?? 0,
        lost: Math.max(0, lost),
        waiting: Math.max(0, waiting),
      };
    }),
  );
  return { disruptions, proxies: proxyNodeIds.size };
}

/**
 * Returns the services with routes that are in the scope, or depend on one that is. The rest of its stack counts too,
 * since a site that declares no dependencies is the one whose visitors get errors.
 */
function listAffectedSites({ services, tasks }: StoreView, scope: DisruptionScope): Service[] {
  const onNodes = scope.node_ids
    .flatMap((id) => [...tasks.byNode(id)])
    .filter(({ status }) => !isTerminal(status.state));
  const names = new Set([...scope.services, ...onNodes.map(({ service_name }) => service_name)]);
  const stacks = new Set([scope.stack, ...[...names].map((name) => services.byName(name)?.spec.labels[STACK_LABEL])]);
  const isAffected = ({ spec }: Service): boolean =>
    names.has(spec.name) || (Boolean(spec.labels[STACK_LABEL]) && stacks.has(spec.labels[STACK_LABEL]));
  return [...services.values()].filter(
    (service) =>
      getServedRoutes(service).some(leadsToTasks) &&
      [service, ...listRequiredServices(service.spec, services)].some(isAffected),
  );
}
