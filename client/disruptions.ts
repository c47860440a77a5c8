/**
 * Counts the HTTP requests that a deploy or a service update has disrupted. While a service restarts, the nodes'
 * reverse proxies make its requests wait. They count the requests that were served after waiting (`held`), and those
 * that got a server error from the proxy itself (`lost`).
 */
import { sleep, type Millis } from '../lib/clock.js';
import { limits } from '../lib/limits.js';
import { getServedRoutes } from '../model/route/hosts.js';
import { leadsToTasks } from '../model/route/ports.js';
import type { Disruption } from '../proto/gen/swarm/v1/Disruption.js';
import type { Service } from '../proto/types.js';
import type { DeployContext } from './context.js';

/**
 * How long to wait for the responses to held requests. A proxy forwards the last of them within `route_release_ms`, and
 * the response then needs some more time.
 */
const RESPONSE_TIMEOUT: Millis = limits.route_release_ms + 5_000;
const POLL_INTERVAL: Millis = 500;

export interface DisruptedRequests {
  service: string;
  held: number;
  /** Without the cut requests. */
  lost: number;
  /** Requests that ran out of time at a task that had to stop. */
  cut: number;
  /** Whether some held requests have no response yet, and so are in neither count. */
  hasWaiting: boolean;
  /** The number of proxies that are too old to count requests, or have not responded. */
  uncounted: number;
}

/**
 * Starts counting the held and lost requests of these services, without delaying the update. The returned function
 * waits for the responses to held requests, and returns the services with disruptions since the start. The list is
 * empty if the managers cannot provide counts.
 */
export function watchDisruptions(
  { cluster, call, clock }: DeployContext<'countDisruptions'>,
  services: readonly Service[],
): () => Promise<DisruptedRequests[]> {
  const routedServices = services.filter((service) => getServedRoutes(service).some(leadsToTasks));
  if (routedServices.length === 0) return () => Promise.resolve([]);
  const fetchCounts = () =>
    cluster
      .countDisruptions({ service_ids: routedServices.map(({ id }) => id) }, call)
      .catch(() => ({ disruptions: [], proxies: 0 }));
  const initialCounts = fetchCounts();
  return async () => {
    const baseline = new Map((await initialCounts).disruptions.map((counter) => [getCounterKey(counter), counter]));
    if (baseline.size === 0) return [];
    const deadline = clock.monotonic() + RESPONSE_TIMEOUT;
    let latest = await fetchCounts();
    while (latest.disruptions.some(isWaiting) && clock.monotonic() < deadline) {
      await sleep(clock, POLL_INTERVAL);
      const next = await fetchCounts();
      if (next.disruptions.length === 0) break;
      latest = next;
    }
    const { disruptions, proxies } = latest;
    return routedServices
      .map(({ id, spec }) => {
        const counters = disruptions.filter(
          (counter) => counter.service_id === id && baseline.has(getCounterKey(counter)),
        );
        // An increase is never negative, although a swarmd that has restarted counts from 0 again.
        const sumIncrease = (kind: 'held' | 'lost' | 'cut'): number =>
          counters.reduce(
            (sum, counter) => sum + Math.max(0, counter[kind] - (baseline.get(getCounterKey(counter))?.[kind] ?? 0)),
            0,
          );
        const [hasWaiting, uncounted] = [counters.some(isWaiting), proxies - counters.length];
        const cut = sumIncrease('cut');
        // A proxy also counts a cut request as lost, unless its response had begun.
        const lost = Math.max(0, sumIncrease('lost') - cut);
        return { service: spec.name, held: sumIncrease('held'), lost, cut, hasWaiting, uncounted };
      })
      .filter(({ held, lost, cut, hasWaiting }) => held + lost + cut > 0 || hasWaiting);
  };
}

const isWaiting = ({ waiting }: Disruption): boolean => waiting > 0;
const getCounterKey = ({ node_id, service_id }: Disruption): string => `${node_id} ${service_id}`;
