/** Finds out what visitors have noticed of a change. */
import type { Disrupted } from '../../model/route/calls.js';
import { servedRoutes } from '../../model/route/hosts.js';
import { leadsToTasks } from '../../model/route/ports.js';
import type { Disruption } from '../../proto/gen/swarm/v1/Disruption.js';
import type { Service } from '../../proto/types.js';
import type { Context } from './context.js';

export interface ServiceDisruption extends Disrupted {
  service: string;
  /** The number of proxies that are too old to count, or have not answered. */
  uncounted: number;
}

/**
 * Begins to count the held and lost requests of these services, without delaying the change. The returned function
 * gives the services that have had any since then. Managers that cannot tell give none.
 */
export function watchDisruptions(
  { cluster, call }: Context<'countDisruptions'>,
  services: readonly Service[],
): () => Promise<ServiceDisruption[]> {
  const routed = services.filter((service) => servedRoutes(service).some(leadsToTasks));
  if (routed.length === 0) return () => Promise.resolve([]);
  const count = () =>
    cluster
      .countDisruptions({ service_ids: routed.map(({ id }) => id) }, call)
      .catch(() => ({ disruptions: [], proxies: 0 }));
  const first = count();
  return async () => {
    const before = new Map((await first).disruptions.map((one) => [keyOf(one), one]));
    if (before.size === 0) return [];
    const { disruptions, proxies } = await count();
    return routed
      .map(({ id, spec }) => {
        const counted = disruptions.filter((one) => one.service_id === id && before.has(keyOf(one)));
        // A swarmd that has restarted counts from 0 again.
        const rise = (kind: keyof Disrupted): number =>
          counted.reduce((sum, one) => sum + Math.max(0, one[kind] - (before.get(keyOf(one))?.[kind] ?? 0)), 0);
        return { service: spec.name, held: rise('held'), lost: rise('lost'), uncounted: proxies - counted.length };
      })
      .filter(({ held, lost }) => held + lost > 0);
  };
}

const keyOf = ({ node_id, service_id }: Disruption): string => `${node_id} ${service_id}`;
