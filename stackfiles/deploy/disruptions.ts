/**
 * Counts the HTTP requests that a change has disrupted. The proxies hold requests while a service restarts, and count
 * how many were held and how many were lost.
 */
import { sleep, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { servedRoutes } from '../../model/route/hosts.js';
import { leadsToTasks } from '../../model/route/ports.js';
import type { Disruption } from '../../proto/gen/swarm/v1/Disruption.js';
import type { Service } from '../../proto/types.js';
import type { Context } from './context.js';

/** A proxy releases the last held request after `route_release_ms`. Its response then needs some more time. */
const ANSWERS_WAIT_MAX: Millis = limits.route_release_ms + 5_000;
const COUNT_EVERY: Millis = 500;

export interface DisruptedRequests {
  service: string;
  held: number;
  lost: number;
  /** Whether some held requests have no response yet, and so are in neither count. */
  hasWaiting: boolean;
  /** The number of proxies that are too old to count requests, or have not responded. */
  uncounted: number;
}

/**
 * Starts counting the held and lost requests of these services, without delaying the change. The returned function
 * waits for the responses to held requests, and returns the services with disruptions since the start. The list is
 * empty if the managers cannot provide counts.
 */
export function watchDisruptions(
  { cluster, call, clock }: Context<'countDisruptions'>,
  services: readonly Service[],
): () => Promise<DisruptedRequests[]> {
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
    const deadline = clock.monotonic() + ANSWERS_WAIT_MAX;
    let last = await count();
    while (last.disruptions.some(isWaiting) && clock.monotonic() < deadline) {
      await sleep(clock, COUNT_EVERY);
      const next = await count();
      if (next.disruptions.length === 0) break;
      last = next;
    }
    const { disruptions, proxies } = last;
    return routed
      .map(({ id, spec }) => {
        const counted = disruptions.filter((one) => one.service_id === id && before.has(keyOf(one)));
        // A swarmd that has restarted counts from 0 again.
        const rise = (kind: 'held' | 'lost'): number =>
          counted.reduce((sum, one) => sum + Math.max(0, one[kind] - (before.get(keyOf(one))?.[kind] ?? 0)), 0);
        const [hasWaiting, uncounted] = [counted.some(isWaiting), proxies - counted.length];
        return { service: spec.name, held: rise('held'), lost: rise('lost'), hasWaiting, uncounted };
      })
      .filter(({ held, lost, hasWaiting }) => held + lost > 0 || hasWaiting);
  };
}

const isWaiting = ({ waiting }: Disruption): boolean => waiting > 0;
const keyOf = ({ node_id, service_id }: Disruption): string => `${node_id} ${service_id}`;
