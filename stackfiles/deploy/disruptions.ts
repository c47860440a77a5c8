/** Finds out what visitors have noticed of a change. */
import { groupBy } from '../../lib/group-by.js';
import type { Disrupted } from '../../model/route/calls.js';
import { leadsToTasks } from '../../model/route/ports.js';
import type { Disruption } from '../../proto/gen/swarm/v1/Disruption.js';
import type { Service } from '../../proto/types.js';
import type { Context } from './context.js';

export interface ServiceDisruption extends Disrupted {
  service: string;
}

/**
 * Begins to count the held and lost requests of these services, without delaying the change. The returned function
 * gives the services that have had any since then. Proxies and managers that cannot tell are left out.
 */
export function watchDisruptions(
  { cluster, call }: Context<'countDisruptions'>,
  services: readonly Service[],
): () => Promise<ServiceDisruption[]> {
  const routed = services.filter(({ spec }) => spec.routes.some(leadsToTasks));
  if (routed.length === 0) return () => Promise.resolve([]);
  const count = (): Promise<Disruption[]> =>
    cluster.countDisruptions({ service_ids: routed.map(({ id }) => id) }, call).then(
      ({ disruptions }) => disruptions,
      () => [],
    );
  const first = count();
  return async () => {
    const before = new Map((await first).map((one) => [keyOf(one), one]));
    const after = groupBy(before.size > 0 ? await count() : [], ({ service_id }) => service_id);
    // A swarmd that has restarted counts from 0 again.
    const rise = (id: string, kind: keyof Disrupted): number =>
      (after.get(id) ?? []).reduce(
        (sum, one) => sum + Math.max(0, one[kind] - (before.get(keyOf(one)) ?? one)[kind]),
        0,
      );
    return routed
      .map(({ id, spec }) => ({ service: spec.name, held: rise(id, 'held'), lost: rise(id, 'lost') }))
      .filter(({ held, lost }) => held + lost > 0);
  };
}

const keyOf = ({ node_id, service_id }: Disruption): string => `${node_id} ${service_id}`;
